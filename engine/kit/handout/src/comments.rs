//! Removes the author's comments from texts that a lab runs. Each line keeps its number.

use std::ops::Range;
use std::sync::LazyLock;

use labkit_notation::document::parse_manifest;
use regex::{Captures, Regex};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    Shell,
    JavaScript,
    Yaml,
}

/// Whether labkit fills in `${...}` before it runs a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Templates {
    Filled,
    None,
}

static TEMPLATE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\$\{[^}\n]*\}").expect("the pattern is valid"));

/// Matches a `#` at the start of a word, with the rest of its line.
static FROM_NUMBER_SIGN: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(?m)(?:^|[\s;&|()<>])(#.*)").expect("the pattern is valid"));

/// Returns `None` if the text may have a comment, but cannot be parsed.
pub(crate) fn without_comments(text: &str, syntax: Syntax, templates: Templates) -> Option<String> {
    // Hide the templates behind words of the same length, because the parsers do not know them.
    let word = |template: &Captures<'_>| "x".repeat(template[0].len());
    let parsed = if templates == Templates::Filled { TEMPLATE.replace_all(text, word) } else { text.into() };
    let comments = match syntax {
        Syntax::JavaScript => in_javascript(&parsed)?,
        _ if !FROM_NUMBER_SIGN.is_match(&parsed) => Vec::new(),
        Syntax::Shell => labkit_shell::comments(&parsed)?,
        Syntax::Yaml => in_yaml(&parsed)?,
    };
    let mut kept = String::new();
    let mut next = 0;
    for comment in comments {
        if comment.start == 0 && text.starts_with("#!") {
            continue;
        }
        kept.push_str(&text[next..comment.start]);
        // A blank keeps the tokens apart on both sides of `/* ... */`.
        if text[comment.clone()].starts_with("/*") {
            kept.push(' ');
        }
        kept.extend(text[comment.clone()].matches('\n'));
        next = comment.end;
    }
    kept.push_str(&text[next..]);
    Some(kept)
}

fn in_javascript(source: &str) -> Option<Vec<Range<usize>>> {
    let mut comments = Vec::new();
    for item in ress::Scanner::new(source) {
        let item = item.ok()?;
        if item.token.is_comment() {
            comments.push(item.span.start..item.span.end);
        }
    }
    Some(comments)
}

/// A `#` begins a comment if the documents are the same without the rest of its line.
fn in_yaml(text: &str) -> Option<Vec<Range<usize>>> {
    let documents = parse_manifest(text).ok()?;
    let mut comments = Vec::new();
    let mut searched = 0;
    while let Some(candidate) = FROM_NUMBER_SIGN.captures_at(text, searched).and_then(|found| found.get(1)) {
        let without = [&text[..candidate.start()], &text[candidate.end()..]].concat();
        if parse_manifest(&without).is_ok_and(|others| others == documents) {
            comments.push(candidate.range());
            searched = candidate.end();
        } else {
            searched = candidate.start() + "#".len();
        }
    }
    Some(comments)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(syntax: Syntax, text: &str, expected: &str) {
        assert_eq!(without_comments(text, syntax, Templates::None).as_deref(), Some(expected));
    }

    #[test]
    fn a_script_loses_its_comments_and_keeps_its_lines() {
        check(
            Syntax::Shell,
            "#!/bin/sh\n# 비밀\necho 값 # x\nif true; then # x\n  :;# x\nfi\n",
            "#!/bin/sh\n\necho 값 \nif true; then \n  :;\nfi\n",
        );
        check(Syntax::Shell, "a=$(ls # x\n)\ncat <<E # x\n# data\nE\n", "a=$(ls \n)\ncat <<E \n# data\nE\n");
        let without = "echo '# a' \"b # c\" d#e $# ${f#g} \\# h\n";
        check(Syntax::Shell, without, without);
    }

    #[test]
    fn a_program_loses_its_comments() {
        check(Syntax::JavaScript, "// 비밀\nlet/* x\n*/a = 1; // x\n", "\nlet \na = 1; \n");
        let without =
            "export default async (a) => a?.b ?? `//${'/*'}` + /\\/\\//.source + \"// c\" + 1_000;\n";
        check(Syntax::JavaScript, without, without);
    }

    #[test]
    fn a_manifest_keeps_the_number_signs_in_its_values() {
        check(Syntax::Yaml, "# x\na: 'b # c' # x\nd: |\n  # e\n# x\n", "\na: 'b # c' \nd: |\n  # e\n\n");
        let filled = without_comments("{a: ${b}} # x", Syntax::Yaml, Templates::Filled);
        assert_eq!(filled.as_deref(), Some("{a: ${b}} "));
    }

    #[test]
    fn a_text_that_cannot_be_parsed_is_refused_only_if_it_may_have_a_comment() {
        check(Syntax::Shell, "if true", "if true");
        assert_eq!(without_comments("if true # x", Syntax::Shell, Templates::None), None);
    }
}
