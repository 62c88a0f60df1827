//! Reads the result of a check as any release has stored it: in a report, in the summary of a class, or in saved work.
//!
//! Up to 0.3.0, a check had the sentences `expected` and `actual`, with their translations beside them. Only 0.3.0 also had
//! a finding, and only for a check that was evaluated.

use std::collections::BTreeMap;

use labkit_text::{Language, Text};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::types::{CheckReport, Verdict, is_translated};
use crate::finding::{Fact, Finding};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredCheck {
    #[serde(flatten, with = "CheckReport")]
    check: CheckReport,
    expected: Option<String>,
    actual: Option<String>,
    /// Whether readers were not shown `expected`, which may give the solution away.
    #[serde(default)]
    expects_code: bool,
    in_korean: Option<Sentences>,
    #[serde(default)]
    in_other_languages: BTreeMap<Language, Sentences>,
}

/// What a check has said in one language.
#[derive(Deserialize)]
struct Sentences {
    expected: String,
    actual: String,
    error: Option<String>,
}

impl StoredCheck {
    fn converted(self) -> CheckReport {
        let mut check = self.check;
        let (Some(expected), Some(actual)) = (self.expected, self.actual) else { return check };
        let mut sentences = self.in_other_languages;
        sentences.extend(self.in_korean.map(|korean| (Language::Ko, korean)));
        sentences.insert(Language::En, Sentences { expected, actual, error: check.error.clone() });
        let text_of = |field: fn(&Sentences) -> Option<&String>| {
            let texts =
                sentences.iter().filter_map(|(language, said)| Some((*language, field(said)?.clone())));
            Text::from_languages(texts).unwrap_or_default()
        };

        check.localized_error = Some(text_of(|said| said.error.as_ref())).filter(is_translated);
        if check.verdict.is_good() || !check.finding.is_empty() {
            return check;
        }
        let found = text_of(|said| Some(&said.actual));
        let wanted = text_of(|said| Some(&said.expected));
        let is_unreached = check.at_ms == 0 && wanted.en.is_empty();
        let finding = if check.verdict == Verdict::Skipped || is_unreached {
            Finding::not_evaluated(found)
        } else if self.expects_code || wanted.en.is_empty() {
            Finding::of_note(found)
        } else {
            Finding::about("", vec![Fact::new("", found).wanting(wanted)])
        };
        CheckReport { finding: finding.finished(), ..check }
    }
}

// With `remote = "Self"`, serde derives inherent functions, which these implementations wrap.
impl<'de> Deserialize<'de> for CheckReport {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<CheckReport, D::Error> {
        StoredCheck::deserialize(deserializer).map(StoredCheck::converted)
    }
}

impl Serialize for CheckReport {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        CheckReport::serialize(self, serializer)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::report::{ClassReport, Report};

    fn sample(path: &str) -> Value {
        let path = format!("{}/../../cli/tests/samples/{path}", env!("CARGO_MANIFEST_DIR"));
        serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap()
    }

    #[test]
    fn a_released_report_shows_what_was_expected_and_found() {
        let stored = sample("0.1.0-2718534/grades/note/reports/1002.json");
        let report = Report::deserialize(&stored["report"]).unwrap();
        assert_eq!(report.checks().map(|(_, check)| check.points).sum::<u32>(), stored["report"]["points"]);
        let english = report.to_markdown(Language::En);
        assert!(english.contains("| nobody | the correct answer to the question"), "{english}");
        let korean = report.to_text(Language::Ko, 80);
        assert!(korean.contains("nobody") && korean.contains("질문 `owner`의 정답"), "{korean}");
        Report::deserialize(&sample("0.1.0-b510a86a/grades/reports/kim.json")["report"]).unwrap();
    }

    #[test]
    fn a_released_summary_shows_what_was_expected_and_found() {
        let stored = sample("0.1.0-f5be279c/class/grades/quiz/summary.json");
        let class = ClassReport::deserialize(&stored).unwrap();
        assert_eq!(class.submissions[1].points, stored["submissions"][1]["points"]);
        let (_, failed) = class.submissions[1].checks().find(|(_, check)| check.has_failed()).unwrap();
        let comparison = failed.finding.comparison();
        assert_eq!(
            comparison.en,
            r#"expected the value of the key b is "1"; found a key that the task asks for is not in etcd"#
        );
        assert_eq!(
            comparison.for_language(Language::Ko),
            r#"기대: b 키의 값은 "1"입니다; 실제: 과제에서 요구하는 키가 etcd에 없습니다"#
        );
    }

    /// Reads a failed check with these fields, and makes sure that today's form of it reads the same.
    fn read(fields: Value) -> CheckReport {
        let mut stored =
            json!({"id": "a", "title": "A", "points": 1, "pointsMax": 3, "verdict": "failed", "atMs": 500});
        stored.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        let check: CheckReport = serde_json::from_value(stored).unwrap();
        assert_eq!((check.points, check.points_max), (1, 3));
        let written = json!(check);
        for field in ["expected", "actual", "expectsCode", "inKorean", "inOtherLanguages"] {
            assert_eq!(written.get(field), None);
        }
        assert_eq!(serde_json::from_value::<CheckReport>(written).unwrap(), check);
        check
    }

    #[test]
    fn the_two_sentences_become_a_finding_in_every_language() {
        let check = read(json!({
            "expected": "a leader", "actual": "none", "error": "timeout",
            "inKorean": {"expected": "리더", "actual": "없음", "error": "시간 초과"},
            "inOtherLanguages": {"de": {"expected": "ein Leader", "actual": "keiner"}},
        }));
        let comparison = check.finding.comparison();
        assert_eq!(comparison.en, "expected a leader; found none");
        assert_eq!(comparison.for_language(Language::Ko), "기대: 리더; 실제: 없음");
        assert_eq!(check.summary().for_language(Language::of_tag("de")), "keiner");
        assert_eq!(json!(check.error_text()), json!({"en": "timeout", "ko": "시간 초과"}));
        assert!(check.has_failed());
    }

    #[test]
    fn code_stays_hidden() {
        let check = read(json!({"expected": "term == 77", "expectsCode": true, "actual": "term is 2"}));
        assert_eq!(check.finding, Finding::of_note("term is 2"));
    }

    #[test]
    fn a_stored_finding_is_kept() {
        let finding = Finding::about("key a", vec![Fact::new("", "1").wanting("2")]).finished();
        let check =
            read(json!({"expected": "key a: 2", "actual": "key a: 1 (wanted 2)", "finding": finding}));
        assert_eq!(check.finding, finding);
    }

    #[test]
    fn a_check_that_was_not_evaluated_keeps_only_the_reason() {
        let skipped = read(json!({"verdict": "skipped", "expected": "the answer", "actual": "it waits"}));
        assert_eq!(skipped.finding, Finding::not_evaluated("it waits".into()));
        let unreached = read(json!({"atMs": 0, "expected": "", "actual": "not started"}));
        assert_eq!(unreached.summary().en, "not started");
        assert!(!unreached.has_failed());
    }

    #[test]
    fn a_check_that_has_passed_gets_no_finding() {
        assert!(read(json!({"verdict": "passed", "expected": "1", "actual": "1"})).finding.is_empty());
    }
}
