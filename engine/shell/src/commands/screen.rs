//! Commands for a person at a terminal: `clear`, `history` and `watch`.

use std::time::Duration;

use unicode_width::UnicodeWidthChar;

use crate::call::{Call, CommandResult};
use crate::context::ProcessContext;
use crate::shell::CLEAR_SCREEN;
use crate::streams::{Io, Sink, Stdin};

/// The shortest interval of `watch`.
const INTERVAL_MIN: Duration = Duration::from_millis(100);

pub(super) async fn clear(call: &Call<'_>) -> CommandResult {
    call.print(CLEAR_SCREEN).await.map(|()| 0)
}

pub(super) async fn history(call: &Call<'_>) -> CommandResult {
    let entries = call.io.stdin.terminal().map(|terminal| terminal.history.entries()).unwrap_or_default();
    let lines = entries.iter().zip(1..).map(|(entry, number)| format!("{number:>5}  {entry}\n"));
    call.print(lines.collect::<String>()).await.map(|()| 0)
}

/// Runs `watch [-t] [-n SECONDS] COMMAND...` until it is interrupted.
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
    loop {
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output };
        let context = ProcessContext { is_terminal: false, ..call.context.clone() };
        if let Err(why) = crate::spawn(words.to_vec(), context, io).await {
            return call.print_error(why).await;
        }
        let time = call.now().strftime("%F %T");
        let title = format!("Every {:.1}s: {command}    {time}\n\n", interval.as_secs_f64());
        let mut text = if call.has("t") { String::new() } else { title };
        text.push_str(&String::from_utf8_lossy(&captured.lock().expect("no panic happens under this lock")));
        let text = call.io.stdin.size().map_or_else(|| text.clone(), |size| cropped(&text, size));
        call.print(format!("{CLEAR_SCREEN}{text}")).await?;
        call.context.sleep(interval).await;
    }
}

/// Returns the part of a text that fits on a screen.
fn cropped(text: &str, (width, height): (u16, u16)) -> String {
    let row = |line: &str| {
        let mut used = 0;
        let fitting = line.chars().take_while(|character| {
            used += character.width().unwrap_or(0);
            used <= usize::from(width)
        });
        fitting.chain(['\n']).collect::<String>()
    };
    text.lines().take(usize::from(height) - 1).map(row).collect()
}
