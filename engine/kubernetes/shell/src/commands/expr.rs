//! `expr`: arithmetic, comparisons and pattern matching. Each operand and operator is a separate argument.

use super::regular_expression::compile;
use crate::call::{Call, CommandResult};

/// Maximum length of an expression, which is evaluated recursively.
const WORDS_MAX: usize = 200;

/// Operators, from those that bind least to those that bind most.
const LEVELS: [&[&str]; 6] =
    [&["|"], &["&"], &["<", "<=", "=", "==", "!=", ">=", ">"], &["+", "-"], &["*", "/", "%"], &[":"]];

/// Prints the value. Returns 1 if it is empty or 0, and 2 for an invalid expression.
pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    match evaluate(call.arguments()) {
        Ok(value) => {
            call.print(format!("{value}\n")).await?;
            Ok(i32::from(is_null(&value)))
        }
        Err(message) => {
            call.print_error(message).await?;
            Ok(2)
        }
    }
}

fn evaluate(words: &[String]) -> Result<String, &'static str> {
    if words.len() > WORDS_MAX {
        return Err("too many arguments");
    }
    let mut rest = words;
    let value = operation(&mut rest, &LEVELS)?;
    if rest.is_empty() { Ok(value) } else { Err("syntax error") }
}

fn is_null(value: &str) -> bool {
    value.is_empty() || value == "0"
}

/// Evaluates a chain of the operators in `levels[0]`. Their operands may use the remaining levels.
fn operation(words: &mut &[String], levels: &[&[&str]]) -> Result<String, &'static str> {
    let Some((operators, tighter)) = levels.split_first() else { return operand(words) };
    let mut left = operation(words, tighter)?;
    while let Some((operator, rest)) =
        words.split_first().filter(|(word, _)| operators.contains(&word.as_str()))
    {
        *words = rest;
        let right = operation(words, tighter)?;
        left = apply(operator, left, right)?;
    }
    Ok(left)
}

fn operand(words: &mut &[String]) -> Result<String, &'static str> {
    let mut next = || {
        let (word, rest) = words.split_first().ok_or("syntax error")?;
        *words = rest;
        Ok::<_, &'static str>(word.clone())
    };
    let word = next()?;
    match word.as_str() {
        "(" => {
            let value = operation(words, &LEVELS)?;
            let closing = words.split_first().filter(|(word, _)| *word == ")");
            *words = closing.ok_or("syntax error")?.1;
            Ok(value)
        }
        "length" => Ok(next()?.chars().count().to_string()),
        "match" => matched(&next()?, &next()?),
        "index" => {
            let (text, letters) = (next()?, next()?);
            Ok(text.chars().position(|letter| letters.contains(letter)).map_or(0, |at| at + 1).to_string())
        }
        "substr" => {
            let (text, from, length) = (next()?, number(&next()?)?, number(&next()?)?);
            let (Ok(from), Ok(length)) = (usize::try_from(from - 1), usize::try_from(length)) else {
                return Ok(String::new());
            };
            Ok(text.chars().skip(from).take(length).collect())
        }
        ")" => Err("syntax error"),
        _ => Ok(word),
    }
}

fn number(text: &str) -> Result<i64, &'static str> {
    text.parse().map_err(|_| "non-numeric argument")
}

fn apply(operator: &str, left: String, right: String) -> Result<String, &'static str> {
    let calculate = |result: fn(i64, i64) -> Option<i64>| {
        let value = result(number(&left)?, number(&right)?);
        value.map(|value| value.to_string()).ok_or("number out of range")
    };
    match operator {
        "|" => Ok(if is_null(&left) { right } else { left }),
        "&" => Ok(if is_null(&left) || is_null(&right) { "0".to_owned() } else { left }),
        ":" => matched(&left, &right),
        "+" => calculate(i64::checked_add),
        "-" => calculate(i64::checked_sub),
        "*" => calculate(i64::checked_mul),
        "/" | "%" if number(&right)? == 0 => Err("division by zero"),
        "/" => calculate(i64::checked_div),
        "%" => calculate(i64::checked_rem),
        _ => {
            // Two numbers are compared as such, everything else as text.
            let order = match (number(&left), number(&right)) {
                (Ok(left), Ok(right)) => left.cmp(&right),
                _ => left.cmp(&right),
            };
            let holds = match operator {
                "<" => order.is_lt(),
                "<=" => order.is_le(),
                "!=" => order.is_ne(),
                ">=" => order.is_ge(),
                ">" => order.is_gt(),
                _ => order.is_eq(),
            };
            Ok(i32::from(holds).to_string())
        }
    }
}

/// Matches a basic regular expression at the start of a text. Returns its first group, or the length of the match.
fn matched(text: &str, pattern: &str) -> Result<String, &'static str> {
    let regex = compile(&format!("^{pattern}"), false, false).ok_or("invalid regular expression")?;
    let found = regex.captures(text.as_bytes());
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if regex.captures_len() > 1 {
        return Ok(found
            .and_then(|groups| groups.get(1))
            .map_or_else(String::new, |group| text(group.as_bytes())));
    }
    Ok(found.map_or(0, |groups| text(&groups[0]).chars().count()).to_string())
}
