# Runs the steps of .ci/run side by side, lints the module, and builds the book. These must pass for each change and for a release.
name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  step:
    name: ${{ matrix.step }}
    strategy:
      fail-fast: false
      matrix:
        step: [check, tests, module]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: ${{ matrix.step }}
      - run: .ci/runner
      - run: .ci/run "$STEP"
        env:
          STEP: ${{ matrix.step }}
      - if: matrix.step == 'check'
        run: scripts/wasm clippy --no-deps --lib --examples -- -D warnings
      - if: matrix.step == 'tests'
        run: target/debug/labkit book build

  # A new advisory is no fault of a change, so the workflows `weekly` and `release` check those.
  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: EmbarkStudios/cargo-deny-action@91bf2b620e09e18d6eb78b92e7861937469acedb # v2.0.17
        with:
          arguments: --workspace
          command: check licenses bans sources
