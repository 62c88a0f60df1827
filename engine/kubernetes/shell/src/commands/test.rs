//! `test`, `[` and `[[`.

use super::lookup::program;
use super::{Invocation, regular_expression};
use crate::call::{Call, CommandResult};
use crate::credentials::{EXECUTE, READ, WRITE};
use crate::files::Content;
use crate::shell::array;
use crate::syntax::{MATCHES, MATCHES_NOT};
use crate::words::matches;

/// Maximum length of an expression, which is evaluated recursively.
const WORDS_MAX: usize = 200;

/// Runs `[[`, which keeps the groups of the last regular expression in `BASH_REMATCH`.
pub(super) async fn run_extended(call: &mut Invocation<'_>) -> CommandResult {
    if let Some([text, _, pattern]) = call.words.windows(3).rfind(|words| words[1] == "=~") {
        let found =
            regular_expression::compile(pattern, true, false).and_then(|own| own.captures(text.as_bytes()));
        let groups = found
            .iter()
            .flat_map(|found| found.iter())
            .map(|group| group.map_or(&[][..], |own| own.as_bytes()));
        let groups = array(groups.map(|group| String::from_utf8_lossy(group).into_owned()));
        if let Err(message) = call.shell.assign("BASH_REMATCH", groups) {
            return call.print_error(message).await;
        }
    }
    run(&Call::new(call.words, call.io.clone(), &call.shell.context)).await
}

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut words: Vec<&str> = call.arguments().iter().map(String::as_str).collect();
    let closing = match call.name() {
        "[" => Some("]"),
        "[[" => Some("]]"),
        _ => None,
    };
    if let Some(closing) = closing
        && words.pop() != Some(closing)
    {
        call.print_error(format!("missing {closing}")).await?;
        return Ok(2);
    }
    let result =
        if words.len() > WORDS_MAX { Err("too many arguments".to_owned()) } else { evaluate(call, &words) };
    match result {
        Ok(holds) => Ok(i32::from(!holds)),
        Err(message) => {
            call.print_error(message).await?;
            Ok(2)
        }
    }
}

/// Evaluates an expression. `-a` binds more tightly than `-o`.
fn evaluate(call: &Call<'_>, words: &[&str]) -> Result<bool, String> {
    if words.len() > 3 {
        for joint in ["-o", "-a"] {
            if let Some(at) = words.iter().position(|word| *word == joint) {
                let (left, right) = (evaluate(call, &words[..at])?, evaluate(call, &words[at + 1..])?);
                return Ok(if joint == "-o" { left || right } else { left && right });
            }
        }
    }
    match words {
        [] => Ok(false),
        ["!", rest @ ..] if !rest.is_empty() => evaluate(call, rest).map(|holds| !holds),
        [word] => Ok(!word.is_empty()),
        [operator, word] => unary(call, operator, word),
        [left, operator, right] => binary(left, operator, right),
        _ => Err(format!("{}: unknown operand", words[0])),
    }
}

fn unary(call: &Call<'_>, operator: &str, word: &str) -> Result<bool, String> {
    let path = call.path(word);
    let node = || call.files().node(&path);
    let is_link =
        || matches!(call.files().node_itself(&path).map(|node| node.content), Some(Content::Link(_)));
    let is_program = || program(call.context, &path).is_some();
    Ok(match operator {
        "-z" => word.is_empty(),
        "-n" => !word.is_empty(),
        "-e" | "-r" | "-w" | "-d" | "-s" | "-x" if word.is_empty() => false,
        "-e" => node().is_some() || is_program(),
        "-r" => call.files().require(&path, READ).is_ok() || is_program(),
        "-w" => call.files().require(if is_program() { "/bin" } else { &path }, WRITE).is_ok(),
        "-f" => call.files().is_directory(&path) == Some(false) || is_program(),
        "-d" => call.files().is_directory(&path) == Some(true),
        "-s" => node().is_some_and(|node| node.size() > 0),
        "-x" => call.files().require(&path, EXECUTE).is_ok() || is_program(),
        "-t" => call.context.is_terminal,
        "-L" | "-h" => is_link(),
        _ => return Err(format!("{operator}: unknown operand")),
    })
}

fn binary(left: &str, operator: &str, right: &str) -> Result<bool, String> {
    let number = |text: &str| text.trim().parse::<i64>().map_err(|_| format!("{text}: bad number"));
    let compare = |holds: fn(i64, i64) -> bool| Ok(holds(number(left)?, number(right)?));
    match operator {
        "=" | "==" => Ok(left == right),
        "!=" => Ok(left != right),
        MATCHES => Ok(matches(right, left)),
        MATCHES_NOT => Ok(!matches(right, left)),
        "=~" => match regular_expression::compile(right, true, false) {
            Some(pattern) => Ok(pattern.is_match(left.as_bytes())),
            None => Err(format!("{right}: bad regular expression")),
        },
        "<" => Ok(left < right),
        ">" => Ok(left > right),
        "-eq" => compare(|left, right| left == right),
        "-ne" => compare(|left, right| left != right),
        "-lt" => compare(|left, right| left < right),
        "-le" => compare(|left, right| left <= right),
        "-gt" => compare(|left, right| left > right),
        "-ge" => compare(|left, right| left >= right),
        _ => Err(format!("{operator}: unknown operand")),
    }
}
