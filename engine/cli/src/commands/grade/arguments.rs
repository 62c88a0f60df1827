//! The command line of `labkit grade`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use labkit_grader::printing::Format;
use labkit_grader::run::{RunOptions, SHARD_VARIABLE};
use labkit_local::course_files::as_path;
use labkit_reports::report::Visibility;
use labkit_screen::Failure;
use labkit_text::{Language, text};

use super::desk::DeskPlace;
use super::replayer::IsolationArguments;
use crate::arguments::Global;
use crate::real_cluster::BuildArguments;
use crate::{course, parallel};

#[derive(Debug, Args)]
pub struct GradeArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder.
    #[arg(required_unless_present = "all")]
    pub lab: Option<String>,
    /// A folder or ZIP file that contains one folder per student, or a single submission.
    #[arg(required_unless_present = "all")]
    dir: Option<PathBuf>,
    /// Grade every lab of the course into one gradebook. The folder contains the download of each assignment.
    #[arg(long, value_name = "DOWNLOADS", conflicts_with_all = ["lab", "dir", "student"])]
    pub all: Option<PathBuf>,
    /// The list of students: a CSV file from your learning platform or a spreadsheet. Can be repeated.
    #[arg(long, value_name = "FILE")]
    pub roster: Vec<PathBuf>,
    /// A YAML file with weights, deadlines, late penalties and overrides.
    #[arg(long, value_name = "FILE")]
    pub policy: Option<PathBuf>,
    /// Count only the labs that are due at this time, such as 2026-10-05 [default: now].
    #[arg(long, value_name = "TIME")]
    pub as_of: Option<String>,
    /// Number of submissions to grade in parallel [default: one per core].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=512))]
    pub jobs: Option<u64>,
    /// Use the real cluster of this context in your kubeconfig, instead of the simulation. Claim it first with `labkit claim`.
    /// Can be repeated: each cluster grades one submission at a time.
    #[arg(long, value_name = "CONTEXT")]
    pub cluster: Vec<String>,
    #[command(flatten)]
    build: BuildArguments,
    /// The output format.
    #[arg(long, value_enum)]
    pub format: Option<GradeFormat>,
    /// When Gradescope shows the results to the student [default: after_published for an exam or an unreleased lab,
    /// otherwise visible].
    #[arg(long, value_enum, requires = "format")]
    visibility: Option<GradeVisibility>,
    /// Keep the timeline and all evidence in the JSON reports, which makes them much larger.
    #[arg(long)]
    pub full_reports: bool,
    /// Write a summary and one report per student to this folder.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Reuse the grades in --out if the lab and the submission have not changed. To regrade a submission, delete its
    /// report.
    #[arg(long, requires = "out")]
    pub resume: bool,
    /// Replace the zeros in your platform with the students' scores, for example those that it gave for missing work.
    #[arg(long, requires = "out", conflicts_with = "on")]
    pub replace_zeros: bool,
    /// Accept a version of a student's work that is listed for review. Later runs remember it. Can be repeated.
    #[arg(long, value_name = "LAB/STUDENT@VERSION", requires = "out", conflicts_with_all = ["on", "shards"])]
    pub accept: Vec<String>,
    /// Withdraw an earlier --accept. Can be repeated.
    #[arg(long, value_name = "LAB/STUDENT", requires = "out", conflicts_with_all = ["on", "shards"])]
    pub withdraw: Vec<String>,
    /// Answer a question that keeps grades pending, for all students or for one. With --out, later runs remember it. Can be
    /// repeated.
    #[arg(long, value_name = "LAB/DOUBT[/STUDENT]=READING", conflicts_with_all = ["on", "shards"])]
    pub decide: Vec<String>,
    /// Look at the submissions, and mark them by hand. In a lab drafted from a model solution, your decisions become its checks.
    #[arg(long, value_enum, value_name = "PLACE", num_args = 0..=1, require_equals = true, default_missing_value = "page")]
    #[arg(requires = "out", conflicts_with_all = ["all", "on", "shards", "format", "cluster"])]
    pub desk: Option<DeskPlace>,
    /// The student's name, if DIR is a single submission.
    #[arg(long, value_name = "ID")]
    pub student: Option<String>,
    /// Read the student or the group from Gradescope's submission_metadata.json, if DIR is a single submission.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["all", "student", "on"])]
    pub submitters: Option<PathBuf>,
    /// Print a Kubernetes Job manifest that grades the submissions across multiple pods.
    #[arg(long, value_enum, requires = "image", conflicts_with_all = ["resume", "student", "format"])]
    pub on: Option<GradeOn>,
    /// Container image for the Job, with labkit as its entrypoint. Requires --on.
    #[arg(long, value_name = "IMAGE", requires = "on")]
    pub image: Option<String>,
    /// PersistentVolumeClaim for the Job. Submissions are read from submissions/ and reports are written to grades/.
    /// Requires --on.
    #[arg(long, value_name = "NAME", requires = "on", default_value = "labkit-class")]
    pub claim: String,
    /// The user and group of the Job's pods, as UID or UID:GID. Set it if only that user can write to the volume. Requires
    /// --on.
    #[arg(long, value_name = "UID:GID", requires = "on", default_value = "65532")]
    pub run_as: String,
    /// The Secret from which the Job's pods read the kubeconfig for --cluster, under the key `config`. Requires --on.
    #[arg(long, value_name = "NAME", requires_all = ["on", "cluster"])]
    pub kubeconfig_secret: Option<String>,
    /// Split the submissions into N shards. Without --on, grade only the shard given by $JOB_COMPLETION_INDEX.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub shards: Option<u64>,
    /// Run submitted scripts in a sandbox without network access. Requires bubblewrap.
    #[arg(long, conflicts_with = "on")]
    pub allow_scripts: bool,
    #[command(flatten)]
    pub isolation: IsolationArguments,
    /// A folder that submitted controllers in other languages can read, such as a virtual environment of Python. Its bin/ is
    /// in their PATH. Can be repeated.
    #[arg(long, value_name = "DIR", conflicts_with = "on")]
    pub tools: Vec<PathBuf>,
    /// Ignore self-reported observations from the student's own run, and grade only the replayed run.
    #[arg(long)]
    pub replay_only: bool,
    /// Number of seconds to wait for a worker to respond [default: four times the time limit, plus 30].
    #[arg(long = "patience", value_name = "SECONDS", hide = true)]
    pub answer_timeout: Option<u64>,
    /// Grade for a class server: with the last good policy, with an overview for the wall, and only while the server runs.
    #[arg(long, hide = true, requires_all = ["all", "out"])]
    pub for_wall: bool,
    /// Number of submissions that one worker process grades before a new process replaces it.
    #[arg(long, value_name = "N", hide = true, default_value_t = 200)]
    pub renewed_after: usize,
}

impl GradeArguments {
    pub fn options(&self, global: &Global, language: Language) -> RunOptions {
        RunOptions {
            lab: self.lab.clone(),
            is_lab_outside_course: self.lab.as_deref().and_then(as_path).is_some(),
            course: global.course.clone(),
            submissions: self.all.as_ref().or(self.dir.as_ref()).expect("clap requires one of them").clone(),
            student: self.student.clone(),
            submitters: self.submitters.clone(),
            rosters: self.roster.clone(),
            policy: self.policy.clone(),
            as_of: self.as_of.clone(),
            accept: self.accept.clone(),
            withdraw: self.withdraw.clone(),
            decide: self.decide.clone(),
            out: self.out.clone(),
            resume: self.resume,
            replace_zeros: self.replace_zeros,
            full_reports: self.full_reports,
            gradescope: (self.format == Some(GradeFormat::Gradescope)).then(|| self.visibility(global)),
            language,
            for_wall: self.for_wall,
            for_desk: self.desk.is_some(),
            shards: self.shards,
            shard_index: std::env::var(SHARD_VARIABLE).ok().and_then(|index| index.parse().ok()),
            jobs: self.jobs.and_then(|jobs| usize::try_from(jobs).ok()).unwrap_or_else(parallel::cores),
            limits: self.isolation.limits(),
            answer_timeout: self.answer_timeout.map(Duration::from_secs),
            renewed_after: self.renewed_after,
            replay_only: self.replay_only,
            allow_scripts: self.allow_scripts,
            unsandboxed_programs: self.isolation.unsandboxed_programs,
            tools: self.tools.clone(),
            clusters: self.build.with_contexts(&self.cluster),
        }
    }

    /// Refuses combinations of arguments that clap cannot express.
    pub fn check(&self, options: &RunOptions) -> Result<(), Failure> {
        let is_for_lab = |format| !matches!(format, GradeFormat::Text | GradeFormat::Json | GradeFormat::Csv);
        if self.all.is_some() && self.format.is_some_and(is_for_lab) {
            return Err(Failure::usage(text!("--all supports only the formats text, json and csv")));
        }
        options.check_folders()?;
        if self.out.is_none() && self.on.is_none() && (self.all.is_some() || self.policy.is_some()) {
            let message = text!("--all and --policy require a folder for the gradebook");
            return Err(Failure::usage(message).next(text!("add --out grades/")));
        }
        Ok(())
    }

    /// The output format. `json` is the global flag.
    pub fn format(&self, json: bool, options: &RunOptions) -> Format {
        match self.format {
            None if json => Format::Json,
            None | Some(GradeFormat::Text) => Format::Text,
            Some(GradeFormat::Json) => Format::Json,
            Some(GradeFormat::Junit) => Format::Junit,
            Some(GradeFormat::Csv) => Format::Csv,
            Some(GradeFormat::Markdown) => Format::Markdown,
            Some(GradeFormat::Gradescope) => {
                Format::Gradescope(options.gradescope.unwrap_or(Visibility::Hidden))
            }
        }
    }

    fn visibility(&self, global: &Global) -> Visibility {
        // A lab that does not load has no results.
        let is_withheld =
            |lab: &str| course::find(global, lab).is_ok_and(|lab| lab.availability().is_withheld());
        match self.visibility {
            // The results show the checks, which students do not have.
            None if self.lab.as_deref().is_some_and(is_withheld) => Visibility::AfterPublished,
            Some(GradeVisibility::Visible) | None => Visibility::Visible,
            Some(GradeVisibility::AfterDueDate) => Visibility::AfterDueDate,
            Some(GradeVisibility::AfterPublished) => Visibility::AfterPublished,
            Some(GradeVisibility::Hidden) => Visibility::Hidden,
        }
    }
}

/// The values of `visibility` in Gradescope's results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
#[value(rename_all = "snake_case")]
enum GradeVisibility {
    Visible,
    AfterDueDate,
    AfterPublished,
    Hidden,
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
    /// Run the trials of one controller in another language.
    #[arg(long)]
    pub command: bool,
    /// Replay one submission for another command than `labkit grade`.
    #[arg(long, hide = true, conflicts_with = "command")]
    pub single: bool,
}
