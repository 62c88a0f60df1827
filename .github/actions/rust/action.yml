name: Set up Rust
description: Installs the compiler that labkit is tested with, and restores the compiled dependencies.

inputs:
  cache:
    description: Jobs with the same value share a cache.
    required: true

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        rustup toolchain install "$VERSION" --no-self-update --profile minimal --component clippy,rustfmt
        rustup default "$VERSION"
      env:
        VERSION: 1.95.0
    - uses: Swatinem/rust-cache@779680da715d629ac1d338a641029a2f4372abb5 # v2.8.2
      with:
        shared-key: ${{ inputs.cache }}
        # Every branch and tag can read the caches of main, but not each other's.
        save-if: ${{ github.ref == 'refs/heads/main' }}
