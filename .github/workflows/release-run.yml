name: Release run

on:
  schedule:
    - cron: '23 3 * * 1' # every Monday
  workflow_dispatch:
  workflow_call: # by release.yml

permissions:
  contents: read

jobs:
  parts:
    name: Parts
    uses: $/.github/workflows/ci.yml
    with:
      parts: '["analyzers", "rounds", "slow", "fuzz"]'
