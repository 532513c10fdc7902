# Builds the packages of a tag, and attaches them to a draft release.
# It is checked with actionlint, but has not been tried on GitHub yet.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release-${{ github.ref }}

jobs:
  tests:
    uses: ./.github/workflows/run.yml
    with:
      name: default
      command: tests/run

  # A release is built without any cache.
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    environment: release
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: sudo -H GITHUB_ACTIONS=true .github/prepare-runner
      - env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
        run: sudo -H packaging/debian-root .github/release "$GITHUB_REF_NAME" <<< "$SIGNING_KEY"
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: build/packages
          if-no-files-found: error
          overwrite: true

  draft:
    needs: [tests, packages]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Skep ${GITHUB_REF_NAME#v}" ./*
