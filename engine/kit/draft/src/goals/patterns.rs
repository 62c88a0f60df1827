//! Writes the values of a part as a pattern that also matches other ways to say the same, and as a sentence.

use labkit_api::json::Json;
use labkit_lint::demands::{DEFAULT_CLASS, Leaf, is_command, own_storage, script_of};
use labkit_lint::effect::{Part, decoded, title_of};
use labkit_notation::template::plain_text;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::choices::Choices;
use super::merge;
use crate::cluster::repository;

/// The lists in which a further item changes the meaning.
const CLOSED_LISTS: [&str; 3] = ["accessModes", "add", "values"];

/// The mappings in which a key can be a number.
const MAPS: [&str; 4] = ["annotations", "data", "labels", "matchLabels"];

/// Maximum length of a value that the page quotes.
const QUOTED_MAX: usize = 100;

impl Choices<'_> {
    /// Returns a pattern for the part, within what `pointer` leads through. Without values, the part only has to be there.
    pub(super) fn pattern_at(&self, pointer: &str, part: &Part<'_>, values: &[Leaf<'_>]) -> Value {
        let words = if is_command(part) { self.words_of_command(part) } else { Vec::new() };
        let mut words = Vec::from_iter(words.iter().map(String::as_str));
        if words.is_empty() && is_command(part) {
            words.extend(values.iter().flat_map(|leaf| self.parts_of_value(part, leaf)));
        }
        if words.is_empty() {
            return at(pointer, self.pattern(part, values));
        }
        // This also searches the arguments.
        at(&pointer.replace("/args", "/command"), containing(&words))
    }

    fn pattern(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Value {
        if part.after.is_null() {
            return json!({"$oneOf": [null]});
        }
        if part.key() == "tolerations" {
            return toleration(part.after);
        }
        let mut pattern = match own_storage(part) {
            Some(source) if part.key() == "volumes" => json!({source: {}}),
            _ if *part.after == json!({}) => json!({}),
            _ if values.is_empty() => json!({"$not": null}),
            _ => Value::Null,
        };
        for leaf in values {
            let list = leaf.pointer.rsplit_once('/').map_or("", |(list, _)| list);
            let items = part.after.at_pointer(list);
            let own = match leaf.key {
                key if CLOSED_LISTS.contains(&key) && items.is_array() => {
                    at(list, json!({"$exactly": items}))
                }
                key if list.ends_with("/matchLabels") && items.entries().len() == 1 => {
                    let expression =
                        json!({"key": key, "operator": "In", "values": {"$exactly": [leaf.value]}});
                    let forms = json!([{"matchLabels": items}, {"matchExpressions": [expression]}]);
                    at(list.trim_end_matches("/matchLabels"), json!({"$oneOf": forms}))
                }
                "port" if self.leaves_protocol_open(part, values) => {
                    json!({"$oneOf": [{"httpGet": {"port": leaf.value}}, {"tcpSocket": {"port": leaf.value}}]})
                }
                "command" if items.is_array() && self.demands.give_command(items) => {
                    let script = script_of(items);
                    let forms = json!([Vec::from_iter(script.split(' ')), ["-c", {"$contains": script}]]);
                    at(list, json!({"$oneOf": forms}))
                }
                "command" if items.is_array() => at(list, json!({"$contains": leaf.value})),
                _ => at(&leaf.pointer, self.value(part, leaf)),
            };
            merge(&mut pattern, &own);
        }
        pattern
    }

    /// Whether the text gives only the port of a probe.
    fn leaves_protocol_open(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> bool {
        part.key().ends_with("Probe")
            && values.iter().all(|leaf| leaf.key != "path")
            && !self.demands.mention_any(&["http", "httpGet", "tcp", "tcpSocket", "grpc"])
    }

    fn value(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> Value {
        let text = leaf.value.text();
        let is_file = part.change.kind() == "ConfigMap" && leaf.key.contains('.');
        let given_parts = self.parts_of_value(part, leaf);
        if leaf.key == "image" && self.image(part) == repository(text) {
            json!({"$contains": repository(text)})
        } else if leaf.key == DEFAULT_CLASS && text != "true" {
            json!({"$not": "true"})
        } else if !given_parts.is_empty() {
            containing(&given_parts)
        } else if self.is_lower_bound(part, leaf) {
            json!({"$atLeast": leaf.value})
        } else if self.is_upper_bound(part, leaf) {
            json!({"$atMost": leaf.value})
        } else if is_file && !text.trim_end().contains('\n') {
            json!({"$oneOf": [text.trim_end(), format!("{}\n", text.trim_end())]})
        } else {
            leaf.value.clone()
        }
    }

    /// What the text gives of a script or a file whose rest is the author's choice.
    pub(super) fn parts_of_value(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> Vec<&str> {
        let has_content = is_command(part) || part.is_in_map() || part.key() == "env";
        let is_demanded = || self.values(part).iter().any(|other| other.pointer == leaf.pointer);
        if has_content && !is_demanded() { self.literals_in(leaf.value.text()) } else { Vec::new() }
    }

    /// The tag counts only if the text gives it.
    pub(super) fn image<'a>(&self, part: &Part<'a>) -> &'a str {
        let image = part.after.text();
        let with_tag = image.rsplit('/').next().unwrap_or(image);
        let tag = with_tag.split_once(':').map(|(_, tag)| tag).filter(|tag| *tag != "latest");
        let has_tag = tag.is_some_and(|tag| self.demands.mention(tag)) || self.is_rollback(part);
        if has_tag { image } else { repository(image) }
    }
}

fn containing(texts: &[&str]) -> Value {
    match texts {
        [only] => json!({"$contains": only}),
        all => json!({"$contains": all}),
    }
}

/// A toleration for any value or any effect also tolerates the taint.
fn toleration(own: &Value) -> Value {
    let mut pattern = json!({"key": own["key"]});
    if let Some(effect) = own.get("effect") {
        pattern["effect"] = json!({"$oneOf": [effect, null]});
    }
    if let Some(seconds) = own.get("tolerationSeconds") {
        pattern["tolerationSeconds"] = seconds.clone();
    }
    if let Some(value) = own.get("value") {
        pattern["$oneOf"] = json!([{"value": value}, {"operator": "Exists"}]);
    }
    pattern
}

/// A pattern with one value at a JSON pointer.
pub(super) fn at(pointer: &str, value: Value) -> Value {
    let keys = Vec::from_iter(pointer.split('/').skip(1));
    let wrap = |inner: Value, (index, key): (usize, &&str)| match key.parse::<u8>() {
        Ok(place) if index == 0 || !MAPS.contains(&keys[index - 1]) => {
            std::iter::repeat_n(Value::Null, place.into()).chain([inner]).collect()
        }
        _ => json!({key.replace("~1", "/").replace("~0", "~"): inner}),
    };
    keys.iter().enumerate().rev().fold(value, wrap)
}

/// States the values of a part, for the page.
pub(super) fn facts(part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Text> {
    let object = title_of(&part.change.after);
    let name = format!("`{}`", if part.parent() == "data" { part.key().to_owned() } else { part.name() });
    if part.after.is_null() {
        return vec![text!("{object} has no {name}")];
    }
    let shown = |leaf: &Leaf<'_>| {
        let value = if part.is_encoded() {
            decoded(leaf.value.text()).unwrap_or_default()
        } else {
            plain_text(leaf.value)
        };
        let is_short = value.len() <= QUOTED_MAX && !value.contains('\n');
        let value = if is_short { value } else { Value::from(value).to_string() };
        let fields =
            leaf.pointer.split('/').filter(|field| !field.is_empty() && field.parse::<usize>().is_err());
        match Vec::from_iter(fields).join(".").replace("~1", "/") {
            path if path.is_empty() => format!("`{value}`"),
            path => format!("`{path}: {value}`"),
        }
    };
    if let ([leaf], "labels") = (values, part.parent()) {
        return vec![text!(
            "{object} has the label {label}",
            label = format!("`{}={}`", leaf.key, plain_text(leaf.value))
        )];
    }
    let values = Vec::from_iter(values.iter().map(shown)).join(", ");
    vec![if values.is_empty() {
        text!("{object} has the required {field}", field = name)
    } else {
        text!("{object} sets {name} to {values}")
    }]
}
