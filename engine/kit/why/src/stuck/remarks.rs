//! Settings that are valid and work, but that often surprise. labkit cannot know what their author meant, so it mentions them
//! only if nothing is broken, and blames none of them.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_cluster::network::ingress::uses_regex;
use labkit_text::text;

use super::container::containers_of;
use super::names::not_headless;
use super::scheduling::CONTROL_PLANE;
use crate::Inquiry;
use crate::answer::{Link, some_of};
use crate::objects::{Object, as_selector};

impl Inquiry<'_> {
    pub(super) fn note_surprises(&self, object: &Object) {
        let found = match object.id.kind.as_str() {
            "Ingress" => vec![exact_path(object), self.shared_host(object)],
            "Service" => vec![
                source_ranges(object),
                self.local_traffic(object),
                self.mixed_backends(object),
                self.without_tcp(object),
            ],
            "Deployment" => vec![self.at_maximum(object)],
            "StatefulSet" => vec![self.at_maximum(object), self.governing_service(object)],
            "DaemonSet" => vec![self.excluded_node(object)],
            "HorizontalPodAutoscaler" => vec![limited(object)],
            "Pod" => vec![
                self.claims(object),
                self.outdated_variables(object),
                self.outdated_file(object),
                self.unexpanded_variable(object),
            ],
            "NetworkPolicy" => vec![self.idle_policy(object)],
            "RoleBinding" | "ClusterRoleBinding" => vec![self.missing_subject(object)],
            "Node" => vec![taint(object)],
            "PersistentVolume" => vec![self.volume_without_node(object)],
            "ResourceQuota" => vec![full_quota(object)],
            _ => Vec::new(),
        };
        self.remarks.lock().extend(found.into_iter().flatten());
    }

    fn shared_host(&self, ingress: &Object) -> Option<Link> {
        let hosts: Vec<&str> =
            ingress["spec"]["rules"].items().iter().map(|rule| rule["host"].text()).collect();
        let mut others = self.objects.list("Ingress", "").into_iter().filter(|other| other.id != ingress.id);
        others.find_map(|other| {
            let rule =
                other["spec"]["rules"].items().iter().find(|rule| hosts.contains(&rule["host"].text()))?;
            let id = &other.id;
            let namespace = &id.namespace;
            let paths = some_of(rule["http"]["paths"].items().iter().map(|path| path["path"].text()));
            Some(id.link(text!(
                "The {id} in the namespace {namespace} has the same host, and competes for {paths}."
            )))
        })
    }

    fn local_traffic(&self, service: &Object) -> Option<Link> {
        let id = &service.id;
        let field = ["externalTrafficPolicy", "internalTrafficPolicy"]
            .into_iter()
            .find(|field| service["spec"][field] == "Local")?;
        let backends = self.backends_of(service);
        let nodes = some_of(
            backends.iter().filter(|pod| pod.is("Ready")).map(|pod| pod.node()).collect::<BTreeSet<_>>(),
        );
        Some(id.setting(
            field,
            text!("The {field} of the {id} is Local. Only {nodes} can serve that traffic, and the other nodes drop it."),
        ))
    }

    fn mixed_backends(&self, service: &Object) -> Option<Link> {
        let id = &service.id;
        let backends = self.backends_of(service);
        let workloads = backends.iter().map(|pod| self.objects.workload_of(pod));
        let workloads: BTreeSet<String> = workloads.map(|workload| workload.id.to_string()).collect();
        if workloads.len() < 2 || backends.iter().all(|pod| self.objects.workload_of(pod).id == pod.id) {
            return None;
        }
        let selector = as_selector(&service["spec"]["selector"].string_map());
        let workloads = some_of(workloads);
        Some(id.setting(
            "selector",
            text!("The selector {selector} of the {id} spreads the requests over all of these: {workloads}."),
        ))
    }

    fn without_tcp(&self, service: &Object) -> Option<Link> {
        let id = &service.id;
        let ports = service["spec"]["ports"].items();
        if ports.iter().any(|port| port["protocol"] == "TCP") {
            return None;
        }
        let listens = self.listens_on(self.backends_of(service).first()?)?;
        let protocol = ports.first()?["protocol"].text();
        Some(
            id.setting("protocol", text!("The {id} forwards only {protocol}, but its pods accept TCP."))
                .and(listens),
        )
    }

    fn at_maximum(&self, workload: &Object) -> Option<Link> {
        let id = &workload.id;
        let replicas = &workload["spec"]["replicas"];
        let holds = |autoscaler: &&Object| {
            let target = &autoscaler["spec"]["scaleTargetRef"];
            target["kind"] == id.kind
                && target["name"] == id.name
                && autoscaler["spec"]["maxReplicas"] == *replicas
        };
        let autoscaler =
            &self.objects.list("HorizontalPodAutoscaler", &id.namespace).into_iter().find(holds)?.id;
        Some(autoscaler.link(text!("The {autoscaler} holds the {id} at its maxReplicas of {replicas}.")))
    }

    fn governing_service(&self, set: &Object) -> Option<Link> {
        let name = set["spec"]["serviceName"].as_str().filter(|name| !name.is_empty())?;
        let id = self.objects.id("Service", &set.id.namespace, name);
        match self.objects.get(&id) {
            Some(service) => (service["spec"]["clusterIP"] != "None").then(|| not_headless(&id)),
            None => Some(
                self.missing(&id)
                    .and(text!("Without it, the pods of the {set} have no names.", set = set.id)),
            ),
        }
    }

    /// Finds data in a volume that a pod does not see.
    fn claims(&self, pod: &Object) -> Option<Link> {
        let volumes = self.objects.list("PersistentVolume", "");
        pod["spec"]["volumes"].items().iter().find_map(|volume| {
            let claim = volume["persistentVolumeClaim"]["claimName"].as_str()?;
            let was_bound = |earlier: &&&Object| {
                let holder = &earlier["spec"]["claimRef"];
                earlier["status"]["phase"] == "Released" && holder["name"] == claim && holder["namespace"] == pod.id.namespace
            };
            if let Some(id) = volumes.iter().find(was_bound).map(|earlier| &earlier.id) {
                return Some(id.link(text!("An earlier claim {claim} had the {id}. Today's claim has another volume, without that data.")));
            }
            let name = volume["name"].text();
            let mounts = containers_of(pod).flat_map(|container| container.spec["volumeMounts"].items());
            let folder = mounts.filter(|mount| mount["name"] == name).find_map(|mount| mount["subPath"].as_str())?;
            let id = &self.objects.workload_of(pod).id;
            Some(id.setting("subPath", text!("The {id} mounts only the subPath {folder} of its volume {name}.")))
        })
    }

    /// Finds a ConfigMap or a Secret that has changed, but is mounted with a subPath.
    fn outdated_file(&self, pod: &Object) -> Option<Link> {
        containers_of(pod).find_map(|container| {
            let mut mounts =
                container.spec["volumeMounts"].items().iter().filter(|mount| mount["subPath"].is_string());
            mounts.find_map(|mount| {
                let id = &self.source_of_mount(container, mount)?.id;
                let path = mount["mountPath"].text();
                let text = text!(
                    "The {id} has changed, but {path} has not: a mount with a subPath gets no updates."
                );
                (id.kind != "PersistentVolumeClaim" && self.has_changed_since_start(id, container))
                    .then(|| pod.id.link(text))
            })
        })
    }

    fn idle_policy(&self, policy: &Object) -> Option<Link> {
        let id = &policy.id;
        if self.cluster.spec().network.as_ref().is_none_or(|network| !network.policies) {
            return Some(id.link(text!("The network plugin of this cluster does not enforce the {id}.")));
        }
        let selector = LabelSelector::from_value(&policy["spec"]["podSelector"]).ok()?;
        let is_idle =
            !self.objects.list("Pod", &id.namespace).iter().any(|pod| selector.matches(&pod.labels()));
        is_idle.then(|| id.setting("podSelector", text!("The {id} selects no pod.")))
    }

    fn missing_subject(&self, binding: &Object) -> Option<Link> {
        let accounts =
            binding["subjects"].items().iter().filter(|subject| subject["kind"] == "ServiceAccount");
        let mut ids = accounts.map(|subject| {
            let namespace = subject["namespace"].as_str().unwrap_or(&binding.id.namespace);
            self.objects.id("ServiceAccount", namespace, subject["name"].text())
        });
        Some(self.missing(&ids.find(|id| self.objects.get(id).is_none())?))
    }
}

fn taint(node: &Object) -> Option<Link> {
    let id = &node.id;
    let mut taints = node["spec"]["taints"].items().iter();
    let key =
        taints.find(|taint| taint["effect"] != "PreferNoSchedule" && taint["key"] != CONTROL_PLANE)?["key"]
            .text();
    Some(id.link(text!("The {id} has the taint {key}, so it takes only pods that tolerate it.")))
}

fn exact_path(ingress: &Object) -> Option<Link> {
    let id = &ingress.id;
    if uses_regex(&ingress.typed()?) {
        return None;
    }
    let mut paths = ingress["spec"]["rules"].items().iter().flat_map(|rule| rule["http"]["paths"].items());
    let path = paths.find(|path| path["pathType"] == "Exact")?["path"].text();
    Some(id.setting(
        "pathType",
        text!("The path {path} of the {id} has the type Exact, so the paths below it do not match."),
    ))
}

fn source_ranges(service: &Object) -> Option<Link> {
    let id = &service.id;
    let ranges = some_of(service["spec"]["loadBalancerSourceRanges"].items().iter().map(Json::text));
    let text = text!("The load balancer of the {id} admits only clients in {ranges}.");
    (!ranges.is_empty()).then(|| id.setting("loadBalancerSourceRanges", text))
}

fn limited(autoscaler: &Object) -> Option<Link> {
    autoscaler
        .is("ScalingLimited")
        .then(|| super::says(&autoscaler.id, autoscaler.condition("ScalingLimited")))
}

fn full_quota(quota: &Object) -> Option<Link> {
    let id = &quota.id;
    let used = quota["status"]["used"].string_map();
    let hard = quota["status"]["hard"].string_map();
    let full =
        some_of(hard.iter().filter(|(name, limit)| used.get(*name) == Some(limit)).map(|(name, _)| name));
    (!full.is_empty()).then(|| id.link(text!("The {id} has nothing left of: {full}.")))
}
