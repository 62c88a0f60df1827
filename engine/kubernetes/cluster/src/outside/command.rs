//! Runs a process of this computer as a program. Killing the program's component kills the process, and the process is
//! started again if it exits, as a container would be.

use std::fmt::Debug;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use labkit_programs::Programs;
use labkit_sim::Component;
use labkit_text::{Text, text};
use parking_lot::Mutex;
use tokio::sync::mpsc::Receiver;
use tokio::time::{Instant, sleep};

pub(crate) const TICK: Duration = Duration::from_millis(100);

const CONNECT_SECONDS_MAX: u64 = 60;
const RESTART_PAUSE: Duration = Duration::from_secs(1);

/// The limits of one cluster.
const EXITS_MAX: u32 = 5;
const REQUESTS_MAX: usize = 5000;
const SENT_MIB_MAX: usize = 32;
const PRINTED_MIB_MAX: usize = 16;
/// Further lines are not in the log, but can be among the last ones.
const LOGGED_LINES_MAX: usize = 2000;

const LAST_LINES: usize = 8;

/// Starts the processes of a command.
pub trait Launcher: Debug + Send + Sync {
    fn launch(&self, access: &Access) -> Result<Launched, Text>;
}

/// How a process reaches the cluster.
#[derive(Debug, Clone)]
pub struct Access {
    pub kubeconfig: String,
    pub server: SocketAddr,
}

pub struct Launched {
    pub process: Box<dyn Process>,
    /// The lines of its standard output and its standard error.
    pub output: Receiver<String>,
}

/// A process with all its children. Dropping it kills them.
pub trait Process: Send {
    fn inspect(&mut self) -> ProcessState;
}

#[derive(Debug)]
pub enum ProcessState {
    Running {
        /// Whether a thread runs or is ready to.
        is_busy: bool,
        /// How long it has waited for a processor since the last inspection.
        waited: Duration,
    },
    /// With its exit code or its signal, as a clause.
    Exited(Text),
    OverLimit(Text),
}

#[derive(Debug)]
pub(crate) struct Command {
    pub name: Arc<str>,
    access: Access,
    launcher: Arc<dyn Launcher>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Whether the current process has sent a request.
    is_connected: bool,
    is_busy: bool,
    waited: Duration,
    requests: usize,
    sent_bytes: usize,
    printed_bytes: usize,
    printed_lines: usize,
    last_lines: Vec<String>,
}

/// Marks the command as not connected when its process ends, also if its component is killed.
struct Connection<'a>(&'a Command);

impl Drop for Connection<'_> {
    fn drop(&mut self) {
        self.0.state.lock().is_connected = false;
    }
}

impl Command {
    #[cfg(feature = "edge")]
    pub fn new(name: &str, access: Access, launcher: Arc<dyn Launcher>) -> Command {
        Command { name: name.into(), access, launcher, state: Mutex::default() }
    }

    pub fn is_connected(&self) -> bool {
        self.state.lock().is_connected
    }

    pub fn is_busy(&self) -> bool {
        self.state.lock().is_busy
    }

    pub fn waited(&self) -> Duration {
        self.state.lock().waited
    }

    #[cfg(feature = "edge")]
    pub(super) fn count(&self, request: &labkit_client::Request) {
        let mut state = self.state.lock();
        state.is_connected = true;
        state.requests += 1;
        state.sent_bytes += request.body().len();
    }

    /// Returns when the command cannot go on.
    pub async fn run(self: Arc<Command>, programs: Programs, replica: Component) {
        let reason = match self.run_again_and_again(&programs, &replica).await {
            Ok(exit) => text!("the command has ended {EXITS_MAX} times; the last time, it {exit}"),
            Err(reason) => reason,
        };
        let output = self.state.lock().last_lines.join("\n  ");
        let output = (!output.is_empty()).then(|| text!("Its last output:\n  {output}"));
        programs.note_end(&self.name, &replica, Text::joined([reason].iter().chain(&output), "\n"));
    }

    async fn run_again_and_again(&self, programs: &Programs, replica: &Component) -> Result<Text, Text> {
        let mut exit = self.run_once(programs, replica).await?;
        if self.state.lock().requests == 0 {
            return Err(text!("the command {exit} before it sent a request to the cluster in $KUBECONFIG"));
        }
        for _ in 1..EXITS_MAX {
            let note =
                labkit_programs::Note { kind: "Error", text: text!("the command {exit}, and starts again") };
            replica.world().trace().record(replica.name(), replica.name(), note);
            sleep(RESTART_PAUSE).await;
            exit = self.run_once(programs, replica).await?;
        }
        Ok(exit)
    }

    /// Returns how the process has exited, or why it must not start again.
    async fn run_once(&self, programs: &Programs, replica: &Component) -> Result<Text, Text> {
        let Launched { mut process, mut output } = self.launcher.launch(&self.access)?;
        // A request of the killed process may have arrived after its end.
        drop(Connection(self));
        let (_connection, started) = (Connection(self), Instant::now());
        loop {
            let due = Instant::now() + TICK;
            self.read_until(due, &mut output, programs, replica).await;
            match process.inspect() {
                ProcessState::Running { is_busy, waited } => {
                    let mut state = self.state.lock();
                    state.is_busy = is_busy;
                    // If the tick is late, labkit itself has waited.
                    state.waited += waited.min(TICK).max(due.elapsed().saturating_sub(TICK));
                    state.check_limits(started.elapsed())?;
                }
                ProcessState::Exited(exit) => {
                    drop(process);
                    self.read_until(Instant::now() + TICK, &mut output, programs, replica).await;
                    return Ok(exit);
                }
                ProcessState::OverLimit(limit) => return Err(limit),
            }
        }
    }

    async fn read_until(
        &self,
        end: Instant,
        output: &mut Receiver<String>,
        programs: &Programs,
        replica: &Component,
    ) {
        while let Ok(Some(line)) = tokio::time::timeout_at(end, output.recv()).await {
            if self.state.lock().add_line(&line) <= LOGGED_LINES_MAX {
                programs.print(&self.name, replica, &line);
            }
            if Instant::now() >= end {
                return;
            }
        }
        tokio::time::sleep_until(end).await;
    }
}

impl State {
    /// Returns the number of the line.
    fn add_line(&mut self, line: &str) -> usize {
        // An empty line costs time, too.
        self.printed_bytes += line.len().max(80);
        self.printed_lines += 1;
        let shown = line.chars().take(300).map(|letter| if letter.is_control() { ' ' } else { letter });
        self.last_lines.push(shown.collect());
        self.last_lines.drain(..self.last_lines.len().saturating_sub(LAST_LINES));
        self.printed_lines
    }

    fn check_limits(&self, age: Duration) -> Result<(), Text> {
        if !self.is_connected && age.as_secs() >= CONNECT_SECONDS_MAX {
            Err(text!(
                "the command sent no request to the cluster in $KUBECONFIG within {CONNECT_SECONDS_MAX} seconds"
            ))
        } else if self.requests > REQUESTS_MAX {
            Err(text!("the command sent more than {REQUESTS_MAX} requests in one run"))
        } else if self.sent_bytes > SENT_MIB_MAX << 20 {
            Err(text!("the command sent more than {SENT_MIB_MAX} MiB in one run"))
        } else if self.printed_bytes > PRINTED_MIB_MAX << 20 {
            Err(text!("the command printed more than {PRINTED_MIB_MAX} MiB in one run"))
        } else {
            Ok(())
        }
    }
}
