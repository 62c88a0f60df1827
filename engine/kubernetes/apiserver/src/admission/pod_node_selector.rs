//! PodNodeSelector: gives new pods the node selector of their namespace, and limits the selectors that they may have.
//! Counterpart: `plugin/pkg/admission/podnodeselector`.

use std::collections::BTreeMap;

use labkit_api::json::string_map;
use labkit_api::validation::{is_qualified_name, is_valid_label_value};
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{namespaces, pods};
use serde::Deserialize;
use serde_json::{Value, json};

use super::plugin::{Attributes, Plugin};

/// Annotation of a namespace with its selector, such as `env=test,disk=ssd`.
const ANNOTATION: &str = "scheduler.alpha.kubernetes.io/node-selector";
/// Key in the configuration with the selector of namespaces that have no annotation.
const CLUSTER_DEFAULT: &str = "clusterDefaultNodeSelector";

type Labels = BTreeMap<String, String>;

#[derive(Debug, Default)]
pub(super) struct PodNodeSelector {
    cluster_default: Labels,
    /// The only labels that pods of a namespace may select. An empty set allows all.
    allowed: BTreeMap<String, Labels>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Configuration {
    pod_node_selector_plugin_config: BTreeMap<String, String>,
}

#[async_trait::async_trait]
impl Plugin for PodNodeSelector {
    fn configure(&mut self, configuration: Option<&Value>) -> Result<(), String> {
        let Some(document) = configuration else { return Ok(()) };
        let parsed: Configuration =
            serde_json::from_value(document.clone()).map_err(|error| error.to_string())?;
        for (name, selector) in parsed.pod_node_selector_plugin_config {
            let labels = parse(&selector).map_err(|why| format!("{name}: {why}"))?;
            self.allowed.insert(name, labels);
        }
        self.cluster_default = self.allowed.remove(CLUSTER_DEFAULT).unwrap_or_default();
        Ok(())
    }

    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&pods::KIND)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        let mut selector = self.selector_of_namespace(attributes, pod).await?;
        selector.extend(selector_of(pod));
        if !selector.is_empty() {
            pod.set_at(&["spec", "nodeSelector"], json!(selector));
        }
        self.check_allowed(attributes, pod)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        self.selector_of_namespace(attributes, pod).await?;
        self.check_allowed(attributes, pod)
    }
}

impl PodNodeSelector {
    /// Returns the selector of the pod's namespace. Fails if the pod selects another value of one of its labels.
    async fn selector_of_namespace(
        &self,
        attributes: &Attributes<'_>,
        pod: &Object,
    ) -> Result<Labels, Status> {
        let namespace = attributes.registry().get(&namespaces::KIND, "", attributes.namespace(), 0).await?;
        let annotated = namespace.object().metadata.annotations.get(ANNOTATION).map(|text| parse(text));
        let selector =
            annotated.unwrap_or_else(|| Ok(self.cluster_default.clone())).map_err(Status::internal)?;
        if selector_of(pod).iter().any(|(key, value)| selector.get(key).is_some_and(|other| other != value)) {
            let why = "pod node label selector conflicts with its namespace node label selector";
            return Err(attributes.forbidden(Some(pod), why));
        }
        Ok(selector)
    }

    fn check_allowed(&self, attributes: &Attributes<'_>, pod: &Object) -> Result<(), Status> {
        let allowed = self.allowed.get(attributes.namespace()).filter(|allowed| !allowed.is_empty());
        let own = selector_of(pod);
        if allowed.is_some_and(|allowed| own.iter().any(|(key, value)| allowed.get(key) != Some(value))) {
            let why = "pod node label selector labels conflict with its namespace whitelist";
            return Err(attributes.forbidden(Some(pod), why));
        }
        Ok(())
    }
}

fn selector_of(pod: &Object) -> Labels {
    string_map(pod.at(&["spec", "nodeSelector"]))
}

fn parse(selector: &str) -> Result<Labels, String> {
    let label = |term: &str| {
        let pair = term.split_once('=').map(|(key, value)| (key.trim().to_owned(), value.trim().to_owned()));
        pair.filter(|(key, value)| {
            is_qualified_name(key).is_empty() && is_valid_label_value(value).is_empty()
        })
        .ok_or_else(|| format!("invalid selector: [{}]", term.replace('=', " ")))
    };
    if selector.is_empty() { Ok(Labels::new()) } else { selector.split(',').map(label).collect() }
}
