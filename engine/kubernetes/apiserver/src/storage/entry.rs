//! A stored object: its bytes in etcd and its revision. Responses are assembled from the bytes; the decoded object is
//! kept only while it is likely to be read again.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use labkit_api::{ManagedFields, Object, ObjectMeta, Status, json_text};
use labkit_etcd::KeyValue;
use labkit_kinds::kind::Kind;
use parking_lot::{Mutex, MutexGuard};
use serde::Serialize;
use serde_json::{Map, Value};

use crate::storage::json_layout::JsonLayout;

#[derive(Debug)]
pub(crate) struct Entry {
    /// JSON without resourceVersion. Shares memory with an etcd member of this process.
    value: Bytes,
    /// etcd's mod revision; 0 for an object that is not stored.
    pub revision: i64,
    /// `None` if another program wrote the value in another layout.
    layout: Option<JsonLayout>,
    decoded_forms: Mutex<DecodedForms>,
    selectable: OnceLock<Arc<Selectable>>,
}

/// The fields that components select by. They outlive the decoded object, so that a watch with a field selector does not
/// decode every object that it skips.
#[derive(Debug)]
pub(crate) struct Selectable {
    name: Box<str>,
    namespace: Box<str>,
    pub node: Box<str>,
    phase: Box<str>,
}

impl Selectable {
    /// Returns the value at a selector's path, or `None` if the field is not one of these.
    pub fn get(&self, path: &str) -> Option<&str> {
        match path {
            "metadata.name" => Some(&self.name),
            "metadata.namespace" => Some(&self.namespace),
            "spec.nodeName" => Some(&self.node),
            "status.phase" => Some(&self.phase),
            _ => None,
        }
    }
}

/// Decoded forms of the value.
#[derive(Debug, Default)]
struct DecodedForms {
    object: Option<Arc<Object>>,
    /// Whether the object has only the fields that decoding a request keeps.
    is_normalized: bool,
    /// The same for the stored value: this server wrote it.
    is_value_normalized: bool,
    /// The protobuf message. It stays while the object is current, because client-go lists in protobuf.
    message: Option<Option<Bytes>>,
    is_uncached: bool,
    is_superseded: bool,
}

impl DecodedForms {
    fn drop_old_message(&mut self) {
        if self.is_uncached && self.is_superseded {
            self.message = None;
        }
    }
}

impl Entry {
    /// An entry for an object and its encoded value.
    pub fn of(mut object: Object, value: Bytes, revision: i64) -> Entry {
        object.metadata.resource_version = revision.to_string();
        Entry::new(value, revision, Some(object))
    }

    /// An entry for an object that is not stored. Its resourceVersion stays as it is.
    pub fn unstored(object: Object) -> Entry {
        let revision = object.metadata.resource_version.parse().unwrap_or_default();
        Entry::new(encode(&object), revision, Some(object))
    }

    fn new(value: Bytes, revision: i64, object: Option<Object>) -> Entry {
        let forms = DecodedForms {
            is_normalized: object.is_some(),
            is_value_normalized: object.is_some(),
            object: object.map(Arc::new),
            ..DecodedForms::default()
        };
        let (layout, selectable) = (JsonLayout::of(&value), OnceLock::new());
        Entry { layout, value, revision, decoded_forms: Mutex::new(forms), selectable }
    }

    pub fn decode(kv: &KeyValue) -> Result<Arc<Entry>, Status> {
        Entry::read(&String::from_utf8_lossy(&kv.key), &kv.value, kv.mod_revision)
    }

    /// Decodes a value from etcd: JSON, or protobuf written by kube-apiserver.
    pub fn read(key: &str, value: &Bytes, revision: i64) -> Result<Arc<Entry>, Status> {
        let undecodable = |error: &dyn std::fmt::Display| {
            Status::internal(format!("unable to decode the object stored at {key}: {error}"))
        };
        if labkit_api::protobuf::is_envelope(value) {
            let decoded = labkit_api::protobuf::decode(value).map_err(|error| undecodable(&error.message))?;
            let object = Object::from_value(decoded).map_err(|error| undecodable(&error))?;
            let value = encode(&object);
            return Ok(Arc::new(Entry::of(object, value, revision)));
        }
        let entry = Entry::new(value.clone(), revision, None);
        entry.decoded_forms().object = Some(Arc::new(entry.parse().map_err(|error| undecodable(&error))?));
        Ok(Arc::new(entry))
    }

    fn parse(&self) -> serde_json::Result<Object> {
        let mut object = match self.layout.as_ref().and_then(|layout| layout.managed_fields(&self.value)) {
            Some(managers) => {
                let mut object: Object = json_text::parse(&self.json(false))?;
                object.metadata.managed_fields = ManagedFields::from_json(managers)?;
                object
            }
            None => json_text::parse(&self.value)?,
        };
        if self.revision > 0 {
            object.metadata.resource_version = self.revision.to_string();
        }
        Ok(object)
    }

    /// Returns the object for comparison with a request. If another program or an earlier release wrote the value,
    /// `normalize` removes the fields that decoding a request would drop.
    pub fn object_for_update(&self, normalize: impl FnOnce(Object) -> Object) -> Arc<Object> {
        let object = self.object();
        if self.decoded_forms().is_normalized {
            return object;
        }
        let object = Arc::new(normalize(Object::clone(&object)));
        let mut forms = self.decoded_forms();
        if !forms.is_uncached {
            (forms.object, forms.is_normalized) = (Some(object.clone()), true);
        }
        object
    }

    /// The same object at another revision, such as that of its deletion.
    pub fn with_revision(&self, revision: i64) -> Entry {
        Entry { selectable: self.selectable.clone(), ..Entry::new(self.value.clone(), revision, None) }
    }

    pub fn selectable(&self) -> &Selectable {
        self.selectable.get_or_init(|| {
            let object = self.object();
            let text = |path: &[&str]| object.str_at(path).unwrap_or_default().into();
            Arc::new(Selectable {
                name: object.metadata.name.as_str().into(),
                namespace: object.metadata.namespace.as_str().into(),
                node: text(&["spec", "nodeName"]),
                phase: text(&["status", "phase"]),
            })
        })
    }

    /// Returns the decoded object, with its resourceVersion.
    pub fn object(&self) -> Arc<Object> {
        if let Some(object) = &self.decoded_forms().object {
            return object.clone();
        }
        let object = Arc::new(self.parse().expect("it was decoded when it came"));
        let mut forms = self.decoded_forms();
        if !forms.is_uncached {
            forms.object = Some(object.clone());
        }
        object
    }

    /// Drops the decoded object; later reads decode the value each time.
    pub fn drop_decoded(&self) {
        let mut forms = self.decoded_forms();
        (forms.object, forms.is_normalized, forms.is_uncached) = (None, forms.is_value_normalized, true);
        forms.drop_old_message();
    }

    /// Whether the object was updated or deleted since this revision.
    pub fn is_superseded(&self) -> bool {
        self.decoded_forms().is_superseded
    }

    pub fn set_superseded(&self) {
        let mut forms = self.decoded_forms();
        forms.is_superseded = true;
        forms.drop_old_message();
    }

    fn decoded_forms(&self) -> MutexGuard<'_, DecodedForms> {
        self.decoded_forms.lock()
    }

    /// Appends the object's JSON to `into`, with or without managedFields.
    pub fn write_json(&self, managed_fields: bool, into: &mut Vec<u8>) {
        match &self.layout {
            Some(layout) => layout.write(&self.value, self.revision, managed_fields, into),
            None => {
                let object = self.object();
                let is_whole = managed_fields || object.metadata.managed_fields.is_empty();
                let hidden = |metadata: &mut ObjectMeta| metadata.managed_fields = ManagedFields::default();
                let json = if is_whole {
                    to_json(&*object)
                } else {
                    to_json(&WithMetadata::metadata(&object, hidden))
                };
                into.extend_from_slice(&json);
            }
        }
    }

    pub fn json(&self, managed_fields: bool) -> Bytes {
        let mut json = Vec::with_capacity(self.json_len_estimate());
        self.write_json(managed_fields, &mut json);
        json.into()
    }

    /// Estimated length of the object's JSON, for allocation.
    pub fn json_len_estimate(&self) -> usize {
        const VERSION_LEN_MAX: usize = 48;
        self.value.len() + VERSION_LEN_MAX
    }

    /// Whether `is_true` holds for the object's labels. Decodes only the labels if the object is not decoded.
    pub fn has_labels(&self, is_true: impl FnOnce(&BTreeMap<String, String>) -> bool) -> bool {
        let is_kept = self.decoded_forms().object.is_some();
        let labels = self.layout.as_ref().filter(|_| !is_kept).map(|layout| layout.labels(&self.value));
        match labels.map(|labels| if labels.is_empty() { b"{}" } else { labels }).map(serde_json::from_slice)
        {
            Some(Ok(labels)) => is_true(&labels),
            _ => is_true(&self.object().metadata.labels),
        }
    }

    /// The object as a protobuf message; `None` for kinds without a protobuf schema.
    pub fn message(&self, kind: &Kind) -> Option<Bytes> {
        if let Some(message) = &self.decoded_forms().message {
            return message.clone();
        }
        let message = labkit_api::protobuf::object(&kind.gvk(), &self.object())
            .map(|message| Bytes::copy_from_slice(&message));
        let mut forms = self.decoded_forms();
        forms.message = Some(message.clone());
        forms.drop_old_message();
        message
    }
}

/// Encodes an object for etcd, without resourceVersion. The buffer has no spare capacity, because it lives as long as
/// the object.
pub(crate) fn encode(object: &Object) -> Bytes {
    if object.metadata.resource_version.is_empty() {
        return encode_exact(object);
    }
    encode_exact(&WithMetadata::metadata(object, |metadata| metadata.resource_version.clear()))
}

fn encode_exact(value: &impl Serialize) -> Bytes {
    Bytes::copy_from_slice(&json_text::to_vec(value))
}

/// Serializes an object with changed metadata, without a copy of the rest.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct WithMetadata<'a> {
    api_version: &'a str,
    kind: &'a str,
    metadata: ObjectMeta,
    #[serde(flatten)]
    rest: &'a Map<String, Value>,
}

impl WithMetadata<'_> {
    fn metadata(object: &Object, change: impl FnOnce(&mut ObjectMeta)) -> WithMetadata<'_> {
        let mut metadata = object.metadata.clone();
        change(&mut metadata);
        WithMetadata { api_version: &object.api_version, kind: &object.kind, metadata, rest: &object.rest }
    }
}

pub(crate) fn to_json(value: &impl serde::Serialize) -> Bytes {
    serde_json::to_vec(value).expect("objects are made of JSON values and strings").into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn entry(value: &str) -> Arc<Entry> {
        Entry::read("/registry/x", &Bytes::from(value.to_owned()), 7).unwrap()
    }

    #[test]
    fn stored_bytes_equal_a_new_encoding() {
        let mut object = Object::from_value(json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "uid": "u",
            "labels": {"a": "}\",\"resourceVersion\":1"}, "managedFields": [{"manager": "m", "operation": "Update",
            "apiVersion": "v1", "fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:[]\"\\": {}}}}], "newer": 1}, "spec": {"x": [1]}}))
        .unwrap();
        let entry = entry(std::str::from_utf8(&encode(&object)).unwrap());
        assert!(entry.layout.is_some());
        object.metadata.resource_version = "7".to_owned();
        assert_eq!(entry.json(true), to_json(&object));
        assert_eq!(entry.with_revision(8).object().metadata.resource_version, "8");
        object.metadata.managed_fields = ManagedFields::default();
        assert_eq!(entry.json(false), to_json(&object));
        entry.drop_decoded();
        assert!(entry.has_labels(|labels| labels["a"].starts_with('}')));
        assert_eq!(entry.object().metadata.name, "a");
    }

    #[test]
    fn protobuf_values_of_kube_apiserver_are_decoded() {
        let config_map =
            json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"x": "1"}});
        let object = Object::from_value(config_map).unwrap();
        let message = labkit_api::protobuf::object(&object.gvk(), &object).unwrap();
        let stored = Bytes::from(labkit_api::protobuf::envelope("v1", "ConfigMap", &message));
        let entry = Entry::read("/registry/configmaps/default/a", &stored, 7).unwrap();
        let expected = r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","resourceVersion":"7"},"data":{"x":"1"}}"#;
        assert_eq!(entry.json(true), expected);
        entry.drop_decoded();
        assert_eq!(entry.object().rest["data"]["x"], "1");
    }

    #[test]
    fn the_protobuf_message_is_kept_while_the_object_is_current() {
        let entry = entry(r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"}}"#);
        let kind = &labkit_kinds::groups::core::pods::KIND;
        entry.drop_decoded();
        let first = entry.message(kind).unwrap();
        assert_eq!(entry.message(kind).unwrap().as_ptr(), first.as_ptr());
        entry.set_superseded();
        assert_eq!(entry.message(kind).unwrap(), first);
        assert!(entry.decoded_forms().message.is_none());
    }

    #[test]
    fn json_of_other_programs_is_encoded_again() {
        for value in [
            r#"{"kind":"Pod","apiVersion":"v1","metadata":{"name":"a"}}"#,
            r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name": "a"}}"#,
            r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","labels":null,"resourceVersion":"3"}}"#,
            r#"{"apiVersion":"v1","kind":"Pod","metadata":{"labels":{},"name":"a"}}"#,
        ] {
            let expected =
                r#"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","resourceVersion":"7"}}"#;
            assert_eq!(entry(value).json(true), expected, "{value}");
        }
        assert!(Entry::read("/registry/x", &Bytes::from_static(b"{"), 1).is_err());
    }
}
