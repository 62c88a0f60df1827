//! Splits expanded words to fields, and matches patterns. Pure.

use regex::Regex;

use crate::files::{Files, absolute};
use crate::syntax::Occurrence;

/// Maximum length of a word.
pub(crate) const WORD_MAX: usize = 1 << 20;

/// A part of a word after the expansion of its variables.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Piece {
    pub text: String,
    /// Quoted text is never treated as a pattern.
    pub quoted: bool,
    /// Whether separators in the text end a field. Only the result of an unquoted expansion is split.
    pub is_split: bool,
    /// Whether this is the space between two elements of `$@` or of an array, which ends a field.
    pub is_boundary: bool,
}

impl Piece {
    /// The result of an expansion.
    pub fn expanded(text: String, quoted: bool) -> Piece {
        Piece { text, quoted, is_split: !quoted, is_boundary: false }
    }

    /// Text as it is written in the command.
    pub fn written(text: String, quoted: bool) -> Piece {
        Piece { text, quoted, is_split: false, is_boundary: false }
    }
}

/// Splits expanded text at the separators and replaces patterns with the matching files.
pub(crate) fn fields(pieces: &[Piece], separators: &str, files: &Files, directory: &str) -> Vec<String> {
    let mut fields: Vec<Vec<Piece>> = Vec::new();
    let mut is_open = false;
    for piece in pieces {
        if piece.is_boundary {
            is_open = false;
            continue;
        }
        if !piece.is_split {
            add(&mut fields, &mut is_open, &piece.text, piece.quoted);
            continue;
        }
        let mut rest = piece.text.as_str();
        while !rest.is_empty() {
            let end = rest.find(|letter| separators.contains(letter)).unwrap_or(rest.len());
            if end > 0 {
                add(&mut fields, &mut is_open, &rest[..end], false);
            }
            let (_, after, is_blank) = next_field(rest, separators);
            // Two adjacent separators other than white space produce an empty field.
            if end == 0 && !is_open && !is_blank {
                add(&mut fields, &mut is_open, "", true);
            }
            is_open &= end == rest.len();
            rest = after;
        }
    }
    fields.into_iter().flat_map(|field| matched(&field, files, directory)).collect()
}

/// Returns the first field of a text, the text after its separator, and whether the separator is white space only.
pub(crate) fn next_field<'a>(text: &'a str, separators: &str) -> (&'a str, &'a str, bool) {
    let is_blank = |letter: char| letter.is_whitespace() && separators.contains(letter);
    let end = text.find(|letter| separators.contains(letter)).unwrap_or(text.len());
    let after = text[end..].trim_start_matches(is_blank);
    match after.chars().next().filter(|letter| separators.contains(*letter)) {
        Some(separator) => (&text[..end], after[separator.len_utf8()..].trim_start_matches(is_blank), false),
        None => (&text[..end], after, true),
    }
}

fn add(fields: &mut Vec<Vec<Piece>>, is_open: &mut bool, text: &str, quoted: bool) {
    let piece = Piece::written(text.to_owned(), quoted);
    match fields.last_mut().filter(|_| *is_open) {
        Some(field) => field.push(piece),
        None => fields.push(vec![piece]),
    }
    *is_open = true;
}

/// Joins the parts of a word that is always a single field.
pub(crate) fn joined(pieces: &[Piece]) -> String {
    pieces.iter().map(|piece| piece.text.as_str()).collect()
}

/// Characters that are special in a pattern.
const SPECIAL: [char; 4] = ['*', '?', '[', '\\'];

/// Joins the parts of a pattern, with a backslash before the special characters of quoted parts.
pub(crate) fn pattern(pieces: &[Piece]) -> String {
    let mut pattern = String::new();
    for piece in pieces {
        for letter in piece.text.chars() {
            if piece.quoted && SPECIAL.contains(&letter) {
                pattern.push('\\');
            }
            pattern.push(letter);
        }
    }
    pattern
}

/// Returns the files that match a pattern, or the field itself if it is not a pattern or nothing matches.
fn matched(field: &[Piece], files: &Files, directory: &str) -> Vec<String> {
    let is_pattern = field.iter().any(|piece| !piece.quoted && piece.text.contains(SPECIAL));
    let text = joined(field);
    if !is_pattern {
        return vec![text];
    }
    let pattern = pattern(field);
    let mut found = vec![if text.starts_with('/') { "/".to_owned() } else { String::new() }];
    for part in pattern.split('/').filter(|part| !part.is_empty()) {
        found = found.iter().flat_map(|before| step(before, part, files, directory)).collect();
    }
    if text.ends_with('/') {
        found.retain(|path| files.is_directory(&absolute(directory, path)) == Some(true));
        found.iter_mut().for_each(|path| path.push('/'));
    }
    if found.is_empty() { vec![text] } else { found }
}

fn step(before: &str, part: &str, files: &Files, directory: &str) -> Vec<String> {
    let join = |name: &str| match before {
        "" | "/" => format!("{before}{name}"),
        before => format!("{before}/{name}"),
    };
    let here = absolute(directory, before);
    if !part.contains(SPECIAL) {
        let path = join(part);
        let is_there = files.node_itself(&absolute(directory, &path)).is_some();
        return is_there.then_some(path).into_iter().collect();
    }
    let names = files.list(&here).unwrap_or_default();
    let fits = |name: &String| (part.starts_with('.') || !name.starts_with('.')) && matches(part, name);
    names.iter().filter(|name| fits(name)).map(|name| join(name)).collect()
}

/// One element of a pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Element {
    Any,
    AnyOne,
    One(char),
    /// `[a-z]` or `[!a-z]`: its ranges, and whether they are excluded.
    Set(Vec<(char, char)>, bool),
}

impl Element {
    fn fits(&self, letter: char) -> bool {
        match self {
            Element::Any => false,
            Element::AnyOne => true,
            Element::One(own) => *own == letter,
            Element::Set(ranges, excluded) => {
                ranges.iter().any(|(first, last)| (*first..=*last).contains(&letter)) != *excluded
            }
        }
    }
}

fn elements(pattern: &str) -> Vec<Element> {
    let letters: Vec<char> = pattern.chars().collect();
    let (mut elements, mut at) = (Vec::new(), 0);
    while let Some(letter) = letters.get(at) {
        at += 1;
        elements.push(match letter {
            '*' => Element::Any,
            '?' => Element::AnyOne,
            '\\' if at < letters.len() => {
                at += 1;
                Element::One(letters[at - 1])
            }
            '[' => match set(&letters[at..]) {
                Some((set, length)) => {
                    at += length;
                    set
                }
                None => Element::One('['),
            },
            letter => Element::One(*letter),
        });
    }
    elements
}

/// Parses a set after its opening bracket. Returns it with its length.
fn set(letters: &[char]) -> Option<(Element, usize)> {
    let is_excluded = matches!(letters.first(), Some('!' | '^'));
    let start = usize::from(is_excluded);
    let (mut ranges, mut at) = (Vec::new(), start);
    loop {
        let rest = &letters[at..];
        let is_next = |name: &str| name.chars().eq(rest.iter().copied().take(name.len()));
        at += match *rest {
            [] => return None,
            // A bracket that comes first is part of the set.
            [']', ..] if at > start => return Some((Element::Set(ranges, is_excluded), at + 1)),
            ['[', ':', ..] if let Some((name, class)) = CLASSES.iter().find(|(name, _)| is_next(name)) => {
                ranges.extend(
                    class.as_bytes().chunks(2).map(|ends| (char::from(ends[0]), char::from(ends[1]))),
                );
                name.len()
            }
            [first, '-', last, ..] if last != ']' => {
                ranges.push((first, last));
                3
            }
            [letter, ..] => {
                ranges.push((letter, letter));
                1
            }
        };
    }
}

/// The character classes, each with the first and last characters of its ranges.
const CLASSES: [(&str, &str); 12] = [
    ("[:alnum:]", "09AZaz"),
    ("[:alpha:]", "AZaz"),
    ("[:blank:]", "  \t\t"),
    ("[:cntrl:]", "\0\x1f\x7f\x7f"),
    ("[:digit:]", "09"),
    ("[:graph:]", "!~"),
    ("[:lower:]", "az"),
    ("[:print:]", " ~"),
    ("[:punct:]", "!/:@[`{~"),
    ("[:space:]", "  \t\r"),
    ("[:upper:]", "AZ"),
    ("[:xdigit:]", "09AFaf"),
];

/// Whether a text matches a pattern with `*`, `?`, `[...]` and backslashes.
pub(crate) fn matches(pattern: &str, text: &str) -> bool {
    let (pattern, text) = (elements(pattern), text.chars().collect::<Vec<char>>());
    let (mut p, mut t, mut star) = (0, 0, None);
    while t < text.len() {
        match pattern.get(p) {
            Some(Element::Any) => {
                star = Some((p, t));
                p += 1;
            }
            Some(element) if element.fits(text[t]) => {
                p += 1;
                t += 1;
            }
            _ => match star {
                // The last star matches one more character.
                Some((at, taken)) => {
                    star = Some((at, taken + 1));
                    p = at + 1;
                    t = taken + 1;
                }
                None => return false,
            },
        }
    }
    pattern[p..].iter().all(|element| *element == Element::Any)
}

/// Returns the text without the shortest or longest start that matches the pattern.
pub(crate) fn without_prefix<'a>(text: &'a str, pattern: &str, longest: bool) -> &'a str {
    let mut ends = boundaries(text);
    let fits = |end: &usize| matches(pattern, &text[..*end]);
    let end = if longest { ends.rev().find(fits) } else { ends.find(fits) };
    &text[end.unwrap_or_default()..]
}

/// Returns the text without the shortest or longest end that matches the pattern.
pub(crate) fn without_suffix<'a>(text: &'a str, pattern: &str, longest: bool) -> &'a str {
    let mut starts = boundaries(text);
    let fits = |start: &usize| matches(pattern, &text[*start..]);
    let start = if longest { starts.find(fits) } else { starts.rev().find(fits) };
    &text[..start.unwrap_or(text.len())]
}

/// Replaces the longest matches of a pattern. Returns `None` if the pattern or the result is too long.
pub(crate) fn substituted(text: &str, pattern: &str, new: &str, occurrence: Occurrence) -> Option<String> {
    let code = |letter: char| format!(r"\x{{{:x}}}", u32::from(letter));
    let translated = elements(pattern).into_iter().map(|element| match element {
        Element::Any => ".*".to_owned(),
        Element::AnyOne => ".".to_owned(),
        Element::One(letter) => code(letter),
        Element::Set(ranges, is_excluded) => {
            // No word contains the null character. It keeps the set valid if all ranges are empty.
            let ranges = ranges.into_iter().filter(|(first, last)| first <= last);
            let ranges: Vec<String> = ranges.map(|(first, last)| code(first) + "-" + &code(last)).collect();
            format!(r"[{}\x00{}]", if is_excluded { "^" } else { "" }, ranges.concat())
        }
    });
    let translated: String = translated.collect();
    let (expression, count) = match occurrence {
        Occurrence::AtStart => (format!("(?s)^{translated}"), 1),
        Occurrence::AtEnd => (format!("(?s){translated}$"), 1),
        _ if pattern.is_empty() => return Some(text.to_owned()),
        Occurrence::First => (format!("(?s){translated}"), 1),
        Occurrence::All => (format!("(?s){translated}"), usize::MAX),
    };
    let (mut result, mut end) = (String::new(), 0);
    for found in Regex::new(&expression).ok()?.find_iter(text).take(count) {
        result.extend([&text[end..found.start()], new]);
        end = found.end();
        if result.len() > WORD_MAX {
            return None;
        }
    }
    Some(result + &text[end..])
}

fn boundaries(text: &str) -> impl DoubleEndedIterator<Item = usize> {
    (0..=text.len()).filter(|at| text.is_char_boundary(*at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_names() {
        for (pattern, name, expected) in [
            ("*", "a", true),
            ("*.txt", "a.txt", true),
            ("*.txt", "a.txt.gz", false),
            ("a?c", "abc", true),
            ("a*b*c", "axxbyyc", true),
            ("a*b", "a", false),
            ("[a-c]?", "bx", true),
            ("[!a-c]*", "b", false),
            ("[]]", "]", true),
            ("[a", "[a", true),
            ("a\\*", "a*", true),
            ("a\\*", "ab", false),
        ] {
            assert_eq!(matches(pattern, name), expected, "{pattern} {name}");
        }
    }

    #[test]
    fn prefixes_and_suffixes_are_removed() {
        let path = "/usr/local/lib.tar.gz";
        assert_eq!(without_prefix(path, "*/", false), "usr/local/lib.tar.gz");
        assert_eq!(without_prefix(path, "*/", true), "lib.tar.gz");
        assert_eq!(without_suffix(path, ".*", false), "/usr/local/lib.tar");
        assert_eq!(without_suffix(path, ".*", true), "/usr/local/lib");
        assert_eq!(without_suffix(path, "x", true), path);
    }

    #[track_caller]
    fn check_fields(text: &str, separators: &str, expected: &[&str]) {
        let files = Files::new(jiff::Timestamp::UNIX_EPOCH);
        let piece = Piece::expanded(text.to_owned(), false);
        assert_eq!(fields(&[piece], separators, &files, "/"), expected, "{text:?}");
    }

    #[test]
    fn unquoted_text_is_split_at_separators() {
        check_fields("  a \n b ", " \t\n", &["a", "b"]);
        check_fields("a:b::c", ":", &["a", "b", "", "c"]);
        check_fields("a b:c", ":", &["a b", "c"]);
        check_fields("a b", "", &["a b"]);
    }
}
