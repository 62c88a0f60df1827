//! The terminal of this process: its streams, size, colours and language.

use std::io::{ErrorKind, IsTerminal, Write, stderr, stdout};
use std::sync::Arc;

use labkit_local::storage::environment::{LAB_LANGUAGE_VARIABLE, language_of_system, variable};
use labkit_screen::{Screen, Terminal};
use labkit_text::{Language, text};

/// Exit code of a process that SIGPIPE has ended, as shells report it.
const EXIT_READER_GONE: i32 = 141;
/// A narrower terminal is treated as if it had this many columns.
const WIDTH_MIN: usize = 24;

#[derive(Debug)]
struct StandardStreams(Language);

impl Terminal for StandardStreams {
    /// If the reader has gone, as in `labkit run | head`, the process exits without an error message.
    fn write_output(&self, text: &str) {
        match write(text) {
            Ok(()) => {}
            Err(error) if error.kind() == ErrorKind::BrokenPipe => std::process::exit(EXIT_READER_GONE),
            Err(error) => {
                print_error(text!("error: cannot write the output: {error}").for_language(self.0));
                std::process::exit(1);
            }
        }
    }

    fn write_error(&self, text: &str) {
        // There is nowhere else to report a failure.
        let _ = stderr().write_all(text.as_bytes());
    }
}

/// Detects the terminal of this process.
pub fn screen(language: Language, json: bool, no_color: bool) -> Screen {
    let color = !no_color && variable("NO_COLOR").is_none() && variable("TERM").as_deref() != Some("dumb");
    let is_terminal = stdout().is_terminal();
    resized(&Screen {
        json,
        is_terminal,
        color: color && is_terminal,
        color_errors: color && stderr().is_terminal(),
        ..Screen::new(Arc::new(StandardStreams(language)), language)
    })
}

/// Returns a copy with the current size of the terminal.
pub fn resized(screen: &Screen) -> Screen {
    let size = terminal_size::terminal_size_of(stdout());
    let width = size.map(|(width, _)| width.0.into()).or_else(|| variable("COLUMNS")?.parse().ok());
    Screen {
        width: width.filter(|width| *width > 0).unwrap_or(screen.width).max(WIDTH_MIN),
        height: size.map_or(screen.height, |(_, height)| height.0.into()),
        ..screen.clone()
    }
}

/// Whether the terminal can move the cursor.
pub fn has_cursor_control() -> bool {
    variable("TERM").is_some_and(|term| term != "dumb")
}

/// Prints escape sequences and text unchanged. Errors are ignored, because the terminal may be gone.
pub fn print_raw(text: &str) {
    let _ = write(text);
}

/// Prints a line on stderr. Unlike `eprintln!`, it does not panic if stderr is on a full disk.
pub fn print_error(line: &str) {
    let _ = stderr().write_all(format!("{line}\n").as_bytes());
}

fn write(text: &str) -> std::io::Result<()> {
    let mut stdout = stdout().lock();
    stdout.write_all(text.as_bytes())?;
    stdout.flush()
}

/// Returns the language of `--lang`, else of this terminal's lab, else of the system.
pub fn language(wanted: Option<&str>) -> Language {
    let locale = wanted.map(str::to_owned).or_else(|| variable(LAB_LANGUAGE_VARIABLE));
    locale.map_or_else(language_of_system, |locale| Language::of_tag(&locale))
}

/// Whether a person has typed this command. An interactive shell gives each command a process group of its own, whereas
/// the commands of a script stay in that of the script, even in a terminal.
pub fn is_typed(screen: &Screen) -> bool {
    has_person(screen) && nix::unistd::getpgrp() == nix::unistd::getpid()
}

/// Whether somebody can read the output, and type an answer.
pub fn has_person(screen: &Screen) -> bool {
    screen.is_terminal && !screen.json && std::io::stdin().is_terminal()
}
