//! The command line of `labkit explain`.

use clap::{Args, Subcommand, ValueEnum};

use super::LabSelector;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct ExplainArguments {
    #[command(subcommand)]
    pub verb: ExplainVerb,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Subcommand)]
pub enum ExplainVerb {
    /// Show why the scheduler chose a pod's node, or none.
    ///
    /// For each node: the plugin that rejected it and its message, or the score of each plugin. A plugin's raw score is
    /// normalized to a number from 0 to 100 and multiplied by the plugin's weight; the highest sum wins.
    Schedule(ExplainScheduleArguments),
    /// Show the rules and policies that apply to the next packet from a pod.
    Packet(ExplainPacketArguments),
    /// Show what the API server decided about a request.
    ///
    /// The user, the decisions of authorization and of each admission plugin, and the revision that the request wrote to
    /// etcd. `kubectl -v=8` prints the audit ID of each request, and the audit log has it, too. Without an ID, lists the
    /// newest requests.
    Request(ExplainRequestArguments),
}

#[derive(Debug, Args)]
pub struct ExplainScheduleArguments {
    /// The pod's name.
    #[arg(value_name = "POD")]
    pub pod: String,
    /// The pod's namespace.
    #[arg(short, long, value_name = "NAMESPACE", default_value = "default")]
    pub namespace: String,
    /// The output format, as in kubectl; json is the same as --json.
    #[arg(short, long, value_enum, value_name = "FORMAT")]
    pub output: Option<ExplainFormat>,
}

#[derive(Debug, Args)]
pub struct ExplainPacketArguments {
    /// The pod that sends the packet: NAME or NAMESPACE/NAME.
    #[arg(value_name = "FROM")]
    pub packet_from: String,
    /// The destination: a service, a node or an address, with its port.
    #[arg(value_name = "TO:PORT")]
    pub packet_to: String,
    /// Send the packet with UDP instead of TCP.
    #[arg(long)]
    pub udp: bool,
}

#[derive(Debug, Args)]
pub struct ExplainRequestArguments {
    /// The request's audit ID.
    #[arg(value_name = "AUDIT-ID")]
    pub audit_id: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ExplainFormat {
    Json,
}
