//! Chooses the thorough tests that a change touches, for `tests/run --changed`.
//!
//! A changed lab, question or cause touches all of its own tests. Changed code of grading touches the tests that grade
//! right and wrong submissions: `code` finds out which of them can show the change.

mod code;
pub mod tests;

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs};

use labkit_test_host::number_in;

use self::code::ChangedCode;
use crate::cases::{Kind, Thorough};
use crate::sample::Sample;

/// Why a change touches a test. The earlier reasons come first if there are too many tests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reason {
    Input,
    Verb,
    SharedCode,
}

/// Returns the names of the tests to run. The file `LABKIT_CHANGES` lists the changed paths, and `LABKIT_CHANGES_MAX`
/// limits the number of tests.
pub fn choose<'a>(tests: &'a [Thorough], sample: &Sample) -> BTreeSet<&'a str> {
    let Some(list) = env::var_os("LABKIT_CHANGES") else { return BTreeSet::new() };
    let list = fs::read_to_string(list).unwrap();
    let paths: Vec<&str> = list.lines().collect();
    let mut names = touched(tests, &paths, sample);
    let count = names.len();
    if let Some(count_max) = number_in("LABKIT_CHANGES_MAX") {
        names.truncate(usize::try_from(count_max).unwrap());
    }
    for name in &names {
        eprintln!("    {name}");
    }
    let left = count - names.len();
    eprintln!(
        "the change touches {count} thorough tests: {} run, and {left} are left to the release",
        names.len()
    );
    names.into_iter().collect()
}

/// Returns the names of the touched tests, the most telling ones first. The sample's seed orders equal ones.
fn touched<'a>(tests: &'a [Thorough], paths: &[&str], sample: &Sample) -> Vec<&'a str> {
    let code = ChangedCode::of(paths);
    let mut ranked = Vec::new();
    for test in tests {
        if let Some(reason) = reason(test, paths, &code) {
            ranked.push((reason, test.kind, sample.draw(&test.name), test.name.as_str()));
        }
    }
    ranked.sort_unstable();
    ranked.into_iter().map(|(.., name)| name).collect()
}

fn reason(test: &Thorough, paths: &[&str], code: &ChangedCode) -> Option<Reason> {
    let is_changed = |input: &String| paths.iter().any(|path| Path::new(path).starts_with(input));
    if test.inputs.iter().any(is_changed) {
        return Some(Reason::Input);
    }
    if !matches!(test.kind, Kind::Submissions | Kind::Repairs) {
        return None;
    }
    if code.has_verb_of(&test.inputs) {
        return Some(Reason::Verb);
    }
    code.is_shared.then_some(Reason::SharedCode)
}
