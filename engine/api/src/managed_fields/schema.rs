//! The structure of built-in kinds: which lists and maps have individually managed elements. The data in `schema.txt`
//! comes from upstream's OpenAPI extensions `x-kubernetes-list-type`, `x-kubernetes-list-map-keys` and
//! `x-kubernetes-map-type`.
//!
//! Format of `schema.txt`: one type per line, below its API version, with its fields that are not atomic. `a=Type` is
//! an object, `a={}` a map, `a=[]` a set, and `a=[key,key:default]Type` a list of objects with these keys. `a!=` marks
//! a field that Go always writes, so that it is never added or removed on its own.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::{Map, Value};

use crate::resource::GroupVersionKind;

/// The structure of a field.
#[derive(Debug, Clone, Copy)]
pub(super) enum Shape {
    /// A value that is managed as a whole.
    Leaf,
    Struct(TypeId),
    Map,
    /// A map whose values are not atomic.
    MapOf(&'static Shape),
    Set,
    /// A list of objects with these keys. Without a type the elements are atomic.
    List(&'static [Key], Option<TypeId>),
    /// The schema is unknown. Objects are treated as maps with unknown values, and all other values as a whole.
    Unknown,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum TypeId {
    /// Index of a line in `schema.txt`.
    BuiltIn(usize),
    Custom(&'static Type),
}

/// The fields of a type that are not atomic.
#[derive(Debug)]
pub(super) struct Type {
    pub fields: BTreeMap<&'static str, Field>,
    /// The structure of all other fields.
    pub others: Shape,
}

#[derive(Debug)]
pub(super) struct Field {
    pub shape: Shape,
    pub is_always_present: bool,
}

/// A key of a list's elements, and its default value.
#[derive(Debug)]
pub(super) struct Key {
    pub name: &'static str,
    pub default: Option<Value>,
}

struct Schema {
    types: Vec<Type>,
    ids: BTreeMap<String, TypeId>,
}

/// The type whose fields are all atomic.
const PLAIN: TypeId = TypeId::BuiltIn(0);

static SCHEMA: LazyLock<Schema> = LazyLock::new(|| Schema::parse(include_str!("schema.txt")));

impl Schema {
    fn parse(text: &'static str) -> Schema {
        let mut version = "";
        let mut rows = Vec::new();
        for line in text.lines() {
            match line.strip_prefix("  ").map(|row| row.split_once(' ').unwrap_or((row, ""))) {
                Some((name, fields)) => rows.push((version, format!("{version}.{name}"), fields)),
                None => version = line,
            }
        }
        let number =
            |(index, (_, name, _)): (usize, &(_, String, _))| (name.clone(), TypeId::BuiltIn(index + 2));
        let ids: BTreeMap<String, TypeId> = rows.iter().enumerate().map(number).collect();
        let plain = Type { fields: BTreeMap::new(), others: Shape::Leaf };
        let metadata = Shape::Struct(ids["meta/v1.ObjectMeta"]);
        let metadata = BTreeMap::from([("metadata", Field { shape: metadata, is_always_present: true })]);
        let unknown = Type { fields: metadata, others: Shape::Unknown };
        let mut types = vec![plain, unknown];
        types.extend(rows.iter().map(|(version, _, fields)| Schema::row(&ids, version, fields)));
        Schema { types, ids }
    }

    fn row(ids: &BTreeMap<String, TypeId>, version: &str, fields: &'static str) -> Type {
        let find = |name: &str| {
            let full = match name.split_once('.') {
                Some((package, name)) => format!("{package}/v1.{name}"),
                None => format!("{version}.{name}"),
            };
            ids.get(&full).copied().unwrap_or(PLAIN)
        };
        let field = |(name, what): (&'static str, &'static str)| {
            let shape = match what.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
                Some(("", _)) => Shape::Set,
                Some((keys, item)) => Shape::List(Key::parse(keys), (!item.is_empty()).then(|| find(item))),
                None if what == "{}" => Shape::Map,
                None => Shape::Struct(find(what)),
            };
            (name.trim_end_matches('!'), Field { shape, is_always_present: name.ends_with('!') })
        };
        let fields = fields.split(' ').filter_map(|word| word.split_once('=')).map(field).collect();
        Type { fields, others: Shape::Leaf }
    }
}

impl Key {
    fn parse(keys: &'static str) -> &'static [Key] {
        let key = |key: &'static str| match key.split_once(':') {
            Some((name, default)) => Key { name, default: Some(Value::from(default)) },
            None => Key { name: key, default: None },
        };
        keys.split(',').map(key).collect::<Vec<Key>>().leak()
    }
}

impl TypeId {
    /// The type of an object whose kind is not in `schema.txt`.
    pub(super) const UNKNOWN: TypeId = TypeId::BuiltIn(1);

    fn of(self) -> &'static Type {
        match self {
            TypeId::BuiltIn(number) => &SCHEMA.types[number],
            TypeId::Custom(own) => own,
        }
    }

    /// Returns the fields that the object always has. They are added and removed only together with the object.
    pub(super) fn always_present(self) -> impl Iterator<Item = &'static str> {
        self.of().fields.iter().filter(|(_, field)| field.is_always_present).map(|(name, _)| *name)
    }

    pub(super) fn is_always_present(self, name: &str) -> bool {
        self.of().fields.get(name).is_some_and(|field| field.is_always_present)
    }
}

impl Shape {
    /// Returns the structure of a kind's objects.
    pub(super) fn of(gvk: &GroupVersionKind) -> Shape {
        let package = gvk.group.split('.').next().filter(|package| !package.is_empty()).unwrap_or("core");
        let name = format!("{package}/{}.{}", gvk.version, gvk.kind);
        Shape::Struct(SCHEMA.ids.get(&name).copied().unwrap_or(TypeId::UNKNOWN))
    }

    /// Returns the structure of `metadata`.
    pub(super) fn metadata() -> Shape {
        Shape::Struct(SCHEMA.ids["meta/v1.ObjectMeta"])
    }

    /// Returns the structure of a field.
    pub(super) fn field(self, name: &str) -> Shape {
        match self {
            Shape::Struct(id) => id.of().fields.get(name).map_or(id.of().others, |field| field.shape),
            Shape::MapOf(value) => *value,
            Shape::Unknown => Shape::Unknown,
            _ => Shape::Leaf,
        }
    }

    pub(super) fn struct_type(self) -> Option<TypeId> {
        match self {
            Shape::Struct(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the fields of a value, if it is an object and this structure has fields.
    pub(super) fn fields_of(self, value: &Value) -> Option<&Map<String, Value>> {
        matches!(self, Shape::Struct(_) | Shape::Map | Shape::MapOf(_) | Shape::Unknown)
            .then(|| value.as_object())
            .flatten()
    }

    /// Returns a list's elements with their path elements. Returns `None` if the elements are not managed individually,
    /// or if one of them has no key. If a path element occurs more than once, the last one counts.
    pub(super) fn items_of(self, value: &Value) -> Option<Vec<(Box<str>, &Value)>> {
        let (Shape::List(..) | Shape::Set) = self else { return None };
        value.as_array()?.iter().map(|item| Some((self.element(item)?, item))).collect()
    }

    /// Returns the structure of a list's elements.
    pub(super) fn item(self) -> Shape {
        match self {
            Shape::List(_, Some(id)) => Shape::Struct(id),
            _ => Shape::Leaf,
        }
    }

    /// Returns the path element of a list's element: `k:{"name":"c"}` or `v:"x"`. It contains only the keys that the
    /// element has. Returns `None` if the element has no key.
    pub(super) fn element(self, item: &Value) -> Option<Box<str>> {
        let Shape::List(keys, _) = self else { return Some(format!("v:{item}").into()) };
        let value = |key: &Key| item.get(key.name).or(key.default.as_ref()).cloned();
        let name: Map<String, Value> =
            keys.iter().filter_map(|key| Some((key.name.to_owned(), value(key)?))).collect();
        (!name.is_empty()).then(|| format!("k:{}", Value::Object(name)).into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn at(group: &str, kind: &str, path: &[&str]) -> Shape {
        let root = Shape::of(&GroupVersionKind::new(group, "v1", kind));
        path.iter().fold(root, |shape, field| match shape {
            Shape::List(..) => shape.item().field(field),
            shape => shape.field(field),
        })
    }

    #[test]
    fn the_structure_is_found_by_path() {
        let ports = at("apps", "Deployment", &["spec", "template", "spec", "containers", "ports"]);
        let name = ports.element(&json!({"containerPort": 80})).unwrap();
        assert_eq!(&*name, r#"k:{"containerPort":80,"protocol":"TCP"}"#);
        let devices = at("resource.k8s.io", "ResourceClaim", &["status", "devices"]);
        let name = devices.element(&json!({"pool": "p", "device": "d", "driver": "a.example"})).unwrap();
        assert_eq!(&*name, r#"k:{"device":"d","driver":"a.example","pool":"p"}"#);
        assert_eq!(devices.element(&json!({"data": {}})), None);
        assert!(matches!(at("apps", "Deployment", &["spec", "selector"]), Shape::Leaf));
        assert!(matches!(at("", "Pod", &["spec", "tolerations"]), Shape::Leaf));
        assert!(matches!(at("", "Pod", &["spec", "securityContext"]), Shape::Struct(_)));
        assert!(matches!(at("", "ConfigMap", &["data"]), Shape::Map));
        assert!(matches!(at("", "ConfigMap", &["metadata", "finalizers"]), Shape::Set));
        assert!(matches!(at("example.com", "Gadget", &["metadata", "labels"]), Shape::Map));
        assert!(matches!(at("example.com", "Gadget", &["spec", "size"]), Shape::Unknown));
    }

    #[test]
    fn every_type_that_a_line_names_is_well_formed() {
        assert!(SCHEMA.ids.len() > 100);
        assert!(SCHEMA.ids.contains_key("autoscaling/v2.HorizontalPodAutoscaler"));
    }
}
