//! The place that `logs`, `exec` and `reach` look at. Pods are found on their nodes instead of through the API, so the
//! search sends no request, and a status that somebody has patched makes no difference.

use labkit_api::selector::LabelSelector;
use labkit_cluster::node::PodContainer;
use labkit_cluster::{PreviewError, PreviewHost};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::files::variants::Secrets;
use crate::run::state::Run;
use crate::run::verbs::{CheckResult, Validator, exclusive_fields};
use crate::text::{Text, text};

/// `{pod: web}`, `{labelSelector: app=web, container: proxy}` or `{node: worker1}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "location", "fields": ["pod", "labelSelector", "node"]}))]
pub struct PodOrNode {
    /// The pod's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<String>,
    /// A label selector for pods, such as app=web. Pods that are being deleted are ignored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<String>,
    /// The node's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// The namespace of the pods. The default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The container's name. The default is the same as for `kubectl exec`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
}

impl PodOrNode {
    /// For example `Pod shop/web, container proxy`.
    pub(super) fn description(&self) -> Text {
        let namespace = self.namespace.as_deref();
        let place = match (&self.node, &self.pod, self.label_selector.as_deref().unwrap_or_default()) {
            (Some(node), ..) => format!("Node {node}"),
            (_, Some(pod), _) => {
                format!("Pod {}{pod}", namespace.map(|name| format!("{name}/")).unwrap_or_default())
            }
            (.., labels) => {
                format!("Pods -l {labels}{}", namespace.map(|name| format!(" -n {name}")).unwrap_or_default())
            }
        };
        match &self.container {
            Some(name) => text!("{place}, container {name}"),
            None => Text::plain(place),
        }
    }

    /// The selected container of each matching pod that is on a node.
    pub(super) fn containers(&self, run: &Run) -> Vec<PodContainer> {
        let labels = LabelSelector::parse(self.label_selector.as_deref().unwrap_or_default());
        let labels = labels.unwrap_or_else(|_| LabelSelector::nothing());
        let namespace = self.namespace.as_deref().unwrap_or("default");
        let mut found = run.cluster.find_containers(namespace, &labels, self.container.as_deref());
        found.retain(|container| self.pod.as_ref().is_none_or(|pod| *pod == container.pod.name));
        found
    }

    /// Runs a preview on the node or in each running container, of which there must be at least one. `judge` returns
    /// whether a result is right, and describes it.
    pub(super) async fn judge_each<T, F: Future<Output = Result<T, PreviewError>>>(
        &self,
        run: &Run,
        secrets: &Secrets,
        expected: Text,
        preview: impl Fn(&PreviewHost) -> F,
        judge: impl Fn(T) -> (bool, Text),
    ) -> CheckResult {
        let hosts = match &self.node {
            Some(node) => vec![PreviewHost::Node(node.clone())],
            None => self.containers(run).into_iter().map(PreviewHost::Container).collect(),
        };
        let mut last = (false, self.not_running(secrets));
        for host in hosts {
            let (holds, actual) = match preview(&host).await {
                Ok(result) => judge(result),
                Err(PreviewError::NotRunning) => continue,
                Err(PreviewError::CannotStart(why)) => (false, Text::plain(secrets.found(&why))),
                Err(PreviewError::DoesNotEnd) => {
                    (false, text!("no result: it keeps waiting or is in a loop"))
                }
            };
            last = match host {
                PreviewHost::Container(PodContainer { pod, .. }) if self.pod.is_none() => {
                    let pod = secrets.found(&pod.name);
                    (holds, text!("{pod}: {actual}"))
                }
                _ => (holds, actual),
            };
            if !holds {
                break;
            }
        }
        CheckResult::one(last.0, expected, last.1)
    }

    pub(super) fn not_running(&self, secrets: &Secrets) -> Text {
        let fields = [&self.pod, &self.label_selector, &self.node, &self.namespace, &self.container];
        let [pod, label_selector, node, namespace, container] =
            fields.map(|field| field.as_deref().map(|text| secrets.written(text)));
        let place = PodOrNode { pod, label_selector, node, namespace, container }.description();
        text!("{place}: not running")
    }

    pub(super) fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.selectors(at, self.label_selector.as_deref(), None);
        let Some(node) = &self.node else {
            if validator.node_names().is_empty() {
                let message =
                    text!("this lab has no nodes to run pods; add `nodes: {{count: 1}}` to its cluster");
                validator.report(at, message);
            }
            return;
        };
        validator.one_of(&format!("{at}/node"), &text!("node"), node, &validator.node_names());
        for (field, value) in [("namespace", &self.namespace), ("container", &self.container)] {
            if value.is_some() {
                validator.report(at, exclusive_fields("node", field));
            }
        }
    }
}
