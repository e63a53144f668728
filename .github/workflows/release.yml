name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      options: --init --privileged # the tests change their root directory
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gh git
      - uses: actions/checkout@v4
      - name: Check that the tag names this version
        run: grep -Fx "#define DDBLOCK_VERSION \"${GITHUB_REF_NAME#v}\"" include/ddblock/ddblock.h
      - run: git config --global --add safe.directory '*' && scripts/release --try
      - name: Attach the files to the release
        run: gh release create "$GITHUB_REF_NAME" --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
