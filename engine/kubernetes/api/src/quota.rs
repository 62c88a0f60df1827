//! The usage of resource quotas: how much each object uses, and which objects a quota covers. Counterpart:
//! `pkg/quota/v1/evaluator/core`. Admission and the resourcequota-controller count the objects with these functions.

use std::time::Duration;

use serde_json::Value;

use crate::json::{list, text};
use crate::pod_amounts;
use crate::pod_phase::PodPhase;
use crate::pod_resources::{Amounts, ResourceList};
use crate::{Object, Quantity, Time};

/// Amounts by the names that quotas use: `requests.cpu`, `count/secrets`.
pub type Usage = ResourceList;

/// A kind as in `count/deployments.apps`: its group and its plural name.
pub type GroupResource<'a> = (&'a str, &'a str);

const PODS: GroupResource<'_> = ("", "pods");
const CLAIMS: GroupResource<'_> = ("", "persistentvolumeclaims");
const SERVICES: GroupResource<'_> = ("", "services");

/// Object counts: plural names of kinds, and service types.
pub const OBJECT_COUNT_RESOURCES: &[&str] = &[
    "configmaps",
    "persistentvolumeclaims",
    "pods",
    "replicationcontrollers",
    "resourcequotas",
    "secrets",
    "services",
    "services.loadbalancers",
    "services.nodeports",
];

/// Separates a storage class from the resource that a quota limits in it, as in
/// `fast.storageclass.storage.k8s.io/requests.storage`.
const STORAGE_CLASS_SUFFIX: &str = ".storageclass.storage.k8s.io/";

/// Deprecated annotation for the storage class.
const STORAGE_CLASS_ANNOTATION: &str = "volume.beta.kubernetes.io/storage-class";

/// Returns the kind whose objects use the resource `name` of a quota, or `None` if nothing uses it.
pub fn counted_kind(name: &str) -> Option<GroupResource<'_>> {
    if let Some(counted) = name.strip_prefix("count/") {
        let (plural, group) = counted.split_once('.').unwrap_or((counted, ""));
        return Some((group, plural));
    }
    if name == "requests.storage" || name.contains(STORAGE_CLASS_SUFFIX) {
        return Some(CLAIMS);
    }
    if matches!(name, "services.loadbalancers" | "services.nodeports") {
        return Some(SERVICES);
    }
    if OBJECT_COUNT_RESOURCES.contains(&name) {
        return Some(("", name));
    }
    let is_amount = ["requests.", "limits.", "hugepages-"].iter().any(|prefix| name.starts_with(prefix));
    (is_amount || matches!(name, "cpu" | "memory" | "ephemeral-storage")).then_some(PODS)
}

/// Returns the usage of one object.
pub fn usage(kind: GroupResource<'_>, object: &Object) -> Usage {
    let one = Quantity::new(1);
    let mut usage = Usage::new();
    let (group, plural) = kind;
    if !group.is_empty() {
        usage.insert(format!("count/{plural}.{group}"), one);
        return usage;
    }
    usage.insert(format!("count/{plural}"), one);
    if OBJECT_COUNT_RESOURCES.contains(&plural) {
        usage.insert(plural.to_owned(), one);
    }
    if kind == PODS {
        usage.extend(pod_usage(object));
    } else if kind == CLAIMS {
        usage.extend(claim_usage(object));
    } else if kind == SERVICES {
        let of_type = object.str_at(&["spec", "type"]).unwrap_or_default();
        let balances = of_type == "LoadBalancer";
        let ports = list(object.rest.get("spec").unwrap_or(&Value::Null), "ports").len() as i64;
        let allocates = object.at(&["spec", "allocateLoadBalancerNodePorts"]) != Some(&Value::Bool(false));
        let has_node_ports = of_type == "NodePort" || (balances && allocates);
        usage.insert("services.loadbalancers".to_owned(), Quantity::new(i64::from(balances)));
        usage.insert("services.nodeports".to_owned(), Quantity::new(if has_node_ports { ports } else { 0 }));
    }
    usage
}

/// Returns the requested storage of a claim. It also counts towards the quota of its storage class.
fn claim_usage(claim: &Object) -> Usage {
    let asked = pod_amounts::parse(claim.at(&["spec", "resources", "requests"]));
    let allocated = pod_amounts::parse(claim.at(&["status", "allocatedResources"]));
    let storage =
        asked.get("storage").map(|asked| allocated.get("storage").map_or(*asked, |own| *own.max(asked)));
    let mut usage = Usage::new();
    let annotation = claim.metadata.annotations.get(STORAGE_CLASS_ANNOTATION).map(String::as_str);
    let class = annotation.or(claim.str_at(&["spec", "storageClassName"])).unwrap_or_default();
    if !class.is_empty() {
        usage.insert(format!("{class}{STORAGE_CLASS_SUFFIX}persistentvolumeclaims"), Quantity::new(1));
    }
    if let Some(storage) = storage {
        usage.insert("requests.storage".to_owned(), storage);
        if !class.is_empty() {
            usage.insert(format!("{class}{STORAGE_CLASS_SUFFIX}requests.storage"), storage);
        }
    }
    usage
}

/// Returns the usage of a pod: its overhead, and the resources of all its containers.
fn pod_usage(pod: &Object) -> Usage {
    let spec = pod.rest.get("spec").unwrap_or(&Value::Null);
    let overhead = pod_amounts::parse(spec.get("overhead"));
    let mut requests = pod_amounts::of_pod(spec, "requests");
    requests.add(&overhead);
    // The overhead is added only to limits that the pod has.
    let mut limits = pod_amounts::of_pod(spec, "limits");
    let limited =
        overhead.into_iter().filter(|(name, _)| limits.get(name).is_some_and(|limit| !limit.is_zero()));
    let limited: ResourceList = limited.collect();
    limits.add(&limited);
    named_usage(requests, limits)
}

/// Returns the usage of one container.
pub fn container_usage(container: &Value) -> Usage {
    named_usage(
        pod_amounts::of_container(container, "requests"),
        pod_amounts::of_container(container, "limits"),
    )
}

/// Returns amounts under the names that quotas use. CPU, memory, storage and huge pages have two names for
/// requests.
fn named_usage(requests: ResourceList, limits: ResourceList) -> Usage {
    let mut usage = Usage::new();
    for (name, amount) in requests {
        if matches!(name.as_str(), "cpu" | "memory" | "ephemeral-storage") || name.starts_with("hugepages-") {
            usage.insert(name.clone(), amount);
        }
        usage.insert(format!("requests.{name}"), amount);
    }
    usage.extend(limits.into_iter().map(|(name, amount)| (format!("limits.{name}"), amount)));
    usage
}

/// Returns how much of the quota these objects of one kind use.
pub fn usage_of_objects<O: std::ops::Deref<Target = Object>>(
    quota: &Object,
    kind: GroupResource<'_>,
    objects: impl Iterator<Item = O>,
    now: Time,
) -> Usage {
    let mut used = Usage::new();
    for object in objects.filter(|object| matches_scopes(quota, kind, object)) {
        let mut usage = usage(kind, &object);
        if kind == PODS && !is_running(&object, now) {
            usage.retain(|name, _| name == "count/pods");
        }
        used.add(&usage);
    }
    used
}

/// Whether the pod uses resources: it has not terminated, and its deletion is not overdue. Other pods count only towards
/// `count/pods`.
fn is_running(pod: &Object, Time(now): Time) -> bool {
    let grace = pod.metadata.deletion_grace_period_seconds.and_then(|seconds| u64::try_from(seconds).ok());
    let is_overdue = pod
        .metadata
        .deletion_timestamp
        .zip(grace)
        .is_some_and(|(Time(deleted), grace)| now > deleted + Duration::from_secs(grace));
    !is_overdue && !pod.has_ended()
}

/// Whether the quota's scopes include the object. A scope can include only pods.
pub fn matches_scopes(quota: &Object, kind: GroupResource<'_>, object: &Object) -> bool {
    let spec = quota.rest.get("spec").unwrap_or(&Value::Null);
    let plain = list(spec, "scopes").iter().filter_map(Value::as_str).map(|scope| (scope, "Exists", &[][..]));
    let selected = list(&spec["scopeSelector"], "matchExpressions").iter();
    let selected = selected.map(|one| (text(one, "scopeName"), text(one, "operator"), list(one, "values")));
    plain.chain(selected).all(|(scope, operator, values)| match scope {
        "VolumeAttributesClass" => {
            kind == CLAIMS && has_class(object, "volumeAttributesClassName", operator, values)
        }
        "PriorityClass" => kind == PODS && has_class(object, "priorityClassName", operator, values),
        _ => kind == PODS && is_in_scope(object, scope),
    })
}

fn has_class(object: &Object, field: &str, operator: &str, values: &[Value]) -> bool {
    let class = object.str_at(&["spec", field]).unwrap_or_default();
    let is_listed = values.iter().any(|value| value == class);
    match operator {
        "In" => is_listed,
        "NotIn" => !is_listed,
        "DoesNotExist" => class.is_empty(),
        _ => !class.is_empty(),
    }
}

fn is_in_scope(pod: &Object, scope: &str) -> bool {
    let spec = pod.rest.get("spec").unwrap_or(&Value::Null);
    match scope {
        "Terminating" => spec.get("activeDeadlineSeconds").is_some(),
        "NotTerminating" => spec.get("activeDeadlineSeconds").is_none(),
        "BestEffort" => pod_amounts::qos_class(spec) == "BestEffort",
        "NotBestEffort" => pod_amounts::qos_class(spec) != "BestEffort",
        "CrossNamespacePodAffinity" => has_affinity_across_namespaces(spec),
        _ => false,
    }
}

/// Whether an affinity or anti-affinity term refers to pods in other namespaces.
fn has_affinity_across_namespaces(spec: &Value) -> bool {
    ["podAffinity", "podAntiAffinity"].iter().any(|name| {
        let affinity = &spec["affinity"][name];
        let required = list(affinity, "requiredDuringSchedulingIgnoredDuringExecution").iter();
        let preferred = list(affinity, "preferredDuringSchedulingIgnoredDuringExecution").iter();
        required
            .chain(preferred.map(|preferred| &preferred["podAffinityTerm"]))
            .any(|term| !list(term, "namespaces").is_empty() || !term["namespaceSelector"].is_null())
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn format_usage(usage: &Usage) -> String {
        let each: Vec<String> = usage.iter().map(|(name, amount)| format!("{name}={amount}")).collect();
        each.join(",")
    }

    #[test]
    fn usage_has_upstreams_resource_names() {
        let resources = json!({"requests": {"cpu": "100m"}, "limits": {"cpu": "200m", "memory": "1Gi"}});
        let spec = json!({"containers": [{"name": "a", "resources": resources}, {"name": "b", "resources": resources}]});
        let pod = Object::from_value(json!({"spec": spec})).unwrap();
        assert_eq!(
            format_usage(&usage(PODS, &pod)),
            "count/pods=1,cpu=200m,limits.cpu=400m,limits.memory=2Gi,pods=1,requests.cpu=200m"
        );
        let service = json!({"spec": {"type": "LoadBalancer", "ports": [{"port": 80}, {"port": 81}]}});
        assert_eq!(
            format_usage(&usage(SERVICES, &Object::from_value(service).unwrap())),
            "count/services=1,services=1,services.loadbalancers=1,services.nodeports=2"
        );
    }

    #[test]
    fn scopes_select_pods() {
        let quota = |spec: Value| Object::from_value(json!({"spec": spec})).unwrap();
        let pod =
            Object::from_value(json!({"spec": {"priorityClassName": "high", "containers": [{}]}})).unwrap();
        let selects = |operator: &str| {
            let one = json!({"scopeName": "PriorityClass", "operator": operator, "values": ["high"]});
            matches_scopes(&quota(json!({"scopeSelector": {"matchExpressions": [one]}})), PODS, &pod)
        };
        assert!(selects("In") && selects("Exists") && !selects("NotIn") && !selects("DoesNotExist"));
        let of = |scope: &str| matches_scopes(&quota(json!({"scopes": [scope]})), PODS, &pod);
        assert!(of("BestEffort") && of("NotTerminating") && !of("NotBestEffort") && !of("Terminating"));
        assert!(!matches_scopes(&quota(json!({"scopes": ["BestEffort"]})), SERVICES, &pod));
    }

    #[test]
    fn claims_count_towards_their_storage_class() {
        let spec = json!({"storageClassName": "fast", "resources": {"requests": {"storage": "2Gi"}}});
        let claim = Object::from_value(json!({"spec": spec})).unwrap();
        assert_eq!(
            format_usage(&usage(CLAIMS, &claim)),
            "count/persistentvolumeclaims=1,fast.storageclass.storage.k8s.io/persistentvolumeclaims=1,\
             fast.storageclass.storage.k8s.io/requests.storage=2Gi,persistentvolumeclaims=1,requests.storage=2Gi"
        );
    }

    #[test]
    fn each_resource_is_used_by_one_kind() {
        assert_eq!(counted_kind("count/deployments.apps"), Some(("apps", "deployments")));
        assert_eq!(counted_kind("count/secrets"), Some(("", "secrets")));
        assert_eq!(counted_kind("services.nodeports"), Some(SERVICES));
        assert_eq!(counted_kind("fast.storageclass.storage.k8s.io/requests.storage"), Some(CLAIMS));
        assert_eq!(counted_kind("requests.example.com/gpu"), Some(PODS));
        assert_eq!(counted_kind("example.com/unknown"), None);
    }

    #[test]
    fn a_pod_that_should_be_gone_counts_only_as_an_object() {
        let pod = json!({"metadata": {"deletionTimestamp": "2026-01-01T00:00:30Z", "deletionGracePeriodSeconds": 30}});
        let pod = Object::from_value(pod).unwrap();
        let used = |now: &str| {
            let quota = Object::default();
            format_usage(&usage_of_objects(&quota, PODS, std::iter::once(&pod), Time(now.parse().unwrap())))
        };
        assert_eq!(used("2026-01-01T00:01:00Z"), "count/pods=1,pods=1");
        assert_eq!(used("2026-01-01T00:01:01Z"), "count/pods=1");
    }
}
