//! Reports as text for a terminal.

use std::time::Duration;

use labkit_api::duration::format_duration;
use labkit_text::{Language, Text, text};
use textwrap::{Options, WordSeparator, WordSplitter};
use unicode_width::UnicodeWidthStr;

use super::types::{CheckReport, FaultReport, Report, StepReport};
use crate::finding::label_columns;

/// A report is never wrapped more narrowly than this, nor is the text after a label.
const WIDTH_MIN: usize = 40;
const TEXT_WIDTH_MIN: usize = 20;

/// The columns of a check's line that its mark, its points and its verdict need.
const BESIDE_TITLE_COLUMNS: usize = 26;

/// The points of a check are right-aligned in this many columns.
const POINTS_COLUMNS: usize = 5;

impl Report {
    /// Formats the report as text. Lines are wrapped at `width` columns.
    pub fn to_text(&self, language: Language, width: usize) -> String {
        let mut page = Page { text: String::new(), width: width.max(WIDTH_MIN), language };
        page.header(self);
        page.tasks(self);
        page.faults(&self.faults);
        page.failed_steps(&self.steps);
        page.bugs(&self.bugs);
        let points = text!("points").in_language(language);
        page.line(0, "");
        page.line(0, &format!("{}/{} {points}", self.points, self.points_max));
        if let Some(withheld) = self.withheld_checks {
            page.write_after_label(String::new(), withheld.notice().for_language(language));
        }
        page.text
    }
}

pub(super) fn bugs_heading() -> Text {
    text!("Engine or lab errors (not your mistake)")
}

/// Returns the target of a fault or its error, and a suffix such as `, healed 3s`.
pub(super) fn target_and_healing(fault: &FaultReport, language: Language) -> (String, String) {
    let target = fault.error_text().map_or(fault.target.clone(), |error| error.in_language(language));
    let healed = |at| format!(", {} {}", text!("healed").for_language(language), duration(at));
    (target, fault.healed_ms.map(healed).unwrap_or_default())
}

/// Formats the first line of a check. A long title continues on further lines.
fn result_lines(check: &CheckReport, language: Language, column: usize) -> Vec<String> {
    let mut lines = wrapped(check.title.for_language(language), column);
    let points = check.score(language);
    let blanks =
        " ".repeat(column.saturating_sub(lines[0].width()) + POINTS_COLUMNS.saturating_sub(points.width()));
    let mark = check.verdict.mark();
    let word = check.verdict.word(language);
    lines[0] = format!("{mark} {}{blanks}  {points}  {word}", lines[0]);
    lines
}

/// Formats milliseconds like every other duration: `3.204s`, `1m30s`.
pub(super) fn duration(ms: u64) -> String {
    format_duration(Duration::from_millis(ms))
}

/// The text of a report while it is written.
struct Page {
    text: String,
    width: usize,
    language: Language,
}

impl Page {
    /// Writes the title, the facts about the run, and the warnings.
    fn header(&mut self, report: &Report) {
        let language = self.language;
        self.line(0, &format!("{} ({})", report.title.for_language(language), report.lab));
        let seed = text!("seed").in_language(language);
        let clock = match &report.cluster {
            Some(cluster) => format!("{cluster} ·"),
            None => text!("virtual time").in_language(language),
        };
        let elapsed = duration(report.virtual_ms);
        self.line(0, &format!("{} · {seed} {} · {clock} {elapsed}", report.submission, report.seed));
        for warning in report.all_warnings() {
            let label = format!("{}: ", text!("warning").for_language(language));
            self.write_after_label(label, warning.for_language(language));
        }
    }

    fn tasks(&mut self, report: &Report) {
        let widths = report.checks().map(|(_, check)| check.title.for_language(self.language).width());
        let title_width = widths.max().unwrap_or(0).min(self.width - BESIDE_TITLE_COLUMNS);
        for task in &report.tasks {
            self.heading(&task.title.clone().unwrap_or_else(|| Text::plain(&task.id)));
            for check in &task.checks {
                self.check(check, title_width);
            }
        }
    }

    fn faults(&mut self, faults: &[FaultReport]) {
        if !faults.is_empty() {
            self.heading(&text!("Faults"));
        }
        for fault in faults {
            let (target, healed) = target_and_healing(fault, self.language);
            let at = duration(fault.at_ms);
            self.line(2, &format!("{at} {} {target} ({}){healed}", fault.verb, fault.id));
        }
    }

    fn failed_steps(&mut self, steps: &[StepReport]) {
        let failed: Vec<&StepReport> = steps.iter().filter(|step| step.error.is_some()).collect();
        if !failed.is_empty() {
            self.heading(&text!("Steps"));
        }
        for step in failed {
            let error = step.error_text().unwrap_or_default();
            self.line(2, &format!("{} {}", duration(step.at_ms), step.command));
            self.labelled(&text!("error"), error.for_language(self.language));
        }
    }

    fn bugs(&mut self, bugs: &[String]) {
        if !bugs.is_empty() {
            self.heading(&bugs_heading());
        }
        for bug in bugs {
            self.line(2, bug);
        }
    }

    fn line(&mut self, indent: usize, text: &str) {
        self.text.push_str(format!("{}{text}", " ".repeat(indent)).trim_end());
        self.text.push('\n');
    }

    fn heading(&mut self, title: &Text) {
        self.line(0, "");
        self.line(0, title.for_language(self.language));
    }

    /// Writes the result of a check, and explains it unless the check has passed.
    fn check(&mut self, check: &CheckReport, title_width: usize) {
        let language = self.language;
        for (index, line) in result_lines(check, language, title_width).iter().enumerate() {
            self.line(if index == 0 { 2 } else { 4 }, line);
        }
        if check.verdict.is_good() {
            return;
        }
        for line in check.finding.lines(language, self.width - 4) {
            self.line(4, &line.text());
        }
        for (label, text) in check.remarks() {
            self.labelled(&label, text.for_language(language));
        }
    }

    /// Writes a label and its text below a check, in line with those of a finding.
    fn labelled(&mut self, label: &Text, text: &str) {
        let label = label.for_language(self.language);
        let blanks = " ".repeat(label_columns(self.language).saturating_sub(label.width()).max(1));
        self.write_after_label(format!("    {label}{blanks}"), text);
    }

    /// Writes a label and a text. Wrapped lines are aligned with the start of the text.
    fn write_after_label(&mut self, mut label: String, text: &str) {
        let indent = label.width();
        for line in text.lines() {
            for part in wrapped(line, self.width.saturating_sub(indent).max(TEXT_WIDTH_MIN)) {
                self.line(0, &format!("{label}{part}"));
                label = " ".repeat(indent);
            }
        }
    }
}

/// Wraps a line at spaces, or inside a word that is too long. Wide characters take two columns.
fn wrapped(line: &str, width: usize) -> Vec<String> {
    let options = Options::new(width)
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation);
    textwrap::wrap(line, options).into_iter().map(String::from).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_come_before_the_checks() {
        let title = serde_json::from_value(serde_json::json!({"en": "Tiny", "ko": "작은 실습"})).unwrap();
        let warnings = vec![serde_json::from_value(serde_json::json!({"en": "played as jiu, graded as kim", "ko": "jiu로 실습하고 kim으로 채점함"})).unwrap()];
        let report = Report { warnings, title, ..Report::default() };
        let (text, markdown) = (report.to_text(Language::En, 80), report.to_markdown(Language::Ko));
        assert!(text.lines().nth(2) == Some("warning: played as jiu, graded as kim"), "{text}");
        assert!(markdown.contains("> 경고: jiu로 실습하고 kim으로 채점함\n"), "{markdown}");
        assert!(serde_json::from_str::<Report>(&report.to_json()).is_ok_and(|again| again == report));
    }

    #[test]
    fn wide_characters_take_two_columns() {
        assert_eq!(wrapped("리더가 바뀌면 TERM이 오릅니다", 14), ["리더가 바뀌면", "TERM이", "오릅니다"]);
        assert_eq!(wrapped("abcdefgh", 3), ["abc", "def", "gh"]);
        assert_eq!(wrapped("", 10), [""]);
    }
}
