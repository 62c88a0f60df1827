//! The values of an evaluation. Clones share their content, and maps are ordered by key.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use base64::Engine;
use jiff::SignedDuration;
use semver::Version;
use serde_json::Value as Json;

use crate::library::authorizer::{Answer, Question, Stage};
use crate::library::formats::Format;
use crate::library::quantities::Amount;
use crate::library::time;
use crate::library::urls::Url;
use crate::numerals::Numeral;

/// Text of this length has the weight of one node.
const BYTES_PER_WEIGHT: usize = 16;

/// A CEL value.
#[derive(Debug, Clone)]
pub enum Value {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Double(f64),
    String(Arc<str>),
    Bytes(Arc<[u8]>),
    /// Nanoseconds.
    Duration(i64),
    /// The time since 1970, and the offset from UTC in seconds.
    Timestamp(SignedDuration, i32),
    List(Arc<List>),
    Map(Arc<Map>),
    Optional(Option<Arc<Value>>),
    Type(&'static str),
    Url(Arc<Url>),
    Ip(IpAddr),
    Cidr(ipnet::IpNet),
    Quantity(Arc<Amount>),
    Semver(Arc<Version>),
    Format(&'static Format),
    /// The authorizer, or a question to it that is not complete yet.
    Authorizer(Stage, Arc<Question>),
    Decision(Arc<Answer>),
    /// An answer in a lab that is both a text and a number.
    Numeral(Arc<Numeral>),
    /// `variables` in a policy. Its fields are evaluated when they are read.
    Variables,
    /// A field that does not have the format of its schema. Reading it fails with this message.
    Invalid(Arc<str>),
}

/// What identifies the elements of a list: `x-kubernetes-list-type`.
#[derive(Debug, Clone, Default)]
pub enum Identity {
    #[default]
    Position,
    Value,
    Fields(Arc<[String]>),
}

#[derive(Debug, Clone, Default)]
pub struct List {
    pub(crate) items: Vec<Value>,
    pub(crate) identity: Identity,
    extent: Extent,
}

#[derive(Debug, Clone, Default)]
pub struct Map {
    pub(crate) entries: BTreeMap<Key, Value>,
    /// Whether the keys are escaped names of fields, such as `__namespace__`.
    pub(crate) is_escaped: bool,
    extent: Extent,
}

/// A value in a total order, in which `1`, `1u` and `1.0` are equal.
#[derive(Debug, Clone)]
pub(crate) struct Key(pub Value);

/// The size of a value with everything in it. Shared parts count each time they occur.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Extent {
    /// The work of one traversal.
    pub weight: u64,
    pub depth: u32,
}

impl Extent {
    fn add(&mut self, part: Extent) {
        self.weight = self.weight.saturating_add(part.weight);
        self.depth = self.depth.max(part.depth);
    }

    fn enclosed(self) -> Extent {
        Extent { weight: self.weight.saturating_add(1), depth: self.depth + 1 }
    }
}

impl List {
    pub(crate) fn push(&mut self, item: Value) {
        self.extent.add(item.extent());
        self.items.push(item);
    }

    /// Returns what identifies an element of a set or a map list.
    pub(crate) fn key_of(&self, item: &Value) -> Key {
        let (Identity::Fields(names), Value::Map(map)) = (&self.identity, item) else {
            return Key(item.clone());
        };
        let field = |name: &String| map.get(&name.as_str().into()).cloned().unwrap_or(Value::Null);
        Key(Value::list(names.iter().map(field).collect()))
    }

    fn equals(&self, other: &List) -> bool {
        if self.items.len() != other.items.len() {
            return false;
        }
        if matches!(self.identity, Identity::Position) {
            return self.items.iter().zip(&other.items).all(|(own, other)| own.equals(other));
        }
        let own: BTreeMap<Key, &Value> = self.items.iter().map(|item| (self.key_of(item), item)).collect();
        other.items.iter().all(|item| own.get(&self.key_of(item)).is_some_and(|own| own.equals(item)))
    }
}

impl Map {
    pub(crate) fn get(&self, key: &Value) -> Option<&Value> {
        self.entries.get(&Key(key.clone()))
    }

    /// Returns false if the key was there already.
    pub(crate) fn insert(&mut self, key: Value, value: Value) -> bool {
        self.extent.add(key.extent());
        self.extent.add(value.extent());
        self.entries.insert(Key(key), value).is_none()
    }
}

impl Value {
    pub fn list(items: Vec<Value>) -> Value {
        Value::list_of(items, Identity::Position)
    }

    /// Creates a list. Unless its elements are identified by position, `==` ignores their order and `+` merges.
    pub fn list_of(items: Vec<Value>, identity: Identity) -> Value {
        let mut extent = Extent::default();
        items.iter().for_each(|item| extent.add(item.extent()));
        Value::List(Arc::new(List { items, identity, extent }))
    }

    pub fn map(entries: Vec<(Value, Value)>) -> Value {
        Value::map_of(entries, false)
    }

    /// Creates an object of a schema. A field `__namespace__` can also be read as `namespace`.
    pub fn object(fields: Vec<(Value, Value)>) -> Value {
        Value::map_of(fields, true)
    }

    fn map_of(entries: Vec<(Value, Value)>, is_escaped: bool) -> Value {
        let mut map = Map { is_escaped, ..Map::default() };
        for (key, value) in entries {
            map.insert(key, value);
        }
        Value::Map(Arc::new(map))
    }

    pub fn optional(value: Option<Value>) -> Value {
        Value::Optional(value.map(Arc::new))
    }

    pub(crate) fn strings(texts: &[impl AsRef<str>]) -> Value {
        Value::list(texts.iter().map(|text| text.as_ref().into()).collect())
    }

    pub(crate) fn extent(&self) -> Extent {
        let of_bytes = |bytes: usize| Extent { weight: 1 + (bytes / BYTES_PER_WEIGHT) as u64, depth: 0 };
        match self {
            Value::String(text) => of_bytes(text.len()),
            Value::Bytes(bytes) => of_bytes(bytes.len()),
            Value::List(list) => list.extent.enclosed(),
            Value::Map(map) => map.extent.enclosed(),
            Value::Optional(Some(value)) => value.extent().enclosed(),
            Value::Numeral(numeral) => numeral.text.extent(),
            Value::Url(url) => of_bytes(url.text.len()),
            Value::Semver(version) => of_bytes(version.pre.len()),
            Value::Authorizer(_, question) => of_bytes(question.bytes()),
            _ => of_bytes(0),
        }
    }

    pub(crate) fn type_name(&self) -> &'static str {
        match self {
            Value::Null => "null_type",
            Value::Bool(_) => "bool",
            Value::Int(_) => "int",
            Value::Uint(_) => "uint",
            Value::Double(_) => "double",
            Value::String(_) => "string",
            Value::Bytes(_) => "bytes",
            Value::Duration(_) => "google.protobuf.Duration",
            Value::Timestamp(..) => "google.protobuf.Timestamp",
            Value::List(_) => "list",
            Value::Map(_) => "map",
            Value::Optional(_) => "optional_type",
            Value::Type(_) => "type",
            Value::Url(_) => "kubernetes.URL",
            Value::Ip(_) => "net.IP",
            Value::Cidr(_) => "net.CIDR",
            Value::Quantity(_) => "kubernetes.Quantity",
            Value::Semver(_) => "kubernetes.Semver",
            Value::Format(_) => "kubernetes.NamedFormat",
            Value::Authorizer(stage, _) => stage.type_name(),
            Value::Decision(_) => "kubernetes.authorization.Decision",
            Value::Numeral(numeral) => numeral.given.type_name(),
            Value::Variables => "kubernetes.variables",
            Value::Invalid(_) => "error",
        }
    }

    /// CEL's `==`. Values of different types are not equal, except for numbers.
    pub(crate) fn equals(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Null, Value::Null) | (Value::Optional(None), Value::Optional(None)) => true,
            (Value::List(left), Value::List(right)) => left.equals(right),
            (Value::Map(left), Value::Map(right)) => {
                let mut pairs = left.entries.iter().zip(&right.entries);
                left.entries.len() == right.entries.len()
                    && pairs.all(|(left, right)| left.0 == right.0 && left.1.equals(right.1))
            }
            (Value::Optional(Some(left)), Value::Optional(Some(right))) => left.equals(right),
            (Value::Type(left), Value::Type(right)) => left == right,
            (Value::Invalid(left), Value::Invalid(right)) => left == right,
            (Value::Url(left), Value::Url(right)) => left.text == right.text,
            (Value::Ip(left), Value::Ip(right)) => left == right,
            (Value::Cidr(left), Value::Cidr(right)) => left == right,
            (Value::Quantity(left), Value::Quantity(right)) => left.quantity == right.quantity,
            (Value::Semver(left), Value::Semver(right)) => left.cmp_precedence(right).is_eq(),
            (Value::Format(left), Value::Format(right)) => left.name == right.name,
            (Value::Authorizer(stage, left), Value::Authorizer(other, right)) => {
                stage == other && left == right
            }
            (Value::Decision(left), Value::Decision(right)) => left == right,
            _ => self.compare(other) == Some(Ordering::Equal),
        }
    }

    /// The order of CEL's `<`. Returns `None` for types without an order, and for NaN.
    pub(crate) fn compare(&self, other: &Value) -> Option<Ordering> {
        Some(match (self, other) {
            (Value::Bool(left), Value::Bool(right)) => left.cmp(right),
            (Value::String(left), Value::String(right)) => left.cmp(right),
            (Value::Bytes(left), Value::Bytes(right)) => left.cmp(right),
            (Value::Duration(left), Value::Duration(right)) => left.cmp(right),
            (Value::Timestamp(left, _), Value::Timestamp(right, _)) => left.cmp(right),
            (Value::Numeral(left), Value::String(_)) => left.text.compare(other)?,
            (Value::Numeral(left), _) => left.number.compare(other)?,
            (_, Value::Numeral(_)) => other.compare(self)?.reverse(),
            (Value::Double(_), _) | (_, Value::Double(_)) => self.double()?.partial_cmp(&other.double()?)?,
            _ => self.integer()?.cmp(&other.integer()?),
        })
    }

    pub(crate) fn integer(&self) -> Option<i128> {
        match self {
            Value::Int(number) => Some((*number).into()),
            Value::Uint(number) => Some((*number).into()),
            Value::Numeral(numeral) => numeral.number.integer(),
            _ => None,
        }
    }

    pub(crate) fn double(&self) -> Option<f64> {
        match self {
            Value::Double(number) => Some(*number),
            Value::Numeral(numeral) => numeral.number.double(),
            other => other.integer().map(|number| number as f64),
        }
    }

    /// Returns `None` for a value that has no JSON form. A duration becomes its nanoseconds. `utc` is the
    /// spelling of a timestamp's offset of zero.
    pub(crate) fn to_json(&self, utc: &str) -> Option<Json> {
        Some(match self {
            Value::Null | Value::Optional(None) => Json::Null,
            Value::Bool(bool) => (*bool).into(),
            Value::Int(number) | Value::Duration(number) => (*number).into(),
            Value::Uint(number) => (*number).into(),
            Value::Double(number) => (*number).into(),
            Value::String(text) => (**text).into(),
            Value::Bytes(bytes) => base64::engine::general_purpose::STANDARD.encode(bytes).into(),
            Value::Timestamp(time, offset) => time::format_timestamp(*time, *offset).replace('Z', utc).into(),
            Value::Optional(Some(value)) => value.to_json(utc)?,
            Value::Numeral(numeral) => numeral.given.to_json(utc)?,
            Value::List(list) => {
                Json::Array(list.items.iter().map(|item| item.to_json(utc)).collect::<Option<_>>()?)
            }
            Value::Map(map) => {
                let mut fields = serde_json::Map::new();
                for (key, value) in &map.entries {
                    fields.insert(key.0.to_text(), value.to_json(utc)?);
                }
                Json::Object(fields)
            }
            _ => return None,
        })
    }

    /// Returns the value for a message.
    pub(crate) fn to_text(&self) -> String {
        match self {
            Value::String(text) => text.to_string(),
            Value::Numeral(numeral) => numeral.text.to_text(),
            other => other.to_json("Z").map_or_else(|| other.type_name().to_owned(), |json| json.to_string()),
        }
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        Value::String(text.into())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Value {
        Value::String(text.into())
    }
}

/// Whole numbers become `int`, never `uint`, so that they can be combined with literals.
impl From<&Json> for Value {
    fn from(json: &Json) -> Value {
        match json {
            Json::Null => Value::Null,
            Json::Bool(bool) => Value::Bool(*bool),
            Json::Number(number) => match number.as_i64() {
                Some(int) => Value::Int(int),
                None => Value::Double(number.as_f64().unwrap_or(f64::NAN)),
            },
            Json::String(text) => text.as_str().into(),
            Json::Array(items) => Value::list(items.iter().map(Value::from).collect()),
            Json::Object(fields) => {
                Value::map(fields.iter().map(|(name, field)| (name.as_str().into(), field.into())).collect())
            }
        }
    }
}

fn total_order(left: &Value, right: &Value) -> Ordering {
    let rank = |value: &Value| match value {
        Value::Double(number) if number.is_nan() => "nan",
        Value::Int(_) | Value::Uint(_) | Value::Double(_) => "number",
        other => other.type_name(),
    };
    match (left, right) {
        (Value::List(left), Value::List(right)) => {
            let mut orders =
                left.items.iter().zip(&right.items).map(|(left, right)| total_order(left, right));
            orders.find(|order| order.is_ne()).unwrap_or_else(|| left.items.len().cmp(&right.items.len()))
        }
        (Value::Map(left), Value::Map(right)) => {
            let pairs = left.entries.iter().zip(&right.entries);
            let mut orders =
                pairs.map(|(left, right)| left.0.cmp(right.0).then_with(|| total_order(left.1, right.1)));
            orders.find(|order| order.is_ne()).unwrap_or_else(|| left.entries.len().cmp(&right.entries.len()))
        }
        _ => left.compare(right).unwrap_or_else(|| rank(left).cmp(rank(right))),
    }
}

impl Ord for Key {
    fn cmp(&self, other: &Key) -> Ordering {
        total_order(&self.0, &other.0)
    }
}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Key) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Key {
    fn eq(&self, other: &Key) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Key {}
