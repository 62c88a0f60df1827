//! An object during a build, with the names that it had before. Counterparts: `resource.Resource`, `resid.ResId`.

use std::collections::{BTreeSet, VecDeque};
use std::fmt;

use labkit_api::GroupVersionKind;
use labkit_api::json::Json;
use serde_json::Value;

use crate::error::{Result, invalid};
use crate::limits::{Usage, check_objects};
use crate::yaml::{self, Dialect, Document, scalar_text};

/// The kinds that Kustomize knows to have no namespace. It gives one to all others, including custom resources.
const CLUSTER_KINDS: &[(&str, &[&str])] = &[
    ("", &["ComponentStatus", "Namespace", "Node", "PersistentVolume"]),
    ("admissionregistration.k8s.io", &["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"]),
    ("apiextensions.k8s.io", &["CustomResourceDefinition"]),
    ("apiregistration.k8s.io", &["APIService"]),
    ("certificates.k8s.io", &["CertificateSigningRequest"]),
    ("networking.k8s.io", &["IngressClass"]),
    ("node.k8s.io", &["RuntimeClass"]),
    ("rbac.authorization.k8s.io", &["ClusterRole", "ClusterRoleBinding"]),
    ("scheduling.k8s.io", &["PriorityClass"]),
    ("storage.k8s.io", &["CSIDriver", "CSINode", "StorageClass", "VolumeAttachment"]),
];

/// Where an object is defined.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Source {
    /// The manifest, or the kustomization that generates the object.
    pub file: String,
    /// The name that the object has in that file.
    pub name: String,
}

pub(crate) struct Resource {
    /// A map whose `metadata` is a map.
    pub value: Value,
    pub source: Source,
    /// See [`Document::blank_fields`].
    pub blank_fields: Vec<String>,
    /// Oldest first. Patches and references can use any of them.
    pub earlier_ids: Vec<Id>,
    pub prefixes: Vec<String>,
    pub suffixes: Vec<String>,
    pub needs_hash: bool,
}

#[derive(Clone)]
pub(crate) struct Id {
    pub gvk: GroupVersionKind,
    pub namespace: String,
    pub name: String,
}

impl Resource {
    pub fn new(value: Value, file: &str) -> Resource {
        Resource {
            source: Source { file: file.to_owned(), name: value.name().to_owned() },
            value,
            blank_fields: Vec::new(),
            earlier_ids: Vec::new(),
            prefixes: Vec::new(),
            suffixes: Vec::new(),
            needs_hash: false,
        }
    }

    /// Reads the objects in a text, with the items of lists after the other objects.
    pub fn parse_all(text: &str, file: &str, usage: &mut Usage) -> Result<Vec<Resource>> {
        let mut documents = VecDeque::from(yaml::documents(text, Dialect::Objects, usage)?);
        let mut resources = Vec::new();
        while let Some(Document { mut value, blank_fields }) = documents.pop_front() {
            if value["kind"].text().ends_with("List") && value.get("items").is_some() {
                let items = value["items"].items().iter().cloned();
                documents.extend(items.map(|value| Document { value, blank_fields: Vec::new() }));
            } else if value.as_object().is_none_or(|fields| !fields.is_empty()) {
                check_identity(&value)?;
                for field in ["name", "namespace"] {
                    if value["metadata"][field].is_number() {
                        value["metadata"][field] = scalar_text(&value["metadata"][field]).into();
                    }
                }
                resources.push(Resource { blank_fields, ..Resource::new(value, file) });
                check_objects(resources.len())?;
            }
        }
        Ok(resources)
    }

    pub fn kind(&self) -> &str {
        self.value["kind"].text()
    }

    pub fn id(&self) -> Id {
        Id {
            gvk: GroupVersionKind::parse(self.value["apiVersion"].text(), self.kind()),
            namespace: self.value.namespace().to_owned(),
            name: self.value.name().to_owned(),
        }
    }

    pub fn original_id(&self) -> Id {
        self.earlier_ids.first().cloned().unwrap_or_else(|| self.id())
    }

    /// Whether the current ID or an earlier one passes a test.
    pub fn has_id(&self, is_wanted: impl Fn(&Id) -> bool) -> bool {
        self.earlier_ids.iter().any(&is_wanted) || is_wanted(&self.id())
    }

    /// Call this before a change of the name or the namespace.
    pub fn remember_id(&mut self, usage: &mut Usage) -> Result {
        let id = self.id();
        usage.add_bytes(id.to_string().len())?;
        self.earlier_ids.push(id);
        Ok(())
    }

    pub fn set_name(&mut self, name: &str) {
        self.value["metadata"]["name"] = name.into();
    }
}

/// Fails unless a value is an object with a kind and a name.
pub(crate) fn check_identity(value: &Value) -> Result {
    if !value.is_object() {
        return Err(invalid!("wrong node kind: expected MappingNode"));
    }
    if value["kind"].text().is_empty() {
        return Err(invalid!("missing kind in object {}", value.name()));
    }
    if value.name().is_empty() && !value["metadata"]["name"].is_number() {
        return Err(invalid!("missing metadata.name in object of kind {}", value["kind"].text()));
    }
    Ok(())
}

/// Returns an ID that two of the resources have.
pub(crate) fn repeated_id(resources: &[Resource]) -> Option<Id> {
    let mut seen = BTreeSet::new();
    let mut ids = resources.iter().map(Resource::id);
    ids.find(|id| !seen.insert((id.gvk.clone(), id.effective_namespace().to_owned(), id.name.clone())))
}

/// Adds resources whose IDs must be new.
pub(crate) fn append(resources: &mut Vec<Resource>, more: Vec<Resource>) -> Result {
    resources.extend(more);
    check_objects(resources.len())?;
    match repeated_id(resources) {
        Some(id) => Err(invalid!("may not add resource with an already registered id: {id}")),
        None => Ok(()),
    }
}

impl Id {
    pub fn is_cluster_scoped(&self) -> bool {
        let GroupVersionKind { group, kind, .. } = &self.gvk;
        CLUSTER_KINDS.iter().any(|(known, kinds)| known == group && kinds.contains(&kind.as_str()))
    }

    /// Returns `default` for an object without a namespace, and nothing for a cluster-scoped one.
    pub fn effective_namespace(&self) -> &str {
        match self.namespace.as_str() {
            _ if self.is_cluster_scoped() => "",
            "" => "default",
            namespace => namespace,
        }
    }
}

impl PartialEq for Id {
    fn eq(&self, other: &Id) -> bool {
        self.name == other.name
            && self.gvk == other.gvk
            && self.effective_namespace() == other.effective_namespace()
    }
}

/// Writes `Deployment.v1.apps/web.[noNs]`.
impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let GroupVersionKind { group, version, kind } = &self.gvk;
        let version = text_or(version, "[noVer]");
        let group = text_or(group, "[noGrp]");
        write!(f, "{kind}.{version}.{group}/{}.{}", self.name, text_or(&self.namespace, "[noNs]"))
    }
}

pub(crate) fn text_or<'a>(text: &'a str, placeholder: &'a str) -> &'a str {
    if text.is_empty() { placeholder } else { text }
}
