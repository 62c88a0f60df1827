//! Classifies the words of a command line, without knowing the program's flags.

/// The conventions of a program for its flags.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    /// pflag: a name has two dashes. One dash precedes letters, as in `-it` and `-ojson`.
    Pflag,
    /// Go's `flag`: a name has one dash or two, and messages show it with one.
    Go,
    /// The syntax of `Go` with the messages of `Pflag`. The simulated Kubernetes components use it, because saved work
    /// can contain their flags with one dash.
    Mixed,
}

/// The meaning of a word, unless it is the value of the preceding flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Token<'a> {
    /// `--name` or `--name=value`.
    Named { name: &'a str, value: Option<&'a str> },
    /// The text after the dash of `-it` or `-ojson`. Only [`Syntax::Pflag`] has it.
    Letters(&'a str),
    /// A word without a leading dash, a lone `-`, or any word after `--`.
    Operand(&'a str),
    /// `--`
    Terminator,
    /// A word such as `---name` or `--=value`.
    Malformed(&'a str),
}

impl<'a> Token<'a> {
    pub(crate) fn of(syntax: Syntax, word: &'a str) -> Token<'a> {
        let text = match (word.strip_prefix("--"), word.strip_prefix('-')) {
            (Some(""), _) => return Token::Terminator,
            (None, None | Some("")) => return Token::Operand(word),
            (None, Some(letters)) if syntax == Syntax::Pflag => return Token::Letters(letters),
            (Some(text), _) | (None, Some(text)) => text,
        };
        if text.starts_with(['-', '=']) {
            return Token::Malformed(word);
        }
        match text.split_once('=') {
            Some((name, value)) => Token::Named { name, value: Some(value) },
            None => Token::Named { name: text, value: None },
        }
    }
}

/// Yields the index and the token of each word. If a flag needs the next word, call [`Lexer::take_value`].
pub struct Lexer<'a> {
    syntax: Syntax,
    words: Vec<&'a str>,
    next_index: usize,
    flags_ended: bool,
}

impl<'a> Lexer<'a> {
    pub fn new(syntax: Syntax, words: &'a [impl AsRef<str>]) -> Lexer<'a> {
        Lexer { syntax, words: words.iter().map(AsRef::as_ref).collect(), next_index: 0, flags_ended: false }
    }

    /// Consumes the next word, even if it looks like a flag.
    pub fn take_value(&mut self) -> Option<&'a str> {
        self.take_value_if(|_| true)
    }

    /// Consumes the next word if `is_value` accepts it.
    pub fn take_value_if(&mut self, is_value: impl FnOnce(&str) -> bool) -> Option<&'a str> {
        let word = self.words.get(self.next_index).copied().filter(|word| is_value(word))?;
        self.next_index += 1;
        Some(word)
    }

    /// Makes all remaining words operands.
    pub(crate) fn end_flags(&mut self) {
        self.flags_ended = true;
    }
}

impl<'a> Iterator for Lexer<'a> {
    type Item = (usize, Token<'a>);

    fn next(&mut self) -> Option<Self::Item> {
        let index = self.next_index;
        let word = self.take_value()?;
        let token = if self.flags_ended { Token::Operand(word) } else { Token::of(self.syntax, word) };
        if token == Token::Terminator {
            self.end_flags();
        }
        Some((index, token))
    }
}
