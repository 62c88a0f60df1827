//! A value in a finding. Texts are quoted and escaped, so that a final newline or a space can be seen.

use labkit_notation::document::to_flow_yaml;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{printable, with_lines};

/// The most characters of a value.
const LITERAL_MAX: usize = 160;
/// The most characters of a text before the part that differs, of that part, and after it.
const MARGIN_MAX: usize = 16;
const MARKED_MAX: usize = 20;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", content = "value", rename_all = "camelCase")]
pub enum Datum {
    /// The field or the object does not exist.
    Nothing,
    /// The student has to find the value.
    Hidden,
    Literal(Literal),
    /// A state or a condition, such as `at least 2`.
    Words(Text),
    /// A value as a check has read it. A finished finding has none.
    #[serde(skip)]
    Raw(Value),
}

/// A value in the notation of YAML, on one line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Literal {
    pub text: String,
    /// The start and the end of the part that differs from the other value, in characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mark: Option<[usize; 2]>,
}

impl Datum {
    /// Words that are the same in all languages, such as the name of an object.
    pub fn plain(words: impl ToString) -> Datum {
        Datum::Words(Text::plain(words.to_string()))
    }

    pub fn text(&self) -> Text {
        match self {
            Datum::Nothing | Datum::Raw(Value::Null) => text!("nothing", context = "found or wanted"),
            Datum::Hidden => text!("(for you to find)"),
            Datum::Literal(literal) => Text::plain(&literal.text),
            Datum::Words(words) => words.clone(),
            Datum::Raw(value) => Text::plain(Literal::of(value).text),
        }
    }

    /// Converts a raw value to the form that a report shows.
    fn finished(self) -> Datum {
        match self {
            Datum::Raw(Value::Null) => Datum::Nothing,
            Datum::Raw(value) => Datum::Literal(Literal::of(&value)),
            Datum::Words(words) => Datum::Words(with_lines(&words)),
            finished => finished,
        }
    }
}

impl From<Value> for Datum {
    fn from(value: Value) -> Datum {
        if value.is_null() { Datum::Nothing } else { Datum::Raw(value) }
    }
}

impl From<&str> for Datum {
    fn from(text: &str) -> Datum {
        Datum::Raw(text.into())
    }
}

impl From<usize> for Datum {
    fn from(count: usize) -> Datum {
        Datum::Raw(count.into())
    }
}

impl From<Text> for Datum {
    fn from(words: Text) -> Datum {
        Datum::Words(words)
    }
}

impl<T: Into<Datum>> From<Option<T>> for Datum {
    fn from(datum: Option<T>) -> Datum {
        datum.map_or(Datum::Nothing, Into::into)
    }
}

impl Literal {
    /// Formats a value, and shortens it if it is long.
    pub fn of(value: &Value) -> Literal {
        let text = match value {
            Value::String(text) => format!("\"{}\"", escape(&elide_middle(text))),
            other => {
                let mut room = LITERAL_MAX;
                printable(&to_flow_yaml(&prune(other, &mut room)), LITERAL_MAX, &[])
            }
        };
        Literal { text, mark: None }
    }

    /// The text before the mark, in it, and after it.
    pub fn parts(&self) -> [&str; 3] {
        let offset =
            |count| self.text.char_indices().nth(count).map_or(self.text.len(), |(offset, _)| offset);
        let [start, end] = self.mark.map_or([self.text.len(); 2], |mark| mark.map(offset));
        let end = end.max(start);
        [&self.text[..start], &self.text[start..end], &self.text[end..]]
    }

    /// Marks the part between a prefix and a suffix that the text shares with another one.
    fn between(characters: &[char], same_start: usize, same_end: usize) -> Literal {
        let (before, rest) = characters.split_at(same_start);
        let (marked, after) = rest.split_at(rest.len() - same_end);
        // The room that the suffix does not need is available to the prefix.
        let room = 2 * MARGIN_MAX - after.len().min(MARGIN_MAX);
        let before = format!("\"{}", escape(&elide_start(before, room)));
        let marked = escape(&elide_end(marked, MARKED_MAX));
        let after = escape(&elide_end(after, MARGIN_MAX));
        let start = before.chars().count();
        let end = start + marked.chars().count();
        Literal { text: format!("{before}{marked}{after}\""), mark: (start < end).then_some([start, end]) }
    }
}

/// Formats both values of a fact. If two texts are mostly the same, the part that differs is marked.
pub(super) fn finished(found: Datum, wanted: Option<Datum>) -> (Datum, Option<Datum>) {
    if let (Datum::Raw(Value::String(found)), Some(Datum::Raw(Value::String(wanted)))) = (&found, &wanted)
        && let Some([found, wanted]) = mark_difference(found, wanted)
    {
        return (Datum::Literal(found), Some(Datum::Literal(wanted)));
    }
    (found.finished(), wanted.map(Datum::finished))
}

/// Marks the part in which two texts differ. Returns `None` if they are equal, or have too little in common.
fn mark_difference(found: &str, wanted: &str) -> Option<[Literal; 2]> {
    let found: Vec<char> = found.chars().collect();
    let wanted: Vec<char> = wanted.chars().collect();
    let shorter = found.len().min(wanted.len());
    let same_start = found.iter().zip(&wanted).take_while(|(one, other)| one == other).count();
    let backwards = found.iter().rev().zip(wanted.iter().rev()).take(shorter - same_start);
    let same_end = backwards.take_while(|(one, other)| one == other).count();
    let same = same_start + same_end;
    let is_similar = same > 0 && (2 * same >= shorter || same > MARGIN_MAX);
    if !is_similar || found == wanted {
        return None;
    }
    Some([Literal::between(&found, same_start, same_end), Literal::between(&wanted, same_start, same_end)])
}

fn elide_end(characters: &[char], length_max: usize) -> String {
    // An ellipsis in place of a single letter would save nothing.
    if characters.len() <= length_max + 1 {
        return characters.iter().collect();
    }
    characters[..length_max].iter().chain(&['…']).collect()
}

fn elide_start(characters: &[char], length_max: usize) -> String {
    if characters.len() <= length_max + 1 {
        return characters.iter().collect();
    }
    ['…'].iter().chain(&characters[characters.len() - length_max..]).collect()
}

/// Replaces the middle of a long text with an ellipsis.
fn elide_middle(text: &str) -> String {
    let head = text.char_indices().nth(LITERAL_MAX / 2).map(|(end, _)| end);
    let tail = text.char_indices().nth_back(LITERAL_MAX / 4).map(|(start, _)| start);
    match head.zip(tail) {
        Some((head, tail)) if head < tail => format!("{}…{}", &text[..head], &text[tail..]),
        _ => text.to_owned(),
    }
}

/// Escapes quotes and control characters, as in a Rust literal.
fn escape(text: &str) -> String {
    let quoted = format!("{text:?}");
    quoted[1..quoted.len() - 1].to_owned()
}

/// Keeps only the first values, because formatting all would take long, and the rest would be cut off anyway.
fn prune(value: &Value, room: &mut usize) -> Value {
    let mut next = |item: &Value| {
        *room = room.checked_sub(1)?;
        Some(prune(item, room))
    };
    match value {
        Value::Array(items) => items.iter().map_while(next).collect(),
        Value::Object(fields) => {
            fields.iter().map_while(|(name, field)| Some((elide_middle(name), next(field)?))).collect()
        }
        Value::String(text) => elide_middle(text).into(),
        scalar => scalar.clone(),
    }
}
