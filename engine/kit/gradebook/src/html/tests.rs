//! Tests the content, the escaping and the size of reports.

use labkit_reports::finding::{Fact, Finding};
use labkit_reports::report::{ClassReport, GradedSubmission, Tries, Work, WorkStep};
use labkit_submissions::roster::Roster;
use labkit_text::{Language, Text};
use serde_json::json;

use crate::gradebook::{Context, Gradebook, GradedLab};
use crate::rules::Rules;

/// A student who has failed the second of two checks if `wrong` has any answers.
fn graded(student: &str, seed: u64, wrong: &[&str], steps: &[&str]) -> GradedSubmission {
    let points = 2 + 3 * u32::from(wrong.is_empty());
    let check = |id: &str, points: u32, max: u32| {
        let fact = Fact::new("", Text::plain(*wrong.last().unwrap_or(&"3"))).wanting(Text::plain("3"));
        let finding = if points == max { Finding::default() } else { Finding::about("", vec![fact]) };
        json!({
            "id": id, "title": {"en": format!("The {id}"), "ko": "검사"}, "points": points, "pointsMax": max,
            "verdict": if points == max { "passed" } else { "failed" }, "finding": finding, "atMs": 0,
        })
    };
    let step = |command: &&str| WorkStep {
        at_ms: 61_000,
        command: (*command).to_owned(),
        error: None,
        localized_error: None,
    };
    let tries =
        Tries { count: 2, counted: 0, wrong: wrong.iter().map(|answer| (*answer).to_owned()).collect() };
    let work = Work {
        deviations: Vec::new(),
        pods: Vec::new(),
        steps: steps.iter().map(step).collect(),
        steps_total: steps.len(),
        hints: [("put".to_owned(), 3)].into(),
        tries: [("count".to_owned(), tries)].into(),
        written: Default::default(),
        exam: None,
        is_only_source: false,
        is_manifests: false,
        variants: Default::default(),
        differences: Default::default(),
        fingerprint: serde_json::from_value(json!({"seed": seed})).unwrap(),
    };
    let graded = json!({
        "student": student, "outcome": "graded", "points": points, "pointsMax": 5, "seed": 1, "selfReported": 0, "problems": [],
        "tasks": [{"id": "put", "checks": [check("key", 2, 2), check("count", points - 2, 3)]}], "work": work,
    });
    serde_json::from_value(graded).unwrap()
}

fn report(labs: &[&str], submissions: &[GradedSubmission], language: Language) -> String {
    let lab = |name: &&str| {
        let (lab, title, submissions) = ((*name).to_owned(), Text::plain(*name), submissions.to_vec());
        GradedLab::new(
            ClassReport {
                lab,
                title,
                points_max: 5,
                instructor_points: None,
                submissions,
                not_reached: Vec::new(),
            },
            None,
        )
    };
    let gradebook = Gradebook::build(
        labs.iter().map(lab).collect(),
        &Roster::default(),
        &Rules::default(),
        &Context::default(),
    );
    gradebook.to_html(
        &serde_json::from_value(serde_json::json!({"en": "Course", "ko": "강의"})).unwrap(),
        &[],
        language,
    )
}

/// Returns the words that a reader sees.
fn visible(html: &str) -> String {
    let texts = html
        .split_once("<body>")
        .unwrap()
        .1
        .split('<')
        .map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_report_has_the_statistics_the_copies_and_the_steps() {
    let class = [
        graded("a", 1, &[], &["etcdctl put a b"]),
        graded("b", 2, &["four", "Five"], &[]),
        graded("c", 2, &["five"], &[]),
        GradedSubmission::absent("d", 5, Vec::new()),
    ];
    let text = visible(&report(&["web"], &class, Language::En));
    for expected in [
        "Students 4 Submissions 3 / 4 Mean 3 / 5 Median 2 / 5 Submissions to review 2",
        "Students by score 0 1 2 2 3 4 1 5",
        "The count 33% 2 0 The key 100% 0 0",
        "put 3 (100%) 3",
        "count 3 2 five 2 four 1",
        "b , c the same random seed, 2,",
        "The count 3/3 1:01 etcdctl put a b",
        "The count 0/3 expected 3; found five",
        "d – not submitted",
    ] {
        assert!(text.contains(expected), "{expected:?} is not in: {text}");
    }
    let course = visible(&report(&["web", "db"], &class, Language::Ko));
    assert!(course.starts_with("학급 보고서 강의") && course.contains("제출물 6 / 8 평균 60 %"), "{course}");
}

#[test]
fn text_from_students_stays_text() {
    let markup = "\"><script src=//x>{{title}}";
    let class = [graded(markup, 1, &[markup], &[markup]), graded("b", 1, &[], &[])];
    let html = report(&[markup, "db"], &class, Language::En);
    assert!(!html.contains("<script") && html.contains("&quot;&gt;&lt;script src&#x3D;//x&gt;{{title}}"));
}

#[test]
fn steps_are_left_out_if_they_would_make_the_report_too_large() {
    let command = "&".repeat(super::students::DETAILS_MAX / 100);
    let html = report(&["web"], &[graded("a", 1, &[], &vec![command.as_str(); 30])], Language::En);
    assert!(
        html.len() < super::students::DETAILS_MAX + 20_000 && html.contains("<b>+11</b>"),
        "{}",
        html.len()
    );
}
