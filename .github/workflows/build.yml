# Runs all tests on Linux, and builds and tests the binary and the wheel of each system. A tag such as v1.2.0 also
# attaches these files to a release.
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

env:
  RUSTUP_TOOLCHAIN: 1.95.0

jobs:
  test:
    name: test (kubectl ${{ matrix.kubectl }})
    strategy:
      fail-fast: false
      matrix:
        # The oldest kubectl that the manual names, the one that labkit's own kubectl imitates, and the newest.
        kubectl: [stable-1.30, stable-1.36, stable]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - run: .ci/runner "$RELEASE"
        env:
          RELEASE: ${{ matrix.kubectl }}
      - run: .ci/run tests

  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal --component clippy,rustfmt
      - run: .ci/runner
      - run: .ci/run check
      - run: scripts/wasm clippy --no-deps -- -D warnings

  # The mutants of all labs, the budgets, and every lab in its page.
  thorough:
    name: just ${{ matrix.recipe }}
    strategy:
      fail-fast: false
      matrix:
        recipe: [labs, bench budgets, test-pages]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - run: .ci/runner
      - run: xargs just <<<"$RECIPE"
        env:
          RECIPE: ${{ matrix.recipe }}

  # The binaries of all systems contain the same module.
  engine:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - run: .ci/runner
      - run: just test-engine
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: engine
          path: target/engine.wasm.gz
          if-no-files-found: error
          retention-days: 7

  dist:
    name: dist (${{ matrix.system }})
    needs: engine
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: linux-x86_64, runner: ubuntu-24.04}
          - {system: linux-arm64, runner: ubuntu-24.04-arm}
          - {system: macos-arm64, runner: macos-15}
          - {system: macos-x86_64, runner: macos-15-intel}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --no-self-update --profile minimal
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: engine
          path: target
      - name: Build, install the wheel, start a lab, check, grade, and build the book
        run: LABKIT_ENGINE="$PWD/target/engine.wasm.gz" scripts/dist
      - name: Build the image, and grade a lab in it with the Job's restrictions
        if: runner.os == 'Linux'
        run: |
          docker build --file dist/labkit-image.Dockerfile --tag labkit dist
          docker run --rm --read-only --tmpfs /tmp --env HOME=/tmp --cap-drop ALL --network none \
            --volume "$PWD/engine/cli/tests/samples/0.1.0-2718534:/class:ro" labkit grade note /class/in --course /class/labs
          docker save labkit | gzip >"dist/labkit-image-$SYSTEM.tar.gz"
        env:
          SYSTEM: ${{ matrix.system }}
      - run: mv dist/labkit "dist/labkit-$SYSTEM"
        env:
          SYSTEM: ${{ matrix.system }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.system }}
          path: dist/labkit-*
          if-no-files-found: error
          retention-days: 7

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [test, check, thorough, dist]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          merge-multiple: true
      - name: Check that the tag matches the version
        run: |
          chmod +x labkit-linux-x86_64
          diff <(echo "labkit ${GITHUB_REF_NAME#v}") <(./labkit-linux-x86_64 --version)
      - name: Create the release
        run: |
          sha256sum labkit-* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes labkit-* SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
