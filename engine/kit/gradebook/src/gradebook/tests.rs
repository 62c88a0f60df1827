//! Tests of deadlines, overrides and invalid policies.

use labkit_course::{MemoryFiles, PolicyFile};
use labkit_notation::diagnostic::Diagnostic;
use labkit_reports::report::{GradedSubmission, Outcome, Platform, Source};
use labkit_submissions::roster::Roster;

use super::*;
use crate::rules::{KnownLab, Rules};

const HEAD: &str = "apiVersion: labkit.dev/v1\nkind: GradingPolicy\n";
const PENALTY: &str = "timeZone: America/New_York\nlate: {percentPerDay: 10, percentMax: 25, graceMinutes: 5}\n\
    labs: {web: {due: 2026-10-05}}\n";

fn roster() -> Roster {
    let mut roster = Roster::default();
    roster.add("roster.csv", b"id,name,email\n007,=Sora,s@x\n").unwrap();
    roster
}

fn rules(policy: &str) -> Result<Rules, Vec<Diagnostic>> {
    let files = MemoryFiles([("grading.yaml".to_owned(), format!("{HEAD}{policy}").into_bytes())].into());
    let labs =
        [KnownLab { name: "web".to_owned(), number: "1.1".to_owned(), points_max: 10, programs: Vec::new() }];
    Rules::resolve(&PolicyFile::load(&files, "grading.yaml")?, &labs, &roster())
}

/// Returns the gradebook of a student with 8 of 10 points.
fn gradebook(policy: &str, outcome: Outcome, source: Source) -> Gradebook {
    let absent = GradedSubmission::absent("007", 10, Vec::new());
    gradebook_of(policy, vec![GradedSubmission { outcome, points: 8, source: Some(source), ..absent }])
}

fn gradebook_of(policy: &str, submissions: Vec<GradedSubmission>) -> Gradebook {
    let class = ClassReport {
        lab: "web".to_owned(),
        title: "Web".into(),
        points_max: 10,
        instructor_points: None,
        submissions,
        not_reached: vec![],
    };
    Gradebook::build(
        vec![GradedLab::new(class, None)],
        &roster(),
        &rules(policy).unwrap(),
        &Context::default(),
    )
}

/// Returns the gradebook of a submission with a time, or with Canvas's mark `LATE`.
fn with_time(overrides: &str, submitted: &str) -> Gradebook {
    let source = match submitted {
        "LATE" => Source { platform: Some(Platform::Canvas), late: true, ..Source::default() },
        time => Source { submitted: Some(time.to_owned()), ..Source::default() },
    };
    gradebook(&format!("{PENALTY}overrides: [{overrides}]\n"), Outcome::Graded, source)
}

#[track_caller]
fn check(overrides: &str, submitted: &str, score: f64) -> Vec<Text> {
    let gradebook = with_time(overrides, submitted);
    assert_eq!(gradebook.rows[0].grades[0].score, Some(score));
    gradebook.warnings
}

#[track_caller]
fn check_problem(policy: &str, expected: &str) {
    let problems = rules(policy).unwrap_err();
    assert!(problems.len() == 1 && problems[0].to_string().starts_with(expected), "{problems:#?}");
}

#[test]
fn each_started_day_after_the_grace_period_costs_its_percentage() {
    check("", "2026-10-06 04:04:59 Z", 8.0);
    check("", "2026-10-06 04:05:00 Z", 7.2);
    check("", "Tuesday, 6 October 2026, 11:59 PM", 7.2);
    check("", "Wednesday, 7 October 2026, 12:00 AM", 6.4);
    check("", "2026-12-01 00:00", 6.0);
}

#[test]
fn a_penalty_without_a_time_is_a_question() {
    for (overrides, submitted, detail) in [
        ("", "soon", "cannot read the time \"soon\""),
        ("", "LATE", "Canvas marks it as late"),
        ("{student: 7, lab: web, due: 2026-10-07}", "LATE", "Canvas marks it as late"),
    ] {
        let grade = &with_time(overrides, submitted).rows[0].grades[0];
        let points = Vec::from_iter(grade.questions[0].readings.iter().map(|reading| reading.points));
        assert_eq!((grade.status, grade.score), (Status::Pending, None));
        assert_eq!((grade.questions[0].detail.en.as_str(), points), (detail, vec![Some(8.0), Some(7.2)]));
    }
}

#[test]
fn an_override_sets_the_points_the_deadline_or_the_time() {
    assert!(check("{student: 7, lab: web, points: 9.5}", "LATE", 9.5).is_empty());
    check("{student: S@x, lab: web, due: 2026-10-07}", "2026-10-08 09:00", 7.2);
    assert!(check("{student: 7, lab: web, submitted: 2026-10-07 09:00}", "LATE", 6.4).is_empty());
    let unused = check("{student: 8, lab: web, points: 1}", "2026-10-01 09:00", 8.0);
    assert!(unused[0].en.starts_with("web: the override for 8 has no effect"), "{unused:?}");
}

#[test]
fn the_latest_deadline_that_the_platform_gives_to_a_team_applies_to_each_member() {
    let member = |student: &str, due: &str| GradedSubmission {
        outcome: Outcome::Graded,
        points: 8,
        source: Some(Source {
            platform: Some(Platform::Moodle),
            group: Some("red".to_owned()),
            submitted: Some("2026-10-11 12:00".to_owned()),
            due: Some(due.to_owned()),
            ..Source::default()
        }),
        ..GradedSubmission::absent(student, 10, Vec::new())
    };
    let team = vec![member("007", "2026-10-10 12:00"), member("008", "2026-10-12 12:00")];
    assert_eq!(gradebook_of(PENALTY, team).rows[0].grades[0].score, Some(8.0));
}

#[test]
fn a_submission_that_could_not_be_graded_is_no_zero() {
    let gradebook = gradebook("", Outcome::OverLimit, Source::default());
    let expected =
        "student,name,email,section,web,total_percent,notes\r\n007,'=Sora,s@x,,,,web: not graded yet\r\n";
    assert_eq!(gradebook.to_csv(Language::En), expected);
}

#[test]
fn only_the_import_files_of_an_earlier_run_are_removed() {
    let out = tempfile::tempdir().unwrap();
    let folder = out.path();
    let output = &crate::output::Output::new(labkit_files::Access::Private);
    let files =
        ["canvas.csv", "moodle-web.csv", "canvas-backup.csv"].map(|name| folder.join("import").join(name));
    output.write(folder, vec![(files[0].clone(), Some("labkit's".into()))]).unwrap();
    files[1..].iter().for_each(|file| std::fs::write(file, "mine").unwrap());
    let file = labkit_files::EditableFile::read(&folder.join(AnswerSheet::FILE)).unwrap();
    let destination = Destination { folder, output, sheet: &SheetFile { file, saved: Default::default() } };
    let gradebook = gradebook("", Outcome::Graded, Source::default());
    gradebook.write(destination, &roster(), &Rules::default(), &[], Language::En).unwrap();
    assert_eq!(files.map(|file| file.exists()), [false, true, true]);
}

#[test]
fn an_invalid_policy_is_reported_with_its_line() {
    check_problem(
        "labs:\n  web: {due: 2026-10-05 23:59}\n",
        "grading.yaml:4:14: `2026-10-05 23:59` has no time zone",
    );
    check_problem(
        "timeZone: KST\nlabs: {web: {due: 2026-10-05}}\n",
        "grading.yaml:3:11: unknown time zone `KST`",
    );
    check_problem("labs: {web: {due: 10/5/2026}}\n", "grading.yaml:3:19: `10/5/2026` is not a valid time");
    check_problem("labs: {wbe: {weight: 2}}\n", "grading.yaml:3:8: there is no lab wbe");
    check_problem("labs: {web: {wieght: 2}}\n", "grading.yaml:3:14: unknown field `wieght`");
    check_problem("owners: {Kim: 8}\n", "grading.yaml:3:15: 8 is not on the roster");
    let overrides =
        |lines: &[&str]| format!("overrides:\n- {{lab: web, {}}}\n", lines.join("}\n- {lab: web, "));
    check_problem(&overrides(&["student: 7, points: 100"]), "grading.yaml:4:34: web has only 10 points");
    check_problem(
        &overrides(&["student: 7, reason: ill"]),
        "grading.yaml:4:3: an override needs exactly one",
    );
    check_problem(
        &overrides(&["student: 7, points: 1", "student: s@x, excused: true"]),
        "grading.yaml:5:3: there is already",
    );
    check_problem(
        &overrides(&["student: 7, submitted: 2026-10-05 10:00Z"]),
        "grading.yaml:4:37: `submitted` has no effect",
    );
}
