//! Encodes responses: objects, lists, Statuses and watch events.

use prost::bytes::Bytes;
use prost::encoding::{WireType, encode_key, encode_varint};
use prost_reflect::MessageDescriptor;
use serde_json::{Map, Value};

use super::{DESCRIPTORS, MAGIC, encode};
use crate::meta::ObjectMeta;
use crate::object::Object;
use crate::resource::GroupVersionKind;

/// Encodes an object without the envelope. Returns `None` for kinds that are not in `proto/`.
pub fn object(gvk: &GroupVersionKind, object: &Object) -> Option<Vec<u8>> {
    let descriptor = super::descriptor(gvk)?;
    let mut out = Vec::new();
    write_metadata(&descriptor, &object.metadata, &mut out);
    encode::object(&descriptor, &object.rest, &mut out);
    Some(out)
}

/// Encodes a `PartialObjectMetadata` without the envelope.
pub fn partial(metadata: &ObjectMeta) -> Vec<u8> {
    let mut out = Vec::new();
    encode::bytes(1, &message("ObjectMeta", metadata), &mut out);
    out
}

fn write_metadata(descriptor: &MessageDescriptor, metadata: &ObjectMeta, out: &mut Vec<u8>) {
    let field = descriptor.get_field_by_name("metadata").expect("a kind has metadata");
    encode::field(&field, &json(metadata), out);
}

/// Encodes a list of encoded objects in its envelope, as a series of small parts. All list types have the same field
/// numbers for metadata and items.
pub fn list(
    api_version: &str,
    kind: &str,
    metadata: &Value,
    items: Vec<Bytes>,
) -> impl Iterator<Item = Bytes> + use<> {
    const PART_BYTES: usize = 128 * 1024;
    let metadata = message("ListMeta", metadata);
    let lengths = items.iter().map(Bytes::len).chain([metadata.len()]);
    let mut first = envelope_start(
        api_version,
        kind,
        lengths.map(|length| 1 + prost::length_delimiter_len(length) + length).sum(),
    );
    encode::bytes(1, &metadata, &mut first);
    let (mut items, mut next) = (items.into_iter(), Some(first));
    std::iter::from_fn(move || {
        let mut part = next.take()?;
        for item in &mut items {
            encode::bytes(2, &item, &mut part);
            if part.len() >= PART_BYTES {
                next = Some(Vec::with_capacity(PART_BYTES + PART_BYTES / 8));
                return Some(part.into());
            }
        }
        part.extend_from_slice(ENVELOPE_END);
        Some(part.into())
    })
}

/// Encodes a `Status` without the envelope.
pub fn status(status: &crate::Status) -> Vec<u8> {
    message("Status", status)
}

/// Wraps an encoded object in `runtime.Unknown`, which names its type.
pub fn envelope(api_version: &str, kind: &str, message: &[u8]) -> Vec<u8> {
    [&envelope_start(api_version, kind, message.len()), message, ENVELOPE_END].concat()
}

/// The empty fields `contentEncoding` and `contentType`.
const ENVELOPE_END: &[u8] = b"\x1a\0\x22\0";

/// Encodes the part of an envelope before its message.
fn envelope_start(api_version: &str, kind: &str, message_length: usize) -> Vec<u8> {
    let mut type_meta = Vec::new();
    encode::text(1, api_version, &mut type_meta);
    encode::text(2, kind, &mut type_meta);
    let mut out = MAGIC.to_vec();
    encode::bytes(1, &type_meta, &mut out);
    encode_key(2, WireType::LengthDelimited, &mut out);
    encode_varint(message_length as u64, &mut out);
    out
}

/// Encodes a watch event as a frame: the length in four bytes, then a `metav1.WatchEvent` with an object in its
/// envelope.
pub fn watch_event(kind: &str, object: &[u8]) -> Vec<u8> {
    let mut raw = Vec::with_capacity(object.len() + 6);
    encode::bytes(1, object, &mut raw);
    let mut event = vec![0; 4];
    event.reserve(raw.len() + kind.len() + 10);
    encode::text(1, kind, &mut event);
    encode::bytes(2, &raw, &mut event);
    let length = u32::try_from(event.len() - 4).expect("an object is smaller than 4 GiB");
    event[..4].copy_from_slice(&length.to_be_bytes());
    event
}

/// Encodes a value as a message of `proto/meta.proto`.
fn message(name: &str, value: &impl serde::Serialize) -> Vec<u8> {
    let descriptor =
        DESCRIPTORS.get_message_by_name(&format!("meta.v1.{name}")).expect("it is in meta.proto");
    let mut out = Vec::new();
    encode::object(&descriptor, json(value).as_object().unwrap_or(&Map::new()), &mut out);
    out
}

fn json(value: &impl serde::Serialize) -> Value {
    serde_json::to_value(value).expect("it is made of JSON values and strings")
}

#[cfg(test)]
mod tests {
    use super::super::decode;
    use super::*;
    use serde_json::json;

    /// Checks that encoding and decoding returns the same JSON.
    #[track_caller]
    fn check(mut value: Value) {
        let object = Object::from_value(value.clone()).unwrap();
        let message = super::object(&object.gvk(), &object).unwrap();
        let mut decoded = decode(&envelope(&object.api_version, &object.kind, &message)).unwrap();
        decoded.sort_all_objects();
        value.sort_all_objects();
        assert_eq!(format!("{decoded:#}"), format!("{value:#}"));
    }

    #[test]
    fn a_pod_with_nearly_every_field_survives_a_round_trip() {
        check(serde_json::from_str(include_str!("pod.json")).unwrap());
    }

    #[test]
    fn numbers_percentages_bytes_and_times_survive() {
        check(json!({
            "apiVersion": "apps/v1", "kind": "Deployment",
            "metadata": {
                "name": "web", "generation": 3, "creationTimestamp": "2026-01-01T00:00:00Z",
                "managedFields": [{"manager": "kubectl", "operation": "Update", "apiVersion": "apps/v1",
                    "fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:replicas": {}}}, "time": "2026-01-01T00:00:01Z"}],
            },
            "spec": {
                "replicas": 0, "paused": true, "selector": {"matchLabels": {"app": "web"}},
                "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": "25%", "maxUnavailable": 1}},
                "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [
                    {"name": "c", "image": "nginx", "resources": {"requests": {"cpu": "100m"}}}]}},
            },
        }));
        check(
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s"}, "data": {"a": "/wA="}, "type": "Opaque"}),
        );
        check(json!({
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "n1"},
            "spec": {"holderIdentity": "n1", "leaseDurationSeconds": 40, "renewTime": "2026-01-01T00:00:00.123456Z"},
        }));
    }

    #[test]
    fn the_extra_values_of_a_user_survive() {
        check(json!({
            "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"name": "a"},
            "spec": {"signerName": "example.com/a", "extra": {"scopes": ["read", "write"]}},
        }));
    }

    #[test]
    fn a_watch_event_is_encoded_as_a_frame() {
        let frame = watch_event("ADDED", b"k8s\0");
        assert_eq!(frame, b"\0\0\0\x0f\x0a\x05ADDED\x12\x06\x0a\x04k8s\0");
    }

    #[test]
    fn a_status_and_a_list_have_their_fields() {
        let status = crate::Status::failure(404, "NotFound", "gone");
        assert_eq!(super::status(&status), b"\x0a\0\x12\x07Failure\x1a\x04gone\"\x08NotFound0\x94\x03");
        let parts = list("v1", "PodList", &json!({"resourceVersion": "7"}), vec!["x".into(), "".into()]);
        assert_eq!(
            parts.collect::<Vec<_>>(),
            [envelope("v1", "PodList", b"\x0a\x03\x12\x017\x12\x01x\x12\0")]
        );
    }

    #[test]
    fn the_parts_of_a_long_list_form_one_envelope() {
        let items = vec![Bytes::from(vec![7; 50_000]); 6];
        let mut whole = b"\x0a\0".to_vec();
        for item in &items {
            encode::bytes(2, item, &mut whole);
        }
        let parts: Vec<Bytes> = list("v1", "PodList", &json!({}), items).collect();
        assert_eq!((parts.len(), parts.concat()), (3, envelope("v1", "PodList", &whole)));
    }

    #[test]
    fn unknown_kinds_are_not_encoded() {
        let gvk = GroupVersionKind::new("example.com", "v1", "Gadget");
        assert!(!super::super::is_known(&gvk));
        assert_eq!(super::object(&gvk, &Object::default()), None);
    }
}
