//! Results for Gradescope. Its autograder reads them from /autograder/results/results.json.

use labkit_text::{Language, text};
use serde::Serialize;
use serde_json::{Map, Value, json};

use super::class::{ClassReport, GradedSubmission, Outcome, pending_notice};
use super::types::{CheckReport, Verdict};

/// When Gradescope shows the results to the student.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Visibility {
    Visible,
    AfterDueDate,
    AfterPublished,
    Hidden,
}

impl GradedSubmission {
    /// Formats the result with one test per check. Failed tests include the expected and the actual value. The
    /// reason why a submission has no grade is always visible, so that the student can submit again.
    pub fn to_gradescope(&self, language: Language, visibility: Visibility) -> Value {
        let tests: Vec<Value> = self
            .checks()
            .enumerate()
            .map(|(index, (task, check))| test(index, task, check, language, visibility))
            .collect();
        let mut output: Vec<String> = self.problems.clone();
        if self.outcome != Outcome::Graded {
            output.insert(0, self.outcome.word(language));
        }
        if self.outcome.is_pending() {
            output.insert(0, pending_notice().in_language(language));
        }
        let word = text!("warning").in_language(language);
        let warnings = self.warnings.iter().map(|warning| warning.for_language(language));
        output.extend(warnings.map(|warning| format!("{word}: {warning}")));
        output.extend(self.divergence.iter().map(|divergence| divergence.message().in_language(language)));
        if let Some(failure) = &self.failed_replay {
            output.push(format!(
                "{}: {}",
                text!("a replay has failed").for_language(language),
                failure.problem
            ));
        }
        let about = json!({
            "student": self.student,
            "seed": self.seed,
            "seedText": self.seed.to_string(),
            "selfReported": self.self_reported,
            "madeWith": self.made_with,
        });
        let visibility = if self.outcome == Outcome::Graded { visibility } else { Visibility::Visible };
        results(self.earned_points(), &output.join("\n"), &tests, &about, visibility)
    }
}

/// Results that only explain why nothing was replayed. `points` is `None` unless the student is at fault.
pub fn gradescope_without_replay(student: Option<&str>, points: Option<u32>, why: &str) -> Value {
    let about = student.map_or_else(|| json!({}), |student| json!({"student": student}));
    results(points, why, &[], &about, Visibility::Visible)
}

/// Without points, the tests are left out too, because Gradescope would take their sum as the score.
fn results(
    points: Option<u32>,
    output: &str,
    tests: &[Value],
    about: &Value,
    visibility: Visibility,
) -> Value {
    let mut results = json!({
        "output": output,
        "output_format": "text",
        "visibility": visibility,
        "stdout_visibility": "hidden",
        "extra_data": about,
    });
    if let Some(points) = points {
        results["score"] = points.into();
        results["tests"] = tests.into();
    }
    results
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
        let graded = self
            .submissions
            .iter()
            .map(|graded| (graded.student.clone(), graded.to_gradescope(language, visibility)));
        let why =
            text!("This submission has no score because grading was interrupted.").in_language(language);
        let others = self.not_reached.iter();
        let others =
            others.map(|student| (student.clone(), gradescope_without_replay(Some(student), None, &why)));
        // A grade from an earlier run takes precedence.
        others.chain(graded).collect()
    }
}

const OUTPUT_COLUMNS: usize = 100;

fn test(index: usize, task: &str, check: &CheckReport, language: Language, visibility: Visibility) -> Value {
    let passed = check.verdict == Verdict::Passed;
    let mut output = vec![check.verdict.word(language)];
    if !passed {
        let lines = check.finding.iter().flat_map(|finding| finding.lines(language, OUTPUT_COLUMNS));
        output.extend(lines.map(|line| line.text()));
        output.extend(check.details(language).map(|(label, value)| format!("{label}: {value}")));
        let hint = check.hint.as_ref().map(|hint| hint.for_language(language));
        output.extend(hint.map(|hint| format!("{}: {hint}", text!("hint").for_language(language))));
    }
    json!({
        "number": format!("{}", index + 1),
        "name": format!("{task}/{}: {}", check.id, check.title.for_language(language)),
        "score": check.points,
        "max_score": check.points_max,
        "status": if passed { "passed" } else { "failed" },
        "output": output.join("\n"),
        "output_format": "text",
        "visibility": visibility,
    })
}

#[cfg(test)]
mod tests {
    use super::super::class::tests::class;
    use super::*;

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
