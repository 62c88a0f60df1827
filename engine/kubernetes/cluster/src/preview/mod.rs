//! Runs commands and sends messages for checks. A preview works on copies of containers and of the nodes' rules, and
//! takes no time. It adds nothing to the trace, the store, logs or files, and draws no random numbers of any component.
//!
//! - `network`: the route of a preview's messages.

mod network;

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::selector::LabelSelector;
use labkit_gaps::Gaps;
use labkit_network::{Message, Reply, Sender};
use labkit_node::PodContainer;
use labkit_shell::{Io, ProcessContext, Sink, Stdin};

use self::network::PreviewNetwork;
pub use self::network::Unreachable;
use crate::calls::Call;
use crate::cluster::Cluster;

/// Number of times that a preview can yield to other tasks. A shell yields once per loop iteration or function call.
const YIELDS_MAX: u32 = 1000;

/// Where a preview runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PreviewHost {
    Node(String),
    Container(PodContainer),
}

/// The reason why a preview has no result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PreviewError {
    /// The container is not running, or the node is off.
    NotRunning,
    /// The container runtime's message for a command that cannot start.
    CannotStart(String),
    /// The command or the server waits for something, or is in an endless loop.
    DoesNotEnd,
}

/// The exit code and the output of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandOutput {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

/// The results of a message.
#[derive(Debug)]
pub struct Probe {
    /// One for each endpoint that the message can reach, so that none depends on chance.
    pub replies: Vec<Result<Reply, Unreachable>>,
    /// All messages, also DNS queries and those that servers sent on, in the order of their ends.
    pub calls: Vec<Call>,
}

impl Cluster {
    /// Returns the named or the default container of each matching pod that a kubelet knows, sorted by pod.
    pub fn find_containers(
        &self,
        namespace: &str,
        labels: &LabelSelector,
        name: Option<&str>,
    ) -> Vec<PodContainer> {
        let machines = self.inner.machines.values();
        let mut found: Vec<PodContainer> =
            machines.flat_map(|machine| machine.find_containers(namespace, labels, name)).collect();
        found.sort();
        found
    }

    /// Runs a command in a copy of a container or a node.
    pub fn preview_command(
        &self,
        host: &PreviewHost,
        command: Vec<String>,
    ) -> BoxFuture<'static, Result<CommandOutput, PreviewError>> {
        let preview = self.preview_command_with_calls(host, command);
        Box::pin(async { Ok(preview.await?.0) })
    }

    /// Like [`Cluster::preview_command`], but also returns the messages that the command itself has sent.
    pub fn preview_command_with_calls(
        &self,
        host: &PreviewHost,
        command: Vec<String>,
    ) -> BoxFuture<'static, Result<(CommandOutput, Vec<Call>), PreviewError>> {
        self.preview(host, |network, context, sender| async move {
            labkit_shell::find_program(&command, &context).map_err(PreviewError::CannotStart)?;
            let ((stdout, output), (stderr, errors)) = (Sink::captured(), Sink::captured());
            let io = Io { stdin: Stdin::from_bytes(b""), stdout, stderr };
            let code = labkit_shell::run(&command, context, io).await.map_err(PreviewError::CannotStart)?;
            let [stdout, stderr] =
                [output, errors].map(|captured| String::from_utf8_lossy(&captured.lock()).into_owned());
            let mut calls = network.calls();
            calls.retain(|call| call.sender == sender);
            Ok((CommandOutput { code, stdout, stderr }, calls))
        })
    }

    /// Sends a message from a container or a node to a port of `server`, which is a name or an address.
    pub fn preview_message(
        &self,
        host: &PreviewHost,
        (server, port): (String, u16),
        message: Message,
    ) -> BoxFuture<'static, Result<Probe, PreviewError>> {
        self.preview(host, move |network, context, sender| async move {
            let addresses = context.addresses_of(&server).await;
            if addresses.is_empty() {
                let why = if network.was_blocked() { Unreachable::Blocked } else { Unreachable::UnknownHost };
                return Ok(Probe { replies: vec![Err(why)], calls: network.calls() });
            }
            let mut replies = Vec::new();
            for address in addresses {
                let mut reached = BTreeSet::new();
                for endpoint in 0.. {
                    let way = network.route(&sender, (address, port), message.protocol(), endpoint);
                    if !reached.insert((way.packet.destination, way.packet.port)) {
                        break;
                    }
                    replies.push(network.send(&sender, (address, port), &way, message.clone()).await);
                }
            }
            Ok(Probe { replies, calls: network.calls() })
        })
    }

    /// Runs `work` in a component of its own, whose tasks end with it.
    fn preview<T, F>(
        &self,
        host: &PreviewHost,
        work: impl FnOnce(PreviewNetwork, ProcessContext, Sender) -> F,
    ) -> BoxFuture<'static, Result<T, PreviewError>>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, PreviewError>> + Send + 'static,
    {
        let (node, container) = match host {
            PreviewHost::Node(node) => (node, None),
            PreviewHost::Container(container) => (&container.node, Some(container)),
        };
        let network = PreviewNetwork::new(Arc::clone(&self.inner));
        let copy = self.machine(node).and_then(|machine| machine.preview(container, &network.sockets()));
        let Some((context, sender)) = copy else { return Box::pin(async { Err(PreviewError::NotRunning) }) };
        let component = self.inner.world.component("preview");
        let work = work(network, ProcessContext { component: component.clone(), ..context }, sender);
        // A task of its own ends the component even if the caller is cancelled.
        let supervisor = labkit_sim::spawn(async move {
            let limit = async {
                for _ in 0..YIELDS_MAX {
                    tokio::task::yield_now().await;
                }
            };
            let result = tokio::select! {
                biased;
                result = component.run(Gaps::silent().collect(work)) => result,
                () = limit => Err(PreviewError::DoesNotEnd),
            };
            component.kill().await;
            result
        });
        // The world reports a panic as a bug.
        Box::pin(async { supervisor.await.unwrap_or(Err(PreviewError::DoesNotEnd)) })
    }
}
