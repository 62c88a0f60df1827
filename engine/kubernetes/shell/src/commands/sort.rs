//! `sort`, in the order of the C locale.

use std::cmp::Ordering;

use super::text::read_inputs;
use crate::call::{Call, CommandResult};

/// The options that a key can have for itself.
const MODIFIERS: [&str; 6] = ["V", "b", "f", "h", "n", "r"];

/// A key of `sort -k`: the first and the last field, and the letters of its options.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Key {
    first: usize,
    last: Option<usize>,
    modifiers: String,
}

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let common: String = MODIFIERS.into_iter().filter(|letter| call.has(letter)).collect();
    let mut keys = Vec::new();
    for text in call.options.values("k") {
        match Key::parse(text, &common) {
            Some(key) => keys.push(key),
            None => return call.print_error(format!("bad field specification '{text}'")).await,
        }
    }
    if keys.is_empty() {
        keys.push(Key { first: 1, last: None, modifiers: common });
    }
    let separator = call.options.value("t");
    if let Some(separator) = separator.filter(|text| text.chars().count() != 1) {
        return call.print_error(format!("the separator '{separator}' is not one character")).await;
    }
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    let text = String::from_utf8_lossy(&bytes);
    let mut lines: Vec<&str> = text.split_terminator('\n').collect();
    let compare = |left: &str, right: &str| {
        let mut orders = keys.iter().map(|key| key.compare(left, right, separator));
        orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
    };
    // Lines with equal keys stay in this order.
    if !call.has("s") && !call.has("u") {
        lines.sort_unstable();
        if call.has("r") {
            lines.reverse();
        }
    }
    lines.sort_by(|left, right| compare(left, right));
    if call.has("u") {
        lines.dedup_by(|left, right| compare(left, right).is_eq());
    }
    let sorted: String = lines.iter().flat_map(|line| [*line, "\n"]).collect();
    let Some(name) = call.options.value("o") else { return call.print(sorted).await.map(|()| 0) };
    match call.files().write(&call.path(name), sorted.as_bytes(), false, call.now()) {
        Ok(()) => Ok(0),
        Err(error) => call.print_error(format!("can't open '{name}': {error}")).await,
    }
}

impl Key {
    /// Parses `2`, `2,3` or `2nr,2`. A key without options has the common ones. Positions within fields are refused.
    fn parse(text: &str, common: &str) -> Option<Key> {
        let is_modifier = |letter: &char| MODIFIERS.iter().any(|known| known.contains(*letter));
        let (own, fields): (String, String) = text.chars().partition(is_modifier);
        let number = |part: &str| part.parse::<usize>().ok().filter(|number| *number > 0);
        let (first, last) = match fields.split_once(',') {
            Some((first, last)) => (number(first)?, Some(number(last)?)),
            None => (number(&fields)?, None),
        };
        Some(Key { first, last, modifiers: if own.is_empty() { common.to_owned() } else { own } })
    }

    /// Returns the key of a line. Without a separator, a field includes the blanks before it.
    fn of<'a>(&self, line: &'a str, separator: Option<&str>) -> &'a str {
        let after = |fields: usize| -> Option<usize> {
            let mut at = 0;
            for _ in 0..fields {
                at += match separator {
                    Some(separator) => line[at..].find(separator)? + separator.len(),
                    None => {
                        let blank = line[at..].len() - line[at..].trim_start().len();
                        blank + line[at + blank..].find(char::is_whitespace)?
                    }
                };
            }
            Some(at)
        };
        let Some(start) = after(self.first - 1) else { return "" };
        let end = self.last.and_then(after).map_or(line.len(), |end| end - separator.map_or(0, str::len));
        let key = &line[start..end.max(start)];
        if self.modifiers.contains(['b', 'h', 'n']) { key.trim_start() } else { key }
    }

    fn compare(&self, left: &str, right: &str, separator: Option<&str>) -> Ordering {
        let (left, right) = (self.of(left, separator), self.of(right, separator));
        let has = |letter: char| self.modifiers.contains(letter);
        let order = if has('n') || has('h') {
            let (left, right) = (leading_number(left), leading_number(right));
            let units = if has('h') { left.1.cmp(&right.1) } else { Ordering::Equal };
            units.then(left.0.partial_cmp(&right.0).unwrap_or(Ordering::Equal))
        } else if has('V') {
            version(left).cmp(&version(right))
        } else if has('f') {
            left.to_uppercase().cmp(&right.to_uppercase())
        } else {
            left.cmp(right)
        };
        if has('r') { order.reverse() } else { order }
    }
}

/// Returns the number at the start of a text, and the rank of the unit after it, with the number's sign.
fn leading_number(text: &str) -> (f64, i32) {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let rest = text.strip_prefix('-').unwrap_or(text).trim_start_matches(is_digit);
    let rest = rest.strip_prefix('.').map_or(rest, |rest| rest.trim_start_matches(is_digit));
    let number: f64 = text[..text.len() - rest.len()].parse().unwrap_or_default();
    let units = ["kK", "M", "G", "T", "P", "E"].into_iter().zip(1..);
    let mut units = units.filter(|(unit, _)| number != 0.0 && rest.starts_with(|first| unit.contains(first)));
    let rank = units.next().map_or(0, |(_, rank)| rank);
    (number, if number < 0.0 { -rank } else { rank })
}

/// Splits a version into pairs of a text and a number. Letters sort before other characters.
fn version(mut text: &str) -> Vec<(Vec<(bool, char)>, u128)> {
    let mut parts = Vec::new();
    while !text.is_empty() {
        let (name, rest) =
            text.split_at(text.find(|letter: char| letter.is_ascii_digit()).unwrap_or(text.len()));
        text = rest.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let name = name.chars().map(|letter| (!letter.is_ascii_alphabetic(), letter)).collect();
        parts.push((name, rest[..rest.len() - text.len()].parse().unwrap_or_default()));
    }
    parts
}
