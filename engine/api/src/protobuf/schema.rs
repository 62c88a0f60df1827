//! The schema of the built-in kinds: their JSON fields, read from the descriptors of `proto/` at the first use.

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock, PoisonError};

use prost::Message;
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};

use super::json::{INLINE, is_pointer, schema_or};
use crate::resource::GroupVersionKind;

/// A kind and its fields.
type KnownKind = (GroupVersionKind, &'static Struct);

/// The JSON fields of a message. They are computed at the first use.
pub(crate) struct Struct {
    pub descriptor: MessageDescriptor,
    fields: OnceLock<BTreeMap<String, Field>>,
}

pub(crate) struct Field {
    pub cardinality: Cardinality,
    pub element: Element,
    /// Go's name of the element's type: `int32`, `string`, `v1.PodSpec`.
    pub go: String,
    /// Whether Go omits the field if it is empty.
    pub is_omitted: bool,
    pub is_pointer: bool,
    pub options: FieldOptions,
}

/// The options of a field, see `proto/options.proto`.
#[derive(Message)]
pub(crate) struct FieldOptions {
    #[prost(bool, tag = "50001")]
    pub always: bool,
    #[prost(bool, tag = "50002")]
    pub atomic: bool,
    #[prost(string, tag = "50003")]
    pub list_type: String,
    #[prost(string, tag = "50004")]
    pub list_map_keys: String,
    #[prost(string, tag = "50005")]
    pub patch_strategy: String,
    #[prost(string, tag = "50006")]
    pub patch_merge_key: String,
    #[prost(string, tag = "50007")]
    pub go_type: String,
}

/// The options of a message, see `proto/options.proto`.
#[derive(Message)]
pub(crate) struct MessageOptions {
    #[prost(bool, tag = "50001")]
    pub atomic_struct: bool,
    #[prost(bool, tag = "50002")]
    pub deduced: bool,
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
        static KINDS: Mutex<BTreeMap<String, Vec<KnownKind>>> = Mutex::new(BTreeMap::new());
        let mut kinds = KINDS.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, known)) =
            kinds.get(&gvk.kind).and_then(|known| known.iter().find(|(known, _)| known == gvk))
        {
            return Some(known);
        }
        let made = super::descriptor(gvk).map(Struct::of)?;
        kinds.entry(gvk.kind.clone()).or_default().push((gvk.clone(), made));
        Some(made)
    }

    /// Returns a message by its full name, such as `meta.v1.ObjectMeta`.
    pub fn named(name: &str) -> &'static Struct {
        Struct::of(super::DESCRIPTORS.get_message_by_name(name).expect("the message is in proto/"))
    }

    /// Returns the shared instance for a message. Instances are shared because messages can be recursive.
    fn of(descriptor: MessageDescriptor) -> &'static Struct {
        static STRUCTS: Mutex<BTreeMap<String, &'static Struct>> = Mutex::new(BTreeMap::new());
        let mut structs = STRUCTS.lock().unwrap_or_else(PoisonError::into_inner);
        let made = structs.entry(descriptor.full_name().to_owned());
        made.or_insert_with(|| Box::leak(Box::new(Struct { descriptor, fields: OnceLock::new() })))
    }

    pub fn name(&self) -> &str {
        self.descriptor.full_name()
    }

    pub fn options(&self) -> MessageOptions {
        self.descriptor.options().transcode_to().expect("the options match options.proto")
    }

    pub fn fields(&self) -> &BTreeMap<String, Field> {
        self.fields.get_or_init(|| {
            let mut fields = BTreeMap::new();
            collect(&self.descriptor, &mut fields);
            fields
        })
    }
}

/// Collects the fields of a message, including those of inlined messages.
fn collect(descriptor: &MessageDescriptor, fields: &mut BTreeMap<String, Field>) {
    let inline = |field: &FieldDescriptor| {
        if INLINE.contains(&field.name()) { field.kind().as_message().cloned() } else { None }
    };
    for field in descriptor.fields().filter(|field| inline(field).is_none()) {
        fields.entry(field.json_name().to_owned()).or_insert_with(|| Field::of(&field));
    }
    descriptor.fields().filter_map(|field| inline(&field)).for_each(|part| collect(&part, fields));
}

impl Field {
    /// Returns the type of the field's object, or of the objects in its list.
    pub fn inner(&self) -> Option<&'static Struct> {
        match self.element {
            Element::Struct(inner) if self.cardinality != Cardinality::Map => Some(inner),
            _ => None,
        }
    }

    fn of(field: &FieldDescriptor) -> Field {
        let (cardinality, kind) = match field.kind() {
            Kind::Message(entry) if field.is_map() => {
                (Cardinality::Map, entry.map_entry_value_field().kind())
            }
            kind if field.is_list() => (Cardinality::List, kind),
            kind => (Cardinality::One, kind),
        };
        let options: FieldOptions = field.options().transcode_to().expect("the options match options.proto");
        let is_struct = cardinality == Cardinality::One && matches!(kind, Kind::Message(_));
        let is_pointer = is_pointer(field);
        let is_omitted = !is_struct && !is_pointer && !options.always;
        let (element, go) = Element::of(kind);
        let is_named = !options.go_type.is_empty() && cardinality != Cardinality::Map;
        let go = if is_named { options.go_type.clone() } else { go };
        Field { cardinality, element, go, is_omitted, is_pointer, options }
    }
}

impl Element {
    /// Returns the element of this kind, and Go's name of its type.
    fn of(kind: Kind) -> (Element, String) {
        match kind {
            Kind::Bool => (Element::Bool, "bool".to_owned()),
            Kind::Int32 => (Element::Integer, "int32".to_owned()),
            Kind::Int64 => (Element::Integer, "int64".to_owned()),
            Kind::Double => (Element::Number, "float64".to_owned()),
            Kind::String => (Element::Text, "string".to_owned()),
            Kind::Bytes => (Element::Bytes, "[]uint8".to_owned()),
            Kind::Message(inner) => {
                let version = inner.package_name().rsplit('.').next().unwrap_or_default();
                let go = format!("{version}.{}", inner.name());
                // Messages that are not encoded as a JSON object with their fields.
                let element = match inner.full_name() {
                    "meta.v1.Time" | "meta.v1.MicroTime" => Element::Time,
                    "meta.v1.Quantity" => Element::Quantity,
                    "meta.v1.IntOrString" => Element::TextOrNumber,
                    "authentication.v1.ExtraValue"
                    | "authorization.v1.ExtraValue"
                    | "certificates.v1.ExtraValue" => Element::Texts,
                    "meta.v1.FieldsV1" | "meta.v1.RawExtension" | "apiextensions.v1.JSON" => Element::Any,
                    name if schema_or(name).is_some() => {
                        let schema = inner.get_field_by_name("schema").expect("it may be a schema").kind();
                        let schema = schema.as_message().expect("a schema is a message").clone();
                        Element::SchemaOr(Struct::of(schema))
                    }
                    _ => Element::Struct(Struct::of(inner)),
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
        let messages = super::super::DESCRIPTORS.all_messages();
        for (name, field) in messages.flat_map(|message| Struct::of(message).fields()) {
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
