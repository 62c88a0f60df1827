//! Parses manifests: text with several YAML documents, read as kubectl reads it.

use std::ops::Range;

use labkit_api::merge_keys;
use labkit_text::{Text, text};
use serde::Deserialize;
use serde::de::Error;
use serde_json::Value;

use super::limits::exceeded_limit;
use super::lookalikes::{find_cause, invalid_yaml, with_plain_spaces};
use super::scalars::{read_manifest_as_kubectl, spellings};

/// The reason why a manifest cannot be parsed.
#[derive(Debug)]
pub struct ManifestError {
    /// Byte range in the manifest.
    pub span: Range<usize>,
    pub message: Text,
}

impl ManifestError {
    /// Locates and describes an error of the YAML parser.
    fn of_syntax(text: &str, error: &serde_yaml::Error) -> ManifestError {
        let offset = match error.location() {
            Some(location) => byte_at(text, location.line(), location.column()),
            None => 0,
        };
        match find_cause(text, offset) {
            Some(cause) => ManifestError { span: cause.span, message: cause.message },
            None => ManifestError { span: offset..offset, message: invalid_yaml(&error.to_string()) },
        }
    }

    /// Formats the error with its line number, for a manifest that is embedded in another file.
    ///
    /// # Panics
    /// May panic if `text` is not the manifest that was parsed.
    pub fn within(self, text: &str) -> Text {
        let line = text[..self.span.start].matches('\n').count() + 1;
        let message = self.message;
        text!("line {line} of the manifest: {message}")
    }
}

/// Parses a text with several YAML documents. Empty documents are skipped.
pub fn parse_manifest(text: &str) -> Result<Vec<Value>, ManifestError> {
    if let Some(message) = exceeded_limit(text) {
        return Err(ManifestError { span: 0..0, message });
    }
    let mut documents = parse_with_retry(text).map_err(|error| ManifestError::of_syntax(text, &error))?;
    documents.retain(|document| !document.is_null());
    Ok(documents)
}

/// Parses a text, and tries again with plain spaces if special ones have made it invalid or changed its structure.
/// Otherwise, they may be intended.
fn parse_with_retry(text: &str) -> Result<Vec<Value>, serde_yaml::Error> {
    let first_attempt = parse(text);
    let Some(plain) = with_plain_spaces(text) else { return first_attempt };
    match first_attempt {
        Ok(documents) if documents.iter().any(has_special_space) => parse(&plain),
        Ok(documents) => Ok(documents),
        // The position of the first error is the one that refers to the user's text.
        Err(first_error) => parse(&plain).map_err(|_| first_error),
    }
}

fn parse(text: &str) -> Result<Vec<Value>, serde_yaml::Error> {
    let mut documents = Vec::new();
    for yaml in serde_yaml::Deserializer::from_str(text) {
        let mut document = Value::deserialize(yaml)?;
        merge_keys::apply(&mut document).map_err(serde_yaml::Error::custom)?;
        documents.push(document);
    }
    for (document, spellings) in documents.iter_mut().zip(spellings(text)) {
        read_manifest_as_kubectl(document, &spellings);
    }
    Ok(documents)
}

/// Whether the parser treated a special space as part of a key or value, because YAML only knows plain spaces.
fn has_special_space(value: &Value) -> bool {
    match value {
        Value::String(text) => is_misread_entry(text),
        Value::Array(items) => items.iter().any(has_special_space),
        Value::Object(fields) => {
            fields.iter().any(|(key, field)| starts_with_special_space(key) || has_special_space(field))
        }
        _ => false,
    }
}

/// Whether a string looks like `name: web`, but was not read as a mapping because a special space follows the colon.
fn is_misread_entry(text: &str) -> bool {
    let Some((key, rest)) = text.split_once(':') else { return false };
    let is_key = !key.is_empty() && key.chars().all(|c| c.is_alphanumeric() || "-_./".contains(c));
    is_key && !text.contains('\n') && starts_with_special_space(rest)
}

fn starts_with_special_space(text: &str) -> bool {
    text.starts_with(|c: char| !c.is_ascii() && c.is_whitespace())
}

/// Converts a line and a column in characters to a byte offset. Both start at 1.
fn byte_at(text: &str, line: usize, column: usize) -> usize {
    let start: usize = text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
    let character = text[start..].char_indices().nth(column.saturating_sub(1));
    character.map_or(text.len(), |(byte, _)| start + byte)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check_refusal(text: &str, place: Range<usize>, says: &str) {
        let problem = parse_manifest(text).expect_err("the manifest is invalid");
        assert!(
            problem.span == place && problem.message.en.contains(says),
            "{:?} {}",
            problem.span,
            problem.message.en
        );
    }

    #[test]
    fn special_spaces_are_accepted_in_manifests() {
        let plain = parse_manifest("metadata:\n  name: web\nspec:\n  a: 1\n").ok();
        assert!(plain.is_some());
        for text in [
            "metadata:\n  name:\u{a0}web\nspec:\n  a: 1\n",
            "metadata:\n\u{a0}\u{a0}name: web\nspec:\n  a:\u{a0}1\n",
        ] {
            assert_eq!(parse_manifest(text).ok(), plain, "{text}");
        }
        let prose = "data: {a: 'one\u{a0}two: three'}";
        assert_eq!(parse_manifest(prose).unwrap()[0]["data"]["a"], "one\u{a0}two: three");
    }

    #[test]
    fn syntax_errors_are_reported_with_their_position() {
        check_refusal("kind: Pod\nmetadata:\n\tname: web\n", 20..21, "a tab");
        check_refusal("kind: Pod\nmetadata：\n  name: web\n", 18..21, "looks like YAML's `:`");
    }

    #[test]
    fn common_syntax_errors_of_both_parsers_are_translated() {
        for text in [
            "a: b: c",
            "- a\nb: c",
            "a:\n    b: 1\n  c: 2",
            "a: 1\nb\nc: 2",
            "[a",
            "{a: 1",
            "a: 'b",
            "a: @b",
            "a: *b",
        ] {
            let of_file = super::super::Document::parse("", text).unwrap_err().remove(0).message;
            for message in [of_file, parse_manifest(text).unwrap_err().message] {
                let korean = message.for_language(labkit_text::Language::Ko);
                assert!(!korean.contains(|c: char| c.is_ascii_lowercase()), "{text}: {korean}");
            }
        }
    }

    #[test]
    fn scalars_are_read_as_by_kubectl_unless_the_field_needs_a_string() {
        let text = "---\n# empty\n---\n\
            {apiVersion: v1, kind: ConfigMap, immutable: &a yes, data: {a: *a, mode: 0400}}\n---\n\
            kind: List\nitems:\n- apiVersion: example.com/v1\n  kind: Website\n  metadata: {labels: {tls: off}}\n  \
            spec: {<<: {tls: off}, mode: 0400, quoted: 'off', tagged: !!str off}\n";
        let read = parse_manifest(text).unwrap();
        assert_eq!(
            (&read[0]["immutable"], &read[0]["data"]),
            (&json!(true), &json!({"a": "yes", "mode": "0400"}))
        );
        let custom = &read[1]["items"][0];
        assert_eq!(custom["metadata"]["labels"]["tls"], "off");
        assert_eq!(custom["spec"], json!({"tls": false, "mode": 256, "quoted": "off", "tagged": "off"}));
    }
}
