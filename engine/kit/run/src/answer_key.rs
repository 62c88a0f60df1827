//! Decides whether two answers are the same, apart from how they were typed.

use labkit_notation::template::plain_text;
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;

/// Quotation marks and parentheses that are removed from both ends.
const QUOTES: [(char, char); 8] =
    [('"', '"'), ('\'', '\''), ('`', '`'), ('“', '”'), ('‘', '’'), ('「', '」'), ('«', '»'), ('(', ')')];

/// Normalizes a text for comparison: Unicode NFKC, lower case, single spaces, without surrounding quotes or a final
/// full stop. A text that consists only of such characters is not emptied.
pub fn normalized(text: &str) -> String {
    let text: String = text.nfkc().filter(|c| !matches!(c, '\u{200b}' | '\u{2060}' | '\u{feff}')).collect();
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    // Students may copy an entry of a YAML list together with its dash.
    let mut bare = text.strip_prefix("- ").unwrap_or(&text);
    loop {
        let inner = QUOTES.iter().find_map(|(open, close)| bare.strip_prefix(*open)?.strip_suffix(*close));
        let inner = inner.or_else(|| bare.strip_suffix(['.', '。'])).map(str::trim);
        match inner {
            Some(inner) if !inner.is_empty() => bare = inner,
            _ => return bare.to_owned(),
        }
    }
}

/// An answer as the log of tries has it.
pub fn answer_key(answer: &Value) -> String {
    normalized(&plain_text(answer))
}
