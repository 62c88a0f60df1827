//! Evicts or deletes the Pods of a node, all at once, and waits until they are gone.

use std::time::Duration;

use futures::future::{join_all, try_join_all};
use jiff::Timestamp;
use labkit_api::duration::format_duration;
use labkit_api::json::Json;
use serde_json::{Value, json};

use super::plan::is_overdue;
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::output::dry_run_suffix;
use crate::server::resource;
use crate::verbs::delete::delete_options;

const RETRY_DELAY: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

struct Removal<'a> {
    kubectl: &'a Kubectl,
    options: Value,
    started: Timestamp,
    /// Zero means no limit.
    timeout: Duration,
}

pub(super) async fn remove(kubectl: &Kubectl, pods: &[Value]) -> Result {
    let removal = Removal {
        kubectl,
        options: delete_options(kubectl, kubectl.flags.int("grace-period")),
        started: kubectl.host.now(),
        timeout: kubectl.flags.duration("timeout"),
    };
    if kubectl.flags.bool("disable-eviction") {
        for pod in pods {
            kubectl.delete(path(pod), &removal.options).optional().await?;
        }
        let waits: Vec<_> = pods.iter().map(|pod| removal.wait(pod, "deleted")).collect();
        return try_join_all(waits).await.map(drop);
    }
    let evictions: Vec<_> = pods.iter().map(|pod| removal.evict(pod.clone())).collect();
    let errors: Vec<Error> = join_all(evictions).await.into_iter().filter_map(Result::err).collect();
    if errors.is_empty() { Ok(()) } else { Err(Error::Many(errors)) }
}

fn path(pod: &Value) -> String {
    resource::pods().path(pod.namespace(), Some(pod.name()))
}

impl Removal<'_> {
    fn has_timed_out(&self) -> bool {
        !self.timeout.is_zero()
            && self.kubectl.host.now().duration_since(self.started).unsigned_abs() >= self.timeout
    }

    /// Repeats the eviction for as long as a PodDisruptionBudget forbids it.
    async fn evict(&self, mut pod: Value) -> Result {
        let (kubectl, name, namespace) = (self.kubectl, pod.name().to_owned(), pod.namespace().to_owned());
        let metadata = json!({"name": name, "namespace": namespace});
        let eviction = json!({"kind": "Eviction", "apiVersion": "policy/v1", "metadata": metadata, "deleteOptions": self.options});
        let evicting = format!("error when evicting pods/{name:?} -n {namespace:?}");
        loop {
            kubectl
                .println(format!("evicting pod {namespace}/{name}{}", dry_run_suffix(kubectl.dry_run())))
                .await;
            if self.has_timed_out() {
                return Err(error!("{evicting}: global timeout reached: {}", format_duration(self.timeout)));
            }
            let Err(error) = kubectl.post(path(&pod) + "/eviction", &eviction).bytes().await else { break };
            let subject = match is_namespace_terminating(&error) {
                true if !pod["metadata"]["deletionTimestamp"].is_null() => break,
                true => format!("error when evicting pod {name:?} from terminating namespace {namespace:?}"),
                false if error.is("TooManyRequests") => evicting.clone(),
                false if error.is_not_found() => return Ok(()),
                false => return Err(error!("{evicting}: {error}")),
            };
            kubectl
                .eprintln(format!("{subject} (will retry after {}): {error}", format_duration(RETRY_DELAY)))
                .await;
            kubectl.host.sleep(RETRY_DELAY).await;
            // If this request fails, the next eviction reports the reason.
            pod = kubectl.get(path(&pod)).json().await.unwrap_or(pod);
        }
        let waiting = format!("error when waiting for pod {name:?} in namespace {namespace:?} to terminate");
        self.wait(&pod, "evicted").await.map_err(|error| error!("{waiting}: {error}"))
    }

    /// Waits until the Pod is gone, or until a new Pod has its name.
    async fn wait(&self, pod: &Value, operation: &str) -> Result {
        let (kubectl, name) = (self.kubectl, pod.name());
        if kubectl.dry_run() == DryRun::Server {
            return Ok(());
        }
        let is_same = |current: &Value| current["metadata"]["uid"] == pod["metadata"]["uid"];
        while let Some(current) = kubectl.get(path(pod)).optional().await?.filter(is_same) {
            if is_overdue(kubectl, &current) {
                let limit = kubectl.flags.int("skip-wait-for-delete-timeout");
                kubectl
                    .println(format!(
                        "pod {name:?} has DeletionTimestamp older than {limit} seconds, skipping"
                    ))
                    .await;
                return Ok(());
            }
            kubectl.host.sleep(POLL_INTERVAL).await;
            if self.has_timed_out() {
                return Err("context deadline exceeded".into());
            }
        }
        kubectl.println(format!("pod/{name} {operation}")).await;
        Ok(())
    }
}

fn is_namespace_terminating(error: &Error) -> bool {
    let details = error.status().and_then(|status| status.details.as_ref());
    details.is_some_and(|details| details.causes.iter().any(|cause| cause.reason == "NamespaceTerminating"))
}
