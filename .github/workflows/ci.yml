name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by release.yml and release-run.yml
    inputs:
      parts:
        description: The arguments of .ci/run, one for each job, as a JSON array
        type: string

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false # a misplaced space should not hide a failed test
      matrix:
        part: ${{ fromJSON(inputs.parts || '["lint", "plain", "sanitized", "simulated", "threads"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12@sha256:813017f3d62be4b5891a7acca6a01bdcd4b8513daa81b1ab99d3a50385b26931
      options: --init --privileged # the tests make namespaces, mount /proc and trace processes
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests install from this repository
      - run: git config --global --add safe.directory '*' && .ci/run "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: ${{ failure() || cancelled() }} # a job that times out is cancelled
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ matrix.part }}-${{ github.run_attempt }}
          path: build/log
          retention-days: 14

  readme:
    name: the README's commands, unprivileged
    if: ${{ !inputs.parts }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12@sha256:813017f3d62be4b5891a7acca6a01bdcd4b8513daa81b1ab99d3a50385b26931
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: scripts/demo
      - run: scripts/test
      - if: ${{ failure() || cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-readme-${{ github.run_attempt }}
          path: build/log
          retention-days: 14
