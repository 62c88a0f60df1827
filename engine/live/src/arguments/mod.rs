//! The command line of the commands that work both on the student's computer and on the workstation. clap prints the doc
//! comments as English help; [`crate::help`] adds examples, groups and the Korean translation.

mod explain;
mod fault;
mod node;
mod raft;

use std::fmt;
use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use labkit_lab::{Language, Text};

pub use explain::{ExplainArguments, ExplainVerb};
pub use fault::{FaultArguments, FaultVerb, Injection};
pub use node::NodeArguments;
pub use raft::{RaftArguments, RaftVerb};

// The commands that are the same on every host. A doc comment would replace the help of `labkit`.
#[derive(Debug, Subcommand)]
pub enum LabCommand {
    /// Show the text of the current task.
    ///
    /// The first task is shown with the introduction of the lab. To read another task, give its number or ID.
    Task(TaskArguments),
    /// Check the running lab and explain any checks that fail.
    ///
    /// Run it as often as you like. For a check that fails, it prints what was expected, what was found, and where to
    /// look. It also lists the questions that are still open.
    Check(LiveArguments),
    /// Finish the current task with its current score, and begin the next one.
    ///
    /// Your score for the task becomes final. When all checks of a task pass, the next task begins automatically and
    /// this command is not needed.
    Next(LiveArguments),
    /// Get the next hint for the checks that still fail.
    ///
    /// Each run reveals one more hint. The first hints are general, and later ones are more specific.
    Hint(LiveArguments),
    /// Answer one of the lab's questions.
    ///
    /// Some tasks ask about your observations. If no ID is given, the questions are listed.
    Answer(AnswerArguments),
    /// Inject or heal a fault.
    ///
    /// If no verb is given, lists the faults and the available targets. TARGET is a name such as etcd/etcd1, scheduler,
    /// kubelet/worker2 or node/worker2 (the whole machine), or a role such as etcd/leader, scheduler/leader or
    /// controllerManager/leader. LINK specifies the two sides of a connection, separated by `|`, for example "etcd1 |
    /// etcd2, etcd3".
    Fault(FaultArguments),
    /// Fast-forward the lab's clock.
    ///
    /// Timers that expire along the way fire in order, so you do not have to wait 40 seconds for a node to become
    /// NotReady. If no duration is given, prints the current lab time.
    Clock(ClockArguments),
    /// Pause the lab's clock.
    ///
    /// Requests are still served, but timers do not fire, so there are no heartbeats, lease expirations or retries.
    /// Continue with `labkit step` or `labkit resume`.
    Pause(LiveArguments),
    /// Advance the paused clock by one step.
    ///
    /// A step is one second unless you specify a duration. Timers that expire during the step fire in order, and then
    /// the clock is paused again.
    Step(StepArguments),
    /// Resume the lab's clock.
    Resume(LiveArguments),
    /// Step through Raft, one message at a time.
    ///
    /// If no verb is given, shows each member's role, term, last index, committed index and applied index. While
    /// messages are held, the lab's clock is paused: no election starts unless you advance time with `labkit step`, and
    /// a write waits until you have delivered the messages that commit it.
    Raft(RaftArguments),
    /// Explain a decision made in the running lab.
    ///
    /// `labkit explain schedule POD` shows how the scheduler chose a node. `labkit explain packet FROM TO:PORT` follows
    /// the next packet from a pod through the rules of kube-proxy and the network policies, without sending it. `labkit
    /// explain request` shows what the API server decided about a request.
    Explain(ExplainArguments),
    /// Show the components, their addresses and your points.
    Status(LiveArguments),
    /// Restart the running lab from the beginning, or restart one task.
    ///
    /// Ports and files stay the same, so your terminals keep working. Your best score is also kept, and `labkit restore
    /// previous` brings back your work.
    Reset(ResetArguments),
    /// Save the running lab's state so that you can return to it later.
    ///
    /// Saves everything that you have done so far. `labkit restore` brings the lab back to this moment as often as you
    /// like, even after `labkit stop`, so you can experiment and then undo your changes.
    Snapshot(SnapshotArguments),
    /// Restore the running lab from a snapshot.
    ///
    /// Restarts the lab and replays the steps of the snapshot at their original times, as fast as possible. Ports,
    /// files and generated names stay the same, so your terminals keep working.
    Restore(RestoreArguments),
    /// Save your work as a submission.
    ///
    /// Your writes, faults and answers are saved to DIR/submission.yaml with their timestamps. `labkit run LAB
    /// --submission DIR` grades it the same way your instructor will.
    Submit(SubmitArguments),
}

// The commands that each host runs in its own way: only the student's computer has a last run, and the streams differ.
#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// Show what happened, message by message.
    ///
    /// Shows the messages and faults of the running lab, or of the last run if no lab is running. Heartbeats are
    /// omitted. With --at, shows the store or an object as it was at the given revision; etcd keeps every revision
    /// until it is compacted.
    Timeline(TimelineArguments),
    /// Run a command on a node of the cluster, or open a shell there.
    ///
    /// Works like SSH: you can run `ps`, `systemctl status kubelet`, `journalctl -u kubelet`, `crictl ps`, and the
    /// usual file utilities. Exits with the exit code of the command.
    Node(NodeArguments),
}

// `help::EarlyOptions` reads these options.
#[derive(Debug, Clone, Args)]
pub struct OutputOptions {
    /// Output language, such as en or ko [default: the language of this terminal's lab, or $LANG].
    #[arg(long, global = true, value_name = "LANGUAGE", value_parser = language)]
    pub lang: Option<Language>,
    /// Print the output as JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// Disable colored output (same as setting NO_COLOR=1).
    #[arg(long, global = true)]
    pub no_color: bool,
}

/// Parses a language tag for clap.
pub fn language(tag: &str) -> Result<Language, InvalidValue> {
    tag.parse().map_err(InvalidValue)
}

/// Carries a parser's message through clap, with its translations.
#[derive(Debug)]
pub struct InvalidValue(pub(crate) Text);

impl fmt::Display for InvalidValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.en)
    }
}

impl std::error::Error for InvalidValue {}

/// Selects one of the running labs.
#[derive(Debug, Clone, Args)]
pub struct LabSelector {
    /// The lab to use when several are running [default: $LABKIT_LAB, or the only running lab].
    #[arg(long = "lab", value_name = "NAME")]
    pub name: Option<String>,
}

#[derive(Debug, Args)]
pub struct LiveArguments {
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct TaskArguments {
    /// Number or ID of the task [default: the current task].
    pub task: Option<String>,
    /// Also show the commands that solve the task.
    #[arg(long)]
    pub commands: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct AnswerArguments {
    /// ID of the question, as shown by `labkit check`.
    pub id: Option<String>,
    /// Your answer: a word, a number, or a JSON value.
    #[arg(allow_hyphen_values = true)]
    pub value: Option<String>,
    /// Remaining words of an unquoted answer, such as `a, b`.
    #[arg(hide = true)]
    pub more: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct ClockArguments {
    /// How far to advance the clock, for example +40s, +5m, +1h30m or +366d.
    pub by: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct StepArguments {
    /// Length of the step, for example 1s, 200ms or 1m30s [default: 1s].
    pub by: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct TimelineArguments {
    /// Show only messages about this object, such as pod/web. Use key/NAME for an etcd key.
    #[arg(long, value_name = "KIND/NAME")]
    pub object: Option<String>,
    /// Show only messages to or from this component, such as scheduler, etcd1 or worker1.
    #[arg(long, value_name = "NAME")]
    pub component: Option<String>,
    /// Show the store, or the object given by --object, at this revision. Use 0 for the current revision.
    #[arg(long, value_name = "REV", allow_negative_numbers = true, conflicts_with_all = ["component", "format", "limit"])]
    pub at: Option<i64>,
    /// The output format.
    #[arg(long, value_enum)]
    pub format: Option<TimelineFormat>,
    /// Show only the last N messages [default: 60 in a terminal, otherwise all].
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    /// Show the last run, even while a lab is running.
    #[arg(long, conflicts_with = "name")]
    pub last: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum TimelineFormat {
    Text,
    Json,
    Mermaid,
    Html,
}

#[derive(Debug, Args)]
pub struct ResetArguments {
    /// Restart only this task, given by its number or ID [default: the current task]. Earlier tasks keep their points,
    /// and your work in later tasks is repeated afterwards.
    #[arg(long, value_name = "TASK")]
    pub task: Option<Option<String>>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct SnapshotArguments {
    /// Name of the snapshot. An existing snapshot with the same name is overwritten.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// Name of the snapshot to restore, or the path to a file that you exported from a lab's page.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    /// List the running lab's snapshots instead of restoring one.
    #[arg(long)]
    pub list: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct SubmitArguments {
    /// Output folder [default: a subfolder of the current folder, named after the lab].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Replace an existing submission.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}
