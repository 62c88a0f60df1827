//! The functions and types that expressions can name, read from `declarations.txt`. Counterparts: cel-go's `stdlib` and
//! `ext`, `k8s.io/apiserver/pkg/cel/{environment,library}`.
//!
//! - `size,.size X -> int for bytes list(A)` declares overloads: names, parameters and the result. A name with a leading
//!   dot is a method of the first parameter. `X` stands for each type after `for`; `A` and `B` are type parameters.
//! - `Name = a,b:string c:int` declares a type with fields.
//! - An indented line continues the one before it.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use super::types::{CelType, OPTIONAL, Object, Shape};

/// The number of type parameters that an overload can have.
pub(super) const TYPE_PARAMETERS: usize = 2;

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::parse(include_str!("declarations.txt")));

/// What a place adds to the language that all of Kubernetes shares.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    Common,
    /// `Object{..}`, `JSONPatch{..}` and `jsonpatch.escapeKey`.
    Mutations,
    /// `cel.bind`.
    DeviceSelectors,
}

/// One signature of a function.
#[derive(Debug)]
pub(super) struct Overload {
    pub name: &'static str,
    pub is_method: bool,
    /// The target of a method is the first one.
    pub parameters: Vec<CelType>,
    pub result: CelType,
}

#[derive(Default)]
struct Table {
    functions: BTreeMap<&'static str, Vec<Overload>>,
    objects: BTreeMap<&'static str, CelType>,
}

impl Table {
    fn parse(text: &'static str) -> Table {
        let mut entries: Vec<Vec<&'static str>> = Vec::new();
        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            match entries.last_mut().filter(|_| line.starts_with(' ')) {
                Some(entry) => entry.extend(line.split_whitespace()),
                None => entries.push(line.split_whitespace().collect()),
            }
        }
        let mut table = Table::default();
        for entry in &entries {
            match entry[1] {
                "=" => table.add_object(entry[0], &entry[2..]),
                _ => table.add_overloads(entry[0], &entry[1..]),
            }
        }
        table
    }

    fn add_object(&mut self, name: &'static str, words: &[&'static str]) {
        let mut fields = BTreeMap::new();
        for word in words {
            let (names, of) = word.split_once(':').expect("a field has a type");
            let shape = Shape::new(self.parse_type(of, ""), u64::MAX);
            fields.extend(names.split(',').map(|name| (name.to_owned(), shape.clone())));
        }
        self.objects.insert(name, CelType::object(name, fields));
    }

    fn add_overloads(&mut self, names: &'static str, words: &[&'static str]) {
        let arrow = words.iter().position(|word| *word == "->").expect("a function has a result");
        for written in names.split(',') {
            let name = written.trim_start_matches('.');
            for each in words.get(arrow + 3..).unwrap_or(&[""]) {
                let parameters = words[..arrow].iter().map(|word| self.parse_type(word, each)).collect();
                let result = self.parse_type(words[arrow + 1], each);
                let overload = Overload { name, is_method: name != written, parameters, result };
                self.functions.entry(name).or_default().push(overload);
            }
        }
    }

    /// `each` is the type that `X` stands for.
    fn parse_type(&self, text: &'static str, each: &'static str) -> CelType {
        match (text, text.strip_suffix(')').and_then(|text| text.split_once('('))) {
            ("A", _) => CelType::Variable(0),
            ("B", _) => CelType::Variable(1),
            ("X", _) => self.parse_type(each, ""),
            ("dyn", _) => CelType::Dyn,
            (_, Some((name, inside))) => {
                let parameters = inside.splitn(if name == "map" { 2 } else { 1 }, ',');
                CelType::Generic(name, parameters.map(|text| self.parse_type(text, each)).collect())
            }
            (name, None) => self.objects.get(name).cloned().unwrap_or(CelType::Simple(name)),
        }
    }
}

impl CelType {
    /// Returns a type that is written as in the table of declarations: `kubernetes.AdmissionRequest`, `list(JSONPatch)`.
    pub fn named(name: &'static str) -> CelType {
        TABLE.parse_type(name, "")
    }
}

pub(super) fn function(name: &str, dialect: Dialect) -> Option<&'static [Overload]> {
    let is_available = dialect == Dialect::Mutations || !name.starts_with("jsonpatch.");
    TABLE.functions.get(name).filter(|_| is_available).map(Vec::as_slice)
}

/// Returns the type of a type's name, as in `type(x) == string`.
pub(super) fn type_value(name: &str) -> Option<CelType> {
    const PLAIN: [&str; 9] =
        ["bool", "bytes", "double", "int", "string", "type", "uint", "net.IP", "net.CIDR"];
    let named = match name {
        "list" => CelType::list(CelType::Dyn),
        "map" => CelType::map(CelType::Dyn, CelType::Dyn),
        "null_type" => CelType::NULL,
        OPTIONAL => CelType::optional(CelType::Dyn),
        "google.protobuf.Duration" => CelType::Simple("duration"),
        "google.protobuf.Timestamp" => CelType::Simple("timestamp"),
        _ => CelType::Simple(PLAIN.into_iter().find(|plain| *plain == name)?),
    };
    Some(CelType::Generic("type", Arc::new([named])))
}

/// Returns the type that an initializer such as `Object.spec{replicas: 1}` creates.
pub(super) fn initializer(name: &str, dialect: Dialect) -> Option<CelType> {
    match name.split('.').next() {
        _ if dialect != Dialect::Mutations => None,
        Some("Object") => Some(CelType::Object(Arc::new(Object { name: name.to_owned(), fields: None }))),
        _ => (name == "JSONPatch").then(|| CelType::named("JSONPatch")),
    }
}
