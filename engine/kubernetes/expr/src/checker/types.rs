//! The types of CEL, and the shapes that add sizes to them. Counterparts: cel-go's `types.Type`, Kubernetes' `DeclType`.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

pub(super) const OPTIONAL: &str = "optional_type";

/// The static type of a value.
#[derive(Debug, Clone, PartialEq)]
pub enum CelType {
    /// Known only in the evaluation.
    Dyn,
    /// The type of a part with an error. It fits everywhere, so that one mistake is reported once.
    Error,
    /// Not inferred yet, such as the type of the elements of `[]`.
    Variable(usize),
    /// A type without parameters: `int`, `null`, `net.IP`.
    Simple(&'static str),
    /// `list(T)`, `map(K, V)`, `optional_type(T)` or `type(T)`.
    Generic(&'static str, Arc<[CelType]>),
    Object(Arc<Object>),
}

/// A type with fields. Types with different names are different, even if their fields are the same.
#[derive(Debug, Clone)]
pub struct Object {
    pub(super) name: String,
    /// `None` if every field exists and has the type `dyn`.
    pub(super) fields: Option<BTreeMap<String, Shape>>,
}

/// A type with the sizes of its values.
#[derive(Debug, Clone)]
pub struct Shape {
    pub of: CelType,
    /// Length of the shortest value in JSON.
    pub json_bytes_min: u64,
    /// Maximum length of a string, a list or a map. Upstream has 0 for numbers and objects.
    pub(super) size_max: u64,
    /// The elements of a list or the values of a map.
    pub(super) element: Option<Arc<Shape>>,
}

impl PartialEq for Object {
    fn eq(&self, other: &Object) -> bool {
        self.name == other.name
    }
}

impl CelType {
    pub const BOOL: CelType = CelType::Simple("bool");
    pub const INT: CelType = CelType::Simple("int");
    pub const NULL: CelType = CelType::Simple("null");
    pub const STRING: CelType = CelType::Simple("string");

    pub fn list(element: CelType) -> CelType {
        CelType::Generic("list", Arc::new([element]))
    }

    pub fn map(key: CelType, value: CelType) -> CelType {
        CelType::Generic("map", Arc::new([key, value]))
    }

    pub fn optional(value: CelType) -> CelType {
        CelType::Generic(OPTIONAL, Arc::new([value]))
    }

    pub fn object(name: &str, fields: BTreeMap<String, Shape>) -> CelType {
        CelType::Object(Arc::new(Object { name: name.to_owned(), fields: Some(fields) }))
    }

    /// Adds a field to a type that has fields.
    pub fn add_field(&mut self, name: &str, of: CelType) {
        if let CelType::Object(object) = self
            && let Some(fields) = &mut Arc::make_mut(object).fields
        {
            fields.insert(name.to_owned(), Shape::new(of, u64::MAX));
        }
    }

    /// The name without parameters.
    pub(super) fn name(&self) -> &str {
        match self {
            CelType::Dyn | CelType::Variable(_) => "dyn",
            CelType::Error => "!error!",
            CelType::Simple(name) | CelType::Generic(name, _) => name,
            CelType::Object(object) => &object.name,
        }
    }

    pub(super) fn parameters(&self) -> &[CelType] {
        match self {
            CelType::Generic(_, parameters) => parameters,
            _ => &[],
        }
    }

    /// Returns the type with each of its parameters replaced. If none changes, both types share their memory.
    pub(super) fn with_parameters(&self, replace: &mut dyn FnMut(&CelType) -> CelType) -> CelType {
        match self {
            CelType::Generic(name, all) => {
                let replaced: Arc<[CelType]> = all.iter().map(replace).collect();
                CelType::Generic(name, if replaced == *all { all.clone() } else { replaced })
            }
            other => other.clone(),
        }
    }

    /// The type inside an optional.
    pub(super) fn held(&self) -> Option<&CelType> {
        self.parameters().first().filter(|_| self.name() == OPTIONAL)
    }

    pub(super) fn is_text(&self) -> bool {
        matches!(self, CelType::Simple("string" | "bytes"))
    }

    /// Whether all values have the size 1.
    pub(super) fn is_scalar(&self) -> bool {
        matches!(self, CelType::Simple("bool" | "double" | "duration" | "int" | "timestamp" | "uint"))
            || self.held().is_some_and(CelType::is_scalar)
    }

    /// Whether a value can be compared with `null`.
    pub(super) fn is_nullable(&self) -> bool {
        !matches!(
            self.name(),
            "bool" | "bytes" | "double" | "int" | "list" | "map" | "string" | "type" | "uint"
        )
    }

    /// The type that a variable of a policy has for later expressions. Only CEL's own types are kept.
    pub fn of_policy_variable(&self) -> CelType {
        match self {
            CelType::Simple(name) if !name.contains('.') => self.clone(),
            CelType::Generic("list" | "map", _) => self.with_parameters(&mut CelType::of_policy_variable),
            _ => CelType::Dyn,
        }
    }
}

impl fmt::Display for CelType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.parameters() {
            [] => f.write_str(self.name()),
            parameters => write!(f, "{}({})", self.name(), listed(parameters)),
        }
    }
}

pub(super) fn listed(types: &[CelType]) -> String {
    types.iter().map(CelType::to_string).collect::<Vec<_>>().join(", ")
}

impl Shape {
    /// The shape of values without parts, or whose parts have no known size.
    pub fn new(of: CelType, size_max: u64) -> Shape {
        Shape { of, json_bytes_min: 1, size_max, element: None }
    }

    pub fn list(element: Shape, size_max: u64) -> Shape {
        let of = CelType::list(element.of.clone());
        Shape { of, json_bytes_min: 2, size_max, element: Some(Arc::new(element)) }
    }

    /// The shape of a map whose keys are strings.
    pub fn map(value: Shape, size_max: u64) -> Shape {
        Shape { of: CelType::map(CelType::STRING, value.of.clone()), ..Shape::list(value, size_max) }
    }

    pub(super) fn field(&self, name: &str) -> Option<&Shape> {
        let CelType::Object(object) = &self.of else { return None };
        object.fields.as_ref()?.get(name)
    }
}
