//! Results for Gradescope. Its autograder reads them from /autograder/results/results.json.

use labkit_text::{Language, Text, text};
use labkit_work::Release;
use serde::Serialize;
use serde_json::{Map, Value};

use super::class::{ClassReport, GradedSubmission, Outcome};
use super::types::{CheckReport, Verdict};
use crate::withheld_checks::WithheldChecks;

/// The width at which the finding of a check is wrapped.
const OUTPUT_COLUMNS: usize = 100;

/// Gradescope shows output in this format without interpreting it.
const PLAIN_TEXT: &str = "text";

/// When Gradescope shows the results to the student.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Visibility {
    Visible,
    AfterDueDate,
    AfterPublished,
    Hidden,
}

impl Visibility {
    /// When a hidden check is shown, if the others have this visibility.
    fn of_withheld(self) -> Visibility {
        if self == Visibility::Hidden { Visibility::Hidden } else { Visibility::AfterPublished }
    }
}

/// The content of `results.json`.
#[derive(Serialize)]
struct Results<'a> {
    output: &'a str,
    output_format: &'static str,
    visibility: Visibility,
    stdout_visibility: Visibility,
    extra_data: ExtraData<'a>,
    /// Without a score, the tests are left out too, because Gradescope would take their sum as the score.
    #[serde(flatten)]
    grade: Option<Grade>,
}

#[derive(Serialize)]
struct Grade {
    score: u32,
    tests: Vec<Test>,
}

/// Data that Gradescope stores, but does not show.
#[derive(Serialize)]
struct ExtraData<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    student: Option<&'a str>,
    #[serde(flatten)]
    replay: Option<ReplayData<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReplayData<'a> {
    seed: u64,
    /// JavaScript and jq round integers above 2^53.
    seed_text: String,
    self_reported: u32,
    made_with: &'a Release,
}

/// The result of one check.
#[derive(Serialize)]
struct Test {
    number: String,
    name: String,
    score: u32,
    max_score: u32,
    status: Status,
    output: String,
    output_format: &'static str,
    visibility: Visibility,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum Status {
    Passed,
    Failed,
}

impl Results<'_> {
    fn to_value(&self) -> Value {
        serde_json::to_value(self).expect("results are plain data")
    }
}

impl GradedSubmission {
    /// Formats the result with one test per check. Failed tests include the expected and the actual value. The
    /// reason why a submission has no grade is always visible, so that the student can submit again.
    pub fn to_gradescope(&self, language: Language, visibility: Visibility) -> Value {
        let mut tests = Vec::new();
        for (index, (task, check)) in self.checks().enumerate() {
            tests.push(Test {
                number: (index + 1).to_string(),
                name: format!("{}: {}", check.qualified_id(task), check.title.for_language(language)),
                score: check.points,
                max_score: check.points_max,
                status: if check.verdict == Verdict::Passed { Status::Passed } else { Status::Failed },
                output: test_output(check, language),
                output_format: PLAIN_TEXT,
                visibility: if check.withheld { visibility.of_withheld() } else { visibility },
            });
        }
        let mut output = self.gradescope_output(language);
        if let Some(notice) = self.notice_of_withheld() {
            // A warning or a decision can quote a hidden check or the total, so these wait with the checks.
            let notes = std::mem::replace(&mut output, notice.in_language(language));
            if !notes.is_empty() {
                tests.push(Test {
                    number: (tests.len() + 1).to_string(),
                    name: text!("Notes").in_language(language),
                    score: 0,
                    max_score: 0,
                    status: Status::Passed,
                    output: notes,
                    output_format: PLAIN_TEXT,
                    visibility: visibility.of_withheld(),
                });
            }
        }
        let replay = ReplayData {
            seed: self.seed,
            seed_text: self.seed.to_string(),
            self_reported: self.self_reported,
            made_with: &self.made_with,
        };
        let results = Results {
            output: &output,
            output_format: PLAIN_TEXT,
            visibility: if self.outcome == Outcome::Graded { visibility } else { Visibility::Visible },
            stdout_visibility: Visibility::Hidden,
            extra_data: ExtraData { student: Some(&self.student), replay: Some(replay) },
            grade: self.earned_points().map(|score| Grade { score, tests }),
        };
        results.to_value()
    }

    /// Returns the text above the tests if the replay has evaluated hidden checks.
    fn notice_of_withheld(&self) -> Option<Text> {
        if !matches!(self.outcome, Outcome::Graded | Outcome::EngineBug) {
            return None;
        }
        let checks = self.checks().filter(|(_, check)| check.withheld);
        let withheld: Option<WithheldChecks> =
            checks.map(|(_, check)| WithheldChecks::one(check.points_max)).sum();
        let mut notices = if self.is_pending() { self.notices() } else { Vec::new() };
        notices.push(withheld?.notice());
        Some(Text::joined(&notices, "\n"))
    }

    /// Returns the text above the tests: why there is no grade, and the warnings.
    fn gradescope_output(&self, language: Language) -> String {
        let mut lines: Vec<String> =
            self.notices().iter().map(|notice| notice.in_language(language)).collect();
        if self.outcome != Outcome::Graded {
            lines.push(self.outcome.word(language));
        }
        lines.extend_from_slice(&self.problems);
        for warning in &self.warnings {
            let label = text!("warning").in_language(language);
            lines.push(format!("{label}: {}", warning.for_language(language)));
        }
        if let Some(divergence) = &self.divergence {
            lines.push(divergence.message().in_language(language));
        }
        if let Some(failure) = &self.failed_replay {
            let label = text!("a replay has failed").in_language(language);
            lines.push(format!("{label}: {}", failure.problem));
        }
        lines.join("\n")
    }
}

/// Returns results that only explain why nothing was replayed. `points` is `None` unless the student is at fault.
pub fn gradescope_without_replay(student: Option<&str>, points: Option<u32>, why: &str) -> Value {
    let results = Results {
        output: why,
        output_format: PLAIN_TEXT,
        visibility: Visibility::Visible,
        stdout_visibility: Visibility::Hidden,
        extra_data: ExtraData { student, replay: None },
        grade: points.map(|score| Grade { score, tests: Vec::new() }),
    };
    results.to_value()
}

impl ClassReport {
    /// Formats the results: directly for a single submission, otherwise as a map by student id.
    pub fn to_gradescope(&self, language: Language, visibility: Visibility) -> String {
        let all = self.gradescope_by_student(language, visibility);
        let value = match (all.len(), all.values().next()) {
            (1, Some(one)) => one.clone(),
            _ => Value::Object(all),
        };
        let mut text = serde_json::to_string_pretty(&value).expect("results are plain data");
        text.push('\n');
        text
    }

    /// Results by student id, including students whose submission was not graded because of an interruption.
    pub fn gradescope_by_student(&self, language: Language, visibility: Visibility) -> Map<String, Value> {
        let mut results = Map::new();
        let why =
            text!("This submission has no score because grading was interrupted.").in_language(language);
        for student in &self.not_reached {
            results.insert(student.clone(), gradescope_without_replay(Some(student), None, &why));
        }
        // A grade from an earlier run takes precedence.
        for graded in &self.submissions {
            results.insert(graded.student.clone(), graded.to_gradescope(language, visibility));
        }
        results
    }
}

/// Returns the verdict of a check and, unless it has passed, the explanation and the hint.
fn test_output(check: &CheckReport, language: Language) -> String {
    let mut lines = vec![check.verdict.word(language)];
    if check.verdict != Verdict::Passed {
        lines.extend(check.finding.lines(language, OUTPUT_COLUMNS).iter().map(|line| line.text()));
        for (label, text) in check.remarks() {
            lines.push(format!("{}: {}", label.for_language(language), text.for_language(language)));
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::super::class::tests::class;
    use super::*;
    use serde_json::json;

    #[test]
    fn several_submissions_are_grouped_by_student() {
        let mut class = class();
        let all: Value =
            serde_json::from_str(&class.to_gradescope(Language::En, Visibility::Visible)).unwrap();
        assert_eq!(all["x"]["output"], "refused\nsubmission.yaml:1:1: no\n1 | x");
        class.submissions.truncate(1);
        let one: Value =
            serde_json::from_str(&class.to_gradescope(Language::Ko, Visibility::Visible)).unwrap();
        assert_eq!((&one["score"], &one["tests"][0]["status"]), (&json!(4), &json!("passed")));
        let sum: u64 =
            one["tests"].as_array().unwrap().iter().map(|test| test["score"].as_u64().unwrap()).sum();
        assert_eq!(sum, 4);
    }

    #[test]
    fn hidden_results_still_show_why_a_submission_is_refused() {
        let results = class().gradescope_by_student(Language::En, Visibility::AfterDueDate);
        let graded = &results["김민수, \"민수\""];
        assert_eq!([&graded["visibility"], &graded["tests"][0]["visibility"]], ["after_due_date"; 2]);
        assert_eq!(results["x"]["visibility"], "visible");
    }

    #[test]
    fn a_hidden_check_and_the_warnings_wait_for_the_publication() {
        let mut graded = class().submissions.remove(0);
        graded.tasks[0].checks[1].withheld = true;
        graded.warnings.push(Text::plain("about the hidden check"));
        let results = graded.to_gradescope(Language::En, Visibility::Visible);
        assert_eq!(results["output"], "Grading adds 1 hidden check, worth 2 points.");
        let tests = results["tests"].as_array().unwrap();
        let visibilities = Vec::from_iter(tests.iter().map(|test| &test["visibility"]));
        assert_eq!(visibilities, ["visible", "after_published", "after_published"]);
        assert!(tests[2]["output"].as_str().unwrap().contains("about the hidden check"));
    }

    #[test]
    fn students_who_were_not_graded_get_an_explanation() {
        let mut class = class();
        class.not_reached = vec!["lee".to_owned()];
        let all: Value =
            serde_json::from_str(&class.to_gradescope(Language::En, Visibility::Visible)).unwrap();
        assert_eq!((all.as_object().unwrap().len(), &all["lee"]["score"]), (4, &Value::Null));
        class.submissions.clear();
        let one: Value =
            serde_json::from_str(&class.to_gradescope(Language::Ko, Visibility::Visible)).unwrap();
        assert!(one["output"].as_str().unwrap().contains("중단되어"), "{one:#}");
        assert_eq!(one["extra_data"], json!({"student": "lee"}));
    }
}
