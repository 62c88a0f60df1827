//! Settings that are valid and work, but that often surprise. labkit cannot know what their author meant, so it mentions them
//! only if nothing is broken, and blames none of them.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Taint;
use labkit_api::ObjectKey;
use labkit_cluster::client::volume_matching::claim_key;
use labkit_cluster::network::ingress::uses_regex;
use labkit_objects::kinds::{
    Autoscaler, Ingress, NetworkPolicy, Node, PersistentVolume, Pod, ResourceQuota, Service, StatefulSet,
};
use labkit_objects::{CLAIM, Object, OrEmpty, Reference, as_selector};
use labkit_text::text;

use super::container::{containers_of, listens_on};
use super::names::not_headless;
use super::scheduling::CONTROL_PLANE;
use crate::Inquiry;
use crate::answer::{Link, Linked, some_of};

impl Inquiry<'_> {
    /// Notes the surprising settings of an object, for an answer that finds no failure.
    pub(super) fn note_remarks(&self, object: &Object) {
        let found = match object.id.kind.as_str() {
            "Ingress" if let Some(ingress) = object.typed() => {
                vec![exact_path(ingress), self.shared_host(ingress)]
            }
            "Service" if let Some(service) = object.typed() => vec![
                source_ranges(service),
                self.local_traffic(service),
                self.mixed_backends(service),
                self.without_tcp(service),
            ],
            "Deployment" => vec![self.at_maximum(object)],
            "StatefulSet" if let Some(set) = object.typed() => {
                vec![self.at_maximum(object), self.governing_service(set)]
            }
            "DaemonSet" if let Some(set) = object.typed() => vec![self.excluded_node(set)],
            "HorizontalPodAutoscaler" => vec![scaling_limited(object)],
            "Pod" if let Some(pod) = object.typed() => vec![
                self.unseen_data(pod),
                self.deleted_source(pod),
                self.outdated_variables(pod),
                self.outdated_file(pod),
                self.unexpanded_variable(pod),
            ],
            "NetworkPolicy" if let Some(policy) = object.typed() => vec![self.idle_policy(policy)],
            "RoleBinding" | "ClusterRoleBinding" => vec![self.missing_subject(object)],
            "Node" if let Some(node) = object.typed() => vec![unusual_taint(node)],
            "PersistentVolume" if let Some(volume) = object.typed() => vec![self.volume_without_node(volume)],
            "ResourceQuota" if let Some(quota) = object.typed() => vec![full_quota(quota)],
            _ => Vec::new(),
        };
        self.notes.lock().remarks.extend(found.into_iter().flatten());
    }

    /// Finds another Ingress with a rule for the same host.
    fn shared_host(&self, ingress: &Ingress) -> Option<Link> {
        let hosts: Vec<&str> = ingress.rules().iter().map(|rule| rule.host.or_empty()).collect();
        let mut others = self.objects.list::<Ingress>("").into_iter().filter(|other| other.id != ingress.id);
        others.find_map(|other| {
            let rule = other.rules().iter().find(|rule| hosts.contains(&rule.host.or_empty()))?;
            let id = &other.id;
            let namespace = &id.namespace;
            let paths = some_of(rule.http.as_ref()?.paths.iter().map(|path| path.path.or_empty()));
            Some(id.link(text!(
                "The {id} in the namespace {namespace} has the same host, and competes for {paths}."
            )))
        })
    }

    /// Finds a traffic policy with which only some nodes serve a Service.
    fn local_traffic(&self, service: &Service) -> Option<Link> {
        let id = &service.id;
        let field = if service.spec().external_traffic_policy.or_empty() == "Local" {
            "externalTrafficPolicy"
        } else if service.spec().internal_traffic_policy.or_empty() == "Local" {
            "internalTrafficPolicy"
        } else {
            return None;
        };
        let backends = self.backends_of(service);
        let nodes = some_of(
            backends.iter().filter(|pod| pod.is("Ready")).map(|pod| pod.node()).collect::<BTreeSet<_>>(),
        );
        let text = text!(
            "The {field} of the {id} is Local. Only {nodes} can serve that traffic, and the other nodes drop it."
        );
        Some(id.setting(field, text))
    }

    /// Finds a selector that matches the pods of several workloads.
    fn mixed_backends(&self, service: &Service) -> Option<Link> {
        let id = &service.id;
        let backends = self.backends_of(service);
        let workloads = backends.iter().map(|pod| self.objects.workload_of(pod));
        let workloads: BTreeSet<String> = workloads.map(|workload| workload.id.to_string()).collect();
        if workloads.len() < 2 || backends.iter().all(|pod| self.objects.workload_of(pod).id == pod.id) {
            return None;
        }
        let selector = as_selector(service.selector());
        let workloads = some_of(workloads);
        Some(id.setting(
            "selector",
            text!("The selector {selector} of the {id} spreads the requests over all of these: {workloads}."),
        ))
    }

    /// Finds a Service without a TCP port, whose pods listen on TCP.
    fn without_tcp(&self, service: &Service) -> Option<Link> {
        let id = &service.id;
        let ports = service.ports();
        if ports.iter().any(|port| port.protocol.or_empty() == "TCP") {
            return None;
        }
        let listens = listens_on(&self.open_ports(self.backends_of(service).first()?))?;
        let protocol = ports.first()?.protocol.or_empty();
        Some(
            id.setting("protocol", text!("The {id} forwards only {protocol}, but its pods accept TCP."))
                .and(listens),
        )
    }

    /// Finds an autoscaler that holds a workload at its `maxReplicas`.
    fn at_maximum(&self, workload: &Object) -> Option<Link> {
        let id = &workload.id;
        let replicas = workload.workload().replicas?;
        let holds = |autoscaler: &&Autoscaler| {
            let target = &autoscaler.spec().scale_target_ref;
            target.kind == id.kind && target.name == id.name && autoscaler.spec().max_replicas == replicas
        };
        let autoscaler = &self.objects.list::<Autoscaler>(&id.namespace).into_iter().find(holds)?.id;
        Some(autoscaler.link(text!("The {autoscaler} holds the {id} at its maxReplicas of {replicas}.")))
    }

    /// Finds a StatefulSet whose Service is missing or not headless.
    fn governing_service(&self, set: &StatefulSet) -> Option<Link> {
        let name = set.spec().service_name.as_deref().filter(|name| !name.is_empty())?;
        let id = self.objects.id("Service", &set.id.namespace, name);
        match self.objects.get_typed::<Service>(&id) {
            Some(service) => (!service.is_headless()).then(|| not_headless(&id)),
            None => Some(
                self.missing_object(&id)
                    .and(text!("Without it, the pods of the {set} have no names.", set = set.id)),
            ),
        }
    }

    /// Finds a ConfigMap or a Secret that a volume of a pod needs, and that is gone. The next pod would not start.
    fn deleted_source(&self, pod: &Pod) -> Option<Link> {
        if pod.has_ended() {
            return None;
        }
        let sources = pod.spec().volumes.or_empty().iter().filter_map(Reference::of_plain_volume);
        let required = sources.filter(|source| source.kind != CLAIM && !source.is_optional);
        let mut ids = required.map(|source| self.objects.id(source.kind, &pod.id.namespace, source.name));
        ids.find(|id| self.objects.get(id).is_none()).map(|id| self.missing_object(&id))
    }

    /// Finds data that a pod does not see: in the volume of an earlier claim, or outside its `subPath`.
    fn unseen_data(&self, pod: &Pod) -> Option<Link> {
        let volumes = self.objects.list::<PersistentVolume>("");
        for volume in pod.spec().volumes.or_empty() {
            let Some(source) = &volume.persistent_volume_claim else { continue };
            let claim = &source.claim_name;
            let key = ObjectKey::new(&pod.id.namespace, claim);
            let released = volumes.iter().find(|earlier| {
                earlier.status().phase.or_empty() == "Released"
                    && claim_key(&earlier.resource).as_ref() == Some(&key)
            });
            if let Some(released) = released {
                let id = &released.id;
                let text = text!(
                    "An earlier claim {claim} had the {id}. Today's claim has another volume, without that data."
                );
                return Some(id.link(text));
            }
            let name = &volume.name;
            let mounts = containers_of(pod).flat_map(|container| container.mounts());
            let sub_path =
                mounts.filter(|mount| mount.name == *name).find_map(|mount| mount.sub_path.as_ref());
            if let Some(folder) = sub_path {
                let id = &self.objects.workload_of(pod).id;
                let text = text!("The {id} mounts only the subPath {folder} of its volume {name}.");
                return Some(id.setting("subPath", text));
            }
        }
        None
    }

    /// Finds a ConfigMap or a Secret that has changed, but is mounted with a subPath.
    fn outdated_file(&self, pod: &Pod) -> Option<Link> {
        for container in containers_of(pod) {
            for mount in container.mounts().iter().filter(|mount| mount.sub_path.is_some()) {
                let Some(source) = self.source_of_mount(container, mount) else { continue };
                let id = &source.id;
                if id.kind != "PersistentVolumeClaim" && self.has_changed_since_start(id, container) {
                    let path = &mount.mount_path;
                    return Some(pod.id.link(text!(
                        "The {id} has changed, but {path} has not: a mount with a subPath gets no updates."
                    )));
                }
            }
        }
        None
    }

    /// Finds a NetworkPolicy that is not enforced, or that selects no pod.
    fn idle_policy(&self, policy: &NetworkPolicy) -> Option<Link> {
        let id = &policy.id;
        if self.cluster.spec().network.as_ref().is_none_or(|network| !network.policies) {
            return Some(id.link(text!("The network plugin of this cluster does not enforce the {id}.")));
        }
        let selector = policy.spec().pod_selector.clone().unwrap_or_default();
        let pods = self.objects.list_of_kind("Pod", &id.namespace);
        let is_idle = !pods.iter().any(|pod| pod.is_selected_by(Some(&selector)));
        is_idle.then(|| id.setting("podSelector", text!("The {id} selects no pod.")))
    }

    /// Finds a ServiceAccount that a binding names, but that does not exist.
    fn missing_subject(&self, binding: &Object) -> Option<Link> {
        let accounts = binding.subjects().iter().filter(|subject| subject.kind == "ServiceAccount");
        let mut ids = accounts.map(|subject| {
            let namespace = subject.namespace.as_deref().unwrap_or(&binding.id.namespace);
            self.objects.id("ServiceAccount", namespace, &subject.name)
        });
        Some(self.missing_object(&ids.find(|id| self.objects.get(id).is_none())?))
    }
}

fn unusual_taint(node: &Node) -> Option<Link> {
    let id = &node.id;
    let is_unusual = |taint: &&Taint| taint.effect != "PreferNoSchedule" && taint.key != CONTROL_PLANE;
    let key = &node.taints().iter().find(is_unusual)?.key;
    Some(id.link(text!("The {id} has the taint {key}, so it takes only pods that tolerate it.")))
}

fn exact_path(ingress: &Ingress) -> Option<Link> {
    let id = &ingress.id;
    if uses_regex(&ingress.untyped()?) {
        return None;
    }
    let path = ingress.paths().find(|path| path.path_type == "Exact")?.path.or_empty();
    Some(id.setting(
        "pathType",
        text!("The path {path} of the {id} has the type Exact, so the paths below it do not match."),
    ))
}

fn source_ranges(service: &Service) -> Option<Link> {
    let id = &service.id;
    let ranges = some_of(service.spec().load_balancer_source_ranges.or_empty());
    let text = text!("The load balancer of the {id} admits only clients in {ranges}.");
    (!ranges.is_empty()).then(|| id.setting("loadBalancerSourceRanges", text))
}

fn scaling_limited(autoscaler: &Object) -> Option<Link> {
    let condition = autoscaler.condition("ScalingLimited").filter(|condition| condition.is_true())?;
    Some(super::condition_link(&autoscaler.id, condition))
}

fn full_quota(quota: &ResourceQuota) -> Option<Link> {
    let id = &quota.id;
    let used = quota.status().used.or_empty();
    let hard = quota.status().hard.or_empty();
    let full =
        some_of(hard.iter().filter(|(name, limit)| used.get(*name) == Some(limit)).map(|(name, _)| name));
    (!full.is_empty()).then(|| id.link(text!("The {id} has nothing left of: {full}.")))
}
