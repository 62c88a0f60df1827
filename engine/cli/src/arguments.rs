//! The options that all commands share.

use std::path::PathBuf;

use clap::Args;
use labkit_commands::arguments::OutputOptions;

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
