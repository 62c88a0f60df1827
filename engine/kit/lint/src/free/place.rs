//! A position in a manifest.

use labkit_api::json::Json;
use serde_json::Value;

use crate::effect::workloads::{containers, pod_pointer};

const SHORT_PATH_MAX: usize = 48;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Segment {
    Key(String),
    Index(usize),
}

/// The path to a value in a manifest. The default is the whole manifest.
#[derive(Debug, Clone, Default)]
pub(super) struct Place {
    pub segments: Vec<Segment>,
    /// For a reader: `.spec.containers[web].ports[0]`.
    pub path: String,
}

impl Place {
    /// `pointer` is a JSON pointer that leads through mappings only.
    pub fn of_pointer(pointer: &str) -> Place {
        pointer.split('/').skip(1).fold(Place::default(), |place, key| place.field(key))
    }

    pub fn field(&self, key: &str) -> Place {
        self.with(Segment::Key(key.to_owned()), &format!(".{key}"))
    }

    pub fn item(&self, index: usize, item: &Value) -> Place {
        match item.as_str().or(item["name"].as_str()) {
            Some(name) => self.with(Segment::Index(index), &format!("[{name}]")),
            None => self.with(Segment::Index(index), &format!("[{index}]")),
        }
    }

    /// The place after the last item of a list. A reader gets the path of the list.
    pub fn end_of(&self, list: &[Value]) -> Place {
        self.with(Segment::Index(list.len()), "")
    }

    fn with(&self, segment: Segment, suffix: &str) -> Place {
        let mut place = self.clone();
        place.segments.push(segment);
        place.path.push_str(suffix);
        place
    }

    /// The keys that lead to the place, without the indexes of lists.
    pub fn keys(&self) -> Vec<&str> {
        let keys = self.segments.iter().filter_map(|segment| match segment {
            Segment::Key(key) => Some(key.as_str()),
            Segment::Index(_) => None,
        });
        keys.collect()
    }

    /// The name of the field, or of the list that has the item.
    pub fn key(&self) -> &str {
        self.keys().last().copied().unwrap_or_default()
    }

    /// Returns the value that is `levels` above this place in a manifest, or null if there is none.
    pub fn value_in<'a>(&self, manifest: &'a Value, levels: usize) -> &'a Value {
        let segments = &self.segments[..self.segments.len().saturating_sub(levels)];
        segments.iter().fold(manifest, |value, segment| match segment {
            Segment::Key(key) => &value[key],
            Segment::Index(index) => &value[index],
        })
    }

    /// Sets the value, or removes it if it is null. The manifest must have the place's parent.
    pub fn set(&self, manifest: &mut Value, value: &Value) {
        let Some((last, parents)) = self.segments.split_last() else { return };
        let parent = parents.iter().fold(manifest, |value, segment| match segment {
            Segment::Key(key) => &mut value[key],
            Segment::Index(index) => &mut value[index],
        });
        match (parent, last) {
            (Value::Array(items), Segment::Index(index)) if value.is_null() => {
                items.remove(*index);
            }
            (Value::Array(items), Segment::Index(index)) if *index == items.len() => {
                items.push(value.clone());
            }
            (parent, Segment::Index(index)) => parent[index] = value.clone(),
            (parent, Segment::Key(key)) if value.is_null() => {
                parent.remove(key);
            }
            (parent, Segment::Key(key)) => parent[key] = value.clone(),
        }
    }

    /// The path without the prefix that leads to the pod's spec, or to its container if it has only one.
    pub fn short_path(&self, manifest: &Value) -> String {
        let mut prefixes = Vec::new();
        if let Some(pod) = pod_pointer(manifest) {
            let spec = Place::of_pointer(pod).field("spec");
            let all: Vec<&Value> = containers(manifest).collect();
            if let [only] = all[..] {
                prefixes.push(spec.field("containers").item(0, only).path);
            }
            prefixes.push(spec.path);
        }
        prefixes.extend([".spec.jobTemplate.spec", ".spec", ".metadata", ""].map(str::to_owned));
        let short = prefixes.iter().find_map(|prefix| self.path.strip_prefix(prefix)?.strip_prefix('.'));
        match short {
            // Alone, it would be taken for the name of the object.
            Some("name") => "container.name".to_owned(),
            short => without_middle(short.unwrap_or_default()),
        }
    }
}

/// Shortens a long path to its first field and as many of the last ones as fit.
fn without_middle(path: &str) -> String {
    if path.len() <= SHORT_PATH_MAX {
        return path.to_owned();
    }
    let Some((first, rest)) = path.split_once('.') else { return path.to_owned() };
    let mut end = rest;
    while first.len() + end.len() > SHORT_PATH_MAX
        && let Some((_, shorter)) = end.split_once('.')
    {
        end = shorter;
    }
    if end == rest { path.to_owned() } else { format!("{first}…{end}") }
}
