//! Finds flags without validating the command line, for programs of which labkit simulates only a few flags. Without
//! the definitions of the others, a value that looks like a flag counts as one.

use crate::lexer::{Lexer, Syntax, Token};

/// Returns the last value of `--name=value` or `--name value`.
pub fn flag_value<'a>(words: &'a [String], name: &str) -> Option<&'a str> {
    flag_values(Syntax::Pflag, words, name).last()
}

/// Returns all values of a flag. The search continues after `--`, because the command of a container can start with a
/// wrapper, as in `tini -- server --port=80`.
pub fn flag_values<'a>(syntax: Syntax, words: &'a [String], wanted: &str) -> impl Iterator<Item = &'a str> {
    words.iter().enumerate().filter_map(move |(index, word)| match Token::of(syntax, word) {
        Token::Named { name, value } if name == wanted => value.or(words.get(index + 1).map(String::as_str)),
        _ => None,
    })
}

/// Returns the names of the flags with two dashes that precede `--`.
pub fn flag_names<'a>(words: &'a [&'a str]) -> impl Iterator<Item = &'a str> {
    Lexer::new(Syntax::Pflag, words).filter_map(|(_, token)| match token {
        Token::Named { name, .. } => Some(name),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_found_among_unknown_flags() {
        for (line, expected) in [
            ("--debug --port=1 --port 2", Some("2")),
            ("tini -- server --port=80", Some("80")),
            ("--ports=1 -port=2 --port", None),
        ] {
            let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            assert_eq!(flag_value(&words, "port"), expected, "{line}");
        }
    }

    #[test]
    fn names_end_at_the_terminator() {
        assert_eq!(Vec::from_iter(flag_names(&["--a=1", "b", "-c", "--d", "--", "--e"])), ["a", "d"]);
    }
}
