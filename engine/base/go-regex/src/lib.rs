//! Compiles regular expressions in Go's syntax with the `regex` crate. Counterpart: `regexp.Compile`.
//!
//! In Go, `\d`, `\s`, `\w` and `\b` know only ASCII, classes have no operators, and a brace that starts no repetition is
//! literal. Syntax that Go refuses and the crate accepts, such as `a++`, is deliberately left alone.

use std::sync::LazyLock;

use regex::{Captures, Regex, RegexBuilder};

/// Maximum memory of a compiled pattern.
const COMPILED_BYTES_MAX: usize = 1 << 20;

/// The parts of a pattern that can differ. The braces of `\p{L}` and `a{2,5}` are matched so that they stay.
static PART: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?sx) \\Q (?<quoted> .*? ) (?: \\E | $ )
        | (?<class> \[ \^? ) (?<items> \]? (?: \[:\^?[a-z]+:\] | \\. | [^\]] )* )
        | \\[pPx]\{ | \\[0-7]{1,3} | \\. | \{ (?: [0-9]+ ,? [0-9]* \} )?";
    Regex::new(pattern).expect("the pattern is valid")
});

/// An item of a class: a set, a character or a range. A set starts no range, so the dash in `[\w-.]` is a character.
static ITEM: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?sx) \\[dDsSwW] | \\[pP] (?: \{[^}]* \}? | . ) | \[:\^?[a-z]+:\]
        | (?<low> \\[0-7]{1,3} | \\. | [^\\] ) - (?<high> \\[0-7]{1,3} | \\?. ) | \\[0-7]{1,3} | \\?.";
    Regex::new(pattern).expect("the pattern is valid")
});

/// An invalid or too large pattern, in Go's words.
#[derive(Debug, Clone, thiserror::Error)]
#[error("error parsing regexp: {reason}: `{pattern}`")]
pub struct Error {
    reason: &'static str,
    pattern: String,
}

pub fn compile(pattern: &str) -> Result<Regex, Error> {
    let built = RegexBuilder::new(&translate(pattern)).size_limit(COMPILED_BYTES_MAX).build();
    built.map_err(|error| Error { reason: reason(&error), pattern: pattern.to_owned() })
}

/// Checks only the syntax, which is much cheaper than compiling.
pub fn is_valid(pattern: &str) -> bool {
    !matches!(RegexBuilder::new(&translate(pattern)).size_limit(0).build(), Err(regex::Error::Syntax(_)))
}

fn reason(error: &regex::Error) -> &'static str {
    let regex::Error::Syntax(message) = error else { return "expression too large" };
    let message = message.lines().last().unwrap_or_default();
    let reasons = [
        ("unclosed group", "missing closing )"),
        ("unopened group", "unexpected )"),
        ("unclosed character class", "missing closing ]"),
        ("character class range", "invalid character class range"),
        ("repetition operator missing", "missing argument to repetition operator"),
        ("repetition", "invalid repeat count"),
        ("escape", "invalid escape sequence"),
        ("backreference", "invalid escape sequence"),
    ];
    let found = reasons.into_iter().find(|(ours, _)| message.contains(ours));
    found.map_or("invalid or unsupported Perl syntax", |(_, reason)| reason)
}

fn translate(pattern: &str) -> String {
    let translated = PART.replace_all(pattern, |part: &Captures<'_>| {
        if let Some(quoted) = part.name("quoted") {
            regex::escape(quoted.as_str())
        } else if let Some(items) = part.name("items") {
            format!("{}{}", &part["class"], ITEM.replace_all(items.as_str(), translate_item))
        } else if &part[0] == "{" {
            r"\{".to_owned()
        } else {
            translate_token(&part[0])
        }
    });
    translated.into_owned()
}

fn translate_item(item: &Captures<'_>) -> String {
    match item.name("low") {
        Some(low) => format!("{}-{}", translate_token(low.as_str()), translate_token(&item["high"])),
        None => translate_token(&item[0]),
    }
}

fn translate_token(token: &str) -> String {
    match token {
        r"\d" => "[0-9]".to_owned(),
        r"\D" => "[^0-9]".to_owned(),
        r"\s" => r"[\t\n\f\r ]".to_owned(),
        r"\S" => r"[^\t\n\f\r ]".to_owned(),
        r"\w" => "[0-9A-Za-z_]".to_owned(),
        r"\W" => "[^0-9A-Za-z_]".to_owned(),
        r"\b" | r"\B" => format!("(?-u:{token})"),
        r"\<" | r"\>" => token[1..].to_owned(),
        // Escape these, because the crate has nested classes and the operators `&&`, `--` and `~~`.
        "[" | "]" | "&" | "-" | "~" => format!(r"\{token}"),
        _ => octal_code(token).map_or_else(|| token.to_owned(), |code| format!(r"\x{{{code:x}}}")),
    }
}

/// Reads an escape such as `\101`. A single digit other than 0 would be a backreference, which Go refuses.
fn octal_code(token: &str) -> Option<u32> {
    let digits = token.strip_prefix('\\').filter(|digits| digits.len() > 1 || *digits == "0")?;
    u32::from_str_radix(digits, 8).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A pattern, a text that it matches in Go, and a text that it does not match.
    const MATCHES: &[(&str, &str, &str)] = &[
        (r"^\w+$", "a_1", "사과"),
        (r"^\W\D\S$", "사٣\u{a0}", "a1 "),
        (r"^\d$", "3", "٣"),
        (r"^\s$", "\t", "\u{b}"),
        (r"a\b", "a사", "ab"),
        (r"a\B", "ab", "a사"),
        (r"^\<a\>$", "<a>", "a"),
        (r"^\Qa.\E+$", "a..", "ab"),
        (r"\Q[a", "[a", "a"),
        (r"^\p{Hangul}\pL\x{41}\x42$", "사éAB", "aéAB"),
        (r"^\101\0[\60-\71]8$", "A\u{0}58", "A058"),
        (r"(?i)^web$", "WEB", "wéb"),
        (r"^{{.+}}$", "{{ a }}", "{a}"),
        (r"^a{2}b{1,}c{1,2}$", "aabcc", "aabccc"),
        (r"^a{,2}b{1x}c{1,2,3}$", "a{,2}b{1x}c{1,2,3}", "abc"),
        (r"^[\w-.]+$", "a-b.c", "a/b"),
        (r"^[\pL-_\p{N}-.]+$", "é-_1.", "/"),
        (r"^[^\W_]$", "a", "_"),
        (r"^[a-c-e-]+$", "b-e", "d"),
        (r"^[\-a-c]+$", "-b", "d"),
        (r"^[+--]+$", "+,-", "."),
        (r"^[--/]+$", "-./", ","),
        (r"^[가-힣\x41-\x43]+$", "사과B", "D"),
        (r"^[[a&&b~~]+$", "[a&b~", "c"),
        (r"^[][:alpha:]-]+$", "a]-", ":"),
        (r"^[^]a]$", "b", "]"),
        (r"^[:/]a[b:]$", "/a:", "/aa"),
    ];

    #[test]
    fn patterns_match_as_in_go() {
        for (pattern, matching, other) in MATCHES {
            let regex = compile(pattern).unwrap();
            assert!(regex.is_match(matching), "{pattern} must match {matching}");
            assert!(!regex.is_match(other), "{pattern} must not match {other}");
        }
    }

    #[test]
    fn invalid_patterns_have_the_reasons_of_go() {
        for (pattern, reason) in [
            ("a(", "missing closing )"),
            ("a)", "unexpected )"),
            ("[a", "missing closing ]"),
            ("[]", "missing closing ]"),
            ("[z-a]", "invalid character class range"),
            ("*a", "missing argument to repetition operator"),
            ("a{2,1}", "invalid repeat count"),
            (r"(a)\1", "invalid escape sequence"),
            (r"\사", "invalid escape sequence"),
            ("(?=a)", "invalid or unsupported Perl syntax"),
        ] {
            let message = compile(pattern).unwrap_err().to_string();
            assert_eq!(message, format!("error parsing regexp: {reason}: `{pattern}`"));
            assert!(!is_valid(pattern), "{pattern}");
        }
    }

    #[test]
    fn a_pattern_has_a_maximum_size() {
        let pattern = "((a{500}){500}){500}";
        assert_eq!(compile(pattern).unwrap_err().reason, "expression too large");
        assert!(is_valid(pattern));
    }
}
