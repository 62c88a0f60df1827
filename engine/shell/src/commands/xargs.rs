//! `xargs`: runs a program with words from stdin.

use super::Invocation;
use crate::call::CommandResult;
use crate::streams::{Io, Stdin};

const INPUT_BYTES_MAX: usize = 1 << 20;

/// Runs `xargs [-0rt] [-n COUNT] [-I TEXT] [PROGRAM [ARGUMENT]...]`.
pub(super) async fn run(call: &Invocation<'_>) -> CommandResult {
    let count = match call.options.value("n").map(|text| (text, text.parse::<usize>())) {
        None => usize::MAX,
        Some((_, Ok(count @ 1..))) => count,
        Some((text, _)) => return call.print_error(format!("invalid number '{text}'")).await,
    };
    let Ok(input) = call.io.stdin.read_to_end(INPUT_BYTES_MAX).await else {
        return call.print_error("argument line too long").await;
    };
    let input = String::from_utf8_lossy(&input);
    let placeholder = call.options.value("I");
    let items: Vec<String> = if call.has("0") {
        input.split_terminator('\0').map(str::to_owned).collect()
    } else if placeholder.is_some() {
        input.lines().map(str::trim_start).filter(|line| !line.is_empty()).map(str::to_owned).collect()
    } else {
        match split(&input) {
            Ok(words) => words,
            Err(quote) => return call.print_error(format!("unmatched {quote} quote")).await,
        }
    };
    let echo = ["echo".to_owned()];
    let program = if call.operands().is_empty() { &echo } else { call.operands() };
    let mut batches: Vec<&[String]> = items.chunks(if placeholder.is_some() { 1 } else { count }).collect();
    if batches.is_empty() && placeholder.is_none() && !call.has("r") {
        batches.push(&[]);
    }
    let mut code = 0;
    for batch in batches {
        let places =
            placeholder.map_or(0, |text| program.iter().map(|word| word.matches(text).count()).sum());
        if batch.first().is_some_and(|item| item.len().saturating_mul(places) > INPUT_BYTES_MAX) {
            return call.print_error("argument line too long").await;
        }
        let words: Vec<String> = match placeholder {
            Some(text) => program.iter().map(|word| word.replace(text, &batch[0])).collect(),
            None => [program, batch].concat(),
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

/// Splits the input at blanks outside of quotes. The error is the kind of quote that is not closed.
fn split(input: &str) -> Result<Vec<String>, &'static str> {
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
    quote.map_or(Ok(words), |open| Err(if open == '"' { "double" } else { "single" }))
}
