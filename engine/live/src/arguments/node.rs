//! The command line of `labkit node`.

use clap::Args;

use super::LabSelector;

#[derive(Debug, Args)]
pub struct NodeArguments {
    /// Name of the node, as shown by `kubectl get nodes`, or `workstation` for a simulated computer with kubectl.
    #[arg(value_name = "NODE")]
    pub node: String,
    /// The command to run. A single argument is passed to the node's shell [default: an interactive shell].
    #[arg(value_name = "COMMAND", last = true)]
    pub node_command: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}
