//! Field ownership for server-side apply, derived from the schema of a custom resource.
//! Counterpart: upstream converts the definition's OpenAPI document to a `typed.ParseableType`.

use std::collections::BTreeMap;

use labkit_api::managed_fields::{FieldSchema, FieldShape};

use super::schema::{AdditionalProperties, ListType, Schema};

pub(crate) fn of(schema: &Schema) -> FieldSchema {
    FieldSchema::new(&shape(schema, true))
}

fn shape(schema: &Schema, is_root: bool) -> FieldShape {
    if schema.is_atomic_map && !is_root {
        return FieldShape::Leaf;
    }
    match schema.kind.as_str() {
        "object" => match &schema.additional {
            AdditionalProperties::Of(value) => FieldShape::Map(Box::new(shape(value, false))),
            _ if schema.properties.is_empty() && !is_root && !schema.is_embedded => FieldShape::Unknown,
            _ => {
                let named = schema.properties.iter().map(|(name, inner)| (name.clone(), shape(inner, false)));
                let others = if schema.preserves_unknown { FieldShape::Unknown } else { FieldShape::Leaf };
                let mut fields: BTreeMap<String, FieldShape> =
                    named.filter(|(_, shape)| *shape != others).collect();
                if is_root || schema.is_embedded {
                    fields.insert("metadata".to_owned(), FieldShape::Metadata);
                }
                FieldShape::Struct { fields, is_open: schema.preserves_unknown }
            }
        },
        "array" => match (&schema.list, schema.items.as_deref()) {
            (ListType::Set, _) => FieldShape::Set,
            (ListType::Map(keys), Some(items)) => {
                let default = |key: &String| items.properties.get(key).and_then(|of| of.default.clone());
                let keys = keys.iter().map(|key| (key.clone(), default(key))).collect();
                FieldShape::List { keys, item: Box::new(shape(items, false)) }
            }
            _ => FieldShape::Leaf,
        },
        "" if schema.preserves_unknown => FieldShape::Unknown,
        _ => FieldShape::Leaf,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_map_stays_atomic_beside_unknown_fields() {
        let selector = json!({"type": "object", "x-kubernetes-map-type": "atomic"});
        let spec = json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true, "properties": {"selector": selector}});
        let fields = BTreeMap::from([("selector".to_owned(), FieldShape::Leaf)]);
        assert_eq!(shape(&Schema::parse(&spec), false), FieldShape::Struct { fields, is_open: true });
    }
}
