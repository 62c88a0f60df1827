name: Set up Rust
description: Installs the compiler of rust-toolchain.toml, and restores the compiled dependencies.

inputs:
  cache:
    description: Jobs with the same value share a cache.
    required: true

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        rustup toolchain install --no-self-update
        rustup component add clippy rustfmt
    - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2.9.2
      with:
        shared-key: ${{ inputs.cache }}
        # Every branch and tag can read the caches of main, but not each other's.
        save-if: ${{ github.ref == 'refs/heads/main' }}
