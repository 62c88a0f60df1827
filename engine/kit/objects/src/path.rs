//! The place of a value in an object.

use std::fmt;

use labkit_api::json::Json;
use serde_json::Value;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Segment {
    Key(String),
    /// An item of a list, and the text between its brackets. Without one, a reader gets the path of the list.
    Item(usize, Option<String>),
}

/// It is written as in findings and lab files: `spec.containers[name=web].ports[0]`. The default is the whole object.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct FieldPath(Vec<Segment>);

impl FieldPath {
    /// `pointer` is a JSON pointer that leads through mappings only.
    pub fn of_pointer(pointer: &str) -> FieldPath {
        FieldPath(pointer.split('/').skip(1).map(|key| Segment::Key(key.to_owned())).collect())
    }

    pub fn field(&self, key: &str) -> FieldPath {
        self.with(Segment::Key(key.to_owned()))
    }

    /// The place of an item, which is shown by its name if it has one, and else by its position.
    pub fn item(&self, index: usize, item: &Value) -> FieldPath {
        match item["name"].as_str() {
            Some(name) => self.labelled_item(index, format!("name={name}")),
            None => self.labelled_item(index, index),
        }
    }

    /// The place of an item that is shown as `[label]`.
    pub fn labelled_item(&self, index: usize, label: impl ToString) -> FieldPath {
        self.with(Segment::Item(index, Some(label.to_string())))
    }

    /// The place after the last item of a list.
    pub fn end_of(&self, list: &[Value]) -> FieldPath {
        self.with(Segment::Item(list.len(), None))
    }

    fn with(&self, segment: Segment) -> FieldPath {
        let mut path = self.clone();
        path.0.push(segment);
        path
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The keys that lead to the place, without the items of lists.
    pub fn keys(&self) -> Vec<&str> {
        let keys = self.0.iter().filter_map(|segment| match segment {
            Segment::Key(key) => Some(key.as_str()),
            Segment::Item(..) => None,
        });
        keys.collect()
    }

    /// The name of the field, or of the list that has the item.
    pub fn key(&self) -> &str {
        self.keys().last().copied().unwrap_or_default()
    }

    /// Such as `.spec.replicas`. It is empty for the whole object.
    pub fn dotted(&self) -> String {
        if self.is_empty() { String::new() } else { format!(".{self}") }
    }

    /// Returns the value that is `levels` above this place in an object, or null if there is none.
    pub fn value_in<'a>(&self, object: &'a Value, levels: usize) -> &'a Value {
        let segments = &self.0[..self.0.len().saturating_sub(levels)];
        segments.iter().fold(object, |value, segment| match segment {
            Segment::Key(key) => &value[key],
            Segment::Item(index, _) => &value[index],
        })
    }

    /// Sets the value, or removes it if it is null. The object must have the place's parent.
    pub fn set(&self, object: &mut Value, value: &Value) {
        let Some((last, parents)) = self.0.split_last() else { return };
        let parent = parents.iter().fold(object, |value, segment| match segment {
            Segment::Key(key) => &mut value[key],
            Segment::Item(index, _) => &mut value[index],
        });
        match (parent, last) {
            (Value::Array(items), Segment::Item(index, _)) if value.is_null() => {
                items.remove(*index);
            }
            (Value::Array(items), Segment::Item(index, _)) if *index == items.len() => {
                items.push(value.clone());
            }
            (parent, Segment::Item(index, _)) => parent[index] = value.clone(),
            (parent, Segment::Key(key)) if value.is_null() => {
                parent.remove(key);
            }
            (parent, Segment::Key(key)) => parent[key] = value.clone(),
        }
    }
}

impl fmt::Display for FieldPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, segment) in self.0.iter().enumerate() {
            match segment {
                Segment::Key(key) if position == 0 => f.write_str(key)?,
                Segment::Key(key) => write!(f, ".{key}")?,
                Segment::Item(_, Some(label)) => write!(f, "[{label}]")?,
                Segment::Item(_, None) => {}
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_item_is_shown_by_its_name_and_found_by_its_position() {
        let mut pod = json!({"spec": {"containers": [{"name": "web", "args": ["a", "b"]}]}});
        let container = FieldPath::of_pointer("/spec/containers").item(0, &pod["spec"]["containers"][0]);
        let argument = container.field("args").item(1, &json!("b"));
        assert_eq!(argument.to_string(), "spec.containers[name=web].args[1]");
        assert_eq!(argument.keys(), ["spec", "containers", "args"]);
        argument.set(&mut pod, &Value::Null);
        assert_eq!(argument.value_in(&pod, 1), &json!(["a"]));
    }
}
