//! Gives `labkit run`, `labkit keep` and `labkit lint` the grader's workers for other people's work.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use clap::Args;
use labkit_grader::Limits;
use labkit_grader::run::{MEMORY_MIB, Replayer, ReplayerOptions, TIME_LIMIT_SECONDS};
use labkit_local::course_files::SelectedLab;
use labkit_screen::{Failure, Screen};

use super::host::{lab_source, worker_command};
use super::install_interrupt_flag;
use crate::arguments::Global;
use crate::course;

/// The limits of a submission that may be somebody else's.
#[derive(Debug, Args)]
pub struct IsolationArguments {
    /// Run submitted programs without a sandbox. Use this only in a container or on a machine that holds nothing of value.
    #[arg(long)]
    pub unsandboxed_programs: bool,
    /// CPU time limit per submission, in seconds for each half hour of its run.
    #[arg(long, value_name = "SECONDS", default_value_t = TIME_LIMIT_SECONDS, value_parser = clap::value_parser!(u64).range(1..=3600))]
    time_limit: u64,
    /// Memory limit per submission, in MiB.
    #[arg(long, value_name = "MIB", default_value_t = MEMORY_MIB, value_parser = clap::value_parser!(u64).range(16..=65_536))]
    memory: u64,
}

impl IsolationArguments {
    pub fn limits(&self) -> Limits {
        Limits { cpu_seconds: self.time_limit, memory_mib: self.memory }
    }

    /// Returns the replayer for the submission at `path`. `selector` is the argument that has selected the lab.
    pub fn replayer<'a>(
        &self,
        screen: &Screen,
        global: &Global,
        selector: &str,
        found: &'a SelectedLab,
        path: &'a Path,
    ) -> Result<Replayer<'a>, Failure> {
        let mut command = worker_command(screen, global.course.as_deref(), selector, self.limits())?;
        command.arguments.push("--single".into());
        let options = ReplayerOptions {
            command,
            source: lab_source(course::folder(global)?, found.path.clone()),
            limits: self.limits(),
            language: screen.language,
            unsandboxed_programs: self.unsandboxed_programs,
            interrupted: install_interrupt_flag()?,
        };
        Replayer::new(&found.folder, Some(path), options)
    }
}

/// Returns the replayer for the students' programs that a lab has kept, with the default limits.
pub fn replayer_of_examples<'a>(screen: &Screen, found: &'a SelectedLab) -> Result<Replayer<'a>, Failure> {
    let limits = Limits { cpu_seconds: TIME_LIMIT_SECONDS, memory_mib: MEMORY_MIB };
    let selector = found.path.as_ref().map_or(found.folder.name().into(), |path| path.to_string_lossy());
    let mut command = worker_command(screen, found.course.folder.as_deref(), &selector, limits)?;
    command.arguments.push("--single".into());
    let options = ReplayerOptions {
        command,
        source: lab_source(found.course.folder.clone(), found.path.clone()),
        limits,
        language: screen.language,
        unsandboxed_programs: false,
        // Ctrl-C ends lint at once, and the workers with it.
        interrupted: Arc::new(AtomicBool::new(false)),
    };
    Replayer::new(&found.folder, None, options)
}
