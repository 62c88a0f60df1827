//! Commands for a person at a terminal: `clear`, `history` and `watch`.

use std::time::Duration;

use crate::call::{Call, CommandResult};
use crate::context::ProcessContext;
use crate::shell::CLEAR_SCREEN;
use crate::streams::{Io, Sink, Stdin};
use crate::terminal::pager::{fitting, marked, printable};

/// The shortest interval of `watch`.
const INTERVAL_MIN: Duration = Duration::from_millis(100);

pub(super) async fn clear(call: &Call<'_>) -> CommandResult {
    call.print(CLEAR_SCREEN).await.map(|()| 0)
}

/// Runs `history [-c] [COUNT]`.
pub(super) async fn history(call: &Call<'_>) -> CommandResult {
    let count = match call.operands() {
        [] => usize::MAX,
        [count] if let Ok(count) = count.parse() => count,
        _ => return call.print_error("usage: history [-c] [COUNT]").await,
    };
    let Some(history) = call.io.stdin.terminal().map(|terminal| &terminal.history) else { return Ok(0) };
    if call.has("c") {
        history.clear();
        history.save(call.context);
    }
    let entries = history.numbered();
    let shown = &entries[entries.len().saturating_sub(count)..];
    let lines = shown.iter().map(|(number, entry)| format!("{number:>5}  {entry}\n"));
    call.print(lines.collect::<String>()).await.map(|()| 0)
}

/// Runs `watch [-dt] [-n SECONDS] COMMAND...` until it is interrupted.
pub(super) async fn watch(call: &Call<'_>) -> CommandResult {
    let given = call.options.value("n").unwrap_or("2");
    let Some(interval) = given.parse::<f64>().ok().and_then(|own| Duration::try_from_secs_f64(own).ok())
    else {
        return call.print_error(format!("invalid number '{given}'")).await;
    };
    if call.operands().is_empty() {
        return call.print_error("missing operand").await;
    }
    let (interval, command) = (interval.max(INTERVAL_MIN), call.operands().join(" "));
    let words = ["sh", "-c", &command].map(str::to_owned);
    let mut before: Option<Vec<String>> = None;
    loop {
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output };
        let context = ProcessContext { is_terminal: false, ..call.context.clone() };
        if let Err(why) = crate::spawn(words.to_vec(), context, io).await {
            return call.print_error(why).await;
        }
        let time = call.now().strftime("%F %T");
        let title = format!("Every {:.1}s: {command}    {time}", interval.as_secs_f64());
        let title = if call.has("t") { Vec::new() } else { vec![title, String::new()] };
        let output = std::mem::take(&mut *captured.lock());
        let (width, height) = call.io.stdin.size().unwrap_or((u16::MAX, u16::MAX));
        let mut rows = title.clone();
        rows.extend(String::from_utf8_lossy(&output).lines().map(printable));
        rows.truncate(usize::from(height) - 1);
        rows.iter_mut().for_each(|row| row.truncate(fitting(row, width.into())));
        let lines = rows.iter().enumerate().map(|(index, row)| match &before {
            Some(old) if index >= title.len() => {
                with_differences(row, old.get(index).map_or("", String::as_str)) + "\n"
            }
            _ => format!("{row}\n"),
        });
        let text: String = lines.collect();
        before = call.has("d").then_some(rows);
        call.print(format!("{CLEAR_SCREEN}{text}")).await?;
        call.context.sleep(interval).await;
    }
}

/// Marks the characters of a row that differ from those at the same position in the old one.
fn with_differences(row: &str, old: &str) -> String {
    let pairs = row.chars().zip(old.chars().chain(std::iter::repeat(' ')));
    pairs.map(|(new, old)| if new == old { new.to_string() } else { marked(&new.to_string()) }).collect()
}
