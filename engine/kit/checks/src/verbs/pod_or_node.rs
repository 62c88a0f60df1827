//! The place that `logs`, `exec` and `reach` look at. Pods are found on their nodes instead of through the API, so the
//! search sends no request, and a status that somebody has patched makes no difference.

use std::collections::BTreeSet;

use labkit_api::ObjectKey;
use labkit_api::selector::LabelSelector;
use labkit_cluster::node::PodContainer;
use labkit_cluster::{PreviewError, PreviewHost};
use labkit_notation::object_name::{ObjectName, or_name};
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_run::findings::{Fact, Finding, missing, unready};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `pod/web`, `deployment/web -c proxy`, `pods -l app=web` or `node/worker1`, or a mapping.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "PodOrNode", transform = or_name("container"))]
#[schemars(extend("x-one-of-fields" = {"what": "location", "fields": ["pod", "labelSelector", "node", "of"]}))]
pub struct PodOrNode {
    /// A workload, which stands for its pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<ObjectRef>,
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

string_or_mapping!(PodOrNode);

impl PodOrNode {
    fn parse(name: &str) -> Result<PodOrNode, Text> {
        let ObjectName { objects, container, .. } = ObjectName::of_container(name)?;
        let place = PodOrNode { namespace: objects.namespace.clone(), container, ..PodOrNode::default() };
        Ok(match (objects.kind.as_str(), objects.name.clone()) {
            ("Node", node @ Some(_)) => PodOrNode { node, ..place },
            ("Pod", pod @ Some(_)) => PodOrNode { pod, ..place },
            ("Pod", None)
                if objects.label_selector.is_some()
                    && objects.field_selector.is_none()
                    && !objects.all_namespaces =>
            {
                PodOrNode { label_selector: objects.label_selector, ..place }
            }
            _ => PodOrNode { of: Some(objects), ..place },
        })
    }

    /// The name for a finding, such as `pod/web -c proxy`.
    pub(super) fn name(&self) -> String {
        let container = self.container.as_ref().map_or_else(String::new, |name| format!(" -c {name}"));
        format!("{}{container}", self.selector())
    }

    /// The arguments with which `kubectl exec` and `kubectl logs` select the container, if this is one pod.
    pub(super) fn arguments(&self) -> Option<String> {
        let mut arguments = self.pod.clone()?;
        if let Some(namespace) = &self.namespace
            && namespace != "default"
        {
            arguments += &format!(" -n {namespace}");
        }
        if let Some(container) = &self.container {
            arguments += &format!(" -c {container}");
        }
        Some(arguments)
    }

    /// The same container in one of the pods.
    pub(super) fn in_pod(&self, pod: &ObjectKey) -> PodOrNode {
        let namespace = Some(pod.namespace.to_string());
        PodOrNode {
            pod: Some(pod.name.to_string()),
            namespace,
            container: self.container.clone(),
            ..PodOrNode::default()
        }
    }

    pub(super) fn selector(&self) -> ObjectRef {
        self.of.clone().unwrap_or_else(|| self.objects())
    }

    fn objects(&self) -> ObjectRef {
        ObjectRef {
            kind: if self.node.is_some() { "Node" } else { "Pod" }.to_owned(),
            name: self.node.clone().or_else(|| self.pod.clone()),
            namespace: self.namespace.clone(),
            label_selector: self.label_selector.clone(),
            ..ObjectRef::default()
        }
    }

    /// The selected container of each matching pod that is on a node.
    pub(super) fn containers(&self, run: &Run) -> Vec<PodContainer> {
        if let Some(of) = &self.of {
            let keys: Vec<_> = run.pods(of).iter().flatten().map(|pod| pod.id.object_key()).collect();
            let namespaces: BTreeSet<_> = keys.iter().map(|key| &key.namespace).collect();
            let everything = LabelSelector::everything();
            let mut found = Vec::new();
            for namespace in namespaces {
                found.extend(run.cluster.find_containers(namespace, &everything, self.container.as_deref()));
            }
            found.retain(|container| keys.contains(&container.pod));
            return found;
        }
        // The loader has reported a selector that does not parse.
        let labels = LabelSelector::parse(self.label_selector.as_deref().unwrap_or_default());
        let labels = labels.unwrap_or_else(|_| LabelSelector::nothing());
        let namespace = self.namespace.as_deref().unwrap_or("default");
        let mut found = run.cluster.find_containers(namespace, &labels, self.container.as_deref());
        found.retain(|container| self.pod.as_ref().is_none_or(|pod| *pod == container.pod.name));
        found
    }

    /// Runs `preview` on a copy of the node or of each running container, of which there must be at least one, and passes
    /// its output to `judge`. Returns the first failure, or else the last result.
    pub(super) async fn judge_each<T, F: Future<Output = Result<T, PreviewError>>>(
        &self,
        run: &Run,
        preview: impl Fn(&PreviewHost) -> F,
        judge: impl Fn(T, &PodOrNode) -> CheckResult,
    ) -> CheckResult {
        let hosts = match &self.node {
            Some(node) => vec![PreviewHost::Node(node.clone())],
            None => self.containers(run).into_iter().map(PreviewHost::Container).collect(),
        };
        let mut last = None;
        for host in hosts {
            let place = match &host {
                PreviewHost::Container(PodContainer { pod, .. }) => self.in_pod(pod),
                _ => self.clone(),
            };
            let failure = |found: Text| {
                CheckResult::unmet(Finding::about(
                    place.name(),
                    vec![Fact::new(text!("labkit's test"), found)],
                ))
            };
            let result = match preview(&host).await {
                Ok(result) => judge(result, &place),
                Err(PreviewError::NotRunning) => continue,
                Err(PreviewError::CannotStart(why)) => failure(text!("cannot start: {why}")),
                Err(PreviewError::DoesNotEnd) => {
                    failure(text!("does not end, because it keeps waiting or is in a loop"))
                }
            };
            if !result.holds() {
                return result;
            }
            last = Some(result);
        }
        last.unwrap_or_else(|| CheckResult::unmet(self.not_running(run)))
    }

    /// Explains why there is no running node or container to look at.
    pub(super) fn not_running(&self, run: &Run) -> Finding {
        let of = self.selector();
        let workloads = if self.node.is_some() { None } else { run.workloads(&of).ok() };
        let mut pods = workloads.iter().flatten().flat_map(|workload| &workload.pods);
        if let Some(pod) = pods.find(|pod| !run.is_running(pod)) {
            return unready(pod);
        }
        if workloads.is_some_and(|workloads| workloads.is_empty()) {
            return missing(run, &of);
        }
        let fact =
            Fact::new("", text!("not running")).wanting(text!("running", context = "state of a component"));
        Finding { stuck: Some(of), ..Finding::about(self.name(), vec![fact]) }
    }

    pub(super) fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(of) = &self.of {
            validator.workload(at, of);
        }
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
