//! Reports as Markdown.

use std::fmt::Write as _;

use labkit_text::{Language, Text, text};
use labkit_work::Release;

use super::text::{bugs_heading, duration, target_and_healing};
use super::types::{CheckReport, Report};
use crate::markdown_text::{code, escaped};

impl Report {
    /// Formats the report with tables of checks and faults, and the details of each failed check.
    pub fn to_markdown(&self, language: Language) -> String {
        let word = |word: Text| word.in_language(language);
        let mut out = format!("# {}\n\n", escaped(self.title.for_language(language)));
        let points = word(text!("points"));
        let seed = word(text!("seed"));
        let name = escaped(&self.submission);
        let cluster = self.cluster.as_ref().map(|cluster| format!(" · {}", escaped(&cluster.to_string())));
        let _ = writeln!(
            out,
            "**{}/{} {points}** · {name} · {seed} {} · labkit {}{}\n",
            self.points,
            self.points_max,
            self.seed,
            Release::current(),
            cluster.unwrap_or_default()
        );
        for warning in self.all_warnings() {
            // The lines after the first quote the output of a program.
            let mut lines = warning.for_language(language).lines();
            let first = escaped(lines.next().unwrap_or_default());
            let quoted: String = lines.map(|line| format!("\n>\n> {}", code(line))).collect();
            let _ = writeln!(out, "> {}: {first}{quoted}\n", word(text!("warning")));
        }
        let columns = [text!("Check"), text!("Result"), text!("points", context = "column")].map(word);
        let _ = writeln!(out, "| {} |\n|---|---|---:|", columns.join(" | "));
        for (_, check) in self.checks() {
            let title = escaped(check.title.for_language(language));
            let mark = check.verdict.mark();
            let verdict = check.verdict.word(language);
            let _ = writeln!(out, "| {title} | {mark} {verdict} | {} |", check.score(language));
        }
        for (task, check) in self.checks().filter(|(_, check)| !check.verdict.is_good()) {
            write_failure(&mut out, task, check, language);
        }
        if !self.faults.is_empty() {
            let _ = writeln!(out, "\n## {}\n", word(text!("Faults")));
            for fault in &self.faults {
                let (target, healed) = target_and_healing(fault, language);
                let _ =
                    writeln!(out, "- {}: {} {}{healed}", duration(fault.at_ms), fault.verb, code(&target));
            }
        }
        if !self.bugs.is_empty() {
            let _ = writeln!(out, "\n## {}\n", word(bugs_heading()));
            out.extend(self.bugs.iter().map(|bug| format!("- {}\n", code(bug))));
        }
        if self.passed() {
            let _ = writeln!(out, "\n{}", word(text!("All checks passed.")));
        }
        out
    }
}

/// Writes the title of a check that has not passed, its finding, its details and its hint.
fn write_failure(out: &mut String, task: &str, check: &CheckReport, language: Language) {
    let _ = writeln!(out, "\n**{task}/{}**: {}\n", check.id, escaped(check.title.for_language(language)));
    if let Some(finding) = &check.finding {
        out.push_str(&finding.to_markdown(language));
    }
    for (label, value) in check.details(language) {
        let _ = writeln!(out, "- {label}: {}", escaped(value));
    }
    if let Some(hint) = &check.hint {
        let label = text!("hint").in_language(language);
        let _ = writeln!(out, "- {label}: {}", escaped(hint.for_language(language)));
    }
}
