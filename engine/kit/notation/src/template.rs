//! `${...}` templates in texts. They contain variants, which are known before the run, or CEL expressions about the
//! run. `$${` stands for a literal `${`.

use std::collections::BTreeMap;

use labkit_text::{Text, text};
use serde_json::Value;

use crate::diagnostic::Diagnostic;

const ESCAPE: &str = "$${";

/// A part of a text with templates.
#[derive(Debug, Clone, PartialEq)]
pub enum Piece {
    Plain(String),
    /// `$${`
    Escape,
    /// The text between `${` and `}`.
    Expression(String),
}

/// Splits a text into plain parts and templates. Fails if a `${` is not closed.
pub fn pieces(text: &str) -> Result<Vec<Piece>, Text> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some(start) = rest.find("${") {
        let before = &rest[..start];
        let inner = &rest[start + 2..];
        if let Some(before) = before.strip_suffix('$') {
            pieces.extend([Piece::Plain(before.to_owned()), Piece::Escape]);
            rest = inner;
            continue;
        }
        if start > 0 {
            pieces.push(Piece::Plain(before.to_owned()));
        }
        let end = closing_brace(inner).ok_or_else(|| text!("`{text}`: `${{` has no closing `}}`"))?;
        pieces.push(Piece::Expression(inner[..end].trim().to_owned()));
        rest = &inner[end + 1..];
    }
    if !rest.is_empty() {
        pieces.push(Piece::Plain(rest.to_owned()));
    }
    Ok(pieces)
}

/// Index of the `}` that ends a template. Braces in strings and nested braces are skipped.
fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 0;
    let mut quote = None;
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
pub fn expressions(value: &Value, pointer: &str, found: &mut Vec<(String, String)>) {
    match value {
        Value::String(text) => {
            // A text with an unclosed `${` has no templates.
            for piece in pieces(text).unwrap_or_default() {
                if let Piece::Expression(expression) = piece {
                    found.push((pointer.to_owned(), expression));
                }
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                expressions(item, &format!("{pointer}/{index}"), found);
            }
        }
        Value::Object(fields) => {
            for (name, field) in fields {
                expressions(field, &format!("{pointer}/{}", escaped(name)), found);
            }
        }
        _ => {}
    }
}

/// Escapes a key for a JSON pointer.
pub fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

/// Whether a value contains a template.
pub fn contains_template(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains("${"),
        Value::Array(items) => items.iter().any(contains_template),
        Value::Object(fields) => fields.values().any(contains_template),
        _ => false,
    }
}

/// One of the passes that fill in the templates of a text.
///
/// Variants are filled in when a lab starts, and the expressions of a step when it runs. The last pass over a text
/// removes its escapes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pass {
    /// Fills in variants. A second pass follows.
    First,
    /// Fills in the values of expressions.
    Second,
    /// Fills in variants. No pass follows.
    Only,
}

/// Replaces templates that consist of a known name. If the template is the whole string, the result has the type of the
/// value, so numbers stay numbers. Other templates are left unchanged.
pub fn substitute(value: &mut Value, known: &BTreeMap<String, Value>, pass: Pass) {
    match value {
        Value::String(text) if text.contains("${") => {
            // Before a variant, `$$` is not an escape: `$${price}` is an amount in dollars.
            if pass != Pass::Second {
                for (name, variant) in known {
                    *text = text.replace(&format!("{ESCAPE}{name}}}"), &format!("${}", plain_text(variant)));
                }
            }
            // A text with an unclosed `${` has no templates.
            let Ok(pieces) = pieces(text) else { return };
            if let [Piece::Expression(name)] = pieces.as_slice()
                && let Some(replacement) = known.get(name)
            {
                *value = replacement.clone();
                return;
            }
            *text = pieces.iter().map(|piece| filled_piece(piece, known, pass)).collect();
        }
        Value::Array(items) => items.iter_mut().for_each(|item| substitute(item, known, pass)),
        Value::Object(fields) => {
            for (name, field) in fields {
                // The expressions in the sentences of a check are evaluated when it fails.
                let has_second_pass = pass == Pass::Only && name == "says" && field.is_array();
                substitute(field, known, if has_second_pass { Pass::First } else { pass });
            }
        }
        _ => {}
    }
}

/// Returns the text that takes the place of a piece. A template with an unknown name stays a template.
fn filled_piece(piece: &Piece, known: &BTreeMap<String, Value>, pass: Pass) -> String {
    let mut source = match piece {
        Piece::Plain(plain) => return plain.clone(),
        Piece::Escape if pass == Pass::First => return ESCAPE.to_owned(),
        Piece::Escape => return "${".to_owned(),
        Piece::Expression(source) => source.clone(),
    };
    if let Some(value) = known.get(&source) {
        return plain_text(value);
    }
    // An expression can contain variants: `${size(pods) - ${wanted}}`.
    if pass == Pass::First {
        for (variant, value) in known {
            source = source.replace(&format!("${{{variant}}}"), &plain_text(value));
        }
    }
    format!("${{{source}}}")
}

/// Adds the escape as help to the problem of a template, unless the template is clearly meant as an expression.
pub fn with_escape_help(problem: Diagnostic, expression: &str) -> Diagnostic {
    let name = expression.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
    if expression[name.len()..].starts_with(['.', '(']) {
        return problem;
    }
    problem.with_help(text!(
        "for a literal `${{{expression}}}`, such as a shell variable, write `$${{{expression}}}`"
    ))
}

/// Formats a value for use inside a text: strings have no quotes.
pub fn plain_text(value: &Value) -> String {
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
        substitute(&mut value, &known, Pass::First);
        assert_eq!(value, json!({"at": "3s", "replicas": 3, "text": "x-3-${faults.crash.target}"}));
    }

    #[test]
    fn the_sentences_of_a_check_keep_their_expressions_and_escapes() {
        let mut check = json!({"title": "$${X}", "says": ["$${X} ${n} ${size(pods) - ${n}}"]});
        substitute(&mut check, &BTreeMap::from([("n".to_owned(), json!(3))]), Pass::Only);
        assert_eq!(check, json!({"title": "${X}", "says": ["$${X} 3 ${size(pods) - 3}"]}));
    }

    #[test]
    fn an_escape_is_removed_once() {
        let variants = BTreeMap::from([("price".to_owned(), json!(3))]);
        for passes in [&[Pass::Only][..], &[Pass::First, Pass::Second]] {
            let mut value = json!("$${HOME} $${X:-${price}} $$${Y} $${price} $$ $${");
            passes.iter().for_each(|pass| substitute(&mut value, &variants, *pass));
            assert_eq!(value, "${HOME} ${X:-3} $${Y} $3 $$ ${");
        }
    }
}
