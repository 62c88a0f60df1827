//! The conditions on a pod that the checks `runs` and `pods` have in common, such as its image, its node and its mounts.
//!
//! A function named `..._fact` checks one condition. It returns what the pod has instead, or `None` if the condition holds.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Container, PodSpec, PodTemplateSpec, Volume};
use labkit_api::json::Json;
use labkit_cluster::client::{Decode, Encode};
use labkit_cluster::node::{ImageName, PodContainer};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_objects::kinds::Pod;
use labkit_objects::{CLAIM, CONFIG_MAP, Reference, SECRET};
use labkit_run::findings::{Datum, Fact, Finding, about, facts_of_differences, listed, unready};
use labkit_run::pattern::{Difference, compare};
use labkit_run::state::Run;
use labkit_run::state::workloads::Workload;
use labkit_run::{Validator, shape_of};
use labkit_text::text;
use serde_json::{Value, json};

use super::containers::{containers_and_sidecars, forms, has_token_at, mounts, shared_paths};

/// In place of a path or of the name of a variable: the student may choose it.
pub const ANY: &str = "*";

/// Adds the fields of [`PodTraits`] to a struct. With `flatten`, serde could not refuse unknown fields.
macro_rules! with_pod_traits {
    ($(#[$attribute:meta])* pub struct $Name:ident { $($fields:tt)* }) => {
        $(#[$attribute])*
        pub struct $Name {
            $($fields)*
            /// The image of one of the pod's containers. Without a tag, any tag counts.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub image: Option<String>,
            /// The workload that controls the pod, so that a pod with only the right labels does not count.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub owned_by: Option<ObjectRef>,
            /// The pod's node. Separate alternatives with commas.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub on: Option<String>,
            /// A ConfigMap, a Secret or a claim that a container uses, for its variables or as a volume.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub uses: Option<ObjectRef>,
            /// The objects that a container mounts, by path: {/data: pvc/orders}. The path "*" stands for any path.
            #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
            pub mounts: std::collections::BTreeMap<String, ObjectRef>,
            /// A path at which a container has a volume that another container also mounts, or "*" for any path.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub shares: Option<String>,
            /// The ConfigMaps and Secrets that variables come from, by variable: {PASSWORD: secret/db}. The name "*" stands for any variable.
            #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
            pub env_from: std::collections::BTreeMap<String, ObjectRef>,
            /// The variables that a running container has: {MODE: fast}. They can differ from those in the spec.
            #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
            #[schemars(extend("additionalProperties" = {"type": ["string", "integer"]}))]
            pub env: std::collections::BTreeMap<String, Value>,
            /// A pattern for a container, with the security settings that it inherits. If `image` is set, it is the container with that image.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            #[schemars(with = "std::collections::BTreeMap<String, Value>")]
            pub container: Option<Value>,
            /// A pattern for the pod.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            #[schemars(with = "std::collections::BTreeMap<String, Value>")]
            pub fields: Option<Value>,
        }

        impl $Name {
            fn traits(&self) -> super::pod_traits::PodTraits<'_> {
                super::pod_traits::PodTraits {
                    image: self.image.as_deref(),
                    owned_by: self.owned_by.as_ref(),
                    on: self.on.as_deref(),
                    uses: self.uses.as_ref(),
                    mounts: &self.mounts,
                    shares: self.shares.as_deref(),
                    env_from: &self.env_from,
                    env: &self.env,
                    container: self.container.as_ref(),
                    fields: self.fields.as_ref(),
                }
            }
        }
    };
}

pub(super) use with_pod_traits;

/// The conditions of one check, borrowed from the fields that [`with_pod_traits`] adds and documents.
#[derive(Debug, Clone, Copy)]
pub(super) struct PodTraits<'a> {
    pub image: Option<&'a str>,
    pub owned_by: Option<&'a ObjectRef>,
    pub on: Option<&'a str>,
    pub uses: Option<&'a ObjectRef>,
    pub mounts: &'a BTreeMap<String, ObjectRef>,
    pub shares: Option<&'a str>,
    pub env_from: &'a BTreeMap<String, ObjectRef>,
    pub env: &'a BTreeMap<String, Value>,
    pub container: Option<&'a Value>,
    pub fields: Option<&'a Value>,
}

/// A pod, with the values that the variables of a check have in its running containers.
pub(super) struct ObservedPod {
    pod: Arc<Pod>,
    variables: BTreeMap<String, Vec<String>>,
    /// False unless the check asks for it.
    pub is_persistent: bool,
}

impl Deref for ObservedPod {
    type Target = Pod;

    fn deref(&self) -> &Pod {
        &self.pod
    }
}

impl PodTraits<'_> {
    /// Reads the pods of a workload. A container keeps the values that its ConfigMaps and Secrets had when it started, so
    /// its variables come from the container itself.
    pub async fn read_pods(&self, workload: &Workload, run: &Run) -> Vec<ObservedPod> {
        let mut pods = Vec::new();
        for pod in &workload.pods {
            let mut variables = BTreeMap::new();
            for name in self.env.keys() {
                variables.insert(name.clone(), self.values_of(name, pod, run).await);
            }
            pods.push(ObservedPod { pod: pod.clone(), variables, is_persistent: false });
        }
        pods
    }

    /// Returns the values of a variable in those of a pod's running containers that have the image.
    async fn values_of(&self, variable: &str, pod: &Pod, run: &Run) -> Vec<String> {
        let Some(node) = &pod.spec().node_name else { return Vec::new() };
        let names: Vec<String> =
            self.containers(pod.spec()).map(|container| container.name.clone()).collect();
        let mut values = Vec::new();
        for name in names {
            let container = PodContainer { pod: pod.id.object_key(), name, node: node.clone() };
            values.extend(run.cluster.variable(&container, variable).await);
        }
        values
    }

    /// States the traits that a pod lacks.
    pub fn difference(&self, pod: &ObservedPod, run: &Run) -> Option<Finding> {
        let mut facts = self.facts_of_spec(pod.spec());
        facts.extend(self.owner_fact(pod, run));
        let node = pod.spec().node_name.as_deref();
        if self.on.is_some() && !self.nodes().any(|wanted| node == Some(wanted)) {
            facts
                .push(Fact::of_field(".spec.nodeName", node.map(Datum::plain)).wanting(listed(self.nodes())));
        }
        // Without the right container, all that is asked of it would differ.
        if !self.lacks_image(pod.spec()) {
            facts.extend(facts_of_differences(&pod.json, &self.differences_from_patterns(pod)));
            facts.extend(
                self.env_from.iter().filter_map(|(name, object)| self.source_fact(pod, name, object, run)),
            );
        }
        if facts.is_empty() && !self.env.is_empty() && !run.is_running(pod) {
            return Some(unready(pod));
        }
        if facts.is_empty() {
            facts.extend(self.env.iter().filter_map(|(name, wanted)| variable_fact(pod, name, wanted)));
        }
        (!facts.is_empty()).then(|| about(&pod.json, facts))
    }

    /// The traits that a pod template already lacks.
    pub fn facts_of_spec(&self, spec: &PodSpec) -> Vec<Fact> {
        if self.lacks_image(spec) {
            return vec![self.image_fact(spec)];
        }
        let mut facts = Vec::new();
        let used = self.referenced_objects(spec);
        if let Some(object) = self.uses
            && !used.iter().any(|reference| refers_to(reference, object))
        {
            let of_kind = used.iter().filter(|reference| reference.kind == object.kind);
            facts.push(
                Fact::new(text!("uses"), listed(of_kind.map(Reference::to_string)))
                    .wanting(Datum::plain(object)),
            );
        }
        if let Some(wanted) = self.shares {
            facts.extend(self.share_fact(spec, wanted));
        }
        facts.extend(self.mounts.iter().filter_map(|(path, object)| self.mount_fact(spec, path, object)));
        facts
    }

    fn share_fact(&self, spec: &PodSpec, wanted: &str) -> Option<Fact> {
        let shared: Vec<&str> =
            self.containers(spec).flat_map(|container| shared_paths(container, spec)).collect();
        // All containers share the token of the service account, which is not the student's work.
        let declared: Vec<&str> = shared.iter().copied().filter(|path| !has_token_at(spec, path)).collect();
        let is_shared =
            if wanted == ANY { !declared.is_empty() } else { shared.contains(&wanted.trim_end_matches('/')) };
        if is_shared {
            return None;
        }
        Some(Fact::new(text!("volume shared at"), listed(declared)).wanting(wanted_path(wanted)))
    }

    fn mount_fact(&self, spec: &PodSpec, wanted: &str, object: &ObjectRef) -> Option<Fact> {
        let path = wanted.trim_end_matches('/');
        let all_mounts: Vec<_> =
            self.containers(spec).flat_map(|container| mounts(container, spec)).collect();
        let mut paths = Vec::new();
        for (mount_path, volume) in &all_mounts {
            if Reference::of_volume(volume).iter().any(|source| refers_to(source, object)) {
                paths.push(*mount_path);
            }
        }
        if paths.contains(&path) || (wanted == ANY && !paths.is_empty()) {
            return None;
        }
        if !paths.is_empty() || wanted == ANY {
            return Some(Fact::new(text!("{object} mounted at"), listed(paths)).wanting(wanted_path(wanted)));
        }
        let mount = all_mounts.iter().find(|(mount_path, _)| *mount_path == path);
        let found = mount.map(|(_, volume)| describe_volume(volume));
        Some(Fact::new(text!("mounted at {path}", path = wanted), found).wanting(Datum::plain(object)))
    }

    fn owner_fact(&self, pod: &Pod, run: &Run) -> Option<Fact> {
        let workload = self.owned_by?;
        if run.pods(workload).iter().flatten().any(|owned| owned.id == pod.id) {
            return None;
        }
        let owners = pod.metadata.owner_references.iter();
        let found = listed(owners.map(|owner| format!("{}/{}", owner.kind.to_lowercase(), owner.name)));
        Some(Fact::new(text!("owner", context = "of a pod"), found).wanting(Datum::plain(workload)))
    }

    /// Compares a pod with the patterns in `container` and `fields`.
    fn differences_from_patterns(&self, pod: &Pod) -> Vec<Difference> {
        let mut differences = Vec::new();
        if let Some(pattern) = self.container {
            let containers =
                self.containers(pod.spec()).map(|container| closest_form(pattern, container, pod.spec()));
            differences = compare_containers(pattern, containers.collect());
        }
        differences.extend(self.fields.iter().flat_map(|pattern| compare(pattern, &pod.json).differences));
        differences
    }

    /// Checks that the variable `name` comes from the object.
    fn source_fact(&self, pod: &Pod, name: &str, object: &ObjectRef, run: &Run) -> Option<Fact> {
        if name == ANY {
            return self.any_source_fact(pod.spec(), object);
        }
        let sources: Vec<Source<'_>> = self
            .containers(pod.spec())
            .filter_map(|container| source_of(container, name, pod, run))
            .collect();
        if sources.iter().any(|source| matches!(source, Source::Object(found) if refers_to(found, object))) {
            return None;
        }
        let found = sources.first().map(|source| match source {
            Source::Object(source) => Datum::plain(source),
            Source::Spec => text!("the pod's own spec").into(),
        });
        Some(Fact::of_field(text!("${name} comes from"), found).wanting(Datum::plain(object)))
    }

    /// Checks that some variable comes from the object.
    fn any_source_fact(&self, spec: &PodSpec, object: &ObjectRef) -> Option<Fact> {
        let sources: Vec<Reference<'_>> = self.containers(spec).flat_map(Reference::of_environment).collect();
        if sources.iter().any(|source| refers_to(source, object)) {
            return None;
        }
        let names: BTreeSet<String> = sources.iter().map(Reference::to_string).collect();
        Some(Fact::new(text!("variables come from"), listed(names)).wanting(Datum::plain(object)))
    }

    /// Writes the objects among a check's fields as a lab file does.
    pub fn write_names(&self, fields: &mut Value) {
        for (field, object) in [("ownedBy", self.owned_by), ("uses", self.uses)] {
            if let Some(object) = object {
                fields[field] = object.to_string().into();
            }
        }
        for (field, objects) in [("mounts", self.mounts), ("envFrom", self.env_from)] {
            for (key, object) in objects {
                fields[field][key] = object.to_string().into();
            }
        }
    }

    /// Returns the path of the first field of a pod's or a workload's manifest that lacks a trait.
    pub fn place_in(&self, manifest: &Value) -> Option<String> {
        let (prefix, pod) = match manifest["kind"].text() {
            "Service" => return Some("spec.selector".to_owned()),
            "Pod" => ("", manifest),
            "CronJob" => {
                ("spec.jobTemplate.spec.template.", &manifest["spec"]["jobTemplate"]["spec"]["template"])
            }
            _ => ("spec.template.", &manifest["spec"]["template"]),
        };
        let spec = PodTemplateSpec::from_value(pod).ok()?.spec?;
        if self.containers(&spec).next().is_none() {
            return Some(format!("{prefix}spec.containers[0].image"));
        }
        let of_container = self.container.map(|pattern| json!({"spec": {"containers": [pattern]}}));
        let mut differences =
            of_container.iter().chain(self.fields).flat_map(|pattern| compare(pattern, pod).differences);
        let path = match differences.next() {
            Some(difference) => difference.path,
            None if !self.env.is_empty() || !self.env_from.is_empty() => "spec.containers[0].env".to_owned(),
            None if !self.mounts.is_empty() || self.shares.is_some() => {
                "spec.containers[0].volumeMounts".to_owned()
            }
            None if self.uses.is_some() => "spec.containers[0]".to_owned(),
            None => return None,
        };
        Some(format!("{prefix}{path}"))
    }

    pub fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(workload) = self.owned_by {
            validator.workload(&format!("{at}/ownedBy"), workload);
        }
        if let Some(Err(error)) = self.image.map(ImageName::parse) {
            validator.report(&format!("{at}/image"), error);
        }
        for node in self.nodes() {
            validator.one_of(&format!("{at}/on"), &text!("node"), node, &validator.node_names());
        }
        let used = self.uses.map(|object| ("uses", object));
        let mounted = self.mounts.values().map(|object| ("mounts", object));
        let sources = self.env_from.values().map(|object| ("envFrom", object));
        for (field, object) in used.into_iter().chain(mounted).chain(sources) {
            validator.one_of(
                &format!("{at}/{field}"),
                &text!("kind"),
                &object.kind,
                &[CONFIG_MAP, SECRET, CLAIM],
            );
        }
        let pod = shape_of(&ObjectRef { kind: "Pod".to_owned(), ..ObjectRef::default() });
        let container =
            pod.field("spec").and_then(|spec| spec.field("containers")).expect("a pod has containers");
        if let Some(pattern) = self.container {
            let at = format!("{at}/container");
            validator.pattern(&at, pattern);
            validator.pattern_fields(&at, pattern, container);
        }
        if let Some(pattern) = self.fields {
            let at = format!("{at}/fields");
            validator.pattern(&at, pattern);
            validator.pattern_fields(&at, pattern, pod);
        }
    }

    fn nodes(&self) -> impl Iterator<Item = &str> {
        self.on.into_iter().flat_map(|nodes| nodes.split(',')).map(str::trim)
    }

    /// The containers and sidecars with the image.
    fn containers<'a>(&self, spec: &'a PodSpec) -> impl Iterator<Item = &'a Container> {
        containers_and_sidecars(spec).filter(|container| self.has_image(container))
    }

    /// A pod without containers, which only a write to etcd can create, still counts if the check names no image.
    fn lacks_image(&self, spec: &PodSpec) -> bool {
        self.image.is_some() && self.containers(spec).next().is_none()
    }

    fn has_image(&self, container: &Container) -> bool {
        self.image
            .is_none_or(|wanted| container.image.as_deref().is_some_and(|found| is_image(wanted, found)))
    }

    /// States the images of a pod in which no container or sidecar has the wanted one.
    fn image_fact(&self, spec: &PodSpec) -> Fact {
        if let Some(init) = spec.init_containers.iter().flatten().find(|init| self.has_image(init)) {
            let label = text!("image {image}", image = init.image.as_deref().unwrap_or_default());
            return Fact::new(label, text!("only in the init container {name}", name = init.name))
                .wanting(text!("in a container or a sidecar"));
        }
        let images: Vec<Value> =
            containers_and_sidecars(spec).map(|container| json!(container.image)).collect();
        let found = if let [only] = &images[..] { only.clone() } else { images.into() };
        Fact::new("image", found).wanting(self.image)
    }

    /// The objects that the containers take their variables, their volumes and their images from.
    fn referenced_objects<'a>(&self, spec: &'a PodSpec) -> Vec<Reference<'a>> {
        let mut used: Vec<Reference<'a>> = Reference::of_pull_secrets(spec).collect();
        for container in self.containers(spec) {
            used.extend(Reference::of_environment(container));
            used.extend(mounts(container, spec).flat_map(|(_, volume)| Reference::of_volume(volume)));
        }
        used.dedup_by_key(|reference| (reference.kind, reference.name));
        used
    }
}

/// Without a name, `object` stands for any object of its kind.
fn refers_to(reference: &Reference<'_>, object: &ObjectRef) -> bool {
    reference.kind == object.kind && object.name.as_deref().is_none_or(|name| name == reference.name)
}

fn describe_volume(volume: &Volume) -> Datum {
    match Reference::of_volume(volume).first() {
        Some(source) => Datum::plain(source),
        None => text!("the volume {name}, of another type", name = volume.name).into(),
    }
}

fn wanted_path(path: &str) -> Datum {
    if path == ANY { text!("any path").into() } else { Datum::plain(path) }
}

fn variable_fact(pod: &ObservedPod, name: &str, wanted: &Value) -> Option<Fact> {
    let values = pod.variables.get(name).map_or(&[][..], Vec::as_slice);
    let wanted = plain_text(wanted);
    if values.contains(&wanted) {
        return None;
    }
    Some(
        Fact::of_field(text!("${name} in the container"), values.first().map(String::as_str))
            .wanting(&*wanted),
    )
}

/// Where a variable gets its value from.
enum Source<'a> {
    Spec,
    Object(Reference<'a>),
}

/// Finds where a variable of a container comes from. As for the kubelet, `env` overrides `envFrom`, and the last entry wins.
fn source_of<'a>(container: &'a Container, name: &str, pod: &Pod, run: &Run) -> Option<Source<'a>> {
    if let Some(variable) = container.env.iter().flatten().rfind(|variable| variable.name == name) {
        return Some(Reference::of_variable(variable).map_or(Source::Spec, Source::Object));
    }
    for source in container.env_from.iter().flatten().rev() {
        if let Some(key) = name.strip_prefix(source.prefix.as_deref().unwrap_or(""))
            && let Some(object) = Reference::of_source(source)
            && has_key(object, key, pod, run)
        {
            return Some(Source::Object(object));
        }
    }
    None
}

/// Whether a ConfigMap or a Secret in the pod's namespace has a key. One that cannot be read has none.
fn has_key(object: Reference<'_>, key: &str, pod: &Pod, run: &Run) -> bool {
    let of = ObjectRef {
        kind: object.kind.to_owned(),
        name: Some(object.name.to_owned()),
        namespace: Some(pod.id.namespace.clone()),
        ..ObjectRef::default()
    };
    run.workloads(&of).iter().flatten().any(|found| found.object.json["data"].get(key).is_some())
}

/// Whether `found` is the wanted image. If that has neither a tag nor a digest, only the repository counts.
fn is_image(wanted: &str, found: &str) -> bool {
    let has_tag = wanted.rsplit('/').next().is_some_and(|name| name.contains([':', '@']));
    let (Ok(wanted), Ok(found)) = (ImageName::parse(wanted), ImageName::parse(found)) else { return false };
    if has_tag { wanted == found } else { wanted.repository == found.repository }
}

/// Returns the form of a container that differs least from a pattern, so that a finding lists the container once.
fn closest_form(pattern: &Value, container: &Container, spec: &PodSpec) -> Container {
    let distance = |form: &Container| compare_containers(pattern, vec![form.clone()]).len();
    forms(container, spec).into_iter().min_by_key(distance).expect("a container has two forms")
}

/// Returns no differences if one of the containers matches the pattern.
fn compare_containers(pattern: &Value, containers: Vec<Container>) -> Vec<Difference> {
    let found = PodTemplateSpec { metadata: None, spec: Some(PodSpec { containers, ..PodSpec::default() }) };
    compare(&json!({"spec": {"containers": [pattern]}}), &found.to_value()).differences
}
