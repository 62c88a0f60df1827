# Runs the steps of .ci/run in two jobs, and builds the book. These must pass for each change and for a release.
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
    name: ${{ matrix.steps }}
    strategy:
      fail-fast: false
      matrix:
        # The tests in a browser use the program that the other tests have built.
        steps: [check, tests module]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # tests/run compares with the base of the change.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: ${{ matrix.steps == 'check' && 'check' || 'tests' }}
      - run: .ci/runner
      - run: xargs .ci/run <<<"$STEPS"
        env:
          STEPS: ${{ matrix.steps }}
          LABKIT_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
      - if: matrix.steps != 'check'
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
