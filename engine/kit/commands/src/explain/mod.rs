//! `labkit explain`: shows why something happens in the running lab.

mod packet;
mod request;
pub mod schedule;

use clap::{Args, Subcommand, ValueEnum};
use labkit_live::protocol::Client;
use labkit_screen::{Outcome, Screen};

use crate::arguments::{LabSelector, without_kind};
use crate::help::examples;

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
    /// Show why the scheduler placed a pod on its node, or why it could not place the pod.
    ///
    /// For each node, shows either the plugin that rejected it and why, or the score from each plugin. A plugin's raw
    /// score is normalized to a number from 0 to 100 and multiplied by the plugin's weight; the node with the highest
    /// total wins.
    #[command(after_help = examples(&[
        "labkit explain schedule web",
        "labkit explain schedule coredns -n kube-system -o json",
    ]))]
    Schedule {
        /// Name of the pod.
        #[arg(value_name = "POD")]
        pod: String,
        /// Namespace of the pod.
        #[arg(short, long, value_name = "NAMESPACE", default_value = "default")]
        namespace: String,
        /// The output format, as in kubectl. `-o json` is equivalent to --json.
        #[arg(short, long, value_enum, value_name = "FORMAT")]
        output: Option<ExplainFormat>,
    },
    /// Show the rules and policies that apply to the next packet from a pod.
    #[command(after_help = examples(&[
        "labkit explain packet client web:80",
        "labkit explain packet shop/web 10.96.0.10:53 --udp",
    ]))]
    Packet {
        /// The pod that sends the packet, as NAME or NAMESPACE/NAME.
        #[arg(value_name = "FROM")]
        packet_from: String,
        /// The destination service, node or IP address, followed by a port.
        #[arg(value_name = "TO:PORT")]
        packet_to: String,
        /// Use UDP instead of TCP.
        #[arg(long)]
        udp: bool,
    },
    /// Show what the API server decided about a request.
    ///
    /// Shows the user, the authorization decision, the result of each admission plugin, and the revision that the
    /// request wrote to etcd. `kubectl -v=8` prints the audit ID of each request, which also appears in the audit log.
    /// If no ID is given, lists the most recent requests.
    #[command(after_help = examples(&[
        "labkit explain request",
        "labkit explain request 5d0c0a5e-1f0a-4c39-9a5b-2a0b1f8f3d11",
    ]))]
    Request {
        /// Audit ID of the request.
        #[arg(value_name = "AUDIT-ID")]
        audit_id: Option<String>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ExplainFormat {
    Json,
}

pub async fn run(screen: &Screen, cluster: &dyn Client, verb: ExplainVerb) -> Outcome {
    match verb {
        ExplainVerb::Schedule { pod, namespace, output } => {
            let pod = without_kind(&pod, &["Pod"]);
            schedule::run(&screen.with_json(screen.json || output.is_some()), cluster, &namespace, pod).await
        }
        ExplainVerb::Packet { packet_from, packet_to, udp } => {
            packet::run(screen, cluster, &packet_from, &packet_to, udp).await
        }
        ExplainVerb::Request { audit_id } => request::run(screen, cluster, audit_id.as_deref()).await,
    }
}
