//! The words of an awk program.

use crate::commands::printf::unescape;

/// Operators, the longest first.
const OPERATORS: [&str; 40] = [
    "&&", "||", "++", "--", "+=", "-=", "*=", "/=", "%=", "^=", "==", "!=", "<=", ">=", "!~", "{", "}", "(",
    ")", "[", "]", ";", "\n", ",", "+", "-", "*", "/", "%", "^", "!", "<", ">", "|", "?", ":", "~", "$", "=",
    "&",
];

#[derive(Debug, Clone, PartialEq)]
pub(super) enum Token {
    Number(f64),
    Text(String),
    /// A regular expression between slashes.
    Pattern(String),
    Name(String),
    Operator(&'static str),
}

/// Splits a program into words. A newline is an operator.
pub(super) fn tokens(text: &str) -> Result<Vec<Token>, String> {
    let mut tokens: Vec<Token> = Vec::new();
    let mut rest = text;
    while let Some(letter) = rest.chars().next() {
        if letter == '#' {
            rest = &rest[rest.find('\n').unwrap_or(rest.len())..];
        } else if let Some(after) = rest.strip_prefix("\\\n") {
            rest = after;
        } else if letter.is_whitespace() && letter != '\n' {
            rest = &rest[letter.len_utf8()..];
        } else if letter == '"' {
            let (text, after) = quoted(&rest[1..], '"').ok_or("unterminated string")?;
            tokens.push(Token::Text(unescape(&text.replace("\\\"", "\"").replace("\\/", "/"))));
            rest = after;
        } else if letter == '/' && !tokens.last().is_some_and(ends_operand) {
            let (pattern, after) = quoted(&rest[1..], '/').ok_or("unterminated regular expression")?;
            tokens.push(Token::Pattern(pattern.replace("\\/", "/")));
            rest = after;
        } else if letter.is_ascii_digit()
            || letter == '.' && rest[1..].starts_with(|next: char| next.is_ascii_digit())
        {
            let length = super::value::number_length(rest);
            tokens.push(Token::Number(rest[..length].parse().unwrap_or_default()));
            rest = &rest[length..];
        } else if letter.is_ascii_alphabetic() || letter == '_' {
            let end = rest.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
            let (name, after) = rest.split_at(end.unwrap_or(rest.len()));
            tokens.push(Token::Name(name.to_owned()));
            rest = after;
        } else {
            let operator = OPERATORS.into_iter().find(|operator| rest.starts_with(operator));
            let operator = operator.ok_or_else(|| format!("unexpected '{letter}'"))?;
            tokens.push(Token::Operator(operator));
            rest = &rest[operator.len()..];
        }
    }
    Ok(tokens)
}

/// Whether a slash after this token is a division and not the start of a regular expression.
fn ends_operand(token: &Token) -> bool {
    match token {
        Token::Number(_) | Token::Text(_) | Token::Pattern(_) | Token::Name(_) => true,
        Token::Operator(operator) => matches!(*operator, ")" | "]" | "$" | "++" | "--"),
    }
}

/// Returns the text up to the unescaped `end`, and the rest after it.
fn quoted(text: &str, end: char) -> Option<(&str, &str)> {
    let mut is_escaped = false;
    for (index, letter) in text.char_indices() {
        match letter {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '\n' => return None,
            letter if letter == end => return Some((&text[..index], &text[index + 1..])),
            _ => {}
        }
    }
    None
}
