//! The command line. clap prints the doc comments as English help; [`crate::help`] adds examples, groups and
//! translations. The commands that also work on the workstation are in [`labkit_live::arguments`].

mod certs;
mod etcd;
pub mod etcd_flags;
mod grade;
mod shell;
mod up;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use labkit_live::arguments::{HostCommand, LabCommand, LabSelector, LiveArguments, OutputOptions};

pub use certs::{CertsArguments, CertsVerb};
pub use etcd::{ClusterState, CompactionMode, EtcdArguments};
pub use grade::{GradeArguments, GradeFormat, GradeOn, WorkerArguments};
pub use shell::{CompletionArguments, DrillArguments, ShellArguments};
pub use up::UpArguments;

/// Hands-on labs for learning Kubernetes internals. Use kubectl and etcdctl against a control plane that boots
/// in milliseconds.
#[derive(Debug, Parser)]
#[command(name = "labkit", version, disable_help_subcommand = false, infer_subcommands = false)]
pub struct Arguments {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// Options shared by all commands.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Global options")]
pub struct Global {
    /// Path to the course folder [default: the nearest parent folder that contains labs/course.yaml, or the built-in
    /// course].
    #[arg(long, global = true, value_name = "DIR")]
    pub course: Option<PathBuf>,
    #[command(flatten)]
    pub output: OutputOptions,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Take a 60-second tour.
    ///
    /// Boots a control plane with three etcd members, kills the leader while a client writes, shows the messages
    /// between the members, and explains one failed check. Start here if you are new to labkit.
    Tour(TourArguments),
    /// Start or continue a lab, and open a shell for it.
    ///
    /// Opens your own shell, with kubectl and etcdctl connected to the lab. If you have not installed them, the shell uses
    /// the ones that are built into labkit. In bash, zsh and fish, the prompt shows the lab, and the Tab key completes
    /// commands. Run `labkit shell` in each terminal that you use. Inside such a shell, `labkit shell LAB` switches it to
    /// another lab. The lab keeps running after you exit the shell. Your ~/.kube/config is not modified.
    Shell(ShellArguments),
    /// Practice on an incident whose cause you do not know.
    ///
    /// Starts a small application that is broken by one to three causes, and opens a shell. Repair it, and run
    /// `labkit check`, which then explains the causes. A drill is a lab with a name such as drill-42, so all other
    /// commands work with it, including submit, grade and pack.
    Drill(DrillArguments),
    /// Start a lab in the background, without opening a shell.
    ///
    /// The control plane runs until you run `labkit stop`, even if you close this terminal. The command prints the first
    /// task and a shell command that points kubectl and etcdctl at the lab. Your ~/.kube/config is not modified. Your
    /// work is saved automatically. If the lab's process exited without `labkit stop`, the lab resumes where you left
    /// off.
    Start(StartArguments),
    #[command(flatten)]
    Lab(LabCommand),
    #[command(flatten)]
    Host(HostCommand),
    /// Check continuously while you work.
    ///
    /// Shows the text of the current task, which checks pass and why the others fail, and reruns the checks whenever the
    /// lab changes. Keep it open in a second terminal. Keys: t shows only the task, j and k scroll its text, n begins the
    /// next task, h gives a hint, l lists the labs, c checks now, and q quits without stopping the lab. If the output is
    /// not a terminal, the command prints one line per change. With --json, it prints one JSON document per line.
    Watch(LiveArguments),
    /// Run labkit's built-in kubectl.
    ///
    /// It has the commands, flags and output of kubectl 1.36, and names those that it does not support. It uses
    /// $KUBECONFIG, or else the running lab, and never changes ~/.kube/config. Run `labkit kubectl --help` to list its
    /// commands.
    Kubectl {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
        arguments: Vec<std::ffi::OsString>,
    },
    /// Run labkit's built-in etcdctl.
    ///
    /// It has the commands, flags and output of etcdctl 3.5, and names those that it does not support. It uses
    /// --endpoints or $ETCDCTL_ENDPOINTS, or else the running lab, or else 127.0.0.1:2379. Run `labkit etcdctl --help`
    /// to list its commands.
    Etcdctl {
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
        arguments: Vec<std::ffi::OsString>,
    },
    /// Check or renew the control plane certificates.
    ///
    /// Runs `kubeadm certs` on the control plane nodes, in the same way as `labkit node`. Available in a lab that has
    /// control plane nodes, or with `labkit up --control-plane`.
    Certs(CertsArguments),
    /// Stop the running lab.
    ///
    /// Stops the control plane and removes its files. Your work is saved. Run `labkit shell LAB` to resume it,
    /// and add --fresh to start over.
    Stop(StopArguments),
    /// Print a script that completes labkit's commands in your shell.
    ///
    /// The script also completes the names of the labs in the current course. `labkit shell` loads it automatically.
    Completion(CompletionArguments),
    /// Run a cluster without tasks in the foreground.
    ///
    /// Use this for your own experiments or for test suites that need an API server. Accepts a subset of the
    /// kube-apiserver flags. In another terminal, run `labkit shell up` to work with the cluster. Commands such as
    /// `labkit fault`, `labkit clock` and `labkit timeline` work as in a lab. Press Ctrl-C or run `labkit stop` to stop
    /// the cluster and remove its files.
    Up(UpArguments),
    /// Grade a submission in virtual time.
    ///
    /// By default, grades start/ (the state that students start from), so that you can see every check fail. The same
    /// lab, submission and seed always produce an identical report.
    Run(RunArguments),
    /// Grade all submissions in a folder, in parallel.
    ///
    /// DIR must contain one folder per student, named after the student, with submission.yaml in it (or in a subfolder
    /// named after the lab, as created by `labkit submit`). The student's ID determines which variants are used, and
    /// --roster maps the names in a download to IDs. With --all, every lab of the course is graded into one gradebook. The
    /// grades do not depend on the number of jobs. Submissions are treated as data: each one is read and replayed in an
    /// unprivileged process with limited time and memory. A submission that exceeds its limits does not affect the
    /// others, and its report states which limit was exceeded. With --out, each report is written as soon as it is
    /// ready, so finished reports are kept if you press Ctrl-C or the disk fills up. Use --resume to grade the
    /// remaining submissions.
    ///
    /// Exit codes: 0 when every submission was graded, regardless of its score; 1 when some were not, because they
    /// exceeded their limits or grading was interrupted; 2 when the command or the lab is invalid; 3 when labkit itself
    /// failed on a submission.
    Grade(GradeArguments),
    /// Validate and test labs.
    ///
    /// Validates every file, then grades the lab: start/ must score below full marks, solution/ and right/ must get
    /// full marks, each submission in wrong/ must fail exactly the checks that it lists, and the results must be the
    /// same across several seeds. Finally, the command lists mistakes in the solution that cost no points, long pauses
    /// that cost points, and shortcuts that earn points.
    Lint(LintArguments),
    /// Save your work in a running lab as its solution.
    ///
    /// Writes solution/submission.yaml in the lab's folder, or another correct or a wrong solution. The values of
    /// variants are replaced by templates, and a wrong solution lists the checks that it fails.
    Record(RecordArguments),
    /// Write a copy of the course for students, without solutions.
    ///
    /// The copy contains the specified labs (all labs by default) with their instructions, start/, and the files that
    /// they refer to. Students run `labkit shell LAB` in it.
    Pack(PackArguments),
    /// Create a lab or a course.
    #[command(subcommand)]
    New(NewCommand),
    /// Generate JSON Schemas for lab files, for use in your editor.
    ///
    /// The schemas are written to the schemas/ folder, where files created by `labkit new lab` expect them: next to
    /// labs/, inside a course folder, or next to a standalone lab. With --check, only reports whether the schemas are
    /// up to date.
    Schema(SchemaArguments),
    /// Run a single etcd member in the foreground, using etcd's flags.
    ///
    /// To form a cluster, run three members in separate terminals or on separate machines. Give each member its own
    /// --name and URLs, and give all of them the same --initial-cluster. You can connect to the cluster with the
    /// standard etcdctl. A write is acknowledged once a majority of members have written it to disk, so you can kill a
    /// member at any time and start it again with the same command line. It then reads its log and its last snapshot
    /// from the data directory. The --initial-* flags apply only to the first start. Press Ctrl-C to stop the member.
    Etcd(EtcdArguments),
    /// Build or serve the course book.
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

#[derive(Debug, Clone, Default, Args)]
pub struct StartArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder.
    pub lab: String,
    /// Run the lab in the foreground. Press Ctrl-C to stop it.
    #[arg(long)]
    pub foreground: bool,
    /// Use this student's variants of the lab, as `labkit grade` does [default: $LABKIT_STUDENT, or the same variants
    /// as `labkit run`].
    #[arg(long, value_name = "ID", conflicts_with = "snapshot")]
    pub student: Option<String>,
    /// Start from the given snapshot, or from a file that you exported from a lab's page.
    #[arg(long, value_name = "NAME")]
    pub snapshot: Option<String>,
    /// Continue where you left off, even if you stopped the lab.
    #[arg(long = "continue", conflicts_with_all = ["snapshot", "fresh"])]
    pub continue_last: bool,
    /// Start from the beginning, even if the previous session was interrupted.
    #[arg(long, conflicts_with = "snapshot")]
    pub fresh: bool,
}

#[derive(Debug, Args)]
pub struct PackArguments {
    /// Labs to include, by name or number (such as 2.4) [default: all].
    #[arg(value_name = "LAB")]
    pub labs: Vec<String>,
    /// Write a copy for practice, in which students can check their work.
    #[arg(long, required_unless_present = "exam")]
    pub student: bool,
    /// Write a copy for an exam: without checks or hints, and with a time limit.
    #[arg(long)]
    pub exam: bool,
    /// Time limit for each lab of the exam [default: the lab's expected working time].
    #[arg(long, value_name = "N", requires = "exam", value_parser = clap::value_parser!(u32).range(1..=240))]
    pub minutes: Option<u32>,
    /// Output folder, which must not already exist.
    #[arg(long, value_name = "DIR", default_value = "labkit-student")]
    pub out: PathBuf,
}

#[derive(Debug, Subcommand)]
pub enum NewCommand {
    /// Create a working lab to use as a starting point.
    ///
    /// Creates a folder with lab.yaml, both READMEs, start/, solution/ and two wrong submissions. `labkit lint` passes
    /// on the new lab, so you can change one thing at a time and test as you go. Inside a course, the lab is
    /// added to course.yaml.
    Lab(NewLabArguments),
    /// Create a course that contains one example lab.
    ///
    /// Creates a folder with course.yaml, a working lab, and README.md, the first page of the course's book. The course
    /// uses the language selected by --lang. Run `labkit lint` to test it and `labkit book build` to build its book.
    Course(NewCourseArguments),
    /// Create an empty catalogue for translating labkit's messages.
    ///
    /// Writes locales/LANGUAGE.po into the course, in gettext's format. The course then uses its translations in commands,
    /// reports and the book.
    Translation {
        /// The language of the translation, such as ja or pt-BR.
        #[arg(value_name = "LANGUAGE", value_parser = labkit_live::arguments::language)]
        new_language: labkit_lab::Language,
    },
}

#[derive(Debug, Args)]
pub struct NewLabArguments {
    /// Name of the lab. May contain lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// Parent folder for the new lab [default: the current folder].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct NewCourseArguments {
    /// Name of the course. May contain lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// Parent folder for the new course [default: the current folder].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct StopArguments {
    /// Stop every running lab.
    #[arg(long, conflicts_with = "name")]
    pub all: bool,
    /// Stop the lab even if your latest work cannot be saved because the disk is full.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct RunArguments {
    /// Labs to grade, by name, number (such as 2.4) or path.
    #[arg(required = true, value_name = "LAB")]
    pub labs: Vec<String>,
    /// Grade the reference solution.
    #[arg(long, conflicts_with = "submission")]
    pub solution: bool,
    /// Grade the submission in this folder, which must contain submission.yaml.
    #[arg(long, value_name = "DIR")]
    pub submission: Option<PathBuf>,
    /// Seed for the variants and for any random choices that the submission does not record [default: the seed of the
    /// student who recorded the submission, or 1].
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Grade the submission as this student, using the same variants and random choices as `labkit grade`.
    #[arg(long, value_name = "ID", conflicts_with = "seed")]
    pub student: Option<String>,
    /// Also write the report to this file, as JSON unless --format is specified.
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    /// Format of the report.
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
    /// Labs to test, by name, number (such as 2.4), or path to a lab or course folder [default: the whole course].
    #[arg(value_name = "LAB")]
    pub labs: Vec<PathBuf>,
    /// The number of seeds to grade with.
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub seeds: u64,
    /// Grade only the lab's own submissions, without mutants, pauses and shortcuts.
    #[arg(long)]
    pub quick: bool,
}

#[derive(Debug, Args)]
pub struct RecordArguments {
    /// Save another correct solution, as right/NAME.
    #[arg(long, value_name = "NAME", conflicts_with = "wrong")]
    pub right: Option<String>,
    /// Save a wrong solution, as wrong/NAME.
    #[arg(long, value_name = "NAME")]
    pub wrong: Option<String>,
    /// The lab's folder [default: found in the current folder or course].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Replace an existing submission.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct SchemaArguments {
    /// Do not write any files; exit with status 1 if a schema is out of date.
    #[arg(long)]
    pub check: bool,
    /// Output folder [default: schemas/ next to labs/, or inside the course folder].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
}

#[cfg(feature = "book")]
#[derive(Debug, Subcommand)]
pub enum BookCommand {
    /// Grade the course and build its book.
    ///
    /// Grades each lab's reference solution and adds the results, diagrams and timelines from those runs to the book.
    /// The book works offline.
    Build(BookBuildArguments),
    /// Build the book and serve it on a local port.
    ///
    /// You can then work on a lab in its page, which starts or continues the lab on this computer. This requires the
    /// token in the printed address.
    Serve(BookServeArguments),
    /// Act as an mdBook preprocessor, for `mdbook build book`.
    Preprocess(BookPreprocessArguments),
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookBuildArguments {
    /// The folder to write the book to [default: target/book in a source checkout, otherwise labkit-book].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Leave out the answers, the solutions and the notes for lecturers. The pictures are kept.
    #[arg(long = "student")]
    pub for_students: bool,
    /// The engine with which labs run in the browser, as `just site` builds it [default: the one in a released binary].
    #[arg(long, value_name = "FILE")]
    pub engine: Option<PathBuf>,
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookServeArguments {
    #[command(flatten)]
    pub build: BookBuildArguments,
    /// Port to listen on (127.0.0.1 only). Use 0 to pick a free port.
    #[arg(long, value_name = "PORT", default_value_t = 3000)]
    pub port: u16,
}

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct BookPreprocessArguments {
    #[command(subcommand)]
    pub question: Option<PreprocessQuestion>,
}

/// The query that mdBook makes before it sends the book to the preprocessor.
#[cfg(feature = "book")]
#[derive(Debug, Subcommand)]
pub enum PreprocessQuestion {
    /// Check whether a renderer is supported, and report the result in the exit code.
    Supports { renderer: String },
}
