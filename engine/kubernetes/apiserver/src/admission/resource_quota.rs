//! ResourceQuota: refuses an object that would exceed a quota of its namespace. Counterpart:
//! `k8s.io/apiserver/pkg/admission/plugin/resourcequota`.

use std::collections::BTreeSet;
use std::sync::Arc;

use labkit_api::json::{list, spec_of, text};
use labkit_api::pod_amounts;
use labkit_api::quota::{Usage, container_usage, matches_scopes, usage, usage_of_objects};
use labkit_api::{Object, Quantity, Status, Time};
use labkit_kinds::groups::core::{persistent_volume_claims, pods, resource_quotas, services};
use labkit_kinds::kind::Kind;
use serde_json::Value;
use tokio::sync::Mutex;

use super::plugin::{Attributes, Operation, Plugin};
use super::refusal::Refusal;

/// Resources that every container must specify if a quota limits them.
const REQUIRED_RESOURCES: &[&str] =
    &["cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory"];

/// Counts usage under a lock that is held until the object is written, so that the next request counts it too.
#[derive(Debug, Default)]
pub(super) struct ResourceQuota {
    lock: Arc<Mutex<()>>,
}

#[async_trait::async_trait]
impl Plugin for ResourceQuota {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        let has_variable_usage = || {
            let kinds = [&pods::KIND, &services::KIND, &persistent_volume_claims::KIND];
            kinds.into_iter().any(|kind| attributes.updates(kind))
        };
        let creates = attributes.operation == Operation::Create && attributes.subresource.is_none();
        attributes.kind.is_namespaced() && (creates || attributes.resizes_pod() || has_variable_usage())
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        // An update of a pod matters only if it changes resources, or if another scope includes the pod afterwards.
        let keeps_scope = |old: &Object| has_deadline(old) == has_deadline(object);
        let is_other_update = attributes.is_of(&pods::KIND) && !attributes.resizes_pod();
        if is_other_update && attributes.old.is_some_and(keeps_scope) {
            return Ok(());
        }
        let registry = attributes.registry();
        let (quotas, ..) =
            registry.cache(&resource_quotas::KIND).snapshot(&format!("{}/", attributes.namespace()));
        if quotas.is_empty() {
            return Ok(());
        }
        attributes.hold(self.lock.clone().lock_owned().await);
        let kind = (attributes.kind.group, attributes.kind.plural);
        let now = Time(registry.world.clock().now());
        let usage_now = usage(kind, object);
        let mut present = None;
        for quota in
            quotas.iter().map(|quota| quota.object()).filter(|quota| matches_scopes(quota, kind, object))
        {
            let name = &quota.metadata.name;
            let hard = pod_amounts::parse(quota.at(&["spec", "hard"]));
            if let Some(missing) = missing_amounts(attributes.kind, object, &hard) {
                let refusal = Refusal::UnspecifiedResources { quota: name.clone(), missing };
                return Err(attributes.refuse(Some(object), refusal));
            }
            let old = attributes.old.filter(|old| matches_scopes(&quota, kind, old));
            let asked = increase(&usage_now, &old.map(|old| usage(kind, old)).unwrap_or_default());
            if !hard.keys().any(|name| asked.contains_key(name)) {
                continue;
            }
            let objects = match &mut present {
                Some(objects) => objects,
                none => {
                    none.insert(registry.list_latest(attributes.kind, attributes.namespace()).await?.entries)
                }
            };
            let used = usage_of_objects(&quota, kind, objects.iter().map(|entry| entry.object()), now);
            if let Some(excess) = excess(&asked, &used, &hard) {
                return Err(
                    attributes.refuse(Some(object), Refusal::ExceededQuota { quota: name.clone(), excess })
                );
            }
        }
        Ok(())
    }
}

fn has_deadline(pod: &Object) -> bool {
    pod.at(&["spec", "activeDeadlineSeconds"]).is_some()
}

/// Returns the resources of which an object uses more than before.
fn increase(now: &Usage, before: &Usage) -> Usage {
    let used = |name: &str| before.get(name).copied().unwrap_or_default();
    let more = now.iter().filter(|(name, amount)| **amount > used(name));
    more.map(|(name, amount)| (name.clone(), *amount - used(name))).collect()
}

/// Returns a message such as `requested: pods=1, used: pods=2, limited: pods=2` if the request would exceed a hard
/// limit.
fn excess(asked: &Usage, used: &Usage, hard: &Usage) -> Option<String> {
    let used_of = |name: &str| used.get(name).copied().unwrap_or_default();
    let exceeds =
        |name: &str, limit: Quantity| asked.get(name).is_some_and(|amount| used_of(name) + *amount > limit);
    let exceeded: Vec<&String> =
        hard.iter().filter(|(name, limit)| exceeds(name, **limit)).map(|(name, _)| name).collect();
    if exceeded.is_empty() {
        return None;
    }
    let list = |amount: &dyn Fn(&str) -> Quantity| {
        let each: Vec<String> = exceeded.iter().map(|name| format!("{name}={}", amount(name))).collect();
        each.join(",")
    };
    Some(format!(
        "requested: {}, used: {}, limited: {}",
        list(&|name| asked[name]),
        list(&used_of),
        list(&|name| hard[name]),
    ))
}

/// Returns a message such as `limits.cpu for: c; requests.cpu for: c` if containers lack required amounts.
fn missing_amounts(kind: &'static Kind, object: &Object, hard: &Usage) -> Option<String> {
    if !std::ptr::eq(kind, &pods::KIND) {
        return None;
    }
    let required = REQUIRED_RESOURCES.iter().filter(|name| hard.contains_key(**name));
    let spec = spec_of(object);
    let containers: Vec<&Value> =
        list(spec, "containers").iter().chain(list(spec, "initContainers")).collect();
    let missing = required.filter_map(|name| {
        let silent = containers.iter().filter(|container| !container_usage(container).contains_key(*name));
        let silent: BTreeSet<&str> = silent.map(|container| text(container, "name")).collect();
        let names: Vec<&str> = silent.into_iter().collect();
        (!names.is_empty()).then(|| format!("{name} for: {}", names.join(",")))
    });
    let missing: Vec<String> = missing.collect();
    (!missing.is_empty()).then(|| missing.join("; "))
}
