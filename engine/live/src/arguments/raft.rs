//! The command line of `labkit raft`.

use clap::{Args, Subcommand};

use super::LabSelector;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct RaftArguments {
    #[command(subcommand)]
    pub verb: Option<RaftVerb>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum RaftVerb {
    /// Hold the messages between the members, and pause the lab's clock.
    Hold,
    /// Deliver the next message, and show what it changed.
    Deliver {
        /// Number of messages to deliver.
        #[arg(default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=1000))]
        count: u32,
    },
    /// Resume automatic message delivery and unpause the lab's clock.
    Release,
}
