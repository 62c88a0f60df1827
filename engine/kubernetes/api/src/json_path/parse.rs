//! Reads the text of a template.

use serde_json::Value;

use super::Step;

pub(super) fn template(mut rest: &str) -> Result<Vec<Vec<Step>>, String> {
    let mut parts = Vec::new();
    while !rest.is_empty() {
        if let Some(inside) = rest.strip_prefix('{') {
            rest = inside;
            parts.push(action(&mut rest)?);
        } else {
            parts.push(vec![Step::Text(take(&mut rest, |letter| letter == '{').into())]);
        }
    }
    Ok(parts)
}

/// Reads the steps of an action and its closing brace.
fn action(rest: &mut &str) -> Result<Vec<Step>, String> {
    let mut steps = Vec::new();
    loop {
        match rest.chars().next() {
            None | Some('\r' | '\n') => return Err("unclosed action".into()),
            Some('}') => {
                *rest = &rest[1..];
                return Ok(steps);
            }
            Some(' ' | '@' | '$') => *rest = &rest[1..],
            Some('.') if rest.starts_with("..") => {
                if matches!(steps.last(), Some(Step::Descendants)) {
                    return Err("invalid multiple recursive descent".into());
                }
                steps.push(Step::Descendants);
                *rest = &rest[2..];
                if rest.starts_with(starts_word) {
                    steps.push(field(rest));
                }
            }
            Some('.') => {
                *rest = &rest[1..];
                steps.push(field(rest));
            }
            Some('[') if rest.starts_with("[?(") => steps.push(filter(rest)?),
            Some('[') => steps.extend(brackets(rest)?),
            Some(mark @ ('"' | '\'')) => steps.push(quoted(rest, mark)?),
            Some('+' | '-' | '0'..='9') => steps.push(number(rest)?),
            Some(letter) if starts_word(letter) => steps.push(match take(rest, ends_name) {
                word @ ("true" | "false") => Step::Constant(Value::Bool(word == "true")),
                word => Step::Word(word.to_owned()),
            }),
            Some(letter) => {
                let shown = if letter.is_control() { String::new() } else { format!(" '{letter}'") };
                return Err(format!("unrecognized character in action: U+{:04X}{shown}", u32::from(letter)));
            }
        }
    }
}

/// Reads a piece of an action, such as one side of a comparison.
fn piece(text: &str) -> Result<Vec<Step>, String> {
    action(&mut format!("{text}}}").as_str())
}

/// Splits off the text before the first character that `ends` accepts.
fn take<'a>(rest: &mut &'a str, ends: impl FnMut(char) -> bool) -> &'a str {
    let text: &'a str = rest;
    let (taken, after) = text.split_at(text.find(ends).unwrap_or(text.len()));
    *rest = after;
    taken
}

fn starts_word(letter: char) -> bool {
    letter == '_' || letter.is_alphanumeric()
}

fn ends_name(letter: char) -> bool {
    " \t\r\n.,[]$@{}".contains(letter)
}

fn field(rest: &mut &str) -> Step {
    let mut is_escaped = false;
    let name = take(rest, |letter| {
        let ends = !is_escaped && ends_name(letter);
        is_escaped = !is_escaped && letter == '\\';
        ends
    });
    if name == "*" { Step::Children } else { Step::Field(name.replace('\\', "")) }
}

fn number(rest: &mut &str) -> Result<Step, String> {
    let mut is_first = true;
    let text = take(rest, |letter| !std::mem::take(&mut is_first) && !matches!(letter, '.' | '0'..='9'));
    let value = text.parse::<i64>().map(Value::from).or_else(|_| text.parse::<f64>().map(Value::from));
    value.map(Step::Constant).map_err(|_| format!("cannot parse number {text}"))
}

fn quoted(rest: &mut &str, mark: char) -> Result<Step, String> {
    *rest = &rest[1..];
    let mut previous = mark;
    let text = take(rest, |letter| {
        let is_escaped = std::mem::replace(&mut previous, letter) == '\\';
        letter == '\n' || (letter == mark && !is_escaped)
    });
    *rest = rest.strip_prefix(mark).ok_or("unterminated quoted string")?;
    let value = unquote(text, mark).map(|text| Step::Text(text.into()));
    value.ok_or_else(|| format!("unquote string {mark}{text}{mark} error invalid syntax"))
}

/// Resolves Go's escape sequences in the text between two quotation marks `mark`.
pub fn unquote(text: &str, mark: char) -> Option<String> {
    let mut bytes = Vec::new();
    let mut rest = text;
    while let Some((plain, escape)) = rest.split_once('\\') {
        bytes.extend_from_slice(plain.as_bytes());
        let code = |digits: std::ops::Range<usize>, radix: u32| {
            escape.get(digits)?.chars().try_fold(0, |code, digit| Some(code * radix + digit.to_digit(radix)?))
        };
        let letter = escape.chars().next()?;
        let (code, length) = match letter {
            'x' => (code(1..3, 16)?, 3),
            '0'..='7' => (code(0..3, 8)?, 3),
            'u' => (code(1..5, 16)?, 5),
            'U' => (code(1..9, 16)?, 9),
            _ if letter == '\\' || letter == mark => (u32::from(letter), letter.len_utf8()),
            // These letters stand for the consecutive control characters from 7 to 13.
            _ => (7 + u32::try_from("abtnvfr".find(letter)?).ok()?, 1),
        };
        match letter {
            'u' | 'U' => bytes.extend_from_slice(char::from_u32(code)?.to_string().as_bytes()),
            _ => bytes.push(u8::try_from(code).ok()?),
        }
        rest = &escape[length..];
    }
    bytes.extend_from_slice(rest.as_bytes());
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

fn brackets(rest: &mut &str) -> Result<Vec<Step>, String> {
    let text = &take(rest, |letter| matches!(letter, ']' | '\n'))[1..];
    *rest = rest.strip_prefix(']').ok_or("unterminated array")?;
    if text.contains(',') {
        let members = text.split(',').map(|member| piece(&format!("[{}]", member.trim_matches(' '))));
        return Ok(vec![Step::Union(members.collect::<Result<_, _>>()?)]);
    }
    match text.strip_prefix('\'').and_then(|text| text.strip_suffix('\'')) {
        // As upstream, dots separate fields even in quotes, unless they are escaped.
        Some(name) if !name.contains('\'') => piece(&format!(".{name}")),
        _ => Ok(vec![slice(if text == "*" { ":" } else { text })?]),
    }
}

fn slice(text: &str) -> Result<Step, String> {
    let bounds: Vec<&str> = text.split(':').collect();
    let is_number =
        |bound: &&str| bound.strip_prefix('-').unwrap_or(bound).bytes().all(|digit| digit.is_ascii_digit());
    if bounds.len() > 3 || !bounds.iter().all(is_number) {
        return Err(format!("invalid array index {text}"));
    }
    let bound = |at: usize| {
        let given = bounds.get(at).filter(|bound| !bound.is_empty());
        given
            .map(|bound| bound.parse::<i64>().map_err(|_| format!("array index {bound} is not a number")))
            .transpose()
    };
    Ok(match bounds.len() {
        1 => Step::Index(bound(0)?.unwrap_or_default()),
        _ => Step::Slice { start: bound(0)?, end: bound(1)?, step: bound(2)? },
    })
}

fn filter(rest: &mut &str) -> Result<Step, String> {
    *rest = &rest["[?(".len()..];
    let (mut quote, mut previous) = (None, '(');
    let text = take(rest, |letter| {
        let is_escaped = std::mem::replace(&mut previous, letter) == '\\';
        match quote {
            None if matches!(letter, '"' | '\'') => quote = Some(letter),
            Some(mark) if mark == letter && !is_escaped => quote = None,
            _ => {}
        }
        letter == '\n' || (letter == ')' && quote.is_none())
    });
    *rest = rest.strip_prefix(')').ok_or("unterminated filter")?;
    *rest = rest.strip_prefix(']').ok_or("unclosed array expect ]")?;

    let is_operator = |letter: char| "!<>=".contains(letter);
    let mut right = text;
    let left = take(&mut right, is_operator);
    let operator = take(&mut right, |letter| !is_operator(letter)).to_owned();
    if left.is_empty() || right.is_empty() {
        return piece(text).map(Step::Having);
    }
    Ok(Step::Where { left: piece(left)?, operator, right: piece(right)? })
}
