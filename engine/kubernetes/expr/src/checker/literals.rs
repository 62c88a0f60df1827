//! Finds constant arguments that would fail in every evaluation. Counterparts: cel-go's `cel/validator.go`, and the
//! validator in `ext/formatting.go`.

use cel::IdedExpr;
use cel::common::ast::{CallExpr, Expr, LiteralValue};

use super::issues::Issue;
use crate::library::time;

pub(super) fn text(node: &IdedExpr) -> Option<&str> {
    match &node.expr {
        Expr::Literal(LiteralValue::String(text)) => Some(text.inner()),
        _ => None,
    }
}

pub(super) fn check_call(node: &IdedExpr, call: &CallExpr) -> Option<Issue> {
    let (function, argument) = (call.func_name.as_str(), call.args.last()?);
    if let ("format", Expr::List(values)) = (function, &argument.expr) {
        let message = check_format(text(call.target.as_ref()?)?, values.elements.len()).err()?;
        return Some(Issue { id: node.id, message });
    }
    let constant = text(argument)?;
    let is_valid = match function {
        "duration" => time::parse_duration(constant).is_some(),
        "timestamp" => time::parse_timestamp(constant).is_some_and(|value| time::in_range(value).is_ok()),
        "matches" => labkit_go_regex::is_valid(constant),
        _ => true,
    };
    (!is_valid).then(|| Issue { id: argument.id, message: format!("invalid {function} argument") })
}

/// Checks that a format has one known clause for each value.
fn check_format(format: &str, values: usize) -> Result<(), String> {
    let mut clauses = 0;
    for clause in format.replace("%%", "").split('%').skip(1) {
        if clauses == values {
            return Err(format!("index {clauses} out of range"));
        }
        let is_precision = |letter: &char| *letter == '.' || letter.is_ascii_digit();
        match clause.chars().find(|letter| !(clause.starts_with('.') && is_precision(letter))) {
            Some('s' | 'd' | 'f' | 'e' | 'b' | 'x' | 'X' | 'o') => clauses += 1,
            Some(other) => {
                return Err(format!(
                    "could not parse formatting clause: unrecognized formatting clause \"{other}\""
                ));
            }
            None => return Err("unexpected end of string".to_owned()),
        }
    }
    if clauses < values {
        return Err(format!(
            "too many arguments supplied to string.format (expected {clauses}, got {values})"
        ));
    }
    Ok(())
}
