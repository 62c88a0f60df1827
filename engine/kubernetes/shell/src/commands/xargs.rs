//! `xargs`: runs a program with words from stdin.

use super::Invocation;
use super::printf::unescape;
use crate::call::CommandResult;
use crate::streams::{Io, Stdin};

const INPUT_BYTES_MAX: usize = 1 << 20;

/// Runs `xargs [-0rt] [-d DELIMITER] [-n COUNT | -L COUNT | -I TEXT] [PROGRAM [ARGUMENT]...]`. `-P` is an upper limit,
/// and the commands run one at a time.
pub(super) async fn run(call: &Invocation<'_>) -> CommandResult {
    let Ok(input) = call.io.stdin.read_to_end(INPUT_BYTES_MAX).await else {
        return call.print_error("argument line too long").await;
    };
    let batches = match batches(call, &String::from_utf8_lossy(&input)) {
        Ok(batches) => batches,
        Err(message) => return call.print_error(message).await,
    };
    let (placeholder, echo) = (call.options.value("I"), ["echo".to_owned()]);
    let program = if call.operands().is_empty() { &echo } else { call.operands() };
    let mut code = 0;
    for batch in batches {
        let places =
            placeholder.map_or(0, |text| program.iter().map(|word| word.matches(text).count()).sum());
        if batch.first().is_some_and(|item| item.len().saturating_mul(places) > INPUT_BYTES_MAX) {
            return call.print_error("argument line too long").await;
        }
        let words: Vec<String> = match placeholder {
            Some(text) => program.iter().map(|word| word.replace(text, &batch[0])).collect(),
            None => [program, &batch].concat(),
        };
        if call.has("t") {
            call.io.stderr.write(words.join(" ") + "\n").await?;
        }
        let io = Io { stdin: Stdin::from_bytes(b""), ..call.io.clone() };
        match call.shell.run_program(&words, Vec::new(), io).await {
            0 => {}
            not_run @ (126 | 127) => return Ok(not_run),
            255 => {
                return call
                    .print_error(format!("{}: exited with status 255; aborting", words[0]))
                    .await
                    .and(Ok(124));
            }
            _ => code = 123,
        }
    }
    Ok(code)
}

/// Returns the arguments that the input adds to each command.
fn batches(call: &Invocation<'_>, input: &str) -> Result<Vec<Vec<String>>, String> {
    let count = |option: &str| {
        let parse = |text: &str| {
            let count = text.parse::<usize>().ok().filter(|count| *count > 0 || option == "P");
            count.ok_or_else(|| format!("invalid number '{text}'"))
        };
        call.options.value(option).map(parse).transpose()
    };
    let (words_max, lines_max, _) = (count("n")?, count("L")?, count("P")?);
    let delimiter = if call.has("0") { Some("\0".to_owned()) } else { call.options.value("d").map(unescape) };
    let lines = input.lines().map(str::trim_start).filter(|line| !line.is_empty());
    let lines: Vec<Vec<String>> = match delimiter {
        Some(delimiter) => {
            input.split_terminator(delimiter.as_str()).map(|item| vec![item.to_owned()]).collect()
        }
        None if call.has("I") => lines.map(|line| vec![line.to_owned()]).collect(),
        None => lines.map(split).collect::<Result<_, _>>()?,
    };
    Ok(match lines_max {
        _ if call.has("I") || (lines.is_empty() && call.has("r")) => lines,
        _ if lines.is_empty() => vec![Vec::new()],
        Some(max) => lines.chunks(max).map(<[_]>::concat).collect(),
        None => lines.concat().chunks(words_max.unwrap_or(usize::MAX)).map(<[_]>::to_vec).collect(),
    })
}

/// Splits a line at blanks outside of quotes.
fn split(input: &str) -> Result<Vec<String>, String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut letters = input.chars();
    while let Some(letter) = letters.next() {
        match (quote, letter) {
            (Some(open), _) if open == letter => quote = None,
            (None, '\'' | '"') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            (None, '\\') => word.get_or_insert_default().extend(letters.next()),
            (None, _) if letter.is_ascii_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    quote.map_or(Ok(words), |open| {
        Err(format!("unmatched {} quote", if open == '"' { "double" } else { "single" }))
    })
}
