//! Pods without a node. The scheduler rejects most nodes for a good reason, so this looks for the one that the pod is meant
//! for.

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_api::selector::LabelSelector;
use labkit_cluster::scheduler::FilteredBy;
use labkit_text::text;
use serde_json::{Value, json};

use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, between, chain, quote, some_of};
use crate::objects::{Object, as_selector};

const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";
const POD_AFFINITY: &str = "/spec/affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution";
const NODE_AFFINITY: &str =
    "/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms";

impl Inquiry<'_> {
    pub(super) fn unscheduled(&self, pod: &Object) -> Chain {
        let (id, scheduler) = (&pod.id, pod["spec"]["schedulerName"].text());
        if let gates @ [_, ..] = pod["spec"]["schedulingGates"].items() {
            let gates = some_of(gates.iter().map(|gate| gate["name"].text()));
            let link =
                id.link(text!("The {id} is Pending until these scheduling gates are removed: {gates}."));
            return self.in_template(link, pod, "schedulingGates");
        }
        let message = pod.condition("PodScheduled")["message"].text();
        if message.is_empty() && scheduler != "default-scheduler" {
            let link = id.link(text!("The {id} is Pending, because it asks for the scheduler {scheduler}, which has not acted on it."));
            return self.in_template(link, pod, "schedulerName");
        }
        if let Some(rest) = self.scheduler() {
            return chain(
                id.link(text!("The {id} is Pending, because no scheduler has given it a node.")),
                rest,
            );
        }
        if message.is_empty() {
            return vec![id.link(text!("The {id} is starting. Ask again in a moment.")).open()];
        }
        let message = quote(
            message
                .split(" no new claims")
                .next()
                .and_then(|own| own.split(" preemption:").next())
                .unwrap_or_default(),
        );
        let link = id.link(text!("The {id} is Pending, because no node suits it: \"{message}\""));
        match self.claims_of(pod).or_else(|| self.nodes_for(pod)) {
            Some(rest) => chain(link, rest),
            None => self.in_template(link.open(), pod, "template.spec"),
        }
    }

    fn nodes_for(&self, pod: &Object) -> Option<Chain> {
        let (nodes, selector) = (self.objects.list("Node", ""), pod["spec"]["nodeSelector"].string_map());
        let workload = &self.objects.workload_of(pod).id;
        let is_wanted = |node: &&&Object| {
            LabelSelector::from_labels(&selector).matches(&node.labels())
                && admits(pod.at_pointer(NODE_AFFINITY).items(), node)
        };
        let mut wanted = Vec::from_iter(nodes.iter().filter(is_wanted));
        if wanted.is_empty() && !nodes.is_empty() {
            // Either side may be wrong, so the link names both.
            let names = some_of(nodes.iter().map(|node| &node.id.name));
            let workload = &self.source_of_selector(pod).id;
            let text = match as_selector(&selector) {
                labels if labels.is_empty() => {
                    text!("None of the nodes ({names}) matches the node affinity of the {workload}.")
                }
                labels => text!(
                    "None of the nodes ({names}) has the labels {labels}, which the {workload} asks for."
                ),
            };
            let link = workload.setting("node", text).command("kubectl get nodes --show-labels".to_owned());
            let expressions = pod
                .at_pointer(NODE_AFFINITY)
                .items()
                .iter()
                .flat_map(|term| term["matchExpressions"].items());
            let keys = selector.keys().map(String::as_str).chain(expressions.map(|own| own["key"].text()));
            let labels = keys.flat_map(|label| {
                nodes.iter().map(move |node| Origin::Update {
                    key: node.id.key.clone(),
                    field: format!("labels.{label}"),
                })
            });
            let gone = self.deleted("Node", "", |node| {
                !selector.is_empty()
                    && LabelSelector::from_labels(&selector).matches(&node["metadata"]["labels"].string_map())
            });
            return Some(vec![link.origins(labels.chain(gone)).open()]);
        }
        for volume in self.volumes_of(pod) {
            wanted.retain(|node| {
                admits(volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"].items(), node)
            });
            if wanted.is_empty() {
                let text = text!(
                    "The {id} can be used only on nodes that the {workload} rules out, or that do not exist.",
                    id = volume.id
                );
                return Some(vec![
                    workload.setting("node", text).command(volume.id.kubectl("describe")).open(),
                ]);
            }
        }
        let decision = self.cluster.scheduler_decision(&pod.id.namespace, &pod.id.name)?;
        let mut rejected = Vec::from_iter(wanted.into_iter().filter_map(|node| {
            Some((*node, decision.nodes.iter().find(|own| own.node == node.id.name)?.filtered_by.as_ref()?))
        }));
        if let Some(chain) = self.oversized(pod, &rejected) {
            return Some(chain);
        }
        // A taint is more likely to be deliberate than any other reason.
        rejected.sort_by_cached_key(|(node, filter)| {
            let is_reserved =
                node["spec"]["taints"].items().iter().any(|taint| taint["key"] == CONTROL_PLANE);
            (
                is_reserved,
                self.node(node).is_none(),
                filter.plugin != "NodeUnschedulable",
                filter.plugin == "TaintToleration",
            )
        });
        let (node, filter) = rejected.first()?;
        self.node(node).or_else(|| cordon(node)).or_else(|| self.rejection(pod, node, filter))
    }

    /// Returns the object from which a pod has its choice of nodes. Admission can add to the template's.
    fn source_of_selector<'a>(&'a self, pod: &'a Object) -> &'a Object {
        let (workload, selector) = (self.objects.workload_of(pod), pod["spec"]["nodeSelector"].string_map());
        let template = ["/spec/template", "/spec/jobTemplate/spec/template"].map(|at| workload.pointer(at));
        let Some(template) = template.into_iter().flatten().next() else { return workload };
        if template["spec"]["nodeSelector"].string_map() == selector {
            let has_own = !selector.is_empty() || !template.at_pointer(NODE_AFFINITY).items().is_empty();
            return if has_own { workload } else { pod };
        }
        let class = self.objects.find("RuntimeClass", "", pod["spec"]["runtimeClassName"].text());
        let sets_all = |policy: &&Object| {
            let mutations = policy["spec"]["mutations"].to_string();
            let mut words = selector.iter().flat_map(|(key, value)| [key, value]);
            !selector.is_empty()
                && mutations.contains("nodeSelector")
                && words.all(|word| mutations.contains(word))
        };
        class
            .filter(|class| {
                !selector.is_empty() && class["scheduling"]["nodeSelector"].string_map() == selector
            })
            .or_else(|| self.objects.list("MutatingAdmissionPolicy", "").into_iter().find(sets_all))
            .unwrap_or(pod)
    }

    /// Finds a request that exceeds even the largest node that the pod may use.
    fn oversized(&self, pod: &Object, nodes: &[(&Object, &FilteredBy)]) -> Option<Chain> {
        let resource = nodes.iter().find_map(|(_, filter)| between(&filter.reason, "Insufficient ", ','))?;
        let amount = |node: &Object| {
            Quantity::from_value(&node["status"]["allocatable"][resource]).unwrap_or(Quantity::new(0))
        };
        let (request, largest) =
            (requested(pod, resource), nodes.iter().map(|(node, _)| amount(node)).max()?);
        if request <= largest {
            return None;
        }
        let text = text!(
            "Its request for {resource} is {request}, and no node that it may use offers more than {largest}."
        );
        // A node offers a device only while its plugin runs and reports it as healthy.
        let capacity = |node: &Object| Quantity::from_value(&node["status"]["capacity"][resource]);
        let with_devices = nodes
            .iter()
            .find(|(node, _)| resource.contains('/') && capacity(node).is_ok_and(|all| all >= request));
        Some(match with_devices {
            Some((node, _)) => {
                let link = node.id.link(text).command(node.id.kubectl("describe"));
                self.plugins(&node.id.name)
                    .map_or_else(|| vec![link.clone().open()], |rest| chain(link.clone(), rest))
            }
            None => self.in_template(pod.id.link(text), pod, "resources"),
        })
    }

    fn rejection(
        &self,
        pod: &Object,
        node: &Object,
        FilteredBy { plugin, reason }: &FilteredBy,
    ) -> Option<Chain> {
        let (id, name) = (&node.id, &node.id.name);
        let mut neighbors = self.objects.list("Pod", "");
        neighbors.retain(|own| own["spec"]["nodeName"].text() == name && !own.has_ended());
        if let Some(resource) = between(reason, "Insufficient ", ',') {
            let largest = neighbors.into_iter().max_by_key(|own| requested(own, resource))?;
            let (other, namespace, amount) =
                (&largest.id, &largest.id.namespace, requested(largest, resource));
            let request = requested(pod, resource);
            let text = text!(
                "Its request for {resource} is {request}, more than {name} has left. The largest share there, {amount}, belongs to the {other} in the namespace {namespace}."
            );
            let workload = self.objects.workload_of(if amount > request { largest } else { pod });
            return Some(vec![workload.id.setting("resources", text).command(id.kubectl("describe"))]);
        }
        let link = match plugin.as_str() {
            "TaintToleration" => {
                let taints = node["spec"]["taints"]
                    .items()
                    .iter()
                    .filter(|taint| taint["effect"] != "PreferNoSchedule");
                let taints = some_of(
                    taints.map(|taint| format!("{}:{}", taint["key"].text(), taint["effect"].text())),
                );
                id.setting(
                    "taints",
                    text!("The {id} has the taint {taints}, which the pod does not tolerate."),
                )
                .command(id.kubectl("describe"))
            }
            "NodeResourcesFit" => {
                let limit = node["status"]["allocatable"]["pods"].text();
                id.link(text!("The {id} is full: the maxPods of its kubelet is {limit}."))
            }
            "NodePorts" => {
                let ports = host_ports(pod);
                let (holder, port) = neighbors.iter().find_map(|own| {
                    Some((own, host_ports(own).into_iter().find(|port| ports.contains(port))?))
                })?;
                let (id, namespace) = (&self.objects.workload_of(holder).id, &holder.id.namespace);
                id.setting("hostPort", text!("It needs the host port {port}, which the {id} in the namespace {namespace} uses on {name}.")).open()
            }
            "InterPodAffinity" if let Some(link) = self.missing_partner(pod) => link,
            "InterPodAffinity" | "PodTopologySpread" => {
                let field = if plugin == "InterPodAffinity" { "ffinity" } else { "topologySpread" };
                let link = pod.id.link(text!("On {name}, the plugin {plugin} rejects it: \"{reason}\""));
                return Some(self.in_template(link, pod, field));
            }
            _ => id.link(text!("On {name}, the plugin {plugin} rejects it: \"{reason}\"")).open(),
        };
        Some(vec![link])
    }

    /// Finds a term of a pod's affinity that selects no pod on any node.
    fn missing_partner(&self, pod: &Object) -> Option<Link> {
        let (workload, pods) = (&self.objects.workload_of(pod).id, self.objects.list("Pod", ""));
        let mut terms = pod.at_pointer(POD_AFFINITY).items().iter().map(|term| &term["labelSelector"]);
        let term = terms.find(|term| !pods.iter().any(|own| own.is_selected_by(term) && !own.has_ended()))?;
        let selector = LabelSelector::from_value(term).ok()?;
        let gone = self.deleted("Pod", "", |own| selector.matches(&own["metadata"]["labels"].string_map()));
        let text = text!(
            "The pod affinity of the {workload} asks for a pod with the labels {selector}, and there is none."
        );
        // Either side may be wrong, so the link names both.
        let link = workload.setting("ffinity", text).origins(gone).open();
        Some(link.command(format!("kubectl get pods --show-labels{}", workload.namespace_flag())))
    }
}

pub(super) fn cordon(node: &Object) -> Option<Chain> {
    let id = &node.id;
    let link = || {
        id.setting("unschedulable", text!("The {id} is cordoned, so it takes no new pods."))
            .command("kubectl get nodes".to_owned())
    };
    (node["spec"]["unschedulable"] == true).then(|| vec![link()])
}

/// Whether a node matches one of the terms. Terms about numbers count as matching.
pub(super) fn admits(terms: &[Value], node: &Object) -> bool {
    let matches = |term: &Value| {
        let selector =
            LabelSelector::from_value(&json!({"matchExpressions": term["matchExpressions"].items()}));
        // The only field is the name, with which a DaemonSet ties a pod to its node.
        let has_name = term["matchFields"].items().iter().all(|field| {
            field["values"].items().iter().any(|name| *name == node.id.name) == (field["operator"] == "In")
        });
        has_name && selector.map_or(true, |selector| selector.matches(&node.labels()))
    };
    terms.is_empty() || terms.iter().any(matches)
}

fn host_ports(pod: &Object) -> Vec<i64> {
    let ports = pod["spec"]["containers"].items().iter().flat_map(|container| container["ports"].items());
    ports.filter_map(|port| port["hostPort"].as_i64()).collect()
}

fn requested(pod: &Object, resource: &str) -> Quantity {
    let requests = pod["spec"]["containers"]
        .items()
        .iter()
        .map(|own| Quantity::from_value(&own["resources"]["requests"][resource]));
    requests.flatten().reduce(|sum, request| sum + request).unwrap_or(Quantity::new(0))
}
