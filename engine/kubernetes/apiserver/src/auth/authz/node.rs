//! The Node authorizer: lets a kubelet read its own Node, the pods on it, and the objects that these pods use.
//! Counterpart: `plugin/pkg/auth/authorizer/node`, with selectors.
//!
//! Upstream maintains a graph of pods and the objects they use. Here each request searches the pods of its node, and
//! the caches of claims and volumes. A node runs few pods, and a cluster without kubelets has no graph to maintain.

use labkit_api::json::{list, text};
use labkit_api::{Object, UserInfo};
use labkit_kinds::groups::core::pods::{self, MIRROR_ANNOTATION};
use labkit_kinds::groups::core::{persistent_volume_claims, persistent_volumes};
use labkit_kinds::groups::resource::resource_slices;
use labkit_kinds::groups::storage::volume_attachments;
use serde_json::Value;

use super::{Attributes, Decision, rbac};
use crate::registry::Registry;

const USER: &str = "system:node:";
const GROUP: &str = "system:nodes";

/// Returns the node name of a kubelet's user; `Some("")` if the user is in the group `system:nodes` but has no node
/// name.
pub(crate) fn identity(user: &UserInfo) -> Option<&str> {
    let name = user.name.strip_prefix(USER)?;
    user.groups.iter().any(|group| group == GROUP).then_some(name)
}

/// Authorizes a kubelet. Resources without a special check are allowed by the rules of the ClusterRole `system:node`.
pub(crate) fn authorize(registry: &Registry, rules: &[Value], attributes: &Attributes) -> Decision {
    let no = |why: &str| Decision::NoOpinion(why.to_owned());
    let Some(node) = identity(&attributes.user) else { return no("") };
    if node.is_empty() {
        return Decision::NoOpinion(format!("unknown node for user {:?}", attributes.user.name));
    }
    let decision = match (attributes.group.as_str(), attributes.resource.as_str()) {
        _ if attributes.path.is_some() => None,
        ("", "secrets" | "configmaps") => Some(authorize_read(attributes)),
        ("", "persistentvolumeclaims") if attributes.subresource == "status" => {
            let may = matches!(attributes.verb.as_str(), "update" | "patch");
            Some(if may {
                Ok(Some(NeedsRelation))
            } else {
                Err("can only get/update/patch this type".to_owned())
            })
        }
        ("", "persistentvolumeclaims" | "persistentvolumes")
        | ("storage.k8s.io", "volumeattachments")
        | ("resource.k8s.io", "resourceclaims") => Some(authorize_get(attributes)),
        ("resource.k8s.io", "resourceslices") => Some(authorize_resource_slice(node, attributes)),
        ("", "serviceaccounts") => Some(authorize_service_account(attributes)),
        ("coordination.k8s.io", "leases") => Some(authorize_lease(node, attributes)),
        ("storage.k8s.io", "csinodes") => Some(authorize_csi_node(node, attributes)),
        ("", "nodes") => Some(authorize_node(node, attributes)),
        ("", "pods") => Some(authorize_pod(node, attributes)),
        _ => None,
    };
    match decision {
        None if rules.iter().any(|rule| rbac::rule_allows(rule, attributes)) => {
            Decision::Allow(String::new())
        }
        None => no(""),
        Some(Err(why)) => Decision::NoOpinion(why),
        Some(Ok(None)) => Decision::Allow(String::new()),
        Some(Ok(Some(NeedsRelation))) if attributes.name.is_empty() => no("No Object name found"),
        Some(Ok(Some(NeedsRelation))) if is_related(registry, node, attributes) => {
            Decision::Allow(String::new())
        }
        Some(Ok(Some(NeedsRelation))) => {
            Decision::NoOpinion(format!("no relationship found between node '{node}' and this object"))
        }
    }
}

/// Marks a request that is allowed only if a pod on the node uses the object.
struct NeedsRelation;

/// `Ok(None)`: allowed. `Ok(Some(_))`: allowed if the object is related to the node. `Err`: the reason for refusing.
type NodeDecision = Result<Option<NeedsRelation>, String>;

fn no_opinion(why: &str) -> NodeDecision {
    Err(why.to_owned())
}

fn authorize_read(attributes: &Attributes) -> NodeDecision {
    match attributes.verb.as_str() {
        "get" | "list" | "watch" if !attributes.subresource.is_empty() => {
            no_opinion("cannot read subresource")
        }
        "get" | "list" | "watch" if attributes.namespace.is_empty() => {
            no_opinion("can only read namespaced object of this type")
        }
        "get" | "list" | "watch" => Ok(Some(NeedsRelation)),
        _ => no_opinion("can only read resources of this type"),
    }
}

fn authorize_get(attributes: &Attributes) -> NodeDecision {
    match attributes.verb.as_str() {
        "get" if attributes.subresource.is_empty() => Ok(Some(NeedsRelation)),
        "get" => no_opinion("cannot get subresource"),
        _ => no_opinion("can only get individual resources of this type"),
    }
}

/// Kubelets read service accounts for image credential providers and create tokens for their pods.
fn authorize_service_account(attributes: &Attributes) -> NodeDecision {
    if attributes.verb == "get" && attributes.subresource.is_empty() {
        return authorize_read(attributes);
    }
    if attributes.verb != "create" || attributes.name.is_empty() {
        return no_opinion("can only create tokens for individual service accounts");
    }
    if attributes.subresource != "token" {
        return no_opinion("can only create token subresource of serviceaccount");
    }
    Ok(Some(NeedsRelation))
}

fn authorize_lease(node: &str, attributes: &Attributes) -> NodeDecision {
    if !matches!(attributes.verb.as_str(), "get" | "create" | "update" | "patch" | "delete") {
        return no_opinion("can only get, create, update, patch, or delete a node lease");
    }
    if attributes.namespace != "kube-node-lease" {
        return no_opinion("can only access leases in the \"kube-node-lease\" system namespace");
    }
    if attributes.verb != "create" && attributes.name != node {
        return no_opinion("can only access node lease with the same name as the requesting node");
    }
    Ok(None)
}

fn authorize_csi_node(node: &str, attributes: &Attributes) -> NodeDecision {
    if !matches!(attributes.verb.as_str(), "get" | "create" | "update" | "patch" | "delete") {
        return no_opinion("can only get, create, update, patch, or delete a CSINode");
    }
    if !attributes.subresource.is_empty() {
        return no_opinion("cannot authorize CSINode subresources");
    }
    if attributes.verb != "create" && attributes.name != node {
        return no_opinion("can only access CSINode with the same name as the requesting node");
    }
    Ok(None)
}

/// A driver publishes the devices of its node through the kubelet's credentials.
fn authorize_resource_slice(node: &str, attributes: &Attributes) -> NodeDecision {
    let selects_own = || {
        attributes.field_requirements.iter().any(|(field, value)| field == "spec.nodeName" && value == node)
    };
    match attributes.verb.as_str() {
        _ if !attributes.subresource.is_empty() => no_opinion("cannot authorize ResourceSlice subresources"),
        "create" => Ok(None),
        "get" | "update" | "patch" | "delete" => Ok(Some(NeedsRelation)),
        "watch" | "list" | "deletecollection" if selects_own() => Ok(None),
        "watch" | "list" | "deletecollection" => {
            no_opinion("can only list/watch/deletecollection resourceslices with nodeName field selector")
        }
        _ => no_opinion(
            "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, \
             deletecollection",
        ),
    }
}

fn authorize_node(node: &str, attributes: &Attributes) -> NodeDecision {
    match (attributes.subresource.as_str(), attributes.verb.as_str(), attributes.name.as_str()) {
        ("", "create" | "update" | "patch", _) | ("status", "update" | "patch", _) => Ok(None),
        ("", "get" | "list" | "watch", name) if name == node => Ok(None),
        ("", "get" | "list" | "watch", "") => {
            Err(format!("node '{node}' cannot read all nodes, only its own Node object"))
        }
        ("", "get" | "list" | "watch", other) => {
            Err(format!("node '{node}' cannot read '{other}', only its own Node object"))
        }
        _ => no_opinion(""),
    }
}

fn authorize_pod(node: &str, attributes: &Attributes) -> NodeDecision {
    let selects_own = || {
        attributes.field_requirements.iter().any(|(field, value)| field == "spec.nodeName" && value == node)
    };
    match (attributes.subresource.as_str(), attributes.verb.as_str()) {
        ("", "get") => Ok(Some(NeedsRelation)),
        ("", "list" | "watch") if selects_own() => Ok(None),
        ("", "list" | "watch") if !attributes.name.is_empty() => Ok(Some(NeedsRelation)),
        ("", "list" | "watch") => no_opinion("can only list/watch pods with spec.nodeName field selector"),
        ("", "create" | "delete") | ("status", "update" | "patch") | ("eviction", "create") => Ok(None),
        _ => no_opinion(""),
    }
}

/// Whether the object is related to the node through one of its pods.
fn is_related(registry: &Registry, node: &str, attributes: &Attributes) -> bool {
    let (namespace, name) = (attributes.namespace.as_str(), attributes.name.as_str());
    match attributes.resource.as_str() {
        "pods" => {
            let pod = registry.cache(&pods::KIND).get(&format!("{namespace}/{name}"));
            pod.is_some_and(|pod| *pod.selectable().node == *node)
        }
        "volumeattachments" => {
            let attachment = registry.start_cache(&volume_attachments::KIND).get(name);
            attachment.is_some_and(|found| found.object().str_at(&["spec", "nodeName"]) == Some(node))
        }
        "resourceslices" => {
            let slice = registry.start_cache(&resource_slices::KIND).get(name);
            slice.is_some_and(|slice| slice.object().str_at(&["spec", "nodeName"]) == Some(node))
        }
        "resourceclaims" => is_device_claim_used(registry, node, namespace, name),
        "serviceaccounts" => {
            is_used_by_pod(registry, node, namespace, |pod, _| text(pod, "serviceAccountName") == name)
        }
        "persistentvolumeclaims" => is_claim_used(registry, node, namespace, name),
        "persistentvolumes" => {
            let volume = registry.start_cache(&persistent_volumes::KIND).get(name);
            volume.is_some_and(|volume| {
                is_claim_ref_used(registry, node, volume.object().at(&["spec", "claimRef"]))
            })
        }
        "configmaps" => is_used_by_pod(registry, node, namespace, |pod, _| uses_config_map(pod, name)),
        _ => {
            is_used_by_pod(registry, node, namespace, |pod, _| uses_secret(pod, name))
                || is_secret_of_a_volume(registry, node, namespace, name)
        }
    }
}

/// Whether `names` is true for any pod in the namespace that runs on the node. Mirror pods are ignored, because the
/// kubelet creates them itself.
fn is_used_by_pod(
    registry: &Registry,
    node: &str,
    namespace: &str,
    names: impl Fn(&Value, &str) -> bool,
) -> bool {
    has_pod(registry, node, namespace, |pod| {
        pod.rest.get("spec").is_some_and(|spec| names(spec, &pod.metadata.name))
    })
}

fn has_pod(registry: &Registry, node: &str, namespace: &str, matches: impl Fn(&Object) -> bool) -> bool {
    registry.cache(&pods::KIND).on_node(node, &format!("{namespace}/")).iter().any(|entry| {
        let pod = entry.object();
        !pod.metadata.annotations.contains_key(MIRROR_ANNOTATION) && matches(&pod)
    })
}

/// Whether a pod on the node uses the claim. The pod's status names the claims that were made from templates.
fn is_device_claim_used(registry: &Registry, node: &str, namespace: &str, claim: &str) -> bool {
    has_pod(registry, node, namespace, |pod| {
        let names = |part: &str, field: &str| {
            let claims = pod.rest.get(part).into_iter().flat_map(|part| list(part, field));
            claims.into_iter().any(|one| text(one, "resourceClaimName") == claim)
        };
        names("spec", "resourceClaims")
            || names("status", "resourceClaimStatuses")
            || pod.str_at(&["status", "extendedResourceClaimStatus", "resourceClaimName"]) == Some(claim)
    })
}

fn is_claim_used(registry: &Registry, node: &str, namespace: &str, claim: &str) -> bool {
    is_used_by_pod(registry, node, namespace, |pod, pod_name| {
        volumes(pod).any(|volume| match volume.get("persistentVolumeClaim") {
            Some(source) => text(source, "claimName") == claim,
            None => {
                volume.get("ephemeral").is_some()
                    && claim.strip_prefix(pod_name).and_then(|rest| rest.strip_prefix('-'))
                        == Some(text(volume, "name"))
            }
        })
    })
}

/// Whether the claim exists and a pod on the node uses it.
fn is_claim_ref_used(registry: &Registry, node: &str, claim: Option<&Value>) -> bool {
    let Some(claim) = claim else { return false };
    let (namespace, name) = (text(claim, "namespace"), text(claim, "name"));
    let exists =
        registry.start_cache(&persistent_volume_claims::KIND).get(&format!("{namespace}/{name}")).is_some();
    exists && is_claim_used(registry, node, namespace, name)
}

fn is_secret_of_a_volume(registry: &Registry, node: &str, namespace: &str, name: &str) -> bool {
    let (all, ..) = registry.start_cache(&persistent_volumes::KIND).snapshot("");
    all.iter().any(|entry| {
        let volume = entry.object();
        let Some(spec) = volume.rest.get("spec") else { return false };
        let claim = spec.get("claimRef");
        let of_claim = claim.map(|claim| text(claim, "namespace")).unwrap_or_default();
        let names = spec.as_object().into_iter().flatten().any(|(_, source)| {
            let fields = source.as_object().into_iter().flatten();
            let mut referenced_resource = fields.filter(|(field, _)| field.ends_with("ecretRef"));
            referenced_resource.any(|(_, reference)| {
                let own = Some(text(reference, "namespace")).filter(|own| !own.is_empty());
                text(reference, "name") == name && own.unwrap_or(of_claim) == namespace
            })
        });
        names && is_claim_ref_used(registry, node, claim)
    })
}

fn volumes(pod: &Value) -> impl Iterator<Item = &Value> {
    list(pod, "volumes").iter()
}

fn containers(pod: &Value) -> impl Iterator<Item = &Value> {
    ["containers", "initContainers", "ephemeralContainers"].into_iter().flat_map(|field| list(pod, field))
}

/// Whether a container reads environment variables from the object.
fn is_in_environment(pod: &Value, key_reference: &str, reference: &str, name: &str) -> bool {
    containers(pod).any(|container| {
        let one = list(container, "env")
            .iter()
            .filter_map(|variable| variable.get("valueFrom")?.get(key_reference));
        let all = list(container, "envFrom").iter().filter_map(|from| from.get(reference));
        one.chain(all).any(|from| text(from, "name") == name)
    })
}

/// Whether a projected volume contains the object.
fn is_projected(pod: &Value, field: &str, name: &str) -> bool {
    let projected = volumes(pod).filter_map(|volume| volume.get("projected"));
    projected
        .flat_map(|projected| list(projected, "sources"))
        .filter_map(|source| source.get(field))
        .any(|source| text(source, "name") == name)
}

pub(crate) fn uses_config_map(pod: &Value, name: &str) -> bool {
    is_in_environment(pod, "configMapKeyRef", "configMapRef", name)
        || is_projected(pod, "configMap", name)
        || volumes(pod)
            .any(|volume| volume.get("configMap").is_some_and(|source| text(source, "name") == name))
}

pub(crate) fn uses_secret(pod: &Value, name: &str) -> bool {
    let of_volume = |volume: &Value| {
        volume.as_object().into_iter().flatten().any(|(_, source)| {
            let referenced_resource = ["secretRef", "nodePublishSecretRef"].into_iter();
            text(source, "secretName") == name
                || referenced_resource
                    .filter_map(|field| source.get(field))
                    .any(|found| text(found, "name") == name)
        })
    };
    list(pod, "imagePullSecrets").iter().any(|secret| text(secret, "name") == name)
        || is_in_environment(pod, "secretKeyRef", "secretRef", name)
        || is_projected(pod, "secret", name)
        || volumes(pod).any(of_volume)
}

/// Returns the first type of object that the pod refers to, such as `secrets` or `configmaps`.
pub(crate) fn referenced_resource(pod: &Value) -> Option<&'static str> {
    let environment = |key: &str, all: &str| {
        containers(pod).any(|container| {
            list(container, "env")
                .iter()
                .any(|one| one.get("valueFrom").is_some_and(|from| from.get(key).is_some()))
                || list(container, "envFrom").iter().any(|from| from.get(all).is_some())
        })
    };
    let volume = |field: &str| {
        volumes(pod).any(|volume| {
            volume.get(field).is_some()
                || volume.get("projected").is_some_and(|projected| {
                    list(projected, "sources").iter().any(|source| source.get(field).is_some())
                })
        })
    };
    if !list(pod, "imagePullSecrets").is_empty()
        || environment("secretKeyRef", "secretRef")
        || volume("secret")
    {
        Some("secrets")
    } else if environment("configMapKeyRef", "configMapRef") || volume("configMap") {
        Some("configmaps")
    } else if !list(pod, "resourceClaims").is_empty() {
        Some("resourceclaims")
    } else if volume("persistentVolumeClaim") {
        Some("persistentvolumeclaims")
    } else if volume("ephemeral") {
        Some("persistentvolumeclaims (via ephemeral volumes)")
    } else if volume("serviceAccountToken") {
        Some("serviceaccounts (via projected volumes)")
    } else {
        None
    }
}
