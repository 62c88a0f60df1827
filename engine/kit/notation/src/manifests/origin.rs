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

fn pointer_of(value: &Value, path: &str) -> String {
    let path = path.trim_start_matches('.');
    let found = match path.strip_prefix('[').and_then(|inner| inner.split_once(']')) {
        Some((id, rest)) => in_brackets(value, id).map(|(key, item)| (key, item, rest)),
        None => {
            // The key of a label can contain dots.
            let fields = value.as_object().into_iter().flatten().filter_map(|(key, field)| {
                let rest = path.strip_prefix(key.as_str())?;
                (rest.is_empty() || rest.starts_with(['.', '['])).then(|| (key.clone(), field, rest))
            });
            fields.max_by_key(|(key, ..)| key.len())
        }
    };
    found.map_or_else(String::new, |(key, inner, rest)| {
        format!("/{}{}", escaped(&key), pointer_of(inner, rest))
    })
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
