//! Discovery of groups, versions, resources and verbs, as one aggregated document or as a document per group.
//! Counterpart: `k8s.io/apiserver/pkg/endpoints/discovery`.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, StatusCode};
use labkit_api::{GroupVersionKind, Verb};
use labkit_client::Response;
use labkit_kinds::groups::apiextensions::custom_resource_definitions;
use labkit_kinds::groups::is_served;
use labkit_kinds::kind::Kind;
use parking_lot::Mutex;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::codec::{negotiate, respond};
use crate::extensions::aggregation::AggregatedApi;
use crate::extensions::served_kinds::ServedKinds;
use crate::storage::entry::to_json;

pub(crate) fn serve(served: &ServedKinds, headers: &HeaderMap, segments: &[&str]) -> Response {
    let value = match segments {
        ["api"] | ["apis"] => {
            if let Some(version) = negotiate::aggregated_discovery(headers) {
                return aggregated(served, headers, segments[0] == "api", version);
            }
            if segments[0] == "apis" {
                let body = served.discovery.get_or_build(Document::GroupList, || group_list(served));
                return respond::full_response(StatusCode::OK, "application/json", body);
            }
            core_versions()
        }
        ["api", "v1"] => return serve_resource_list(served, "", "v1"),
        ["apis", group] => match groups(served).into_iter().find(|(found, _)| found == group) {
            Some((group, versions)) if !group.is_empty() => {
                let mut value = group_value(group, &versions);
                value["kind"] = json!("APIGroup");
                value["apiVersion"] = json!("v1");
                value
            }
            _ => return respond::page_not_found(),
        },
        ["apis", group, version] if served.group_versions().contains(&(*group, *version)) => {
            return serve_resource_list(served, group, version);
        }
        _ => return respond::page_not_found(),
    };
    respond::value(StatusCode::OK, &value)
}

/// The documents of a [`ServedKinds`] that were requested. kubectl asks for two of them in each command.
#[derive(Debug, Default)]
pub(crate) struct Documents(Mutex<BTreeMap<Document, Bytes>>);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Document {
    GroupList,
    ResourceList { group: String, version: String },
    Aggregated { core: bool, version: &'static str },
}

impl Documents {
    fn get_or_build(&self, document: Document, build: impl FnOnce() -> Value) -> Bytes {
        self.0.lock().entry(document).or_insert_with(|| to_json(&build())).clone()
    }
}

fn serve_resource_list(served: &ServedKinds, group: &str, version: &str) -> Response {
    // All clusters of a process share the lists of the built-in kinds.
    let built_in = ServedKinds::built_in();
    let is_built_in = is_served(group, version) && !served.has_custom(group, version);
    let served = if is_built_in { &*built_in } else { served };
    let document = Document::ResourceList { group: group.to_owned(), version: version.to_owned() };
    let body = served.discovery.get_or_build(document, || resource_list(served, group, version));
    respond::full_response(StatusCode::OK, "application/json", body)
}

fn core_versions() -> Value {
    json!({
        "kind": "APIVersions", "versions": ["v1"],
        "serverAddressByClientCIDRs": [{"clientCIDR": "0.0.0.0/0", "serverAddress": "10.0.0.1:6443"}],
    })
}

fn group_list(served: &ServedKinds) -> Value {
    let groups = groups(served).into_iter().filter(|(group, _)| !group.is_empty());
    let groups: Vec<Value> = groups.map(|(group, versions)| group_value(group, &versions)).collect();
    json!({"kind": "APIGroupList", "apiVersion": "v1", "groups": groups})
}

/// All groups with their versions, the preferred version first.
fn groups(served: &ServedKinds) -> Vec<(&'static str, Vec<&'static str>)> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for &(group, version) in served.group_versions() {
        match groups.last_mut() {
            Some((last, versions)) if *last == group => versions.push(version),
            _ => groups.push((group, vec![version])),
        }
    }
    groups
}

fn group_value(group: &str, versions: &[&str]) -> Value {
    let version = |version: &&str| json!({"groupVersion": format!("{group}/{version}"), "version": version});
    let versions: Vec<Value> = versions.iter().map(version).collect();
    json!({"name": group, "versions": versions, "preferredVersion": versions[0]})
}

fn kinds_of(served: &ServedKinds, group: &str, version: &str) -> Vec<&'static Kind> {
    let mut kinds = served.kinds_of(group, version);
    kinds.sort_by_key(|kind| kind.plural);
    kinds
}

fn verbs(verbs: &[Verb]) -> Value {
    Value::Array(verbs.iter().map(|verb| json!(verb.as_str())).collect())
}

fn resource_list(served: &ServedKinds, group: &str, version: &str) -> Value {
    let mut resources = Vec::new();
    for kind in kinds_of(served, group, version) {
        let mut resource = json!({
            "name": kind.plural, "singularName": kind.singular(), "namespaced": kind.is_namespaced(),
            "kind": kind.kind, "verbs": verbs(served.verbs(kind)),
        });
        if !kind.short_names.is_empty() {
            resource["shortNames"] = json!(kind.short_names);
        }
        if !kind.categories.is_empty() {
            resource["categories"] = json!(kind.categories);
        }
        if kind.is_stored() {
            resource["storageVersionHash"] = json!(storage_version_hash(kind));
        }
        resources.push(resource);
        for subresource in kind.subresources {
            let gvk = subresource.gvk(kind);
            let mut value = json!({
                "name": format!("{}/{}", kind.plural, subresource.name()), "singularName": "",
                "namespaced": kind.is_namespaced(), "kind": gvk.kind, "verbs": verbs(subresource.verbs()),
            });
            if gvk.group != kind.group {
                value["group"] = json!(gvk.group);
                value["version"] = json!(gvk.version);
            }
            resources.push(value);
        }
    }
    let group_version = GroupVersionKind::new(group, version, "").api_version();
    json!({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": group_version, "resources": resources})
}

/// Hash of the kind's storage version. Counterpart: `StorageVersionHash`.
fn storage_version_hash(kind: &'static Kind) -> String {
    const HASH_BYTES: usize = 8;
    let stored = match kind.custom {
        Some(custom) => format!("{}/{}", custom.storage_version, kind.kind),
        // Upstream still stores definitions as v1beta1.
        None if std::ptr::eq(kind, &custom_resource_definitions::KIND) => {
            format!("{}/v1beta1/{}", kind.group, kind.kind)
        }
        None => {
            let stored = kind.storage_kind();
            format!("{}/{}/{}", stored.group, stored.version, stored.kind)
        }
    };
    STANDARD.encode(&Sha256::digest(stored)[..HASH_BYTES])
}

/// Aggregated discovery: all groups in one document. Its ETag lets clients revalidate their cache.
fn aggregated(served: &ServedKinds, headers: &HeaderMap, core: bool, version: &'static str) -> Response {
    let body = served.discovery.get_or_build(Document::Aggregated { core, version }, || {
        let groups = groups(served).into_iter().filter(|(group, _)| group.is_empty() == core);
        let items: Vec<Value> =
            groups.map(|(group, versions)| aggregated_group(served, group, &versions)).collect();
        json!({
            "kind": "APIGroupDiscoveryList", "apiVersion": format!("apidiscovery.k8s.io/{version}"), "metadata": {},
            "items": items,
        })
    });
    let content_type = format!("application/json;g=apidiscovery.k8s.io;v={version};as=APIGroupDiscoveryList");
    let mut response = respond::with_etag(headers, &content_type, body);
    response.headers_mut().insert(http::header::VARY, HeaderValue::from_static("Accept"));
    response
}

fn aggregated_group(served: &ServedKinds, group: &str, versions: &[&str]) -> Value {
    let mut metadata = json!({"creationTimestamp": null});
    if !group.is_empty() {
        metadata["name"] = json!(group);
    }
    let version = |version: &&str| {
        if let Some(api) = served.aggregated_api(group, version) {
            return aggregated_api_group(api);
        }
        let kinds = kinds_of(served, group, version).into_iter();
        let resources: Vec<Value> = kinds.map(|kind| aggregated_resource(served, kind)).collect();
        json!({"version": version, "resources": resources, "freshness": "Current"})
    };
    let versions: Vec<Value> = versions.iter().map(version).collect();
    json!({"metadata": metadata, "versions": versions})
}

/// Discovery of an aggregated API server, from its last response. It is marked as stale if the server is unavailable.
fn aggregated_api_group(api: &AggregatedApi) -> Value {
    let freshness = if api.is_available { "Current" } else { "Stale" };
    let list = api.resources.as_deref().and_then(|list| list["resources"].as_array());
    let (mut resources, mut below): (Vec<Value>, Vec<&Value>) = (Vec::new(), Vec::new());
    for resource in list.into_iter().flatten() {
        let name = resource["name"].as_str().unwrap_or_default();
        if name.contains('/') {
            below.push(resource);
            continue;
        }
        let own = |field: &str, otherwise: &str| match resource[field].as_str() {
            None | Some("") => otherwise.to_owned(),
            Some(text) => text.to_owned(),
        };
        let mut entry = json!({
            "resource": name,
            "responseKind": {
                "group": own("group", api.group), "version": own("version", api.version),
                "kind": resource["kind"],
            },
            "scope": if resource["namespaced"] == true { "Namespaced" } else { "Cluster" },
            "singularResource": resource["singularName"],
            "verbs": resource["verbs"],
        });
        for field in ["shortNames", "categories"] {
            if let Some(names) = resource.get(field) {
                entry[field] = names.clone();
            }
        }
        resources.push(entry);
    }
    for resource in below {
        let (name, subresource) =
            resource["name"].as_str().unwrap_or_default().split_once('/').unwrap_or_default();
        let Some(owner) = resources.iter_mut().find(|owner| owner["resource"] == name) else { continue };
        let entry = json!({
            "subresource": subresource, "verbs": resource["verbs"],
            "responseKind": {"group": api.group, "version": api.version, "kind": resource["kind"]},
        });
        match owner.get_mut("subresources").and_then(Value::as_array_mut) {
            Some(entries) => entries.push(entry),
            None => owner["subresources"] = json!([entry]),
        }
    }
    json!({"version": api.version, "resources": resources, "freshness": freshness})
}

fn aggregated_resource(served: &ServedKinds, kind: &'static Kind) -> Value {
    let response_kind = |gvk: GroupVersionKind, of: &Kind| {
        // Group and version are omitted if they are those of the list.
        let elsewhere = gvk.group != of.group;
        let (group, version) =
            if elsewhere { (gvk.group, gvk.version) } else { (String::new(), String::new()) };
        json!({"group": group, "version": version, "kind": gvk.kind})
    };
    let mut resource = json!({
        "resource": kind.plural,
        "responseKind": response_kind(kind.gvk(), kind),
        "scope": if kind.is_namespaced() { "Namespaced" } else { "Cluster" },
        "singularResource": kind.singular(),
        "verbs": verbs(served.verbs(kind)),
    });
    if !kind.short_names.is_empty() {
        resource["shortNames"] = json!(kind.short_names);
    }
    if !kind.categories.is_empty() {
        resource["categories"] = json!(kind.categories);
    }
    let subresources: Vec<Value> = kind
        .subresources
        .iter()
        .map(|subresource| {
            json!({
                "subresource": subresource.name(),
                "responseKind": response_kind(subresource.gvk(kind), kind),
                "verbs": verbs(subresource.verbs()),
            })
        })
        .collect();
    if !subresources.is_empty() {
        resource["subresources"] = json!(subresources);
    }
    resource
}
