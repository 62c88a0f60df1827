//! A pod on its way from the scheduler to its containers.

use labkit_api::json::Json;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, between, chain, quote};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn pod(&self, pod: &Object) -> Option<Chain> {
        let (id, node) = (&pod.id, pod["spec"]["nodeName"].text());
        match (pod["status"]["phase"].text(), pod["status"]["message"].text()) {
            ("Succeeded", _) => return None,
            ("Failed", message) if !message.is_empty() => {
                let link = id.link(text!("The {id} has failed: \"{message}\"", message = quote(message)));
                let pressure = self.node_named(node).filter(|_| pod["status"]["reason"] == "Evicted");
                return Some(match pressure {
                    None if message.contains("exceeds") => self.in_template(link, pod, "imit"),
                    _ => chain(link, pressure.unwrap_or_default()),
                });
            }
            ("Failed", _) => return self.containers(pod).await,
            _ if node.is_empty() => return Some(self.unscheduled(pod)),
            _ => {}
        }
        if let Some(rest) = self.silent_node(node) {
            let text = text!("The {id} is on {node}, whose kubelet does not look after it.");
            return Some(chain(id.link(text), rest));
        }
        if let Some(chain) = self.sandbox(pod) {
            return Some(chain);
        }
        if let Some(chain) = self.containers(pod).await {
            return Some(chain);
        }
        if !pod.is("Ready") {
            return Some(match pod.condition("Ready") {
                ready if ready["reason"] == "ReadinessGatesNotReady" => {
                    self.in_template(super::says(id, ready), pod, "readinessGates")
                }
                _ => vec![id.link(text!("The {id} is starting. Ask again in a moment.")).open()],
            });
        }
        let rest = self.dependencies(pod, &[]).await?;
        Some(chain(id.link(text!("The {id} is ready, but something that it needs does not work.")), rest))
    }

    /// Explains why the kubelet has not prepared the volumes and the network of a pod.
    fn sandbox(&self, pod: &Object) -> Option<Chain> {
        const REASONS: [&str; 4] =
            ["FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox", "NetworkNotReady"];
        if pod.is("PodReadyToStartContainers") {
            return None;
        }
        let id = &pod.id;
        let message = self.objects.event(pod, |reason, _| REASONS.contains(&reason))?;
        let link = id.link(text!("The {id} cannot start: \"{message}\"", message = quote(message)));
        if let Some(rest) = self.missing_source(pod, message) {
            return Some(chain(link, rest));
        }
        let name = between(message, "volume \"", '"').unwrap_or_default();
        Some(match self.objects.find("PersistentVolume", "", name) {
            Some(volume) if message.contains("does not exist") => {
                let (id, node) = (&volume.id, pod["spec"]["nodeName"].text());
                let path = between(message, "path \"", '"').unwrap_or_default();
                vec![
                    link,
                    id.setting(
                        "path",
                        text!("The {id} is the directory {path}, which the node {node} does not have."),
                    ),
                ]
            }
            _ if message.contains("hostPath") => self.in_template(link, pod, "volumes"),
            _ => chain(link, self.plugins(pod["spec"]["nodeName"].text()).unwrap_or_default()),
        })
    }

    /// Finds the ConfigMap or the Secret that a message of the kubelet misses.
    pub(super) fn missing_source(&self, pod: &Object, message: &str) -> Option<Chain> {
        for (kind, word) in [("ConfigMap", "configmap \""), ("Secret", "secret \"")] {
            let id = |name| self.objects.id(kind, &pod.id.namespace, name);
            if let Some(name) = between(message, word, '"') {
                return Some(vec![self.missing(&id(name))]);
            }
            let Some(source) = between(message, &format!(" in {kind} "), ' ') else { continue };
            let (key, source) =
                (between(message, "find key ", ' ')?, self.objects.get(&id(source.rsplit('/').next()?))?);
            let (id, keys) = (&source.id, crate::answer::some_of(source["data"].string_map().keys()));
            return Some(vec![id.setting("data", text!("The {id} has no key {key}. Its keys are: {keys}."))]);
        }
        let is_key = message.contains("references non-existent");
        is_key.then(|| {
            self.in_template(
                pod.id.link(text!("A volume of the pod names a key that does not exist.")),
                pod,
                "volumes",
            )
        })
    }
}
