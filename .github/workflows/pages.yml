# Publishes the students' edition of the built-in course on GitHub Pages. In the repository's settings, choose
# "GitHub Actions" as the source of Pages. Then run this workflow from the Actions tab.
name: pages

on:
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
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
        with:
          cache: pages
      - run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends clang just libdeflate-tools llvm wasi-libc
      - run: just site ${STUDENT:+--student}
        env:
          STUDENT: ${{ inputs.student && 'yes' || '' }}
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
