//! Builds and grades the submissions for one lab on several clusters. Each submission takes the first that is free.
//!
//! The lab's solution is the control that shows whose fault a failure is. If a command builds the solution, but not a
//! submission, it is the student's. A loss of points stands only if the solution, or other work, has earned full marks on the
//! same cluster before it and after it. If a cluster fails with the solution, the pool stops using it.

use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use labkit_course::{Files, LabFolder, Submission};
use labkit_replay::{GradeOptions, for_verdicts};
use labkit_reports::report::{Outcome, Report};
use labkit_text::{Text, text};
use parking_lot::{Condvar, Mutex};
use tempfile::TempDir;

use crate::build::{BuildCommand, BuildError, wait_until};
use crate::cluster::Notice;
use crate::error::ClusterError;
use crate::grading::{RealGrading, require_portable_steps};
use crate::guard::BuiltImage;
use crate::own_program::own_program;

/// How often a submission is tried on clusters that work with the solution.
const ATTEMPTS_MAX: u32 = 2;
/// After a failure, a cluster gets the solution once after each of these pauses, until that works.
const PAUSES: [Duration; 2] = [Duration::ZERO, Duration::from_secs(5)];

/// The values of `--cluster` and `--build`.
#[derive(Debug, Clone, Default)]
pub struct ClusterOptions {
    /// Empty for the simulation.
    pub contexts: Vec<String>,
    pub build: Option<BuildCommand>,
}

/// The clusters on which the submissions for one lab are graded.
#[derive(Debug)]
pub struct ClusterPool {
    lab: LabFolder,
    contexts: Vec<String>,
    build: Option<Build>,
    /// For each context.
    states: Mutex<Vec<State>>,
    changed: Condvar,
}

/// A portable submission to grade.
#[derive(Clone, Copy)]
pub struct PoolJob<'a> {
    pub submission: &'a Submission,
    pub options: &'a GradeOptions,
    /// The absolute path of the submission's files. Only a build needs it.
    pub program: Option<&'a Path>,
    pub interrupted: &'a AtomicBool,
    pub notify: &'a (dyn Fn(Text) + Sync),
}

/// Why a submission has no grade. None of these is known to be the student's fault.
#[derive(Debug, Clone)]
pub enum NoGrade {
    Cluster {
        context: String,
        error: ClusterError,
    },
    SolutionNotBuilt {
        context: String,
        error: BuildError,
    },
    /// The submission's build has failed, and the lab has no solution to try the command with.
    NotBuilt(BuildError),
    /// The submission has lost points, and the lab has no solution that runs on a real cluster.
    NoControl,
    Interrupted,
}

/// How the image of a lab is built.
#[derive(Debug)]
struct Build {
    command: BuildCommand,
    image: String,
    solution: Option<TempDir>,
}

/// The image with which a submission is graded.
struct BuildOutcome {
    image: BuiltImage,
    /// Why the image is missing, if the student's program does not build.
    warning: Option<Text>,
}

impl From<BuiltImage> for BuildOutcome {
    fn from(image: BuiltImage) -> BuildOutcome {
        BuildOutcome { image, warning: None }
    }
}

/// Whether a cluster can take a job.
#[derive(Debug, Clone)]
enum State {
    /// Nothing has run on it yet.
    Untried,
    /// Its last run has earned full marks.
    Free,
    Busy,
    Failed(NoGrade),
}

/// The use of one cluster. It ends on drop, so that no job waits for one that has panicked.
struct Turn<'a> {
    pool: &'a ClusterPool,
    index: usize,
    is_first: bool,
    next_state: State,
}

impl ClusterOptions {
    /// The command that builds the submissions for a lab.
    pub fn build_for(&self, lab: &LabFolder) -> Option<&BuildCommand> {
        if image_of(lab).is_some() { self.build.as_ref() } else { None }
    }

    /// Says so if the lab's students build an image, and there is no command for that.
    pub fn missing_build(&self, lab: &LabFolder) -> Option<Text> {
        if self.build.is_some() {
            return None;
        }
        let image = image_of(lab)?;
        Some(text!(
            "without --build, labkit does not build the image {image} of {lab}, so the pods run whatever the cluster finds under that name",
            lab = lab.name()
        ))
    }

    /// Warns if there is a command, and the lab has no use for it.
    pub fn unused_build(&self, lab: &LabFolder) -> Option<Text> {
        let is_unused = self.build.is_some() && image_of(lab).is_none();
        is_unused
            .then(|| text!("{lab} has no `realCluster.image`, so --build has no effect", lab = lab.name()))
    }
}

fn image_of(lab: &LabFolder) -> Option<&str> {
    lab.lab.real_cluster.as_ref()?.image.as_deref()
}

impl NoGrade {
    pub fn message(&self) -> Text {
        match self {
            NoGrade::Cluster { context, error } => error.message(context),
            NoGrade::SolutionNotBuilt { context, error } => text!(
                "the command of --build does not build the lab's solution for the cluster {context}: {why}",
                why = error.message()
            ),
            NoGrade::NotBuilt(error) => text!(
                "the lab has no solution that would show whether the command of --build works, and {why}",
                why = error.message()
            ),
            NoGrade::NoControl => text!(
                "the submission has lost points, and the lab has no solution that would show whether the cluster works; add one"
            ),
            NoGrade::Interrupted => text!("interrupted"),
        }
    }

    /// The command that helps, if there is one.
    pub fn next_command(&self) -> Option<String> {
        match self {
            NoGrade::Cluster { context, error } => error.next_command(context),
            _ => None,
        }
    }

    pub fn outcome(&self) -> Outcome {
        match self {
            NoGrade::Cluster { .. } | NoGrade::NoControl | NoGrade::Interrupted => Outcome::NoCluster,
            NoGrade::SolutionNotBuilt { .. } | NoGrade::NotBuilt(_) => Outcome::NoBuild,
        }
    }
}

impl ClusterPool {
    /// The lab must be portable, and its `dir` is relative to `files`. There must be at least one context.
    pub fn new(lab: &LabFolder, files: &dyn Files, options: &ClusterOptions) -> io::Result<ClusterPool> {
        let build = match image_of(lab).zip(options.build.clone()) {
            Some((image, command)) => Some(Build {
                command,
                image: image.to_owned(),
                solution: own_program(files, lab, "solution")?,
            }),
            None => None,
        };
        Ok(ClusterPool {
            lab: lab.clone(),
            contexts: options.contexts.clone(),
            build,
            states: Mutex::new(vec![State::Untried; options.contexts.len()]),
            changed: Condvar::new(),
        })
    }

    pub fn lab(&self) -> &LabFolder {
        &self.lab
    }

    /// Whether a job needs its `program`.
    pub fn builds(&self) -> bool {
        self.build.is_some()
    }

    /// Waits for a cluster, and grades on it. If it fails, another one takes over. Once all have failed, this returns at
    /// once. It must not be called from within an async runtime.
    pub fn grade(&self, job: PoolJob<'_>) -> Result<Report, NoGrade> {
        let mut attempts = 0;
        loop {
            let mut turn = self.take_turn()?;
            let context = &self.contexts[turn.index];
            // The lab's own submissions are compared with the simulation, whatever they earn.
            let needs_control = !job.options.trusted;
            if turn.is_first && needs_control && self.has_control() && !self.passes_control(&mut turn, job)? {
                continue;
            }
            let failure = match self.grade_on(context, job) {
                Ok(report) if report.points == report.points_max || !needs_control => return Ok(report),
                Ok(_) if !self.has_control() => return Err(NoGrade::NoControl),
                Ok(report) => match self.run_control(context, job) {
                    Ok(()) => return Ok(report),
                    Err(failure) => failure,
                },
                Err(failure) => failure,
            };
            if !matches!(failure, NoGrade::Cluster { .. } | NoGrade::SolutionNotBuilt { .. }) {
                return Err(failure);
            }
            (job.notify)(failure.message());
            attempts += u32::from(self.passes_control(&mut turn, job)?);
            if attempts == ATTEMPTS_MAX {
                return Err(failure);
            }
        }
    }

    /// Grades on the first cluster, without a second attempt. The control runs only after a loss, and only if the lab has one.
    pub fn grade_once(&self, job: PoolJob<'_>) -> Result<Report, NoGrade> {
        let report = self.grade_on(&self.contexts[0], job)?;
        if report.points < report.points_max && !job.options.trusted && self.has_control() {
            self.run_control(&self.contexts[0], job)?;
        }
        Ok(report)
    }

    /// Waits for a free cluster. Fails if all clusters have failed.
    fn take_turn(&self) -> Result<Turn<'_>, NoGrade> {
        let mut states = self.states.lock();
        loop {
            if let Some(index) = states.iter().position(|state| matches!(state, State::Untried | State::Free))
            {
                let is_first = matches!(std::mem::replace(&mut states[index], State::Busy), State::Untried);
                return Ok(Turn { pool: self, index, is_first, next_state: State::Free });
            }
            if let State::Failed(failure) = &states[0]
                && states.iter().all(|state| matches!(state, State::Failed(_)))
            {
                return Err(failure.clone());
            }
            self.changed.wait(&mut states);
        }
    }

    /// Whether the lab has a solution that can earn full marks on these clusters.
    fn has_control(&self) -> bool {
        let solution = &self.lab.solution;
        let has_image =
            image_of(&self.lab).is_none() || self.build.as_ref().and_then(Build::solution).is_some();
        has_image && *solution != Submission::new(self.lab.name()) && require_portable_steps(solution).is_ok()
    }

    /// Runs the control until it passes. If it does not, the cluster is given up.
    fn passes_control(&self, turn: &mut Turn<'_>, job: PoolJob<'_>) -> Result<bool, NoGrade> {
        let context = &self.contexts[turn.index];
        let mut failure = NoGrade::Interrupted;
        for pause in PAUSES {
            wait_until(pause, || job.interrupted.load(Ordering::Relaxed));
            failure = match self.run_control(context, job) {
                Ok(()) => return Ok(true),
                Err(NoGrade::Interrupted) => return Err(NoGrade::Interrupted),
                Err(failure) => failure,
            };
        }
        (job.notify)(text!("labkit stops using the cluster {context}: {why}", why = failure.message()));
        turn.next_state = State::Failed(failure);
        Ok(false)
    }

    /// Grades the lab's solution. Without one, an empty submission shows at least whether the cluster answers.
    fn run_control(&self, context: &str, job: PoolJob<'_>) -> Result<(), NoGrade> {
        let nothing = Submission::new(self.lab.name());
        let control = PoolJob {
            submission: if self.has_control() { &self.lab.solution } else { &nothing },
            options: &for_verdicts("solution", 1),
            program: self.build.as_ref().and_then(Build::solution),
            ..job
        };
        let report = self.grade_on(context, control)?;
        let Some((task, check)) =
            report.checks().find(|(_, check)| self.has_control() && !check.verdict.is_good())
        else {
            return Ok(());
        };
        let problem = text!(
            "the lab's own solution fails the check {id} there: {actual}",
            id = check.qualified_id(task),
            actual = check.summary()
        );
        Err(NoGrade::Cluster { context: context.to_owned(), error: ClusterError::Unhealthy(problem) })
    }

    fn grade_on(&self, context: &str, job: PoolJob<'_>) -> Result<Report, NoGrade> {
        if job.interrupted.load(Ordering::Relaxed) {
            return Err(NoGrade::Interrupted);
        }
        let built = self.build.as_ref().map(|build| build.run(context, job)).transpose()?;
        let grading = RealGrading {
            lab: &self.lab,
            submission: job.submission,
            options: job.options,
            context,
            image: built.as_ref().map(|built| &built.image),
            interrupted: job.interrupted,
            notify: &|notice: Notice| (job.notify)(notice.message(context)),
        };
        let mut report = grading.run().map_err(|error| match error {
            ClusterError::Interrupted => NoGrade::Interrupted,
            error => NoGrade::Cluster { context: context.to_owned(), error },
        })?;
        report.warnings.splice(0..0, built.and_then(|built| built.warning));
        Ok(report)
    }
}

impl Build {
    fn missing_image(&self) -> BuiltImage {
        BuiltImage { name: self.image.clone(), built: None }
    }

    fn solution(&self) -> Option<&Path> {
        self.solution.as_ref().map(TempDir::path)
    }

    /// Returns the image for a job. If the student's program does not build, the image is missing, and a warning says why.
    fn run(&self, context: &str, job: PoolJob<'_>) -> Result<BuildOutcome, NoGrade> {
        // The outer error ends the job. The inner one is a failed build, whose cause is still open.
        let build = |program: &Path| match self.command.run(&self.image, program, context, job.interrupted) {
            Err(BuildError::Interrupted) => Err(NoGrade::Interrupted),
            built => Ok(built),
        };
        let Some(program) = job.program else { return Ok(self.missing_image().into()) };
        let mut error = match build(program)? {
            Ok(image) => return Ok(image.into()),
            Err(error) => error,
        };
        let Some(solution) = self.solution() else { return Err(NoGrade::NotBuilt(error)) };
        match build(solution)? {
            Err(error) => return Err(NoGrade::SolutionNotBuilt { context: context.to_owned(), error }),
            Ok(image) if program == solution => return Ok(image.into()),
            Ok(_) => {}
        }
        // The first build may have met an outage that has ended since.
        if !matches!(error, BuildError::TimedOut { .. }) {
            error = match build(program)? {
                Ok(image) => return Ok(image.into()),
                Err(error) => error,
            };
        }
        if matches!(error, BuildError::NotStarted(_)) {
            return Err(NoGrade::SolutionNotBuilt { context: context.to_owned(), error });
        }
        let warning = text!(
            "graded without the image {image}, because {why}",
            image = &self.image,
            why = error.message()
        );
        Ok(BuildOutcome { image: self.missing_image(), warning: Some(warning) })
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        self.pool.states.lock()[self.index] = self.next_state.clone();
        self.pool.changed.notify_all();
    }
}
