# Publishes the students' edition of the built-in course on GitHub Pages. In the repository's settings, choose
# "GitHub Actions" as the source of Pages. A release runs this workflow, and so can you from the Actions tab.
name: pages

on:
  workflow_call:
    inputs:
      student: {type: boolean, default: true}
  workflow_dispatch:
    inputs:
      student:
        description: Leave out solutions, answers and lecturers' notes
        type: boolean
        default: true

permissions: {}

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    env:
      STUDENT: ${{ inputs.student && 'yes' || '' }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Build the book with the release
        if: github.ref_type == 'tag'
        run: |
          scripts/install --no-build --root "$RUNNER_TEMP"
          "$RUNNER_TEMP/bin/labkit" book build --out target/book ${STUDENT:+--student}
      - if: github.ref_type != 'tag'
        uses: ./.github/actions/rust
        with:
          cache: pages
      - name: Build labkit and the book of a branch
        if: github.ref_type != 'tag'
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy --no-install-recommends clang just libdeflate-tools llvm wasi-libc
          just site ${STUDENT:+--student}
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: target/book

  deploy:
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
