//! Prints the prompt, and lets the user edit a command.

use super::completion::{Completion, in_columns};
use super::{Shell, recall};
use crate::streams::{Io, Sink};
use crate::terminal::display::Display;
use crate::terminal::editor::{Action, Editor, TEXT_MAX};
use crate::terminal::{END, INTERRUPT, RawMode, Terminal};

/// Moves the cursor to the top, and clears the screen.
pub(crate) const CLEAR_SCREEN: &str = "\x1b[H\x1b[2J";
/// Asks the terminal emulator to mark pasted text, and to stop doing so.
const MARK_PASTES: (&str, &str) = ("\x1b[?2004h", "\x1b[?2004l");

/// The user has pressed Ctrl-C at the prompt.
pub(super) struct Interrupted;

impl Shell {
    fn prompt(&self) -> String {
        let here = &self.context.working_directory;
        let home = self.context.variable("HOME").filter(|home| *home != "/");
        let here = match home.and_then(|home| here.strip_prefix(home)) {
            Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("~{rest}"),
            _ => here.clone(),
        };
        let here = here.replace(char::is_control, "?");
        let sign = if self.context.ids.0 == 0 { '#' } else { '$' };
        match self.context.runtime.machine_name() {
            Some(machine) => format!("root@{machine}:{here}{sign} "),
            None => format!("{here} {sign} "),
        }
    }

    /// Returns the next line, or `None` at the end of the input. `before` has the earlier lines of an unfinished command,
    /// and `previous` is the last command that was entered in this shell.
    pub(super) async fn read_line(
        &self,
        before: &str,
        previous: &mut Option<String>,
        io: &Io,
    ) -> Result<Option<String>, Interrupted> {
        let prompt = if before.is_empty() { self.prompt() } else { "> ".to_owned() };
        let prompt = prompt.as_str();
        if !self.context.is_terminal {
            return Ok(io.stdin.read_line().await);
        }
        let Some(terminal) = io.stdin.terminal().filter(|_| !io.stdin.has_buffered_bytes()) else {
            let _ = io.stdout.write(prompt).await;
            return Ok(io.stdin.read_line().await);
        };
        // The other lines of a pasted text are on the screen already.
        if let Some(line) = terminal.next_entered() {
            return Ok(Some(line));
        }
        terminal.history.load(&self.context);
        let editor = Editor::new(terminal.history.entries());
        let mut prompt =
            Prompt { text: prompt, terminal, output: &io.stdout, editor, display: Display::default() };
        let Some(_raw) = prompt.begin().await else { return Ok(io.stdin.read_line().await) };
        match (prompt.edit(self).await, prompt.editor) {
            (Action::End, _) => {
                terminal.report(&[END]);
                Ok(None)
            }
            (Action::Enter, editor) if !editor.has_overflowed => {
                let Some(text) =
                    self.recalled(editor.text(), before, previous.as_deref(), terminal, io).await
                else {
                    // An empty line changes nothing, not even `$?`.
                    terminal.enter("");
                    return Ok(terminal.next_entered());
                };
                terminal.history.add(&text);
                terminal.history.save(&self.context);
                terminal.enter(&text);
                if !text.trim().is_empty() {
                    *previous = Some(text.trim_end_matches('\n').to_owned());
                }
                Ok(terminal.next_entered())
            }
            (action, _) => {
                if action == Action::Enter {
                    self.print_error(&format!("the command exceeds {TEXT_MAX} characters"), io).await;
                }
                terminal.report(&[INTERRUPT]);
                Err(Interrupted)
            }
        }
    }

    /// Expands the references to the history, and prints the result or the error. A recording has only the result.
    async fn recalled(
        &self,
        typed: String,
        before: &str,
        previous: Option<&str>,
        terminal: &Terminal,
        io: &Io,
    ) -> Option<String> {
        if !self.is_bash || self.options.ignores_history {
            return Some(typed);
        }
        match recall::expand(&typed, before, previous, &terminal.history) {
            Ok(text) => {
                if text != typed {
                    let _ = io.stderr.write(format!("{}\n", text.trim_end_matches('\n'))).await;
                }
                Some(text)
            }
            Err(message) => {
                self.print_error(&message, io).await;
                None
            }
        }
    }
}

/// A prompt with the command that is being edited.
struct Prompt<'a> {
    text: &'a str,
    terminal: &'a Terminal,
    output: &'a Sink,
    editor: Editor,
    display: Display,
}

impl Prompt<'_> {
    /// Prints the prompt. Returns `None` if the terminal does not support editing.
    async fn begin(&mut self) -> Option<RawMode> {
        if self.terminal.size().is_some() {
            let raw = self.terminal.raw();
            // The spaces reach the next row only if the last output has left the cursor within a row.
            self.print(" ".repeat(self.width()) + "\r\x1b[K" + MARK_PASTES.0).await;
            self.draw().await;
            return Some(raw);
        }
        self.draw().await;
        let raw = self.terminal.supports_editing().await.then(|| self.terminal.raw())?;
        self.print(MARK_PASTES.0).await;
        Some(raw)
    }

    /// Applies keys until one ends the command, and returns that one's action.
    async fn edit(&mut self, shell: &Shell) -> Action {
        loop {
            match self.terminal.key().await.map_or(Some(Action::End), |key| self.editor.press(key)) {
                Some(Action::Complete) => self.complete(shell).await,
                Some(Action::ClearScreen) => {
                    self.display = Display::default();
                    self.print(CLEAR_SCREEN).await;
                }
                Some(action) => {
                    let mark = if action == Action::Interrupt { "^C" } else { "" };
                    self.leave(&format!("{mark}{}\n", MARK_PASTES.1)).await;
                    return action;
                }
                None => {}
            }
            if !self.terminal.has_key() {
                self.draw().await;
            }
        }
    }

    async fn complete(&mut self, shell: &Shell) {
        let typed = self.editor.before_cursor();
        let completion = tokio::select! {
            biased;
            completion = shell.complete(&typed) => completion,
            () = self.terminal.interrupt_key() => return,
        };
        match completion {
            Completion::Insert(text) => self.editor.insert(&text.chars().collect::<Vec<char>>()),
            Completion::List(names) => self.leave(&format!("\n{}", in_columns(&names, self.width()))).await,
        }
    }

    async fn draw(&mut self) {
        let changes = self.display.update(self.editor.view(self.text), self.width());
        self.print(changes).await;
    }

    /// Prints a text after the end of the command. The next prompt begins where this text ends.
    async fn leave(&mut self, text: &str) {
        let (shown, _) = self.editor.view(self.text);
        let end = shown.len();
        let changes = std::mem::take(&mut self.display).update((shown, end), self.width());
        self.print(changes + text).await;
    }

    async fn print(&self, text: impl AsRef<[u8]>) {
        // If the client has gone, its input ends, too.
        let _ = self.output.write(text).await;
    }

    fn width(&self) -> usize {
        self.terminal.size().map_or(usize::MAX, |(width, _)| width.into())
    }
}
