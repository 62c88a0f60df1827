//! Enters the commands of a page as a student does: in one shell, one after the other. It observes how each of them ends.
//!
//! - `terminal`: the keys and the screen.

mod terminal;

use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::node::{HOME, WORKSTATION};
use labkit_course::LabFolder;
use labkit_live::LiveLab;
use labkit_live::session::TaskPace;
use labkit_run::rest::has_unsettled_pod;
use labkit_sim::World;
use labkit_text::Language;

use crate::paste::{READING_TIME, start};
use terminal::{Screen, Terminal};

/// The shell reads each command from a file, because it would complete a tab in a here-document. The other files get the
/// errors, which a terminal mixes with the output, and the exit code with the current directory.
const COMMAND_FILE: &str = "/tmp/.command";
const ERRORS_FILE: &str = "/tmp/.errors";
const STATUS_FILE: &str = "/tmp/.status";

/// A reader takes a command that runs this long for a watch. Deleting a namespace with its pods takes less.
const LESSON_PATIENCE: Duration = Duration::from_secs(75);
/// The time that a command gets to end after Ctrl-C.
const INTERRUPT_TIME: Duration = Duration::from_secs(5);
/// How often a reader looks whether the pods are ready, before trying a command again.
const LOOKS_MAX: usize = 12;

/// The beginning of a line that tells what labkit does not simulate.
const GAP_MARK: &str = "labkit: ";
/// Maximum length of a failure's message, in characters.
const MESSAGE_LENGTH_MAX: usize = 300;

/// How a command has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ending {
    /// It has printed no error, or has the exit code 0. `grep` without a match and `kubectl auth can-i` end in this way.
    Succeeded,
    /// With the first line of its errors.
    Failed(String),
    /// It has failed at a limit of labkit, with the description of that limit.
    NotSimulated(String),
    /// It has opened an editor, in which nothing was changed.
    Edited,
    /// It did not end. Until the next command, it still runs.
    Endless,
}

/// A student in a lab that saves nothing. The world must run in virtual time.
pub struct Typist {
    live: Arc<LiveLab>,
    terminal: Terminal,
    directory: String,
    is_in_inner_shell: bool,
}

impl Typist {
    /// Returns `None` if the lab's cluster does not boot.
    pub async fn start(world: &World, lab: &LabFolder, language: Language) -> Option<Typist> {
        let live = start(world, lab, TaskPace::Student, language).await?;
        let terminal = Terminal::open(&live);
        Some(Typist { live, terminal, directory: HOME.to_owned(), is_in_inner_shell: false })
    }

    pub fn live(&self) -> &Arc<LiveLab> {
        &self.live
    }

    /// The current directory on the workstation.
    pub fn directory(&self) -> &str {
        &self.directory
    }

    /// Whether commands go to a shell that an earlier one has opened, such as `kubectl exec -it`.
    pub fn is_in_inner_shell(&self) -> bool {
        self.is_in_inner_shell
    }

    /// Enters a command of a guided lab, and reads its output. One that fails while pods are starting is tried again, and
    /// one that does not end is interrupted.
    pub async fn follow(&mut self, command: &str) -> Ending {
        let ending = self.try_patiently(command).await;
        if ending == Ending::Endless {
            self.interrupt().await;
        }
        tokio::time::sleep(READING_TIME).await;
        ending
    }

    /// Like [`Typist::follow`], but neither interrupts nor reads.
    pub async fn try_patiently(&mut self, command: &str) -> Ending {
        let was_inside = self.is_in_inner_shell;
        let ending = self.enter(command, LESSON_PATIENCE).await;
        let live = self.live.clone();
        let is_starting = || has_unsettled_pod(live.session().run());
        if !matches!(ending, Ending::Failed(_)) || was_inside || !is_starting() {
            return ending;
        }
        for _ in 0..LOOKS_MAX {
            let was_starting = is_starting();
            tokio::time::sleep(READING_TIME).await;
            if !was_starting {
                break;
            }
        }
        self.enter(command, LESSON_PATIENCE).await
    }

    /// Enters a command, and waits at most for `patience`.
    pub async fn enter(&mut self, command: &str, patience: Duration) -> Ending {
        let was_inside = self.is_in_inner_shell;
        let keys = if was_inside {
            format!("{command}\n")
        } else {
            self.write(COMMAND_FILE, &format!("{command}\n"));
            self.write(STATUS_FILE, "");
            format!(". {COMMAND_FILE} 2>{ERRORS_FILE}; echo \"$? $PWD\" >{STATUS_FILE}\n")
        };
        let Some(screen) = self.press(&keys, patience).await else { return Ending::Endless };
        let status = self.read(STATUS_FILE);
        let status = status.trim_end().split_once(' ');
        self.is_in_inner_shell = status.is_none() && !screen.has_ended;
        if screen.has_ended {
            self.open_another_terminal().await;
        }
        if let Some((_, directory)) = status {
            directory.clone_into(&mut self.directory);
        }
        if screen.has_opened_editor {
            return Ending::Edited;
        }
        // The exit code of an inner shell is that of its last command.
        match status {
            Some((code, _)) if code != "0" && !was_inside => failure(&self.read(ERRORS_FILE), &screen.text),
            _ => Ending::Succeeded,
        }
    }

    /// Presses Ctrl-C. A shell that hangs is replaced.
    pub async fn interrupt(&mut self) {
        let Some(screen) = self.terminal.press("\x03", INTERRUPT_TIME, Screen::has_prompt).await else {
            return self.open_another_terminal().await;
        };
        self.is_in_inner_shell = !has_own_prompt(&screen);
    }

    /// Continues in the same directory, and leaves the current command running.
    pub async fn open_another_terminal(&mut self) {
        self.terminal = Terminal::open(&self.live);
        self.is_in_inner_shell = false;
        let keys = format!("cd {}\n", labkit_notation::shell_words::shell_quoted(&self.directory));
        self.terminal.press(&keys, INTERRUPT_TIME, Screen::has_prompt).await;
    }

    async fn press(&self, keys: &str, patience: Duration) -> Option<Screen> {
        // A job in the background can print after the prompt.
        let is_done = |screen: &Screen| {
            if self.read(STATUS_FILE).is_empty() {
                screen.has_prompt() && !has_own_prompt(screen)
            } else {
                has_own_prompt(screen)
            }
        };
        self.terminal.press(keys, patience, is_done).await
    }

    fn write(&self, path: &str, text: &str) {
        // On a full disk, the command fails.
        let _ = self.live.files().write(path, text.as_bytes(), false, self.live.clock().now());
    }

    fn read(&self, path: &str) -> String {
        String::from_utf8_lossy(&self.live.files().read(path).unwrap_or_default()).into_owned()
    }
}

fn has_own_prompt(screen: &Screen) -> bool {
    screen.text.contains(&format!("\nroot@{WORKSTATION}:"))
        || screen.text.ends_with(&format!("root@{WORKSTATION}:~# "))
}

/// Describes the end of a command whose exit code is not 0.
fn failure(errors: &str, screen: &str) -> Ending {
    let shortened =
        |line: &str| line.chars().filter(|letter| !letter.is_control()).take(MESSAGE_LENGTH_MAX).collect();
    let lines = errors.lines().map(str::trim).filter(|line| !line.is_empty());
    let Some(last) = lines.clone().next_back() else { return Ending::Succeeded };
    // Warnings and notes come before the error.
    let mut messages = lines.clone().filter(|line| !line.starts_with("Warning"));
    let first_error = messages.clone().find(|line| line.to_lowercase().starts_with("error"));
    let first_error = first_error.or_else(|| messages.find(|line| line.contains(": ")));
    let gap = errors.lines().chain(screen.lines()).find_map(|line| Some(line.split_once(GAP_MARK)?.1));
    match gap {
        Some(gap) => Ending::NotSimulated(shortened(gap)),
        None => Ending::Failed(shortened(first_error.unwrap_or(last))),
    }
}

impl Ending {
    /// Returns the message of a failure that keeps a reader from going on. `text` is the part of the page around `command`.
    ///
    /// A failure is harmless if the text quotes it, or if an object is created or deleted in a second way.
    pub fn obstacle(&self, command: &str, text: &str) -> Option<&str> {
        let message = match self {
            Ending::Failed(message) => message,
            Ending::NotSimulated(gap) => return (!quotes(text, gap)).then_some(gap),
            Ending::Succeeded | Ending::Edited | Ending::Endless => return None,
        };
        let reason =
            message.split_once("Error from server (").and_then(|(_, rest)| Some(rest.split_once(')')?.0));
        let is_repeated = message.contains("already exists")
            || (reason == Some("NotFound") && command.split_whitespace().any(|word| word == "delete"));
        let is_quoted = quotes(text, message)
            || reason.is_some_and(|reason| text.to_lowercase().contains(&reason.to_lowercase()));
        (!is_repeated && !is_quoted).then_some(message)
    }
}

/// Whether a text has the first words of a message. The later ones often have generated names.
fn quotes(text: &str, message: &str) -> bool {
    const WORDS: usize = 6;
    let beginning: Vec<&str> = message.split_whitespace().take(WORDS).collect();
    text.split_whitespace().collect::<Vec<_>>().join(" ").contains(&beginning.join(" "))
}
