# Runs one test command in a Debian root on a new runner. The other workflows call this one.
# It is checked with actionlint, but has not been tried on GitHub yet.
name: Run

on:
  workflow_call:
    inputs:
      name:
        description: Names the job and its logs
        type: string
        required: true
      command:
        description: A program of this repository, and its arguments
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    name: ${{ inputs.name }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # The upgrade test builds the previous release.
          persist-credentials: false

      # The images are not cached: their stamps do not notice new versions of Debian's packages.
      - id: ccache
        uses: actions/cache/restore@v5
        with:
          path: build-ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-

      - run: sudo -H GITHUB_ACTIONS=true .github/prepare-runner

      - name: ${{ inputs.command }}
        timeout-minutes: 330 # A job ends after six hours, and its logs would be lost.
        env:
          COMMAND: ${{ inputs.command }}
        run: sudo -H packaging/debian-root bash -c "$COMMAND"

      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ inputs.name }}
          path: build-tests/logs
          overwrite: true
          retention-days: 14

      - if: ${{ !cancelled() && github.event_name == 'push' && steps.ccache.outputs.cache-hit != 'true' }}
        uses: actions/cache/save@v5
        with:
          path: build-ccache
          key: ccache-${{ github.sha }}
