//! Splits the source of an expression into parts that can be evaluated and quoted by themselves. The syntax tree cannot
//! do this: it has neither the text of its nodes, nor the macros as they were written.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

/// The outermost operation of an expression.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Shape<'a> {
    Or(Vec<&'a str>),
    And(Vec<&'a str>),
    Not(&'a str),
    /// `range.exists(variable, body)`, or the same with `all`.
    Loop {
        range: &'a str,
        variable: &'a str,
        body: &'a str,
    },
    Other(&'a str),
}

pub(super) fn shape(source: &str) -> Shape<'_> {
    let source = source.trim();
    let outer = outline(source);
    let is_operand = outer
        .trim_start_matches('!')
        .chars()
        .all(|letter| letter.is_alphanumeric() || "_.?()[]".contains(letter));
    let is_conditional = outer.replace(".?", "").contains('?');
    let call = outer.strip_suffix(')').and_then(|rest| rest.trim_end_matches('_').strip_suffix('('));
    if is_conditional {
        Shape::Other(source)
    } else if outer.contains("||") {
        Shape::Or(split(source, "||"))
    } else if outer.contains("&&") {
        Shape::And(split(source, "&&"))
    } else if let Some(operand) = source.strip_prefix('!').filter(|_| is_operand) {
        Shape::Not(operand)
    } else if let Some(callee) = call.filter(|_| is_operand) {
        let arguments = &source[callee.len() + 1..source.len() - 1];
        let range = callee.strip_suffix(".exists").or(callee.strip_suffix(".all"));
        match (range, split(arguments, ",").as_slice()) {
            (Some(range), &[variable, body]) => Shape::Loop { range: &source[..range.len()], variable, body },
            _ if callee.is_empty() => shape(arguments),
            _ => Shape::Other(source),
        }
    } else {
        Shape::Other(source)
    }
}

/// Returns the left operand of a comparison.
pub(super) fn left_operand(source: &str) -> Option<&str> {
    outline(source).find(['=', '!', '<', '>']).map(|end| source[..end].trim())
}

/// Returns the paths in an expression, each as its first name and its fields or indexes: `pod.spec.containers[0].image`.
/// A method, as in `pods.size()`, is not part of a path.
pub(super) fn paths(source: &str) -> Vec<(&str, Vec<Value>)> {
    const KEY: &str = r#"\.\??([[:word:]]+)(\(?)|\[\??(?:([0-9]+)|'([^']*)'|"([^"]*)")\]"#;
    static KEYS: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(&format!("^(?:{KEY})")).expect("the pattern is valid"));
    static NAMES: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r#"'[^']*'|"[^"]*"|[.?]?[[:word:]]+"#).expect("the pattern is valid"));
    let path = |name: regex::Match<'_>| {
        let (mut keys, mut rest) = (Vec::new(), &source[name.end()..]);
        while let Some(key) = KEYS.captures(rest).filter(|key| key.get(2).is_none_or(|call| call.is_empty()))
        {
            let index = key.get(3).and_then(|index| index.as_str().parse::<usize>().ok());
            let field = key.get(1).or(key.get(4)).or(key.get(5)).map(|field| field.as_str());
            keys.push(index.map_or_else(|| Value::from(field), Value::from));
            rest = &rest[key[0].len()..];
        }
        (&source[name.range()], keys)
    };
    NAMES.find_iter(source).filter(|name| name.as_str().starts_with(char::is_alphabetic)).map(path).collect()
}

/// Splits at a separator that is neither in brackets nor in a string.
fn split<'a>(source: &'a str, separator: &str) -> Vec<&'a str> {
    let mut start = 0;
    let part = |part: &str| {
        let own = &source[start..start + part.len()];
        start += part.len() + separator.len();
        own.trim()
    };
    outline(source).split(separator).map(part).collect()
}

/// Replaces each byte in brackets and in strings by `_`: `f(a, b) == 'x'` becomes `f(____) == '_'`.
fn outline(source: &str) -> String {
    let (mut depth, mut quote, mut is_escaped) = (0_usize, None, false);
    let mut outline = String::new();
    for letter in source.chars() {
        let was_inside = depth > 0 || quote.is_some();
        match (quote, letter) {
            (Some(open), _) if letter == open && !is_escaped => quote = None,
            (Some(_), _) => {}
            (None, '\'' | '"') => quote = Some(letter),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth = depth.saturating_sub(1),
            (None, _) => {}
        }
        is_escaped = letter == '\\' && !is_escaped;
        if was_inside && (depth > 0 || quote.is_some()) {
            outline.extend(std::iter::repeat_n('_', letter.len_utf8()));
        } else {
            outline.push(letter);
        }
    }
    outline
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_outermost_operation_is_found() {
        assert_eq!(
            shape("a && (b || c) && d == '&& 가\\''"),
            Shape::And(vec!["a", "(b || c)", "d == '&& 가\\''"])
        );
        assert_eq!(shape("((a && b || c))"), Shape::Or(vec!["a && b", "c"]));
        assert_eq!(shape("!has(a.b)"), Shape::Not("has(a.b)"));
        assert_eq!(
            shape("a.filter(b, b).exists(c, f(c, 1))"),
            Shape::Loop { range: "a.filter(b, b)", variable: "c", body: "f(c, 1)" }
        );
        for other in
            ["!a == b", "a && b ? c : d", "(a) == (b)", "a.all(k, v, k)", "x == a.all(b, b)", "a_(b)"]
        {
            assert_eq!(shape(other), Shape::Other(other));
        }
    }
}
