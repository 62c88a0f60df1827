//! `less` and `more`. Without a terminal that has a size, they copy their input like `cat`.

use std::time::Duration;

use labkit_gaps::Gap;

use super::{Invocation, regular_expression, text};
use crate::call::{Call, CommandResult};
use crate::streams::{Sink, Stdin, StreamError};
use crate::terminal::Terminal;
use crate::terminal::keys::Key;
use crate::terminal::pager::{Pager, Settings};

/// Maximum length of the text on a terminal.
const TEXT_MAX: usize = 4 << 20;
/// After this time, an unfinished input is printed as it arrives.
const INPUT_PATIENCE: Duration = Duration::from_secs(1);
/// Switches the terminal emulator to its second screen, and back.
const SECOND_SCREEN: (&str, &str) = ("\x1b[?1049h", "\x1b[?1049l");

pub(super) async fn run(invocation: &Invocation<'_>) -> CommandResult {
    let (io, context) = (&invocation.io, &invocation.shell.context);
    let call = Call::new(invocation.words, io.clone(), context);
    let is_on_screen = matches!(io.stdout, Sink::Session { is_terminal: true, .. });
    let terminal = io.stdin.terminal().or(invocation.shell.terminal.as_ref()).filter(|_| is_on_screen);
    let starts_at_end = invocation.operands().iter().any(|name| name == "+G");
    let mut inputs = Vec::new();
    for name in invocation.operands().iter().filter(|name| *name != "+G") {
        if name.starts_with('+') {
            return call.refuse(Gap::feature(format!("{} {name}", call.name()))).await;
        }
        match text::content_stream(&call, name) {
            Ok(input) => inputs.push(input),
            Err(why) => return call.print_error(why).await,
        }
    }
    if inputs.is_empty() {
        if io.stdin.is_terminal() {
            return call.print_error("missing filename").await;
        }
        inputs.push(io.stdin.clone());
    }
    let Some(terminal) = terminal else {
        for input in inputs {
            while let Some(chunk) = input.chunk().await {
                call.print(chunk).await?;
            }
        }
        return Ok(0);
    };
    let (text, printed) = collect(&inputs, &io.stdout).await?;
    let settings = Settings {
        has_numbers: invocation.has("N"),
        cuts_lines: invocation.has("S"),
        ignores_case: invocation.has("i") || invocation.has("I"),
        quits_at_end: call.name() == "more",
    };
    if let Some(size) = terminal.size() {
        let compile = |pattern: &str, ignores_case| regular_expression::compile(pattern, true, ignores_case);
        let mut pager = Pager::new(&String::from_utf8_lossy(&text), settings, compile);
        pager.resize(size);
        if !pager.is_at_end() || !(settings.quits_at_end || invocation.has("F")) {
            if starts_at_end {
                pager.press(Key::Character('G'));
            }
            return page(pager, terminal, &io.stdout).await.map(|()| 0);
        }
    }
    call.print(&text[printed..]).await.map(|()| 0)
}

/// Reads the inputs to their end, during which Ctrl-C has its usual effect. Returns the text, and the length of its
/// part that has been printed.
async fn collect(inputs: &[Stdin], output: &Sink) -> Result<(Vec<u8>, usize), StreamError> {
    let (mut text, mut printed) = (Vec::new(), None);
    let mut patience = std::pin::pin!(tokio::time::sleep(INPUT_PATIENCE));
    for input in inputs {
        while text.len() <= TEXT_MAX {
            tokio::select! {
                biased;
                chunk = input.chunk() => match chunk {
                    Some(chunk) => text.extend_from_slice(&chunk),
                    None => break,
                },
                () = &mut patience, if printed.is_none() => printed = Some(0),
            }
            text.truncate(TEXT_MAX + 1);
            if let Some(start) = printed {
                output.write(&text[start..]).await?;
                printed = Some(text.len());
            }
        }
    }
    if text.len() > TEXT_MAX {
        text.extend(
            format!("\nlabkit: the pager shows only the first {} MiB\n", TEXT_MAX >> 20).into_bytes(),
        );
    }
    Ok((text, printed.unwrap_or(0)))
}

async fn page(mut pager: Pager, terminal: &Terminal, output: &Sink) -> Result<(), StreamError> {
    let _raw = terminal.raw();
    output.write(SECOND_SCREEN.0).await?;
    loop {
        if let Some(size) = terminal.size().filter(|_| !terminal.has_key()) {
            pager.resize(size);
            output.write(format!("\x1b[H\x1b[K{}", pager.screen().join("\n\x1b[K"))).await?;
        }
        if !terminal.key().await.is_some_and(|key| pager.press(key)) {
            return output.write(SECOND_SCREEN.1).await;
        }
    }
}
