//! Detects characters that look like YAML syntax but are not: special spaces from web pages, typographic quotes and
//! dashes, full-width punctuation from a Korean keyboard. Spaces are replaced; the other characters are reported with
//! their position.

use std::ops::Range;
use std::sync::LazyLock;

use labkit_text::{Language, Text, text};
use regex::Regex;

use crate::diagnostic::Diagnostic;

/// Replaces special spaces by plain ones and removes zero-width characters. Returns `None` if there are none.
///
/// Used only for files that are not valid otherwise: a no-break space in a title may be intended.
pub fn with_plain_spaces(text: &str) -> Option<String> {
    if !text.contains(|c: char| plain_space(c).is_some()) {
        return None;
    }
    let mut plain = String::with_capacity(text.len());
    for c in text.chars() {
        match plain_space(c) {
            Some(blank) => plain.push_str(blank),
            None => plain.push(c),
        }
    }
    Some(plain)
}

fn plain_space(c: char) -> Option<&'static str> {
    Some(match c {
        // No-break space, typographic spaces, ideographic space, Hangul filler.
        '\u{a0}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}' | '\u{3164}' => " ",
        // Soft hyphen, zero-width space, word joiner, and a byte order mark inside the text.
        '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}' => "",
        // Line separators written by word processors.
        '\u{85}' | '\u{2028}' | '\u{2029}' => "\n",
        _ => return None,
    })
}

/// The capture groups of [`LOOKALIKE`]. Exactly one of them takes part in a match.
const GROUPS: [&str; 6] = ["colon", "dash", "bracket", "quote", "inner", "comma"];

/// Matches lookalike characters where YAML expects syntax.
static LOOKALIKE: LazyLock<Regex> = LazyLock::new(|| {
    let at_line_start = r"^\s*(?:-\s+)*(?:[\w./-]+(?<colon>[：﹕])|(?<dash>[–—―•·−－])\s|(?<bracket>[［｛]))";
    let opening_quote = r"(?:^\s*|[:,\[{]\s*|-\s+)(?<quote>[“”„‟«»‘’‚‛「」])";
    let inner_bracket = r"[:,]\s*(?<inner>[［｛])";
    let comma_before_key = r"(?<comma>，)\s*[\w-]+\s*:";
    let pattern = [at_line_start, opening_quote, inner_bracket, comma_before_key].join("|");
    Regex::new(&pattern).expect("the pattern is valid")
});

/// A character that looks like YAML syntax.
struct Lookalike {
    /// Byte range in the line.
    span: Range<usize>,
    is_quote: bool,
    message: Text,
}

/// Finds the first lookalike character in a line.
fn lookalike(line: &str) -> Option<Lookalike> {
    let captures = LOOKALIKE.captures(line)?;
    let found = GROUPS.iter().find_map(|group| captures.name(group))?;
    let is_quote = captures.name("quote").is_some();
    let sign = found.as_str();
    let plain = intended_character(sign);
    let message = if is_quote {
        text!("`{sign}` is a typographic quote; YAML requires a plain {plain}")
    } else {
        text!("`{sign}` looks like YAML's `{plain}`, but is a different character")
    };
    Some(Lookalike { span: found.range(), is_quote, message })
}

/// Adds a help text to a problem if its value begins with a typographic quote.
pub fn add_quote_help(problem: Diagnostic) -> Diagnostic {
    let line_start = problem.source[..problem.span.start].rfind('\n').map_or(0, |newline| newline + 1);
    let line = problem.source[line_start..].lines().next().unwrap_or_default();
    match lookalike(line) {
        Some(found) if line_start + found.span.start == problem.span.start => {
            problem.with_help(found.message)
        }
        _ => problem,
    }
}

fn intended_character(sign: &str) -> &'static str {
    match sign {
        "：" | "﹕" => ":",
        "，" => ",",
        "［" => "[",
        "｛" => "{",
        "‘" | "’" | "‚" | "‛" => "'",
        "“" | "”" | "„" | "‟" | "«" | "»" | "「" | "」" => "\"",
        _ => "-",
    }
}

/// The likely cause of a syntax error.
pub(super) struct Cause {
    /// Byte range in the source.
    pub span: Range<usize>,
    pub message: Text,
}

/// Finds a likely cause of a syntax error near the byte offset at which the parser failed.
pub(super) fn find_cause(source: &str, offset: usize) -> Option<Cause> {
    if let Some(cause) = unquoted_template(source, offset) {
        return Some(cause);
    }
    let error_line = source[..offset.min(source.len())].matches('\n').count();
    let lines = lines_around(source, error_line);
    // Tabs come first, because they are invisible.
    if let Some(cause) = lines.iter().find_map(tab_in_indentation) {
        return Some(cause);
    }
    for line in &lines {
        let Some(found) = lookalike(line.text) else { continue };
        // A typographic quote causes an error on its own line. The effect of other characters may show up a line later.
        if !found.is_quote || line.index == error_line {
            let span = line.offset + found.span.start..line.offset + found.span.end;
            return Some(Cause { span, message: found.message });
        }
    }
    None
}

/// Detects a `${...}` inside `{...}` or `[...]`, where the parser stops at the template's brace.
fn unquoted_template(source: &str, offset: usize) -> Option<Cause> {
    let start = offset.checked_sub(1)?;
    let rest = source.get(start..).filter(|rest| rest.starts_with("${"))?;
    let template = rest.split_inclusive('}').next()?.lines().next()?;
    let message = text!(
        "inside braces or brackets, YAML reads `{template}` as the start of a mapping; put the whole value in quotes"
    );
    Some(Cause { span: start..start + template.len(), message })
}

fn tab_in_indentation(line: &Line<'_>) -> Option<Cause> {
    let content = line.text.trim_start_matches([' ', '\t']);
    let indentation = &line.text[..line.text.len() - content.len()];
    let start = line.offset + indentation.find('\t')?;
    Some(Cause { span: start..start + 1, message: text!("a tab is not allowed in indentation; use spaces") })
}

struct Line<'a> {
    index: usize,
    /// The position of its first byte in the source.
    offset: usize,
    text: &'a str,
}

/// Returns the line with this index, the two before it and the one after it.
fn lines_around(source: &str, center: usize) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    let mut offset = 0;
    for (index, text) in source.split_inclusive('\n').enumerate().take(center + 2) {
        if index + 2 >= center {
            lines.push(Line { index, offset, text });
        }
        offset += text.len();
    }
    lines
}

/// Describes a syntax error of either YAML parser. English keeps the parser's message, and other languages translate
/// the phrase that names the mistake.
pub(super) fn invalid_yaml(message: &str) -> Text {
    let phrases = [
        text!("mapping values are not allowed in this context"),
        text!("block sequence entries are not allowed in this context"),
        text!("did not find expected '-' indicator"),
        text!("did not find expected key"),
        text!("did not find expected node content"),
        text!("could not find expected ':'"),
        text!("simple key expect"),
        text!("expected ',' or ']'"),
        text!("expected ',' or '}}'"),
        text!("found unexpected end of stream"),
        text!("found unknown escape character"),
        text!("found character that cannot start any token"),
        text!("unexpected character"),
        text!("invalid trailing content"),
        text!("invalid indentation"),
        text!("unknown anchor"),
    ];
    let phrase = phrases.into_iter().find(|phrase| message.contains(&phrase.en)).unwrap_or_default();
    let error = Text::from_fn(phrase.languages(), |language| match language {
        Language::En => message.to_owned(),
        other => phrase.in_language(other),
    });
    text!("invalid YAML: {error}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(line: &str, span: Option<(usize, &str)>) {
        let found = lookalike(line);
        let found = found.as_ref().map(|found| (found.span.start, found.message.en.as_str()));
        match (found, span) {
            (None, None) => {}
            (Some((at, message)), Some((expected, says))) => {
                assert!(at == expected && message.contains(says), "{line}: {at} {message}");
            }
            other => panic!("{line}: {other:?}"),
        }
    }

    #[test]
    fn lookalikes_of_yaml_syntax_are_reported() {
        check("minutes：5", Some((7, "YAML's `:`")));
        check("  – id: one", Some((2, "YAML's `-`")));
        check("lab: “note”", Some((5, "a plain \"")));
        check("title: {en: ‘Note’}", Some((12, "a plain '")));
        check("answers: ［a, b]", Some((9, "YAML's `[`")));
        check("title: {en: A，ko: B}", Some((13, "YAML's `,`")));
        check("- “a”", Some((2, "a plain \"")));
    }

    #[test]
    fn typographic_characters_inside_text_are_ignored() {
        check("title: {en: The “leader” is gone – it’s dead, ko: 리더}", None);
        check("# “comment”", None);
        check("minutes: 5", None);
    }

    #[test]
    fn special_spaces_are_replaced() {
        assert_eq!(with_plain_spaces("a: 1"), None);
        assert_eq!(with_plain_spaces("a:\u{a0}1\u{200b}\u{3000}").as_deref(), Some("a: 1 "));
    }
}
