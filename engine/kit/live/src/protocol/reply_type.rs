//! Finds the JSON schema of a reply, from which a test generates the types of the page's scripts.

use std::marker::PhantomData;

use schemars::{JsonSchema, Schema, SchemaGenerator};

/// Finds the schema of a reply. An inherent function takes precedence over that of a trait, so [`WithoutSchema`] applies
/// only to the types that do not derive `JsonSchema`. These are `unknown` to the page.
pub struct ReplyType<T>(PhantomData<T>);

impl<T: JsonSchema> ReplyType<T> {
    pub fn schema(generator: &mut SchemaGenerator) -> Schema {
        generator.subschema_for::<T>()
    }
}

pub trait WithoutSchema {
    fn schema(_: &mut SchemaGenerator) -> Schema {
        true.into()
    }
}

impl<T> WithoutSchema for ReplyType<T> {}
