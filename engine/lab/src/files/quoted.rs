//! The directives `{{quiz}}` and `{{notes}}`. Each applies to the lines after it, up to the end of the first quotation.
//! The quotation is the outcome of the quiz, or the text of the speaker notes.

use crate::files::solution::heading_level;

/// The lines that belong to a directive.
#[derive(Debug)]
pub struct Quoted<'a> {
    /// The lines before the quotation: the question and the options of a quiz.
    pub lead: Vec<&'a str>,
    /// The lines of the quotation, without `>`.
    pub quotation: Vec<&'a str>,
}

impl<'a> Quoted<'a> {
    /// Reads the lines after a directive. Returns `None` if a heading or another directive comes before a quotation.
    pub fn parse(lines: impl Iterator<Item = &'a str>) -> Option<Quoted<'a>> {
        let (mut lead, mut quotation, mut is_code) = (Vec::new(), Vec::new(), false);
        for line in lines {
            is_code ^= line.trim_start().starts_with("```");
            let is_end = !is_code && (heading_level(line).is_some() || line.trim_start().starts_with("{{"));
            match line.trim_start().strip_prefix('>') {
                _ if is_end => break,
                Some(quoted) if !is_code => quotation.push(quoted.strip_prefix(' ').unwrap_or(quoted)),
                _ if quotation.is_empty() => lead.push(line),
                _ if is_code || line.trim().is_empty() => break,
                // In Markdown, only the first line of a quoted paragraph needs the `>`.
                _ => quotation.push(line),
            }
        }
        (!quotation.is_empty()).then_some(Quoted { lead, quotation })
    }

    pub fn line_count(&self) -> usize {
        self.lead.len() + self.quotation.len()
    }
}

/// Reads an option of a quiz, such as `- [x] blue`. Returns whether it is marked as right, and its text.
pub fn option(line: &str) -> Option<(bool, &str)> {
    let (mark, text) = line.strip_prefix(['-', '*', '+'])?.trim_start().strip_prefix('[')?.split_once(']')?;
    matches!(mark, "" | " " | "x" | "X").then(|| (mark.eq_ignore_ascii_case("x"), text.trim_start()))
}

/// Returns a page without its speaker notes.
pub fn without_notes(page: &str) -> String {
    replace(page, "notes", |_| String::new())
}

/// Returns a page whose quizzes show only the question and the options, for a terminal or an exam.
pub fn without_outcomes(page: &str) -> String {
    let unmarked =
        |line: &&str| option(line).map_or_else(|| (*line).to_owned(), |(_, text)| format!("- {text}"));
    replace(page, "quiz", |quiz| quiz.lead.iter().map(unmarked).collect())
}

/// Whether a line is the directive with this name.
pub(crate) fn is_directive(line: &str, name: &str) -> bool {
    let inner = line.trim().strip_prefix("{{").and_then(|rest| rest.strip_suffix("}}"));
    inner.is_some_and(|inner| inner.trim() == name)
}

fn replace(page: &str, name: &str, replacement: impl Fn(&Quoted<'_>) -> String) -> String {
    let (mut replaced, mut is_code) = (String::new(), false);
    let mut lines = page.split_inclusive('\n');
    while let Some(line) = lines.next() {
        is_code ^= line.trim_start().starts_with("```");
        match (!is_code && is_directive(line, name)).then(|| Quoted::parse(lines.clone())).flatten() {
            Some(quoted) => {
                replaced.push_str(&replacement(&quoted));
                lines.nth(quoted.line_count() - 1);
            }
            None => replaced.push_str(line),
        }
    }
    replaced
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_end_with_their_quotation() {
        assert_eq!(without_notes("a\n{{notes}}\n\n> b\n>\n> c\nd\n\n> e\n"), "a\n\n> e\n");
        assert_eq!(without_notes("{{ notes }}\r\n> b\r\n\r\nc\r\n"), "\r\nc\r\n");
        for page in ["```\n{{notes}}\n> a\n```\n", "{{notes}}\n\n## Next\n\n> a\n"] {
            assert_eq!(without_notes(page), page);
        }
    }

    #[test]
    fn a_quiz_without_its_outcome_does_not_show_the_right_option() {
        let question = "Which?\n\n```\n# a\n> b\n```\n\n";
        let quiz = format!("{{{{quiz}}}}\n{question}- [ ] red\n* [X] blue\n\n> Blue.\n\nNext\n");
        assert_eq!(without_outcomes(&quiz), format!("{question}- red\n- blue\n\n\nNext\n"));
    }
}
