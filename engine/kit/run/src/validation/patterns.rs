//! Finds the mistakes in a pattern when its lab is loaded.

use labkit_api::json::Json;
use labkit_api::protobuf::shape::Shape;
use labkit_notation::document::Part;
use labkit_notation::objects::{ObjectRef, resource};
use labkit_notation::template::escaped;
use labkit_text::text;
use serde_json::Value;

use super::validator::Validator;
use crate::pattern::Operator;
use crate::pattern::operators::OPERATORS;

/// The fields of schemas and patches that look like operators.
const FIELDS: [&str; 7] = ["$ref", "$schema", "$id", "$defs", "$comment", "$patch", "$retainKeys"];

pub fn shape_of(objects: &ObjectRef) -> Shape {
    let resource = resource(&objects.kind, objects.api_version.as_deref());
    resource.map_or(Shape::ANY, |resource| Shape::of_kind(&resource.gvk))
}

impl Validator<'_> {
    /// Reports the fields of a pattern that no object of this shape can have.
    pub fn pattern_fields(&mut self, at: &str, pattern: &Value, shape: Shape) {
        for (index, item) in pattern.items().iter().enumerate() {
            self.pattern_fields(&format!("{at}/{index}"), item, shape);
        }
        for (name, value) in pattern.entries() {
            let at = format!("{at}/{}", escaped(name));
            let inner = if name.starts_with('$') { Ok(shape) } else { shape.field(name) };
            match inner {
                Ok(inner) => self.pattern_fields(&at, value, inner),
                Err(known) => self.report_unknown(&at, Part::Key, &text!("field"), name, &known),
            }
        }
    }

    /// Reports the first unknown name in a path such as `spec.replicas`.
    pub fn field_path(&mut self, at: &str, path: &str, objects: &ObjectRef) {
        let mut shape = shape_of(objects);
        for name in path.split('.') {
            match shape.field(name) {
                Ok(inner) => shape = inner,
                Err(known) => return self.report_unknown(at, Part::Value, &text!("field"), name, &known),
            }
        }
    }

    /// Reports unknown operators and wrong operands.
    pub fn pattern(&mut self, at: &str, pattern: &Value) {
        for (index, item) in pattern.items().iter().enumerate() {
            self.pattern(&format!("{at}/{index}"), item);
        }
        for (name, value) in pattern.entries() {
            let at = format!("{at}/{}", escaped(name));
            match Operator::named(name) {
                Some(operator) => {
                    if let Some(mistake) = operator.mistake(value) {
                        self.report(&at, mistake);
                    }
                }
                None if name.starts_with('$') && !name.starts_with("${") && !FIELDS.contains(&name) => {
                    let known = OPERATORS.map(|(name, _)| name);
                    self.report_unknown(&at, Part::Key, &text!("operator"), name, &known);
                }
                None => {}
            }
            self.pattern(&at, value);
        }
    }
}
