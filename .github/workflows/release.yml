# A tag such as v0.3.0 creates a release, uploads its wheels to PyPI, and publishes the students' book.
# If you run the workflow on main, it builds the files and publishes nothing.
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

  # No release contains a dependency with a known vulnerability, unless deny.toml gives the reason.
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

  # The binaries of all systems contain the same module.
  engine:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check the version and the repository in Cargo.toml
        if: github.ref_type == 'tag'
        run: |
          for line in "version = \"${GITHUB_REF_NAME#v}\"" "repository = \"$GITHUB_SERVER_URL/$GITHUB_REPOSITORY\""; do
            grep -Fqx "$line" Cargo.toml || { echo "::error::Cargo.toml must have the line: $line" && exit 1; }
          done
      - uses: ./.github/actions/rust
        with:
          cache: engine
      - run: .ci/runner
      - run: scripts/wasm build --locked --lib --example grader
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: engine
          path: target/engine.wasm.gz
          if-no-files-found: error
          retention-days: 7
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: grader
          path: target/wasm32-wasip1/web/examples/grader.wasm
          if-no-files-found: error
          retention-days: 7

  # Together, the shards run all tests. Those in a browser use the module that is released.
  tests:
    needs: engine
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          # The cache of `just test --thorough`.
          cache: weekly-0
      - run: .ci/runner
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: "{engine,grader}"
          merge-multiple: true
          path: ${{ runner.temp }}
      - run: ./tests/run --all --shard "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          LABKIT_MODULE: ${{ runner.temp }}/engine.wasm.gz
          LABKIT_GRADER: ${{ runner.temp }}/grader.wasm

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

  # An experimental system whose build has failed is left out.
  publish:
    if: >-
      !cancelled() && github.ref_type == 'tag' &&
      needs.ci.result == 'success' && needs.tests.result == 'success' &&
      needs.advisories.result == 'success' && needs.supported.result == 'success'
    needs: [ci, tests, advisories, supported, experimental]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      artifact-metadata: write
      attestations: write
      contents: write
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: dist-*
          path: built
      - name: Collect the files of all systems
        run: |
          mkdir release
          find built -type f -exec cp {} release/ ';'
          cd release
          sha256sum install.sh labkit* >SHA256SUMS
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-checksums: release/SHA256SUMS
      - name: Create the release
        run: |
          installer=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME/install.sh
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes release/* \
            --notes "To install this release, run \`curl -fsSL $installer | sh\`"
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}

  # PyPI trusts this workflow in this environment, so no token is stored. The action attests each wheel.
  pypi:
    if: ${{ !cancelled() && needs.publish.result == 'success' }}
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: pypi
    permissions:
      contents: read
      id-token: write
    steps:
      - run: gh release download "$GITHUB_REF_NAME" --pattern '*.whl' --dir dist
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
      - uses: pypa/gh-action-pypi-publish@cef221092ed1bacb1cc03d23a2d87d1d172e277b # v1.14.0

  book:
    if: ${{ !cancelled() && needs.publish.result == 'success' }}
    needs: publish
    uses: ./.github/workflows/pages.yml
    permissions:
      contents: read
      id-token: write
      pages: write
