# Proposes updates once a month, in one pull request for each kind. A version must be a week old, so that a bad one
# has been withdrawn by then. Security updates do not wait.
version: 2

updates:
  - package-ecosystem: cargo
    directories: [/, /scripts/protos, /scripts/wasm-order, /tests/clients]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      crates: {update-types: [minor, patch]}
    ignore:
      # These follow Kubernetes. See "Extend labkit" in the manual.
      - {dependency-name: k8s-openapi, update-types: ["version-update:semver-minor"]}
      - {dependency-name: kube, update-types: ["version-update:semver-major"]}
      # Its timers decide elections, so another version can change how stored work replays.
      - {dependency-name: openraft}

  - package-ecosystem: rust-toolchain
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/rust, /engine/cli/new-course/.github/workflows]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      actions: {patterns: ["*"]}

  - package-ecosystem: npm
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      npm: {patterns: ["*"]}
    ignore:
      # From 1.65 on, it sends a command that Firefox ESR 153 lacks.
      - {dependency-name: playwright-core}

  - package-ecosystem: pip
    directories: [/scripts, /tests/clients]
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    groups:
      python: {patterns: ["*"]}
