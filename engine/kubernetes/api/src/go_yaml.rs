//! Writes YAML with the bytes that `sigs.k8s.io/yaml` produces: its order of keys, choice of quotes, and line folding.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::{Number, Value};

use crate::yaml_scalar;

/// A line is folded at the first space after this column.
const WIDTH: usize = 80;
/// Maximum length in bytes of a key that is written without `?`.
const SIMPLE_KEY_MAX: usize = 128;
const SPECIAL_WORDS: &str = "~ null Null NULL true True TRUE false False FALSE .nan .NaN .NAN .inf .Inf .INF \
    +.inf +.Inf +.INF -.inf -.Inf -.INF";

/// Dates, times, and numbers in base 60.
static TIME: LazyLock<Regex> = LazyLock::new(|| {
    let clock = "[0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}([.,][0-9]+)?";
    let date =
        format!("[0-9]{{4}}-[0-9]{{1,2}}-[0-9]{{1,2}}([Tt]{clock}(Z|[-+][0-9]{{2}}:[0-9]{{2}})| {clock})?");
    Regex::new(&format!(r"^({date}|[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?)$"))
        .expect("the pattern is valid")
});

/// Returns one document without `---`.
pub fn yaml(value: &Value) -> String {
    let mut writer = Writer::default();
    writer.value(value, 0);
    writer.start_line(0);
    writer.text
}

#[derive(Default)]
struct Writer {
    text: String,
    column: usize,
}

impl Writer {
    fn push(&mut self, c: char) {
        self.text.push(c);
        self.column = if c == '\n' { 0 } else { self.column + 1 };
    }

    fn write(&mut self, text: &str) {
        text.chars().for_each(|c| self.push(c));
    }

    fn start_line(&mut self, indent: usize) {
        if self.column > 0 {
            self.push('\n');
        }
        self.write(&" ".repeat(indent));
    }

    /// Writes a value at the current position. Its further lines have the given indentation.
    fn value(&mut self, value: &Value, indent: usize) {
        match value {
            Value::Object(fields) if !fields.is_empty() => {
                let mut fields: Vec<_> = fields.iter().collect();
                fields.sort_by_cached_key(|(key, _)| natural_order(key));
                for (index, (key, value)) in fields.into_iter().enumerate() {
                    if index > 0 {
                        self.start_line(indent);
                    }
                    self.field(key, value, indent);
                }
            }
            Value::Array(items) if !items.is_empty() => {
                for (index, item) in items.iter().enumerate() {
                    if index > 0 {
                        self.start_line(indent);
                    }
                    self.write("- ");
                    self.value(item, indent + 2);
                }
            }
            Value::String(text) => self.string(text, Some(indent.max(2))),
            Value::Number(number) => self.write(&go_number(number)),
            other => self.write(&other.to_string()),
        }
    }

    fn field(&mut self, key: &str, value: &Value, indent: usize) {
        if key.len() > SIMPLE_KEY_MAX || key.contains('\n') {
            self.write("? ");
            self.string(key, Some(indent + 2));
            self.start_line(indent);
            self.write(": ");
            return self.value(value, indent + 2);
        }
        self.string(key, None);
        self.push(':');
        let inner = if value.is_array() { indent } else { indent + 2 };
        match value {
            Value::Object(fields) if !fields.is_empty() => self.start_line(inner),
            Value::Array(items) if !items.is_empty() => self.start_line(inner),
            _ => self.push(' '),
        }
        self.value(value, inner);
    }

    /// Without an indentation, the string stays on one line.
    fn string(&mut self, text: &str, indent: Option<usize>) {
        let needs_escapes = text.chars().any(|c| c != '\n' && !is_printable(c)) || text.contains(" \n");
        match indent {
            Some(indent) if text.contains('\n') && !needs_escapes && !text.ends_with(' ') => {
                self.literal(text, indent);
            }
            _ if needs_escapes || text.contains('\n') || has_other_type(text) => {
                self.folded(text, "\"", indent)
            }
            _ if has_indicator(text) => self.folded(text, "'", indent),
            _ => self.folded(text, "", indent),
        }
    }

    fn literal(&mut self, text: &str, indent: usize) {
        self.write(if text.starts_with([' ', '\n']) { "|2" } else { "|" });
        match text.strip_suffix('\n') {
            None => self.push('-'),
            Some(rest) if rest.is_empty() || rest.ends_with('\n') => self.push('+'),
            Some(_) => {}
        }
        self.push('\n');
        for line in text.split_inclusive('\n') {
            self.start_line(if line == "\n" { 0 } else { indent });
            self.write(line);
        }
    }

    fn folded(&mut self, text: &str, quote: &str, indent: Option<usize>) {
        self.write(quote);
        for (at, c) in text.char_indices() {
            let (before, after) = (&text[..at], &text[at + c.len_utf8()..]);
            let can_fold = c == ' '
                && self.column > WIDTH
                && !(before.is_empty() || after.is_empty() || before.ends_with(' '))
                && (quote == "\"" || !after.starts_with(' '));
            match indent {
                Some(indent) if can_fold => {
                    self.start_line(indent);
                    self.write(if after.starts_with(' ') { "\\" } else { "" });
                }
                _ if quote == "'" && c == '\'' => self.write("''"),
                _ if quote == "\"" && (!is_printable(c) || c == '"' || c == '\\') => self.write(&escape(c)),
                _ => self.push(c),
            }
        }
        self.write(quote);
    }
}

fn is_printable(c: char) -> bool {
    matches!(c, ' '..='~' | '\u{a0}'..='\u{fffd}') && !matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}')
}

fn escape(c: char) -> String {
    let named =
        "\0\x07\x08\t\n\x0b\x0c\r\x1b\"\\\u{85}\u{2028}\u{2029}".chars().zip("0abtnvfre\"\\NLP".chars());
    match (named.into_iter().find(|(special, _)| *special == c), u32::from(c)) {
        (Some((_, letter)), _) => format!("\\{letter}"),
        (None, code @ ..=0xff) => format!("\\x{code:02X}"),
        (None, code @ ..=0xffff) => format!("\\u{code:04X}"),
        (None, code) => format!("\\U{code:08X}"),
    }
}

/// Whether a parser would read the text as something other than a string if it had no quotes.
fn has_other_type(text: &str) -> bool {
    let may_be_time =
        text.starts_with(|c: char| c.is_ascii_digit() || "+-".contains(c)) && text.contains([':', '-']);
    text.is_empty()
        || (text.len() <= 5 && SPECIAL_WORDS.split(' ').any(|word| word == text))
        || yaml_scalar::resolve(text).is_some()
        || (may_be_time && TIME.is_match(text))
}

/// Whether a part of the text has a meaning in YAML's syntax.
fn has_indicator(text: &str) -> bool {
    text.starts_with(|c| " #,[]{}&*!|>'\"%@`".contains(c))
        || ["- ", "? ", "---", "..."].iter().any(|start| text.starts_with(start))
        || ["-", "?"].contains(&text)
        || text.ends_with([' ', ':'])
        || text.contains(": ")
        || text.contains(" #")
}

/// Formats a number like Go's `%g`, unless it is an integer.
fn go_number(number: &Number) -> String {
    let Some(float) = number.as_f64().filter(|_| number.is_f64()) else { return number.to_string() };
    let scientific = format!("{float:e}");
    let (digits, exponent) = scientific.split_once('e').unwrap_or_default();
    match exponent.parse::<i32>() {
        Ok(exponent) if !(-4..6).contains(&exponent) && (float.fract() != 0.0 || exponent > 18) => {
            format!("{digits}e{exponent:+03}")
        }
        _ => float.to_string(),
    }
}

/// A part of a key. Punctuation sorts before numbers, which are compared by value, and those sort before letters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Other(char),
    Number { value: u128, digits: usize },
    Letter(char),
}

fn natural_order(key: &str) -> Vec<Part> {
    let mut parts = Vec::new();
    for c in key.chars() {
        match (c.to_digit(10).map(u128::from), parts.last_mut()) {
            (Some(digit), Some(Part::Number { value, digits })) => {
                (*value, *digits) = (value.saturating_mul(10).saturating_add(digit), *digits + 1);
            }
            (Some(value), _) => parts.push(Part::Number { value, digits: 1 }),
            (None, _) => parts.push(if c.is_alphabetic() { Part::Letter(c) } else { Part::Other(c) }),
        }
    }
    parts
}
