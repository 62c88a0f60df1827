//! Reads static pods from the manifests on the machine. Counterpart: `pkg/kubelet/config/file.go`.
//!
//! A changed file takes effect at once. A file without a valid pod keeps its last pod until the next full check, so that
//! an editor may write it in several steps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Pod, PodSpec, Toleration};
use labkit_api::{ObjectKey, merge_keys};
use labkit_client::Decode;
use labkit_gaps::Gap;
use labkit_shell::FileError;
use labkit_sim::{log_error, watch};
use labkit_text::text;
use serde_json::Value;
use tokio::time::Instant;

use super::environment;
use super::sources::of_volume;
use super::times::next_tick;
use crate::machine::{Machine, digest};
use crate::reasons::SourceKind;

/// Directory of the manifests, as kubeadm configures it (`staticPodPath`).
pub(super) const MANIFESTS: &str = "/etc/kubernetes/manifests";
/// Interval of full checks (`fileCheckFrequency`).
const FILE_CHECK_FREQUENCY: Duration = Duration::from_secs(20);
/// Annotations of a static pod. The hash is also the pod's uid.
pub(super) const HASH: &str = "kubernetes.io/config.hash";
const SOURCE: &str = "kubernetes.io/config.source";
const SEEN: &str = "kubernetes.io/config.seen";

/// The manifests of a machine.
pub(super) struct Manifests {
    machine: Machine,
    changes: watch::Receiver<()>,
    began: Instant,
    files: BTreeMap<String, Manifest>,
    /// When to forget the pods of files that are no longer valid.
    full_check: Option<Instant>,
    /// The problems that the last read found. Each is logged when it appears.
    problems: BTreeSet<String>,
}

struct Manifest {
    content: Vec<u8>,
    is_valid: bool,
    /// The last valid pod in the file.
    pod: Option<Arc<Pod>>,
}

impl Manifests {
    pub fn new(machine: &Machine) -> Manifests {
        let (machine, changes) = (machine.clone(), machine.file_changes());
        Manifests {
            machine,
            changes,
            began: Instant::now(),
            files: BTreeMap::new(),
            full_check: None,
            problems: BTreeSet::new(),
        }
    }

    /// Waits until [`Manifests::read`] may return other pods.
    pub async fn changed(&mut self) {
        let full_check = self.full_check;
        tokio::select! {
            biased;
            Ok(()) = self.changes.changed() => {}
            () = tokio::time::sleep_until(full_check.unwrap_or_else(Instant::now)), if full_check.is_some() => {}
        }
    }

    /// Returns the pods of all files. If two files contain the same pod, the last file counts.
    pub fn read(&mut self) -> BTreeMap<ObjectKey, Arc<Pod>> {
        let is_full_check = self.full_check.is_some_and(|at| at <= Instant::now());
        let mut before = std::mem::take(&mut self.files);
        let mut problems = BTreeSet::new();
        for (path, content) in self.machine.entries_of(MANIFESTS) {
            let Ok(content) = content.map_err(|error| problems.insert(unreadable(&path, &error))) else {
                continue;
            };
            let known = before.remove(&path);
            let manifest = match known {
                Some(known) if known.is_valid && known.content == content => known,
                known => match self.parse(&content, &path) {
                    Ok(pod) => Manifest { content, is_valid: true, pod: Some(Arc::new(pod)) },
                    Err(why) => {
                        log_error(|| {
                            format!("\"Could not process manifest file\" err={why:?} path={path:?}")
                        });
                        let pod = known.and_then(|known| known.pod).filter(|_| !is_full_check);
                        Manifest { content, is_valid: false, pod }
                    }
                },
            };
            self.files.insert(path, manifest);
        }
        let has_old_pod = self.files.values().any(|manifest| !manifest.is_valid && manifest.pod.is_some());
        self.full_check = has_old_pod.then(|| next_tick(self.began, FILE_CHECK_FREQUENCY));
        let mut pods = BTreeMap::new();
        let mut gaps = Vec::new();
        for (path, pod) in self.files.iter().filter_map(|(path, own)| Some((path, own.pod.clone()?))) {
            let key = key_of(&pod);
            if let Some((hidden, _)) = pods.insert(key.clone(), (path, pod)) {
                let gap = Gap::Difference(text!(
                    "{hidden} has no effect, because {path} defines the pod {key}, too. A real kubelet also uses the last file by name, but does not log it"
                ));
                problems.insert(gap.clone().message());
                gaps.push((key, gap));
            }
        }
        self.machine.set_manifest_gaps(gaps);
        for problem in problems.difference(&self.problems) {
            log_error(|| problem.clone());
        }
        self.problems = problems;
        pods.into_iter().map(|(key, (_, pod))| (key, pod)).collect()
    }

    fn parse(&self, content: &[u8], path: &str) -> Result<Pod, String> {
        let mut pod = parse(content, path, &self.machine.config().name)?;
        let seen = self.machine.world().clock().now().to_string();
        pod.metadata.annotations.get_or_insert_default().insert(SEEN.to_owned(), seen);
        Ok(pod)
    }
}

/// Returns the log line for a directory or a broken link among the manifests.
fn unreadable(path: &str, error: &FileError) -> String {
    if matches!(error, FileError::IsADirectory) {
        return format!(
            "\"Provided manifest path is a directory, not recursing into manifest path\" path={path:?}"
        );
    }
    let why = format!("stat {path}: {}", error.to_string().to_lowercase());
    format!("\"Could not get metadata\" err={why:?} path={path:?}")
}

pub(super) fn key_of(pod: &Pod) -> ObjectKey {
    let (namespace, name) = (&pod.metadata.namespace, &pod.metadata.name);
    ObjectKey::new(namespace.as_deref().unwrap_or_default(), name.as_deref().unwrap_or_default())
}

/// Parses a manifest and applies the defaults of static pods. Pure. Counterpart: `applyDefaults`.
fn parse(content: &[u8], path: &str, node: &str) -> Result<Pod, String> {
    let mut value: Value = serde_yaml::from_slice(content).map_err(|error| error.to_string())?;
    merge_keys::apply(&mut value)?;
    if value["apiVersion"] != "v1" || value["kind"] != "Pod" {
        return Err("invalid pod: want apiVersion v1 and kind Pod".to_owned());
    }
    let mut pod: Pod = Decode::from_value(&value).map_err(|error| error.to_string())?;
    let name = pod.metadata.name.clone().filter(|name| !name.is_empty());
    let name = name.ok_or("invalid pod: name is needed for the pod")?;
    let spec = pod.spec.as_mut().filter(|spec| !spec.containers.is_empty());
    let spec = spec.ok_or("invalid pod: spec.containers: Required value")?;
    if let Some(resource) = referenced_resource(spec) {
        return Err(format!("static pods may not reference {resource}"));
    }
    spec.node_name = Some(node.to_owned());
    spec.restart_policy.get_or_insert_with(|| "Always".to_owned());
    spec.dns_policy.get_or_insert_with(|| "ClusterFirst".to_owned());
    let tolerated = |toleration: &Toleration| {
        toleration.key.is_none() && toleration.effect.as_deref() == Some("NoExecute")
    };
    let tolerations = spec.tolerations.get_or_insert_default();
    if !tolerations.iter().any(tolerated) {
        let (operator, effect) = (Some("Exists".to_owned()), Some("NoExecute".to_owned()));
        tolerations.push(Toleration { operator, effect, ..Toleration::default() });
    }
    let hash = digest(&format!("{value}host:{node}file:{path}"))[..32].to_owned();
    let metadata = &mut pod.metadata;
    metadata.name = Some(format!("{name}-{}", node.to_lowercase()));
    metadata.namespace = metadata.namespace.take().or_else(|| Some("default".to_owned()));
    let uid = metadata.uid.get_or_insert(hash).clone();
    let annotations = metadata.annotations.get_or_insert_default();
    annotations.insert(HASH.to_owned(), uid);
    annotations.insert(SOURCE.to_owned(), "file".to_owned());
    Ok(pod)
}

/// Returns the first kind of API object that a pod needs. Counterpart: `HasAPIObjectReference`.
fn referenced_resource(spec: &PodSpec) -> Option<&'static str> {
    let volumes = || spec.volumes.iter().flatten();
    let containers = spec.init_containers.iter().flatten().chain(&spec.containers);
    let sources = containers.flat_map(environment::sources).chain(volumes().flat_map(of_volume));
    let kinds: Vec<SourceKind> = sources.map(|(kind, _)| kind).collect();
    let mut projected = volumes().filter_map(|volume| volume.projected.as_ref()?.sources.as_ref()).flatten();
    let has_pull_secret = spec.image_pull_secrets.iter().flatten().any(|secret| !secret.name.is_empty());
    let references = [
        (
            spec.service_account_name.iter().chain(&spec.service_account).any(|name| !name.is_empty()),
            "serviceaccounts",
        ),
        (has_pull_secret || kinds.contains(&SourceKind::Secret), "secrets"),
        (kinds.contains(&SourceKind::ConfigMap), "configmaps"),
        (spec.resource_claims.as_ref().is_some_and(|claims| !claims.is_empty()), "resourceclaims"),
        (volumes().any(|volume| volume.csi.is_some()), "csidrivers (via CSI volumes)"),
        (volumes().any(|volume| volume.persistent_volume_claim.is_some()), "persistentvolumeclaims"),
        (
            volumes().any(|volume| volume.ephemeral.is_some()),
            "persistentvolumeclaims (via ephemeral volumes)",
        ),
        (projected.any(|one| one.service_account_token.is_some()), "serviceaccounts (via projected volumes)"),
    ];
    references.into_iter().find_map(|(is_referenced, resource)| is_referenced.then_some(resource))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_manifest_gets_a_name_and_a_hash() {
        let manifest = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: c, image: nginx}]}}";
        let parsed = |text: &str| parse(text.as_bytes(), "/etc/kubernetes/manifests/web.yaml", "master");
        let pod = parsed(manifest).unwrap();
        assert_eq!(key_of(&pod), ObjectKey::new("default", "web-master"));
        assert_eq!(pod.metadata.annotations.unwrap()[HASH], pod.metadata.uid.clone().unwrap());
        let other = parsed(&manifest.replace("nginx", "redis")).unwrap();
        assert_ne!(pod.metadata.uid, other.metadata.uid);
    }

    #[test]
    fn a_static_pod_may_not_need_the_api() {
        for (field, resource) in [
            ("serviceAccountName: robot", "serviceaccounts"),
            ("imagePullSecrets: [{name: login}]", "secrets"),
            ("volumes: [{name: v, secret: {secretName: s}}]", "secrets"),
            ("initContainers: [{name: i, envFrom: [{configMapRef: {name: menu}}]}]", "configmaps"),
            ("volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]", "persistentvolumeclaims"),
        ] {
            let text = format!(
                "{{apiVersion: v1, kind: Pod, metadata: {{name: a}}, spec: {{containers: [{{name: c}}], {field}}}}}"
            );
            let error = parse(text.as_bytes(), "/x", "master").unwrap_err();
            assert_eq!(error, format!("static pods may not reference {resource}"));
        }
    }

    #[test]
    fn other_texts_are_no_static_pods() {
        let error = |text: &str| parse(text.as_bytes(), "/x", "master").unwrap_err();
        assert_eq!(error(""), "invalid pod: want apiVersion v1 and kind Pod");
        assert_eq!(error("{apiVersion: v1, kind: Pod}"), "invalid pod: name is needed for the pod");
        let empty = "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: []}}";
        assert_eq!(error(empty), "invalid pod: spec.containers: Required value");
    }
}
