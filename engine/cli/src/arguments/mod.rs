//! The command line. clap prints the doc comments as English help; [`crate::help`] adds examples, groups and the Korean
//! translation.

mod certs;
mod etcd;
pub mod etcd_flags;
mod explain;
mod fault;
mod grade;
mod node;
mod raft;
mod up;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};

pub use certs::{CertsArguments, CertsVerb};
pub use etcd::{ClusterState, CompactionMode, EtcdArguments};
pub use explain::{ExplainArguments, ExplainVerb};
pub use fault::{FaultArguments, FaultVerb};
pub use grade::{GradeArguments, GradeFormat, GradeOn, WorkerArguments};
pub use node::NodeArguments;
pub use raft::{RaftArguments, RaftVerb};
pub use up::UpArguments;

/// Hands-on labs about how Kubernetes works inside: real kubectl and etcdctl against a control plane that boots in
/// milliseconds.
#[derive(Debug, Parser)]
#[command(name = "labkit", version, disable_help_subcommand = false, infer_subcommands = false)]
pub struct Arguments {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// Options of every command.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Global options")]
pub struct Global {
    /// The course's folder [default: the nearest parent folder with labs/course.yaml, else the built-in course].
    #[arg(long, global = true, value_name = "DIR")]
    pub course: Option<PathBuf>,
    /// The language, en or ko [default: the language of this terminal's lab, else LANG].
    #[arg(long, global = true, value_enum, value_name = "LANGUAGE", hide_possible_values = true)]
    pub lang: Option<LanguageTag>,
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// Print without colours, like NO_COLOR=1.
    #[arg(long, global = true)]
    pub no_color: bool,
}

/// The value of `--lang`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum LanguageTag {
    En,
    Ko,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Take a 60-second tour, without kubectl.
    ///
    /// Boots a control plane with three etcd members, kills the leader while a client writes, shows the messages
    /// between the members, and explains one failed check. Begin here.
    Tour(TourArguments),
    /// Start a lab with its own control plane, for use with kubectl and etcdctl.
    ///
    /// The control plane runs in the background until `labkit stop`, even after this terminal closes. Prints the line
    /// that points kubectl and etcdctl at it, and the first task. Your ~/.kube/config is not touched. Your work is
    /// saved: if the lab's process ended without `labkit stop`, the lab continues where it was.
    Start(StartArguments),
    /// Check the running lab: which checks pass, which do not yet, and why.
    ///
    /// Run it as often as you like. For a check that fails, it prints what was expected, what was found, and where to
    /// look. It also lists the questions that are still open.
    Check(LiveArguments),
    /// Check continuously while you work.
    ///
    /// Shows which checks pass, which do not yet, and why, and checks again whenever the lab changes. Keep it open in a
    /// second terminal. Keys: n begins the next task, h gives a hint, l lists the labs, c checks now, q quits while the
    /// lab keeps running. Without a terminal it prints a line for each change; with --json, one JSON document per line.
    Watch(LiveArguments),
    /// Finish the current task with its current score, and begin the next one.
    ///
    /// The current points of the task become final. When all checks of a task pass, the next task begins automatically and
    /// this command is not needed.
    Next(LiveArguments),
    /// Get the next hint for the checks that still fail.
    ///
    /// Each call gives one more hint, from a nudge to nearly the answer.
    Hint(LiveArguments),
    /// Answer a question of the lab.
    ///
    /// Some tasks ask about your observations. Without an ID, lists the questions.
    Answer(AnswerArguments),
    /// Inject a fault, or heal it.
    ///
    /// Without a verb, lists the faults and the possible targets. TARGET is a name such as etcd/etcd1, scheduler,
    /// kubelet/worker2 or node/worker2 (the machine's power), or a role: etcd/leader, scheduler/leader,
    /// controllerManager/leader. LINK is two groups: "etcd1 | etcd2, etcd3".
    Fault(FaultArguments),
    /// Fast-forward the lab's time.
    ///
    /// Every timer in between fires in order, so you do not have to wait 40 s for NotReady. Without a duration, prints the
    /// lab's time.
    Clock(ClockArguments),
    /// Pause the lab's time.
    ///
    /// Requests are still answered, but no timer fires: there are no heartbeats, no expiring leases, no retries.
    /// Continue with `labkit step` or `labkit resume`.
    Pause(LiveArguments),
    /// Advance paused time by a step.
    ///
    /// A step is one second unless you give a duration. Every timer in between fires in order, then the time is paused
    /// again.
    Step(StepArguments),
    /// Resume the lab's time.
    Resume(LiveArguments),
    /// Step through Raft, one message at a time.
    ///
    /// Without a verb, shows each member's role, term, last index, committed index and applied index. While messages
    /// are held, the lab's time is paused: no election starts unless you advance time with `labkit step`, and a write
    /// waits until you have delivered the messages that commit it.
    Raft(RaftArguments),
    /// Show what happened, message by message.
    ///
    /// Shows the messages and faults of the running lab, else of the last run, without heartbeats. With --at, shows the
    /// store or an object at a revision: etcd keeps every revision until it is compacted.
    Timeline(TimelineArguments),
    /// Show why something happens in the running lab.
    ///
    /// `labkit explain schedule POD` shows how the scheduler chose a node. `labkit explain packet FROM TO:PORT` follows
    /// the next packet from a pod through the rules of kube-proxy and the network policies, without sending it. `labkit
    /// explain request` shows what the API server decided about a request.
    Explain(ExplainArguments),
    /// Run a command on a node of the cluster, or open a shell there.
    ///
    /// As over SSH: `ps`, `systemctl status kubelet`, `journalctl -u kubelet`, `crictl ps`, and the usual commands on
    /// files. The exit code is the command's. Works in a lab and, in a terminal with its variables, with `labkit up`.
    Node(NodeArguments),
    /// Check or renew the certificates of the control plane.
    ///
    /// Runs `kubeadm certs` on the nodes of the control plane, as `labkit node` does. Works in a lab that has such nodes
    /// and, in a terminal with its variables, with `labkit up --control-plane`.
    Certs(CertsArguments),
    /// Show the components, their addresses and your points.
    Status(LiveArguments),
    /// Restart the running lab from the beginning, with a fresh cluster.
    ///
    /// Ports and files stay the same, so your terminals keep working. Your best points in the course are kept, too, and
    /// `labkit restore previous` brings back your work.
    Reset(LiveArguments),
    /// Save the running lab's state, to return to it later.
    ///
    /// Saves everything that you have done so far. `labkit restore` brings the lab back to this moment as often as you
    /// like, even after `labkit stop`: try something, and undo it.
    Snapshot(SnapshotArguments),
    /// Return the running lab to a snapshot.
    ///
    /// Restarts the lab and replays the steps of the snapshot at their original times, as fast as possible. Ports,
    /// files and generated names stay the same, so your terminals keep working.
    Restore(RestoreArguments),
    /// Save your work as a submission.
    ///
    /// Your writes, faults and answers go into DIR/submission.yaml with their times. `labkit run LAB --submission DIR`
    /// grades it as your instructor will.
    Submit(SubmitArguments),
    /// Stop the running lab.
    ///
    /// Stops the control plane and removes its files. Your work is saved: `labkit start LAB --continue` continues it,
    /// and `labkit start LAB` begins from the start.
    Stop(StopArguments),
    /// Run a cluster without a lab, in this terminal.
    ///
    /// For your own experiments, and for test suites that need an API server. The flags are those of kube-apiserver, as
    /// far as labkit supports them. Prints the line that points kubectl at the cluster; Ctrl-C stops it and removes its
    /// files.
    Up(UpArguments),
    /// Grade a submission in virtual time.
    ///
    /// Without a flag, grades start/, the state in which a student begins, so that you see every check fail. The same
    /// lab, submission and seed give the same report, byte for byte.
    Run(RunArguments),
    /// Grade a class: every submission in a folder, on all cores.
    ///
    /// DIR has one folder per student, named after the student, with submission.yaml in it (or in a folder named after
    /// the lab, as `labkit submit` writes it). The student's name selects the student's variants. The grades do not
    /// depend on the number of jobs. Submissions are data: each is read and replayed in a process with few rights and
    /// limited time and memory. A submission that exceeds its limits loses only its own points, and its report says so.
    /// With --out, each report is written as soon as it is done: after Ctrl-C or on a full disk the finished reports
    /// remain, and --resume continues from there.
    ///
    /// Exit codes: 0 when every submission was graded, whatever its grade; 1 when some were not, because they exceeded
    /// their limits or grading was interrupted; 2 when the command or the lab is wrong; 3 when labkit itself failed on
    /// a submission.
    Grade(GradeArguments),
    /// Test labs.
    ///
    /// Checks every file, then grades: start/ must score below full marks, solution/ must get full marks, each
    /// submission in wrong/ must fail exactly the checks that it names, and the results must be the same over several
    /// seeds. No check may pass on an empty cluster. Then it mutates the solution, one mistake at a time, and lists the
    /// mistakes that cost no points.
    Lint(LintArguments),
    /// Write a copy of the course for students, without solutions.
    ///
    /// The folder contains the named labs, or all, with their texts and start files, but without solution/ and wrong/.
    /// Students run `labkit start LAB` in it.
    Pack(PackArguments),
    /// Create a lab or a course.
    #[command(subcommand)]
    New(NewCommand),
    /// Write the JSON Schemas of lab files, for your editor.
    ///
    /// Writes them to the folder schemas/, where the files of `labkit new lab` refer to them: beside labs/, in a
    /// course's own folder, or beside a lab that belongs to no course. With --check, only reports whether they are up
    /// to date.
    Schema(SchemaArguments),
    /// Run one etcd member in this terminal, with etcd's flags.
    ///
    /// Three terminals, or three machines, make a cluster: give each member its own --name and URLs, and all of them
    /// the same --initial-cluster. The standard etcdctl works with it. A write is acknowledged once it is on the disks
    /// of a majority, so you can kill a member at any time and start it again with the same command line. It then reads
    /// its log and its last snapshot from the data directory; the --initial... flags apply only to the first start. Ctrl-C
    /// ends it.
    Etcd(EtcdArguments),
    /// Build the course as a book, or serve it.
    #[cfg(feature = "book")]
    #[command(subcommand)]
    Book(BookCommand),
    /// Run a lab's control plane. `labkit start` runs this command.
    #[command(hide = true)]
    Daemon(StartArguments),
    /// Grade the submissions that `labkit grade` sends to this process.
    #[command(hide = true)]
    GradeWorker(WorkerArguments),
}

#[derive(Debug, Args)]
pub struct TourArguments {
    /// Print everything at once, without pauses.
    #[arg(long)]
    pub fast: bool,
}

#[derive(Debug, Clone, Args)]
pub struct StartArguments {
    /// A lab's name, its number such as 2.4, or the path of its folder.
    pub lab: String,
    /// Run in this terminal; Ctrl-C stops the lab.
    #[arg(long)]
    pub foreground: bool,
    /// The student whose variants the lab uses, as in `labkit grade` [default: LABKIT_STUDENT, else the variants of
    /// `labkit run`].
    #[arg(long, value_name = "ID", conflicts_with = "snapshot")]
    pub student: Option<String>,
    /// Begin at a snapshot.
    #[arg(long, value_name = "NAME")]
    pub snapshot: Option<String>,
    /// Continue your last work, even if you stopped the lab.
    #[arg(long = "continue", conflicts_with_all = ["snapshot", "fresh"])]
    pub continue_last: bool,
    /// Begin from the start, even if the lab was not stopped.
    #[arg(long, conflicts_with = "snapshot")]
    pub fresh: bool,
}

#[derive(Debug, Args)]
pub struct SnapshotArguments {
    /// The snapshot's name; an existing snapshot of that name is replaced.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// The snapshot's name.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    /// List the running lab's snapshots instead.
    #[arg(long)]
    pub list: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct PackArguments {
    /// Labs: names or numbers such as 2.4 [default: all].
    #[arg(value_name = "LAB")]
    pub labs: Vec<String>,
    /// Leave out solutions and wrong submissions. This flag is required.
    #[arg(long, required = true)]
    pub student: bool,
    /// The folder to write; it must not exist yet.
    #[arg(long, value_name = "DIR", default_value = "labkit-student")]
    pub out: PathBuf,
}

#[derive(Debug, Args)]
pub struct LiveArguments {
    #[command(flatten)]
    pub selector: LabSelector,
}

/// Selects one of the running labs.
#[derive(Debug, Clone, Args)]
pub struct LabSelector {
    /// The running lab, if there are several [default: LABKIT_LAB, else the only one].
    #[arg(long = "lab", value_name = "NAME")]
    pub name: Option<String>,
}

#[derive(Debug, Args)]
pub struct AnswerArguments {
    /// The question's id, as `labkit check` shows it.
    pub id: Option<String>,
    /// Your answer: a word, a number, or a JSON value.
    #[arg(allow_hyphen_values = true)]
    pub value: Option<String>,
    /// Further words of an answer without quotes, such as `a, b`.
    #[arg(hide = true)]
    pub more: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct ClockArguments {
    /// How far to fast-forward: +40s, +5m, +1h30m, +366d.
    pub by: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct StepArguments {
    /// The length of the step: 1s, 200ms, 1m30s [default: 1s].
    pub by: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct TimelineArguments {
    /// Only messages about an object: pod/web, or key/NAME for a key of etcd.
    #[arg(long, value_name = "KIND/NAME")]
    pub object: Option<String>,
    /// Only messages from or to a component: scheduler, etcd1, worker1.
    #[arg(long, value_name = "NAME")]
    pub component: Option<String>,
    /// Show the store at this revision, or the object of --object; 0 is the current revision.
    #[arg(long, value_name = "REV", allow_negative_numbers = true, conflicts_with_all = ["component", "format", "limit"])]
    pub at: Option<i64>,
    /// The output format.
    #[arg(long, value_enum)]
    pub format: Option<TimelineFormat>,
    /// The number of messages, counted from the latest [default: 60 on a terminal, else all].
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
    #[cfg(feature = "book")]
    Mermaid,
    #[cfg(feature = "book")]
    Html,
}

#[derive(Debug, Subcommand)]
pub enum NewCommand {
    /// Create a working lab to use as a starting point.
    ///
    /// Creates a folder with lab.yaml, both READMEs, start/, solution/ and two wrong submissions. `labkit lint` finds
    /// no problem in it; change it one thing at a time.
    Lab(NewLabArguments),
    /// Create a course with a first lab.
    ///
    /// Creates a folder with course.yaml, a working lab, and README.md, the first page of the course's book. The course
    /// has one language, that of --lang. `labkit lint` tests it, `labkit book build` builds its book.
    Course(NewCourseArguments),
}

#[derive(Debug, Args)]
pub struct NewLabArguments {
    /// The lab's name: lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// The folder to create the lab's folder in [default: here].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct NewCourseArguments {
    /// The course's name: lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// The folder to create the course's folder in [default: here].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct SubmitArguments {
    /// The folder to write to [default: a folder named after the lab, here].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Replace an existing submission.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct StopArguments {
    /// Stop every running lab.
    #[arg(long, conflicts_with = "name")]
    pub all: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct RunArguments {
    /// Labs: names, numbers such as 2.4, or paths of their folders.
    #[arg(required = true, value_name = "LAB")]
    pub labs: Vec<String>,
    /// Grade the reference solution.
    #[arg(long, conflicts_with = "submission")]
    pub solution: bool,
    /// Grade this submission: a folder with submission.yaml.
    #[arg(long, value_name = "DIR")]
    pub submission: Option<PathBuf>,
    /// The seed of the variants, and of random choices that the submission does not record [default: the seed of the
    /// student who recorded the submission, else 1]
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Grade as for this student, with the same variants and random choices as `labkit grade`.
    #[arg(long, value_name = "ID", conflicts_with = "seed")]
    pub student: Option<String>,
    /// Write the report to this file, too, as JSON unless --format is given.
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    /// The report's format.
    #[arg(long, value_enum)]
    pub format: Option<Format>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    Text,
    Json,
    Junit,
    Markdown,
}

#[derive(Debug, Args)]
pub struct LintArguments {
    /// Labs: names, numbers such as 2.4, or folders of labs or courses [default: the whole course].
    #[arg(value_name = "LAB")]
    pub labs: Vec<PathBuf>,
    /// The number of seeds to grade with.
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub seeds: u64,
}

#[derive(Debug, Args)]
pub struct SchemaArguments {
    /// Write nothing; exit with 1 if a file is not up to date.
    #[arg(long)]
    pub check: bool,
    /// The folder to write to [default: schemas/ beside labs/, or in a course's own folder].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
}

#[cfg(feature = "book")]
#[derive(Debug, Subcommand)]
pub enum BookCommand {
    /// Grade the course and build its book.
    ///
    /// Grades each lab's reference solution and includes the results, diagrams and timelines of that run. The book
    /// works without a network.
    Build(BookBuildArguments),
    /// Build the book and serve it on a local port.
    ///
    /// The page of a lab that runs on this machine shows its checks and messages live.
    Serve(BookServeArguments),
    /// Act as an mdBook preprocessor, for `mdbook build book`.
    Preprocess(BookPreprocessArguments),
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookBuildArguments {
    /// The folder to write the book to [default: target/book in a checkout, else labkit-book].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookServeArguments {
    #[command(flatten)]
    pub build: BookBuildArguments,
    /// The port on 127.0.0.1; 0 for any free one.
    #[arg(long, value_name = "PORT", default_value_t = 3000)]
    pub port: u16,
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookPreprocessArguments {
    #[command(subcommand)]
    pub question: Option<PreprocessQuestion>,
}

/// The question that mdBook asks before it sends the book.
#[cfg(feature = "book")]
#[derive(Debug, Subcommand)]
pub enum PreprocessQuestion {
    /// Report by the exit code whether the preprocessor supports a renderer.
    Supports { renderer: String },
}
