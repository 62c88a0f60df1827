//! Reports as text for a terminal.

use std::time::Duration;

use labkit_api::duration::format_duration;
use textwrap::{Options, WordSeparator, WordSplitter};
use unicode_width::UnicodeWidthStr;

use super::types::{CheckReport, Report};
use super::words::words;
use crate::text::Language;

impl Report {
    /// Formats the report as text. Lines are wrapped at `width` columns.
    pub fn to_text(&self, language: Language, width: usize) -> String {
        let words = words(language);
        let width = width.max(40);
        let mut page = Page { text: String::new(), width };
        page.line(0, &format!("{} ({})", self.title.for_language(language), self.lab));
        let took = duration(self.virtual_ms);
        page.line(0, &format!("{} · {} {} · {} {took}", self.submission, words.seed, self.seed, words.took));
        for warning in &self.warnings {
            page.labelled_at("", &words.warning, warning.for_language(language));
        }
        let column =
            self.checks().map(|(_, check)| check.title.for_language(language).width()).max().unwrap_or(0);
        for task in &self.tasks {
            page.line(0, "");
            page.line(0, task.title.as_ref().map_or(task.id.as_str(), |title| title.for_language(language)));
            for check in &task.checks {
                for (index, line) in head(check, language, column.min(width - 26)).iter().enumerate() {
                    page.line(if index == 0 { 2 } else { 4 }, line);
                }
                if !check.verdict.is_good() {
                    page.labelled(&words.expected, check.expected_in(language));
                    page.labelled(&words.actual, check.actual_in(language));
                    if let Some(error) = check.error_in(language) {
                        page.labelled(&words.error, error);
                    }
                    if let Some(hint) = &check.hint {
                        page.labelled(&words.hint, hint.for_language(language));
                    }
                }
            }
        }
        if !self.faults.is_empty() {
            page.line(0, "");
            page.line(0, &words.faults);
            for fault in &self.faults {
                let at = duration(fault.at_ms);
                let healed = fault
                    .healed_ms
                    .map(|at| format!(", {} {}", words.healed, duration(at)))
                    .unwrap_or_default();
                let what =
                    fault.error_text().map_or(fault.target.clone(), |error| error.in_language(language));
                page.line(2, &format!("{at} {} {what} ({}){healed}", fault.verb, fault.id));
            }
        }
        let failed: Vec<_> = self.steps.iter().filter(|step| step.error.is_some()).collect();
        if !failed.is_empty() {
            page.line(0, "");
            page.line(0, &words.steps);
            for step in failed {
                page.line(2, &format!("{} {}", duration(step.at_ms), step.command));
                page.labelled(&words.error, step.error_text().unwrap_or_default().for_language(language));
            }
        }
        if !self.bugs.is_empty() {
            page.line(0, "");
            page.line(0, &words.bugs);
            self.bugs.iter().for_each(|bug| page.line(2, bug));
        }
        page.line(0, "");
        page.line(0, &format!("{}/{} {}", self.points, self.points_max, words.points));
        page.text
    }
}

/// Formats the first line of a check. A long title continues on further lines.
fn head(check: &CheckReport, language: Language, column: usize) -> Vec<String> {
    let mut lines = wrapped(check.title.for_language(language), column);
    let blanks = " ".repeat(column.saturating_sub(lines[0].width()));
    let points = format!("{}/{}", check.points, check.points_max);
    let (mark, word) = (check.verdict.mark(), check.verdict.word(language));
    lines[0] = format!("{mark} {}{blanks}  {points:>5}  {word}", lines[0]);
    lines
}

/// Formats milliseconds like every other duration: `3.204s`, `1m30s`.
pub(super) fn duration(ms: u64) -> String {
    format_duration(Duration::from_millis(ms))
}

struct Page {
    text: String,
    width: usize,
}

impl Page {
    fn line(&mut self, indent: usize, text: &str) {
        self.text.push_str(format!("{}{text}", " ".repeat(indent)).trim_end());
        self.text.push('\n');
    }

    /// Writes `label: text` below a check. Wrapped lines are aligned with the text.
    fn labelled(&mut self, label: &str, text: &str) {
        self.labelled_at("    ", label, text);
    }

    fn labelled_at(&mut self, blanks: &str, label: &str, text: &str) {
        let label = format!("{blanks}{label}: ");
        let indent = label.width();
        let mut label = label;
        for line in text.lines() {
            for part in wrapped(line, self.width.saturating_sub(indent).max(20)) {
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
