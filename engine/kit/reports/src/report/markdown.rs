//! Reports as Markdown.

use labkit_text::{Language, text};
use labkit_work::Release;

use super::text::{bugs_heading, duration, target_and_healing};
use super::types::{CheckReport, Report};
use crate::markdown_text::{code, escaped};

impl Report {
    /// Formats the report with tables of checks and faults, and the details of each failed check.
    pub fn to_markdown(&self, language: Language) -> String {
        let mut out = self.markdown_header(language);
        out += &self.markdown_of_warnings(language);
        out += &self.markdown_of_checks(language);
        if let Some(withheld) = self.withheld_checks {
            out += &format!("\n{}\n", withheld.notice().for_language(language));
        }
        for (task, check) in self.checks().filter(|(_, check)| !check.verdict.is_good()) {
            out += &markdown_of_failure(task, check, language);
        }
        out += &self.markdown_of_faults(language);
        if !self.bugs.is_empty() {
            out += &format!("\n## {}\n\n", bugs_heading().for_language(language));
            out.extend(self.bugs.iter().map(|bug| format!("- {}\n", code(bug))));
        }
        if self.passed() && self.withheld_checks.is_none() {
            out += &format!("\n{}\n", text!("All checks passed.").for_language(language));
        }
        out
    }

    /// Formats the title, and a line with the points and the facts about the run.
    fn markdown_header(&self, language: Language) -> String {
        let title = escaped(self.title.for_language(language));
        let mut facts = vec![
            format!("**{}/{} {}**", self.points, self.points_max, text!("points").for_language(language)),
            escaped(&self.submission),
            format!("{} {}", text!("seed").for_language(language), self.seed),
            format!("labkit {}", Release::current()),
        ];
        if let Some(cluster) = &self.cluster {
            facts.push(escaped(&cluster.to_string()));
        }
        format!("# {title}\n\n{}\n\n", facts.join(" · "))
    }

    fn markdown_of_warnings(&self, language: Language) -> String {
        let label = text!("warning").in_language(language);
        let mut quotes = String::new();
        for warning in self.all_warnings() {
            // The lines after the first quote the output of a program.
            let mut lines = warning.for_language(language).lines();
            let first = escaped(lines.next().unwrap_or_default());
            let output: String = lines.map(|line| format!("\n>\n> {}", code(line))).collect();
            quotes += &format!("> {label}: {first}{output}\n\n");
        }
        quotes
    }

    fn markdown_of_checks(&self, language: Language) -> String {
        let headers = [text!("Check"), text!("Result"), text!("points", context = "column")];
        let headers = headers.map(|header| header.in_language(language));
        let mut table = format!("| {} |\n|---|---|---:|\n", headers.join(" | "));
        for (_, check) in self.checks() {
            let title = escaped(check.title.for_language(language));
            let mark = check.verdict.mark();
            let verdict = check.verdict.word(language);
            table += &format!("| {title} | {mark} {verdict} | {} |\n", check.score(language));
        }
        table
    }

    fn markdown_of_faults(&self, language: Language) -> String {
        if self.faults.is_empty() {
            return String::new();
        }
        let mut section = format!("\n## {}\n\n", text!("Faults").for_language(language));
        for fault in &self.faults {
            let (target, healed) = target_and_healing(fault, language);
            section += &format!("- {}: {} {}{healed}\n", duration(fault.at_ms), fault.verb, code(&target));
        }
        section
    }
}

/// Formats the title of a check that has not passed, its finding, its error and its hint.
fn markdown_of_failure(task: &str, check: &CheckReport, language: Language) -> String {
    let title = escaped(check.title.for_language(language));
    let mut out = format!("\n**{}**: {title}\n\n", check.qualified_id(task));
    out += &check.finding.to_markdown(language);
    for (label, text) in check.remarks() {
        out += &format!("- {}: {}\n", label.for_language(language), escaped(text.for_language(language)));
    }
    out
}
