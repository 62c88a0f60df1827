# Tests the labs, and publishes the students' edition of the book on GitHub Pages. That edition has only what
# students may have, but this repository has everything, so keep the repository private.
#
# 1. If LABKIT_SOURCE below is empty, set it.
# 2. In the repository's settings, under Pages, choose "GitHub Actions" as the source.
name: publish

env:
  # The Git URL of labkit, followed by # and a tag, a branch or a commit: "https://example.org/labkit.git#v@@RELEASE@@"
  # The tag of a release is downloaded. Anything else is built, which can take 45 minutes.
  LABKIT_SOURCE: "@@SOURCE@@"

on:
  push:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: publish-${{ github.ref }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false

      - name: Fetch labkit's source
        id: source
        run: |
          if [ -z "$LABKIT_SOURCE" ]; then
            echo "::error::Set LABKIT_SOURCE in .github/workflows/publish.yml to the Git URL of labkit."
            exit 1
          fi
          IFS='#' read -r url ref <<<"$LABKIT_SOURCE"
          git clone --quiet --no-checkout --filter=blob:none -- "$url" "$RUNNER_TEMP/labkit-source"
          cd "$RUNNER_TEMP/labkit-source"
          git checkout --quiet "${ref:-HEAD}" --
          echo "commit=$(git rev-parse HEAD)" >>"$GITHUB_OUTPUT"
          echo "$RUNNER_TEMP/labkit/bin" >>"$GITHUB_PATH"

      - name: Download labkit
        id: download
        run: |
          IFS='#' read -r url ref <<<"$LABKIT_SOURCE"
          cd "$RUNNER_TEMP/labkit-source"
          # The installer exits with 3 if the release has no binary.
          code=3
          if grep -Fqx "version = \"${ref#v}\"" Cargo.toml; then
            code=0
            LABKIT_REPOSITORY=$url scripts/install --no-build --root "$RUNNER_TEMP/labkit" || code=$?
          fi
          [ "$code" = 3 ] || exit "$code"
          echo "::notice::LABKIT_SOURCE names no release with a binary, so labkit is built or taken from the cache."
          echo "missing=true" >>"$GITHUB_OUTPUT"

      - name: Look for labkit in the cache
        id: cache
        if: steps.download.outputs.missing
        uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ${{ runner.temp }}/labkit
          key: labkit-${{ steps.source.outputs.commit }}

      - name: Build labkit
        if: steps.download.outputs.missing && steps.cache.outputs.cache-hit != 'true'
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy --no-install-recommends clang libdeflate-tools llvm wasi-libc
          cd "$RUNNER_TEMP/labkit-source"
          rustup toolchain install --no-self-update
          scripts/install --from-source --root "$RUNNER_TEMP/labkit"

      # This comes before the tests, so that a failed test does not cost another build.
      - name: Save labkit in the cache
        if: steps.download.outputs.missing && steps.cache.outputs.cache-hit != 'true'
        uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ${{ runner.temp }}/labkit
          key: ${{ steps.cache.outputs.cache-primary-key }}

      - name: Test the labs
        run: labkit lint

      - name: Build the students' edition
        run: labkit book build --out "$RUNNER_TEMP/site"

      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: ${{ runner.temp }}/site

  deploy:
    if: github.ref_name == github.event.repository.default_branch
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
        id: deployment
