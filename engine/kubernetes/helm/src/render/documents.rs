//! Splits the output of templates into documents, and orders them by kind. Counterpart: `pkg/release/v1/util`.

use std::fmt;

use labkit_api::json::Json;
use labkit_kubectl::formats::parse_yaml;
use serde_json::Value;

use crate::error::{Result, error};
use crate::values::json_type;

/// The kinds that Helm installs first, in this order. Others follow by name.
const INSTALL_ORDER: &str = "PriorityClass Namespace NetworkPolicy ResourceQuota LimitRange PodSecurityPolicy \
    PodDisruptionBudget ServiceAccount Secret SecretList ConfigMap StorageClass PersistentVolume PersistentVolumeClaim \
    CustomResourceDefinition ClusterRole ClusterRoleList ClusterRoleBinding ClusterRoleBindingList Role RoleList \
    RoleBinding RoleBindingList Service DaemonSet Pod ReplicationController ReplicaSet Deployment \
    HorizontalPodAutoscaler StatefulSet Job CronJob IngressClass Ingress APIService MutatingWebhookConfiguration \
    ValidatingWebhookConfiguration";

/// A part of a chart's output. It is displayed as in `helm template`.
#[derive(Debug, Clone)]
pub struct Document {
    /// The path of its file, which starts with the name of the chart.
    pub source: String,
    pub text: String,
    /// Null for a document with only comments, and for a file in `crds/`.
    pub object: Value,
}

impl Document {
    /// Returns the events of a hook, such as `pre-install`.
    pub(crate) fn hook_events(&self) -> Vec<String> {
        self.annotation_list("helm.sh/hook")
    }

    pub(crate) fn annotation_list(&self, name: &str) -> Vec<String> {
        let items = self.object["metadata"]["annotations"][name].text().split_terminator(',');
        items.map(|item| item.trim().to_lowercase()).collect()
    }
}

impl fmt::Display for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "---\n# Source: {}\n{}\n", self.source, self.text)
    }
}

/// Splits a text at each `---` that starts a line. The space around a separator belongs to no document.
pub(super) fn split(source: &str, text: &str) -> Result<Vec<Document>> {
    let mut documents = Vec::new();
    let mut rest = text.trim_start();
    rest = rest.strip_prefix("---").unwrap_or(rest).trim_start();
    while !rest.is_empty() {
        let (text, after) =
            rest.split_once("\n---").map_or((rest, ""), |(text, after)| (text.trim_end(), after));
        rest = after.trim_start();
        let object = parse(text).map_err(|cause| error!("YAML parse error on {source}: {cause}"))?;
        documents.push(Document { source: source.to_owned(), text: text.to_owned(), object });
    }
    Ok(documents)
}

fn parse(text: &str) -> Result<Value, String> {
    let object = parse_yaml(text).map_err(|cause| format!("error converting YAML to JSON: {cause}"))?;
    if !object.is_object() && !object.is_null() {
        return Err(format!(
            "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {} into Go value of type util.SimpleHead",
            json_type(&object)
        ));
    }
    Ok(object)
}

/// Returns the objects of a manifest, with the items of a `List` in its place.
pub(crate) fn objects_of(manifest: &str) -> Result<Vec<Value>> {
    let mut objects = Vec::new();
    for Document { object, .. } in split("the manifest", manifest)? {
        match &object["items"] {
            Value::Array(items) if object["kind"].text().ends_with("List") => {
                objects.extend(items.iter().cloned())
            }
            _ if object.is_null() => {}
            _ => objects.push(object),
        }
    }
    Ok(objects)
}

/// Returns the key by which objects are sorted for installation.
pub(crate) fn install_rank(object: &Value) -> (usize, String) {
    let kind = object["kind"].text();
    (INSTALL_ORDER.split(' ').position(|known| known == kind).unwrap_or(usize::MAX), kind.to_owned())
}
