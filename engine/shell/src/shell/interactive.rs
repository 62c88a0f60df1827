//! Reads commands from stdin and runs them. On a terminal, it prints a prompt and edits the line.

use super::completion::{Completion, in_columns};
use super::{Flow, Shell};
use crate::signals::Signal;
use crate::streams::{Io, Sink};
use crate::syntax;
use crate::terminal::display::Display;
use crate::terminal::editor::{Action, Editor, TEXT_MAX};
use crate::terminal::{END, INTERRUPT, RawMode, Terminal};

/// Moves the cursor to the top, and clears the screen.
pub(crate) const CLEAR_SCREEN: &str = "\x1b[H\x1b[2J";
/// Asks the terminal emulator to mark pasted text, and to stop doing so.
const MARK_PASTES: (&str, &str) = ("\x1b[?2004h", "\x1b[?2004l");

/// The user has pressed Ctrl-C at the prompt.
struct Interrupted;

impl Shell {
    pub async fn interactive(&mut self, io: Io) -> i32 {
        let mut interrupts = self.context.interrupts.clone();
        interrupts.mark_unchanged();
        let _guard = io.stdin.enter_shell();
        let (shells, depth, scopes) = (io.stdin.interactive_shells(), self.depth, self.scopes.len());
        let mut text = String::new();
        loop {
            let prompt = if text.is_empty() { self.prompt() } else { "> ".to_owned() };
            let line = tokio::select! {
                biased;
                Ok(()) = interrupts.changed() => Err(Interrupted),
                line = self.read_line(&prompt, &io) => line,
            };
            let parsed = match line {
                Ok(None) => return self.exit(self.last, io).await,
                Ok(Some(line)) => {
                    text.extend([line.as_str(), "\n"]);
                    let parsed = syntax::parse(&text);
                    // A backslash at the end continues the line, unless it is escaped or in a comment.
                    if line.ends_with('\\') && parsed.is_ok() && syntax::parse(&format!("{text}&& :")).is_ok()
                    {
                        continue;
                    }
                    parsed
                }
                Err(Interrupted) => {
                    text.clear();
                    self.last = Signal::INTERRUPT.exit_code();
                    continue;
                }
            };
            self.pace.restart();
            let flow = match parsed {
                Err(error) if error.is_unfinished() => continue,
                Err(error) => {
                    self.print_error(&error.to_string(), &io).await;
                    Flow::Next(2)
                }
                Ok(list) => {
                    let is_terminal = self.context.is_terminal;
                    tokio::select! {
                        biased;
                        flow = self.list(&list, io.clone()) => flow,
                        () = io.stdin.interrupted(&mut interrupts, shells), if is_terminal => Flow::Next(Signal::INTERRUPT.exit_code()),
                    }
                }
            };
            text.clear();
            // An interrupted command has not left its loops and functions.
            self.depth = depth;
            (scopes..self.scopes.len()).for_each(|_| self.leave_scope());
            self.last = flow.code();
            if let Flow::Exit(code) = flow {
                return self.exit(code, io).await;
            }
        }
    }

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

    /// Returns the next line, or `None` at the end of the input.
    async fn read_line(&self, prompt: &str, io: &Io) -> Result<Option<String>, Interrupted> {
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
                terminal.history.add(&editor.text());
                terminal.history.save(&self.context);
                terminal.enter(&editor.text());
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
