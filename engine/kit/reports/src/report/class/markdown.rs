//! Formats the results of a class, and the report for one of its students, as Markdown.

use labkit_text::{Language, Text, text};
use labkit_work::Release;

use super::graded_submission::first_problem;
use super::{ClassReport, GradedSubmission, Outcome};
use crate::copies::{Evidence, Finding};
use crate::markdown_text::{code, escaped};
use crate::report::types::{Report, Verdict};

impl GradedSubmission {
    /// The report for the student, followed by errors during grading or the reasons why there is no grade.
    pub fn to_markdown(&self, report: &Report, language: Language) -> String {
        let mut out = if self.is_pending() {
            format!("# {}\n", escaped(report.title.for_language(language)))
        } else {
            report.to_markdown(language)
        };
        for notice in self.notices() {
            out += &format!("\n{}\n", escaped(notice.for_language(language)));
        }
        if self.outcome == Outcome::Graded {
            for problem in &self.problems {
                out += &format!("\n> {}: {}\n", text!("warning").for_language(language), escaped(problem));
            }
        } else {
            out += &format!("\n## {}\n\n", self.outcome.word(language));
            for problem in &self.problems {
                out += &format!("```text\n{}\n```\n", problem.replace("```", "'''"));
            }
        }
        out
    }
}

impl ClassReport {
    /// Formats the results as Markdown, with a table of students and a table of checks.
    pub fn to_markdown(&self, language: Language) -> String {
        let title = escaped(self.title.for_language(language));
        let students = self.markdown_of_students(language);
        let checks = self.markdown_of_checks(language);
        let release = Release::current();
        let clusters: String = self.clusters().iter().map(|name| format!(" · {}", escaped(name))).collect();
        let copies = self.markdown_of_copies(language);
        format!("# {title}\n\n{students}\n{checks}\nlabkit {release}{clusters}\n{copies}")
    }

    fn markdown_of_students(&self, language: Language) -> String {
        let student = text!("Student").in_language(language);
        let points = text!("points", context = "column").in_language(language);
        let result = text!("Result").in_language(language);
        let mut table = format!("| {student} | {points} | {result} | |\n|---|---:|---|---|\n");
        for graded in &self.submissions {
            let name = escaped(&graded.student);
            let score = format!("{}/{}", graded.points_or_dash(), graded.points_max);
            let outcome = graded.state(language);
            table += &format!("| {name} | {score} | {outcome} | {} |\n", remarks(graded, language));
        }
        table
    }

    fn markdown_of_checks(&self, language: Language) -> String {
        let check = text!("Check").in_language(language);
        let verdicts =
            [Verdict::Passed, Verdict::Failed, Verdict::Skipped].map(|verdict| verdict.word(language));
        let mut table = format!("| {check} | {} |\n|---|---:|---:|---:|\n", verdicts.join(" | "));
        for row in self.statistics() {
            let title = escaped(row.title.for_language(language));
            table += &format!("| {title} | {} | {} | {} |\n", row.passed, row.failed, row.skipped);
        }
        table
    }

    /// Formats the section about possible copies. It is empty if there are none.
    fn markdown_of_copies(&self, language: Language) -> String {
        let findings = self.copies();
        if findings.is_empty() {
            return String::new();
        }
        let mut section = format!("\n## {}\n\n", text!("Possible copies").in_language(language));
        for Finding { students, evidence } in findings {
            let evidence: Vec<Text> = evidence.iter().map(Evidence::text).collect();
            let evidence = Text::joined(&evidence, "; ");
            section += &format!("- {}: {}\n", escaped(&students.join(", ")), evidence.for_language(language));
        }
        section
    }
}

/// Returns the last cell of a student's row in Markdown: the failed checks or the reason why there is no grade, and the
/// notes.
fn remarks(graded: &GradedSubmission, language: Language) -> String {
    let reason = if graded.outcome == Outcome::Graded {
        let failed = graded.checks().filter(|(_, check)| check.verdict == Verdict::Failed);
        let ids: Vec<String> = failed.map(|(task, check)| check.qualified_id(task)).collect();
        escaped(&ids.join(", "))
    } else {
        // A code span does not escape `|`, which would end the table cell.
        first_problem(graded).map_or_else(String::new, |line| code(line).replace('|', "\\|"))
    };
    let mut remarks = Vec::new();
    if !reason.is_empty() {
        remarks.push(reason);
    }
    remarks.extend(graded.notes(language).map(escaped));
    remarks.join("; ")
}
