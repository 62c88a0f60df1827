//! Bytes in a step, such as the input of a command. They are written as text if possible, and otherwise in base64.

use std::borrow::Cow;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

/// `"rm old.txt\n"`, or `{base64: H4sIAA==}`
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Content(pub Vec<u8>);

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Binary {
    /// Binary data in base64.
    base64: String,
}

impl Content {
    /// The bytes as text, unless they are binary.
    pub fn text(&self) -> Option<&str> {
        std::str::from_utf8(&self.0).ok().filter(|text| !text.contains('\0'))
    }

    /// The text without its last line break, or the size of binary data.
    pub fn description(&self) -> String {
        self.text().map_or_else(|| format!("({} bytes)", self.0.len()), |text| text.trim_end().to_owned())
    }
}

impl Serialize for Content {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.text() {
            Some(text) => text.serialize(serializer),
            None => Binary { base64: BASE64_STANDARD.encode(&self.0) }.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Content {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Content, D::Error> {
        let binary: Binary = match Value::deserialize(deserializer)? {
            Value::String(text) => return Ok(Content(text.into_bytes())),
            other => serde_json::from_value(other).map_err(D::Error::custom)?,
        };
        let bytes = BASE64_STANDARD.decode(binary.base64.split_whitespace().collect::<String>());
        bytes.map(Content).map_err(|error| D::Error::custom(format!("invalid base64: {error}")))
    }
}

impl JsonSchema for Content {
    fn schema_name() -> Cow<'static, str> {
        "Content".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({"anyOf": [{"type": "string"}, generator.subschema_for::<Binary>()]})
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_notation::document::Document;

    #[test]
    fn any_bytes_survive_a_round_trip_through_a_file() {
        let pieces = [
            "", " ", "\n", "\r", "\t", "#", "a:", "\\", "\0", "\x03", "\x7f", "한", "\u{85}", "\u{2028}",
            "\u{feff}",
        ];
        let pairs = pieces.iter().flat_map(|first| pieces.map(|second| format!("{first}{second}")));
        let texts = pairs.flat_map(|pair| ["", "\n", "x\n\n"].map(|end| format!("{pair}{end}").into_bytes()));
        for bytes in texts.chain([(0..=255).collect()]) {
            let written = serde_json::json!({"steps": [{"stdin": Content(bytes.clone())}], "answers": {}});
            let file = labkit_notation::document::to_yaml(&written);
            let read = Document::parse("a.yaml", &file).unwrap_or_else(|_| panic!("{file}")).value();
            assert_eq!(Content::deserialize(&read["steps"][0]["stdin"]).unwrap().0, bytes, "{file}");
        }
    }
}
