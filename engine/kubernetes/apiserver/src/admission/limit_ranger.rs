//! LimitRanger: applies the defaults of a namespace's LimitRanges to containers and enforces their limits.
//! Counterpart: `plugin/pkg/admission/limitranger`. New pods and all changes of claims are checked. Resources are checked
//! in the order of their names, so that messages are the same in every run.

use std::sync::Arc;

use labkit_api::json::{list, spec_of, text};
use labkit_api::pod_amounts;
use labkit_api::pod_resources::ResourceList;
use labkit_api::{Object, Quantity, Status};
use labkit_kinds::groups::core::{limit_ranges, persistent_volume_claims, pods};
use serde_json::{Map, Value, json};

use super::plugin::{Attributes, Plugin};
use super::refusal::Refusal;

const ANNOTATION: &str = "kubernetes.io/limit-ranger";

type Fields = Map<String, Value>;

#[derive(Debug)]
pub(super) struct LimitRanger;

#[async_trait::async_trait]
impl Plugin for LimitRanger {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        let is_being_deleted = attributes.old.is_some_and(|old| old.metadata.is_being_deleted());
        let claims = &persistent_volume_claims::KIND;
        attributes.creates(&pods::KIND)
            || attributes.resizes_pod()
            || attributes.creates(claims)
            || attributes.updates(claims) && !is_being_deleted
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(pod) = object.filter(|_| attributes.creates(&pods::KIND)) else { return Ok(()) };
        for range in list_limit_ranges(attributes) {
            let limits = list(spec_of(&range), "limits").iter();
            limits
                .filter(|limit| text(limit, "type") == "Container")
                .for_each(|limit| set_container_defaults(pod, limit));
        }
        Ok(())
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        let is_pod = attributes.is_of(&pods::KIND);
        for range in list_limit_ranges(attributes) {
            let errors = validate_limits(&range, object, is_pod);
            let message = match errors.as_slice() {
                [] => continue,
                [one] => one.clone(),
                many => format!("[{}]", many.join(", ")),
            };
            let range = range.metadata.name.clone();
            return Err(attributes.refuse(Some(object), Refusal::LimitRange { range, message }));
        }
        Ok(())
    }
}

/// The limit ranges of the request's namespace.
fn list_limit_ranges(attributes: &Attributes<'_>) -> Vec<Arc<Object>> {
    let cache = attributes.registry().cache(&limit_ranges::KIND);
    let (entries, ..) = cache.snapshot(&format!("{}/", attributes.namespace()));
    entries.iter().map(|entry| entry.object()).collect()
}

fn validate_limits(range: &Object, object: &Object, is_pod: bool) -> Vec<String> {
    let mut errors = Vec::new();
    for limit in list(spec_of(range), "limits") {
        let amounts = Limit { limit, limit_type: text(limit, "type") };
        match (amounts.limit_type, is_pod) {
            ("Container", true) => containers(object)
                .for_each(|container| amounts.validate(&ResourceAmounts::of(container), &mut errors)),
            ("Pod", true) => amounts.validate(&ResourceAmounts::of_pod(object), &mut errors),
            ("PersistentVolumeClaim", false) => {
                amounts.validate_claim(&ResourceAmounts::of(spec_of(object)), &mut errors);
            }
            _ => {}
        }
    }
    errors
}

fn containers(pod: &Object) -> impl Iterator<Item = &Value> {
    let spec = spec_of(pod);
    list(spec, "containers").iter().chain(list(spec, "initContainers"))
}

/// Sets the default requests and limits on containers that have none, and lists them in an annotation of the pod.
fn set_container_defaults(pod: &mut Object, limit: &Value) {
    let mut notes = Vec::new();
    for (field, noun) in [("containers", "container"), ("initContainers", "init container")] {
        let all = pod.rest.get_mut("spec").and_then(|spec| spec.get_mut(field)).and_then(Value::as_array_mut);
        for container in all.into_iter().flatten().filter_map(Value::as_object_mut) {
            let name = container.get("name").and_then(Value::as_str).unwrap_or_default().to_owned();
            for (to, from, word) in
                [("requests", "defaultRequest", "request"), ("limits", "default", "limit")]
            {
                let given = limit.get(from).and_then(Value::as_object);
                let mut set =
                    given.map(|given| set_resource_defaults(container, to, given)).unwrap_or_default();
                set.sort();
                if !set.is_empty() {
                    notes.push(format!("{} {word} for {noun} {name}", set.join(", ")));
                }
            }
        }
    }
    if !notes.is_empty() {
        let note = format!("LimitRanger plugin set: {}", notes.join("; "));
        pod.metadata.annotations.insert(ANNOTATION.to_owned(), note);
    }
}

/// Returns the names of the resources that were set.
fn set_resource_defaults(container: &mut Fields, field: &str, defaults: &Fields) -> Vec<String> {
    let resources = container.entry("resources").or_insert_with(|| json!({}));
    let Some(resources) = resources.as_object_mut() else { return Vec::new() };
    let missing: Vec<(String, Value)> = defaults
        .iter()
        .filter(|(name, _)| resources.get(field).is_none_or(|present| present.get(name.as_str()).is_none()))
        .map(|(name, amount)| (name.clone(), amount.clone()))
        .collect();
    if missing.is_empty() {
        return Vec::new();
    }
    let present = resources.entry(field).or_insert_with(|| json!({}));
    let set = missing.iter().map(|(name, _)| name.clone()).collect();
    if let Some(present) = present.as_object_mut() {
        present.extend(missing);
    }
    set
}

/// Requests and limits of a container, a pod or a claim.
#[derive(Debug, Default)]
struct ResourceAmounts {
    requests: ResourceList,
    limits: ResourceList,
}

impl ResourceAmounts {
    fn of(container: &Value) -> ResourceAmounts {
        let part = |field: &str| pod_amounts::of_container(container, field);
        ResourceAmounts { requests: part("requests"), limits: part("limits") }
    }

    fn of_pod(pod: &Object) -> ResourceAmounts {
        let spec = spec_of(pod);
        let part = |field: &str| pod_amounts::of_pod(spec, field);
        ResourceAmounts { requests: part("requests"), limits: part("limits") }
    }

    fn request(&self, name: &str) -> Option<Quantity> {
        self.requests.get(name).copied()
    }

    fn limit(&self, name: &str) -> Option<Quantity> {
        self.limits.get(name).copied()
    }
}

/// One entry of a limit range's `spec.limits`.
struct Limit<'a> {
    limit: &'a Value,
    limit_type: &'a str,
}

impl Limit<'_> {
    fn bounds(&self, field: &str) -> impl Iterator<Item = (&String, Quantity)> {
        let bounds = self.limit.get(field).and_then(Value::as_object).into_iter().flatten();
        bounds.filter_map(|(name, amount)| Some((name, Quantity::from_value(amount).ok()?)))
    }

    fn validate(&self, asked: &ResourceAmounts, errors: &mut Vec<String>) {
        let noun = self.limit_type;
        for (name, bound) in self.bounds("min") {
            let rule = format!("minimum {name} usage per {noun} is {bound}");
            errors.extend(match (asked.request(name), asked.limit(name)) {
                (None, _) => Some(format!("{rule}.  No request is specified")),
                (Some(request), _) if request < bound => Some(format!("{rule}, but request is {request}")),
                (_, Some(limit)) if limit < bound => Some(format!("{rule}, but limit is {limit}")),
                _ => None,
            });
        }
        for (name, bound) in self.bounds("max") {
            let rule = format!("maximum {name} usage per {noun} is {bound}");
            errors.extend(match (asked.limit(name), asked.request(name)) {
                (None, _) => Some(format!("{rule}.  No limit is specified")),
                (Some(limit), _) if limit > bound => Some(format!("{rule}, but limit is {limit}")),
                (_, Some(request)) if request > bound => Some(format!("{rule}, but request is {request}")),
                _ => None,
            });
        }
        for (name, bound) in self.bounds("maxLimitRequestRatio") {
            let rule = format!("{name} max limit to request ratio per {noun} is {bound}");
            let some = |amount: Option<Quantity>| amount.filter(|amount| !amount.is_zero());
            errors.extend(match (some(asked.request(name)), some(asked.limit(name))) {
                (None, _) => Some(format!("{rule}, but no request is specified or request is 0")),
                (_, None) => Some(format!("{rule}, but no limit is specified or limit is 0")),
                (Some(request), Some(limit)) => {
                    let ratio = limit.milli() as f64 / request.milli() as f64;
                    let is_above = limit.milli() * 1_000 > bound.milli() * request.milli();
                    is_above.then(|| format!("{rule}, but provided ratio is {ratio:.6}"))
                }
            });
        }
    }

    /// A claim has requests but no limits.
    fn validate_claim(&self, asked: &ResourceAmounts, errors: &mut Vec<String>) {
        let noun = self.limit_type;
        for (field, word) in [("min", "minimum"), ("max", "maximum")] {
            for (name, bound) in self.bounds(field) {
                let rule = format!("{word} {name} usage per {noun} is {bound}");
                errors.extend(match asked.request(name) {
                    None => Some(format!("{rule}.  No request is specified")),
                    Some(request)
                        if (field == "min" && request < bound) || (field == "max" && request > bound) =>
                    {
                        Some(format!("{rule}, but request is {request}"))
                    }
                    Some(_) => None,
                });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(limit: Value, resources: Value, expected: &[&str]) {
        let mut errors = Vec::new();
        let limit_type = text(&limit, "type");
        Limit { limit: &limit, limit_type }
            .validate(&ResourceAmounts::of(&json!({"resources": resources})), &mut errors);
        assert_eq!(errors, expected);
    }

    #[test]
    fn limit_errors_match_upstream() {
        let max = json!({"type": "Container", "max": {"cpu": "500m"}});
        check(
            max.clone(),
            json!({"limits": {"cpu": "1"}}),
            &["maximum cpu usage per Container is 500m, but limit is 1"],
        );
        check(max.clone(), json!({}), &["maximum cpu usage per Container is 500m.  No limit is specified"]);
        check(max, json!({"limits": {"cpu": "500m"}}), &[]);
        let min = json!({"type": "Pod", "min": {"memory": "64Mi"}});
        check(min.clone(), json!({}), &["minimum memory usage per Pod is 64Mi.  No request is specified"]);
        check(
            min,
            json!({"requests": {"memory": "32Mi"}}),
            &["minimum memory usage per Pod is 64Mi, but request is 32Mi"],
        );
        let ratio = json!({"type": "Container", "maxLimitRequestRatio": {"cpu": "2"}});
        check(
            ratio.clone(),
            json!({"requests": {"cpu": "100m"}, "limits": {"cpu": "300m"}}),
            &["cpu max limit to request ratio per Container is 2, but provided ratio is 3.000000"],
        );
        check(ratio, json!({"requests": {"cpu": "100m"}, "limits": {"cpu": "200m"}}), &[]);
    }
}
