//! Tests the results of a class in every format.

use labkit_text::Language;
use serde_json::Value;

use super::*;
use crate::finding::Fact;
use crate::report::{CheckReport, Report, TaskReport, Verdict, Visibility};

fn in_both(en: &str, ko: &str) -> Text {
    serde_json::from_value(serde_json::json!({"en": en, "ko": ko})).unwrap()
}

/// Results of three students: one with full marks, one with a failed and a skipped check, and one whose submission
/// was refused.
pub(in crate::report) fn class() -> ClassReport {
    let check = |id: &str, points, verdict| CheckReport {
        id: id.to_owned(),
        title: serde_json::from_value(serde_json::json!({"en": format!("The {id}"), "ko": id})).unwrap(),
        points,
        points_max: 2,
        instructor_points: None,
        withheld: false,
        verdict,
        finding: crate::finding::Finding::about(
            "",
            vec![Fact::new("", Text::plain("b")).wanting(Text::plain("a"))],
        ),
        observed: Text::default(),
        localized_error: None,
        error: None,
        hint: None,
        at_ms: 0,
        evidence: Value::Null,
        unconfirmed: None,
    };
    let graded = |student: &str, outcome, verdicts: [Verdict; 2], problems: &[&str]| {
        let points = verdicts.map(|verdict| if verdict == Verdict::Passed { 2 } else { 0 });
        let checks = vec![check("key", points[0], verdicts[0]), check("name", points[1], verdicts[1])];
        let problems = problems.iter().map(|text| (*text).to_owned()).collect();
        GradedSubmission {
            outcome,
            points: points.iter().sum(),
            seed: 7,
            tasks: vec![TaskReport { id: "put".to_owned(), title: None, checks }],
            ..GradedSubmission::absent(student, 4, problems)
        }
    };
    use Verdict::{Failed, Passed, Skipped};
    ClassReport {
        lab: "tiny".to_owned(),
        title: in_both("Tiny", "작은 실습"),
        points_max: 4,
        instructor_points: None,
        submissions: vec![
            graded("=cmd|' /C calc'!A0", Outcome::Graded, [Passed, Passed], &[]),
            graded("김민수, \"민수\"", Outcome::Graded, [Failed, Skipped], &[]),
            graded("x", Outcome::Refused, [Failed, Failed], &["submission.yaml:1:1: no\n1 | x"]),
        ],
        not_reached: Vec::new(),
    }
}

#[test]
fn every_format_includes_the_warnings() {
    let mut class = class();
    class.submissions[0].warnings = vec![in_both("played as <a|b>", "<a|b>로 실습함")];
    let markdown = class.to_markdown(Language::Ko);
    assert!(markdown.contains(r"| 4/4 | 채점됨 | &lt;a\|b&gt;로 실습함 |"), "{markdown}");
    assert!(class.to_csv().contains(",7,2,2,played as <a|b>\r\n"), "{}", class.to_csv());
    let junit = class.to_junit();
    assert!(junit.contains("  <system-out>played as &lt;a|b&gt;</system-out>\n</testsuite>"), "{junit}");
    class.submissions[0].problems = vec!["its script failed".to_owned()];
    assert_eq!(
        class.submissions[0].notes(Language::Ko).collect::<Vec<_>>(),
        ["its script failed", "<a|b>로 실습함"]
    );
    class.submissions[0].problems.clear();
    let gradescope = class.submissions[0].to_gradescope(Language::En, Visibility::Visible);
    assert_eq!(gradescope["output"], "warning: played as <a|b>");
    let json: Value = serde_json::from_str(&class.to_json()).unwrap();
    assert_eq!(json["submissions"][0]["warnings"][0]["ko"], "<a|b>로 실습함");
    assert!(json["submissions"][1].get("warnings").is_none(), "no warning, no field");
}

#[test]
fn a_pending_grade_is_a_zero_in_no_format() {
    for outcome in [Outcome::OverLimit, Outcome::NoSandbox, Outcome::EngineBug, Outcome::NewerRelease] {
        let mut class = class();
        class.submissions[2].outcome = outcome;
        let word = outcome.word(Language::En);
        assert!(class.to_csv().contains(&format!("\nx,,4,,{word},,7,,,")), "{}", class.to_csv());
        assert!(class.to_markdown(Language::En).contains("| x | -/4 |"));
        assert!(class.to_junit().contains(r#""tiny/x" tests="1" failures="0" errors="1""#));
        assert!(class.to_json().contains(r#""isPending": true"#));
        assert_eq!(class.mean(), Some(2.0));
        assert_eq!(class.statistics()[0].failed, 1);
        let pending = &class.submissions[2];
        assert!(!pending.to_markdown(&Report::default(), Language::En).contains("points"));
        let results = pending.to_gradescope(Language::En, Visibility::Hidden);
        assert!(results.get("score").is_none() && results.get("tests").is_none(), "{results}");
    }
}

#[test]
fn a_title_that_differs_between_students_is_replaced_with_the_id() {
    let mut class = class();
    class.submissions[1].tasks[0].checks[0].title = "Another key".into();
    let titles: Vec<_> = class.statistics().into_iter().map(|row| row.title.en).collect();
    assert_eq!(titles, ["put/key", "The name"]);
}

#[test]
fn the_class_report_has_statistics_for_each_check() {
    let class = class();
    let counts: Vec<_> =
        class.statistics().into_iter().map(|row| (row.check, row.passed, row.failed, row.skipped)).collect();
    assert_eq!(counts, [("put/key".to_owned(), 1, 2, 0), ("put/name".to_owned(), 1, 1, 1)]);
    assert_eq!(class.mean(), Some(4.0 / 3.0));
    let json: Value = serde_json::from_str(&class.to_json()).unwrap();
    assert_eq!(json["submissions"][1]["tasks"][0]["checks"][1]["verdict"], "skipped");
    assert_eq!(json["statistics"][0]["passed"], 1);
    assert_eq!(json["submissions"][0]["seedText"], "7");
    let markdown = class.to_markdown(Language::En);
    assert!(markdown.contains("| x | 0/4 | refused | `submission.yaml:1:1: no` |"), "{markdown}");
    assert!(markdown.contains(r"| =cmd\|' /C calc'!A0 | 4/4 | graded |"), "{markdown}");
}
