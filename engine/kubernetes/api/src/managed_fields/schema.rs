//! The structure of objects: which lists and maps have individually managed elements. For built-in kinds it follows
//! from the options in `proto/`.

use std::sync::LazyLock;

use labkit_sim::LookupMap;
use parking_lot::Mutex;
use serde_json::{Map, Value};

use super::set::Element;
use crate::json::Fields;
use crate::json_text;
use crate::protobuf::schema::{self, Cardinality, Struct};
use crate::resource::GroupVersionKind;

/// The structure of a field.
#[derive(Debug, Clone, Copy)]
pub(super) enum Shape {
    /// A value that is managed as a whole.
    Leaf,
    Struct(&'static Type),
    Map,
    /// A map whose values are not atomic.
    MapOf(&'static Shape),
    Set,
    /// A list of objects with these keys. Without a type the elements are atomic.
    List(&'static [Key], Option<&'static Type>),
    /// The schema is unknown. Objects are treated as maps with unknown values, and all other values as a whole.
    Unknown,
}

/// The fields of a type.
#[derive(Debug)]
pub(super) struct Type {
    pub fields: LookupMap<&'static str, Field>,
    /// The structure of all other fields.
    pub others: Shape,
}

#[derive(Debug)]
pub(super) struct Field {
    /// `f:NAME`.
    element: String,
    pub shape: Shape,
    pub is_always_present: bool,
}

/// A key of a list's elements, and its default value.
#[derive(Debug)]
pub(super) struct Key {
    pub name: &'static str,
    pub default: Option<Value>,
}

/// The type of an object whose structure is deduced from its values.
pub(super) static DEDUCED: LazyLock<Type> = LazyLock::new(|| {
    let metadata = Field::new("metadata", Shape::metadata(), true);
    Type { fields: LookupMap::from_iter([("metadata", metadata)]), others: Shape::Unknown }
});

impl Field {
    pub fn new(name: &str, shape: Shape, is_always_present: bool) -> Field {
        Field { element: ["f:", name].concat(), shape, is_always_present }
    }

    fn of(name: &str, field: &'static schema::Field) -> Field {
        let options = field.options;
        let inner = || field.inner().filter(|inner| !inner.options().atomic_struct).map(Type::of);
        let (shape, is_always_present) = match field.cardinality {
            Cardinality::One => {
                inner().map_or((Shape::Leaf, false), |of| (Shape::Struct(of), !field.is_pointer))
            }
            Cardinality::Map if !options.atomic => (Shape::Map, false),
            Cardinality::List if options.list_type == "set" => (Shape::Set, options.always),
            Cardinality::List if !options.list_map_keys.is_empty() => {
                (Shape::List(Key::parse(&options.list_map_keys), inner()), options.always)
            }
            Cardinality::Map | Cardinality::List => (Shape::Leaf, false),
        };
        Field::new(name, shape, is_always_present)
    }
}

impl Key {
    fn parse(keys: &'static str) -> &'static [Key] {
        let key = |key: &'static str| match key.split_once('=') {
            Some((name, default)) => Key { name, default: Some(Value::from(default)) },
            None => Key { name: key, default: None },
        };
        keys.split(',').map(key).collect::<Vec<Key>>().leak()
    }
}

impl Type {
    /// Returns the shared instance for a message.
    fn of(message: &'static Struct) -> &'static Type {
        static TYPES: LazyLock<Mutex<LookupMap<&str, &Type>>> = LazyLock::new(Mutex::default);
        let name = message.name();
        if let Some(known) = TYPES.lock().get(name) {
            return known;
        }
        let made: &Type = if message.options().deduced {
            &DEDUCED
        } else {
            let fields = message.fields().iter().map(|(name, field)| (*name, Field::of(name, field)));
            Box::leak(Box::new(Type { fields: fields.collect(), others: Shape::Leaf }))
        };
        TYPES.lock().entry(name).or_insert(made)
    }

    /// Returns the fields that the object always has. They are added and removed only together with the object.
    pub(super) fn always_present(&self) -> impl Iterator<Item = &'static str> {
        self.fields.iter().filter(|(_, field)| field.is_always_present).map(|(name, _)| *name)
    }

    pub(super) fn is_always_present(&self, name: &str) -> bool {
        self.fields.get(name).is_some_and(|field| field.is_always_present)
    }
}

impl Shape {
    /// Returns the structure of a kind's objects.
    pub(super) fn of(gvk: &GroupVersionKind) -> Shape {
        Shape::Struct(Struct::of_kind(gvk).map_or_else(|| &*DEDUCED, Type::of))
    }

    /// Returns the structure of `metadata`.
    pub(super) fn metadata() -> Shape {
        Shape::Struct(Type::of(Struct::named("meta.v1.ObjectMeta")))
    }

    /// Returns the structure of a field.
    pub(super) fn field(self, name: &str) -> Shape {
        match self {
            Shape::Struct(of) => of.fields.get(name).map_or(of.others, |field| field.shape),
            Shape::MapOf(value) => *value,
            Shape::Unknown => Shape::Unknown,
            _ => Shape::Leaf,
        }
    }

    /// Returns the path element of a field, `f:NAME`.
    pub(super) fn field_element(self, name: &str) -> Element {
        match self.struct_type().and_then(|of| of.fields.get(name)) {
            Some(field) => Element::Borrowed(&field.element),
            None => ["f:", name].concat().into(),
        }
    }

    pub(super) fn struct_type(self) -> Option<&'static Type> {
        match self {
            Shape::Struct(of) => Some(of),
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
    pub(super) fn items_of(self, value: &Value) -> Option<Vec<(Element, &Value)>> {
        let (Shape::List(..) | Shape::Set) = self else { return None };
        value.as_array()?.iter().map(|item| Some((self.element(item)?, item))).collect()
    }

    /// Returns the structure of a list's elements.
    pub(super) fn item(self) -> Shape {
        match self {
            Shape::List(_, Some(of)) => Shape::Struct(of),
            _ => Shape::Leaf,
        }
    }

    /// Returns the path element of a list's element: `k:{"name":"c"}` or `v:"x"`. It contains only the keys that the
    /// element has. Returns `None` if the element has no key.
    pub(super) fn element(self, item: &Value) -> Option<Element> {
        let Shape::List(keys, _) = self else { return Some(format!("v:{item}").into()) };
        let mut element = Vec::with_capacity(64);
        for key in keys {
            let Some(value) = item.field(key.name).or(key.default.as_ref()) else { continue };
            element.extend_from_slice(if element.is_empty() { b"k:{" } else { b"," });
            json_text::append(&mut element, key.name);
            element.push(b':');
            json_text::append(&mut element, value);
        }
        element.push(b'}');
        (element.len() > 1).then(|| String::from_utf8(element).expect("JSON is text").into())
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
    fn fields_that_go_always_writes_are_always_present() {
        let has =
            |group, kind, path, name| at(group, kind, path).struct_type().unwrap().is_always_present(name);
        assert!(has("", "Pod", &[], "spec") && has("", "Pod", &["spec"], "containers"));
        assert!(has("storage.k8s.io", "CSINode", &["spec"], "drivers"));
        assert!(!has("", "Pod", &["spec"], "volumes") && !has("", "Pod", &["spec"], "affinity"));
    }
}
