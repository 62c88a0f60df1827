//! Reads commands from stdin and runs them. On a terminal, bash first reads `~/.bashrc`.

use std::time::Duration;

use labkit_gaps::{Gap, Gaps};
use labkit_sim::effects;

use super::prompt::Interrupted;
use super::{Flow, Shell};
use crate::signals::Signal;
use crate::streams::{Io, Stdin};
use crate::syntax::{self, List, pasted};

/// Time after which the commands of `~/.bashrc` are stopped.
const BASHRC_TIMEOUT: Duration = Duration::from_secs(5);
/// Variables that would change the prompt. A replay recognizes the end of a command by the usual prompt.
const PROMPT_VARIABLES: [&str; 2] = ["PS1", "PROMPT_COMMAND"];

impl Shell {
    pub async fn interactive(&mut self, reads_bashrc: bool, io: Io) -> i32 {
        let mut interrupts = self.context.interrupts.clone();
        interrupts.mark_unchanged();
        let _guard = io.stdin.enter_shell();
        self.is_interactive = self.context.is_terminal;
        let mut unused: Vec<&str> =
            PROMPT_VARIABLES.into_iter().filter(|name| self.stored(name).is_none()).collect();
        if reads_bashrc && self.is_interactive && self.is_bash {
            self.read_bashrc(&io).await;
            interrupts.mark_unchanged();
        }
        let (mut text, mut previous) = (String::new(), None);
        loop {
            if text.is_empty() && self.is_interactive {
                effects::note_prompt();
                self.print_news(&mut unused, &io).await;
            }
            let line = tokio::select! {
                biased;
                Ok(()) = interrupts.changed() => Err(Interrupted),
                line = self.read_line(&text, &mut previous, &io) => line,
            };
            let line = match line {
                Ok(None) => return self.exit(self.last, io).await,
                Ok(Some(line)) => line,
                Err(Interrupted) => {
                    text.clear();
                    self.last = Signal::INTERRUPT.exit_code();
                    continue;
                }
            };
            text.extend([line.as_str(), "\n"]);
            if syntax::is_unfinished(&text) {
                continue;
            }
            let flow = match syntax::parse(&text) {
                Ok(list) => self.run_typed(&list, &mut interrupts, &io, io.clone(), None).await,
                Err(error) => {
                    for message in [error.to_string()].into_iter().chain(pasted::note(&text)) {
                        self.print_error(&message, &io).await;
                    }
                    Some(Flow::Next(2))
                }
            };
            text.clear();
            self.last = flow.map_or(Signal::INTERRUPT.exit_code(), Flow::code);
            if let Some(Flow::Exit(code)) = flow {
                return self.exit(code, io).await;
            }
        }
    }

    /// Runs commands with the streams `io`. Returns `None` after Ctrl-C on the `session`, or after the timeout.
    async fn run_typed(
        &mut self,
        list: &List,
        interrupts: &mut labkit_sim::watch::Receiver<()>,
        session: &Io,
        io: Io,
        timeout: Option<Duration>,
    ) -> Option<Flow> {
        let (shells, depth, is_terminal) =
            (session.stdin.interactive_shells(), self.depth, self.is_interactive);
        let expired = async {
            match timeout {
                Some(timeout) => tokio::time::sleep(timeout).await,
                None => std::future::pending().await,
            }
        };
        self.pace.restart();
        let flow = tokio::select! {
            biased;
            () = expired => None,
            flow = self.list(list, io) => Some(flow),
            () = session.stdin.interrupted(interrupts, shells), if is_terminal => None,
        };
        // An interrupted command has not left its loops, functions and aliases.
        self.depth = depth;
        (0..self.scopes.len()).for_each(|_| self.leave_scope());
        self.running_aliases.clear();
        self.close_descriptors(0);
        flow
    }

    /// Runs `~/.bashrc`. It cannot read the terminal, end the shell or run for long, so that the user can always repair it.
    async fn read_bashrc(&mut self, io: &Io) {
        let Some(home) = self.value("HOME") else { return };
        let Ok(content) = self.context.files.read(&self.context.path(&format!("{home}/.bashrc"))) else {
            return;
        };
        let list = match syntax::parse(&String::from_utf8_lossy(&content)) {
            Ok(list) => list,
            Err(error) => {
                let why = error.to_string().replace("labkit: ", "");
                return self.print_error(&format!("labkit: ~/.bashrc was skipped: {why}"), io).await;
            }
        };
        let (mut interrupts, terminal) = (self.context.interrupts.clone(), self.terminal.take());
        interrupts.mark_unchanged();
        let own = Io { stdin: Stdin::from_bytes(b""), ..io.clone() };
        let flow = self.run_typed(&list, &mut interrupts, io, own, Some(BASHRC_TIMEOUT)).await;
        (self.terminal, self.streams) = (terminal, None);
        let problem = match flow {
            None => format!("was stopped; it can run for at most {} seconds", BASHRC_TIMEOUT.as_secs()),
            Some(Flow::Exit(_)) => "has exited; the shell stays open".to_owned(),
            Some(_) => return,
        };
        self.print_error(&format!("labkit: ~/.bashrc {problem}"), io).await;
    }

    /// Reports the jobs that have ended, the first assignment of each of the `unused` variables, the gaps of the last
    /// command, and the programs' news.
    async fn print_news(&mut self, unused: &mut Vec<&str>, io: &Io) {
        let ended: Vec<_> = self.listed_jobs().into_iter().filter(|job| !job.is_running()).collect();
        let mut news = self.report_jobs(&ended, false);
        for name in unused.extract_if(.., |name| self.stored(name).is_some()) {
            Gap::no_effect(name).report();
        }
        news.extend(Gaps::current().map(|gaps| gaps.end_command()));
        let columns = io.stdin.size().map_or(80, |(columns, _)| columns);
        for (_, program) in self.context.runtime.installed() {
            news.push_str(&program.before_prompt(&self.context, columns).await);
        }
        let _ = io.stderr.write(news).await;
    }
}
