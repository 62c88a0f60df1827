//! Decides which Pods of a node are evicted, which stay, and which prevent the drain.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_api::LabelSelector;
use labkit_api::json::{Json, controller_of};
use labkit_api::pod_phase::PodPhase;
use serde_json::Value;

use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::server::resource;

#[derive(Default)]
pub(super) struct Plan {
    /// The Pods to evict.
    pub pods: Vec<Value>,
    /// The names of Pods, by the text of the warning about them.
    warnings: BTreeMap<&'static str, Vec<String>>,
    /// The names of the Pods that prevent the drain, by reason.
    obstacles: BTreeMap<String, Vec<String>>,
}

enum Verdict {
    Evict { warning: Option<&'static str> },
    Keep { warning: Option<&'static str> },
    Obstacle(String),
}

impl Plan {
    pub async fn new(kubectl: &Kubectl, node: &str, selector: &LabelSelector) -> Result<Plan> {
        let request = kubectl.get(resource::pods().path("", None)).param("labelSelector", selector);
        let request = request.param("fieldSelector", format!("spec.nodeName={node}"));
        let mut plan = Plan::default();
        for pod in request.list(kubectl.flags.int("chunk-size")).await? {
            let name = format!("{}/{}", pod.namespace(), pod.name());
            let warning = match verdict(kubectl, &pod).await {
                Verdict::Evict { warning } => {
                    plan.pods.push(pod);
                    warning
                }
                Verdict::Keep { warning } => warning,
                Verdict::Obstacle(reason) => {
                    plan.obstacles.entry(reason).or_default().push(name);
                    continue;
                }
            };
            if let Some(warning) = warning {
                plan.warnings.entry(warning).or_default().push(name);
            }
        }
        Ok(plan)
    }

    /// Fails if a Pod prevents the drain.
    pub fn check(&self) -> Result {
        let errors =
            self.obstacles.iter().map(|(reason, pods)| error!("cannot delete {reason}: {}", pods.join(", ")));
        if self.obstacles.is_empty() { Ok(()) } else { Err(Error::Many(errors.collect())) }
    }

    pub fn warning(&self) -> Option<String> {
        let parts: Vec<_> =
            self.warnings.iter().map(|(text, pods)| format!("{text}: {}", pods.join(", "))).collect();
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}

async fn verdict(kubectl: &Kubectl, pod: &Value) -> Verdict {
    let flags = &kubectl.flags;
    if is_overdue(kubectl, pod) || !pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null() {
        return Verdict::Keep { warning: None };
    }
    if pod.has_ended() {
        return Verdict::Evict { warning: None };
    }
    let controller = controller_of(pod);
    if let Some(owner) =
        controller.filter(|owner| owner["kind"] == "DaemonSet" && owner["apiVersion"] == "apps/v1")
    {
        let daemon_sets = resource::named("apps/v1", "DaemonSet", "daemonsets");
        match kubectl.get(daemon_sets.path(pod.namespace(), Some(owner["name"].text()))).json().await {
            Ok(_) if flags.bool("ignore-daemonsets") => {
                return Verdict::Keep { warning: Some("ignoring DaemonSet-managed Pods") };
            }
            Ok(_) => {
                return Verdict::Obstacle(
                    "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)".into(),
                );
            }
            Err(error) if error.is_not_found() && flags.bool("force") => {}
            Err(error) => return Verdict::Obstacle(error.to_string()),
        }
    }
    let has_local_data = pod["spec"]["volumes"].items().iter().any(|volume| !volume["emptyDir"].is_null());
    match controller {
        _ if has_local_data && !flags.bool("delete-emptydir-data") => {
            Verdict::Obstacle("Pods with local storage (use --delete-emptydir-data to override)".into())
        }
        Some(_) => Verdict::Evict { warning: None },
        None if flags.bool("force") => {
            Verdict::Evict { warning: Some("deleting Pods that declare no controller") }
        }
        None => Verdict::Obstacle("Pods that declare no controller (use --force to override)".into()),
    }
}

/// Whether the Pod's deletion time passed longer ago than `--skip-wait-for-delete-timeout` allows.
pub(super) fn is_overdue(kubectl: &Kubectl, pod: &Value) -> bool {
    let limit = kubectl.flags.int("skip-wait-for-delete-timeout");
    let due = pod["metadata"]["deletionTimestamp"].text().parse::<Timestamp>();
    limit > 0 && due.is_ok_and(|due| kubectl.host.server_now().duration_since(due).as_secs() > limit)
}
