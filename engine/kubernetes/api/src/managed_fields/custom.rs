//! The structure of custom resources, from the schemas of their definitions. Counterpart: `typeconverter.go`.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use serde_json::Value;

use super::schema::{DEDUCED, Field, Key, Shape, Type};

/// The structure of a field in a custom resource.
#[derive(Debug, Clone, PartialEq)]
pub enum FieldShape {
    /// A value that is managed as a whole.
    Leaf,
    /// The schema is unknown. Objects are treated as maps with unknown values, and all other values as a whole.
    Unknown,
    /// The field `metadata` of an object.
    Metadata,
    Struct {
        /// Fields that are not listed are unknown in an open struct, and otherwise atomic.
        fields: BTreeMap<String, FieldShape>,
        /// Whether other fields are allowed.
        is_open: bool,
    },
    Map(Box<FieldShape>),
    Set,
    /// A list of objects, identified by these keys. Each key may have a default value.
    List {
        keys: Vec<(String, Option<Value>)>,
        item: Box<FieldShape>,
    },
}

/// The structure of a custom kind. It lives as long as the process, and equal structures are stored once. Most edits of a
/// definition add or change only atomic fields, which are not part of it.
#[derive(Debug, Clone, Copy)]
pub struct FieldSchema(Shape);

impl FieldSchema {
    pub fn new(root: &FieldShape) -> FieldSchema {
        static KNOWN: Mutex<Vec<(FieldShape, Shape)>> = Mutex::new(Vec::new());
        let mut known = KNOWN.lock();
        let at = known.iter().position(|(own, _)| own == root).unwrap_or_else(|| {
            known.push((root.clone(), leaked_shape(root, true)));
            known.len() - 1
        });
        FieldSchema(known[at].1)
    }

    pub(super) fn shape(self) -> Shape {
        self.0
    }
}

fn leaked_shape(shape: &FieldShape, is_root: bool) -> Shape {
    match shape {
        FieldShape::Leaf => Shape::Leaf,
        FieldShape::Unknown if is_root => Shape::Struct(&DEDUCED),
        FieldShape::Unknown => Shape::Unknown,
        FieldShape::Metadata => Shape::metadata(),
        FieldShape::Set => Shape::Set,
        FieldShape::Map(value) => match leaked_shape(value, false) {
            Shape::Leaf => Shape::Map,
            value => Shape::MapOf(Box::leak(Box::new(value))),
        },
        FieldShape::List { keys, item } => {
            let keys = keys
                .iter()
                .map(|(name, default)| Key { name: name.clone().leak(), default: default.clone() });
            let item = match leaked_shape(item, false) {
                Shape::Struct(of) => Some(of),
                _ => None,
            };
            Shape::List(keys.collect::<Vec<Key>>().leak(), item)
        }
        FieldShape::Struct { fields, is_open } => {
            let field = |(name, shape): (&String, &FieldShape)| {
                let name: &'static str = name.clone().leak();
                (name, Field::new(name, leaked_shape(shape, false), is_root && name == "metadata"))
            };
            let fields = fields.iter().map(field).collect();
            let others = if *is_open { Shape::Unknown } else { Shape::Leaf };
            Shape::Struct(Box::leak(Box::new(Type { fields, others })))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::managed_fields::{Writer, update};
    use crate::{Object, Time};
    use serde_json::json;

    #[test]
    fn the_schema_decides_which_elements_are_managed_individually() {
        let of = |fields: &[(&str, FieldShape)]| FieldShape::Struct {
            fields: fields.iter().map(|(name, shape)| ((*name).to_owned(), shape.clone())).collect(),
            is_open: false,
        };
        let item = of(&[("limits", FieldShape::Map(Box::new(FieldShape::Leaf)))]);
        let spec = of(&[
            ("parts", FieldShape::List { keys: vec![("name".to_owned(), None)], item: Box::new(item) }),
            ("tags", FieldShape::Set),
            ("raw", FieldShape::Unknown),
        ]);
        let root = of(&[("metadata", FieldShape::Metadata), ("spec", spec)]);
        let object = Object::from_value(json!({
            "apiVersion": "example.com/v1", "kind": "Gadget", "metadata": {"name": "a", "labels": {"x": "y"}},
            "spec": {"parts": [{"name": "p", "limits": {"cpu": "1"}}], "tags": ["t"], "raw": {"a": {"b": 1}}, "list": [1]},
        }));
        let now = Time("2026-01-01T00:00:00Z".parse().unwrap());
        let schema = Some(FieldSchema::new(&root));
        let writer = Writer { manager: "m", subresource: "", has_status: false, schema, now };
        let managers = serde_json::to_value(update(None, &object.unwrap(), writer)).unwrap();
        let parts = json!({".": {}, "k:{\"name\":\"p\"}": {".": {}, "f:name": {}, "f:limits": {".": {}, "f:cpu": {}}}});
        let spec = json!({".": {}, "f:list": {}, "f:parts": parts, "f:raw": {".": {}, "f:a": {".": {}, "f:b": {}}}, "f:tags": {".": {}, "v:\"t\"": {}}});
        assert_eq!(
            managers[0]["fieldsV1"],
            json!({"f:metadata": {"f:labels": {".": {}, "f:x": {}}}, "f:spec": spec})
        );
    }
}
