//! What the commands with `--cluster` have in common: their arguments and their refusals.

use std::time::Duration;

use clap::Args;
use labkit_course::SimulatedPart;
use labkit_local::course_files::{SelectedLab, course_files, with_folder};
use labkit_local::daemon::cluster_failure;
use labkit_real_cluster::{BUILD_SECONDS, BuildCommand, ClusterOptions, obstacles_to_grading, verify_claim};
use labkit_screen::{Failure, Screen};

#[derive(Debug, Args)]
pub struct BuildArguments {
    /// The shell command that builds a submission's image and loads it into the cluster, if the lab has
    /// `realCluster.image`. It gets $LABKIT_SUBMISSION (a folder), $LABKIT_IMAGE and $LABKIT_CLUSTER.
    #[arg(long, value_name = "COMMAND", requires = "cluster", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    build: Option<String>,
    /// Pass this environment variable on to the command of --build, where a student's build can read it. Can be repeated.
    #[arg(long, value_name = "NAME", requires = "build")]
    build_env: Vec<String>,
    /// Time limit for one build, in seconds.
    #[arg(long, value_name = "SECONDS", requires = "build", default_value_t = BUILD_SECONDS, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    build_timeout: u64,
}

impl BuildArguments {
    pub fn with_contexts(&self, named: &[String]) -> ClusterOptions {
        let mut contexts = Vec::new();
        for context in named {
            if !contexts.contains(context) {
                contexts.push(context.clone());
            }
        }
        let time_max = Duration::from_secs(self.build_timeout);
        let variables = self.build_env.clone();
        ClusterOptions {
            contexts,
            build: self.build.clone().map(|line| BuildCommand { line, time_max, variables }),
        }
    }
}

/// Fails unless each context leads to a claimed cluster, and makes room for the connections to them.
pub fn prepare(options: &ClusterOptions) -> Result<(), Failure> {
    for context in &options.contexts {
        labkit_local::daemon::open_files::raise_limit();
        verify_claim(context).map_err(|error| cluster_failure(context, &error))?;
    }
    Ok(())
}

/// Warns if the lab needs `--build` and lacks it, or the reverse.
pub fn warn_about_build(screen: &Screen, options: &ClusterOptions, found: &SelectedLab) {
    if let Some(warning) = options.missing_build(&found.folder).or(options.unused_build(&found.folder)) {
        screen.warn(warning);
    }
}

/// Refuses a lab that cannot be graded on a real cluster.
pub fn require_portable(found: &SelectedLab) -> Result<(), Failure> {
    refuse_parts(found, &obstacles_to_grading(&found.folder))
}

/// Fails with the line of each part, if there is any.
pub fn refuse_parts(found: &SelectedLab, parts: &[SimulatedPart]) -> Result<(), Failure> {
    if parts.is_empty() {
        return Ok(());
    }
    let (root, folder) = match &found.path {
        Some(path) => (Some(path.as_path()), String::new()),
        None => (found.course.folder.as_deref(), found.folder.dir.to_string_lossy().into_owned()),
    };
    let problems = SimulatedPart::problems(parts, &*course_files(root), &folder);
    Err(match root {
        Some(root) => Failure::diagnostics(with_folder(root, problems)),
        None => Failure::diagnostics(problems),
    })
}
