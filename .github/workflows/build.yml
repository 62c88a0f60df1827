# Tests on Linux and macOS. A tag such as v1.2.0 also makes a release with one binary for each.
name: build

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: ubuntu-latest, run: ./.ci/run}
          # The clients that macOS lacks are named and their tests skipped.
          - {system: macos-latest, run: ./tests/run}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: ${{ matrix.run }}

  binary:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    strategy:
      matrix:
        include:
          - {system: ubuntu-latest, name: labkit-linux-x86_64}
          - {system: macos-latest, name: labkit-macos-arm64}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: ./.ci/dist
      - run: |
          mv dist/labkit "$NAME"
          gh release create "$TAG" --verify-tag --generate-notes || true
          gh release upload "$TAG" "$NAME" --clobber
        env:
          GH_TOKEN: ${{ github.token }}
          NAME: ${{ matrix.name }}
          TAG: ${{ github.ref_name }}
