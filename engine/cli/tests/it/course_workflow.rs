//! Runs steps of the workflow that `labkit new course` writes, with the variables that GitHub's runners set.

use std::path::Path;

use labkit_test_host::{has, isolated};
use serde_yaml::Value;

use crate::home::{CommandOutput, Home};
use crate::install_script::{BINARY, CHECKOUT, VERSION, release_files};

const FETCH: &str = "Fetch labkit's source";

fn home_with_course() -> Home {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0).out_has(&["LABKIT_SOURCE"]);
    home
}

fn bash(home: &Home, script: &str, source: &str) -> CommandOutput {
    let programs = Path::new(env!("CARGO_BIN_EXE_labkit")).parent().unwrap();
    let mut bash = isolated("bash");
    bash.args(["-ec", script]).current_dir(home.path().join("notes"));
    bash.env("PATH", format!("{}:{}", programs.display(), std::env::var("PATH").unwrap()));
    bash.env("HOME", home.path()).env("RUNNER_TEMP", home.path()).env("LABKIT_SOURCE", source);
    bash.env("GITHUB_OUTPUT", home.write("output", "")).env("GITHUB_PATH", home.write("path", ""));
    CommandOutput::of(bash.output().unwrap())
}

fn run_step(home: &Home, name: &str, source: &str) -> CommandOutput {
    let workflow: Value = serde_yaml::from_str(&home.read("notes/.github/workflows/publish.yml")).unwrap();
    let steps = workflow["jobs"]["build"]["steps"].as_sequence().unwrap();
    let step = steps.iter().find(|step| step["name"] == name).unwrap();
    bash(home, step["run"].as_str().unwrap(), source)
}

#[test]
fn a_missing_source_is_named() {
    run_step(&home_with_course(), FETCH, "").exits_with(1).out_has(&["::error::Set LABKIT_SOURCE"]);
}

#[test]
fn the_source_can_name_a_tag_a_branch_or_a_commit() {
    if !has("git") {
        return;
    }
    let home = home_with_course();
    let script = "git init -q ../source; cd ../source; git config user.name test; git config user.email test@localhost
        git commit -q --allow-empty -m first; git tag v1; git branch term; git commit -q --allow-empty -m second
        git rev-parse v1 HEAD";
    let commits = bash(&home, script, "").out;
    let (first, second) = commits.trim().split_once('\n').unwrap();
    let abbreviated = format!("#{}", &first[..8]);
    for (suffix, commit) in [("", second), ("#v1", first), ("#term", first), (&abbreviated, first)] {
        run_step(&home, FETCH, &format!("file://{}/source{suffix}", home.path().display())).exits_with(0);
        assert_eq!(home.read("output"), format!("commit={commit}\n"), "{suffix}");
        std::fs::remove_dir_all(home.path().join("labkit-source")).unwrap();
    }
}

#[test]
fn only_the_tag_of_a_release_with_a_binary_is_downloaded() {
    let home = home_with_course();
    std::os::unix::fs::symlink(CHECKOUT, home.path().join("labkit-source")).unwrap();
    let repository = format!("file://{}/repository", home.path().display());
    let download = |reference: &str| {
        run_step(&home, "Download labkit", &format!("{repository}.git#{reference}")).exits_with(0);
        home.read("output")
    };
    let tag = format!("v{VERSION}");
    assert_eq!(download(&tag), "missing=true\n");

    for (name, content) in release_files(BINARY) {
        home.write(&format!("repository/releases/download/{tag}/{name}"), content);
    }
    assert_eq!(download("main"), "missing=true\n");
    assert_eq!(download(&tag), "");
    assert_eq!(home.read("labkit/bin/labkit"), BINARY);
}

#[test]
fn the_published_page_of_a_lab_has_no_solution() {
    let home = home_with_course();
    let readme = home.read("notes/two-replicas/README.md");
    home.write(
        "notes/two-replicas/README.md",
        readme + "\npublic-1\n\n## The way\n\n{{solution}}\n\nsecret-2\n",
    );
    run_step(&home, "Build the students' edition", "").exits_with(0);
    let page = home.read("site/en/labs/two-replicas/index.html");
    assert!(page.contains("public-1") && !page.contains("secret-2"), "{page}");
}
