//! Selects the fields of a document that a reader needs, so that no values are built for the others.

use saphyr_parser::Event;

/// The part of a value that is read.
#[derive(Debug, Clone, Copy)]
pub enum Fields {
    All,
    Nothing,
    /// These keys of a mapping, or of each mapping in a list.
    Keys(&'static [(&'static str, Fields)]),
}

/// Follows the events of the parser, and decides which of them belong to the wanted fields.
pub(super) struct Selection {
    root: Fields,
    /// The innermost collection is last.
    open: Vec<Collection>,
}

struct Collection {
    wanted: Fields,
    is_mapping: bool,
    /// What is wanted of the value that follows the last key, until that value begins.
    next_value: Option<Fields>,
    /// The number of wanted keys so far.
    found: usize,
}

impl Selection {
    pub fn new(root: Fields) -> Selection {
        Selection { root, open: Vec::new() }
    }

    /// Takes the next event, and returns whether it is wanted.
    pub fn keeps(&mut self, event: &Event<'_>) -> bool {
        let wanted = match event {
            Event::Scalar(..) | Event::Alias(_) => self.begin_node(event),
            Event::MappingStart(..) | Event::SequenceStart(..) => {
                let wanted = self.begin_node(event);
                let is_mapping = matches!(event, Event::MappingStart(..));
                self.open.push(Collection { wanted, is_mapping, next_value: None, found: 0 });
                wanted
            }
            Event::MappingEnd | Event::SequenceEnd => {
                self.open.pop().expect("the parser closes what it opened").wanted
            }
            _ => Fields::All,
        };
        !matches!(wanted, Fields::Nothing)
    }

    /// Whether the root is a mapping that is still open, and has had all wanted keys with their values.
    pub fn is_complete(&self) -> bool {
        matches!(
            self.open.as_slice(),
            [Collection { wanted: Fields::Keys(keys), is_mapping: true, next_value: None, found }] if *found == keys.len()
        )
    }

    /// Returns what is wanted of the key, the value or the item that begins with this event.
    fn begin_node(&mut self, event: &Event<'_>) -> Fields {
        let Some(parent) = self.open.last_mut() else { return self.root };
        let Fields::Keys(keys) = parent.wanted else { return parent.wanted };
        if !parent.is_mapping {
            return parent.wanted;
        }
        if let Some(wanted) = parent.next_value.take() {
            return wanted;
        }
        let mut wanted = Fields::Nothing;
        if let Event::Scalar(key, ..) = event
            && let Some((_, of_key)) = keys.iter().find(|(name, _)| **name == **key)
        {
            wanted = *of_key;
            parent.found += 1;
        }
        parent.next_value = Some(wanted);
        wanted
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::document::Document;

    const WANTED: Fields =
        Fields::Keys(&[("title", Fields::All), ("tasks", Fields::Keys(&[("id", Fields::All)]))]);

    #[track_caller]
    fn check(yaml: &str, expected: Option<Value>) {
        assert_eq!(Document::parse_fields(yaml, WANTED), expected);
    }

    #[test]
    fn only_the_wanted_fields_are_read() {
        check("a: {title: no}\ntitle: {en: [T]}\nb: title", Some(json!({"title": {"en": ["T"]}})));
        check("tasks: [{a: [id], id: 1}, {b: {id: 2}}]", Some(json!({"tasks": [{"id": 1}, {}]})));
        check("? [title]\n: a\ntasks: none", Some(json!({"tasks": "none"})));
        check("title: [", None);
    }

    #[test]
    fn the_reading_ends_with_the_last_wanted_field() {
        check(
            "title: T\ntasks: [{id: a}]\nrest: here\nbroken: [",
            Some(json!({"title": "T", "tasks": [{"id": "a"}]})),
        );
    }

    #[test]
    fn an_alias_can_refer_to_another_field() {
        check("tasks: [&one {id: a, b: c}, *one]", Some(json!({"tasks": [{"id": "a"}, {"id": "a"}]})));
        check("name: &name T\ntitle: *name", Some(json!({"name": "T", "title": "T"})));
    }
}
