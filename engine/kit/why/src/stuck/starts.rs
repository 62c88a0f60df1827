//! What keeps the kubelet from starting a pod or one of its containers.

use labkit_api::duration::human_duration;
use labkit_cluster::node::PullFailure;
use labkit_cluster::node::reasons::{ConfigError, MountError, SetupObstacle, SourceKind, StartObstacle};
use labkit_objects::kinds::{Event, Pod};
use labkit_objects::{Id, OrEmpty};
use labkit_text::{Text, text};

use super::container::Container;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, chain, quote, some_of};

impl Inquiry<'_> {
    /// Explains why the kubelet has not prepared the volumes and the network of a pod.
    pub(super) fn setup_obstacle(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        let node = pod.node();
        let cannot_start =
            |message: &str| id.link(text!("The {id} cannot start: \"{message}\"", message = quote(message)));
        let plugins = || self.plugin_outage(node).unwrap_or_default();
        Some(match self.pod_reasons(pod).setup? {
            SetupObstacle::Mount { volume, error } => {
                self.explain_mount(cannot_start(&error.message(&volume)), pod, &error)
            }
            SetupObstacle::Attachment { volume } => self.explain_attachment(pod, &volume),
            SetupObstacle::Plugins if pod.is("Ready") => return None,
            SetupObstacle::Plugins => chain(
                id.link(text!("The {id} waits for the container runtime or the network plugin of {node}.")),
                plugins(),
            ),
            SetupObstacle::Other(message) => chain(cannot_start(&message), plugins()),
        })
    }

    /// Explains why a volume cannot be mounted. The result begins with `link`, which quotes the error.
    fn explain_mount(&self, link: Link, pod: &Pod, error: &MountError) -> Chain {
        let node = pod.node();
        match error {
            MountError::Files(error) => self.explain_configuration(link, pod, error),
            MountError::HostPath { path, .. } => {
                vec![self.blame_template(link.and_maybe(self.on_other_nodes(pod, path)), pod, &["volumes"])]
            }
            MountError::NoPlugin => vec![self.blame_template(link, pod, &["volumes"])],
            MountError::Unbound(_) => chain(link, self.unusable_claim(pod).unwrap_or_default()),
            MountError::Persistent(name, error) => {
                let id = self.objects.id("PersistentVolume", "", name);
                let (MountError::LocalPath { path } | MountError::HostPath { path, .. }) = &**error else {
                    return self.explain_mount(link, pod, error);
                };
                let text = text!("The {id} is the directory {path}, which the node {node} does not have.");
                vec![link, id.setting("path", text).and_maybe(self.on_other_nodes(pod, path))]
            }
            MountError::Driver { .. } => chain(link, self.plugin_outage(node).unwrap_or_default()),
            MountError::LocalPath { .. } | MountError::Other(_) => vec![link],
        }
    }

    /// Explains a pod that waits for a volume to be attached to its node.
    fn explain_attachment(&self, pod: &Pod, volume: &str) -> Chain {
        let id = &pod.id;
        let node = pod.node();
        let link = id.link(text!("The {id} waits until its volume {volume} is attached to {node}."));
        let failure = self.objects.event(pod, |event| event.reason() == "FailedAttachVolume");
        let link = link.and_maybe(failure.map(quote_event));
        let holder = self.holder_elsewhere(pod).map(|(claim, holder)| {
            let text = text!(
                "The {claim} can be attached to one node at a time, and the {holder} uses it on {node}.",
                node = holder.node(),
                holder = holder.id
            );
            vec![claim.setting("accessModes", text)]
        });
        let cause = holder
            .or_else(|| self.controller_outage("persistentvolume-attach-detach-controller"))
            .or_else(|| self.plugin_outage(node));
        match cause {
            Some(rest) => chain(link, rest),
            None => vec![link.open()],
        }
    }

    /// Explains why the kubelet does not start a container.
    pub(super) fn start_obstacle(&self, container: Container<'_>) -> Option<Chain> {
        let Container { pod, name, spec, .. } = container;
        let id = &pod.id;
        let image = quote(spec.image.or_empty());
        let cannot_start = |message: &str| {
            id.link(text!(
                "The container {name} of the {id} cannot start: \"{message}\"",
                message = quote(message)
            ))
        };
        let of_image = |text| vec![self.blame_template(id.link(text), pod, &["image", "imagePullPolicy"])];
        Some(match self.pod_reasons(pod).waiting.remove(name)? {
            StartObstacle::Pulling { until } => {
                let left =
                    human_duration(until.saturating_sub(self.now()).max(std::time::Duration::from_secs(1)));
                let text = text!("The {id} is starting. The pull of its image {image} ends in {left}.");
                vec![id.link(text).passing()]
            }
            StartObstacle::Pull(failure) => self.failed_pull(container, failure),
            StartObstacle::InvalidImageName => of_image(text!(
                "The {id} cannot pull its image {image}, because that is not a valid name of an image."
            )),
            StartObstacle::ImageAbsent => of_image(text!(
                "The image {image} of the {id} is not on {node}, and the imagePullPolicy Never forbids to pull it.",
                node = pod.node()
            )),
            StartObstacle::Config(error) => {
                self.explain_configuration(cannot_start(&error.to_string()), pod, &error)
            }
            StartObstacle::Hook => {
                let text = text!(
                    "The postStart hook of the container {name} has not ended, and the {id} waits for it."
                );
                vec![self.blame_template(id.link(text), pod, &["postStart"])]
            }
            StartObstacle::Other(message) => {
                vec![self.blame_template(cannot_start(&message), pod, &["containers"])]
            }
        })
    }

    /// Explains an image that cannot be pulled, and names a pull secret that is missing.
    fn failed_pull(&self, container: Container<'_>, failure: PullFailure) -> Chain {
        let pod = container.pod;
        let id = &pod.id;
        let image = quote(container.spec.image.or_empty());
        let text = match failure {
            PullFailure::NotFound => {
                text!("The {id} cannot pull its image {image}, because the registry does not have it.")
            }
            PullFailure::AccessDenied => text!(
                "The {id} cannot pull its image {image}, because the repository does not exist or needs credentials."
            ),
            PullFailure::NotInLab => text!(
                "The {id} cannot pull its image {image}, because this lab has only its own images and common ones."
            ),
        };
        let link = id.link(text);
        let secrets = pod.spec().image_pull_secrets.or_empty().iter();
        let mut secrets = secrets.map(|secret| self.objects.id("Secret", &id.namespace, &secret.name));
        match secrets.find(|secret| self.objects.get(secret).is_none()) {
            Some(secret) if failure == PullFailure::AccessDenied => vec![link, self.missing_object(&secret)],
            _ => vec![self.blame_template(link, pod, &["image"])],
        }
    }

    /// Explains why the kubelet cannot build a container's environment or files. The result begins with `link`, which
    /// quotes the error.
    fn explain_configuration(&self, link: Link, pod: &Pod, error: &ConfigError) -> Chain {
        let source =
            |kind: &SourceKind, name: &str| self.objects.id(&format!("{kind:?}"), &pod.id.namespace, name);
        // The reference may have changed, and not its target.
        let key = self.objects.workload_of(pod).id.key.clone();
        let referrers = ["env", "envFrom", "volumes"]
            .map(|field| Origin::Update { key: key.clone(), field: field.into() });
        match error {
            ConfigError::MissingSource { kind, name } => {
                vec![link, self.missing_object(&source(kind, name)).origins(referrers)]
            }
            ConfigError::MissingKey { kind, name, key, .. }
            | ConfigError::MissingItem { kind, name, key } => {
                vec![link, self.missing_key(&source(kind, name), key).origins(referrers)]
            }
            ConfigError::RootUser { .. } | ConfigError::RootImage { .. } => {
                let link = link
                    .and(text!("runAsNonRoot needs a user other than 0, from runAsUser or from the image."));
                vec![self.blame_template(link, pod, &["securityContext"])]
            }
            ConfigError::Several(errors) => match errors.first() {
                Some(first) => self.explain_configuration(link, pod, first),
                None => vec![link.open()],
            },
            ConfigError::NotSynced { .. } => vec![link.open()],
            ConfigError::Other(_) => vec![self.blame_template(link.open(), pod, &["containers"])],
        }
    }

    fn missing_key(&self, id: &Id, key: &str) -> Link {
        let data = self.objects.get(id).map(|source| source.data()).unwrap_or_default();
        if data.contains_key(key) {
            return id
                .link(text!("The {id} has the key {key} now, and the next attempt will find it."))
                .passing();
        }
        let link = id.setting("data", text!("The {id} has no key {key}."));
        if data.is_empty() {
            return link;
        }
        link.and(text!("Its keys are: {keys}.", keys = some_of(data.keys())))
    }
}

/// Quotes an event.
pub(super) fn quote_event(event: &Event) -> Text {
    text!("An event says: \"{message}\"", message = quote(event.message()))
}
