//! Commands that change the variables, parameters and options of the shell.

use std::time::Duration;

use labkit_gaps::Gap;

use super::Invocation;
use crate::shell::{Flow, Shell, array};
use crate::words::next_field;

pub(super) async fn run(name: &str, call: &mut Invocation<'_>) -> Flow {
    let done = match name {
        "export" => export(call).await,
        "local" => local(call),
        "read" => return Flow::Next(read(call).await),
        "set" => set(call).await,
        "shift" => shift(call),
        _ if call.operands().iter().any(|name| name.contains('[')) => {
            call.shell.print_error(&Gap::feature("unset NAME[INDEX]").message(), &call.io).await;
            return Flow::Next(2);
        }
        // unset
        _ => {
            for name in call.options.operands.clone() {
                if call.has("f") {
                    call.shell.functions.remove(&name);
                } else {
                    call.shell.unset(&name);
                }
            }
            Ok(())
        }
    };
    match done {
        Ok(()) => Flow::Next(0),
        Err(message) => {
            let _ = call.io.stderr.write(format!("{}: {message}\n", call.shell.name())).await;
            Flow::Next(if name == "local" { 1 } else { 2 })
        }
    }
}

async fn export(call: &mut Invocation<'_>) -> Result<(), String> {
    if call.operands().is_empty() {
        let all = &call.shell.context.environment;
        let lines: String = all.iter().map(|(name, value)| format!("export {name}='{value}'\n")).collect();
        let _ = call.print(lines).await;
    }
    for word in call.options.operands.clone() {
        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value.to_owned())),
            None => (word.as_str(), None),
        };
        check_name(name)?;
        if call.has("n") {
            let value = value.or_else(|| call.shell.value(name)).unwrap_or_default();
            call.shell.unset(name);
            call.shell.assign(name, value)?;
        } else {
            call.shell.export(name, value);
        }
    }
    Ok(())
}

fn check_name(name: &str) -> Result<(), String> {
    let is_valid = name.starts_with(|letter: char| letter.is_ascii_alphabetic() || letter == '_')
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
    if is_valid { Ok(()) } else { Err(format!("{name}: bad variable name")) }
}

fn local(call: &mut Invocation<'_>) -> Result<(), String> {
    if !call.shell.has_scope() {
        return Err("local: not in a function".to_owned());
    }
    for word in call.line.arguments().iter().filter(|word| *word != "-a") {
        declare(call.shell, word, true)?;
    }
    Ok(())
}

/// Declares `NAME` or `NAME=VALUE`. Returns the name.
pub(super) fn declare<'a>(shell: &mut Shell, word: &'a str, is_local: bool) -> Result<&'a str, String> {
    let (name, value) = match word.split_once('=') {
        Some((name, value)) => (name, value.to_owned()),
        // A local variable of bash starts empty, and one of ash with the value that it hides.
        None if shell.is_bash && is_local && shell.has_scope() => (word, String::new()),
        None => (word, shell.stored(word).cloned().unwrap_or_default()),
    };
    check_name(name)?;
    if is_local { shell.assign_local(name, value) } else { shell.assign(name, value) }.map(|()| name)
}

/// Runs `read [-r] [-a ARRAY] [-p PROMPT] [-t SECONDS] [NAME]...`.
async fn read(call: &mut Invocation<'_>) -> i32 {
    if let Some(prompt) = call.options.value("p") {
        let _ = call.io.stderr.write(prompt).await;
    }
    let timeout = call.options.value("t").map(|seconds| seconds.parse::<f64>());
    let line = match timeout {
        None => call.io.stdin.read_line().await,
        Some(seconds) => {
            let timeout = seconds.ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
            tokio::time::timeout(timeout.unwrap_or_default(), call.io.stdin.read_line()).await.unwrap_or(None)
        }
    };
    let is_end = line.is_none();
    let mut line = line.unwrap_or_default();
    if !call.has("r") {
        line = without_backslashes(&line);
    }
    let names = match call.operands() {
        [] => vec!["REPLY".to_owned()],
        names => names.to_vec(),
    };
    let separators = call.shell.separators();
    let is_blank = |letter: char| letter.is_whitespace() && separators.contains(letter);
    let mut rest = line.trim_matches(is_blank);
    let array_name = call.options.value("a").map(str::to_owned);
    let mut values = Vec::new();
    while !rest.is_empty() {
        let (value, after, _) = next_field(rest, &separators);
        let is_last = array_name.is_none() && values.len() + 1 == names.len();
        values.push((if is_last { rest } else { value }).to_owned());
        rest = if is_last { "" } else { after };
    }
    let assignments: Vec<(String, String)> = match array_name {
        Some(name) => vec![(name, array(values))],
        None => names.into_iter().zip(values.into_iter().chain(std::iter::repeat(String::new()))).collect(),
    };
    for (name, value) in assignments {
        if let Err(message) = call.shell.assign(&name, value) {
            call.shell.print_error(&message, &call.io).await;
            return 2;
        }
    }
    i32::from(is_end)
}

fn without_backslashes(line: &str) -> String {
    let mut letters = line.chars();
    let mut plain = String::new();
    while let Some(letter) = letters.next() {
        plain.extend(if letter == '\\' { letters.next() } else { Some(letter) });
    }
    plain
}

/// Runs `set [-eux] [-o NAME] [--] [ARGUMENT]...`.
async fn set(call: &mut Invocation<'_>) -> Result<(), String> {
    let mut arguments = call.arguments().to_vec();
    if arguments.is_empty() {
        let all = call.shell.all_variables();
        let lines: String = all.iter().map(|(name, value)| format!("{name}='{value}'\n")).collect();
        let _ = call.print(lines).await;
        return Ok(());
    }
    while let Some(option) =
        arguments.first().filter(|word| word.len() > 1 && word.starts_with(['-', '+'])).cloned()
    {
        arguments.remove(0);
        if option == "--" {
            call.shell.positional.truncate(1);
            break;
        }
        set_options(call.shell, &option[1..], option.starts_with('-'), &mut arguments)?;
    }
    if !arguments.is_empty() {
        call.shell.positional.truncate(1);
        call.shell.positional.extend(arguments);
    }
    Ok(())
}

/// Sets options by their letters. `o` takes the name of an option from the arguments.
pub(super) fn set_options(
    shell: &mut Shell,
    letters: &str,
    is_set: bool,
    arguments: &mut Vec<String>,
) -> Result<(), String> {
    for letter in letters.chars() {
        let is_known = match letter {
            'o' if arguments.is_empty() => return Err("-o requires an argument".to_owned()),
            'o' => {
                let name = arguments.remove(0);
                if !shell.options.set_named(&name, is_set) {
                    return Err(format!("illegal option -o {name}"));
                }
                true
            }
            letter => shell.options.set(letter, is_set),
        };
        if !is_known {
            return Err(format!("illegal option -{letter}"));
        }
    }
    Ok(())
}

fn shift(call: &mut Invocation<'_>) -> Result<(), String> {
    let count = call.arguments().first().map_or(Ok(1), |count| count.parse::<usize>());
    match count {
        Ok(count) if count < call.shell.positional.len() => {
            call.shell.positional.drain(1..=count);
            Ok(())
        }
        _ => Err("shift: can't shift that many".to_owned()),
    }
}
