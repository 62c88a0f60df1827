//! Describes an object of any kind as a tree of its fields.

use labkit_api::canonical::go_text;
use labkit_api::json::Json;
use serde_json::Value;

use super::page::Page;

/// Fields of `metadata` that the tree omits.
const OMITTED: [&str; 5] = ["annotations", "labels", "managedFields", "name", "namespace"];
const ACRONYMS: [&str; 4] = ["API", "GUID", "UID", "URL"];

pub(super) fn object(page: &mut Page, object: &Value) {
    page.head(object);
    let mut rest = object.clone();
    if let Some(metadata) = rest["metadata"].as_object_mut() {
        metadata.retain(|name, _| !OMITTED.contains(&name.as_str()));
    }
    tree(page, &rest, "");
}

pub(super) fn tree(page: &mut Page, map: &Value, indent: &str) {
    let inner = format!("{indent}  ");
    for (name, value) in map.entries() {
        let label = label(name);
        let children = match value {
            Value::Object(_) => std::slice::from_ref(value),
            Value::Array(items) => items,
            _ => {
                page.line(format!("{indent}{label}:\t{}", go_text(value)));
                continue;
            }
        };
        page.line(format!("{indent}{label}:"));
        for child in children {
            if child.is_object() {
                tree(page, child, &inner)
            } else {
                page.line(format!("{inner}{}", go_text(child)))
            }
        }
    }
}

/// Splits the name of a field into capitalized words: `API Version` for `apiVersion`.
fn label(name: &str) -> String {
    if name.contains(|letter: char| !letter.is_alphabetic() && letter != '-') {
        return name.to_owned();
    }
    let mut words: Vec<String> = Vec::new();
    let mut previous: Option<char> = None;
    for letter in name.chars() {
        let starts_word = previous.is_none_or(|previous| {
            (previous == '-') != (letter == '-') || (letter.is_uppercase() && !previous.is_uppercase())
        });
        match words.last_mut() {
            Some(word) if !starts_word => word.push(letter),
            _ => words.push(letter.to_uppercase().collect()),
        }
        previous = Some(letter);
    }
    let spelled = |word: String| {
        if ACRONYMS.contains(&word.to_uppercase().as_str()) { word.to_uppercase() } else { word }
    };
    words.into_iter().map(spelled).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_names_become_words() {
        let names = ["apiVersion", "uid", "podCIDRs", "openAPIV3Schema", "x-list", "baseUrl"];
        assert_eq!(
            names.map(label),
            ["API Version", "UID", "Pod CIDRs", "openAPIV3Schema", "X - List", "Base URL"]
        );
    }
}
