//! Splits a command line into words, as a shell does, and quotes words. No other shell syntax is supported.
//!
//! Saved submissions depend on two differences from POSIX and the `shell-words` crate: `#` starts no comment, and a
//! backslash in double quotes escapes any character.

use labkit_text::{Text, text};

/// Returns the words of a command. Quotes group characters, and a backslash escapes the next one.
pub fn split(command: &str) -> Result<Vec<String>, Text> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote: Option<char> = None;
    let mut characters = command.chars();
    while let Some(c) = characters.next() {
        match (quote, c) {
            (Some(open), c) if c == open => quote = None,
            (None, '"' | '\'') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None | Some('"'), '\\') => match characters.next() {
                Some(next) => word.get_or_insert_default().push(next),
                None => return Err(text!("the command ends with a backslash")),
            },
            (None, c) if c.is_whitespace() => words.extend(word.take()),
            (_, c) => word.get_or_insert_default().push(c),
        }
    }
    if let Some(open) = quote {
        return Err(text!("the command has an unclosed {open}"));
    }
    words.extend(word);
    if words.is_empty() { Err(text!("the command is empty")) } else { Ok(words) }
}

/// Quotes a word for a POSIX shell, if necessary.
pub fn shell_quoted(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "/:.,_-=@%+".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(command: &str, expected: &[&str]) {
        assert_eq!(split(command).unwrap(), expected);
    }

    #[test]
    fn words_are_quoted_only_if_necessary() {
        assert_eq!(shell_quoted("/home/a/.local/state/kubeconfig"), "/home/a/.local/state/kubeconfig");
        assert_eq!(shell_quoted("/home/it's me"), r"'/home/it'\''s me'");
        assert_eq!(shell_quoted(""), "''");
    }

    #[test]
    fn words_are_split_like_in_a_shell() {
        check("put seq ${n}", &["put", "seq", "${n}"]);
        check(r#"put "a b" '' x\ y"#, &["put", "a b", "", "x y"]);
        check(r#"txn 'a "b"'"#, &["txn", r#"a "b""#]);
        assert!(split("put 'a").unwrap_err().en.contains("unclosed"));
        assert!(split("  ").unwrap_err().en.contains("empty"));
    }

    #[test]
    fn a_hash_starts_no_comment() {
        check("put color #fff", &["put", "color", "#fff"]);
    }

    #[test]
    fn a_backslash_in_double_quotes_escapes_any_character() {
        check(r#"get "a\.b""#, &["get", "a.b"]);
    }
}
