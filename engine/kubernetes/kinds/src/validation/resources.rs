//! Validation of the names and amounts of resources. Counterparts: `validateResourceRequirements`,
//! `pkg/apis/core/helper`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1;
use k8s_openapi::apimachinery::pkg::api::resource;
use labkit_api::Quantity;
use labkit_api::quota::OBJECT_COUNT_RESOURCES;
use labkit_api::validation::is_qualified_name;

use super::cursor::{Field, Place, fields};
use super::field;

pub(crate) type ResourceList = BTreeMap<String, resource::Quantity>;

/// Compute resources of containers, as quotas name them.
pub(crate) const COMPUTE_RESOURCES: &[&str] =
    &["cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"];
const STORAGE_RESOURCES: &[&str] =
    &["ephemeral-storage", "limits.ephemeral-storage", "requests.ephemeral-storage", "requests.storage"];
const HUGE_PAGES: &str = "hugepages-";

pub(crate) fn is_standard_for_quota(name: &str) -> bool {
    [COMPUTE_RESOURCES, OBJECT_COUNT_RESOURCES, STORAGE_RESOURCES].iter().any(|names| names.contains(&name))
        || name.strip_prefix("requests.").unwrap_or(name).starts_with(HUGE_PAGES)
}

fn is_native(name: &str) -> bool {
    !name.contains('/') || name.contains("kubernetes.io/")
}

pub(crate) fn is_extended(name: &str) -> bool {
    !is_native(name)
        && !name.starts_with("requests.")
        && is_qualified_name(&format!("requests.{name}")).is_empty()
}

/// Whether a request may be less than its limit.
pub(crate) fn allows_overcommit(name: &str) -> bool {
    is_native(name) && !name.starts_with(HUGE_PAGES)
}

pub(crate) fn is_resource_name(name: &str) -> Vec<String> {
    let mut errors = is_qualified_name(name);
    if errors.is_empty() && !name.contains('/') && !is_standard_for_quota(name) && name != "storage" {
        errors.push("must be a standard resource type or fully qualified".to_owned());
    }
    errors
}

pub(crate) fn is_container_resource_name(name: &str) -> Vec<String> {
    let mut errors = is_resource_name(name);
    if !name.contains('/') && !is_for_pods(name) && name != "ephemeral-storage" {
        errors.push("must be a standard resource for containers".to_owned());
    } else if !is_native(name) && !is_extended(name) {
        errors.push("doesn't follow extended resource name standard".to_owned());
    }
    errors
}

/// Whether the resource can be set for a pod as a whole.
pub(crate) fn is_for_pods(name: &str) -> bool {
    matches!(name, "cpu" | "memory") || name.starts_with(HUGE_PAGES)
}

pub(crate) fn amount(name: &str, amount: Field<resource::Quantity>) {
    amount.at_least_zero();
    if OBJECT_COUNT_RESOURCES.contains(&name) || is_extended(name) {
        amount.invalid_if(is_fraction(amount), "must be an integer");
    }
}

pub(crate) fn is_fraction(amount: Field<resource::Quantity>) -> bool {
    amount.amount().is_some_and(|amount| amount.milli() % 1_000 != 0)
}

/// Validates the requests and limits of a container, or of a pod as a whole. The caller validates the claims.
pub(crate) fn requirements(resources: Field<v1::ResourceRequirements>, is_of_pod: bool) {
    fields!(resources: v1::ResourceRequirements { limits, requests; claims });
    for (name, limit) in limits.entries() {
        entry(name, limit, is_of_pod);
    }
    for (name, request) in requests.entries() {
        entry(name, request, is_of_pod);
        let (shown, may_differ) = (request.reported_at(&requests), allows_overcommit(name));
        match (request.amount(), limits.entry(name).amount()) {
            (Some(request), Some(limit)) if request != limit && !may_differ => {
                shown.invalid(&format!("must be equal to {name} limit of {limit}"));
            }
            (Some(request), Some(limit)) if request > limit => {
                shown.invalid(&format!("must be less than or equal to {name} limit of {limit}"));
            }
            (_, None) => {
                limits.required_if(!may_differ, "Limit must be set for non overcommitable resources")
            }
            _ => {}
        }
    }
    huge_pages_need_more(&resources, &[limits, requests]);
}

/// Validates the overhead of a pod or a RuntimeClass, which upstream reports as limits below `place`.
pub(crate) fn overhead(amounts: Field<ResourceList>, place: &Place<'_>) {
    for (name, amount) in amounts.reported_at(&place.below("limits")).entries() {
        entry(name, amount, false);
    }
    huge_pages_need_more(place, &[amounts]);
}

fn entry(name: &str, quantity: Field<resource::Quantity>, is_of_pod: bool) {
    quantity.check_as(name, if is_of_pod { is_resource_name } else { is_container_resource_name });
    if is_of_pod && is_resource_name(name).is_empty() && !is_for_pods(name) {
        quantity.add([field::not_supported(quantity.path(), name, &["cpu", HUGE_PAGES, "memory"])]);
    }
    amount(name, quantity);
    if let (Some(size), Some(given)) = (name.strip_prefix(HUGE_PAGES), quantity.amount()) {
        let size = Quantity::parse(size).map_or(0, |size| size.value());
        let is_multiple = size > 0 && given.value() % size == 0;
        quantity.invalid_if(!is_multiple, &format!("{given} is not positive integer multiple of {name}"));
    }
}

fn huge_pages_need_more(place: &Place<'_>, lists: &[Field<ResourceList>]) {
    let names =
        || lists.iter().filter_map(|list| list.value.as_object()).flatten().map(|(name, _)| name.as_str());
    let is_alone = names().any(|name| name.starts_with(HUGE_PAGES))
        && !names().any(|name| matches!(name, "cpu" | "memory"));
    place.forbidden_if(is_alone, "HugePages require cpu or memory");
}
