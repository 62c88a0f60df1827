# A tag such as v0.2.0 creates a release. If you run the workflow on main, it builds the files and publishes nothing.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  # The binaries of all systems contain the same module.
  engine:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        if: github.ref_type == 'tag'
        run: diff <(echo "version = \"${GITHUB_REF_NAME#v}\"") <(grep '^version = ' Cargo.toml)
      - uses: ./.github/actions/rust
        with:
          cache: engine
      - run: .ci/runner
      - run: scripts/wasm build --locked --lib --example grader
      - run: tests/browser/run --engine target/engine.wasm.gz --grader target/wasm32-wasip1/web/examples/grader.wasm
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: engine
          path: target/engine.wasm.gz
          if-no-files-found: error
          retention-days: 7

  supported:
    needs: engine
    uses: ./.github/workflows/dist.yml
    with: {system: linux-x86_64, runner: ubuntu-24.04}

  experimental:
    needs: engine
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: linux-arm64, runner: ubuntu-24.04-arm}
          - {system: macos-arm64, runner: macos-15}
          - {system: macos-x86_64, runner: macos-15-intel}
    uses: ./.github/workflows/dist.yml
    with:
      system: ${{ matrix.system }}
      runner: ${{ matrix.runner }}

  publish:
    if: github.ref_type == 'tag'
    needs: [ci, supported]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: dist-linux-x86_64
      - name: Create the release
        run: |
          sha256sum labkit* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes labkit* SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  publish-experimental:
    if: ${{ !cancelled() && needs.publish.result == 'success' }}
    needs: [publish, experimental]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: dist-*
          path: built
      - name: Add the files of the systems whose tests have passed
        run: |
          gh release download "$GITHUB_REF_NAME"
          find built -type f | while read -r file; do
            [ -e "${file##*/}" ] || { cp "$file" . && gh release upload "$GITHUB_REF_NAME" "$file"; }
          done
          sha256sum labkit* >SHA256SUMS
          gh release upload "$GITHUB_REF_NAME" --clobber SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
