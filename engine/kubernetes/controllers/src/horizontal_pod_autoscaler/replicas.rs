//! Computes the number of replicas for one metric from the usage of the pods. Pure. Counterparts: `replica_calculator.go`
//! and `metrics/utilization.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{Container, Pod};
use labkit_api::Quantity;
use labkit_client::pods::{has_ended, phase};

use crate::objects::{is_being_deleted, name};
use crate::pods::condition;

/// Usage of a pod, or of one of its containers.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Usage {
    /// Thousandths of a CPU or of a byte.
    pub milli: i64,
    pub at: Timestamp,
    /// The time that the measurement took.
    pub window: Duration,
}

/// What a metric measures, and the average that the autoscaler aims at.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Goal {
    /// `cpu` or `memory`.
    pub resource: String,
    /// The measured container, or `None` for whole pods.
    pub container: Option<String>,
    pub target: Target,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    /// Percentage of the requested amount.
    Utilization(i32),
    /// Thousandths of a CPU or of a byte per pod.
    AverageMilli(i64),
}

/// Changes of the usage that are too small to scale, as a share of the target.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Tolerances {
    pub up: f64,
    pub down: f64,
}

/// Periods in which new pods do not count yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Startup {
    pub cpu_initialization_period: Duration,
    pub initial_readiness_delay: Duration,
}

/// The number of replicas for one metric, and the averages that led to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Proposal {
    pub replicas: i32,
    pub average_milli: i64,
    pub utilization: Option<i32>,
}

/// The average usage, relative to the target.
struct Measurement {
    ratio: f64,
    average_milli: i64,
    utilization: Option<i32>,
}

/// The pods, by the way in which they count.
#[derive(Debug, Default)]
struct Groups {
    ready: usize,
    unready: BTreeSet<String>,
    missing: BTreeSet<String>,
    ignored: BTreeSet<String>,
}

impl Tolerances {
    fn contain(&self, ratio: f64) -> bool {
        (1.0 - self.down..=1.0 + self.up).contains(&ratio)
    }
}

/// Proposes a number of replicas. Pods without a measurement count as idle when more replicas are needed, and as fully
/// used when fewer are needed. So they only ever slow the change down.
pub(super) fn propose(
    goal: &Goal,
    pods: &[Arc<Pod>],
    usages: &BTreeMap<String, Usage>,
    current: i32,
    tolerances: Tolerances,
    startup: Startup,
    now: Timestamp,
) -> Result<Proposal, String> {
    if pods.is_empty() {
        return Err("no pods returned by selector while calculating replica count".to_owned());
    }
    let groups = group(pods, usages, &goal.resource, startup, now);
    let counts = |pod: &String| !groups.ignored.contains(pod) && !groups.unready.contains(pod);
    let mut used: BTreeMap<String, i64> =
        usages.iter().filter(|(pod, _)| counts(pod)).map(|(pod, usage)| (pod.clone(), usage.milli)).collect();
    if used.is_empty() {
        return Err("did not receive metrics for targeted pods (pods might be unready)".to_owned());
    }
    let requests = match goal.target {
        Target::Utilization(_) => requests(pods, goal).map_err(|error| error.to_string())?,
        Target::AverageMilli(_) => BTreeMap::new(),
    };
    let measured = measure(&used, &requests, goal.target)?;
    let proposal = |replicas| Proposal {
        replicas,
        average_milli: measured.average_milli,
        utilization: measured.utilization,
    };
    let ratio = measured.ratio;
    let unready_slow_down = !groups.unready.is_empty() && ratio > 1.0;
    if !unready_slow_down && groups.missing.is_empty() {
        let enough = tolerances.contain(ratio);
        return Ok(proposal(if enough { current } else { scaled(ratio, groups.ready) }));
    }
    for pod in groups.missing.iter().filter(|_| ratio != 1.0) {
        let full = match goal.target {
            Target::Utilization(percent) => {
                requests.get(pod).copied().unwrap_or_default() * i64::from(percent.max(100)) / 100
            }
            Target::AverageMilli(milli) => milli,
        };
        used.insert(pod.clone(), if ratio < 1.0 { full } else { 0 });
    }
    if unready_slow_down {
        used.extend(groups.unready.iter().map(|pod| (pod.clone(), 0)));
    }
    let corrected = measure(&used, &requests, goal.target)?.ratio;
    let reverses = (ratio < 1.0 && corrected > 1.0) || (ratio > 1.0 && corrected < 1.0);
    let next = scaled(corrected, used.len());
    let contradicts = (corrected < 1.0 && next > current) || (corrected > 1.0 && next < current);
    let stays = tolerances.contain(corrected) || reverses || contradicts;
    Ok(proposal(if stays { current } else { next }))
}

fn scaled(ratio: f64, pods: usize) -> i32 {
    // A cast from a float saturates.
    (ratio * pods as f64).ceil() as i32
}

fn measure(
    used: &BTreeMap<String, i64>,
    requests: &BTreeMap<String, i64>,
    target: Target,
) -> Result<Measurement, String> {
    match target {
        Target::AverageMilli(milli) => {
            let average_milli = used.values().sum::<i64>() / used.len() as i64;
            let ratio = average_milli as f64 / milli as f64;
            Ok(Measurement { ratio, average_milli, utilization: None })
        }
        Target::Utilization(percent) => {
            let known = used.iter().filter_map(|(pod, used)| Some((used, requests.get(pod)?)));
            let (mut total, mut requested, mut pods) = (0, 0, 0);
            for (used, request) in known {
                (total, requested, pods) = (total + used, requested + request, pods + 1);
            }
            if requested == 0 {
                return Err("no metrics returned matched known pods".to_owned());
            }
            let utilization = i32::try_from(total * 100 / requested).unwrap_or(i32::MAX);
            let ratio = f64::from(utilization) / f64::from(percent);
            Ok(Measurement { ratio, average_milli: total / pods, utilization: Some(utilization) })
        }
    }
}

fn group(
    pods: &[Arc<Pod>],
    usages: &BTreeMap<String, Usage>,
    resource: &str,
    startup: Startup,
    now: Timestamp,
) -> Groups {
    let mut groups = Groups::default();
    for pod in pods {
        let name = name(&**pod).to_owned();
        if is_being_deleted(&**pod) || has_ended(pod) {
            groups.ignored.insert(name);
        } else if phase(pod) == "Pending" {
            groups.unready.insert(name);
        } else if let Some(usage) = usages.get(&name) {
            if resource == "cpu" && is_starting(pod, usage, startup, now) {
                groups.unready.insert(name);
            } else {
                groups.ready += 1;
            }
        } else {
            groups.missing.insert(name);
        }
    }
    groups
}

/// Whether the CPU sample may come from the pod's startup. Such a sample says little about later usage.
fn is_starting(pod: &Pod, usage: &Usage, startup: Startup, now: Timestamp) -> bool {
    let started = pod.status.as_ref().and_then(|status| status.start_time.as_ref());
    let (Some(ready), Some(started)) = (condition(pod, "Ready"), started) else { return true };
    let changed = ready.last_transition_time.as_ref().map_or(Timestamp::UNIX_EPOCH, |changed| changed.0);
    let is_unready = ready.status == "False";
    if started.0 + startup.cpu_initialization_period > now {
        return is_unready || usage.at < changed + usage.window;
    }
    is_unready && started.0 + startup.initial_readiness_delay > changed
}

/// Why a pod has no request to compare its usage with. It displays upstream's message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    #[error("missing pod-level request for {resource} in Pod {pod}")]
    OfPod { resource: String, pod: String },
    #[error("container {container} not found in Pod {pod}")]
    NoContainer { container: String, pod: String },
    #[error("missing request for {resource} in container {container} of Pod {pod}")]
    OfContainer { resource: String, container: String, pod: String },
}

/// Returns the requested amount by pod, in thousandths.
fn requests(pods: &[Arc<Pod>], goal: &Goal) -> Result<BTreeMap<String, i64>, RequestError> {
    pods.iter().map(|pod| Ok((name(&**pod).to_owned(), request(pod, goal)?))).collect()
}

pub(super) fn request(pod: &Pod, goal: &Goal) -> Result<i64, RequestError> {
    let Some(spec) = &pod.spec else { return Ok(0) };
    let resource = goal.resource.as_str();
    let milli = |amount: &k8s_openapi::apimachinery::pkg::api::resource::Quantity| {
        let milli = Quantity::parse(&amount.0).unwrap_or_default().milli();
        i64::try_from(milli).unwrap_or(i64::MAX)
    };
    let of_pod = spec.resources.as_ref().and_then(|resources| resources.requests.as_ref());
    if let (Some(requests), None) = (of_pod, &goal.container) {
        let missing = || RequestError::OfPod { resource: resource.to_owned(), pod: name(pod).to_owned() };
        return requests.get(resource).map(milli).ok_or_else(missing);
    }
    let is_sidecar = |container: &&Container| container.restart_policy.as_deref() == Some("Always");
    let sidecars = spec.init_containers.iter().flatten().filter(is_sidecar);
    let is_wanted = |container: &&Container| goal.container.as_ref().is_none_or(|own| *own == container.name);
    let containers: Vec<&Container> = spec.containers.iter().chain(sidecars).filter(is_wanted).collect();
    if let (Some(container), []) = (&goal.container, containers.as_slice()) {
        return Err(RequestError::NoContainer { container: container.clone(), pod: name(pod).to_owned() });
    }
    let mut total = 0;
    for container in containers {
        let requests = container.resources.as_ref().and_then(|resources| resources.requests.as_ref());
        let Some(amount) = requests.and_then(|requests| requests.get(resource)) else {
            return Err(RequestError::OfContainer {
                resource: resource.to_owned(),
                container: container.name.clone(),
                pod: name(pod).to_owned(),
            });
        };
        total += milli(amount);
    }
    Ok(total)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const STARTUP: Startup = Startup {
        cpu_initialization_period: Duration::from_secs(300),
        initial_readiness_delay: Duration::from_secs(30),
    };

    /// A pod with a request of 100m, and its usage in millicores. The pod has run for an hour.
    type Sample = (&'static str, Option<i64>);

    fn pod(index: usize, phase: &str) -> Arc<Pod> {
        let ready = json!({"type": "Ready", "status": if phase == "Running" { "True" } else { "False" },
            "lastTransitionTime": "2026-01-01T00:00:10Z"});
        let value = json!({
            "metadata": {"name": format!("p{index}")},
            "spec": {"containers": [{"name": "c", "resources": {"requests": {"cpu": "100m"}}}]},
            "status": {"phase": phase, "startTime": "2026-01-01T00:00:00Z", "conditions": [ready]},
        });
        Arc::new(serde_json::from_value(value).unwrap())
    }

    fn proposed(samples: &[Sample], target: Target, at: &str) -> Result<Proposal, String> {
        let now: Timestamp = at.parse().unwrap();
        let pods: Vec<Arc<Pod>> =
            samples.iter().enumerate().map(|(index, (phase, _))| pod(index, phase)).collect();
        let usage = |milli| Usage { milli, at: now, window: Duration::from_secs(15) };
        let measured = samples.iter().enumerate();
        let usages = measured
            .filter_map(|(index, (_, milli))| Some((format!("p{index}"), usage((*milli)?))))
            .collect();
        let goal = Goal { resource: "cpu".to_owned(), container: None, target };
        let current = samples.len() as i32;
        propose(&goal, &pods, &usages, current, Tolerances { up: 0.1, down: 0.1 }, STARTUP, now)
    }

    /// The target is 50 % of the request.
    #[track_caller]
    fn check(samples: &[Sample], replicas: i32) {
        let proposal = proposed(samples, Target::Utilization(50), "2026-01-01T01:00:00Z").unwrap();
        assert_eq!(proposal.replicas, replicas, "{proposal:?}");
    }

    #[test]
    fn replicas_follow_the_utilization() {
        check(&[("Running", Some(100)), ("Running", Some(100))], 4);
        check(&[("Running", Some(20)), ("Running", Some(20))], 1);
        check(&[("Running", Some(51)), ("Running", Some(58))], 2);
        check(&[("Running", Some(0)), ("Running", Some(0))], 0);
    }

    #[test]
    fn pods_without_metrics_slow_the_change_down() {
        check(&[("Running", Some(200)), ("Running", None)], 4);
        check(&[("Running", Some(60)), ("Running", None)], 2);
        check(&[("Running", Some(10)), ("Running", None)], 2);
        check(&[("Running", Some(0)), ("Running", Some(0)), ("Running", Some(0)), ("Running", None)], 2);
    }

    #[test]
    fn pending_pods_count_as_idle_when_more_replicas_are_needed() {
        check(&[("Running", Some(100)), ("Pending", None)], 2);
        check(&[("Running", Some(200)), ("Pending", None)], 4);
        check(&[("Running", Some(25)), ("Pending", None)], 1);
        check(&[("Running", Some(100)), ("Failed", None)], 2);
    }

    #[test]
    fn the_cpu_time_of_the_start_does_not_count() {
        let at = |time: &str| proposed(&[("Running", Some(100))], Target::Utilization(50), time);
        let message = "did not receive metrics for targeted pods (pods might be unready)";
        assert_eq!(at("2026-01-01T00:00:20Z"), Err(message.to_owned()));
        assert_eq!(at("2026-01-01T00:00:25Z").unwrap().replicas, 2);
    }

    #[test]
    fn an_average_value_needs_no_requests() {
        let samples = [("Running", Some(90)), ("Running", Some(150))];
        let proposal = proposed(&samples, Target::AverageMilli(60), "2026-01-01T01:00:00Z").unwrap();
        assert_eq!(proposal, Proposal { replicas: 4, average_milli: 120, utilization: None });
    }

    #[test]
    fn utilization_needs_the_requests_of_all_containers() {
        let mut pod = (*pod(0, "Running")).clone();
        pod.spec.as_mut().unwrap().containers.push(Container { name: "proxy".into(), ..Default::default() });
        let goal = |container: Option<&str>| Goal {
            resource: "cpu".to_owned(),
            container: container.map(str::to_owned),
            target: Target::Utilization(50),
        };
        let missing = "missing request for cpu in container proxy of Pod p0";
        assert_eq!(request(&pod, &goal(None)).unwrap_err().to_string(), missing);
        assert_eq!(request(&pod, &goal(Some("c"))), Ok(100));
        assert_eq!(
            request(&pod, &goal(Some("x"))).unwrap_err().to_string(),
            "container x not found in Pod p0"
        );
    }
}
