//! Sessions on nodes, and terminals that stay open across steps.

use std::collections::BTreeMap;

use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_sim::watch;
use tokio::sync::mpsc;
use tokio::task::AbortHandle;

use super::Run;

/// Maximum size of the text that a terminal keeps, in bytes.
const TEXT_MAX: usize = 64 * 1024;

/// The terminals of a run by their number.
#[derive(Debug, Default)]
pub(super) struct Terminals {
    /// The highest number so far.
    last: u32,
    open: BTreeMap<u32, Terminal>,
}

#[derive(Debug, Clone)]
struct Terminal {
    keys: mpsc::Sender<Input>,
    screen: watch::Sender<Screen>,
    /// The task that reads the shell's output. The shell ends with it.
    reader: AbortHandle,
}

#[derive(Debug, Default)]
struct Screen {
    /// The output since the last input.
    text: Vec<u8>,
    has_ended: bool,
}

impl Screen {
    /// Whether the shell waits for a command, or has ended.
    fn is_idle(&self) -> bool {
        self.has_ended || self.text.ends_with(b"# ")
    }

    /// Returns the text between the typed command and the next prompt.
    fn output(&self) -> String {
        let text = String::from_utf8_lossy(&self.text).replace('\r', "");
        let printed = text.split_once('\n').map_or("", |(_, printed)| printed);
        printed.rsplit_once('\n').map_or("", |(printed, _)| printed).to_owned()
    }
}

impl Run {
    /// Runs a command on a node. Without a command, it is a shell.
    pub(crate) fn open_on_node(
        &self,
        node: &str,
        command: Vec<String>,
        tty: bool,
    ) -> Result<Session, String> {
        let machine = self.cluster.machine(node).ok_or_else(|| format!("there is no node {node}"))?;
        let session = machine.open_host_session(SessionOptions::on_machine(command, tty));
        session.ok_or_else(|| format!("the node {node} is powered off"))
    }

    /// Returns the number of a new terminal that a student opens.
    pub(crate) fn next_terminal(&self) -> u32 {
        let terminals = &mut self.locked().terminals;
        terminals.last += 1;
        terminals.last
    }

    /// Types a text into a terminal, which is opened if it is new. Returns the shell's output up to its next prompt.
    pub(crate) async fn type_into_terminal(
        &self,
        node: &str,
        number: u32,
        text: &[u8],
    ) -> Result<String, String> {
        let known = self.locked().terminals.open.get(&number).cloned();
        let terminal = match known {
            Some(terminal) => terminal,
            None => self.open_terminal(node, number).await?,
        };
        let closed = || format!("the shell on {node} has exited");
        if terminal.screen.borrow().has_ended {
            return Err(closed());
        }
        terminal.screen.send_modify(|screen| screen.text.clear());
        // The Enter key sends a carriage return.
        let keys = Input::Stdin(text.iter().map(|key| if *key == b'\n' { b'\r' } else { *key }).collect());
        terminal.keys.send(keys).await.map_err(|_| closed())?;
        let mut screen = terminal.screen.subscribe();
        let idle = screen.wait_for(Screen::is_idle).await;
        idle.map(|screen| screen.output()).map_err(|_| closed())
    }

    pub(crate) fn close_terminal(&self, number: u32) {
        if let Some(terminal) = self.locked().terminals.open.remove(&number) {
            terminal.reader.abort();
        }
    }

    /// Opens a terminal and waits for its first prompt.
    async fn open_terminal(&self, node: &str, number: u32) -> Result<Terminal, String> {
        let Session { input: keys, mut output } = self.open_on_node(node, Vec::new(), true)?;
        let (screen, mut shown) = watch::channel(Screen::default());
        let printed = screen.clone();
        let reader = self.component().spawn(async move {
            while let Some(message) = output.recv().await {
                if let Output::Stdout(bytes) | Output::Stderr(bytes) = message {
                    printed.send_modify(|screen| {
                        screen.text.extend_from_slice(&bytes);
                        let surplus = screen.text.len().saturating_sub(TEXT_MAX);
                        screen.text.drain(..surplus);
                    });
                }
            }
            printed.send_modify(|screen| screen.has_ended = true);
        });
        let terminal = Terminal { keys, screen, reader: reader.abort_handle() };
        {
            let terminals = &mut self.locked().terminals;
            terminals.last = terminals.last.max(number);
            terminals.open.insert(number, terminal.clone());
        }
        // This cannot fail: `terminal` holds the sender.
        let _ = shown.wait_for(Screen::is_idle).await;
        Ok(terminal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, is_idle: bool, output: &str) {
        let screen = Screen { text: text.into(), has_ended: false };
        assert_eq!((screen.is_idle(), screen.output().as_str()), (is_idle, output), "{text:?}");
    }

    #[test]
    fn the_output_is_between_the_command_and_the_next_prompt() {
        check("ls\r\na\r\nb\r\n/etc # ", true, "a\nb");
        check("cd /etc\r\n/etc # ", true, "");
        check("sleep 9\r\n", false, "");
    }
}
