//! Reads YAML with the values that Kustomize gives to unquoted scalars, and counts the size of expanded aliases.
//!
//! serde_yaml's parser and Go's both derive from libyaml, so they accept the same texts.

use std::fmt;

use labkit_api::{merge_keys, yaml_scalar};
use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use crate::error::{Error, Result, invalid};
use crate::limits::{Usage, VALUE_BYTES, check_nesting};

/// Kustomize uses two YAML libraries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// For kustomizations and JSON patches: `yes` is true, and the last of two equal keys counts.
    Settings,
    /// For objects and strategic merge patches: `yes` is a string, a date is a time, and keys must be unique.
    Objects,
}

pub(crate) struct Document {
    pub value: Value,
    /// The JSON pointers of the fields that have no value at all, unlike those with `null`.
    pub blank_fields: Vec<String>,
}

/// Returns the documents of a text that are not empty.
pub(crate) fn documents(text: &str, dialect: Dialect, usage: &mut Usage) -> Result<Vec<Document>> {
    let mut reader = Reader { text, dialect, usage, path: Vec::new(), blank_fields: Vec::new(), limit: None };
    let mut documents = Vec::new();
    for document in serde_yaml::Deserializer::from_str(text) {
        let read = (&mut reader).deserialize(document);
        let mut value = read.map_err(|cause| reader.limit.take().unwrap_or_else(|| syntax_error(&cause)))?;
        merge_keys::apply(&mut value).map_err(|message| invalid!("{message}"))?;
        if !value.is_null() {
            documents.push(Document { value, blank_fields: std::mem::take(&mut reader.blank_fields) });
        }
    }
    Ok(documents)
}

/// Returns the first document of a text in the dialect for settings, or null.
pub(crate) fn settings(text: &str, usage: &mut Usage) -> Result<Value> {
    let first = documents(text, Dialect::Settings, usage)?.into_iter().next();
    Ok(first.map_or(Value::Null, |document| document.value))
}

/// Returns a scalar as text.
pub(crate) fn scalar_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn syntax_error(cause: &serde_yaml::Error) -> Error {
    let text = cause.to_string();
    let problem = text.split(" at line ").next().unwrap_or(&text);
    invalid!("yaml: line {}: {problem}", cause.location().map_or(1, |location| location.line()))
}

struct Reader<'a> {
    text: &'a str,
    dialect: Dialect,
    usage: &'a mut Usage,
    /// The keys and indexes that lead to the current value.
    path: Vec<String>,
    blank_fields: Vec<String>,
    /// The limit that has stopped the parser, whose own errors can carry only a text.
    limit: Option<Error>,
}

impl Reader<'_> {
    fn count<E: de::Error>(&mut self, bytes: usize) -> Result<(), E> {
        self.limit = self.usage.add_bytes(bytes).and_then(|()| check_nesting(self.path.len())).err();
        self.limit.as_ref().map_or(Ok(()), |limit| Err(E::custom(limit)))
    }

    /// Returns the texts before and after a scalar. The parser lends a scalar on one line as a slice of the whole text.
    fn surroundings(&self, scalar: &str) -> Option<(&str, &str)> {
        let start = scalar.as_ptr().addr().checked_sub(self.text.as_ptr().addr())?;
        Some((self.text.get(..start)?, self.text.get(start + scalar.len()..)?))
    }

    /// An object's own annotations keep their text, so `1.10` does not become `1.1`.
    fn is_at_annotation(&self) -> bool {
        self.dialect == Dialect::Objects
            && self.path.len() == 3
            && self.path[..2] == ["metadata", "annotations"]
    }

    fn unquoted(&self, text: &str) -> Option<Value> {
        match self.dialect {
            Dialect::Settings => yaml_scalar::resolve(text),
            Dialect::Objects if self.is_at_annotation() => None,
            Dialect::Objects if is_date(text) => Some(format!("{text}T00:00:00Z").into()),
            Dialect::Objects => yaml_scalar::resolve(text).filter(Value::is_number),
        }
    }

    /// Whether the line of a key ends after the colon.
    fn is_blank(&self, key: &str) -> bool {
        let Some((_, after)) = self.surroundings(key) else { return false };
        let rest = after.trim_start_matches(['"', '\'', ':', ' ']);
        rest.is_empty() || rest.starts_with(['\r', '\n', '#'])
    }

    fn pointer(&self) -> String {
        self.path.iter().map(|step| format!("/{}", step.replace('~', "~0").replace('/', "~1"))).collect()
    }
}

impl<'de> DeserializeSeed<'de> for &mut Reader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        self.count(VALUE_BYTES)?;
        if self.is_at_annotation() {
            deserializer.deserialize_option(self)
        } else {
            deserializer.deserialize_any(self)
        }
    }
}

impl<'de> Visitor<'de> for &mut Reader<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.is_at_annotation() { "a string" } else { "a value that JSON can represent" })
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_none<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, annotation: D) -> Result<Value, D::Error> {
        annotation.deserialize_str(self)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E: de::Error>(self, value: f64) -> Result<Value, E> {
        yaml_scalar::resolve(&value.to_string())
            .ok_or_else(|| E::custom(format!("unsupported value: {value}")))
    }

    fn visit_str<E: de::Error>(self, value: &str) -> Result<Value, E> {
        self.count(value.len())?;
        let is_quoted = |before: &str| before.ends_with(['"', '\'']) || before.trim_end().ends_with("!!str");
        let is_plain = self.surroundings(value).is_some_and(|(before, _)| !is_quoted(before));
        let resolved = if is_plain { self.unquoted(value) } else { None };
        Ok(resolved.unwrap_or_else(|| value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        loop {
            self.path.push(items.len().to_string());
            let item = access.next_element_seed(&mut *self)?;
            self.path.pop();
            let Some(item) = item else { return Ok(Value::Array(items)) };
            items.push(item);
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((key, is_blank)) = access.next_key_seed(Key(self))? {
            if self.dialect == Dialect::Objects && fields.contains_key(&key) {
                return Err(de::Error::custom(format!("mapping key {key:?} already defined")));
            }
            self.count(key.len())?;
            self.path.push(key.clone());
            let mut value = access.next_value_seed(&mut *self)?;
            if is_blank && value.is_null() && self.is_at_annotation() {
                value = "".into();
            } else if is_blank && value.is_null() {
                let pointer = self.pointer();
                self.count(pointer.len())?;
                self.blank_fields.push(pointer);
            }
            self.path.pop();
            fields.insert(key, value);
        }
        Ok(Value::Object(fields))
    }
}

/// Reads a key as text, and whether its line has no value.
struct Key<'a>(&'a Reader<'a>);

impl<'de> DeserializeSeed<'de> for Key<'_> {
    type Value = (String, bool);

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(String, bool), D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for Key<'_> {
    type Value = (String, bool);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a key")
    }

    fn visit_str<E>(self, key: &str) -> Result<(String, bool), E> {
        Ok((key.to_owned(), self.0.is_blank(key)))
    }
}

fn is_date(text: &str) -> bool {
    let numbers: Vec<u16> = text.split('-').map_while(|part| part.parse().ok()).collect();
    let [year @ 1000..=9999, month @ 1..=12, day @ 1..=31] = numbers[..] else { return false };
    text == format!("{year}-{month:02}-{day:02}")
}
