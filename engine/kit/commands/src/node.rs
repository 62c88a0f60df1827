//! `labkit node`: opens a session on a node, and adds notes to outdated commands of the lectures. These commands still
//! print the same as on a real node.

use std::sync::Arc;

use clap::Args;
use clap::builder::{StringValueParser, TypedValueParser};
use labkit_cluster::client::Session;
use labkit_cluster::shell::Editor;
use labkit_live::protocol::requests;
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};

use crate::arguments::{LabSelector, without_kind};

/// The commands of etcdctl that only version 2 of the API had.
const VERSION_2: [&str; 5] = ["backup", "cluster-health", "mk", "mkdir", "set"];

#[derive(Debug, Args)]
pub struct NodeArguments {
    /// Name of the node, as shown by `kubectl get nodes`, or `workstation` for a simulated computer with kubectl.
    #[arg(value_name = "NODE", value_parser = StringValueParser::new().map(|node| without_kind(&node, &["Node"]).to_owned()))]
    pub node: String,
    /// The command to run. A single argument is passed to the node's shell [default: an interactive shell].
    #[arg(value_name = "COMMAND", last = true)]
    pub node_command: Vec<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// Opens a session on a node. The lab records it.
pub fn open(
    lab: &labkit_live::session::Session,
    request: requests::Node,
    editor: Option<Arc<dyn Editor>>,
    language: Language,
) -> Result<Session, Failure> {
    let cluster = lab.cluster();
    let requests::Node { node, command, tty } = request;
    if cluster.machine(&node).is_none() {
        let known = cluster.node_names().join(", ");
        let failure = Failure::usage(text!("there is no node {node}"));
        return Err(match known.as_str() {
            "" => failure,
            known => failure.next(text!("the nodes are {known}")),
        });
    }
    lab.lab().submission.permit("node").map_err(Failure::usage)?;
    lab.open_on_node(node.clone(), command, tty, editor, language).ok_or_else(|| {
        Failure::failed(text!("the node {node} is powered off"))
            .next(format!("labkit fault start node/{node}"))
    })
}

/// Returns a note on a command that will wait forever without output.
pub fn note_before(command: &[String]) -> Option<Text> {
    let text = command.join(" ");
    let words: Vec<&str> = text.split_whitespace().collect();
    let lacks_tls =
        words.starts_with(&["etcdctl", "watch"]) && !text.contains("--cacert") && !text.contains(" --help");
    lacks_tls.then(|| {
        text!("note: etcd requires --cacert, --cert and --key. The files are in /etc/kubernetes/pki/etcd.")
    })
}

/// Returns a note on a command that has failed.
pub fn note_after_failure(command: &[String]) -> Option<Text> {
    let text = command.join(" ");
    let words: Vec<&str> = text.split_whitespace().collect();
    Some(match words.as_slice() {
        ["etcdctl" | "./etcdctl", verb, ..] if VERSION_2.contains(verb) => text!(
            "note: `{verb}` is a v2 API command. The v3 API provides `put`, `endpoint health` and `snapshot save`."
        ),
        ["etcdctl" | "./etcdctl", "--version"] => {
            text!("note: since etcdctl 3.4, the command is `etcdctl version`.")
        }
        ["./etcd" | "./etcdctl", ..] | [_, "./etcdctl", ..] => text!(
            "note: on control-plane nodes, run `etcdctl` without `./`. On your computer, use `labkit etcd` to run your own etcd."
        ),
        ["curl" | "wget", ..]
            if ["//github.com/", "//storage.googleapis.com/"].iter().any(|host| text.contains(host)) =>
        {
            text!(
                "note: nodes have no internet access. The components run from the manifests in /etc/kubernetes/manifests."
            )
        }
        _ => return None,
    })
}
