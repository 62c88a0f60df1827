//! POSIX regular expressions, which `grep` and `sed` share.

use std::cell::RefCell;
use std::collections::BTreeMap;

use regex::bytes::{Regex, RegexBuilder};

/// Maximum size of a compiled pattern.
const PATTERN_MAX: usize = 1 << 20;

const COMPILED_MAX: usize = 16;

thread_local! {
    /// Probes and loops repeat their patterns, and compiling one costs far more than searching a few lines.
    static COMPILED: RefCell<BTreeMap<(String, bool), Option<Regex>>> = RefCell::default();
}

/// Compiles a basic or extended regular expression. Returns `None` if it is invalid.
pub(super) fn compile(pattern: &str, is_extended: bool, ignores_case: bool) -> Option<Regex> {
    compile_translated(&translate(pattern, is_extended), ignores_case)
}

/// Compiles a pattern in the syntax of the `regex` crate.
pub(super) fn compile_translated(pattern: &str, ignores_case: bool) -> Option<Regex> {
    COMPILED.with_borrow_mut(|compiled| {
        if compiled.len() > COMPILED_MAX {
            compiled.clear();
        }
        compiled
            .entry((pattern.to_owned(), ignores_case))
            .or_insert_with(|| build(pattern, ignores_case))
            .clone()
    })
}

fn build(pattern: &str, ignores_case: bool) -> Option<Regex> {
    let mut builder = RegexBuilder::new(pattern);
    // Case-insensitive matching in Unicode mode needs tables that are not compiled into the binary.
    builder.case_insensitive(ignores_case).unicode(!ignores_case).size_limit(PATTERN_MAX).build().ok()
}

/// Converts a POSIX regular expression to the syntax of the `regex` crate. In a basic one, a backslash makes `(){}|+?`
/// special; in an extended one, it makes them ordinary.
pub(super) fn translate(pattern: &str, is_extended: bool) -> String {
    let mut translated = String::new();
    let mut letters = pattern.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => match letters.next() {
                Some('<' | '>') => translated.push_str(r"\b"),
                Some(letter) if "(){}|+?".contains(letter) && !is_extended => translated.push(letter),
                Some(letter) => translated.extend(['\\', letter]),
                None => translated.push_str(r"\\"),
            },
            letter if "(){}|+?".contains(letter) && !is_extended => translated.extend(['\\', letter]),
            '*' if matches!(translated.as_str(), "" | "^") => translated.push_str(r"\*"),
            '[' => {
                translated.push('[');
                translated.extend(letters.next_if_eq(&'^'));
                if letters.next_if_eq(&']').is_some() {
                    translated.push_str(r"\]");
                }
                while let Some(letter) = letters.next() {
                    match letter {
                        ']' => {
                            translated.push(']');
                            break;
                        }
                        // A class such as `[:digit:]`.
                        '[' if letters.peek() == Some(&':') => {
                            translated.push('[');
                            for letter in letters.by_ref() {
                                translated.push(letter);
                                if letter == ']' {
                                    break;
                                }
                            }
                        }
                        letter if "[\\&~".contains(letter) => translated.extend(['\\', letter]),
                        letter => translated.push(letter),
                    }
                }
            }
            letter => translated.push(letter),
        }
    }
    translated
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(pattern: &str, is_extended: bool, text: &str, expected: bool) {
        let found = Regex::new(&translate(pattern, is_extended)).unwrap().is_match(text.as_bytes());
        assert_eq!(found, expected, "{pattern} {text}");
    }

    #[test]
    fn a_repeated_pattern_has_its_own_options() {
        let found = [false, true, false]
            .map(|ignores_case| compile("a", false, ignores_case).unwrap().is_match(b"A"));
        assert_eq!(found, [false, true, false]);
    }

    #[test]
    fn posix_patterns_are_translated() {
        check("a.*c$", false, "xabc", true);
        check("a+", false, "aa", false);
        check(r"a\+$", false, "aa", true);
        check("a+$", true, "aa", true);
        check(r"\(a\|b\)c", false, "bc", true);
        check("(a|b)c", false, "(a|b)c", true);
        check("^*x", false, "*x", true);
        check("^[]x[:digit:]]$", false, "]", true);
        check("^[]x[:digit:]]$", false, "7", true);
        check("[^a]", true, "a", false);
    }
}
