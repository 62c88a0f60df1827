//! The command line of `labkit grade`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

#[derive(Debug, Args)]
pub struct GradeArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder.
    pub lab: String,
    /// A folder or ZIP file that contains one folder per student, or a single submission.
    pub dir: PathBuf,
    /// Number of submissions to grade in parallel [default: one per core].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=512))]
    pub jobs: Option<u64>,
    /// The output format.
    #[arg(long, value_enum)]
    pub format: Option<GradeFormat>,
    /// Write a summary and one report per student to this folder.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Reuse the grades in --out if the lab and the submission have not changed. To regrade a submission, delete its
    /// report.
    #[arg(long, requires = "out")]
    pub resume: bool,
    /// The student's name, if DIR is a single submission.
    #[arg(long, value_name = "ID")]
    pub student: Option<String>,
    /// Print a Kubernetes Job manifest that grades the submissions across multiple pods.
    #[arg(long, value_enum, requires = "image", conflicts_with_all = ["out", "resume", "student", "format"])]
    pub on: Option<GradeOn>,
    /// Container image for the Job, with labkit as its entrypoint. Requires --on.
    #[arg(long, value_name = "IMAGE", requires = "on")]
    pub image: Option<String>,
    /// PersistentVolumeClaim for the Job. Submissions are read from submissions/ and reports are written to grades/.
    /// Requires --on.
    #[arg(long, value_name = "NAME", requires = "on", default_value = "labkit-class")]
    pub claim: String,
    /// Split the submissions into N shards. Without --on, grade only the shard given by $JOB_COMPLETION_INDEX.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub shards: Option<u64>,
    /// Run submitted scripts in a sandbox without network access. Requires bubblewrap.
    #[arg(long, conflicts_with = "on")]
    pub allow_scripts: bool,
    /// Ignore self-reported observations from the student's own run, and grade only the replayed run.
    #[arg(long)]
    pub replay_only: bool,
    /// CPU time limit per submission, in seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = 20, value_parser = clap::value_parser!(u64).range(1..=3600))]
    pub time_limit: u64,
    /// Memory limit per submission, in MiB.
    #[arg(long, value_name = "MIB", default_value_t = 512, value_parser = clap::value_parser!(u64).range(16..=65_536))]
    pub memory: u64,
    /// Number of seconds to wait for a worker to respond [default: four times the time limit, plus 30].
    #[arg(long = "patience", value_name = "SECONDS", hide = true)]
    pub answer_timeout: Option<u64>,
    /// Number of submissions that one worker process grades before a new process replaces it.
    #[arg(long, value_name = "N", hide = true, default_value_t = 200)]
    pub renewed_after: usize,
}

/// Where the class is graded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum GradeOn {
    Kubernetes,
}

/// The output format of `labkit grade`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum GradeFormat {
    Text,
    Json,
    Junit,
    Csv,
    Markdown,
    Gradescope,
}

#[derive(Debug, Args)]
pub struct WorkerArguments {
    pub lab: String,
    #[arg(long)]
    pub time_limit: u64,
    #[arg(long)]
    pub memory: u64,
}
