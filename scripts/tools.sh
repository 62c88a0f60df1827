# Finds the tools that a build needs. A script sources this file in the repository's root, calls the `need_` functions,
# and then `require_tools`, which reports all missing tools at once. Runs with the bash 3.2 of macOS.
# shellcheck shell=bash

wasm_target=wasm32-wasip1
missing_tools=""
missing_packages=""

has() { command -v "$1" >/dev/null; }

# Prints a field of `[workspace.package]`, such as `version`.
workspace_setting() { sed -n "s/^$1 = \"\(.*\)\"\$/\1/p" Cargo.toml; }

# missing DESCRIPTION [DEBIAN_PACKAGE]
missing() {
  missing_tools+="  - $1"$'\n'
  missing_packages+="${2:+ $2}"
}

need_rust() {
  local required installed
  required=$(workspace_setting rust-version)
  if ! has cargo || ! installed=$(rustc --version 2>/dev/null | cut -d ' ' -f 2); then
    missing "Rust $required or later, with cargo: see https://rustup.rs"
  elif [ "$(cut -d . -f 2 <<<"$installed")" -lt "$(cut -d . -f 2 <<<"$required")" ]; then
    missing "Rust $required or later, but you have $installed: run rustup update"
  fi
  # A compiler can be installed without the headers of the C library.
  cc -E - <<<'#include <stdlib.h>' >/dev/null 2>&1 || missing "a C compiler (cc) with its headers" build-essential
}

# The crates ring and rquickjs contain C code. Sets `wasi_headers`.
need_engine_tools() {
  # Apple's clang cannot compile for WebAssembly, and Homebrew does not put its own in PATH.
  if has brew; then PATH="$(brew --prefix)/opt/llvm/bin:$PATH"; fi
  clang --print-targets 2>/dev/null | grep wasm32 >/dev/null || missing "clang, with support for WebAssembly" clang
  { has llvm-ar && has llvm-strip; } || missing "llvm-ar and llvm-strip" llvm
  has gzip || missing gzip gzip
  # shellcheck disable=SC2034 # scripts/wasm reads it.
  wasi_headers=$(find_wasi_headers) || missing "wasi-libc; if it is installed, set WASI_SYSROOT to its folder" wasi-libc
  if has rustc && ! has_wasm_target && ! rustup target add "$wasm_target"; then
    missing "Rust's standard library for $wasm_target: run rustup target add $wasm_target"
  fi
}

need_python() {
  python3 -c 'import ensurepip, venv' 2>/dev/null || missing "Python 3, with the module venv" python3-venv
}

has_wasm_target() { [ -d "$(rustc --print target-libdir --target "$wasm_target" 2>/dev/null)" ]; }

find_wasi_headers() {
  local sysroots=(/usr /usr/wasm32-wasi {/usr,/usr/local,/opt/homebrew}/share/wasi-sysroot) sysroot folder
  if [ -n "${WASI_SYSROOT:-}" ]; then sysroots=("$WASI_SYSROOT"); fi
  for sysroot in "${sysroots[@]}"; do
    for folder in "$sysroot"/include/wasm32-wasi{p1,}; do
      if [ -e "$folder/stdlib.h" ]; then
        echo "$folder"
        return
      fi
    done
  done
  return 1
}

require_tools() {
  [ -n "$missing_tools" ] || return 0
  printf 'Cannot build labkit, because these tools are missing:\n%s' "$missing_tools"
  if [ -n "$missing_packages" ]; then
    case $OSTYPE in
      darwin*) printf '\nOn macOS, run:\n  xcode-select --install\n  brew install llvm wasi-libc\n' ;;
      *) printf '\nOn Debian or Ubuntu, run:\n  sudo apt-get update && sudo apt-get install%s\n' "$missing_packages" ;;
    esac
  fi
  exit 1
} >&2
