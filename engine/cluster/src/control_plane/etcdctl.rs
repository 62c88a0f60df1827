//! Executes `etcdctl` on a node of the control plane.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_etcd::ctl::{self, CtlOutput, Terminal};
use labkit_node::{CommandOutput, EtcdctlCall, SystemProgram};

use crate::cluster::Inner;
use crate::layout::{address, control_plane_nodes, target_of};
use crate::target::Target;

/// Executes a command that needs no connection, such as `version`. Returns `None` for all others.
pub(crate) fn run_unconnected(arguments: &[String]) -> Option<CommandOutput> {
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    ctl::run_unconnected(&words).map(command_output)
}

pub(crate) async fn run(inner: Arc<Inner>, call: EtcdctlCall) -> CommandOutput {
    let Some(etcd) = &inner.etcd else {
        let stderr = "Error: context deadline exceeded\n".to_owned();
        return CommandOutput { stdout: String::new(), stderr, code: 1 };
    };
    let mut hosts = BTreeMap::new();
    for (index, node) in (0..).zip(control_plane_nodes(&inner.spec)) {
        let Some(Target::Etcd(member)) = target_of(&inner.spec, &node, SystemProgram::Etcd) else { continue };
        if node == call.node {
            hosts.extend(["127.0.0.1", "localhost"].map(|name| (name.to_owned(), member.clone())));
        }
        hosts.extend([address(index).to_string(), node].map(|name| (name, member.clone())));
    }
    let mut words: Vec<&str> = call.arguments.iter().map(String::as_str).collect();
    if !words.iter().any(|word| word.starts_with("--endpoints") || *word == "--cluster") {
        words.push("--endpoints=127.0.0.1:2379");
    }
    if ctl::is_watch(&words) {
        return command_output(ctl::watch(&etcd.client(&call.client), &hosts, &words, call.events).await);
    }
    let terminal = Terminal { input: call.input, files: call.files, hosts };
    let output = ctl::run_in_terminal(&terminal, &etcd.client(&call.client), &words).await;
    command_output(output)
}

fn command_output(CtlOutput { stdout, stderr, code }: CtlOutput) -> CommandOutput {
    CommandOutput { stdout, stderr, code }
}
