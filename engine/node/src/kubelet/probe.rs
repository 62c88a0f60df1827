//! Runs the probes of one running container. Counterpart: `pkg/kubelet/prober`.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Container, Pod, Probe};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_client::EventType;
use tokio::sync::mpsc;

use super::event_sink::{ContainerRef, EventSink};
use super::http_get::{http_get, refused};
use crate::machine::Machine;
use labkit_images::GRPC_HEALTH_PATH;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ProbeKind {
    Startup,
    Readiness,
    Liveness,
}

/// A change that the probes of a container report to its pod's worker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ProbeOutcome {
    /// The startup probe succeeded, or there is none.
    Started,
    Ready(bool),
    /// The container must be stopped, for this reason.
    Unhealthy(String),
}

/// Probes one container.
#[derive(Debug, Clone)]
pub(crate) struct ProbeWorker {
    pub machine: Machine,
    pub events: EventSink,
    pub pod: Arc<Pod>,
    pub container: Container,
    /// Id of the container.
    pub id: String,
    pub address: Option<Ipv4Addr>,
    pub started: Timestamp,
    /// Receives each outcome with the container's id.
    pub outcomes: mpsc::UnboundedSender<Box<(String, ProbeOutcome)>>,
}

impl ProbeWorker {
    /// Runs the probes until one of them fails for good. The caller aborts the task when the container exits.
    pub async fn run(self) {
        if let Some(probe) = &self.container.startup_probe
            && !self.keep_probing(ProbeKind::Startup, probe).await
        {
            return;
        }
        self.report(ProbeOutcome::Started);
        let readiness = async {
            match &self.container.readiness_probe {
                Some(probe) => drop(self.keep_probing(ProbeKind::Readiness, probe).await),
                None => self.report(ProbeOutcome::Ready(true)),
            }
        };
        let liveness = async {
            if let Some(probe) = &self.container.liveness_probe {
                self.keep_probing(ProbeKind::Liveness, probe).await;
            }
        };
        futures::join!(readiness, liveness);
    }

    /// Runs one probe. Returns true when a startup probe succeeded, false when the container must be stopped.
    async fn keep_probing(&self, kind: ProbeKind, probe: &Probe) -> bool {
        let or = |value: Option<i32>, default: i32| value.filter(|value| *value > 0).unwrap_or(default);
        self.sleep_until(or(probe.initial_delay_seconds, 0)).await;
        let period = Duration::from_secs(u64::try_from(or(probe.period_seconds, 10)).unwrap_or(10));
        let (mut in_a_row, mut last) = (0, None);
        let (mut ready, mut has_checked_scheme) = (false, false);
        loop {
            let result = self.probe_once(probe).await;
            if matches!(result, ProbeResult::Success) && !std::mem::replace(&mut has_checked_scheme, true) {
                self.check_scheme(probe);
            }
            if let ProbeResult::Failure(why) | ProbeResult::Unknown(why) = &result {
                self.unhealthy(kind, &result, why);
            }
            // A probe that could not run has no result and does not count.
            if matches!(result, ProbeResult::Unknown(_)) {
                tokio::time::sleep(period).await;
                continue;
            }
            let good = matches!(result, ProbeResult::Success);
            in_a_row = if last == Some(good) { in_a_row + 1 } else { 1 };
            last = Some(good);
            let threshold =
                if good { or(probe.success_threshold, 1) } else { or(probe.failure_threshold, 3) };
            if in_a_row >= threshold {
                match (kind, good) {
                    (ProbeKind::Startup, true) => return true,
                    (ProbeKind::Startup | ProbeKind::Liveness, false) => {
                        let name = &self.container.name;
                        let probe = if kind == ProbeKind::Startup { "startup" } else { "liveness" };
                        self.report(ProbeOutcome::Unhealthy(format!(
                            "Container {name} failed {probe} probe, will be restarted"
                        )));
                        return false;
                    }
                    (ProbeKind::Liveness, true) => {}
                    (ProbeKind::Readiness, now) if now != ready => {
                        ready = now;
                        self.report(ProbeOutcome::Ready(now));
                    }
                    (ProbeKind::Readiness, _) => {}
                }
            }
            tokio::time::sleep(period).await;
        }
    }

    /// Warns if a probe has succeeded only because it makes no TLS handshake.
    fn check_scheme(&self, probe: &Probe) -> Option<()> {
        let get = probe.http_get.as_ref()?;
        let (port, scheme) =
            (port_number(&self.container, &get.port)?, get.scheme.as_deref().unwrap_or("HTTP"));
        let served = if self.machine.has_tls(self.address?, port)? { "HTTPS" } else { "HTTP" };
        (served != scheme).then(|| {
            let message = format!(
                "labkit: the probe uses {scheme}, but the simulated server on port {port} uses {served}. labkit ignores \
                 this. In Kubernetes, a probe with the wrong scheme fails."
            );
            self.events.pod(&self.pod, EventType::Warning, "Simulated", message);
        })
    }

    async fn sleep_until(&self, delay_seconds: i32) {
        let age = self.machine.world().clock().now().duration_since(self.started);
        let age = Duration::try_from(age).unwrap_or_default();
        let delay = Duration::from_secs(u64::try_from(delay_seconds).unwrap_or_default());
        tokio::time::sleep(delay.saturating_sub(age)).await;
    }

    async fn probe_once(&self, probe: &Probe) -> ProbeResult {
        if let Some(exec) = &probe.exec {
            return self.exec(exec.command.as_deref().unwrap_or_default(), probe.timeout_seconds).await;
        }
        let Some(address) = self.address else {
            return ProbeResult::Unknown("the pod has no address".to_owned());
        };
        if let Some(get) = &probe.http_get {
            let Some(port) = port_number(&self.container, &get.port) else { return no_port(&get.port) };
            let path = get.path.as_deref().filter(|path| !path.is_empty()).unwrap_or("/");
            let path = if path.starts_with('/') { path.to_owned() } else { format!("/{path}") };
            let timeout = Duration::from_secs(probe.timeout_seconds.unwrap_or(1).unsigned_abs().into());
            return match http_get(&self.machine, address, port, &path, get, timeout).await {
                Ok(200..400) => ProbeResult::Success,
                Ok(code) => ProbeResult::Failure(format!("HTTP probe failed with statuscode: {code}")),
                Err(why) => ProbeResult::Failure(why),
            };
        }
        if let Some(socket) = &probe.tcp_socket {
            let Some(port) = port_number(&self.container, &socket.port) else { return no_port(&socket.port) };
            let is_open = self.machine.is_open(address, port);
            return if is_open { ProbeResult::Success } else { ProbeResult::Failure(refused(address, port)) };
        }
        let port = probe.grpc.as_ref().and_then(|grpc| u16::try_from(grpc.port).ok()).unwrap_or_default();
        let target = format!("{address}:{port}");
        let seconds = probe.timeout_seconds.unwrap_or(1);
        let deadline = tokio::time::Instant::now() + Duration::from_secs(seconds.unsigned_abs().into());
        let answer = self.machine.http_get(address, port, GRPC_HEALTH_PATH);
        match tokio::time::timeout_at(deadline, answer).await.ok().flatten() {
            Some((200, _)) => ProbeResult::Success,
            Some((404, _)) => ProbeResult::Failure(
                "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): unknown \
                 service grpc.health.v1.Health"
                    .to_owned(),
            ),
            Some(_) => ProbeResult::Failure("service unhealthy (responded with \"NOT_SERVING\")".to_owned()),
            None => {
tokio::time::sleep_until(deadline).await;
                ProbeResult::Failure(format!(
                    "timeout: failed to connect service {target:?} within {seconds}s: context deadline exceeded"
                ))
            }
        }
    }

    /// Runs a command in the container. Its output is the message of a failure.
    async fn exec(&self, command: &[String], timeout_seconds: Option<i32>) -> ProbeResult {
        let seconds = timeout_seconds.and_then(|seconds| u64::try_from(seconds).ok()).unwrap_or(1).max(1);
        let uid = self.pod.metadata.uid.as_deref().unwrap_or_default();
        let timeout = Duration::from_secs(seconds);
        match self.machine.exec_sync((uid, &self.id), command, timeout).await {
            Ok((0, _)) => ProbeResult::Success,
            Ok((_, printed)) => ProbeResult::Failure(printed),
            Err(why) if why.starts_with("command timed out") => ProbeResult::Failure(why),
            Err(why) => ProbeResult::Unknown(format!("rpc error: code = Unknown desc = {why}")),
        }
    }

    fn unhealthy(&self, kind: ProbeKind, result: &ProbeResult, why: &str) {
        let failed = if matches!(result, ProbeResult::Unknown(_)) {
            "errored and resulted in unknown state"
        } else {
            "failed"
        };
        let container = ContainerRef { name: &self.container.name, list: "containers" };
        let message = format!("{kind:?} probe {failed}: {why}");
        self.events.container(&self.pod, container, EventType::Warning, "Unhealthy", message);
    }

    fn report(&self, outcome: ProbeOutcome) {
        let _ = self.outcomes.send(Box::new((self.id.clone(), outcome)));
    }
}

enum ProbeResult {
    Success,
    Failure(String),
    Unknown(String),
}

/// Resolves a port, given by its number or by its name in the container's spec.
pub(super) fn port_number(container: &Container, port: &IntOrString) -> Option<u16> {
    let number = match port {
        IntOrString::Int(number) => *number,
        IntOrString::String(name) => {
            let named = container.ports.iter().flatten().find(|port| port.name.as_ref() == Some(name));
            named.map_or_else(|| name.parse().ok(), |port| Some(port.container_port))?
        }
    };
    u16::try_from(number).ok()
}

pub(super) fn port_name(port: &IntOrString) -> String {
    match port {
        IntOrString::Int(number) => number.to_string(),
        IntOrString::String(name) => name.clone(),
    }
}

fn no_port(port: &IntOrString) -> ProbeResult {
    ProbeResult::Unknown(format!("couldn't find port: {}", port_name(port)))
}
