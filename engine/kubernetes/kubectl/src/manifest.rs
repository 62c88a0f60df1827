//! Reads YAML and JSON as kubectl does. Counterparts: `k8s.io/apimachinery/pkg/util/yaml`, `sigs.k8s.io/yaml`.
//!
//! serde_yaml's parser and Go's both derive from libyaml, so they accept the same texts and have the same messages. Only
//! unquoted scalars differ, because Go reads them as YAML 1.1: `no` is false, and `0644` is 420.

use std::fmt;

use labkit_api::{go_json, merge_keys, yaml_scalar};
use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

/// Decodes UTF-8, or UTF-16 with a byte order mark.
pub fn decode_text(bytes: &[u8]) -> String {
    encoding_rs::UTF_8.decode(bytes).0.into_owned()
}

/// Parses the YAML documents or JSON objects of a file, and skips empty ones. Returns the values before the first
/// syntax error, and that error: `error converting YAML to JSON: yaml: line 3: ...`.
pub(crate) fn documents(bytes: &[u8]) -> (Vec<Value>, Option<String>) {
    let text = decode_text(bytes);
    let is_json = text.trim_start().starts_with('{');
    let json_error = match is_json.then(|| serde_json::Deserializer::from_str(&text).into_iter().collect()) {
        Some(Ok(values)) => return (values, None),
        Some(Err(cause)) => Some(json_message(&text, &cause)),
        None => None,
    };
    let mut values = Vec::new();
    for document in split(&text) {
        match parse_yaml(document) {
            Ok(Value::Null) => {}
            Ok(value) => values.push(value),
            Err(cause) => {
                let as_json = json_error.filter(|_| values.is_empty());
                return (values, Some(as_json.unwrap_or(format!("error converting YAML to JSON: {cause}"))));
            }
        }
    }
    (values, None)
}

fn json_message(text: &str, error: &serde_json::Error) -> String {
    let line_start: usize =
        text.split_inclusive('\n').take(error.line().saturating_sub(1)).map(str::len).sum();
    match go_json::check(text.as_bytes()) {
        Err(problem) if !error.is_eof() => format!("json: offset {}: {problem}", line_start + error.column()),
        _ => "unexpected EOF".to_owned(),
    }
}

/// Splits a text at the lines with `---`. Line numbers in errors count from the start of a document.
fn split(text: &str) -> Vec<&str> {
    let (mut documents, mut start, mut end) = (Vec::new(), 0, 0);
    for line in text.split_inclusive('\n') {
        let rest = line.strip_prefix("---").map(str::trim);
        if end > start && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('#')) {
            documents.push(&text[start..end]);
            start = end + line.len();
        }
        end += line.len();
    }
    documents.push(&text[start..]);
    documents
}

/// Parses one JSON value. The error is Go's: `invalid character 'a' looking for beginning of value`.
pub fn parse_json(text: &str) -> Result<Value, String> {
    serde_json::from_str(text)
        .map_err(|cause| go_json::check(text.as_bytes()).err().unwrap_or_else(|| cause.to_string()))
}

/// Parses the first YAML document of a text, which is null if the text is empty. The error is Go's:
/// `yaml: line 3: mapping values are not allowed in this context`.
pub fn parse_yaml(text: &str) -> Result<Value, String> {
    let Some(document) = serde_yaml::Deserializer::from_str(text).next() else { return Ok(Value::Null) };
    let mut value = Reader { text }.deserialize(document).map_err(|cause| go_message(&cause))?;
    merge_keys::apply(&mut value)?;
    Ok(value)
}

/// Go reports the line of an error of the scanner, but the line before an error of the parser.
fn go_message(error: &serde_yaml::Error) -> String {
    const OF_PARSER: [&str; 5] =
        ["expected key", "expected node", "expected '-'", "expected ','", "expected <document start>"];
    let text = error.to_string();
    let problem =
        text.split(" at line ").next().unwrap_or_default().split(", while ").next().unwrap_or_default();
    let line = error.location().map_or(1, |location| location.line());
    match line {
        1 => format!("yaml: {problem}"),
        _ if OF_PARSER.iter().any(|part| problem.contains(part)) => {
            format!("yaml: line {}: {problem}", line - 1)
        }
        _ => format!("yaml: line {line}: {problem}"),
    }
}

#[derive(Clone, Copy)]
struct Reader<'de> {
    text: &'de str,
}

impl<'de> DeserializeSeed<'de> for Reader<'de> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader<'de> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value that JSON can represent")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_none<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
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

    fn visit_f64<E: serde::de::Error>(self, value: f64) -> Result<Value, E> {
        yaml_scalar::resolve(&value.to_string())
            .ok_or_else(|| E::custom(format!("unsupported value: {value}")))
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    /// A scalar on one line is a slice of the text, so the text before it shows whether it has quotes or a tag.
    fn visit_borrowed_str<E>(self, value: &'de str) -> Result<Value, E> {
        let before = self.text.get(..value.as_ptr().addr().wrapping_sub(self.text.as_ptr().addr()));
        let is_plain =
            |before: &&str| !before.ends_with(['"', '\'']) && !before.trim_end().ends_with("!!str");
        Ok(before.filter(is_plain).and_then(|_| yaml_scalar::resolve(value)).unwrap_or_else(|| value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| items.next_element_seed(self).transpose()).collect()
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((key, value)) = entries.next_entry_seed(self, self)? {
            let name = match key {
                Value::String(name) => name,
                Value::Bool(_) | Value::Number(_) => key.to_string(),
                _ => return Err(serde::de::Error::custom(format!("invalid map key: {key}"))),
            };
            fields.insert(name, value);
        }
        Ok(Value::Object(fields))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_unquoted_scalars_are_read_as_yaml_1_1() {
        let text = "a: &x [no, 'no', \"0400\", 0400, !!str on, 1.0, 1_0]\r\nb: *x\r\ny: |\r\n  off\r\n---\n# nothing\n";
        let list = json!([false, "no", "0400", 256, "on", 1, 10]);
        assert_eq!(documents(text.as_bytes()), (vec![json!({"a": list, "b": list, "true": "off\n"})], None));
    }

    #[test]
    fn deep_nesting_and_repeated_aliases_are_refused() {
        let alias = |level: usize| format!("a{}: &a{0} [{}]\n", level + 1, format!("*a{level},").repeat(9));
        assert!(parse_yaml(&format!("a0: &a0 x\n{}", (0..9).map(alias).collect::<String>())).is_err());
        assert!(parse_yaml(&"[".repeat(1000)).is_err());
    }
}
