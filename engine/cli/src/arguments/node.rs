//! The command line of `labkit node`.

use clap::Args;

use super::LabSelector;

#[derive(Debug, Args)]
pub struct NodeArguments {
    /// The node's name, as `kubectl get nodes` shows it.
    #[arg(value_name = "NODE")]
    pub node: String,
    /// The command. A single argument is run by the node's shell [default: an interactive shell].
    #[arg(value_name = "COMMAND", last = true)]
    pub node_command: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}
