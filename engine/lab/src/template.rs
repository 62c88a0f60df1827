//! `${...}` templates in texts. They contain variants, which are known before the run, or CEL expressions about the
//! run.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::text::{Text, text};

/// A part of a text with templates.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Piece {
    Plain(String),
    /// The text between `${` and `}`.
    Expression(String),
}

/// Splits a text into plain parts and templates. Fails if a `${` is not closed.
pub(crate) fn pieces(text: &str) -> Result<Vec<Piece>, Text> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some(start) = rest.find("${") {
        if start > 0 {
            pieces.push(Piece::Plain(rest[..start].to_owned()));
        }
        let inner = &rest[start + 2..];
        let end = closing(inner).ok_or_else(|| {
            text!("`{text}`: `${{` has no closing `}}`", "`{text}`: `${{`를 닫는 `}}`가 없습니다")
        })?;
        pieces.push(Piece::Expression(inner[..end].trim().to_owned()));
        rest = &inner[end + 1..];
    }
    if !rest.is_empty() {
        pieces.push(Piece::Plain(rest.to_owned()));
    }
    Ok(pieces)
}

/// Index of the `}` that ends a template. Braces in strings and nested braces are skipped.
fn closing(text: &str) -> Option<usize> {
    let (mut depth, mut quote) = (0, None);
    for (index, c) in text.char_indices() {
        match (quote, c) {
            (Some(open), c) if c == open => quote = None,
            (Some(_), _) => {}
            (None, '\'' | '"') => quote = Some(c),
            (None, '{') => depth += 1,
            (None, '}') if depth == 0 => return Some(index),
            (None, '}') => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Collects the expressions of all strings in a value, each with the JSON pointer of its string.
pub(crate) fn expressions(value: &Value, pointer: &str, found: &mut Vec<(String, String)>) {
    match value {
        Value::String(text) => {
            for piece in pieces(text).unwrap_or_default() {
                if let Piece::Expression(expression) = piece {
                    found.push((pointer.to_owned(), expression));
                }
            }
        }
        Value::Array(items) => {
            items
                .iter()
                .enumerate()
                .for_each(|(index, item)| expressions(item, &format!("{pointer}/{index}"), found));
        }
        Value::Object(fields) => fields.iter().for_each(|(name, field)| {
            expressions(field, &format!("{pointer}/{}", escaped(name)), found);
        }),
        _ => {}
    }
}

/// Escapes a key for a JSON pointer.
pub(crate) fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

/// Whether a value contains a template.
pub(crate) fn contains_template(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains("${"),
        Value::Array(items) => items.iter().any(contains_template),
        Value::Object(fields) => fields.values().any(contains_template),
        _ => false,
    }
}

/// Replaces templates that consist of a known name. If the template is the whole string, the result has the type of the
/// value, so numbers stay numbers. Other templates are left unchanged.
pub(crate) fn substitute(value: &mut Value, known: &BTreeMap<String, Value>) {
    match value {
        Value::String(text) if text.contains("${") => {
            let Ok(pieces) = pieces(text) else { return };
            if let [Piece::Expression(name)] = pieces.as_slice()
                && let Some(known) = known.get(name)
            {
                *value = known.clone();
                return;
            }
            *text = pieces
                .iter()
                .map(|piece| match piece {
                    Piece::Plain(plain) => plain.clone(),
                    Piece::Expression(name) => match known.get(name) {
                        Some(known) => plain_text(known),
                        None => format!("${{{name}}}"),
                    },
                })
                .collect();
        }
        Value::Array(items) => items.iter_mut().for_each(|item| substitute(item, known)),
        Value::Object(fields) => fields.values_mut().for_each(|field| substitute(field, known)),
        _ => {}
    }
}

/// Formats a value for use inside a text: strings have no quotes.
pub(crate) fn plain_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn nested_braces_and_quotes_do_not_end_a_template() {
        let expression = |text: &str| Piece::Expression(text.to_owned());
        assert_eq!(
            pieces("a${x}b").unwrap(),
            [Piece::Plain("a".into()), expression("x"), Piece::Plain("b".into())]
        );
        assert_eq!(pieces("${ {'}': 1}['}'] }").unwrap(), [expression("{'}': 1}['}']")]);
        assert!(pieces("${x").is_err());
    }

    #[test]
    fn only_known_names_are_replaced() {
        let known = BTreeMap::from([("killAt".to_owned(), json!("3s")), ("n".to_owned(), json!(3))]);
        let mut value =
            json!({"at": "${killAt}", "replicas": "${n}", "text": "x-${n}-${faults.crash.target}"});
        substitute(&mut value, &known);
        assert_eq!(value, json!({"at": "3s", "replicas": 3, "text": "x-3-${faults.crash.target}"}));
    }
}
