//! Checks the dependencies between crates against the architecture page of the book. A crate may depend only on
//! the crates that are listed there.

use std::collections::{BTreeMap, BTreeSet};

use labkit_test_host::isolated;

use crate::support::{entries, repository};

/// Each crate with its dependencies, in the order of the layers.
const LAYERS: &[(&str, &[&str])] = &[
    ("sim", &[]),
    ("flags", &["sim"]),
    ("text", &["placeholders"]),
    ("gaps", &["sim", "text"]),
    ("templates", &["text"]),
    ("work", &["text"]),
    ("api", &["sim"]),
    ("etcd", &["sim", "flags"]),
    ("client", &["api", "sim"]),
    ("pki", &["sim"]),
    ("expr", &["api"]),
    ("kustomize", &["api"]),
    ("kinds", &["api", "expr", "pki"]),
    ("apiserver", &["api", "sim", "etcd", "client", "expr", "pki", "kinds"]),
    ("controllers", &["api", "sim", "client", "pki"]),
    ("scheduler", &["api", "sim", "client"]),
    ("programs", &["api", "sim", "text", "client", "scheduler"]),
    ("network", &["api", "sim", "flags", "gaps", "client"]),
    ("shell", &["sim", "text", "gaps", "client", "network"]),
    ("kubectl", &["sim", "flags", "api", "client", "kustomize", "pki", "shell"]),
    ("helm", &["flags", "text", "gaps", "api", "shell", "kubectl"]),
    ("images", &["api", "sim", "flags", "text", "gaps", "pki", "shell"]),
    ("node", &["api", "sim", "flags", "text", "gaps", "client", "pki", "network", "shell", "images"]),
    (
        "cluster",
        &[
            "sim",
            "flags",
            "text",
            "gaps",
            "api",
            "etcd",
            "client",
            "pki",
            "apiserver",
            "controllers",
            "scheduler",
            "programs",
            "network",
            "shell",
            "kubectl",
            "helm",
            "images",
            "node",
        ],
    ),
    ("why", &["cluster", "kinds", "api", "sim", "text"]),
    ("notation", &["sim", "cluster", "kinds", "kustomize", "helm", "api", "text", "expr"]),
    ("reports", &["notation", "work", "cluster", "why", "api", "sim", "text"]),
    ("lab", &["notation", "reports", "work", "cluster", "why", "api", "sim", "flags", "text", "expr"]),
    ("operator-trials", &["lab", "cluster", "sim"]),
    ("draft", &["notation", "lab", "lint", "cluster", "api", "text"]),
    ("lint", &["notation", "reports", "lab", "api", "sim", "text"]),
    ("book", &["lab", "sim", "templates"]),
    ("live", &["work", "lab", "cluster", "sim"]),
    ("grader", &["work", "operator-trials", "lab", "sim", "templates"]),
    ("class", &["work", "grader", "lab", "notation"]),
    ("stamp", &[]),
    ("web", &["stamp", "live", "lab", "sim"]),
    (
        "cli",
        &[
            "work",
            "stamp",
            "book",
            "live",
            "class",
            "grader",
            "draft",
            "lint",
            "operator-trials",
            "lab",
            "cluster",
            "kubectl",
            "helm",
            "sim",
            "flags",
        ],
    ),
];

fn dependencies(manifest: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut within = false;
    for line in manifest.lines() {
        if line.starts_with('[') {
            within = line == "[dependencies]" || line.ends_with(".dependencies]");
        } else if within && let Some(rest) = line.strip_prefix("labkit-") {
            let name: String = rest.chars().take_while(char::is_ascii_lowercase).collect();
            found.insert(name);
        }
    }
    found
}

#[test]
fn crates_depend_only_on_lower_layers() {
    let allowed: BTreeMap<&str, &[&str]> = LAYERS.iter().copied().collect();
    let mut seen = BTreeSet::new();
    for path in entries("engine") {
        let Ok(manifest) = std::fs::read_to_string(path.join("Cargo.toml")) else { continue };
        let name = path.file_name().unwrap().to_str().unwrap().to_owned();
        let allowed = allowed.get(name.as_str()).unwrap_or_else(|| panic!("{name} is in no layer"));
        let allowed: BTreeSet<String> = allowed.iter().map(|name| (*name).to_owned()).collect();
        let found = dependencies(&manifest);
        let excess: Vec<&String> = found.difference(&allowed).collect();
        assert!(excess.is_empty(), "{name} must not depend on {excess:?}");
        seen.insert(name);
    }
    assert_eq!(seen.len(), LAYERS.len());
}

#[test]
fn only_the_cli_has_a_binary() {
    let binaries = entries("engine").into_iter().filter(|path| path.join("src/main.rs").exists());
    assert_eq!(Vec::from_iter(binaries), [repository().join("engine/cli")]);
}

/// Fails if a Rust file below these paths matches a regular expression.
#[track_caller]
fn check_absent(pattern: &str, paths: &str) {
    let mut shell = isolated("sh");
    shell.args(["-c", &format!("grep -rnE --include='*.rs' '{pattern}' {paths}")]);
    let output = shell.current_dir(repository()).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "\n{}", String::from_utf8_lossy(&output.stdout));
}

#[test]
fn tests_start_programs_and_skip_only_through_labkit_test_host() {
    check_absent(r"Command::new\(|SKIP[P]ED", "engine/*/tests tests/components tests/suite tests/support");
}

#[test]
fn the_product_includes_no_file_of_the_tests() {
    check_absent(r"include_\w+!.*\.\./\.\./tests/", "engine/*/src");
}
