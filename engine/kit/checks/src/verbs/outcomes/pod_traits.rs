//! What `runs` and `pods` can ask of a pod. Both have these fields.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_cluster::node::ImageName;
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_run::pattern::compare;
use labkit_run::state::Run;
use labkit_run::state::workloads::key_of;
use labkit_run::words::{Words, sentences};
use labkit_run::{Validator, shape_of};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::containers::{forms, shares, source_of};

/// For each kind that a pod can use, the fields that refer to it, each with the field that has the name.
const REFERENCES: [(&str, &[(&str, &str)]); 3] = [
    ("ConfigMap", &[("configMap", "name"), ("configMapRef", "name"), ("configMapKeyRef", "name")]),
    (
        "Secret",
        &[("secret", "secretName"), ("secret", "name"), ("secretRef", "name"), ("secretKeyRef", "name")],
    ),
    ("PersistentVolumeClaim", &[("persistentVolumeClaim", "claimName")]),
];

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
            /// The objects that a container mounts, by path: {/data: pvc/orders}.
            #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
            pub mounts: std::collections::BTreeMap<String, ObjectRef>,
            /// A path at which a container has a volume that another container also mounts.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub shares: Option<String>,
            /// The ConfigMaps and Secrets that variables come from, by variable: {PASSWORD: secret/db}.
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

impl PodTraits<'_> {
    /// Adds the traits to words for pods: `3 pods of nginx on worker1`. A pattern needs the author's title.
    pub fn describe(&self, mut pods: Text, words: Words<'_>) -> Option<Text> {
        if let Some(image) = self.image {
            pods = text!("{pods} of {image}", image = words.written(image));
        }
        if let Some(workload) = self.owned_by {
            pods = text!("{pods} of {workload}", workload = words.selection(workload, false));
        }
        if let Some(object) = self.uses {
            pods = text!("{pods} with {object}", object = words.selection(object, false));
        }
        for (path, object) in self.mounts {
            pods = text!(
                "{pods} with {object} at {path}",
                object = words.selection(object, false),
                path = words.written(path)
            );
        }
        if let Some(path) = self.shares {
            pods = text!("{pods} with a shared volume at {path}", path = words.written(path));
        }
        for (name, object) in self.env_from {
            pods = text!("{pods} with {name} from {object}", object = words.selection(object, false));
        }
        for (name, value) in self.env {
            pods = text!("{pods} with {name}={value}", value = words.written(&plain_text(value)));
        }
        if let Some(node) =
            self.nodes().map(|node| words.written(node)).reduce(|value, next| text!("{value} or {next}"))
        {
            pods = text!("{pods} on {node}");
        }
        (self.container.is_none() && self.fields.is_none()).then_some(pods)
    }

    /// States the first trait that a pod lacks.
    pub fn difference(&self, pod: &Value, run: &Run, words: Words<'_>) -> Option<Text> {
        let owner = || words.object(pod);
        let spec = &pod["spec"];
        if let Some(difference) = self.difference_in_spec(spec, &owner, words) {
            return Some(difference);
        }
        if let Some(workload) = self.owned_by
            && !run.pods(workload).iter().flatten().any(|owned| key_of(owned) == key_of(pod))
        {
            let workload = words.selection(workload, false);
            return Some(text!("{owner} does not belong to {workload}", owner = owner()));
        }
        if self.on.is_some() && !self.nodes().any(|node| spec["nodeName"] == node) {
            return Some(words.fact(&owner(), "spec.nodeName", spec.get("nodeName")));
        }
        let containers = Vec::from_iter(self.containers(spec).flat_map(|container| forms(container, spec)));
        let listed = |containers: Value| json!({"spec": {"containers": containers}});
        let of_container =
            self.container.map(|pattern| compare(&listed(json!([pattern])), &listed(json!(containers))));
        let of_pod = self.fields.map(|pattern| compare(pattern, pod));
        let differences =
            Vec::from_iter(of_container.into_iter().chain(of_pod).flat_map(|(differences, _)| differences));
        if differences.is_empty() {
            return self
                .difference_in_environment(pod, run, words)
                .or_else(|| self.difference_in_sources(pod, run, words));
        }
        Some(words.differences(&owner(), pod, &differences))
    }

    /// A container keeps the values that its ConfigMaps and Secrets had when it started.
    fn difference_in_environment(&self, pod: &Value, run: &Run, words: Words<'_>) -> Option<Text> {
        self.env.iter().find_map(|(name, wanted)| {
            let value_in = |container: &Value| {
                run.machine_of(pod)?.variable(&key_of(pod), container["name"].text(), name)
            };
            let values = Vec::from_iter(self.containers(&pod["spec"]).filter_map(value_in));
            if values.contains(&plain_text(wanted)) {
                return None;
            }
            let owner = words.object(pod);
            Some(match values.first() {
                Some(value) => text!("{name} is {shown} in {owner}", shown = words.quoted(value)),
                None if run.is_running(pod) => text!("{name} is not set in {owner}"),
                None => words.unready(pod),
            })
        })
    }

    fn difference_in_sources(&self, pod: &Value, run: &Run, words: Words<'_>) -> Option<Text> {
        let has_it = |container: &Value, name: &str, object: &ObjectRef| {
            let source = source_of(container, name, |source| keys_of(source, pod, run));
            source.is_some_and(|source| refers_to(source, object))
        };
        let (name, object) = self.env_from.iter().find(|(name, object)| {
            !self.containers(&pod["spec"]).any(|container| has_it(container, name, object))
        })?;
        Some(text!(
            "{owner} does not take {name} from {object}",
            owner = words.object(pod),
            object = words.selection(object, false)
        ))
    }

    /// Like [`PodTraits::difference`], for the traits that a pod template already shows.
    pub fn difference_in_spec(
        &self,
        spec: &Value,
        owner: &dyn Fn() -> Text,
        words: Words<'_>,
    ) -> Option<Text> {
        if self.containers(spec).next().is_none() {
            let images = spec["containers"].items().iter().map(|container| container["image"].text());
            let image = words.found(&Vec::from_iter(images).join(", "));
            return Some(text!("{owner} has the image {image}", owner = owner()));
        }
        let unused = |object| {
            text!("{owner} does not use {object}", owner = owner(), object = words.selection(object, false))
        };
        if let Some(object) = self.uses.filter(|object| !self.is_used(spec, object)) {
            return Some(unused(object));
        }
        if let Some(path) = self.shares
            && !self.containers(spec).any(|container| shares(container, path, spec))
        {
            return Some(text!(
                "{owner} has no shared volume at {path}",
                owner = owner(),
                path = words.written(path)
            ));
        }
        self.mounts.iter().find_map(|(wanted, object)| {
            let paths = self.paths_of(spec, object);
            if paths.contains(&wanted.trim_end_matches('/')) {
                return None;
            }
            let object = words.selection(object, false);
            let mounted = |path: &&str| {
                text!("{owner} mounts {object} at {path}", owner = owner(), path = words.found(path))
            };
            Some(if paths.is_empty() {
                text!("{owner} does not mount {object}", owner = owner())
            } else {
                sentences(paths.iter().map(mounted))
            })
        })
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
        if self.containers(&pod["spec"]).next().is_none() {
            return Some(format!("{prefix}spec.containers[0].image"));
        }
        let of_container = self.container.map(|pattern| json!({"spec": {"containers": [pattern]}}));
        let mut differences =
            of_container.iter().chain(self.fields).flat_map(|pattern| compare(pattern, pod).0);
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
                &REFERENCES.map(|(kind, _)| kind),
            );
        }
        let pod = shape_of(&ObjectRef { kind: "Pod".to_owned(), ..ObjectRef::default() });
        let container =
            pod.field("spec").and_then(|spec| spec.field("containers")).expect("a pod has containers");
        for (field, pattern, shape) in
            [("container", self.container, container), ("fields", self.fields, pod)]
        {
            let Some(pattern) = pattern else { continue };
            let at = format!("{at}/{field}");
            validator.pattern(&at, pattern);
            validator.pattern_fields(&at, pattern, shape);
        }
    }

    pub fn is_empty(&self) -> bool {
        self.image.or(self.on).or(self.shares).is_none()
            && self.container.or(self.fields).is_none()
            && self.uses.or(self.owned_by).is_none()
            && self.mounts.is_empty()
            && self.env.is_empty()
            && self.env_from.is_empty()
    }

    fn nodes(&self) -> impl Iterator<Item = &str> {
        self.on.into_iter().flat_map(|nodes| nodes.split(',')).map(str::trim)
    }

    /// The containers and sidecars with the image.
    fn containers<'a>(&self, spec: &'a Value) -> impl Iterator<Item = &'a Value> {
        let sidecars =
            spec["initContainers"].items().iter().filter(|container| container["restartPolicy"] == "Always");
        let containers = spec["containers"].items().iter().chain(sidecars);
        containers
            .filter(|container| self.image.is_none_or(|image| is_image(image, container["image"].text())))
    }

    fn is_used(&self, spec: &Value, object: &ObjectRef) -> bool {
        let mut pull_secrets = spec["imagePullSecrets"].items().iter();
        self.containers(spec).any(|container| refers_to(container, object))
            || !self.paths_of(spec, object).is_empty()
            || pull_secrets.any(|secret| refers_to(&json!({"secretRef": secret}), object))
    }

    /// The paths at which an object is mounted.
    fn paths_of<'a>(&self, spec: &'a Value, object: &ObjectRef) -> Vec<&'a str> {
        let is_of_object = |mount: &&Value| {
            spec["volumes"]
                .items()
                .iter()
                .any(|volume| volume["name"] == mount["name"] && refers_to(volume, object))
        };
        let mounts = self.containers(spec).flat_map(|container| container["volumeMounts"].items());
        mounts.filter(is_of_object).map(|mount| mount["mountPath"].text().trim_end_matches('/')).collect()
    }
}

/// The keys of the ConfigMap or the Secret in an entry of a pod's `envFrom`.
fn keys_of(source: &Value, pod: &Value, run: &Run) -> Vec<String> {
    let (kind, field) = if source.get("secretRef").is_some() {
        ("Secret", "secretRef")
    } else {
        ("ConfigMap", "configMapRef")
    };
    let of = ObjectRef {
        kind: kind.to_owned(),
        name: Some(source[field]["name"].text().to_owned()),
        namespace: Some(pod.namespace().to_owned()),
        ..ObjectRef::default()
    };
    let found = run.workloads(&of).unwrap_or_default();
    found.iter().flat_map(|found| found.object["data"].entries()).map(|(key, _)| key.to_owned()).collect()
}

fn is_image(wanted: &str, found: &str) -> bool {
    let has_tag = wanted.rsplit('/').next().is_some_and(|name| name.contains([':', '@']));
    let (Ok(wanted), Ok(found)) = (ImageName::parse(wanted), ImageName::parse(found)) else { return false };
    if has_tag { wanted == found } else { wanted.repository == found.repository }
}

/// Whether a part of a pod's spec refers to an object, or to any object of a kind.
fn refers_to(part: &Value, object: &ObjectRef) -> bool {
    let mut fields =
        REFERENCES.iter().filter(|(kind, _)| *kind == object.kind).flat_map(|(_, fields)| *fields);
    let is_wanted = |name: &str| object.name.as_deref().is_none_or(|wanted| wanted == name);
    fields.any(|(reference, name)| part[reference][name].as_str().is_some_and(is_wanted))
        || part.items().iter().any(|item| refers_to(item, object))
        || part.entries().iter().any(|(_, field)| refers_to(field, object))
}
