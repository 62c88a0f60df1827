//! Unquoted scalars whose value hides how they were written. `1.20` is the number 1.2, but also a version. `0400` and
//! `no` are 256 and false in YAML 1.1, which kubectl reads, but not in YAML 1.2, which our parsers read. Counterpart:
//! `sigs.k8s.io/yaml`.

use std::collections::BTreeMap;

use labkit_api::{GroupVersionKind, merge_keys, protobuf, yaml_events, yaml_scalar};
use saphyr::Scalar;
use saphyr_parser::{Event, ScalarStyle};
use serde::Serialize;
use serde_json::{Value, json};

/// Maximum length of the name of a field in the Kubernetes API. Longer keys belong to maps.
const FIELD_NAME_MAX: usize = 64;

/// Returns a tree of the same shape for each document. It has the source text of the ambiguous scalars, and null for
/// all others. The text must have been parsed before, because this function does not limit aliases.
pub(super) fn spellings(text: &str) -> Vec<Value> {
    let mut documents = Vec::new();
    let mut anchors = BTreeMap::new();
    let mut open: Vec<OpenCollection> = Vec::new();
    // The text is valid, so there are no errors to skip.
    for (event, _) in yaml_events(text).map_while(Result::ok) {
        let (anchor, node) = match event {
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                let is_mapping = matches!(event, Event::MappingStart(..));
                open.push(OpenCollection { anchor: anchor_id(anchor), is_mapping, nodes: Vec::new() });
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let collection = open.pop().expect("the parser closes what it opened");
                (collection.anchor, collection.into_value())
            }
            Event::Scalar(text, style, anchor, tag) => {
                let is_key = open.last().is_some_and(OpenCollection::expects_key);
                let keeps_text = is_key || (tag.is_none() && is_ambiguous(&text, style));
                let node = if keeps_text { Value::from(text) } else { Value::Null };
                (anchor_id(anchor), node)
            }
            Event::Alias(anchor) => (None, anchors.get(&anchor).cloned().unwrap_or_default()),
            _ => continue,
        };
        if let Some(anchor) = anchor {
            anchors.insert(anchor, node.clone());
        }
        match open.last_mut() {
            Some(parent) => parent.nodes.push(node),
            None => documents.push(node),
        }
    }
    documents
}

/// Converts the parser's id of an anchor, which is 0 for a node without one.
pub(super) fn anchor_id(id: usize) -> Option<usize> {
    (id != 0).then_some(id)
}

/// A mapping or a list whose end the parser has not reached.
struct OpenCollection {
    anchor: Option<usize>,
    is_mapping: bool,
    /// Its items, or its keys and values in turn.
    nodes: Vec<Value>,
}

impl OpenCollection {
    fn into_value(self) -> Value {
        if self.is_mapping { mapping(self.nodes) } else { Value::Array(self.nodes) }
    }

    fn expects_key(&self) -> bool {
        self.is_mapping && self.nodes.len().is_multiple_of(2)
    }
}

/// Whether an unquoted scalar is a number, a boolean or null in YAML 1.1 that is not written in its usual form.
pub(super) fn is_ambiguous(text: &str, style: ScalarStyle) -> bool {
    style == ScalarStyle::Plain
        && yaml_scalar::resolve(text).is_some_and(|value| !is_written_as(&value, text))
}

fn is_written_as(value: &Value, text: &str) -> bool {
    value.to_string().as_str().eq(text)
}

/// Creates a mapping from alternating keys and values.
fn mapping(nodes: Vec<Value>) -> Value {
    let mut nodes = nodes.into_iter();
    let mut fields = serde_json::Map::new();
    while let Some(key) = nodes.next()
        && let Some(value) = nodes.next()
    {
        if let Value::String(key) = key {
            fields.insert(key, value);
        }
    }
    Value::Object(fields)
}

/// The keys that lead to a value. `None` stands for an item of a list.
type Path<'a> = Vec<Option<&'a str>>;

/// Calls `visit` with the path, the value and the source text of each ambiguous scalar.
fn for_each_ambiguous<'a>(
    value: &mut Value,
    spellings: &'a Value,
    path: &mut Path<'a>,
    visit: &mut dyn FnMut(&Path<'a>, &mut Value, &str),
) {
    let mut descend = |key: Option<&'a str>, value: &mut Value, spellings: &'a Value| {
        path.push(key);
        for_each_ambiguous(value, spellings, path, visit);
        path.pop();
    };
    match (value, spellings) {
        (Value::Array(items), Value::Array(spellings)) => {
            for (item, spellings) in items.iter_mut().zip(spellings) {
                descend(None, item, spellings);
            }
        }
        (Value::Object(fields), Value::Object(spellings)) => {
            for (key, spellings) in spellings {
                if let Some(field) = fields.get_mut(key) {
                    descend(Some(key), field, spellings);
                }
            }
        }
        (value, Value::String(text)) => visit(path, value, text),
        _ => {}
    }
}

/// Turns numbers into text if they are not written in their usual form: `1.20` and `007`, but not `1.2` or `7`.
pub fn keep_as_written(value: &mut Value, spellings: &Value) {
    for_each_ambiguous(value, spellings, &mut Vec::new(), &mut |_, value, text| {
        if value.is_number() && !is_written_as(value, text) {
            *value = Value::from(text);
        }
    });
}

/// Gives an object or a list of objects the values that kubectl reads.
pub fn read_manifest_as_kubectl(manifest: &mut Value, spellings: &Value) {
    if let Value::Array(objects) = manifest {
        for (index, object) in objects.iter_mut().enumerate() {
            read_manifest_as_kubectl(object, &spellings[index]);
        }
    } else if manifest["kind"] == "List" && manifest["items"].is_array() {
        read_manifest_as_kubectl(&mut manifest["items"], &spellings["items"]);
    } else {
        read_fields_as_kubectl(kind_of_manifest(manifest), manifest, spellings);
    }
}

/// Gives the fields of an object the values that kubectl reads. `kind` is `None` for a custom resource.
///
/// A value stays as it is if the API server would refuse kubectl's, such as false for the label `debug: off`. Labs and
/// submissions for earlier releases have such values. The types of a custom resource are not known here, but a single
/// letter such as `y` is far more likely to be a string.
pub fn read_fields_as_kubectl(kind: Option<&GroupVersionKind>, fields: &mut Value, spellings: &Value) {
    let mut merged = fields.clone();
    let mut spellings = spellings.clone();
    // With an invalid `<<`, the fields stay as they are written.
    if merge_keys::apply(&mut merged).and_then(|()| merge_keys::apply(&mut spellings)).is_ok() {
        *fields = merged;
    }
    for_each_ambiguous(fields, &spellings, &mut Vec::new(), &mut |path, value, text| {
        let is_custom_letter = kind.is_none() && text.len() == 1;
        if let Some(read) = yaml_scalar::resolve(text)
            && !is_custom_letter
            && has_type_of_field(kind, path, &read)
        {
            *value = read;
        }
    });
}

/// Returns the built-in kind that the fields `kind` and `apiVersion` name. `apiVersion` is optional.
pub fn kind_of_manifest(names: &Value) -> Option<&'static GroupVersionKind> {
    let mut kinds = labkit_kinds::stored::resources().iter().map(|resource| &resource.gvk);
    let version = names["apiVersion"].as_str();
    kinds.find(|gvk| names["kind"] == gvk.kind && version.is_none_or(|version| version == gvk.api_version()))
}

/// Whether the API server can decode an object that has only this value.
fn has_type_of_field(kind: Option<&GroupVersionKind>, path: &Path<'_>, value: &Value) -> bool {
    // All kinds have the same metadata.
    let any_kind = GroupVersionKind::parse("v1", "ConfigMap");
    let kind = match kind {
        Some(kind) => kind,
        None if path.first() == Some(&Some("metadata")) => &any_kind,
        None => return true,
    };
    let mut object = value.clone();
    for key in path.iter().rev() {
        object = match key {
            Some(key) => {
                let name: String = key.chars().take(FIELD_NAME_MAX).collect();
                json!({name: object})
            }
            None => json!([object]),
        };
    }
    protobuf::prune_unknown(kind, &mut object).is_ok()
}

/// Formats a value as YAML that has the same meaning in versions 1.1 and 1.2.
pub fn to_yaml(value: &impl Serialize) -> String {
    let yaml = serde_yaml::to_string(value).expect("the value is plain data");
    // serde_yaml indents the text after these characters, which are line breaks only in YAML 1.1. JSON is also YAML.
    if yaml.contains(['\u{2028}', '\u{2029}']) {
        return serde_json::to_string_pretty(value).expect("the value is plain data") + "\n";
    }
    quote_for_yaml_1_1(&yaml)
}

/// Puts quotes around the plain scalars that are strings only in YAML 1.2, such as `no`.
fn quote_for_yaml_1_1(yaml: &str) -> String {
    let mut lines: Vec<String> = yaml.split_inclusive('\n').map(str::to_owned).collect();
    let events: Vec<_> = yaml_events(yaml).map_while(Result::ok).collect();
    // From the end, so that a quote does not move the positions that are still to come.
    for (event, span) in events.into_iter().rev() {
        if let Event::Scalar(text, ScalarStyle::Plain, ..) = event
            && is_string_only_in_yaml_1_2(&text)
        {
            let line = &mut lines[span.start.line() - 1];
            let offset: usize = line.chars().take(span.start.col()).map(char::len_utf8).sum();
            line.insert(offset + text.len(), '\'');
            line.insert(offset, '\'');
        }
    }
    lines.concat()
}

fn is_string_only_in_yaml_1_2(text: &str) -> bool {
    yaml_scalar::resolve(text).is_some() && matches!(Scalar::parse_from_cow(text.into()), Scalar::String(_))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn written_yaml_quotes_the_strings_that_kubectl_would_convert() {
        let value = json!({"글": "두\n줄\n", "on": ["no", "1_000", "0400", 2.0, false, "none"], "키": "y"});
        let expected =
            "글: |\n  두\n  줄\n'on':\n- 'no'\n- '1_000'\n- '0400'\n- 2.0\n- false\n- none\n키: 'y'\n";
        assert_eq!(to_yaml(&value), expected);
    }
}
