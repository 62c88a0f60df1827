//! Functions for regular expressions, and the patterns for file names.

use labkit_kubectl::formats::go_template::Data;
use regex::Regex;

use super::Parameter::{Int, Text};
use super::lists::ITEM_BYTES;
use super::{Arguments, Function, Outcome, checked_size, function, text_list};

pub(super) const FUNCTIONS: &[Function] = &[
    function("regexMatch", &[Text, Text], |given| {
        Ok(Data::Bool(compile(&given.text(0))?.is_match(&given.text(1))))
    }),
    function("regexFind", &[Text, Text], |given| {
        Ok(Data::text(compile(&given.text(0))?.find(&given.text(1)).map_or("", |found| found.as_str())))
    }),
    function("regexFindAll", &[Text, Text, Int], |given| {
        let regex = for_all_matches(given, ITEM_BYTES)?;
        Ok(text_list(regex.find_iter(&given.text(1)).take(limit(given)).map(|found| found.as_str())))
    }),
    function("regexSplit", &[Text, Text, Int], |given| {
        Ok(text_list(for_all_matches(given, ITEM_BYTES)?.splitn(&given.text(1), limit(given))))
    }),
    function("regexReplaceAll", &[Text, Text, Text], |given| replace(given, &given.text(2))),
    function("regexReplaceAllLiteral", &[Text, Text, Text], |given| {
        replace(given, &given.text(2).replace('$', "$$"))
    }),
    function("regexQuoteMeta", &[Text], |given| {
        let escape = |letter: char| {
            if r"\.+*?()|[]{}^$".contains(letter) { format!("\\{letter}") } else { letter.into() }
        };
        Ok(Data::text(given.text(0).chars().map(escape).collect::<String>()))
    }),
];

fn compile(pattern: &str) -> Result<Regex, String> {
    labkit_go_regex::compile(pattern).map_err(|error| error.to_string())
}

/// Compiles the first argument, if a result with this many bytes for each match in the second one is not too large.
fn for_all_matches(given: Arguments<'_>, match_bytes: usize) -> Result<Regex, String> {
    let regex = compile(&given.text(0))?;
    checked_size(regex.find_iter(&given.text(1)).count(), match_bytes)?;
    Ok(regex)
}

/// A negative count means all matches.
fn limit(given: Arguments<'_>) -> usize {
    usize::try_from(given.int(2)).unwrap_or(usize::MAX)
}

fn replace(given: Arguments<'_>, replacement: &str) -> Outcome {
    let text = given.text(1);
    // Each reference to a group can copy the whole text.
    checked_size(replacement.matches('$').count(), text.len())?;
    Ok(Data::text(&*for_all_matches(given, replacement.len())?.replace_all(&text, replacement)))
}

/// Compiles a pattern for paths, with `*`, `**`, `?`, `[a-z]` and `{a,b}`.
pub(crate) fn glob(pattern: &str) -> Result<Regex, String> {
    let mut regex = String::new();
    let mut letters = pattern.chars().peekable();
    let mut is_in_braces = false;
    while let Some(letter) = letters.next() {
        match letter {
            '*' if letters.next_if_eq(&'*').is_some() => regex += ".*",
            '*' => regex += "[^/]*",
            '?' => regex += "[^/]",
            '[' if letters.next_if(|next| "!^".contains(*next)).is_some() => regex += "[^",
            '[' | ']' | '-' => regex.push(letter),
            '{' | '}' => {
                is_in_braces = letter == '{';
                regex.push(if is_in_braces { '(' } else { ')' });
            }
            ',' if is_in_braces => regex.push('|'),
            _ => regex += &regex::escape(&letter.to_string()),
        }
    }
    compile(&format!("^{regex}$")).map_err(|_| format!("syntax error in pattern {pattern:?}"))
}
