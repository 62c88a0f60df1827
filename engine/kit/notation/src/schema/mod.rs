//! Validates a document against its JSON schema and explains every violation at its position.

mod explainer;
mod lazy;
mod one_of_fields;

use std::sync::{Arc, OnceLock};

use jsonschema::{Draft, ValidationOptions};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::diagnostic::Diagnostic;
use crate::document::Document;
use explainer::Explainer;
use lazy::LazySchema;
use one_of_fields::{ONE_OF_FIELDS, OneOfFields};

type Check = fn(&str) -> Result<(), Text>;

/// Custom string formats and their parsers.
const FORMATS: &[(&str, Check)] = &[
    ("duration", |text| {
        if text.starts_with("${") {
            Err(text!("`{text}` is not a variant of this lab"))
        } else {
            crate::duration::LabDuration::parse(text).map(drop)
        }
    }),
    ("skippedTime", |text| crate::duration::SkippedTime::parse(text).map(drop)),
    ("offset", |text| crate::duration::Offset::parse(text).map(drop)),
    ("rate", |text| crate::duration::Rate::parse(text).map(drop)),
    ("cel", |text| crate::cel::Cel::compile(text).map(drop).map_err(|error| Text::plain(error.to_string()))),
    ("objects", |text| crate::object_name::ObjectName::of_objects(text).map(drop)),
    ("container", |text| crate::object_name::ObjectName::of_container(text).map(drop)),
    ("objectFields", |text| crate::object_name::ObjectName::of_fields(text).map(drop)),
    ("command", |text| crate::shell_words::split(text).map(drop)),
];

fn options() -> ValidationOptions<'static> {
    // The schemas use no newer keywords, as a test checks. This draft has a much smaller meta-schema to compile.
    let mut options = jsonschema::options().with_draft(Draft::Draft7).should_validate_formats(true);
    for (name, check) in FORMATS {
        options = options.with_format(*name, move |text| check(text).is_ok());
    }
    options.with_keyword(ONE_OF_FIELDS, |parent, names, _path| Ok(Box::new(OneOfFields::new(parent, names))))
}

/// Validates documents against one JSON schema, which is compiled on demand.
pub struct SchemaValidator {
    lazy: Arc<LazySchema>,
    /// Needed only for an invalid document.
    explainer: OnceLock<Explainer>,
    schema: fn() -> Value,
}

impl SchemaValidator {
    pub fn new(schema: fn() -> Value) -> SchemaValidator {
        SchemaValidator { lazy: LazySchema::new(schema()), explainer: OnceLock::new(), schema }
    }

    /// Returns the violations in file order, up to a maximum number.
    pub fn check(&self, document: &Document, value: &Value) -> Vec<Diagnostic> {
        if self.lazy.is_valid(value) {
            return Vec::new();
        }
        self.explainer.get_or_init(|| Explainer::new((self.schema)())).problems(document, value)
    }
}
