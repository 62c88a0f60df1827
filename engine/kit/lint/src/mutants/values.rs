//! The mistakes that a student can make in one part of an object.

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::alternatives::alternatives;
use super::{network, permissions};
use crate::demands::{Demands, Leaf, branches, is_default, leaves};
use crate::effect::workloads::{pod_pointer, reference_in};
use crate::effect::{Effect, Part, decoded, is_essential, replaced, title_of, without_defaults};

/// Maximum number of mistakes in one part.
const MISTAKES_MAX: usize = 12;

/// The API server refuses an object without these.
const REQUIRED: [&str; 9] =
    ["accessModes", "apiGroups", "containerPort", "image", "name", "port", "roleRef", "schedule", "verbs"];

/// The API server sets these when a Service gets another type.
const SERVICE_DEFAULTS: [(&str, &str); 2] =
    [("allocateLoadBalancerNodePorts", "true"), ("externalTrafficPolicy", "Cluster")];

/// The fields whose constant a text describes, instead of naming it.
const DESCRIBED: [&str; 5] = ["effect", "fieldPath", "operator", "topologyKey", "whenUnsatisfiable"];

/// A way to get a part wrong.
#[derive(Debug, Clone)]
pub struct Mistake {
    pub what: Text,
    /// The place of the mistake, as a JSON pointer into the part.
    pub pointer: String,
    /// The object with the mistake.
    pub manifest: Value,
    /// Whether the previous mistake has the same number wrong in the other direction.
    pub is_mirror: bool,
}

impl Mistake {
    pub(super) fn of_object(what: Text, manifest: Value) -> Mistake {
        Mistake { what, pointer: String::new(), manifest, is_mirror: false }
    }
}

/// Returns the mistakes, the largest first.
pub fn mistakes(part: &Part<'_>, effect: &Effect, demands: &Demands) -> Vec<Mistake> {
    if is_autoscaled(part, effect) || fits_own_volume(part, effect) || is_unused_target(part) {
        return Vec::new();
    }
    let mut mistakes = Vec::from_iter(omission(part));
    mistakes.extend(copied_value(part, effect, demands));
    mistakes.extend(copied_variables(part, effect, demands));
    mistakes.extend(empty_volume(part, demands));
    mistakes.extend(unshared_volume(part, demands));
    mistakes.extend(swapped_containers(part, demands));
    mistakes.extend(longer_list(part, effect, demands));
    mistakes.extend(shorter_lists(part, demands));
    mistakes.extend(fewer_affinities(part));
    mistakes.extend(mere_preferences(part));
    mistakes.extend(network::mistakes(part, demands));
    mistakes.extend(permissions::mistakes(part, demands));
    for leaf in values_to_change(part, demands) {
        mistakes.extend(other_values(part, &leaf, effect, demands));
    }
    mistakes.truncate(MISTAKES_MAX);
    if part.change.kind() == "Service" && part.key() == "type" {
        mistakes.iter_mut().for_each(|mistake| remove_node_ports(&mut mistake.manifest));
    }
    mistakes
}

/// The API server refuses node ports in a Service of the type ClusterIP.
fn remove_node_ports(service: &mut Value) {
    for port in service.pointer_mut("/spec/ports").and_then(Value::as_array_mut).into_iter().flatten() {
        port.remove("nodePort");
    }
}

/// An autoscaler corrects any number of replicas.
fn is_autoscaled(part: &Part<'_>, effect: &Effect) -> bool {
    let scales = |object: &Value| object["spec"]["scaleTargetRef"]["name"] == part.change.after.name();
    part.key() == "replicas" && effect.after.iter().any(scales)
}

/// If a text gives one size for a volume and its claim, a smaller claim gets the same volume.
fn fits_own_volume(part: &Part<'_>, effect: &Effect) -> bool {
    let has_size = |volume: &Value| volume["spec"]["capacity"]["storage"] == *part.after;
    part.name() == "requests.storage" && effect.changes.iter().any(|change| has_size(&change.after))
}

/// The clients of a headless Service connect to the pods directly, and a Service without a selector has no pods.
fn is_unused_target(part: &Part<'_>) -> bool {
    let spec = &part.change.after["spec"];
    part.key() == "targetPort" && (spec["clusterIP"] == "None" || spec.get("selector").is_none())
}

/// A container's limit is also its default request.
fn is_implied_request(part: &Part<'_>) -> bool {
    let limit = part.change.after.at_pointer(&part.pointer.replace("/requests/", "/limits/"));
    part.parent() == "requests" && limit == part.after
}

fn values_to_change<'a>(part: &Part<'a>, demands: &Demands) -> Vec<Leaf<'a>> {
    let is_asked = demands.ask_for(part);
    let given = if is_asked { demands.values_in(part) } else { Vec::new() };
    let is_described = |leaf: &Leaf<'_>| {
        (DESCRIBED.contains(&leaf.key) && part.key() != "tolerations")
            || (leaf.pointer.ends_with("/path/type") && leaf.value == "Exact")
    };
    let finds_objects = |leaf: &Leaf<'_>| {
        leaf.pointer.contains("/matchLabels/")
            || part.key() == "selector"
            || matches!(leaf.key, "externalName" | "name" | "number" | "targetPort")
    };
    let mut values = leaves(part);
    values.retain(|leaf| part.before.pointer(&leaf.pointer) != Some(leaf.value));
    values.retain(|leaf| {
        given.iter().any(|other| other.pointer == leaf.pointer)
            || (is_asked && is_described(leaf))
            || (is_essential(part) && finds_objects(leaf))
    });
    values
}

pub(super) fn mistake(part: &Part<'_>, what: Text, value: &Value) -> Mistake {
    Mistake::of_object(what, part.replaced_by(value))
}

/// `pointer` leads into the part.
pub(super) fn mistake_at(part: &Part<'_>, pointer: &str, what: Text, value: &Value) -> Mistake {
    Mistake { pointer: pointer.to_owned(), ..mistake(part, what, &replaced(part.after, pointer, value)) }
}

fn omission(part: &Part<'_>) -> Option<Mistake> {
    let (object, name) = (title_of(&part.change.after), part.name());
    if !part.before.is_null() {
        return Some(mistake(part, text!("leaves {name} of {object} as it was"), part.before));
    }
    let is_filled_in = || without_defaults(&part.change.after).pointer(&part.pointer).is_none();
    let is_needed = (REQUIRED.contains(&part.key()) && !part.is_in_map())
        || SERVICE_DEFAULTS.contains(&(part.key(), &plain_text(part.after)))
        || (part.key() == "targetPort" && is_own_port(part))
        || is_filled_in();
    let is_rule =
        part.change.kind().ends_with("Role") && part.parent() == "rules" && part.key() != "resourceNames";
    (!is_needed && !is_rule && !is_default(part) && !is_implied_request(part) && *part.after != json!({}))
        .then(|| mistake(part, text!("{object} has no {name}"), &Value::Null))
}

/// A Service's port is also its default target.
fn is_own_port(target: &Part<'_>) -> bool {
    target.change.after.at_pointer(&target.pointer.replace("/targetPort", "/port")) == target.after
}

fn copied_value(part: &Part<'_>, effect: &Effect, demands: &Demands) -> Option<Mistake> {
    let source =
        reference_in(&part.change.after, part.after).filter(|source| demands.mention(source.name))?;
    let variable = json!({"name": part.after["name"], "value": part.value_of_variable(effect)?});
    let what = text!(
        "{object} has the value of {name} written out, instead of taking it from {source}",
        object = title_of(&part.change.after),
        name = part.after["name"].text(),
        source = format!("{} {}", source.kind, source.name)
    );
    Some(mistake(part, what, &variable))
}

/// All variables of an `envFrom` are written out.
fn copied_variables(part: &Part<'_>, effect: &Effect, demands: &Demands) -> Option<Mistake> {
    let object = &part.change.after;
    if part.key() != "envFrom" {
        return None;
    }
    let (container, inner) = part.container()?;
    let source = reference_in(object, part.after).filter(|source| demands.mention(source.name))?;
    let mut variables = container["env"].items().to_vec();
    for (key, value) in effect.find(source.kind, object.namespace(), source.name)?["data"].entries() {
        let value = if source.kind == "Secret" { decoded(value.text())? } else { value.text().to_owned() };
        variables.push(json!({"name": format!("{}{key}", part.after["prefix"].text()), "value": value}));
    }
    let what = text!(
        "{object} has the value of {name} written out, instead of taking it from {source}",
        object = title_of(object),
        name = variables.last()?["name"].text(),
        source = format!("{} {}", source.kind, source.name)
    );
    let env = format!("{}/env", part.pointer.strip_suffix(inner)?);
    Some(Mistake::of_object(what, replaced(&part.replaced_by(&Value::Null), &env, &variables.into())))
}

/// The container has the right path, but nothing is behind it.
fn empty_volume(part: &Part<'_>, demands: &Demands) -> Option<Mistake> {
    let (object, name) = (&part.change.after, part.after.get("mountPath").and(part.after.get("name"))?);
    let source = reference_in(object, part.after).filter(|source| demands.mention(source.name))?;
    let volumes = format!("{}/spec/volumes", pod_pointer(object)?);
    let index = object.at_pointer(&volumes).items().iter().position(|volume| volume["name"] == *name)?;
    let what = text!(
        "{object} mounts an emptyDir instead of {source}",
        object = title_of(object),
        source = format!("{} {}", source.kind, source.name)
    );
    let manifest = replaced(object, &format!("{volumes}/{index}"), &json!({"name": name, "emptyDir": {}}));
    Some(Mistake::of_object(what, manifest))
}

/// Each container gets a volume of its own.
fn unshared_volume(part: &Part<'_>, demands: &Demands) -> Option<Mistake> {
    let object = &part.change.after;
    let path = part.after["mountPath"].text();
    if !part.is_shared_mount() || !demands.mention(path) || reference_in(object, part.after).is_some() {
        return None;
    }
    let mut manifest = part.replaced_by(&replaced(part.after, "/name", &json!("unshared")));
    let volumes = manifest.pointer_mut(&format!("{}/spec/volumes", pod_pointer(object)?))?;
    volumes.as_array_mut()?.push(json!({"name": "unshared", "emptyDir": {}}));
    let what = text!("{object} has no shared volume at {path}", object = title_of(object));
    Some(Mistake::of_object(what, manifest))
}

fn swapped_containers(part: &Part<'_>, demands: &Demands) -> Option<Mistake> {
    let second = part.pointer.strip_suffix("/containers/0/name")?.to_owned() + "/containers/1/name";
    let one = part.after;
    let other = part.change.after.pointer(&second)?;
    let what = text!(
        "{object} has the names {one} and {other} the wrong way round",
        object = title_of(&part.change.after),
        one = one.text(),
        other = other.text()
    );
    let manifest = replaced(&part.replaced_by(other), &second, one);
    demands.mention(other.text()).then(|| Mistake::of_object(what, manifest))
}

/// A pattern accepts more items in a list, unless it says `$exactly`.
fn longer_list(part: &Part<'_>, effect: &Effect, demands: &Demands) -> Option<Mistake> {
    let (leaf, surplus) = demands.values_in(part).into_iter().find_map(|leaf| match leaf.key {
        "values" => other_label_value(part, &leaf, effect).map(|surplus| (leaf, surplus)),
        "add" if demands.restrict() => Some((leaf, "SYS_CHROOT")),
        _ => None,
    })?;
    let (list, _) = leaf.pointer.rsplit_once('/')?;
    let longer = part.after.at_pointer(list).items().iter().cloned().chain([surplus.into()]).collect();
    let what = text!(
        "{object} also has {surplus} in its {name}",
        object = title_of(&part.change.after),
        name = path(part, list)
    );
    Some(mistake_at(part, list, what, &longer))
}

/// For a value in an expression of a selector, one that makes it select another object.
fn other_label_value<'a>(part: &Part<'_>, leaf: &Leaf<'_>, effect: &'a Effect) -> Option<&'a str> {
    let expression = part.after.at_pointer(leaf.pointer.rsplit_once("/values/")?.0);
    let mut values =
        effect.after.iter().filter_map(|object| object["metadata"]["labels"].get(expression["key"].text()));
    values.find(|value| !expression["values"].items().contains(value))?.as_str()
}

/// Leaves out each item of a list, such as one of two metrics, if the text gives a value that only this item has. The rules of a
/// policy or an Ingress all count.
fn shorter_lists(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    let given = demands.values_in(part);
    let is_list = |branch: &Leaf<'_>| branch.value.items().len() > 1 && branch.value[0].is_object();
    let mut mistakes = Vec::new();
    for list in branches(part).into_iter().filter(is_list) {
        for index in 0..list.value.items().len() {
            let pointer = format!("{}/{index}", list.pointer);
            let (inside, outside): (Vec<&Leaf<'_>>, Vec<_>) =
                given.iter().partition(|leaf| leaf.pointer.starts_with(&format!("{pointer}/")));
            let is_unique = |leaf: &&Leaf<'_>| outside.iter().all(|other| other.value != leaf.value);
            let is_rule = is_essential(part) && list.key != "ports";
            let item = inside.into_iter().find(is_unique).map(|leaf| plain_text(leaf.value));
            let Some(item) = item.or_else(|| is_rule.then(|| format!("[{index}]"))) else { continue };
            let what = text!(
                "{object} lacks {item} in its {name}",
                object = title_of(&part.change.after),
                name = path(part, &list.pointer)
            );
            mistakes.push(mistake_at(part, &pointer, what, &Value::Null));
        }
    }
    mistakes
}

/// Leaves out the affinity to nodes, or that to pods, if there are both.
fn fewer_affinities(part: &Part<'_>) -> Vec<Mistake> {
    let kinds = part.after.entries();
    if part.key() != "affinity" || kinds.len() < 2 {
        return Vec::new();
    }
    let without = |(name, _): (&str, &Value)| {
        let what = text!("{object} has no {name}", object = title_of(&part.change.after));
        mistake_at(part, &format!("/{name}"), what, &Value::Null)
    };
    kinds.into_iter().map(without).collect()
}

/// An affinity is only preferred, instead of required.
fn mere_preferences(part: &Part<'_>) -> Vec<Mistake> {
    let weakened = |(name, affinity): (&str, &Value)| {
        let required = affinity.get("requiredDuringSchedulingIgnoredDuringExecution")?;
        let (field, terms) = match required.get("nodeSelectorTerms") {
            Some(terms) => ("preference", terms),
            None => ("podAffinityTerm", required),
        };
        let weighted = Value::from_iter(terms.items().iter().map(|term| json!({"weight": 100, field: term})));
        let preferred = json!({"preferredDuringSchedulingIgnoredDuringExecution": weighted});
        let what = text!("{object} only prefers its {name}", object = title_of(&part.change.after));
        Some(mistake_at(part, &format!("/{name}"), what, &preferred))
    };
    let kinds = if part.key() == "affinity" { part.after.entries() } else { Vec::new() };
    kinds.into_iter().filter_map(weakened).collect()
}

fn other_values(part: &Part<'_>, leaf: &Leaf<'_>, effect: &Effect, demands: &Demands) -> Vec<Mistake> {
    let with_value = |(index, other): (usize, &Value)| {
        let object = title_of(&part.change.after);
        let name = path(part, &leaf.pointer);
        let what = match other {
            Value::Null => text!("{object} has no {name}"),
            _ if part.is_encoded() => text!("{object} has {other} as its {name}", other = "other"),
            _ => text!("{object} has {other} as its {name}", other = plain_text(other)),
        };
        Mistake { is_mirror: index > 0, ..mistake_at(part, &leaf.pointer, what, other) }
    };
    alternatives(part, leaf, effect, demands).iter().enumerate().map(with_value).collect()
}

/// The mistake in a part that has to stay as it is.
pub(super) fn weakening(part: &Part<'_>, effect: &Effect, demands: &Demands) -> Option<Mistake> {
    omission(part).or_else(|| other_values(part, leaves(part).first()?, effect, demands).into_iter().next())
}

pub(super) fn path(part: &Part<'_>, pointer: &str) -> String {
    let fields = pointer.split('/').filter(|field| !field.is_empty() && field.parse::<usize>().is_err());
    fields.fold(part.name(), |path, field| format!("{path}.{}", field.replace("~1", "/")))
}
