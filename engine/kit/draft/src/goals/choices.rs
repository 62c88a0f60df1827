//! Tells what the author has set on purpose from what any solution may do in its own way.
//!
//! A text can say a thing in more ways than labkit can read. So a check demands all that is not known to be free, and the
//! page lists what labkit has not found in the text.

use labkit_api::json::Json;
use labkit_lint::demands::{
    Bound, Demands, Leaf, is_command, is_constant, is_default, is_local_name, leaves, places_of_word,
    script_of,
};
use labkit_lint::effect::workloads::{containers, pod_pointer};
use labkit_lint::effect::{Change, Effect, Part, replaced, without_defaults, written};
use labkit_lint::is_essential;
use labkit_notation::template::plain_text;
use serde_json::Value;

/// The fields that most manifests have for their own reasons. They count only as far as the text gives them.
const BOILERPLATE: [&str; 17] = [
    "dnsPolicy",
    "env",
    "envFrom",
    "hostPath",
    "image",
    "imagePullPolicy",
    "ingressClassName",
    "livenessProbe",
    "name",
    "policyTypes",
    "readinessProbe",
    "restartPolicy",
    "startupProbe",
    "stdin",
    "tty",
    "volumeMounts",
    "volumes",
];

/// The fields whose values Kubernetes defines, although they do not look like its constants.
const VOCABULARY: [&str; 3] = ["fieldPath", "resource", "topologyKey"];

/// Words that leave a value to the student.
const FREEDOM: [&str; 5] = ["any", "choose", "choice", "임의", "원하는"];

/// Words that ask for an earlier revision.
const ROLLBACK: [&str; 6] = ["rollback", "roll back", "revert", "undo", "revision", "롤백"];

#[derive(Clone, Copy)]
pub(super) struct Choices<'a> {
    pub effect: &'a Effect,
    pub demands: &'a Demands,
}

impl Choices<'_> {
    pub fn is_required(&self, part: &Part<'_>) -> bool {
        self.demands.ask_for(part) || is_essential(part) || self.is_deliberate(part)
    }

    /// Without a text, [`Demands::ask_for`] already covers these.
    fn is_deliberate(&self, part: &Part<'_>) -> bool {
        let mention = |words: &[&str]| words.iter().any(|word| self.demands.mention(word));
        match part.key() {
            _ if !self.demands.has_text() => false,
            _ if is_command(part) => !self.words_of_command(part).is_empty(),
            key if is_amount(part) => {
                mention(&[key, part.parent(), part.parent().trim_end_matches('s'), "resources"])
            }
            "image" => self.is_rollback(part) || is_one_of_several(part),
            _ if self.has_quoted_content(part) => true,
            "env" => self.demands.mention(part.after["name"].text()),
            _ => !is_boilerplate(part) && !is_default(part),
        }
    }

    /// Whether the text has the content of a file, but perhaps not its key.
    fn has_quoted_content(&self, part: &Part<'_>) -> bool {
        let content = part.after.text().trim();
        part.parent() == "data" && content.contains([' ', '=']) && self.demands.mention(content)
    }

    /// Whether the part is an image of an earlier revision, which the student has to find.
    pub fn is_rollback(&self, part: &Part<'_>) -> bool {
        part.key() == "image"
            && !part.change.is_creation()
            && self.demands.has_text()
            && ROLLBACK.iter().any(|words| self.demands.mention(words))
            && self.is_in_cluster(part.after)
    }

    /// The values that a check demands.
    pub fn values<'a>(&self, part: &Part<'a>) -> Vec<Leaf<'a>> {
        let given = self.demands.values_in(part);
        let mut values = leaves(part);
        values.retain(|leaf| has(&given, leaf) || !self.is_free(part, leaf));
        values
    }

    fn is_free(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
        let is_unchanged = part.before.pointer(&leaf.pointer) == Some(leaf.value);
        let is_filled_in = || {
            without_defaults(&part.change.after).pointer(&(part.pointer.clone() + &leaf.pointer)).is_none()
        };
        let is_link =
            |change: &Change| change.after.name() == leaf.value.text() && self.has_free_name(&change.after);
        let is_boilerplate_value = match part.key() {
            "env" => leaf.key != "value" && leaf.pointer != "/name" && !VOCABULARY.contains(&leaf.key),
            "image" => !self.is_rollback(part) && !is_one_of_several(part),
            key if is_amount(part) => !self.demands.mention(key),
            _ => (is_boilerplate(part) && !self.has_quoted_content(part)) || is_command(part),
        };
        is_boilerplate_value
            || is_local_name(part, leaf)
            || is_unchanged
            || self.demands.mention_near(leaf.key, &FREEDOM)
            || self.effect.changes.iter().any(is_link)
            || is_filled_in()
    }

    /// The values that a student can learn only from the page.
    pub fn unsaid<'a>(&self, part: &Part<'a>, values: &[Leaf<'a>]) -> Vec<Leaf<'a>> {
        let given = self.demands.values_in(part);
        let is_asked = self.demands.ask_for(part);
        let is_known = |leaf: &Leaf<'_>| {
            if leaf.pointer.contains("matchLabels/") && !self.demands.mention(leaf.key) {
                let mut objects = self.effect.before.iter();
                let is_given = |object: &Value| object["metadata"]["labels"][leaf.key] == *leaf.value;
                return leaf.key == "kubernetes.io/metadata.name" || objects.any(is_given);
            }
            let is_link = self.effect.after.iter().any(|object| *leaf.value == object.name());
            has(&given, leaf)
                || self.demands.assign(leaf.key, &plain_text(leaf.value))
                || (is_link && self.demands.mention(leaf.value.text()))
                || (is_asked && is_vocabulary(leaf))
                || (!part.change.is_creation() && self.is_in_cluster(leaf.value))
        };
        values.iter().filter(|leaf| !is_known(leaf)).cloned().collect()
    }

    /// Whether an object had this text as a value before the task, so that a student can look it up.
    fn is_in_cluster(&self, value: &Value) -> bool {
        let quoted = value.to_string();
        let mut objects = self.effect.before.iter().filter(|object| !object.namespace().starts_with("kube-"));
        value.is_string() && objects.any(|object| object["spec"].to_string().contains(&quoted))
    }

    /// Whether any object of its kind will do. Goals for workloads and Services need their names.
    pub fn has_free_name(&self, object: &Value) -> bool {
        let is_new = self.effect.changes.iter().any(|change| change.is_creation() && change.after == *object);
        (is_new || object["kind"] == "Node")
            && !self.demands.mention(object.name())
            && pod_pointer(object).is_none()
            && object["kind"] != "Service"
    }

    /// What a command must contain: all of it if the text gives it, or else the paths, variables and messages that the
    /// text gives, and the Services that it calls.
    pub fn words_of_command(&self, part: &Part<'_>) -> Vec<String> {
        let script = script_of(part.after);
        if self.demands.give_command(part.after) {
            return vec![script];
        }
        // A shell has several ways to put a variable into a message.
        let messages = self.literals_in(&script).into_iter().filter(|literal| literal.contains(' '));
        let fixed = messages.filter_map(|message| message.split('$').next()).map(str::trim);
        let mut words = Vec::from_iter(fixed.filter(|start| !start.is_empty()).map(str::to_owned));
        let is_separator = |letter: char| letter.is_whitespace() || "\"';|&<>()=".contains(letter);
        for word in script.split(is_separator) {
            let address = word.split_once("://").map_or(word, |(_, address)| address);
            let (host, path) = address.split_at(address.find('/').unwrap_or(address.len()));
            let variable = word
                .strip_prefix('$')
                .map(|name| name.trim_matches(|letter: char| !letter.is_alphanumeric()));
            words
                .extend(variable.filter(|name| self.demands.mention(&format!("${name}"))).map(str::to_owned));
            words.extend(self.service_at(host, part.change.after.namespace()));
            words.extend((path.len() > 1 && self.demands.mention(path)).then(|| path.to_owned()));
        }
        words.sort();
        words.dedup();
        words
    }

    /// The values of the text that are in a script or a file, except for those that are a part of another one.
    pub fn literals_in(&self, content: &str) -> Vec<&str> {
        let mut found = self.demands.literals();
        found.retain(|literal| !places_of_word(content, literal).is_empty());
        let is_whole =
            |literal: &&str| found.iter().all(|other| other == literal || !other.contains(literal));
        found.iter().copied().filter(is_whole).collect()
    }

    /// Whether the text accepts a higher number, too. A field such as `minReplicas` is itself the bound.
    pub fn is_lower_bound(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
        let is_size =
            matches!(leaf.key, "replicas" | "storage") || (is_amount(part) && part.parent() == "requests");
        is_size && self.demands.bound_of(leaf.value) == Bound::AtLeast
    }

    /// Whether the text accepts a lower request or limit, too.
    pub fn is_upper_bound(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
        is_amount(part) && self.demands.bound_of(leaf.value) == Bound::AtMost
    }

    /// The shortest name by which a pod in a namespace reaches the Service of a host name.
    fn service_at(&self, host: &str, namespace: &str) -> Option<String> {
        let name = host.split(['.', ':']).next()?;
        let service =
            self.effect.after.iter().find(|object| object["kind"] == "Service" && object.name() == name)?;
        let whole = format!("{name}.{}", service.namespace());
        let needed = if service.namespace() == namespace { name.to_owned() } else { whole };
        host.starts_with(&needed).then_some(needed)
    }
}

/// A new object lacks its default values. This puts back those that the text asks for, such as the period of a probe.
pub(crate) fn restore_stated_defaults(effect: &mut Effect, demands: &Demands) {
    let Effect { changes, after: stored, .. } = effect;
    for change in changes.iter_mut().filter(|change| change.is_creation() && demands.has_text()) {
        let is_it = |object: &&Value| labkit_lint::effect::is_same(object, &change.after);
        let Some(after) = stored.iter().find(is_it).and_then(written) else { continue };
        let whole = Change { after, ..change.clone() };
        for part in whole.parts() {
            // A pod's limit is also its default request.
            if is_amount(&part)
                && part.parent() == "requests"
                && (demands.mention("request") || demands.mention("requests"))
                && !demands.values_in(&part).is_empty()
            {
                let (requests, _) = part.pointer.rsplit_once('/').unwrap_or_default();
                change.after = replaced(&change.after, requests, whole.after.at_pointer(requests));
            }
            for leaf in leaves(&part).iter().filter(|leaf| is_stated(leaf, demands)) {
                change.after = replaced(&change.after, &(part.pointer.clone() + &leaf.pointer), leaf.value);
            }
        }
    }
}

fn is_stated(leaf: &Leaf<'_>, demands: &Demands) -> bool {
    match leaf.value.as_u64() {
        Some(period) if leaf.key == "periodSeconds" => demands.give_number(leaf.key, period),
        _ if leaf.key == "singular" => demands.mention_near(leaf.value.text(), &[leaf.key]),
        _ => demands.name_field(leaf.key) && demands.mention(&plain_text(leaf.value)),
    }
}

fn is_boilerplate(part: &Part<'_>) -> bool {
    BOILERPLATE.contains(&part.key()) || part.is_in_map() || part.parent() == "ports"
}

/// Without its image, nothing might show that a further container is missing.
fn is_one_of_several(part: &Part<'_>) -> bool {
    part.before.is_null() && containers(&part.change.after).count() > 1
}

/// A request or a limit.
fn is_amount(part: &Part<'_>) -> bool {
    matches!(part.parent(), "limits" | "requests") && part.container().is_some()
}

/// Whether each right solution has the same value, as with `true` or `NoSchedule`.
fn is_vocabulary(leaf: &Leaf<'_>) -> bool {
    leaf.value.is_boolean() || is_constant(leaf) || VOCABULARY.contains(&leaf.key)
}

fn has(leaves: &[Leaf<'_>], leaf: &Leaf<'_>) -> bool {
    leaves.iter().any(|other| other.pointer == leaf.pointer)
}
