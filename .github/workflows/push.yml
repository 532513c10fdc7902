# Runs the default suites. It is checked with actionlint, but has not been tried on GitHub yet.
name: Push

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: push-${{ github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    # A pull request from a branch of this repository has been tested by its push.
    if: github.event_name == 'push' || github.event.pull_request.head.repo.full_name != github.repository
    uses: ./.github/workflows/run.yml
    with:
      name: default
      command: tests/run
