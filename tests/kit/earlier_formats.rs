//! Tests the conversion of `labkit.dev/v1alpha1` and of the verbs `resource`, `count` and `available`.
//!
//! The points and the digests of the samples are those of a build that still had these verbs. Never regenerate them.

use labkit_course::{
    BuiltInCourse, LabFolder, Lock, MemoryFiles, Submission, files_below, load_course_file, load_lab,
};
use labkit_replay::{GradeOptions, grade};

use crate::course_files;

const SAMPLE: &str = "../tests/kit/testdata/earlier/old-verbs";

fn sample() -> LabFolder {
    crate::lab(SAMPLE)
}

fn edit(files: &mut MemoryFiles, path: &str, old: &str, new: &str) {
    let text = String::from_utf8_lossy(&files.0[path]);
    assert!(text.contains(old), "{path} lacks {old}");
    files.0.insert(path.to_owned(), text.replacen(old, new, 1).into_bytes());
}

/// Replaces `old` in the sample, and expects a problem at the line and the column where `place` begins.
#[track_caller]
fn check_problem(old: &str, new: &str, place: &str, expected: &str) {
    let mut files = files_below(&course_files(), SAMPLE);
    edit(&mut files, "lab.yaml", old, new);
    let problem = load_lab(&files, "").unwrap_err().remove(0);
    assert!(problem.message.en.contains(expected), "{}", problem.message.en);
    let text = String::from_utf8_lossy(&files.0["lab.yaml"]);
    let line = text.lines().nth(problem.line - 1).unwrap();
    assert!(line[problem.column - 1..].starts_with(place), "column {} of {line}", problem.column);
}

#[track_caller]
fn check_points(lab: &LabFolder, seed: u64, expected: &str) {
    let options = GradeOptions { seed, trusted: true, ..GradeOptions::default() };
    let report = grade(lab, &lab.solution, &options);
    let lines: Vec<_> =
        report.checks().map(|(task, check)| format!("{task}/{} {}\n", check.id, check.points)).collect();
    assert_eq!(lines.concat(), expected, "seed {seed}");
}

#[test]
fn converted_checks_earn_the_same_points() {
    check_points(&sample(), 1, include_str!("testdata/earlier/old-verbs/points.txt"));
}

#[test]
fn bounds_selectors_and_earlier_steps_earn_the_same_points_in_every_variant() {
    let lab = crate::lab("../tests/kit/testdata/earlier/old-counts");
    for seed in 1..=4 {
        check_points(&lab, seed, include_str!("testdata/earlier/old-counts/points.txt"));
    }
}

#[test]
fn available_counts_the_pods_that_an_external_name_selects() {
    let mut files = files_below(&course_files(), "../tests/kit/testdata/earlier/old-counts");
    let steps = r#"- kubectl: patch service web -p '{"spec":{"type":"ExternalName","externalName":"db.example"}}'
  - wait: 20s"#;
    edit(&mut files, "solution/submission.yaml", "- wait: 20s", steps);
    check_points(&load_lab(&files, "").unwrap(), 1, include_str!("testdata/earlier/old-counts/points.txt"));
}

#[test]
fn a_converted_lab_keeps_its_version_and_its_digests() {
    let lab = sample();
    assert_eq!(lab.version(), "226122cdc34de584");
    assert_eq!(lab.digest(), 1_277_670_162_103_112_568);
    assert_eq!(labkit_live::grading_digest(&lab.lab), 12_893_071_436_022_820_857);
}

#[test]
fn the_old_verbs_also_load_in_v1() {
    let mut files = files_below(&course_files(), SAMPLE);
    edit(&mut files, "lab.yaml", "v1alpha1", "v1");
    edit(&mut files, "lab.yaml", "{allow: [kubectl, wait, stop, fault]}", "{}");
    let lab = load_lab(&files, "").unwrap().lab;
    let verbs: Vec<_> = lab.checks().take(3).map(|check| check.verb_name()).collect();
    assert_eq!(verbs, ["has", "has", "gone"]);
}

#[test]
fn problems_point_to_the_text_of_the_old_verbs() {
    check_problem("coffee: null", "coffee: {$bad: 1}", "$bad", "unknown operator");
    check_problem("kind: ConfigMap", "kind: ConfigMapp", "ConfigMapp", "unknown kind");
    check_problem("of: jobs, is: 0", "of: jobs, is: 0, si: 0", "si: 0", "unknown field");
    check_problem("of: service/web}", "of: secret/web}", "secret/web", "unknown workload");
    check_problem("kubectl, wait", "kubectl, waitt", "waitt", "unknown verb");
}

#[test]
fn retired_names_are_dropped_from_equivalent() {
    let names = ["first/exists", "program.api-create", "step-1.labels.example.com/a"];
    assert_eq!(sample().solution.equivalent[0].mutants, names);
}

#[test]
fn submissions_are_written_as_v1() {
    for submission in [sample().solution, Submission::new("old-verbs")] {
        assert!(submission.to_yaml().starts_with("apiVersion: labkit.dev/v1\n"));
    }
}

/// Gradebooks have a digest of this text, and the instructor's decisions are stored under it.
#[test]
fn the_copy_of_assembled_work_keeps_its_earlier_header() {
    let text = Submission::new("old-verbs").to_unconverted_yaml();
    assert!(text.starts_with("apiVersion: labkit.dev/v1alpha1\nkind: Submission\n"), "{text}");
}

#[test]
fn the_header_of_a_start_does_not_change_the_lock() {
    let course = "{apiVersion: labkit.dev/v1alpha1, kind: Course, title: Mine, \
        sessions: [{id: one, title: One, labs: ['builtin:kill-the-leader']}]}";
    let course = load_course_file(&MemoryFiles([("course.yaml".to_owned(), course.into())].into())).unwrap();
    let lock = |files: MemoryFiles| Lock::of(&course, &BuiltInCourse::new(Box::new(files)));
    let files = files_below(&course_files(), "");
    let mut earlier = files.clone();
    edit(
        &mut earlier,
        "session-2/kill-the-leader/start/submission.yaml",
        "labkit.dev/v1",
        "labkit.dev/v1alpha1",
    );
    assert_eq!(lock(files), lock(earlier));
}
