//! Programs that are derived from another file of the lab with `from` and `edits`.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_live::session::load_submission;
use labkit_notation::diagnostic::render_plain;
use labkit_text::Language;

const LAB: &str = "\
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: edited}
title: {en: Edited}
minutes: 5
objectives: [{en: None.}]
cluster: {etcd: {members: 1}, apiServer: {}, programs: {main: {role: process}}}
tasks: [{id: one, title: {en: One}, checks: [{id: holds, title: {en: Holds}, points: 1, cel: {cel: 'true'}}]}]
";

const SOLUTION: &str = "async function main() {\n  first();\n  second();\n}\n";

const EDITED: &str = "
      from: solution/main.js
      edits:
        - replace: |
            first();
            second();
          with: third(`${name}`);";

fn submission(program: &str) -> String {
    format!(
        "apiVersion: labkit.dev/v1\nkind: Submission\nlab: edited\nexpect: {{fails: [one/holds]}}\n\
         steps:\n  - program: {program}\n"
    )
}

/// Returns the lab's files, with one of them added or replaced.
fn files_with(path: &str, text: &str) -> MemoryFiles {
    let solution = submission("{file: main.js}");
    let files = [
        ("lab.yaml", LAB),
        ("README.md", "# Edited\n\n{{task one}}\n"),
        ("solution/main.js", SOLUTION),
        ("solution/submission.yaml", &solution),
        (path, text),
    ];
    MemoryFiles(files.iter().map(|&(path, text)| (format!("edited/{path}"), text.into())).collect())
}

fn load(files: &MemoryFiles) -> Result<LabFolder, String> {
    let lab = load_lab(files, "edited").and_then(LabFolder::with_valid_submissions);
    lab.map_err(|problems| render_plain(&problems, Language::En))
}

#[track_caller]
fn check_problems(path: &str, text: &str, expected: &[&str]) {
    let report = load(&files_with(path, text)).expect_err("the file is invalid");
    assert!(expected.iter().all(|part| report.contains(part)), "{report}");
}

#[test]
fn right_and_wrong_solutions_get_the_edited_source_with_either_line_ending() {
    for (name, line_ending) in [("right/other", "\n"), ("wrong/other", "\r\n")] {
        let mut files = files_with(&format!("{name}/submission.yaml"), &submission(EDITED));
        for bytes in files.0.values_mut() {
            *bytes = String::from_utf8_lossy(bytes).replace('\n', line_ending).into_bytes();
        }
        let lab = load(&files).unwrap();
        let program = lab.submission(name).unwrap().programs().next().unwrap();
        assert_eq!(program.source.as_deref(), Some("async function main() {\n  third(`${name}`);\n}\n"));
    }
}

#[test]
fn each_edit_that_does_not_apply_is_reported_with_its_line_and_a_next_step() {
    let program = "
      from: solution/main.js
      edits:
        - {replace: third, with: ''}
        - {replace: '();', with: ''}";
    let expected = [
        "wrong/a/submission.yaml:9:12: solution/main.js does not contain this text",
        "copy the text from the current solution/main.js",
        "wrong/a/submission.yaml:10:12: solution/main.js contains this text more than once: on line 2 and on line 3",
        "add some of the surrounding text",
    ];
    check_problems("wrong/a/submission.yaml", &submission(program), &expected);
}

#[test]
fn edits_need_a_file_of_the_lab() {
    for (program, expected) in [
        ("{from: main.js}", "`from` is relative to the lab's folder"),
        ("{from: ../other/solution/main.js}", "is outside the lab's folder"),
        ("{source: a, edits: [{replace: a, with: b}]}", "`edits` requires `from`"),
    ] {
        check_problems("wrong/a/submission.yaml", &submission(program), &[expected]);
    }
}

#[test]
fn files_that_students_receive_cannot_refer_to_the_solution() {
    let expected = ["`from` is allowed only in"];
    check_problems("start/submission.yaml", &submission(EDITED), &expected);
    check_problems("lab.yaml", &format!("{LAB}setup:\n  - program: {{from: solution/main.js}}\n"), &expected);
}

#[test]
fn a_student_cannot_refer_to_the_solution() {
    let files = files_with("wrong/a/submission.yaml", &submission(EDITED));
    let lab = load(&files).unwrap();
    let problems = load_submission(&files, "edited/wrong/a", &lab.lab).unwrap_err();
    assert!(render_plain(&problems, Language::En).contains("`from` is allowed only in"), "{problems:?}");
}
