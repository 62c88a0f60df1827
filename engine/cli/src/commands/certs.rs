//! `labkit certs`: runs `kubeadm certs` on the nodes of the control plane. A lab records these commands like those of
//! `labkit node`.

use clap::{Args, Subcommand};
use labkit_commands::arguments::LabSelector;
use labkit_live::protocol::requests;
use labkit_local::daemon::node_client;
use labkit_local::storage::LabState;
use labkit_local::storage::running::select_cluster;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::control::{ask, block_on};

/// Ends the containers of the control plane. The kubelet starts them again.
const RESTART: &str = "crictl stop $(crictl ps -q)";

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct CertsArguments {
    #[command(subcommand)]
    pub verb: CertsVerb,
    /// Run only on this node [default: all control plane nodes].
    #[arg(long, global = true, value_name = "NODE")]
    pub node: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum CertsVerb {
    /// Show when each certificate expires, according to the lab's clock.
    CheckExpiration,
    /// Renew certificates for one year. A component uses its new certificate after a restart.
    Renew {
        /// The certificate to renew, as listed by `check-expiration`, or `all`.
        #[arg(default_value = "all")]
        certificate: String,
    },
}

/// The output of `kubeadm certs check-expiration -o json`. The lists are passed on unchanged.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Expiration {
    certificates: Value,
    certificate_authorities: Value,
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    nodes: Vec<NodeResult<'a>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum NodeResult<'a> {
    Renewal {
        node: &'a str,
        output: String,
    },
    Expiration {
        node: &'a str,
        #[serde(flatten)]
        expiration: Expiration,
    },
}

pub fn run(screen: &Screen, arguments: &CertsArguments) -> Outcome {
    let place = select_cluster(&arguments.selector)?;
    let nodes = nodes(screen, &place, arguments.node.as_deref())?;
    let words = match &arguments.verb {
        CertsVerb::CheckExpiration if screen.json => vec!["check-expiration", "-o", "json"],
        CertsVerb::CheckExpiration => vec!["check-expiration"],
        CertsVerb::Renew { certificate } => vec!["renew", certificate],
    };
    let is_renewal = arguments.verb != CertsVerb::CheckExpiration;
    let mut results = Vec::new();
    for node in &nodes {
        let printed = kubeadm(&place, node, &words)?;
        if !screen.json {
            screen.print(format!("{}\n{printed}", screen.paint(Style::Bold, node)));
        } else if is_renewal {
            results.push(NodeResult::Renewal { node, output: printed });
        } else {
            let expiration: Expiration = serde_json::from_str(&printed)
                .map_err(|error| Failure::bug(format!("kubeadm's JSON: {error}")))?;
            results.push(NodeResult::Expiration { node, expiration });
        }
    }
    if screen.json {
        screen.print_json(&JsonOutput { nodes: results });
    } else if is_renewal {
        screen.print(text!("Restart the components so that they load the new certificates:"));
        for node in &nodes {
            screen.print(format!("  labkit node {node} -- '{RESTART}'"));
        }
    }
    Ok(Exit::Passed)
}

/// Returns the nodes of the control plane, or the wanted one of them.
fn nodes(screen: &Screen, place: &LabState, wanted: Option<&str>) -> Result<Vec<String>, Failure> {
    let all = ask(screen, place, requests::ControlPlaneNodes {})?;
    let known = all.join(", ");
    match wanted {
        _ if all.is_empty() => {
            let message = text!("this cluster has no control-plane nodes, so it has no certificate files");
            Err(Failure::usage(message).next("labkit up --control-plane"))
        }
        None => Ok(all),
        Some(node) if all.iter().any(|name| name == node) => Ok(vec![node.to_owned()]),
        Some(node) => {
            let message = text!("{node} is not a control-plane node");
            Err(Failure::usage(message).next(text!("the nodes are {known}")))
        }
    }
}

/// Runs `kubeadm certs` on a node. Returns what it prints.
fn kubeadm(place: &LabState, node: &str, words: &[&str]) -> Result<String, Failure> {
    let command = ["kubeadm", "certs"].iter().chain(words).map(|word| (*word).to_owned()).collect();
    let request = requests::Node { node: node.to_owned(), command, tty: false };
    let stream = block_on(node_client::open(place, request))?;
    let mut printed = Vec::new();
    let mut errors = Vec::new();
    if node_client::receive(stream, &mut printed, &mut errors, |_| ())? == 0 {
        return Ok(String::from_utf8_lossy(&printed).into_owned());
    }
    let errors = String::from_utf8_lossy(&errors);
    Err(Failure::failed(format!("{node}: {}", errors.trim().trim_start_matches("error: "))))
}
