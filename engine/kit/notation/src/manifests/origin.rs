//! Finds the line of an object, or of one of its fields, in the file that defines it.

use serde_json::Value;

use crate::document::{Document, Part};
use crate::template::{escaped, plain_text};

/// The place of an object in a file.
#[derive(Debug, Clone)]
pub struct Origin {
    pub file: String,
    /// The number of lines before the object's YAML document.
    pub(super) lines_before: usize,
    /// `None` if the document uses YAML that lab files cannot use, such as tags.
    pub(super) document: Option<std::sync::Arc<Document>>,
    /// The object within the document. It is empty except in a `List`.
    pub(super) pointer: String,
}

impl PartialEq for Origin {
    fn eq(&self, other: &Origin) -> bool {
        self.place("") == other.place("")
    }
}

impl Origin {
    /// The origin of an object whose line is unknown, such as a generated one.
    pub(super) fn start_of(file: String) -> Origin {
        Origin { file, lines_before: 0, document: None, pointer: String::new() }
    }

    /// Returns `FILE:LINE` for a path such as `spec.containers[0].image` or `spec.containers[name=web].image`. If the
    /// file lacks that field, the line is that of its nearest parent.
    pub fn place(&self, path: &str) -> String {
        let line = self.document.as_ref().map_or(1, |document| {
            let whole = document.value();
            let object = whole.pointer(&self.pointer).unwrap_or(&Value::Null);
            let pointer = format!("{}{}", self.pointer, pointer_of(object, path));
            document.problem(&pointer, Part::Key, "").line
        });
        format!("{}:{}", self.file, self.lines_before + line)
    }
}

/// Converts a path to a JSON pointer, as far as the value has it.
fn pointer_of(value: &Value, path: &str) -> String {
    let path = path.trim_start_matches('.');
    let Some((key, inner)) = first_segment(value, path) else { return String::new() };
    format!("/{}{}", escaped(&key), pointer_of(inner.value, inner.path))
}

/// A value, and the rest of a path that leads into it.
struct Inner<'a> {
    value: &'a Value,
    path: &'a str,
}

/// Follows the first key or index of a path.
fn first_segment<'a>(value: &'a Value, path: &'a str) -> Option<(String, Inner<'a>)> {
    if let Some((id, rest)) = path.strip_prefix('[').and_then(|inner| inner.split_once(']')) {
        let (key, item) = in_brackets(value, id)?;
        return Some((key, Inner { value: item, path: rest }));
    }
    // The key of a label can contain dots, so the longest key wins.
    let begins_path = |key: &str| {
        path.strip_prefix(key).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let fields = value.as_object()?.iter().filter(|(key, _)| begins_path(key));
    let (key, field) = fields.max_by_key(|(key, _)| key.len())?;
    Some((key.clone(), Inner { value: field, path: &path[key.len()..] }))
}

/// Finds an item by its index or by a field such as `name=web`, or the value of a key.
fn in_brackets<'a>(value: &'a Value, id: &str) -> Option<(String, &'a Value)> {
    let Value::Array(items) = value else { return Some((id.to_owned(), value.get(id)?)) };
    let index = match id.split_once('=') {
        Some((key, wanted)) => items.iter().position(|item| plain_text(&item[key]) == wanted)?,
        None => id.parse().ok()?,
    };
    Some((index.to_string(), items.get(index)?))
}
