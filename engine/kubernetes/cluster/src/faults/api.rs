//! `api` and `staleCache`: faults that hit single writes of a component, or delay the events of its watches.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use http::Method;
use labkit_api::Status;
use labkit_api::resource_path::ResourcePath;
use labkit_client::{Disturbance, Request};
use labkit_programs::Note;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::link_faults::{Action, Hit, Strike, WriteEffect, WriteFault};
use crate::process;
use crate::target::Target;

const RESTART_AFTER: Duration = Duration::from_secs(1);
const DELAY: Duration = Duration::from_secs(5);
const PAUSE: Duration = Duration::from_secs(30);

pub(super) fn inject_writes(cluster: &Cluster, fault: &WriteFault) -> Result<(String, Remedy), FaultError> {
    if let Some(wrong) = fault.probability.filter(|probability| !(0.0..=1.0).contains(probability)) {
        return Err(FaultError::BadProbability(wrong));
    }
    if matches!(fault.effect, WriteEffect::Crash | WriteEffect::Pause)
        && let Ok(client @ Target::Client(_)) = cluster.resolve(&fault.target)
    {
        return Err(FaultError::Outside(client));
    }
    let rng = Box::new(cluster.world().draw("api fault").rng);
    // The cluster owns its faults.
    let inner = Arc::downgrade(&cluster.inner);
    let strike: Strike = Box::new(move |hit| Some(strike(Cluster { inner: inner.upgrade()? }, &hit)));
    add(cluster, "api", &fault.target, Action::Writes { fault: fault.clone(), seen: 0, rng, strike })
}

pub(super) fn inject_stale_cache(
    cluster: &Cluster,
    target: &str,
    resource: Option<String>,
    by: Duration,
) -> Result<(String, Remedy), FaultError> {
    add(cluster, "staleCache", target, Action::Events { resource, by })
}

/// The name of a program stands for all of its replicas.
fn add(
    cluster: &Cluster,
    verb: &'static str,
    name: &str,
    action: Action,
) -> Result<(String, Remedy), FaultError> {
    let replicas = name.strip_prefix("program/").map(|program| cluster.replicas_of(program));
    let (name, targets) = match replicas.filter(|replicas| !replicas.is_empty()) {
        Some(replicas) => (name.to_owned(), replicas),
        None => match cluster.resolve(name)? {
            target @ (Target::Etcd(_)
            | Target::ApiServer(_)
            | Target::Cloud
            | Target::Plugin(..)
            | Target::Node(_)) => {
                let wants =
                    text!("a client of the API server, such as controllerManager, a kubelet or a program");
                return Err(FaultError::WrongKind { verb, wants, target });
            }
            target => (target.to_string(), vec![target]),
        },
    };
    Ok((name, Remedy::RemoveLinkFault(cluster.inner.balancer.faults.add(targets, action))))
}

impl Cluster {
    /// Says what the faults for numbered writes have done so far, in order.
    pub fn disturbed_writes(&self) -> Vec<Text> {
        self.inner.balancer.faults.sentences()
    }
}

fn strike(cluster: Cluster, &Hit { fault, writer, number, request, path }: &Hit<'_>) -> (Disturbance, Text) {
    let sentence = sentence(fault, number, writer, &describe(&cluster, request, path));
    let name = if let Target::Client(name) = writer { name.clone() } else { writer.component() };
    let (trace, text) = (cluster.world().trace().clone(), sentence.clone());
    let record = move || trace.record(&name, &name, Note { kind: "Fault", text });
    let disturbance = match disturbance(cluster, writer.clone(), fault, request.uri().path()) {
        // In a timeline, the fault follows its write.
        Disturbance::LoseReply(after) => Disturbance::LoseReply(Box::pin(async move {
            record();
            after.await;
        })),
        before => {
            record();
            before
        }
    };
    (disturbance, sentence)
}

fn disturbance(cluster: Cluster, target: Target, fault: &WriteFault, path: &str) -> Disturbance {
    let refuse = |status| Disturbance::Refuse(Box::new(status));
    match fault.effect {
        WriteEffect::Crash => Disturbance::LoseReply(crash(cluster, target)),
        WriteEffect::LostRequest => Disturbance::LoseRequest,
        WriteEffect::LostReply => Disturbance::LoseReply(std::future::ready(()).boxed()),
        WriteEffect::Conflict => {
            Disturbance::Before(edit(cluster, path.trim_end_matches("/status").to_owned()).boxed())
        }
        WriteEffect::ServerError => refuse(Status::internal("etcdserver: leader changed")),
        WriteEffect::TooManyRequests => {
            refuse(Status::failure(429, "TooManyRequests", "Too many requests, please try again later."))
        }
        WriteEffect::Pause => Disturbance::Before(pause(cluster, target, fault.by.unwrap_or(PAUSE)).boxed()),
        WriteEffect::Delay => Disturbance::Before(tokio::time::sleep(fault.by.unwrap_or(DELAY)).boxed()),
    }
}

fn crash(cluster: Cluster, target: Target) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        cluster.supervisor().clone().spawn(async move {
            process::end(&cluster, &target).await;
            tokio::time::sleep(RESTART_AFTER).await;
            // Somebody else may have started it, and a component without its certificates stays down.
            let _ = cluster.start(&target.to_string()).await;
        });
        std::future::pending().await
    })
}

async fn pause(cluster: Cluster, target: Target, span: Duration) {
    let Some(component) = cluster.world().find(&target.component()) else { return };
    component.pause();
    cluster.log_state(&target);
    cluster.supervisor().clone().spawn(async move {
        tokio::time::sleep(span).await;
        component.resume();
        cluster.log_state(&target);
    });
    // A paused component is not polled again.
    tokio::task::yield_now().await;
}

/// A mere 409 would be unfair: after a real conflict, a controller can rely on the event of the other write.
async fn edit(cluster: Cluster, path: String) {
    let Some(client) = cluster.client(cluster.supervisor().name()) else { return };
    let patch = json!({"metadata": {"annotations": {"labkit.dev/edited": cluster.world().trace().last_id().to_string()}}});
    // If the object is gone, the update fails by itself.
    let _ =
        client.raw_with_content_type(Method::PATCH, &path, Some(patch), "application/merge-patch+json").await;
}

/// Describes a write as a program would call it: `create Secret shop`, `updateStatus Website shop`, `bind Pod web`.
fn describe(cluster: &Cluster, request: &Request, path: &ResourcePath<'_>) -> String {
    let body = || serde_json::from_slice(request.body()).ok();
    // Clients in Go send built-in kinds as protobuf.
    let body: Value =
        body().or_else(|| labkit_api::protobuf::decode(request.body()).ok()).unwrap_or_default();
    let name = Some(path.name).filter(|name| !name.is_empty()).or(body["metadata"]["name"].as_str());
    let verb = path.verb(request.method().as_str(), false).map_or("write", |verb| verb.as_str());
    let (verb, status) = match path.subresource {
        "binding" => ("bind", ""),
        "status" => (verb, "Status"),
        _ => (verb, ""),
    };
    let kind = kind_of(cluster, path).unwrap_or_else(|| path.resource.to_owned());
    let words = format!("{verb}{status} {kind} {}", name.unwrap_or_default());
    words.trim_end().chars().filter(|letter| !letter.is_control()).take(100).collect()
}

fn kind_of(cluster: &Cluster, ResourcePath { group, resource, .. }: &ResourcePath<'_>) -> Option<String> {
    let mut built_in = labkit_apiserver::resources().iter();
    built_in
        .find(|own| own.plural == *resource && own.gvk.group == *group)
        .map(|own| own.gvk.kind.clone())
        .or_else(|| {
            let key = format!("/registry/apiextensions.k8s.io/customresourcedefinitions/{resource}.{group}");
            let definition: Value =
                serde_json::from_slice(&cluster.inner.etcd.as_ref()?.peek(&key)?.first()?.value).ok()?;
            definition["spec"]["names"]["kind"].as_str().map(str::to_owned)
        })
}

fn sentence(fault: &WriteFault, number: u32, target: &Target, write: &str) -> Text {
    let target = target.to_string();
    let (who, seconds) =
        (target.trim_start_matches("program/"), |default| fault.by.unwrap_or(default).as_secs());
    match fault.effect {
        WriteEffect::Crash => text!("{who} crashed after write {number} ({write})."),
        WriteEffect::LostRequest => {
            text!("Write {number} ({write}) was lost before it reached the API server.")
        }
        WriteEffect::LostReply => {
            text!("Write {number} ({write}) reached the API server, but its response was lost.")
        }
        WriteEffect::Conflict => {
            text!("Somebody else changed the object just before write {number} ({write}).")
        }
        WriteEffect::ServerError => text!("Write {number} ({write}) was refused with {code}.", code = 500),
        WriteEffect::TooManyRequests => {
            text!("Write {number} ({write}) was refused with {code}.", code = 429)
        }
        WriteEffect::Pause => {
            text!(
                "{who} was paused for {seconds} seconds just before write {number} ({write}).",
                seconds = seconds(PAUSE)
            )
        }
        WriteEffect::Delay => {
            text!("Write {number} ({write}) was delayed by {seconds} seconds.", seconds = seconds(DELAY))
        }
    }
}
