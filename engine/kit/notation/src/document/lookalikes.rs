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

/// Matches lookalike characters where YAML expects syntax: at the start of a value or list item, and after a key.
static LOOKALIKE: LazyLock<Regex> = LazyLock::new(|| {
    let quotes = "[“”„‟«»‘’‚‛「」]";
    let pattern = format!(
        r"^\s*(?:-\s+)*(?:[\w./-]+(?<colon>[：﹕])|(?<dash>[–—―•·−－])\s|(?<bracket>[［｛]))|(?:^\s*|[:,\[{{]\s*|-\s+)(?<quote>{quotes})|[:,]\s*(?<inner>[［｛])|(?<comma>，)\s*[\w-]+\s*:"
    );
    Regex::new(&pattern).expect("the pattern is valid")
});

/// A character that looks like YAML syntax.
struct Lookalike {
    /// Byte range in the line.
    place: Range<usize>,
    is_quote: bool,
    message: Text,
}

fn lookalike(line: &str) -> Option<Lookalike> {
    let found = LOOKALIKE.captures(line)?;
    let names = ["colon", "dash", "bracket", "quote", "inner", "comma"];
    let (name, found) = names.into_iter().find_map(|name| Some((name, found.name(name)?)))?;
    let is_quote = name == "quote";
    let sign = found.as_str();
    let plain = intended_character(sign);
    let message = if is_quote {
        text!("`{sign}` is a typographic quote; YAML requires a plain {plain}")
    } else {
        text!("`{sign}` looks like YAML's `{plain}`, but is a different character")
    };
    Some(Lookalike { place: found.range(), is_quote, message })
}

/// Adds a help text to a problem if its value begins with a typographic quote.
pub fn add_quote_help(problem: Diagnostic) -> Diagnostic {
    let line_start = problem.source[..problem.span.start].rfind('\n').map_or(0, |newline| newline + 1);
    let line = problem.source[line_start..].lines().next().unwrap_or_default();
    match lookalike(line) {
        Some(found) if line_start + found.place.start == problem.span.start => {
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

/// Finds a likely cause of a syntax error near the byte where the parser failed. Returns its position and a message.
/// Tabs are checked first, because they are invisible.
pub(crate) fn find_cause(source: &str, at: usize) -> Option<(Range<usize>, Text)> {
    // Inside `{...}` and `[...]`, the parser stops at the brace of a template.
    if let Some(start) = at.checked_sub(1)
        && source.get(start..).is_some_and(|rest| rest.starts_with("${"))
    {
        let template = source[start..].split_inclusive('}').next().and_then(|rest| rest.lines().next());
        let template = template.unwrap_or_default();
        let message = text!(
            "inside braces or brackets, YAML reads `{template}` as the start of a mapping; put the whole value in quotes"
        );
        return Some((start..start + template.len(), message));
    }
    let failed = source[..at.min(source.len())].matches('\n').count();
    let near = lines_around(source, failed);
    for line in &near {
        let indent = &line.text[..line.text.len() - line.text.trim_start_matches([' ', '\t']).len()];
        if let Some(column) = indent.find('\t') {
            let start = line.offset + column;
            return Some((start..start + 1, text!("a tab is not allowed in indentation; use spaces")));
        }
    }
    for line in &near {
        let Some(found) = lookalike(line.text) else { continue };
        // A typographic quote causes an error on its own line. The effect of other characters may show up a line later.
        if !found.is_quote || line.index == failed {
            return Some((line.offset + found.place.start..line.offset + found.place.end, found.message));
        }
    }
    None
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
    fn check(line: &str, place: Option<(usize, &str)>) {
        let found = lookalike(line);
        let found = found.as_ref().map(|found| (found.place.start, found.message.en.as_str()));
        match (found, place) {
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
