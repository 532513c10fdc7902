# Runs every suite, each in its own job because together they exceed the time limit of one.
# It is checked with actionlint, but has not been tried on GitHub yet.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: nightly-${{ github.ref }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash # With pipefail.
        run: tests/run --list | jq -Rnr '"suites=\([inputs])"' >> "$GITHUB_OUTPUT"

  suites:
    needs: list
    strategy:
      fail-fast: false
      max-parallel: 10 # Leaves runners for pushes.
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    uses: ./.github/workflows/run.yml
    with:
      name: ${{ matrix.suite }}
      command: tests/run ${{ matrix.suite }}

  real-systems:
    strategy:
      fail-fast: false
      matrix:
        system: [rocky9, ubuntu24.04]
    uses: ./.github/workflows/run.yml
    with:
      name: ${{ matrix.system }}
      command: tests/real-system ${{ matrix.system }}
