//! Checks the crates against the architecture page of the book: their groups and their dependencies.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use labkit_test_host::isolated;

use crate::support::{crates, files, repository};

/// A crate, and the crates to which the diagrams have an arrow from it. It can use all that it reaches by arrows.
type Arrows = (&'static str, &'static [&'static str]);

/// The folders below `engine/`, from the lowest to the highest. Every crate above `base` can use all of it.
const GROUPS: &[(&str, &[Arrows])] = &[
    (
        "base",
        &[
            ("edition", &[]),
            ("sim", &["edition"]),
            ("flags", &["sim"]),
            ("go-regex", &[]),
            ("text", &[]),
            ("translations", &["text"]),
            ("gaps", &["sim", "text"]),
            ("templates", &["text"]),
            ("files", &["text"]),
            ("stamp", &[]),
        ],
    ),
    (
        "kubernetes",
        &[
            ("api", &[]),
            ("etcd", &[]),
            ("pki", &[]),
            ("client", &["api"]),
            ("expr", &["api"]),
            ("kustomize", &["api"]),
            ("kinds", &["expr", "pki"]),
            ("apiserver", &["etcd", "kinds", "client"]),
            ("controllers", &["client", "pki"]),
            ("scheduler", &["client"]),
            ("programs", &["scheduler"]),
            ("network", &["client"]),
            ("shell", &["network"]),
            ("kubectl", &["shell", "pki", "kustomize"]),
            ("helm", &["kubectl"]),
            ("images", &["shell", "pki"]),
            ("node", &["images"]),
            ("cluster", &["apiserver", "controllers", "programs", "node", "helm"]),
        ],
    ),
    (
        "kit",
        &[
            ("work", &[]),
            ("notation", &["kinds", "helm"]),
            ("objects", &["cluster"]),
            ("why", &["objects"]),
            ("reports", &["notation", "work", "objects"]),
            ("screen", &["notation", "work"]),
            ("run", &["reports"]),
            ("steps", &["run"]),
            ("checks", &["steps", "why"]),
            ("course", &["checks"]),
            ("built-in", &[]),
            ("submissions", &["course"]),
            ("replay", &["course"]),
            ("real-cluster", &["replay"]),
            ("live", &["replay", "screen"]),
            ("practice", &["live"]),
            ("commands", &["practice"]),
            ("workbench", &["commands"]),
            ("local", &["workbench", "built-in", "submissions", "real-cluster"]),
            ("lint", &["live"]),
            ("draft", &["lint", "workbench"]),
            ("handout", &["live"]),
            ("book", &["handout"]),
            ("operator-trials", &["live"]),
            ("gradebook", &["replay", "submissions"]),
            ("grader", &["gradebook", "operator-trials", "handout", "lint", "real-cluster"]),
            ("class", &["grader", "practice"]),
        ],
    ),
    ("", &[("web", &["workbench"]), ("cli", &["local", "book", "draft", "class"])]),
];

/// The crates of the kit, by who uses them. The others serve everybody.
const OF_STUDENTS: &[&str] = &["work", "live", "practice", "commands", "workbench", "local"];
const OF_AUTHORS: &[&str] = &["lint", "draft", "handout", "book"];
const OF_INSTRUCTORS: &[&str] = &["operator-trials", "gradebook", "grader", "class"];

fn folder(group: &str, name: &str) -> PathBuf {
    repository().join("engine").join(group).join(name)
}

/// Returns the names of the dependencies that the product has, without those of tests.
fn dependencies(folder: &Path) -> BTreeSet<String> {
    let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).unwrap();
    let mut found = BTreeSet::new();
    let mut is_within = false;
    for line in manifest.lines() {
        if line.starts_with('[') {
            is_within = line == "[dependencies]" || line.ends_with(".dependencies]");
        } else if is_within && line.starts_with(|first: char| first.is_ascii_lowercase()) {
            found.extend(line.split(['.', ' ']).next().map(str::to_owned));
        }
    }
    found
}

fn reachable(name: &str) -> BTreeSet<&'static str> {
    let (_, arrows) = GROUPS.iter().flat_map(|(_, crates)| *crates).find(|(from, _)| *from == name).unwrap();
    arrows.iter().flat_map(|target| reachable(target).into_iter().chain([*target])).collect()
}

/// Returns the Rust files of a crate's product, each without the tests at its end.
fn product(folder: &Path) -> Vec<(PathBuf, String)> {
    let source = folder.join("src");
    let is_product = |path: &PathBuf| {
        let mut parts = path.strip_prefix(&source).unwrap().iter().map(|part| part.to_str().unwrap());
        path.extension().is_some_and(|ending| ending == "rs")
            && !parts.any(|part| part == "tests" || part.ends_with("tests.rs"))
    };
    let read = |path: PathBuf| {
        let text = std::fs::read_to_string(&path).unwrap();
        (path, text.split("#[cfg(test)]\nmod tests {").next().unwrap().to_owned())
    };
    files(source.to_str().unwrap()).into_iter().filter(is_product).map(read).collect()
}

#[test]
fn every_crate_is_in_the_folder_of_its_group() {
    let listed = GROUPS.iter().flat_map(|(group, crates)| crates.iter().map(|(name, _)| folder(group, name)));
    assert_eq!(BTreeSet::from_iter(crates()), listed.collect());
}

#[test]
fn arrows_lead_only_to_earlier_crates_and_lower_groups() {
    let mut earlier = BTreeSet::new();
    for (name, arrows) in GROUPS.iter().flat_map(|(_, crates)| *crates) {
        assert!(arrows.iter().all(|target| earlier.contains(target)), "{name}");
        earlier.insert(name);
    }
}

#[test]
fn crates_depend_only_on_what_their_arrows_reach() {
    for (group, crates) in GROUPS {
        for (name, _) in *crates {
            let mut allowed = reachable(name);
            if *group != "base" {
                allowed.extend(GROUPS[0].1.iter().map(|(name, _)| *name));
            }
            if *name == "text" {
                allowed.insert("placeholders");
            }
            // Every edit rebuilds the crates that use `stamp`, and every translated message those that use `translations`.
            if !group.is_empty() {
                allowed.remove("stamp");
                allowed.remove("translations");
            }
            let used = dependencies(&folder(group, name));
            let ours = used.iter().filter_map(|dependency| dependency.strip_prefix("labkit-"));
            let excess: Vec<&str> = ours.filter(|dependency| !allowed.contains(dependency)).collect();
            assert!(excess.is_empty(), "{name} must not depend on {excess:?}");
        }
    }
}

#[test]
fn a_students_side_uses_neither_an_authors_nor_an_instructors() {
    for name in OF_STUDENTS {
        for used in reachable(name) {
            assert!(!OF_AUTHORS.contains(&used) && !OF_INSTRUCTORS.contains(&used), "{name} uses {used}");
        }
    }
}

#[test]
fn the_architecture_page_has_a_line_for_each_crate_of_the_kit() {
    for language in ["en", "ko"] {
        let path = repository().join("book/src").join(language).join("contributors/architecture.md");
        let page = std::fs::read_to_string(path).unwrap();
        for folder in crates().iter().filter(|path| path.parent().unwrap().ends_with("kit")) {
            let name = folder.file_name().unwrap().display();
            assert!(page.contains(&format!("\n| `{name}` | ")), "{language}: {name}");
        }
    }
}

#[test]
fn only_the_cli_has_a_binary() {
    let binaries = crates().into_iter().filter(|path| path.join("src/main.rs").exists());
    assert_eq!(Vec::from_iter(binaries), [folder("", "cli")]);
}

/// Clippy bans the wall clock in the whole workspace.
#[test]
fn the_crates_of_a_running_lab_do_no_io() {
    let libraries = "async-trait base64 bytes clap futures http jiff parking_lot percent-encoding regex schemars serde \
        serde_json serde_yaml textwrap tokio";
    let modules = [
        (
            "std::",
            "borrow cmp collections convert error ffi fmt future hash iter marker mem num ops path pin str sync task time",
        ),
        ("tokio::", "join select sync task time"),
    ];
    let forbidden = ["print!", "println!", "dbg!", "disallowed_methods"];
    for folder in ["screen", "live", "practice", "commands", "workbench"].map(|name| folder("kit", name)) {
        for library in dependencies(&folder).iter().filter(|name| !name.starts_with("labkit-")) {
            assert!(libraries.split(' ').any(|allowed| allowed == library), "{folder:?} uses {library}");
        }
        for (path, text) in product(&folder) {
            let text = text.replace("use std::io::{Error, ErrorKind};", "");
            assert_eq!(forbidden.iter().find(|word| text.contains(*word)), None, "{path:?}");
            for (library, allowed) in modules {
                for rest in text.split(library).skip(1) {
                    let module: String = rest.chars().take_while(char::is_ascii_lowercase).collect();
                    assert!(allowed.split(' ').any(|name| name == module), "{path:?} uses {library}{module}");
                }
            }
        }
    }
}

/// The files that replace or remove files without `labkit-files`, by the reason why nothing of a person can be lost.
const DIRECT_WRITERS: &[&str] = &[
    // They work in a temporary folder.
    "cli/src/commands/book/source.rs",
    "cli/src/commands/class/books.rs",
    "cli/src/console/editor.rs",
    "kit/book/src/disk.rs",
    "kit/book/src/site.rs",
    "kit/class/src/folder/scratch.rs",
    "kit/grader/src/commit_time.rs",
    "kit/grader/src/sandbox/command.rs",
    "kit/grader/src/sandbox/mod.rs",
    "kit/operator-trials/src/local.rs",
    "kit/submissions/src/unpack.rs",
    // They move or remove labkit's own files in its state and data folders.
    "cli/src/commands/join/keep.rs",
    "cli/src/demonstration/stage.rs",
    "kit/local/src/daemon/process/reserve.rs",
    "kit/local/src/storage/cluster_record.rs",
    "kit/local/src/storage/lab_state.rs",
    "kit/local/src/storage/last_run.rs",
    "kit/local/src/storage/practice_exam.rs",
    "kit/local/src/storage/record.rs",
    "kit/local/src/storage/saved/shared.rs",
    "kit/local/src/storage/shell_link.rs",
    // They lock, move or remove labkit's own files in the folder of a class or of grades.
    "kit/class/src/folder/earlier.rs",
    "kit/class/src/folder/members.rs",
    "kit/class/src/folder/mod.rs",
    "kit/class/src/folder/sources.rs",
    "kit/grader/src/acceptance.rs",
    "kit/grader/src/desk/examples.rs",
    "kit/grader/src/out_folder/removal.rs",
    "kit/grader/src/results/lab_folder.rs",
    "kit/grader/src/results/mod.rs",
    "kit/gradebook/src/stored.rs",
];

#[test]
fn files_are_replaced_and_removed_through_labkit_files() {
    let calls = r"\bfs::(write|copy|rename|remove_file|remove_dir_all)\b|\bFile::create\b|\.truncate\(true\)|\.persist\(";
    let calls = regex::Regex::new(calls).unwrap();
    let kit = crates().into_iter().filter(|path| path.parent().unwrap().ends_with("kit"));
    let mut unlisted = Vec::new();
    for (path, text) in kit.chain([folder("", "cli")]).flat_map(|folder| product(&folder)) {
        if calls.is_match(&text) && !DIRECT_WRITERS.iter().any(|listed| path.ends_with(listed)) {
            unlisted.push(path);
        }
    }
    assert!(unlisted.is_empty(), "use labkit-files in {unlisted:#?}");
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
    let paths = "engine/cli/tests engine/*/*/tests tests/components tests/kit tests/suite tests/support";
    check_absent(r"Command::new\(|SKIP[P]ED", paths);
}

#[test]
fn the_product_includes_no_file_of_the_tests() {
    check_absent(r"include_\w+!.*\.\./\.\./tests/", "engine/*/src engine/*/*/src");
}
