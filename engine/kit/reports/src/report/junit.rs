//! Reports as JUnit XML, for CI systems.
//!
//! The `quick-junit` crate does not fit. It cannot write `<testsuite>` as the root, as a single report has it, and it
//! would add an XML library, a second library for dates and one for UUIDs to the WebAssembly module.

use labkit_text::Language;
use labkit_work::Release;

use super::class::{ClassReport, GradedSubmission, Outcome};
use super::types::{CheckReport, Report, Verdict};
use crate::withheld_checks::WithheldChecks;

const XML_DECLARATION: &str = r#"<?xml version="1.0" encoding="UTF-8"?>"#;

impl Report {
    /// Formats the report as one test suite with one test case per check.
    pub fn to_junit(&self) -> String {
        let count = |wanted| self.checks().filter(|(_, check)| check.verdict == wanted).count();
        let failures = count(Verdict::Failed) + count(Verdict::NotYet);
        let skipped = count(Verdict::Skipped);
        let seconds = self.virtual_ms as f64 / 1000.0;
        let name = escaped(&format!("{}/{}", self.lab, self.submission));
        let errors = self.bugs.len();
        let tests = self.checks().count() + errors;
        let mut out = format!("{XML_DECLARATION}\n");
        out += &format!(
            "<testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\" \
             skipped=\"{skipped}\" time=\"{seconds:.3}\">\n"
        );
        out.push_str(&properties(&Release::current()));
        for (task, check) in self.checks() {
            out.push_str(&check_case(&self.lab, task, check));
        }
        for bug in &self.bugs {
            out.push_str(&error_case(&self.lab, "engine", bug));
        }
        let mut notes = self.all_warnings();
        notes.extend(self.withheld_checks.map(WithheldChecks::notice));
        out.push_str(&system_out(notes.iter().map(|note| note.en.as_str())));
        out.push_str("</testsuite>\n");
        out
    }
}

impl ClassReport {
    /// Formats the results with one test suite per student. The student's name is also in the class names, because few
    /// viewers show the suite. A submission without a grade is an error in its suite.
    pub fn to_junit(&self) -> String {
        let suites: String = self.submissions.iter().map(|graded| student_suite(&self.lab, graded)).collect();
        format!("{XML_DECLARATION}\n<testsuites>\n{suites}</testsuites>\n")
    }
}

fn student_suite(lab: &str, graded: &GradedSubmission) -> String {
    let checks = if graded.is_pending() { Vec::new() } else { graded.checks().collect() };
    let mut problems = if graded.outcome == Outcome::Graded { Vec::new() } else { graded.problems.clone() };
    let open = graded.questions.iter().filter(|question| question.is_open());
    problems.extend(open.map(|question| question.doubt.question().en));
    let count = |wanted| checks.iter().filter(|(_, check)| check.verdict == wanted).count();
    let name = escaped(&format!("{lab}/{}", graded.student));
    let errors = problems.len();
    let tests = checks.len() + errors;
    let failures = count(Verdict::Failed);
    let skipped = count(Verdict::Skipped);
    let mut out = format!(
        "<testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\" \
         skipped=\"{skipped}\">\n"
    );
    out.push_str(&properties(&graded.made_with));
    let class_name = format!("{lab}.{}", graded.student);
    for (task, check) in &checks {
        out.push_str(&check_case(&class_name, task, check));
    }
    for problem in &problems {
        out.push_str(&error_case(&class_name, &graded.state(Language::En), problem));
    }
    out.push_str(&system_out(graded.notes(Language::En)));
    out.push_str("</testsuite>\n");
    out
}

fn properties(release: &Release) -> String {
    let release = escaped(&release.to_string());
    format!("  <properties><property name=\"labkit\" value=\"{release}\"/></properties>\n")
}

fn check_case(class_name: &str, task: &str, check: &CheckReport) -> String {
    let class_name = escaped(&format!("{class_name}.{task}"));
    let name = escaped(&format!("{}: {}", check.id, check.title.en));
    let head = format!("  <testcase classname=\"{class_name}\" name=\"{name}\"");
    match check.verdict {
        Verdict::Passed | Verdict::SoFar => format!("{head}/>\n"),
        Verdict::Skipped => {
            format!("{head}><skipped message=\"{}\"/></testcase>\n", escaped(&check.summary().en))
        }
        Verdict::Failed | Verdict::NotYet => {
            let message = check.finding.comparison().en;
            let error = check.error.as_ref().map(|error| format!("\n{error}")).unwrap_or_default();
            let text = escaped(&format!("{message}{error}"));
            format!("{head}><failure message=\"{}\">{text}</failure></testcase>\n", escaped(&message))
        }
    }
}

fn error_case(class_name: &str, name: &str, text: &str) -> String {
    let message = escaped(text.lines().next().unwrap_or_default());
    let class_name = escaped(class_name);
    let name = escaped(name);
    let text = escaped(text);
    format!(
        "  <testcase classname=\"{class_name}\" name=\"{name}\"><error message=\"{message}\">{text}</error></testcase>\n"
    )
}

/// The output of a test suite. It does not affect the result.
fn system_out<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let lines: Vec<String> = lines.map(escaped).collect();
    if lines.is_empty() {
        String::new()
    } else {
        format!("  <system-out>{}</system-out>\n", lines.join("\n"))
    }
}

/// Escapes text for attributes and elements. Characters that are invalid in XML become U+FFFD.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '&' => out.push_str("&amp;"),
            '"' => out.push_str("&quot;"),
            '\n' => out.push_str("&#10;"),
            '\t' => out.push_str("&#9;"),
            c if c < ' ' || matches!(c, '\u{fffe}' | '\u{ffff}') => out.push('\u{fffd}'),
            c => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::super::class::tests::class;
    use super::*;
    use labkit_text::Text;

    #[test]
    fn every_junit_test_case_names_the_student() {
        let junit = class().to_junit();
        let expected = [
            r#"<testcase classname="tiny.김민수, &quot;민수&quot;.put" name="key: The key"><failure message="expected a; found b">expected a; found b</failure></testcase>"#,
            r#"<testcase classname="tiny.x" name="refused"><error message="submission.yaml:1:1: no">submission.yaml:1:1: no&#10;1 | x</error></testcase>"#,
            r#"<testsuite name="tiny/x" tests="3" failures="2" errors="1" skipped="0">"#,
        ];
        expected.iter().for_each(|line| assert!(junit.contains(line), "{line} is not in\n{junit}"));
    }

    #[test]
    fn an_engine_error_becomes_a_test_case() {
        let title = Text::plain("Tiny");
        let report = Report { bugs: vec!["a bug".to_owned()], title, ..Report::default() };
        let junit = report.to_junit();
        assert!(junit.contains(r#"tests="1" failures="0" errors="1""#), "{junit}");
        assert!(junit.contains(r#"<error message="a bug">a bug</error>"#), "{junit}");
    }
}
