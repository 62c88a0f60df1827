//! Parses the extensions of bash that manifests use: arrays, `[[ ... ]]`, `(( ... ))` and `$(< FILE)`.

use std::sync::Arc;

use super::words::quote;
use super::{Command, Kind, List, Parser, Part, Pipeline, Statement, SyntaxError, Word};

/// The operators that `[[` receives for `==` and `!=` with a pattern.
pub(crate) const MATCHES: &str = "==*";
pub(crate) const MATCHES_NOT: &str = "!=*";

pub(super) fn literal(text: &str) -> Word {
    vec![Part::Text { text: text.to_owned(), quoted: true }]
}

impl Parser {
    /// Parses the elements of an array after the opening parenthesis.
    pub(super) fn array(&mut self) -> Result<Part, SyntaxError> {
        let mut elements = Vec::new();
        loop {
            self.skip_newlines();
            if self.eat(")") {
                return Ok(Part::Array(elements));
            }
            elements.push(self.target()?);
        }
    }

    /// Parses `< FILE` in a command substitution as `cat FILE`.
    pub(super) fn file_content(&mut self) -> Result<List, SyntaxError> {
        self.eat("<");
        let kind = Kind::Simple { assignments: Vec::new(), words: vec![literal("cat"), self.target()?] };
        let commands = vec![Arc::new(Command { kind, redirects: Vec::new() })];
        let first = Pipeline { negated: false, commands };
        Ok(vec![Arc::new(Statement { first, rest: Vec::new(), in_background: false })])
    }

    /// Parses `((EXPRESSION))`, if it is next. `((a); b)` has two subshells instead.
    pub(super) fn arithmetic_command(&mut self) -> Result<Option<Kind>, SyntaxError> {
        let closes_twice =
            |rest: &[char]| rest.iter().skip_while(|letter| **letter != ')').nth(1) == Some(&')');
        if !self.starts("((") || !closes_twice(&self.chars[self.at..]) {
            return Ok(None);
        }
        self.at += 2;
        let words = vec![literal("test"), vec![self.arithmetic()?], literal("-ne"), literal("0")];
        Ok(Some(Kind::Simple { assignments: Vec::new(), words }))
    }

    /// Parses a condition after `[[` as a command whose words are not split.
    pub(super) fn condition(&mut self) -> Result<Kind, SyntaxError> {
        let mut words = vec![literal("[[")];
        loop {
            self.skip_newlines();
            if self.eat_word("]]") {
                words.push(literal("]]"));
                return Ok(Kind::Simple { assignments: Vec::new(), words });
            }
            let operators = [("&&", "-a"), ("||", "-o"), ("<", "<"), (">", ">")];
            if let Some((_, operator)) = operators.iter().find(|(written, _)| self.eat(written)) {
                words.push(literal(operator));
                continue;
            }
            if self.starts("(") {
                return Err(SyntaxError::NotSimulated("a parenthesis in [[ ... ]]"));
            }
            let operator = ["=~", "==", "=", "!="].into_iter().find(|operator| self.eat_word(operator));
            self.skip_blanks();
            let mut word =
                if operator == Some("=~") { self.word_until(char::is_whitespace)? } else { self.target()? };
            let is_pattern = |part: &Part| matches!(part, Part::Text { text, quoted: false } if text.contains(['*', '?', '[']));
            words.extend(operator.map(|operator| match operator {
                "!=" if word.iter().any(is_pattern) => literal(MATCHES_NOT),
                "==" | "=" if word.iter().any(is_pattern) => literal(MATCHES),
                operator => literal(operator),
            }));
            // A tilde stays unquoted, so that it is expanded.
            if !matches!(word.first(), Some(Part::Text { text, .. }) if text.starts_with('~')) {
                word.iter_mut().for_each(quote);
            }
            words.push(word);
        }
    }
}
