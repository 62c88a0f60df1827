//! Sessions on nodes, and terminals that stay open across steps.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::Gaps;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_cluster::shell::Editor;
use labkit_sim::watch;
use labkit_text::{Text, text};
use tokio::sync::mpsc;
use tokio::task::AbortHandle;

use super::Run;
use crate::file_edit::{EditError, FileEdit};

/// Maximum size of the text that a terminal keeps, in bytes.
const TEXT_MAX: usize = 64 * 1024;

/// The time in which a person reads the output of a command, and enters the next one.
const READING_TIME: Duration = Duration::from_secs(2);

/// The time that a command gets to end after Ctrl-C.
const INTERRUPT_TIME: Duration = Duration::from_secs(10);

/// The endings of the shell's prompts.
const ROOT_PROMPT: &[u8] = b"# ";
const USER_PROMPT: &[u8] = b"$ ";
const CONTINUATION_PROMPT: &[u8] = b"> ";

const CTRL_C: &str = "\x03";

/// The terminals of a run by their number.
#[derive(Debug, Default)]
pub(super) struct Terminals {
    /// The highest number so far.
    last: u32,
    open: BTreeMap<u32, Terminal>,
}

/// An interactive shell on a node. Clones share it.
#[derive(Debug, Clone)]
struct Terminal {
    keys: mpsc::Sender<Input>,
    screen: watch::Sender<Screen>,
    /// The task that reads the shell's output. The shell ends with it.
    reader: AbortHandle,
}

/// The state of a terminal, which its shell, its editor and the steps share.
#[derive(Debug, Default)]
struct Screen {
    /// The output since the last input.
    text: Vec<u8>,
    has_ended: bool,
    /// The edits that no editor has applied yet.
    edits: VecDeque<FileEdit>,
    /// Whether an editor is open, and waits for the edit of a later step.
    is_editing: bool,
    /// The error of an edit that did not fit its file, since the last input.
    edit_error: Option<Text>,
}

/// An editor that applies the edits of steps. Without a terminal, no later step can add one.
#[derive(Debug, Clone)]
pub struct ScriptedEditor {
    screen: watch::Sender<Screen>,
    has_terminal: bool,
}

impl ScriptedEditor {
    /// Creates the editor of a command without a terminal.
    pub fn of(edits: &[FileEdit]) -> ScriptedEditor {
        let screen = watch::Sender::new(Screen { edits: edits.to_vec().into(), ..Screen::default() });
        ScriptedEditor { screen, has_terminal: false }
    }

    /// Fails if an edit did not fit, which the exit code of a command need not show.
    pub fn check(&self) -> Result<(), Text> {
        self.screen.borrow().edit_error.clone().map_or(Ok(()), Err)
    }
}

impl Editor for ScriptedEditor {
    fn edit<'a>(&'a self, _: &str, _: &'a str, content: &'a [u8]) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        Box::pin(async move {
            self.screen
                .send_modify(|screen| screen.is_editing = self.has_terminal && screen.edits.is_empty());
            // This cannot fail: `self` holds the sender.
            let _ = self.screen.subscribe().wait_for(|screen| !screen.is_editing).await.map(drop);
            let mut edit = None;
            self.screen.send_modify(|screen| edit = screen.edits.pop_front());
            match edit.ok_or("the step has no edit for this file")?.apply(content) {
                Ok(edited) => Ok(edited),
                Err(EditError::EditorFailed) => Err("the editor failed".to_owned()),
                Err(EditError::DoesNotFit(error)) => {
                    self.screen.send_modify(|screen| screen.edit_error = Some(error.clone()));
                    Err(error.en)
                }
            }
        })
    }
}

impl Screen {
    /// Adds output, and drops the oldest beyond [`TEXT_MAX`].
    fn append(&mut self, bytes: &[u8]) {
        self.text.extend_from_slice(bytes);
        let surplus = self.text.len().saturating_sub(TEXT_MAX);
        self.text.drain(..surplus);
    }

    /// Whether the shell or an editor waits for the user, or the shell has ended.
    fn is_idle(&self) -> bool {
        self.has_ended || self.is_editing || self.text.ends_with(ROOT_PROMPT)
    }

    /// Whether the shell asks for the rest of a command.
    fn awaits_continuation(&self) -> bool {
        self.text.ends_with(CONTINUATION_PROMPT)
    }

    /// Whether a shell has taken the typed line, and waits for the next one. It may be that of a user in a container.
    fn has_prompt(&self) -> bool {
        let is_prompt = self.awaits_continuation()
            || self.text.ends_with(ROOT_PROMPT)
            || self.text.ends_with(USER_PROMPT);
        self.has_ended || (is_prompt && self.text.contains(&b'\n'))
    }

    /// Returns the text between the typed command and the next prompt.
    fn output(&self) -> String {
        let text = String::from_utf8_lossy(&self.text).replace('\r', "");
        let printed = text.split_once('\n').map_or("", |(_, printed)| printed);
        printed.rsplit_once('\n').map_or("", |(printed, _)| printed).to_owned()
    }
}

impl Terminal {
    /// Types keys, and returns whether a prompt has followed in time. An editor that opens meanwhile fails.
    async fn press(&self, keys: String, timeout: Duration) -> bool {
        self.screen.send_modify(|screen| screen.text.clear());
        // The shell may have exited, which the screen shows.
        let _ = self.keys.send(Input::Stdin(keys.into())).await;
        let mut updates = self.screen.subscribe();
        let prompt = async {
            loop {
                // This cannot fail: `self` holds the sender.
                let _ = updates.wait_for(|screen| screen.has_prompt() || screen.is_editing).await.map(drop);
                if !self.screen.borrow().is_editing {
                    return;
                }
                self.screen.send_modify(|screen| screen.is_editing = false);
            }
        };
        tokio::time::timeout(timeout, prompt).await.is_ok()
    }

    /// Presses Ctrl-C, and returns whether a prompt has followed in time.
    async fn interrupt(&self) -> bool {
        self.press(CTRL_C.to_owned(), INTERRUPT_TIME).await
    }
}

impl Run {
    /// Runs a command on a node. Without a command, it is a shell.
    pub fn open_on_node(
        &self,
        node: &str,
        command: Vec<String>,
        editor: ScriptedEditor,
    ) -> Result<Session, Text> {
        let machine = self.simulation().machine(node).ok_or_else(|| text!("there is no node {node}"))?;
        let options = SessionOptions::on_machine(command, editor.has_terminal);
        let gaps = Gaps::current().unwrap_or_else(|| self.gaps.of_work.clone());
        let session = machine.open_host_session(SessionOptions {
            editor: Some(Arc::new(editor)),
            gaps: Some(gaps),
            ..options
        });
        session.ok_or_else(|| text!("the node {node} is powered off"))
    }

    /// Returns the number of a new terminal that a student opens.
    pub fn next_terminal(&self) -> u32 {
        let terminals = &mut self.state.lock().terminals;
        terminals.last += 1;
        terminals.last
    }

    /// Types a text into a terminal, which is opened if it is new, and passes edits to its editor. Returns the shell's
    /// output up to its next prompt.
    pub async fn type_into_terminal(
        &self,
        (node, number): (&str, u32),
        text: Option<&[u8]>,
        edits: &[FileEdit],
    ) -> Result<String, Text> {
        let known = self.state.lock().terminals.open.get(&number).cloned();
        let terminal = match known {
            Some(terminal) => terminal,
            None => self.open_terminal(node, number).await?,
        };
        let closed = || text!("the shell on {node} has exited");
        if terminal.screen.borrow().has_ended {
            return Err(closed());
        }
        // An editor that is still open closes now. Without an edit, it fails.
        terminal.screen.send_modify(|screen| {
            screen.text.clear();
            screen.edit_error = None;
            screen.edits.extend(edits.iter().cloned());
            screen.is_editing = false;
        });
        let text = text.unwrap_or_default();
        // The Enter key sends a carriage return.
        let keys = Input::Stdin(text.iter().map(|key| if *key == b'\n' { b'\r' } else { *key }).collect());
        terminal.keys.send(keys).await.map_err(|_| closed())?;
        let has_several_lines = text.trim_ascii_end().contains(&b'\n');
        let mut screen = terminal.screen.subscribe();
        loop {
            let (is_editing, output) = match screen.wait_for(Screen::is_idle).await {
                Ok(idle) => (idle.is_editing, idle.output()),
                Err(_) => return Err(closed()),
            };
            if is_editing && has_several_lines {
                // The step's other lines must not wait for a later step.
                terminal.screen.send_modify(|screen| screen.is_editing = false);
                continue;
            }
            return terminal.screen.borrow().edit_error.clone().map_or(Ok(output), Err);
        }
    }

    /// Enters each line at a prompt, as a person does. Ctrl-C ends a command that takes longer than `timeout`, and one
    /// that the lines leave unfinished. A new shell replaces one that has exited or hangs. Returns the commands' output.
    pub async fn enter_lines(
        &self,
        node: &str,
        number: u32,
        lines: &str,
        timeout: Duration,
    ) -> Result<String, Text> {
        let mut outputs = Vec::new();
        for line in lines.lines() {
            let terminal = self.responding_terminal(node, number).await?;
            let has_prompt = terminal.press(format!("{line}\r"), timeout).await;
            outputs.push(terminal.screen.borrow().output());
            if !has_prompt && !terminal.interrupt().await {
                self.close_terminal(number);
            }
            if !terminal.screen.borrow().awaits_continuation() {
                tokio::time::sleep(READING_TIME).await;
            }
        }
        let terminal = self.responding_terminal(node, number).await?;
        if terminal.screen.borrow().awaits_continuation() {
            terminal.interrupt().await;
        }
        outputs.retain(|output| !output.is_empty());
        Ok(outputs.join("\n"))
    }

    /// Returns the terminal with this number. It is opened if it is new, or if its shell has exited.
    async fn responding_terminal(&self, node: &str, number: u32) -> Result<Terminal, Text> {
        let known = self.state.lock().terminals.open.get(&number).cloned();
        match known {
            Some(terminal) if !terminal.screen.borrow().has_ended => Ok(terminal),
            _ => self.open_terminal(node, number).await,
        }
    }

    pub fn close_terminal(&self, number: u32) {
        if let Some(terminal) = self.state.lock().terminals.open.remove(&number) {
            terminal.reader.abort();
        }
    }

    /// Opens a terminal and waits for its first prompt.
    async fn open_terminal(&self, node: &str, number: u32) -> Result<Terminal, Text> {
        let (screen, mut updates) = watch::channel(Screen::default());
        let writer = screen.clone();
        let editor = ScriptedEditor { screen: screen.clone(), has_terminal: true };
        let Session { input: keys, mut output } = self.open_on_node(node, Vec::new(), editor)?;
        let reader = self.component().spawn(async move {
            while let Some(message) = output.recv().await {
                if let Output::Stdout(bytes) | Output::Stderr(bytes) = message {
                    writer.send_modify(|screen| screen.append(&bytes));
                }
            }
            writer.send_modify(|screen| screen.has_ended = true);
        });
        let terminal = Terminal { keys, screen, reader: reader.abort_handle() };
        {
            let terminals = &mut self.state.lock().terminals;
            terminals.last = terminals.last.max(number);
            terminals.open.insert(number, terminal.clone());
        }
        // This cannot fail: `terminal` holds the sender.
        let _ = updates.wait_for(Screen::is_idle).await;
        Ok(terminal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, is_idle: bool, output: &str) {
        let screen = Screen { text: text.into(), ..Screen::default() };
        assert_eq!((screen.is_idle(), screen.output().as_str()), (is_idle, output), "{text:?}");
    }

    #[test]
    fn the_output_is_between_the_command_and_the_next_prompt() {
        check("ls\r\na\r\nb\r\n/etc # ", true, "a\nb");
        check("cd /etc\r\n/etc # ", true, "");
        check("sleep 9\r\n", false, "");
    }
}
