//! Tests the choice of tests for a change, and for a seed, on the real course and the real source.

use libtest_mimic::Arguments;

use super::touched;
use crate::cases::{Cases, Kind, Thorough};
use crate::files::{lab_folders, lab_name};
use crate::sample::Sample;
use crate::{drills, labs, readmes};

pub fn add_to(cases: &mut Cases) {
    cases.quick("choice::a_file_touches_the_tests_of_its_lab", a_file_touches_the_tests_of_its_lab);
    cases.quick("choice::a_verb_touches_the_labs_that_use_it", a_verb_touches_the_labs_that_use_it);
    cases.quick("choice::shared_code_touches_all_submissions", shared_code_touches_all_submissions);
    cases.quick("choice::a_sample_has_one_client_for_each_lab", a_sample_has_one_client_for_each_lab);
}

fn thorough_tests() -> Vec<Thorough> {
    let mut cases = Cases::new(Arguments::default());
    labs::add_to(&mut cases);
    readmes::add_to(&mut cases);
    drills::add_to(&mut cases);
    cases.thorough
}

fn touched_by(paths: &[&str]) -> Vec<String> {
    touched(&thorough_tests(), paths, &Sample { seed: None }).into_iter().map(str::to_owned).collect()
}

fn a_file_touches_the_tests_of_its_lab() {
    for (path, part, first) in [
        ("labs/session-3/apply-twice/setup/release.yaml", "::apply-twice::", "submissions"),
        ("labs/drills/questions/q-warnings/lab.yaml", "::q-warnings::", "lint"),
        ("labs/drills/causes/taint.yaml", "::taint::", "lint"),
        ("labs/drills/applications/ledger/disks.yaml", "::ledger::", "lint"),
    ] {
        let names = touched_by(&[path]);
        assert!(names[0].ends_with(first) && names.iter().all(|name| name.contains(part)), "{names:?}");
    }
    assert_eq!(touched_by(&["README.md", "engine/cli/src/main.rs"]), [""; 0]);
}

fn a_verb_touches_the_labs_that_use_it() {
    let names = touched_by(&["engine/kit/checks/src/verbs/outcomes/release.rs"]);
    assert!(names.contains(&"drills::questions::q-chart-install::lint".to_owned()), "{names:?}");
    assert!(!names.contains(&"labs::kill-the-leader::submissions".to_owned()), "{names:?}");
}

fn shared_code_touches_all_submissions() {
    let tests = thorough_tests();
    let count = tests.iter().filter(|test| matches!(test.kind, Kind::Submissions | Kind::Repairs)).count();
    for path in ["checks/src/verdicts.rs", "steps/src/lib.rs", "replay/src/lib.rs", "course/src/deleted.rs"] {
        let names = touched_by(&[&format!("engine/kit/{path}"), "labs/drills/questions/q-warnings/lab.yaml"]);
        assert_eq!(names.len(), count, "{path}");
        assert_eq!(names[0], "drills::questions::q-warnings::lint");
    }
}

fn a_sample_has_one_client_for_each_lab() {
    let tests = thorough_tests();
    let names_for = |seed: &str| -> Vec<&str> {
        let sample = Sample { seed: Some(seed.to_owned()) };
        tests.iter().filter(|test| sample.includes(test)).map(|test| test.name.as_str()).collect()
    };
    let names = names_for("1");
    assert_ne!(names, names_for("2"));
    for folder in lab_folders() {
        let prefix = format!("readmes::{}::", lab_name(folder));
        let drawn = names.iter().filter(|name| name.starts_with(&prefix)).count();
        let candidates = tests.iter().filter(|test| test.name.starts_with(&prefix)).count();
        // The drawn client may be one that the quick run includes.
        assert!(drawn == 1 || (drawn == 0 && candidates < readmes::CLIENTS.len()), "{folder}");
    }
}
