//! The templates with which `lab.yaml`, `solution/`, `right/` and `wrong/` refer to variants.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine};
use labkit_notation::template::plain_text;
use serde_json::Value;

/// The templates of a variant: its value, the value as text, and that text as in the `data` of a Secret.
pub fn template_names(variant: &str) -> [String; 3] {
    [variant.to_owned(), format!("string({variant})"), format!("base64({variant})")]
}

/// Whether an expression is one of the templates of a variant.
pub(crate) fn is_template_of(expression: &str, variant: &str) -> bool {
    template_names(variant).iter().any(|name| name == expression)
}

/// Whether a part of a file has a template of a variant.
pub(crate) fn uses_variant(part: &Value, variant: &str) -> bool {
    let text = part.to_string();
    template_names(variant).iter().any(|name| text.contains(&format!("${{{name}}}")))
}

/// The values of all templates of these variants.
pub fn template_values(variants: &BTreeMap<String, Value>) -> BTreeMap<String, Value> {
    let of_variant = |(name, value): (&String, &Value)| {
        let text = plain_text(value);
        let encoded = BASE64_STANDARD.encode(&text);
        template_names(name).into_iter().zip([value.clone(), text.into(), encoded.into()])
    };
    variants.iter().flat_map(of_variant).collect()
}
