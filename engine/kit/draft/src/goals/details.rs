//! Writes one goal for each value that the solution of an assignment states, and one for each group of values. The
//! instructor's decisions can then require or free each of them alone.
//!
//! A draft requires only the references to other objects, the fields that turn on a behavior, and the edits of the starter.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_lint::effect::without_templates;
use labkit_notation::template::{escaped, plain_text};
use labkit_text::{Text, text};
use serde_json::{Map, Value, json};

use super::references::referred;
use super::values::{Path, any_value, exposing_type};
use super::{Goal, GoalKind};
use crate::cluster::repository;
use crate::names::slug;
use crate::objects::{Object, Origin};

/// The fields that only hold others, and that a title leaves out.
const NESTING: [&str; 6] = ["spec", "template", "jobTemplate", "metadata", "containers", "affinity"];

/// Deeper groups of values get no goal of their own, and a title leaves them out.
const GROUP_DEPTH_MAX: usize = 2;

/// Maximum number of details of one object. The definition of a custom resource can have thousands.
const DETAILS_MAX: usize = 60;

/// Maximum number of words that an id takes from the name of a field.
const ID_WORDS_MAX: usize = 5;

/// Maximum length of a value in a title, in characters.
const VALUE_LENGTH_MAX: usize = 40;

const TOKEN_FOLDER: &str = "/var/run/secrets/kubernetes.io/";

/// A field of an object, in all items of its lists.
struct Detail {
    /// Such as `resources.limits.memory`.
    topic: String,
    /// Whether the field only has to be there.
    is_presence: bool,
    /// The patterns, by their JSON pointers.
    parts: BTreeMap<String, Value>,
    /// What a title says about the value.
    shown: Option<String>,
    /// The index of the detail that this one is a part of.
    whole: Option<usize>,
    is_required: bool,
}

/// A place in a manifest.
#[derive(Clone, Copy)]
struct Site<'a, 'p> {
    path: &'p Path<'a>,
    value: &'a Value,
    /// The starter's value, which is null if it has none. `None` inside a new object or field.
    before: Option<&'a Value>,
    whole: Option<usize>,
}

struct Walk<'a> {
    object: &'a Object,
    objects: &'a [Object],
    /// The JSON pointers of the values that other goals cover.
    replaced: &'a [String],
    details: Vec<Detail>,
}

/// Returns the goals for the values that the solution writes into an object.
pub(super) fn of_object(object: &Object, objects: &[Object], replaced: &[String]) -> Vec<Goal> {
    let before = if let Origin::Changed(before) = &object.origin { Some(before) } else { None };
    let mut walk = Walk { object, objects, replaced, details: Vec::new() };
    walk.visit(Site { path: &Path::default(), value: &object.manifest, before, whole: None });
    walk.details.truncate(DETAILS_MAX);
    walk.details.iter().filter_map(|detail| walk.goal(detail)).collect()
}

impl<'a> Walk<'a> {
    fn visit(&mut self, site: Site<'a, '_>) {
        let Site { path, value, before, .. } = site;
        if before == Some(value) || self.replaced.contains(&path.pointer) || self.is_arbitrary(&path.fields) {
            return;
        }
        let is_nesting = path.fields.last().is_none_or(|field| NESTING.contains(field));
        let is_edit = before.is_some_and(|before| before.is_null() || is_atomic(path, value)) && !is_nesting;
        let first = self.details.len();
        let site = Site { before: if is_edit { None } else { before }, ..site };
        match value {
            _ if is_atomic(path, value) => self.visit_value(site),
            Value::Array(items) => self.visit_items(site, items),
            _ => self.visit_fields(site),
        }
        if let Some(detail) = self.details.get_mut(first) {
            let is_own = detail.parts.contains_key(&path.pointer);
            detail.is_required |=
                is_edit || (is_own && decides_behavior(&self.object.kind, &path.fields, value));
        }
    }

    fn visit_fields(&mut self, site: Site<'a, '_>) {
        let whole = self.add_group(site);
        for (name, value) in site.value.entries() {
            let path = &site.path.field(name);
            let before = site.before.map(|before| &before[name]);
            match referred(self.object, &path.fields, site.value, self.objects) {
                Some(other) if before != Some(value) && !self.is_covered(path) => {
                    let index = self.add(path, topic(&path.fields), json!(other.name_in_checks()), whole);
                    self.details[index].shown = Some(other.title());
                    self.details[index].is_required = true;
                }
                _ => self.visit(Site { path, value, before, whole }),
            }
        }
    }

    fn visit_items(&mut self, site: Site<'a, '_>, items: &'a [Value]) {
        let whole = self.add_group(site);
        for (index, value) in items.iter().enumerate() {
            let path = &site.path.item(index);
            let before = site.before.map(|before| earlier_item(before.items(), value, index));
            if site.path.fields.last() != Some(&"env") {
                self.visit(Site { path, value, before, whole });
            } else if before != Some(value) && !self.is_covered(path) {
                let topic = format!("{}.{}", topic(&path.fields), value["name"].text());
                let presence = self.add_presence(path, topic.clone(), json!({"name": value["name"]}), whole);
                let index = self.add(path, topic, without_templates(value), Some(presence));
                self.details[index].shown = shown(&value["value"]);
                self.details[index].is_required = before.is_some();
            }
        }
    }

    fn visit_value(&mut self, Site { path, value, mut whole, .. }: Site<'a, '_>) {
        let topic = topic(&path.fields);
        match path.fields[..] {
            ["data", _] => whole = Some(self.add_presence(path, topic.clone(), any_value(), whole)),
            [.., "image"] if let Some(image) = value.as_str() => {
                let index =
                    self.add_presence(path, topic.clone(), json!({"$contains": repository(image)}), whole);
                self.details[index].shown = Some(repository(image).to_owned());
                whole = Some(index);
            }
            _ => {}
        }
        // Students choose their own passwords.
        if self.object.kind != "Secret" || path.fields[0] != "data" {
            let pattern = exposing_type(&path.fields, value).unwrap_or_else(|| without_templates(value));
            let index = self.add(path, topic, pattern, whole);
            self.details[index].shown = shown(value).take_if(|_| self.details[index].parts.len() == 1);
            // The token of a pod's account is read-only too, so the path has to tell the mounts apart.
            if let [.., "volumeMounts", "readOnly"] = path.fields[..]
                && self.object.kind == "Pod"
            {
                let other = json!({"$not": {"$contains": TOKEN_FOLDER}});
                self.details[index].parts.insert(path.pointer.replace("/readOnly", "/mountPath"), other);
            }
        }
    }

    /// Adds the detail that a new mapping or list is there. Returns the detail that its values are parts of.
    fn add_group(&mut self, Site { path, value, before, whole }: Site<'a, '_>) -> Option<usize> {
        let is_item = path.pointer.rsplit('/').next().is_some_and(|last| last.parse::<usize>().is_ok());
        let is_named = path.fields.last().is_some_and(|field| !NESTING.contains(field));
        if path.fields.last() == Some(&"containers")
            && !is_item
            && value.items().len() > 1
            && before.is_none()
        {
            let count = value.items().len();
            let index =
                self.add_presence(path, "containers".to_owned(), vec![json!({}); count].into(), whole);
            self.details[index].shown = Some(count.to_string());
        }
        let has_covered_part =
            self.replaced.iter().any(|part| part.starts_with(&format!("{}/", path.pointer)))
                && !decides_behavior(&self.object.kind, &path.fields, value);
        if before.is_some()
            || is_item
            || !is_named
            || has_covered_part
            || named(&path.fields).len() > GROUP_DEPTH_MAX
        {
            return whole;
        }
        Some(self.add_presence(path, topic(&path.fields), any_value(), whole))
    }

    fn add(&mut self, path: &Path<'_>, topic: String, pattern: Value, whole: Option<usize>) -> usize {
        self.add_part(path, topic, false, pattern, whole)
    }

    fn add_presence(
        &mut self,
        path: &Path<'_>,
        topic: String,
        pattern: Value,
        whole: Option<usize>,
    ) -> usize {
        self.add_part(path, topic, true, pattern, whole)
    }

    /// Returns the index of the detail.
    fn add_part(
        &mut self,
        path: &Path<'_>,
        topic: String,
        is_presence: bool,
        pattern: Value,
        whole: Option<usize>,
    ) -> usize {
        let known =
            self.details.iter().position(|detail| detail.topic == topic && detail.is_presence == is_presence);
        let index = known.unwrap_or_else(|| {
            let parts = BTreeMap::new();
            self.details.push(Detail { topic, is_presence, parts, shown: None, whole, is_required: false });
            self.details.len() - 1
        });
        self.details[index].parts.insert(path.pointer.clone(), pattern);
        index
    }

    fn is_covered(&self, path: &Path<'_>) -> bool {
        self.replaced.contains(&path.pointer) || self.is_arbitrary(&path.fields)
    }

    /// Whether a value only connects others, and an outcome or the API server tests that.
    fn is_arbitrary(&self, fields: &[&str]) -> bool {
        match fields {
            ["apiVersion" | "kind"] | ["metadata", "namespace"] => true,
            ["metadata", "name"] => !self.object.has_alias,
            ["spec", "selector"] => self.object.pod_spec().is_some(),
            [
                ..,
                "containers" | "initContainers" | "volumes" | "volumeMounts" | "ports" | "metadata",
                "name",
            ] => true,
            _ => false,
        }
    }

    fn goal(&self, detail: &Detail) -> Option<Goal> {
        let pattern = pattern_of_parts(&self.object.stored.json, "", &detail.parts)?;
        let has = json!({"has": {"of": self.object.reference(), "fields": pattern}});
        Some(Goal {
            kind: GoalKind::Fields,
            is_optional: !detail.is_required,
            part_of: detail
                .whole
                .map(|whole| slug(&format!("{}-{}", self.object.id, self.details[whole].aspect()))),
            ..Goal::new(self.object, &detail.aspect(), detail.title(&self.object.title()), has)
        })
    }
}

impl Detail {
    fn aspect(&self) -> String {
        // `requiredDuringSchedulingIgnoredDuringExecution` becomes `required`.
        let short = |field: &str| match slug(field) {
            long if long.matches('-').count() >= ID_WORDS_MAX
                && field.starts_with(char::is_lowercase)
                && !field.contains(['-', '_']) =>
            {
                long.split('-').take(1).collect()
            }
            words => words,
        };
        let words: Vec<String> = self.topic.split('.').map(short).collect();
        format!("{}{}", if self.is_presence { "has-" } else { "" }, words.join("-"))
    }

    fn title(&self, object: &str) -> Text {
        let field = &self.topic;
        match &self.shown {
            Some(value) => text!("{object} has {values}", values = format!("{field}: {value}")),
            None if self.is_presence => text!("{object} has {values}", values = field),
            None => text!("{object} has the required {field}"),
        }
    }
}

fn named<'a>(fields: &[&'a str]) -> Vec<&'a str> {
    fields.iter().copied().filter(|field| !NESTING.contains(field)).collect()
}

fn topic(fields: &[&str]) -> String {
    let mut names = named(fields);
    names.drain(GROUP_DEPTH_MAX.min(names.len().saturating_sub(1))..names.len().saturating_sub(1));
    names.join(".")
}

/// Whether a value has a meaning only as a whole.
fn is_atomic(path: &Path<'_>, value: &Value) -> bool {
    let selects = |field: &&str| field.to_lowercase().ends_with("selector") || *field == "matchExpressions";
    let has_parts = !value.entries().is_empty() || value.items().iter().any(Value::is_object);
    !has_parts || path.fields.last().is_some_and(selects)
}

/// Whether a field turns on a behavior that a running pod does not show, or that no outcome has covered.
fn decides_behavior(kind: &str, fields: &[&str], value: &Value) -> bool {
    match (kind, fields) {
        ("Service", ["spec", "type"]) => *value != "ClusterIP",
        ("Service", ["spec", "clusterIP"]) => *value == "None",
        ("NetworkPolicy", ["spec", _]) | ("Role" | "ClusterRole", ["rules"]) => true,
        (_, [.., "spec", "containers"]) => value.items().len() > 1,
        (
            _,
            [.., "containers", "livenessProbe" | "readinessProbe" | "startupProbe"]
            | [.., "lifecycle" | "affinity", _],
        ) => true,
        (_, [.., "spec", field]) => {
            ["initContainers", "topologySpreadConstraints", "volumeClaimTemplates"].contains(field)
        }
        _ => false,
    }
}

/// Returns the starter's version of an item, or null.
fn earlier_item<'a>(earlier: &'a [Value], item: &Value, index: usize) -> &'a Value {
    let found = match item.get("name") {
        Some(name) => earlier.iter().find(|other| other["name"] == *name),
        None => earlier.iter().find(|other| *other == item).or(earlier.get(index)),
    };
    found.unwrap_or_default()
}

fn shown(value: &Value) -> Option<String> {
    let words: Vec<String> =
        value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter().map(plain_text).collect();
    let text = words.join(" ");
    let is_short = (1..=VALUE_LENGTH_MAX).contains(&text.chars().count()) && !text.contains(['\n', '{']);
    (is_short && !value.is_null()).then_some(text)
}

/// Puts patterns into their places in a value. `parts` has them by their JSON pointers.
fn pattern_of_parts(value: &Value, pointer: &str, parts: &BTreeMap<String, Value>) -> Option<Value> {
    if let Some(part) = parts.get(pointer) {
        return Some(part.clone());
    }
    let inner =
        |key: &str, value: &Value| pattern_of_parts(value, &format!("{pointer}/{}", escaped(key)), parts);
    if let Value::Array(items) = value {
        let items: Vec<Value> =
            items.iter().enumerate().filter_map(|(index, item)| inner(&index.to_string(), item)).collect();
        return (!items.is_empty()).then(|| items.into());
    }
    let fields = value.as_object()?.iter().filter_map(|(key, field)| Some((key.clone(), inner(key, field)?)));
    let fields: Map<String, Value> = fields.collect();
    (!fields.is_empty()).then(|| fields.into())
}
