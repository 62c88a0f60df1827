# labkit's chores. `just` alone lists them.

default:
    @just --list --unsorted

# Formatting, lints, scripts, workflows, fresh schemas and generated files. Writes nothing.
check:
    scripts/check
    cargo run --quiet -p labkit-cli -- schema --check

# Lints the code that only the engine for browsers compiles.
check-module:
    scripts/wasm clippy --no-deps --lib --examples -- -D warnings

# Checks the licences, sources and security advisories of the dependencies. Requires cargo-deny and a network.
deny:
    cargo deny --workspace check

# Fixes the problems that `check` reports, where that can be automated.
fix:
    cargo fmt --all
    scripts/npm && npm run --silent fix
    cargo clippy --workspace --all-targets --fix --allow-dirty --allow-staged
    cargo run --quiet -p labkit-cli -- schema

# Compiles the .proto files of etcd and Kubernetes, and writes the OpenAPI schemas of the kinds. Commit the result.
protos:
    cargo run --quiet --manifest-path scripts/protos/Cargo.toml --target-dir target/protos

# The quick tests, or those whose name contains FILTER. `just test --help` lists the larger runs.
test *FILTER:
    ./tests/run {{FILTER}}

# The tests that need neither real time nor other programs. Requires cargo-nextest.
test-fast *FILTER:
    cargo nextest run --workspace -E 'group(computing)' -- --skip thorough_ {{FILTER}}

# The tests in a browser. `--help` lists the FLAGS.
test-browser *FLAGS:
    tests/browser/run {{FLAGS}}

# Rewrites golden files. Read the diff.
bless:
    LABKIT_BLESS=1 cargo test --workspace -- --skip thorough_

# Grades one lab's solution.
lab NAME:
    cargo run -- run {{NAME}} --solution

# Proves every lab: start fails, solution passes, wrong ones fail exactly.
labs:
    cargo run -- lint

# Starts a lab for your own kubectl and etcdctl.
start NAME:
    cargo run -- start {{NAME}}

# Grades the course and builds the book.
book:
    cargo run -- book build

# Builds the engine for browsers, and the book with labs that run on any web server. FLAGS go to `labkit book build`.
site *FLAGS:
    scripts/wasm build
    cargo run -- book build --engine "${CARGO_TARGET_DIR:-target}/engine.wasm.gz" {{FLAGS}}

# Builds this checkout with its engine for browsers, and installs it. `--root DIR` chooses the folder.
install *FLAGS:
    scripts/install --from-source {{FLAGS}}

# Builds and tests the files of a release in dist/: the binary, its Python wheel, the engine for browsers, the installer and checksums.
dist:
    scripts/dist

# Installs labkit into a temporary folder and tests it there: from a wheel, from the folder dist/, or else with `cargo install --git`.
test-install *SOURCE:
    scripts/release/test-install {{SOURCE}}

# Runs benchmarks: budgets, etcd, api, cluster, course, live and kubectl, or those in NAMES. `browser` measures the page, `class` loads the class server, `build` times the first build, and `waits` what users wait for.
bench *NAMES:
    scripts/bench {{NAMES}}

# Compares labkit's answers with those of the kube-apiserver at SERVER. `--help` lists the FLAGS.
differential SERVER *FLAGS:
    cargo build -p labkit-cli
    "$(scripts/pypi PyYAML)/python" -B tests/differential/compare.py "${CARGO_TARGET_DIR:-target}/debug/labkit" {{SERVER}} {{FLAGS}}

# Fuzzes one of the targets in tests/fuzz/fuzz_targets for a while. Requires cargo-fuzz and a C++ compiler.
# RUSTC_BOOTSTRAP makes the stable compiler accept the flags of a nightly one.
fuzz TARGET SECONDS="60":
    cd tests && RUSTC_BOOTSTRAP=1 CARGO_PROFILE_DEV_DEBUG=0 \
        cargo fuzz run --dev {{TARGET}} -- -max_total_time={{SECONDS}} -max_len=4096 -rss_limit_mb=4096

# Random faults in a whole cluster, on all cores. `just heal 1 1000 17` repeats seed 17.
heal SEEDS="200" MINUTES="1000" FIRST="1":
    LABKIT_SEEDS={{SEEDS}} LABKIT_MINUTES={{MINUTES}} LABKIT_FIRST_SEED={{FIRST}} \
        cargo test --workspace --test suite -- --exact invariant_the_cluster_heals::invariant_the_cluster_heals --nocapture

# The randomized tests with many seeds, a thousand rounds of kill -9, and `heal`: takes hours.
soak: && heal
    LABKIT_SEEDS=1000 cargo test --workspace --test suite -- invariant_ --skip the_cluster_heals
    LABKIT_SEEDS=1000 cargo test --workspace --lib -- random_clusters
    LABKIT_SEEDS=200 cargo test --workspace --test suite -- short_runs
    LABKIT_SEEDS=40 LABKIT_THOROUGH=1 cargo test --workspace --test course -- ::submissions
    LABKIT_SEEDS=200 LABKIT_THOROUGH=1 cargo test --workspace --test course -- ::number-
    LABKIT_SEEDS=1000 cargo test --workspace --test it -- a_class etcd::invariant_
    LABKIT_SEEDS=200 cargo test --workspace --lib --test it -- copies::
    LABKIT_SEEDS=300 LABKIT_THOROUGH=1 cargo test --workspace --test course -- ::random_play
    LABKIT_SEEDS=2000 cargo test --workspace --test kit -- one_judge
    LABKIT_SEEDS=2000 cargo test --workspace --test it -- random_terms
    LABKIT_SEEDS=10000 cargo test --workspace --test work -- random_histories
