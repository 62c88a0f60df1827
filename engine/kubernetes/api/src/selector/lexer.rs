//! Splits the text of a label selector into tokens.

/// A token. `in` and `notin` are words, because they can also be keys or values. The parser decides by their position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Token {
    Word(String),
    Symbol(&'static str),
    /// An invalid sequence of operator characters.
    Unknown(String),
    End,
}

impl Token {
    /// Returns the token's text for error messages.
    pub(super) fn literal(&self) -> String {
        match self {
            Token::Word(word) => word.clone(),
            Token::Symbol(symbol) => (*symbol).to_owned(),
            Token::Unknown(symbols) => format!("error expected: keyword found '{symbols}'"),
            Token::End => String::new(),
        }
    }

    pub(super) fn is(&self, expected: &str) -> bool {
        matches!(self, Token::Symbol(symbol) if *symbol == expected)
    }
}

const SYMBOLS: [&str; 9] = [")", ",", "!", "==", "=", "!=", "(", ">", "<"];

fn is_symbol(byte: u8) -> bool {
    matches!(byte, b'=' | b'!' | b'(' | b')' | b',' | b'>' | b'<')
}

fn is_space(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b'\r' | b'\n')
}

/// Returns all tokens. The last one is [`Token::End`].
pub(super) fn tokens(text: &str) -> Vec<Token> {
    let mut rest = text;
    let mut tokens = Vec::new();
    loop {
        rest = rest.trim_start_matches(|c: char| c.is_ascii() && is_space(c as u8));
        let Some(first) = rest.bytes().next() else {
            tokens.push(Token::End);
            return tokens;
        };
        let (token, length) = if is_symbol(first) { scan_symbol(rest) } else { scan_word(rest) };
        tokens.push(token);
        rest = &rest[length..];
    }
}

fn scan_word(text: &str) -> (Token, usize) {
    let length = text.bytes().position(|byte| is_symbol(byte) || is_space(byte)).unwrap_or(text.len());
    (Token::Word(text[..length].to_owned()), length)
}

/// Returns the longest operator at the start of the text.
fn scan_symbol(text: &str) -> (Token, usize) {
    let symbol =
        SYMBOLS.into_iter().filter(|symbol| text.starts_with(symbol)).max_by_key(|symbol| symbol.len());
    match symbol {
        Some(symbol) => (Token::Symbol(symbol), symbol.len()),
        None => (Token::Unknown(text[..1].to_owned()), 1),
    }
}
