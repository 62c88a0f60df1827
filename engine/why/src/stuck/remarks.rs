//! Settings that are valid and work, but that often surprise. labkit cannot know what their author meant, so it mentions them
//! only if nothing is broken, and blames none of them.

use labkit_api::json::Json;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Link, some_of};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) fn note_surprises(&self, object: &Object) {
        let found = match object.id.kind.as_str() {
            "Ingress" => exact_path(object).or_else(|| self.shared_host(object)),
            "Service" => source_ranges(object),
            "Deployment" => self.autoscaler(object),
            "StatefulSet" => self.autoscaler(object).or_else(|| self.governing_service(object)),
            "Pod" => self.claims(object).or_else(|| self.outdated_variables(object)),
            _ => None,
        };
        self.remarks.lock().extend(found);
    }

    fn shared_host(&self, ingress: &Object) -> Option<Link> {
        let hosts = Vec::from_iter(ingress["spec"]["rules"].items().iter().map(|rule| rule["host"].text()));
        self.objects.list("Ingress", "").into_iter().filter(|other| other.id != ingress.id).find_map(
            |other| {
                let rule = other["spec"]["rules"]
                    .items()
                    .iter()
                    .find(|rule| hosts.contains(&rule["host"].text()))?;
                let (id, namespace) = (&other.id, &other.id.namespace);
                let paths = some_of(rule["http"]["paths"].items().iter().map(|path| path["path"].text()));
                Some(id.link(text!(
                    "The {id} in the namespace {namespace} has the same host, and competes for {paths}."
                )))
            },
        )
    }

    fn autoscaler(&self, workload: &Object) -> Option<Link> {
        let (id, autoscalers) =
            (&workload.id, self.objects.list("HorizontalPodAutoscaler", &workload.id.namespace));
        let autoscaler = autoscalers.into_iter().find(|own| {
            let target = &own["spec"]["scaleTargetRef"];
            target["kind"] == id.kind
                && target["name"] == id.name
                && own["spec"]["maxReplicas"] == workload["spec"]["replicas"]
        })?;
        let (replicas, autoscaler) = (workload["spec"]["replicas"].as_i64()?, &autoscaler.id);
        Some(autoscaler.link(text!("The {autoscaler} holds the {id} at its maxReplicas of {replicas}.")))
    }

    fn governing_service(&self, set: &Object) -> Option<Link> {
        let service = self.objects.find("Service", &set.id.namespace, set["spec"]["serviceName"].text())?;
        (service["spec"]["clusterIP"] != "None").then(|| super::names::not_headless(&service.id))
    }

    /// Finds data in a volume that a pod does not see.
    fn claims(&self, pod: &Object) -> Option<Link> {
        let (id, released) = (&self.objects.workload_of(pod).id, self.objects.list("PersistentVolume", ""));
        pod["spec"]["volumes"].items().iter().find_map(|volume| {
            let claim = volume["persistentVolumeClaim"]["claimName"].as_str()?;
            let earlier = released.iter().find(|own| {
                let holder = &own["spec"]["claimRef"];
                own["status"]["phase"] == "Released" && holder["name"] == claim && holder["namespace"] == pod.id.namespace
            });
            if let Some(Object { id, .. }) = earlier {
                return Some(id.link(text!("An earlier claim {claim} had the {id}. Today's claim has another volume, without that data.")));
            }
            let mounts = pod["spec"]["containers"].items().iter().flat_map(|container| container["volumeMounts"].items());
            let folder = mounts.filter(|mount| mount["name"] == volume["name"]).find_map(|mount| mount["subPath"].as_str())?;
            Some(id.setting("subPath", text!("The {id} mounts only the subPath {folder} of its volume {name}.", name = volume["name"].text())))
        })
    }
}

fn exact_path(ingress: &Object) -> Option<Link> {
    let mut paths = ingress["spec"]["rules"].items().iter().flat_map(|rule| rule["http"]["paths"].items());
    let (id, path) = (&ingress.id, paths.find(|path| path["pathType"] == "Exact")?["path"].text());
    Some(id.setting(
        "pathType",
        text!("The path {path} of the {id} has the type Exact, so the paths below it do not match."),
    ))
}

fn source_ranges(service: &Object) -> Option<Link> {
    let (id, ranges) =
        (&service.id, some_of(service["spec"]["loadBalancerSourceRanges"].items().iter().map(Json::text)));
    (!ranges.is_empty()).then(|| {
        id.setting("SourceRanges", text!("The load balancer of the {id} admits only clients in {ranges}."))
    })
}
