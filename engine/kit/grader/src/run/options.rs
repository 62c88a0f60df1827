//! The options of a run. Most of them are the flags of `labkit grade` with the same names.

use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_course::LabFolder;
use labkit_gradebook::RepeatCommand;
use labkit_notation::shell_words::shell_quoted;
use labkit_real_cluster::{BUILD_SECONDS, ClusterOptions, obstacles_to_grading};
use labkit_reports::report::Visibility;
use labkit_text::Language;

use super::error::RunError;
use crate::class_folder::{SETTINGS, is_class_folder};
use crate::download::{ClassError, Download};
use crate::limits::Limits;
use crate::results::stamped_files;

/// The defaults of `--time-limit` and `--memory`.
pub const TIME_LIMIT_SECONDS: u64 = 20;
pub const MEMORY_MIB: u64 = 512;

/// What to grade, where to write the results, and with which resources.
#[derive(Debug)]
pub struct RunOptions {
    /// The name, the number or the path of the lab. `None` grades the whole course.
    pub lab: Option<String>,
    /// Whether `lab` is a path.
    pub is_lab_outside_course: bool,
    pub course: Option<PathBuf>,
    /// The folder or file with the submissions.
    pub submissions: PathBuf,
    pub student: Option<String>,
    pub submitters: Option<PathBuf>,
    pub rosters: Vec<PathBuf>,
    pub policy: Option<PathBuf>,
    pub as_of: Option<String>,
    /// Each is `LAB/STUDENT@VERSION`. Requires `out`.
    pub accept: Vec<String>,
    /// Each is `LAB/STUDENT`. Requires `out`.
    pub withdraw: Vec<String>,
    /// Each is `LAB/DOUBT[/STUDENT]=READING`.
    pub decide: Vec<String>,

    pub out: Option<PathBuf>,
    pub resume: bool,
    pub replace_zeros: bool,
    pub full_reports: bool,
    /// If set, the reports include the results for Gradescope.
    pub gradescope: Option<Visibility>,
    pub language: Language,
    /// Whether a class server has started the run.
    pub for_wall: bool,
    /// Whether the desk opens with the results. Its marks need a gradebook.
    pub for_desk: bool,

    pub shards: Option<u64>,
    /// The value of [`super::SHARD_VARIABLE`].
    pub shard_index: Option<u64>,
    pub jobs: usize,
    pub limits: Limits,
    /// The default depends on the time limit.
    pub answer_timeout: Option<Duration>,
    pub renewed_after: usize,
    pub replay_only: bool,
    pub allow_scripts: bool,
    pub unsandboxed_programs: bool,
    pub tools: Vec<PathBuf>,
    pub clusters: ClusterOptions,
}

impl RunOptions {
    /// Refuses the folder of a class as that of one lab, and an output folder among the submissions.
    pub fn check_folders(&self) -> Result<(), RunError> {
        if is_class_folder(&self.submissions) {
            return match self.lab {
                Some(_) => Err(RunError::ClassForOneLab(self.submissions.clone())),
                None => Ok(()),
            };
        }
        let Some(out) = &self.out else { return Ok(()) };
        if is_inside(out, &self.submissions) {
            return Err(RunError::OutAmongSubmissions(out.clone()));
        }
        Ok(())
    }

    /// Returns the files that tell whether a newer release has served the class or written to the output folder.
    pub fn stamped_files(&self) -> Vec<PathBuf> {
        let mut files = Vec::new();
        if is_class_folder(&self.submissions) {
            files.push(self.submissions.join(SETTINGS));
        }
        files.extend(self.out.iter().flat_map(|out| stamped_files(out)));
        files
    }

    /// Whether the upload has no work. Of the errors that end a run, only this one is the student's.
    pub fn has_no_submission(&self) -> bool {
        let Some(lab) = &self.lab else { return false };
        let download = Download::open(&self.submissions, lab, self.student.as_deref());
        matches!(download, Err(ClassError::NoSubmissions))
    }

    /// Whether the run is for one submission, so that the rest of the roster is not listed.
    pub(super) fn is_for_one(&self) -> bool {
        self.student.is_some() || self.submitters.is_some()
    }

    /// Returns the shard that this pod of an Indexed Job grades.
    pub(super) fn own_shard(&self, shards: u64) -> Result<u64, RunError> {
        self.shard_index.filter(|index| *index < shards).ok_or(RunError::NoShardIndex { shards })
    }

    /// Whether a lab is graded on real clusters. `is_update` says that the run has no submissions for it.
    pub(super) fn uses_clusters(&self, lab: &LabFolder, is_update: bool) -> bool {
        let is_selected = self.lab.is_none() || !is_update;
        is_selected && !self.clusters.contexts.is_empty() && obstacles_to_grading(lab).is_empty()
    }

    /// Returns this command with the arguments that affect the grades. Returns `None` without `--out`.
    pub(super) fn repeat_command(&self) -> Option<RepeatCommand> {
        let out = self.out.as_ref()?;
        let shown = |path: &Path| path.display().to_string();
        let mut words =
            vec![self.lab.clone().unwrap_or_else(|| "--all".to_owned()), shown(&self.submissions)];
        let mut add = |flag: &str, value: Option<String>| {
            if let Some(value) = value {
                words.extend([flag.to_owned(), value]);
            }
        };
        for roster in &self.rosters {
            add("--roster", Some(shown(roster)));
        }
        for context in &self.clusters.contexts {
            add("--cluster", Some(context.clone()));
        }
        if let Some(build) = &self.clusters.build {
            add("--build", Some(build.line.clone()));
            add("--build-timeout", unless_default(build.time_max.as_secs(), BUILD_SECONDS));
        }
        add("--policy", self.policy.as_deref().map(shown));
        add("--course", self.course.as_deref().map(shown));
        add("--student", self.student.clone());
        add("--submitters", self.submitters.as_deref().map(shown));
        add("--as-of", self.as_of.clone());
        add("--time-limit", unless_default(self.limits.cpu_seconds, TIME_LIMIT_SECONDS));
        add("--memory", unless_default(self.limits.memory_mib, MEMORY_MIB));
        add("--out", Some(shown(out)));
        let switches = [
            ("--allow-scripts", self.allow_scripts),
            ("--unsandboxed-programs", self.unsandboxed_programs),
            ("--replay-only", self.replay_only),
            ("--full-reports", self.full_reports),
        ];
        words.extend(switches.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag.to_owned()));
        let words: Vec<String> = words.iter().map(|word| shell_quoted(word)).collect();
        Some(RepeatCommand {
            line: format!("labkit grade {} --resume", words.join(" ")),
            grades_class: is_class_folder(&self.submissions),
        })
    }
}

fn unless_default(value: u64, default: u64) -> Option<String> {
    (value != default).then(|| value.to_string())
}

/// Whether a path is in a folder. The path need not exist yet.
fn is_inside(path: &Path, folder: &Path) -> bool {
    let Ok(folder) = folder.canonicalize() else { return false };
    let Ok(path) = std::path::absolute(path) else { return false };
    let existing = path.ancestors().find_map(|ancestor| ancestor.canonicalize().ok());
    existing.is_some_and(|existing| existing.starts_with(folder))
}
