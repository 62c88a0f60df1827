//! Compares the desired and the observed state: the objects in etcd with each other, and with the machines.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::user::workloads;

/// The cluster at one moment.
#[derive(Clone)]
pub struct Snapshot {
    pub objects: Vec<Value>,
    /// Node and name of the pods that have a running container.
    pub running: Vec<(String, String)>,
    /// When the last fault ended, if there were faults.
    pub healed_at: Option<String>,
}

#[derive(Default)]
struct Differences(Vec<String>);

impl Differences {
    fn compare(&mut self, object: &Value, what: &str, observed: impl Into<Value>, desired: impl Into<Value>) {
        let (observed, desired) = (observed.into(), desired.into());
        if observed != desired {
            self.add(object, &format!("{what} is {observed}, not {desired}"));
        }
    }

    /// Compares counters of the status, where 0 may be left out.
    fn compare_status(&mut self, object: &Value, fields: &[&str], desired: u64) {
        for field in fields {
            self.compare(object, field, object["status"][field].as_u64().unwrap_or(0), desired);
        }
    }

    fn add(&mut self, object: &Value, text: &str) {
        self.0.push(format!("{} {}: {text}", kind(object), name(object)));
    }
}

impl Snapshot {
    /// Returns everything that keeps the cluster from being converged.
    pub fn differences(&self) -> Vec<String> {
        let mut found = Differences::default();
        for wanted in workloads() {
            if !self.all(&wanted.kind).any(|object| name(object) == wanted.metadata.name) {
                found.add(&wanted.to_value(), "does not exist");
            }
        }
        for object in &self.objects {
            self.check_owners(object, &mut found);
            match kind(object) {
                "Deployment" | "StatefulSet" | "DaemonSet" => self.check_replicas(object, &mut found),
                "Job" | "CronJob" => self.check_job(object, &mut found),
                "Endpoints" | "Service" | "PodDisruptionBudget" if name(object) == "web" => {
                    self.check_ready_pods(object, &mut found);
                }
                "PersistentVolume" | "PersistentVolumeClaim" => self.check_volume(object, &mut found),
                "Node" => self.check_node(object, &mut found),
                _ => {}
            }
        }
        found.0
    }

    /// Returns the pods that keep a StatefulSet in foreground deletion forever, as they do upstream: the set waits for
    /// its claim, the claim waits for the pod, and a terminating set adopts no pod. This happens if a foreground deletion
    /// replaces an orphaning one that a fault has interrupted.
    pub fn blocking_orphans(&self) -> Vec<&str> {
        let waits = |set: &&Value| set["metadata"]["finalizers"] == json!(["foregroundDeletion"]);
        let is_awaited = |claim: &Value| {
            let owner = &claim["metadata"]["ownerReferences"][0]["uid"];
            claim["metadata"]["deletionTimestamp"].is_string()
                && self.all("StatefulSet").filter(waits).any(|set| set["metadata"]["uid"] == *owner)
        };
        let orphans = self.all("Pod").filter(|pod| items(&pod["metadata"]["ownerReferences"]).is_empty());
        let blocks = |pod: &&str| self.named("PersistentVolumeClaim", &format!("data-{pod}")).any(is_awaited);
        orphans.map(name).filter(blocks).collect()
    }

    fn check_owners(&self, object: &Value, found: &mut Differences) {
        let owners = items(&object["metadata"]["ownerReferences"]);
        for owner in owners.iter().filter(|owner| !self.has_uid(&owner["uid"])) {
            found.add(object, &format!("its owner {} is gone", text(&owner["name"])));
        }
        let owned = ["Pod", "ReplicaSet", "ControllerRevision", "EndpointSlice"];
        if owners.is_empty() && owned.contains(&kind(object)) && name(object) != "kubernetes" {
            found.add(object, "has no owner");
        }
        if !object["metadata"]["deletionTimestamp"].is_null() {
            found.add(
                object,
                &format!("is terminating, with the finalizers {}", object["metadata"]["finalizers"]),
            );
        }
    }

    fn check_replicas(&self, owner: &Value, found: &mut Differences) {
        let (spec, pods) = (&owner["spec"], self.selected(&owner["spec"]["selector"]["matchLabels"]));
        let nodes = sorted(self.all("Node").map(name));
        let desired = spec["replicas"].as_u64().unwrap_or(nodes.len() as u64);
        found.compare(owner, "the number of pods", pods.len(), desired);
        found.compare_status(
            owner,
            &["observedGeneration"],
            owner["metadata"]["generation"].as_u64().unwrap(),
        );
        if kind(owner) == "DaemonSet" {
            let used = sorted(pods.iter().map(|pod| text(&pod["spec"]["nodeName"])));
            found.compare(owner, "the list of nodes", used, nodes);
            let counters = ["desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable"];
            found.compare_status(owner, &counters, desired);
        } else {
            found.compare_status(owner, &["replicas", "updatedReplicas", "availableReplicas"], desired);
        }
        if kind(owner) == "StatefulSet" {
            let names: Vec<String> =
                (0..desired).map(|ordinal| format!("{}-{ordinal}", name(owner))).collect();
            found.compare(owner, "the list of pods", sorted(pods.iter().copied().map(name)), names.clone());
            let claims = sorted(self.all("PersistentVolumeClaim").map(name));
            // As upstream, a claim stays if its pod did not exist when the set was scaled down.
            for pod in names.iter().filter(|pod| !claims.contains(&format!("data-{pod}").as_str())) {
                found.add(owner, &format!("{pod} has no claim"));
            }
        }
        let image = |spec: &Value| spec["containers"][0]["image"].clone();
        for pod in pods {
            // As upstream, a daemon set keeps an adopted pod whose generation happens to equal its own.
            let (of_pod, of_owner) = (&pod["metadata"], &owner["metadata"]);
            let generation = &of_pod["labels"]["pod-template-generation"];
            let is_mistaken = generation.is_string()
                && *generation == of_owner["annotations"]["deprecated.daemonset.template.generation"]
                && of_pod["creationTimestamp"].as_str() < of_owner["creationTimestamp"].as_str();
            if !is_mistaken {
                found.compare(pod, "the image", image(&pod["spec"]), image(&spec["template"]["spec"]));
            }
            found.compare(pod, "Ready", holds(pod, "Ready"), true);
        }
    }

    fn check_job(&self, job: &Value, found: &mut Differences) {
        if kind(job) == "Job" {
            found.compare(job, "Complete", holds(job, "Complete"), true);
            found.compare_status(job, &["active", "terminating"], 0);
            let is_own =
                |pod: &&Value| pod["metadata"]["ownerReferences"][0]["uid"] == job["metadata"]["uid"];
            for pod in self.all("Pod").filter(is_own) {
                found.compare(
                    pod,
                    "the number of finalizers",
                    items(&pod["metadata"]["finalizers"]).len(),
                    0,
                );
                if !["Succeeded", "Failed"].contains(&text(&pod["status"]["phase"])) {
                    found.add(pod, "has not finished");
                }
            }
        } else if let Some(healed_at) = &self.healed_at {
            if text(&job["status"]["lastSuccessfulTime"]) < healed_at.as_str() {
                found.add(job, "has not succeeded since the faults");
            }
            found.compare(job, "the number of active jobs", items(&job["status"]["active"]).len(), 0);
            let kept = self.all("Job").filter(|own| name(own).starts_with(name(job))).count();
            found.compare(job, "the number of jobs", kept, 1);
        }
    }

    /// Checks an object that follows the ready pods of the deployment.
    fn check_ready_pods(&self, object: &Value, found: &mut Differences) {
        let pods = self.selected(&json!({"app": "web"}));
        let desired = sorted(pods.iter().map(|pod| text(&pod["status"]["podIP"])));
        let addresses = match kind(object) {
            "Endpoints" => {
                let addresses =
                    items(&object["subsets"]).iter().flat_map(|subset| items(&subset["addresses"]));
                sorted(addresses.map(|address| text(&address["ip"])))
            }
            "Service" => {
                found.compare(object, "the number of Endpoints", self.named("Endpoints", "web").count(), 1);
                let is_own =
                    |slice: &&Value| slice["metadata"]["labels"]["kubernetes.io/service-name"] == "web";
                let endpoints =
                    self.all("EndpointSlice").filter(is_own).flat_map(|slice| items(&slice["endpoints"]));
                let ready = endpoints.filter(|endpoint| endpoint["conditions"]["ready"] == true);
                // As upstream, an address may be in two slices.
                let addresses: BTreeSet<&str> =
                    ready.map(|endpoint| text(&endpoint["addresses"][0])).collect();
                addresses.into_iter().collect()
            }
            _ => return found.compare_status(object, &["expectedPods", "currentHealthy"], pods.len() as u64),
        };
        found.compare(object, "the list of addresses", addresses, desired);
    }

    fn check_volume(&self, object: &Value, found: &mut Differences) {
        found.compare(object, "the phase", text(&object["status"]["phase"]), "Bound");
        let is_bound_back = match kind(object) {
            "PersistentVolume" => self.has_uid(&object["spec"]["claimRef"]["uid"]),
            _ => self
                .named("PersistentVolume", text(&object["spec"]["volumeName"]))
                .any(|volume| volume["spec"]["claimRef"]["uid"] == object["metadata"]["uid"]),
        };
        if !is_bound_back {
            found.add(object, "its counterpart is gone");
        }
    }

    fn check_node(&self, node: &Value, found: &mut Differences) {
        found.compare(node, "Ready", holds(node, "Ready"), true);
        found.compare(node, "the list of taints", items(&node["spec"]["taints"]), json!([]));
        let runs_here =
            |pod: &&Value| pod["spec"]["nodeName"] == name(node) && pod["status"]["phase"] == "Running";
        let running = self.running.iter().filter(|(on, _)| on == name(node)).map(|(_, pod)| pod.as_str());
        let desired = sorted(self.all("Pod").filter(runs_here).map(name));
        found.compare(node, "the list of running pods", sorted(running), desired);
    }

    fn all<'a>(&'a self, wanted: &'a str) -> impl Iterator<Item = &'a Value> {
        self.objects.iter().filter(move |object| kind(object) == wanted)
    }

    fn named<'a>(&'a self, kind: &'a str, wanted: &'a str) -> impl Iterator<Item = &'a Value> {
        self.all(kind).filter(move |object| name(object) == wanted)
    }

    fn selected(&self, labels: &Value) -> Vec<&Value> {
        let labels = labels.as_object().unwrap();
        let matches =
            |pod: &&Value| labels.iter().all(|(key, value)| pod["metadata"]["labels"][key] == *value);
        self.all("Pod").filter(matches).collect()
    }

    fn has_uid(&self, uid: &Value) -> bool {
        self.objects.iter().any(|object| object["metadata"]["uid"] == *uid)
    }
}

pub fn kind(object: &Value) -> &str {
    text(&object["kind"])
}

pub fn name(object: &Value) -> &str {
    text(&object["metadata"]["name"])
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

fn holds(object: &Value, condition: &str) -> bool {
    items(&object["status"]["conditions"])
        .iter()
        .any(|own| own["type"] == condition && own["status"] == "True")
}

fn sorted<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut texts: Vec<&str> = texts.collect();
    texts.sort_unstable();
    texts
}
