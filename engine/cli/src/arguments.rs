//! The command line: the options that all commands share, and one of the [`Command`]s.

use std::path::PathBuf;

use clap::{Args, Parser};
use labkit_live::arguments::OutputOptions;

use crate::commands::Command;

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
