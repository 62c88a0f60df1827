//! Sets up the workers of a lab, and the sandboxes for submitted scripts and programs. Each sandbox gets a copy of the lab
//! without the solutions.

use std::path::{Path, PathBuf};
use std::time::Duration;

use labkit_course::translations::catalogues;
use labkit_course::{LabFolder, MemoryFiles};
use labkit_handout::{Handout, copy_of_lab};
use labkit_submissions::sources::student_programs;
use labkit_text::text;

use super::error::RunError;
use super::host::{Host, LabSource};
use super::options::RunOptions;
use crate::limits::Limits;
use crate::pool::{Isolation, Pool, Scripts};
use crate::sandbox::{Sandbox, SandboxError};

/// By default, a worker may take this multiple of its CPU time to answer, plus a margin, because the machine may be busy.
const TIMEOUT_FACTOR: u64 = 4;
const TIMEOUT_MARGIN_SECONDS: u64 = 30;

/// What the sandboxes of a lab are made from.
struct Sandboxes<'a> {
    host: &'a dyn Host,
    options: &'a RunOptions,
    program: &'a Path,
    /// The name, the number or the path that selects the lab.
    selector: &'a str,
    lab: &'a LabFolder,
}

/// Returns the options for the workers. `selector` selects the lab.
pub(super) fn pool(
    host: &dyn Host,
    options: &RunOptions,
    selector: &str,
    lab: &LabFolder,
) -> Result<Pool, RunError> {
    let command = host.worker_command(selector).map_err(RunError::Host)?;
    let sandboxes = Sandboxes { host, options, program: &command.program, selector, lab };
    let scripts = sandboxes.for_scripts()?;
    let resolve =
        |folder: &PathBuf| folder.canonicalize().map_err(|error| RunError::Read(folder.clone(), error));
    let tools = options.tools.iter().map(resolve).collect::<Result<_, _>>()?;
    let isolation = sandboxes.for_programs()?;
    Ok(Pool {
        program: command.program,
        arguments: command.arguments,
        lab: command.lab,
        limits: options.limits,
        jobs: options.jobs,
        language: options.language,
        answer_timeout: options.answer_timeout.unwrap_or_else(|| default_timeout(options.limits)),
        renewed_after: options.renewed_after,
        replay_only: options.replay_only,
        full_reports: options.full_reports,
        scripts,
        tools,
        isolation,
        clusters: None,
    })
}

pub(super) fn default_timeout(limits: Limits) -> Duration {
    Duration::from_secs(limits.cpu_seconds * TIMEOUT_FACTOR + TIMEOUT_MARGIN_SECONDS)
}

impl Sandboxes<'_> {
    /// Decides how scripts are run. Their sandbox has the lab as `labkit pack --student` writes it.
    fn for_scripts(&self) -> Result<Scripts, RunError> {
        if !self.options.allow_scripts {
            return Ok(Scripts::NotAllowed);
        }
        if self.host.is_exam(self.selector).map_err(RunError::Host)? {
            return Ok(Scripts::InExam);
        }
        self.with_copy(Handout::Practice)?.map(Scripts::Allowed).map_err(RunError::NoSandboxForScripts)
    }

    /// Decides how programs are run. If they cannot be, warns about it: the other submissions are still graded.
    fn for_programs(&self) -> Result<Isolation, RunError> {
        if student_programs(self.lab).is_empty() {
            return Ok(Isolation::NotNeeded);
        }
        if self.options.unsandboxed_programs {
            return Ok(Isolation::Process);
        }
        let error = match self.with_copy(Handout::WithAnswers)? {
            Ok(sandbox) => return Ok(Isolation::Sandbox(sandbox)),
            Err(error) => error,
        };
        let name = self.lab.name();
        let why = error.message();
        let remedy = error.remedy();
        self.host.warn(text!("the programs for {name} cannot be graded without a sandbox: {why}"));
        self.host.note(text!(
            "Newly submitted programs have no grade until you grade them again. The students are not at fault.\n{remedy}\nIn a container or on a machine that holds nothing of value, you can pass --unsandboxed-programs instead."
        ));
        Ok(Isolation::Unavailable(text!(
            "the submission is not at fault. It was not graded because the grader has no sandbox: {why}. The instructor must grade it again, with a sandbox or with --unsandboxed-programs"
        )))
    }

    fn with_copy(&self, handout: Handout) -> Result<Result<Sandbox, SandboxError>, RunError> {
        let Sandboxes { host, options, program, selector, lab } = *self;
        let source = host.lab_source(selector).map_err(RunError::Host)?;
        let optional = options.policy.iter().chain(&options.out);
        let named = optional.chain(&options.rosters).chain([&options.submissions]);
        let private: Vec<&Path> = named.map(PathBuf::as_path).collect();
        sandbox_with_copy(program, &source, lab, handout, &private, options.limits)
    }
}

/// Returns the sandbox for a lab, or why bubblewrap does not work. A lab of the course is below `labs/`, and any other is in
/// its own folder. The sandbox shows neither the original nor the `private` paths.
pub(super) fn sandbox_with_copy(
    program: &Path,
    source: &LabSource,
    lab: &LabFolder,
    handout: Handout,
    private: &[&Path],
    limits: Limits,
) -> Result<Result<Sandbox, SandboxError>, RunError> {
    let prefix = if source.lab_folder.is_some() { "" } else { "labs/" };
    let mut files = copy_of_lab(source.files.as_ref(), lab, handout).map_err(RunError::Handout)?.0;
    if matches!(handout, Handout::WithAnswers) {
        // The report is written in the sandbox, so it needs the course's translations. labkit looks for them beside
        // a course.yaml.
        let course = source.course_files.as_ref();
        let paths = catalogues(course).into_iter().map(|(_, path)| path);
        files.extend(paths.filter_map(|path| course.read(&path).ok().map(|bytes| (path, bytes))));
        files.insert("course.yaml".to_owned(), Vec::new());
    }
    let files =
        MemoryFiles(files.into_iter().map(|(path, bytes)| (format!("{prefix}{path}"), bytes)).collect());
    let originals = source.course_folder.iter().chain(&source.lab_folder).map(PathBuf::as_path);
    let private: Vec<&Path> = originals.chain(private.iter().copied()).collect();
    let start = format!("./{prefix}{}", lab.dir.display());
    Ok(Sandbox::new(program, &start, &files, &private, limits))
}
