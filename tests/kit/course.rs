//! Grades lab 2.4 as an example of the course. `engine/cli/tests/course/` tests all labs.

use labkit_course::{LabFolder, MemoryFiles, Submission};
use labkit_live::session::load_submission;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Verdict;
use labkit_text::Language;

use crate::lab;

fn solution(lab: &LabFolder, seed: u64) -> labkit_reports::report::Report {
    let options =
        GradeOptions { seed, trusted: true, submission: "solution".into(), ..GradeOptions::default() };
    grade(lab, &lab.solution, &options)
}

#[test]
fn the_same_run_gives_the_same_bytes() {
    let lab = lab("session-2/kill-the-leader");
    let first = solution(&lab, 7);
    assert_eq!(first.to_json(), solution(&lab, 7).to_json());
    assert_ne!(first.tables.loads, solution(&lab, 8).tables.loads);
}

#[test]
fn a_report_is_available_as_markdown_junit_and_korean_text() {
    let lab = crate::guided_lab("session-2/kill-the-leader");
    let options = GradeOptions { seed: 1, submission: "unanswered".into(), ..GradeOptions::default() };
    let submission = Submission { answers: [].into(), ..lab.solution.clone() };
    let report = grade(&lab, &submission, &options);
    assert!(!report.passed());
    let unanswered = report.checks().find(|(_, check)| check.id == "new-leader").unwrap().1;
    assert_eq!((unanswered.verdict, unanswered.points), (Verdict::Failed, 0));
    let wanted = unanswered.finding.wanted_answer().unwrap().en;
    assert!(!wanted.contains("etcd1") && !wanted.contains("etcd2"), "{wanted}");
    assert!(report.to_markdown(Language::En).contains("| You named the new leader | ✗ failed | 0/2 |"));
    assert!(report.to_junit().contains("tests=\"8\" failures=\"3\""));
    let korean = report.to_text(Language::Ko, 80);
    assert!(korean.contains("실제  답이 없습니다") && korean.contains("실패"), "{korean}");
}

/// In an earlier version of lab 2.4, the lab itself killed the leader. Submissions for that version keep their points.
#[test]
fn submissions_for_an_earlier_lab_version_keep_their_points() {
    let lab = lab("session-2/kill-the-leader");
    for (file, points) in [("handed-in", 15), ("by-hand", 11)] {
        let path = format!("{}/testdata/earlier/kill-the-leader-{file}.yaml", env!("CARGO_MANIFEST_DIR"));
        let files = MemoryFiles([("submission.yaml".to_owned(), std::fs::read(path).unwrap())].into());
        let submission = load_submission(&files, "", &lab.lab).unwrap();
        let report = grade(&lab, &submission, &GradeOptions { seed: 7, ..GradeOptions::default() });
        assert_eq!(report.points, points, "{file}: {}", report.to_json());
    }
}

#[test]
fn work_on_a_released_lab_can_be_continued() {
    let released = lab("../engine/cli/tests/samples/0.1.0-b510a86a/labs/the-first-pod").digest();
    let today = lab("session-1/the-first-pod");
    assert!(today.continues(released) && !today.continues(released + 1));
}

#[test]
fn the_page_on_teaching_has_the_labs_and_minutes_of_each_session() {
    let course = labkit_course::load_course(&crate::course_files(), labkit_course::Examples::Load).unwrap();
    for language in ["en", "ko"] {
        let path =
            format!("{}/../../book/src/{language}/instructors/teaching.md", env!("CARGO_MANIFEST_DIR"));
        let page = std::fs::read_to_string(path).unwrap();
        for (number, session) in course.course.sessions.iter().enumerate() {
            let minutes: u32 = session.labs.iter().map(|entry| course.labs[&entry.lab].lab.minutes).sum();
            let row = page.lines().find(|line| line.starts_with(&format!("| {number} |"))).unwrap();
            assert!(row.ends_with(&format!("| {} | {minutes} |", session.labs.len())), "{minutes}: {row}");
        }
    }
}
