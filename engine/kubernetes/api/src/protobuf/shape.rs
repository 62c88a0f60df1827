//! Follows a path through the fields of a built-in kind, so that a mistyped field can be reported without an object.

use super::schema::Struct;
use crate::resource::GroupVersionKind;

/// The fields that a value can have. A list has the shape of its items.
#[derive(Clone, Copy)]
pub struct Shape(Option<&'static Struct>);

impl Shape {
    /// The shape of a map, a scalar or a custom resource, which accepts every name.
    pub const ANY: Shape = Shape(None);

    pub fn of_kind(gvk: &GroupVersionKind) -> Shape {
        Shape(Struct::of_kind(gvk))
    }

    /// Returns the shape of a field, or else the names of the fields that exist.
    pub fn field(self, name: &str) -> Result<Shape, Vec<&'static str>> {
        let Some(message) = self.0 else { return Ok(Shape::ANY) };
        match message.fields().get(name) {
            Some(field) => Ok(Shape(field.inner())),
            None if matches!(name, "apiVersion" | "kind") => Ok(Shape::ANY),
            None => Err(message.fields().keys().copied().collect()),
        }
    }
}
