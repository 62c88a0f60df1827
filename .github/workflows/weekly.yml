# Runs what takes hours, or depends on more than labkit's source. A failure here blocks no release.
name: weekly

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  kubectl:
    strategy:
      fail-fast: false
      matrix:
        # The oldest kubectl that the manual names, the one that labkit's own kubectl imitates, and the newest.
        release: [stable-1.30, stable-1.37, stable]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: tests
      - run: .ci/runner "$RELEASE"
        env:
          RELEASE: ${{ matrix.release }}
      - run: .ci/run tests

  recipe:
    name: just ${{ matrix.recipe }}
    strategy:
      fail-fast: false
      matrix:
        recipe: [test --thorough, labs, check-module, bench budgets, bench browser]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: weekly-${{ strategy.job-index }}
      - run: .ci/runner
      - run: xargs just <<<"$RECIPE"
        env:
          RECIPE: ${{ matrix.recipe }}
          # Each week has another sample, even without a new commit.
          LABKIT_SAMPLE: ${{ github.run_number }}

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      LABKIT_REAL_KUBECONFIG: ${{ github.workspace }}/target/kind.conf
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: kind
      - run: .ci/runner
      - run: go run sigs.k8s.io/kind@v0.30.0 create cluster --wait 5m --kubeconfig "$LABKIT_REAL_KUBECONFIG"
      - run: ./tests/run --thorough real_cluster

  # Finds dependencies with a known vulnerability, and versions that were yanked.
  advisories:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: EmbarkStudios/cargo-deny-action@91bf2b620e09e18d6eb78b92e7861937469acedb # v2.0.17
        with:
          arguments: --workspace
          command: check advisories
