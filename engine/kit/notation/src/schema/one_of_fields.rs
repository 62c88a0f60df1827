//! A schema keyword for a mapping that must have exactly one of several fields, as a step has one verb.

use jsonschema::{Keyword, ValidationError};
use labkit_text::{Text, text};
use serde_json::{Map, Value};

use crate::document::list_of;

/// Custom schema keyword: exactly one of these fields must be set.
pub(super) const ONE_OF_FIELDS: &str = "x-one-of-fields";

/// Validates that exactly one field of a group is set. Reports nothing if an unknown field is set instead, because that
/// error is reported separately.
pub(super) struct OneOfFields {
    /// What the mapping is called in messages, such as "step".
    what: String,
    /// The fields of which exactly one must be set.
    names: Vec<String>,
    /// All fields that the mapping may have.
    known: Vec<String>,
}

impl OneOfFields {
    pub(super) fn new(parent: &Map<String, Value>, keyword: &Value) -> OneOfFields {
        let names =
            keyword["fields"].as_array().into_iter().flatten().filter_map(Value::as_str).map(str::to_owned);
        let known = parent
            .get("properties")
            .and_then(Value::as_object)
            .into_iter()
            .flat_map(|fields| fields.keys().cloned());
        OneOfFields {
            what: keyword["what"].as_str().unwrap_or("entry").to_owned(),
            names: names.collect(),
            known: known.collect(),
        }
    }

    pub(super) fn problem(&self, instance: &Value) -> Option<Text> {
        let fields = instance.as_object()?;
        let set: Vec<&str> =
            self.names.iter().map(String::as_str).filter(|name| fields.contains_key(*name)).collect();
        let what = Text::translated(&self.what);
        match set.as_slice() {
            [_] => None,
            [] if fields.keys().any(|field| !self.known.contains(field)) => None,
            [] => {
                let names = list_of(self.names.iter().map(String::as_str));
                Some(text!("this {what} is incomplete; add one of {names}"))
            }
            several => {
                let count = several.len();
                let names = list_of(several.iter().copied());
                Some(text!("this {what} has {count} verbs ({names}), but only one is allowed"))
            }
        }
    }
}

impl<'i> Keyword<'i> for OneOfFields {
    fn validate(&self, instance: &'i Value) -> Result<(), ValidationError<'i>> {
        self.problem(instance).map_or(Ok(()), |message| Err(ValidationError::custom(message.en)))
    }

    fn is_valid(&self, instance: &'i Value) -> bool {
        self.problem(instance).is_none()
    }
}
