//! The schema of the built-in kinds: their JSON fields, read from the descriptors of `proto/` at the first use.

use std::sync::{LazyLock, OnceLock};

use labkit_sim::LookupMap;
use prost::Message;
use prost::bytes::Bytes;
use prost_reflect::MessageDescriptor;
use prost_reflect::prost_types::field_descriptor_proto::{Label, Type};

use super::descriptor::{FieldOptions, FieldType, FileSet, MessageName, MessageOptions, MessageType};
use super::json::{INLINE, schema_or};
use super::{DESCRIPTOR_SET, DESCRIPTORS, VERSIONS};
use crate::resource::GroupVersionKind;

const VALID: &str = "`just protos` wrote a valid descriptor set";

/// All messages, by their name without the package.
static STRUCTS: LazyLock<LookupMap<String, Vec<Struct>>> = LazyLock::new(|| {
    let mut structs: LookupMap<String, Vec<Struct>> = LookupMap::default();
    for file in FileSet::decode(Bytes::from_static(DESCRIPTOR_SET)).expect(VALID).files {
        let version = VERSIONS.iter().find(|(group, version)| {
            let first = group.split('.').next().filter(|first| !first.is_empty()).unwrap_or("core");
            file.package.split_once('.') == Some((first, version))
        });
        for encoded in file.messages {
            let short = MessageName::decode(&*encoded).expect(VALID).name;
            let (name, (decoded, fields)) = ([&file.package, ".", &short].concat(), Default::default());
            structs.entry(short).or_default().push(Struct { name, version, encoded, decoded, fields });
        }
    }
    structs
});

/// A message and its JSON fields.
pub(crate) struct Struct {
    name: String,
    version: Option<&'static (&'static str, &'static str)>,
    encoded: Bytes,
    decoded: OnceLock<MessageType>,
    fields: OnceLock<LookupMap<&'static str, Field>>,
}

pub(crate) struct Field {
    pub cardinality: Cardinality,
    pub element: Element,
    /// Go's name of the element's type: `int32`, `string`, `v1.PodSpec`.
    pub go: String,
    /// Whether Go omits the field if it is empty.
    pub is_omitted: bool,
    pub is_pointer: bool,
    pub options: &'static FieldOptions,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Cardinality {
    One,
    List,
    Map,
}

pub(crate) enum Element {
    Struct(&'static Struct),
    Bool,
    Integer,
    Text,
    /// Base64-encoded bytes.
    Bytes,
    Time,
    Quantity,
    TextOrNumber,
    Texts,
    Number,
    /// A JSON schema or an alternative to it, such as a boolean. Upstream decodes this value separately and does not
    /// report unknown fields in it.
    SchemaOr(&'static Struct),
    Any,
}

impl Struct {
    /// Returns the fields of a kind, or `None` if it is not in `proto/`.
    pub fn of_kind(gvk: &GroupVersionKind) -> Option<&'static Struct> {
        let version = (gvk.group.as_str(), gvk.version.as_str());
        let candidates = STRUCTS.get(&gvk.kind)?;
        // These options can have the API version of any deleted object.
        if gvk.kind == "DeleteOptions" {
            return candidates.first().filter(|_| VERSIONS.contains(&version));
        }
        candidates.iter().find(|own| own.version == Some(&version) && own.is_kind())
    }

    /// Returns a message by its full name, such as `meta.v1.ObjectMeta`.
    pub fn named(name: &str) -> &'static Struct {
        STRUCTS[short_name(name)].iter().find(|own| own.name == name).expect("the message is in proto/")
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn short_name(&self) -> &str {
        &self.decoded().name
    }

    /// Whether the message is an API object: it has metadata and is not a template.
    pub fn is_kind(&'static self) -> bool {
        let is_template = matches!(
            self.short_name(),
            "AnyObject"
                | "JobTemplateSpec"
                | "PersistentVolumeClaimTemplate"
                | "PodTemplateSpec"
                | "ResourceClaimTemplateSpec"
        );
        !is_template && self.fields().contains_key("metadata")
    }

    /// Returns the descriptor for the wire format.
    pub fn descriptor(&self) -> MessageDescriptor {
        DESCRIPTORS.get_message_by_name(&self.name).expect("the message is in proto/")
    }

    pub fn options(&self) -> &MessageOptions {
        &self.decoded().options
    }

    /// Returns the fields in the order of their declaration, including those of inlined messages.
    pub fn fields(&'static self) -> &'static LookupMap<&'static str, Field> {
        self.fields.get_or_init(|| {
            let mut fields = LookupMap::default();
            self.collect(&mut fields);
            fields
        })
    }

    fn collect(&'static self, fields: &mut LookupMap<&'static str, Field>) {
        for field in &self.decoded().fields {
            match field.type_name.strip_prefix('.') {
                Some(part) if INLINE.contains(&field.name.as_str()) => Struct::named(part).collect(fields),
                _ => drop(fields.insert(&field.json_name, Field::of(self.decoded(), field))),
            }
        }
    }

    fn decoded(&self) -> &MessageType {
        self.decoded.get_or_init(|| MessageType::decode(&*self.encoded).expect(VALID))
    }
}

fn short_name(full_name: &str) -> &str {
    full_name.rsplit('.').next().unwrap_or_default()
}

impl Field {
    /// Returns the type of the field's object, or of the objects in its list.
    pub fn inner(&self) -> Option<&'static Struct> {
        match self.element {
            Element::Struct(inner) if self.cardinality != Cardinality::Map => Some(inner),
            _ => None,
        }
    }

    fn of(message: &MessageType, field: &'static FieldType) -> Field {
        let entry = message.entries.iter().find(|entry| entry.name == short_name(&field.type_name));
        let (cardinality, kind) = match entry {
            Some(entry) => (Cardinality::Map, &entry.fields[1]),
            None if field.label == Label::Repeated as i32 => (Cardinality::List, field),
            None => (Cardinality::One, field),
        };
        let (options, is_pointer) = (&field.options, field.is_optional);
        let is_struct = cardinality == Cardinality::One && !kind.type_name.is_empty();
        let is_omitted = !is_struct && !is_pointer && !options.always;
        let (element, go) = Element::of(kind);
        let is_named = !options.go_type.is_empty() && cardinality != Cardinality::Map;
        let go = if is_named { options.go_type.clone() } else { go };
        Field { cardinality, element, go, is_omitted, is_pointer, options }
    }
}

impl Element {
    /// Returns the element of this kind, and Go's name of its type.
    fn of(field: &FieldType) -> (Element, String) {
        match Type::try_from(field.kind).expect(VALID) {
            Type::Bool => (Element::Bool, "bool".to_owned()),
            Type::Int32 => (Element::Integer, "int32".to_owned()),
            Type::Int64 => (Element::Integer, "int64".to_owned()),
            Type::Double => (Element::Number, "float64".to_owned()),
            Type::String => (Element::Text, "string".to_owned()),
            Type::Bytes => (Element::Bytes, "[]uint8".to_owned()),
            Type::Message => {
                let name = &field.type_name[1..];
                let go = name.split_once('.').unwrap_or_default().1.to_owned();
                // Messages that are not encoded as a JSON object with their fields.
                let element = match name {
                    "meta.v1.Time" | "meta.v1.MicroTime" => Element::Time,
                    "meta.v1.Quantity" => Element::Quantity,
                    "meta.v1.IntOrString" => Element::TextOrNumber,
                    "authentication.v1.ExtraValue"
                    | "authorization.v1.ExtraValue"
                    | "certificates.v1.ExtraValue" => Element::Texts,
                    "meta.v1.FieldsV1" | "meta.v1.RawExtension" | "apiextensions.v1.JSON" => Element::Any,
                    name if schema_or(name).is_some() => {
                        Element::SchemaOr(Struct::named("apiextensions.v1.JSONSchemaProps"))
                    }
                    name => Element::Struct(Struct::named(name)),
                };
                (element, go)
            }
            other => (Element::Any, format!("{other:?}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_type_of_a_field_decides_whether_it_is_omitted() {
        let of = |message: &str, name: &str| Struct::named(message).fields()[name].is_omitted;
        assert!(of("core.v1.PodSpec", "hostNetwork") && of("core.v1.PodSpec", "nodeSelector"));
        assert!(!of("core.v1.PodSpec", "enableServiceLinks"), "a pointer");
        assert!(!of("core.v1.Container", "name") && !of("core.v1.Container", "resources"));
    }

    #[test]
    fn options_name_known_strategies_and_existing_keys() {
        let messages = STRUCTS.values().flatten().filter(|message| !message.name.starts_with("google."));
        for (name, field) in messages.flat_map(Struct::fields) {
            let FieldOptions { list_type, list_map_keys, patch_strategy, patch_merge_key, .. } =
                &field.options;
            assert!(["", "set"].contains(&list_type.as_str()), "{name}");
            let strategies = ["", "merge", "retainKeys", "merge,retainKeys", "replace"];
            assert!(strategies.contains(&patch_strategy.as_str()), "{name}");
            let keys = list_map_keys.split(',').chain([patch_merge_key.as_str()]);
            for key in keys.filter_map(|key| key.split('=').next()).filter(|key| !key.is_empty()) {
                assert!(field.inner().unwrap().fields().contains_key(key), "{name} has no {key}");
            }
        }
    }
}
