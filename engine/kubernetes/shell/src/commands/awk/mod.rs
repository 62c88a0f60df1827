//! `awk` for one-liners: patterns, fields, variables, arrays, loops and the usual functions.
//!
//! - `lexer`, `parser`, `expressions`: the program as [`parser::Item`]s.
//! - `value`: numbers and texts, and their conversions.
//! - `interpreter`: runs the program over lines. `evaluate`: expressions. `functions`: awk's own functions.
//!
//! Not supported, and refused: functions of the program's own, `getline`, redirections, `system` and random numbers.

mod evaluate;
mod expressions;
mod functions;
mod interpreter;
mod lexer;
mod parser;
mod value;

use self::interpreter::Interpreter;
use super::printf::unescape;
use super::text::content;
use crate::call::{Call, CommandResult};

/// Runs `awk [-F SEPARATOR] [-v NAME=VALUE]... [-f FILE | PROGRAM] [FILE]...`.
pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut names = call.operands().to_vec();
    let text = match call.options.value("f").map(str::to_owned) {
        Some(file) => match content(call, &file).await {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(message) => return call.print_error(message).await,
        },
        None if names.is_empty() => return call.print_error("no program text").await,
        None => names.remove(0),
    };
    let mut interpreter = match parser::parse(&text) {
        Ok(items) => Interpreter::new(items),
        Err(message) => return call.print_error(message).await,
    };
    if let Some(separator) = call.options.value("F") {
        interpreter.assign("FS", &unescape(separator));
    }
    for assignment in call.options.values("v") {
        let Some((name, value)) = assignment.split_once('=') else {
            return call.print_error(format!("'{assignment}' is not NAME=VALUE")).await;
        };
        interpreter.assign(name, &unescape(value));
    }
    let mut code = 0;
    let mut result = interpreter.begin();
    if interpreter.reads_lines() {
        if names.is_empty() {
            names.push("-".to_owned());
        }
        for name in &names {
            match content(call, name).await {
                Ok(bytes) if result.is_ok() => {
                    result = interpreter.lines(name, &String::from_utf8_lossy(&bytes))
                }
                Ok(_) => break,
                Err(message) => code = call.print_error(message).await?,
            }
        }
    }
    let result = result.and_then(|()| interpreter.end());
    call.print(std::mem::take(&mut interpreter.output)).await?;
    match result {
        Ok(()) => Ok(interpreter.exit_code.unwrap_or(code)),
        Err(message) => {
            call.print_error(message).await?;
            Ok(2)
        }
    }
}
