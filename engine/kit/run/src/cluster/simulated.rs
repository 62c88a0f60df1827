//! The simulation as the cluster of a lab. It reads etcd's memory and the nodes, so checks work without an API server.

use std::net::SocketAddrV4;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::ObjectKey;
use labkit_api::UserInfo;
use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_cluster::client::{Client, HttpRequest};
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use labkit_cluster::health::STEADY_PERIOD;
use labkit_cluster::network::Message;
use labkit_cluster::node::{LogError, PodContainer};
use labkit_cluster::timeline::request_of_write;
use labkit_cluster::{Call, Cluster, CommandOutput, PreviewError, PreviewHost};
use labkit_reports::clients::{GRADER, KUBECTL, is_from_student};
use labkit_sim::{Component, RecordId, Trace, World};
use serde_json::Value;

use super::{Actor, Author, Exchange, LabCluster, ReadLogError, Replies, Through, Times, WriteObserver};

impl Times {
    pub const SIMULATED: Times = Times {
        rest_period: STEADY_PERIOD,
        // The longest back-off and the eviction from a lost node take five minutes, and the pods have to start after that.
        rest_wait_max: Duration::from_secs(10 * 60),
        reaction_time: Duration::from_millis(250),
        sample_interval: Duration::from_secs(10),
        poll_interval: Duration::from_secs(20),
    };
}

impl LabCluster for Cluster {
    fn world(&self) -> &World {
        Cluster::world(self)
    }

    fn simulation(&self) -> Option<&Cluster> {
        Some(self)
    }

    fn times(&self) -> Times {
        Times::SIMULATED
    }

    /// With a short timeout, a check quickly detects an unavailable API server.
    fn grader(&self) -> Option<Client> {
        Some(self.client(GRADER)?.with_timeout(Duration::from_secs(2)))
    }

    fn client_of(&self, _: Actor) -> Option<Client> {
        self.kubectl(KUBECTL)
    }

    fn kubectl_of(
        &self,
        _: Actor,
        component: &Component,
        command: (Vec<String>, &[u8]),
        user: Option<UserInfo>,
    ) -> BoxFuture<'static, CommandOutput> {
        self.run_kubectl(component, command, user)
    }

    fn stored(&self, prefix: &str) -> Option<Vec<KeyValue>> {
        self.etcd().peek(prefix)
    }

    fn revision(&self) -> i64 {
        self.etcd().members().iter().map(|member| member.revision).max().unwrap_or(0)
    }

    fn fingerprint(&self) -> u64 {
        Cluster::fingerprint(self)
    }

    fn observe_writes(&self, name: &'static str, mut observer: WriteObserver) {
        let trace = Cluster::world(self).trace().clone();
        self.etcd().observe_writes(name, move |write: KeyWrite| {
            observer(&write, &|| author_of(&trace, write.cause));
        });
    }

    fn stop_observing_writes(&self, name: &str) {
        self.etcd().stop_observing_writes(name);
    }

    fn is_pulling(&self) -> bool {
        false
    }

    /// Anybody can write a status that says so, so this asks the node.
    fn runs_pod(&self, pod: &Value) -> bool {
        self.runs_pod_on(pod["spec"]["nodeName"].text(), &ObjectKey::new(pod.namespace(), pod.name()))
    }

    /// Checks take no virtual time, so they see the pod unready.
    fn has_just_restarted(&self, _: &str) -> bool {
        false
    }

    fn count_restarts_within(&self, _: Option<Duration>) {}

    fn find_containers(
        &self,
        namespace: &str,
        labels: &LabelSelector,
        name: Option<&str>,
    ) -> Vec<PodContainer> {
        Cluster::find_containers(self, namespace, labels, name)
    }

    fn variable<'a>(&'a self, container: &'a PodContainer, name: &'a str) -> BoxFuture<'a, Option<String>> {
        Box::pin(async { self.machine(&container.node)?.variable(&container.pod, &container.name, name) })
    }

    fn log<'a>(
        &'a self,
        container: &'a PodContainer,
        previous: bool,
    ) -> BoxFuture<'a, Result<String, ReadLogError>> {
        let machine = self.machine(&container.node).ok_or(LogError::NoPod);
        let log = machine.and_then(|machine| machine.log_text(container, previous));
        Box::pin(async { log.map_err(ReadLogError::Kubelet) })
    }

    fn exec<'a>(
        &'a self,
        host: &PreviewHost,
        command: Vec<String>,
    ) -> BoxFuture<'a, Result<(CommandOutput, Vec<Exchange>), PreviewError>> {
        let preview = self.preview_command_with_calls(host, command);
        Box::pin(async {
            let (output, calls) = preview.await?;
            Ok((output, calls.into_iter().map(exchange_of).collect()))
        })
    }

    fn send<'a>(
        &'a self,
        host: &PreviewHost,
        server: (String, u16),
        message: Message,
    ) -> BoxFuture<'a, Result<Replies, PreviewError>> {
        let preview = self.preview_message(host, server, message);
        Box::pin(async {
            let probe = preview.await?;
            Ok(Replies {
                replies: probe.replies,
                exchanges: probe.calls.into_iter().map(exchange_of).collect(),
            })
        })
    }

    fn certified_groups(&self, user: &str) -> Vec<String> {
        Cluster::certified_groups(self, user)
    }
}

fn author_of(trace: &Trace, cause: Option<RecordId>) -> Author {
    let Some(record) = cause.and_then(|cause| request_of_write(trace, cause)) else {
        return Author::without_request(Through::Component);
    };
    let Some(request) = record.payload_as::<HttpRequest>() else {
        return Author::without_request(Through::Etcd);
    };
    let is_students = is_from_student(&record, request);
    Author {
        through: if is_students { Through::Api } else { Through::Component },
        client: Some(request.user_agent.clone()),
        is_person: is_students && !request.user_name().starts_with("system:serviceaccount:"),
        target: Some(request.target.clone()),
    }
}

fn exchange_of(call: Call) -> Exchange {
    let routed = &call.route.packet;
    Exchange {
        sent_to: SocketAddrV4::new(call.sent.destination, call.sent.port),
        routed_to: SocketAddrV4::new(routed.destination, routed.port),
        asked: call.asked,
        end: call.end,
    }
}
