//! A snapshot split into its parts, and the difference between two snapshots. A list is compared by its common prefix and
//! a map by its members, so an entry stores little more than its new steps:
//!
//! ```json
//! {"steps": {"splice": {"keep": 3, "add": [{"atMs": 900, "step": {}}]}}, "faults": {"replace": 1}}
//! ```
//!
//! The parts stay unparsed, so their memory is proportional to their text, and no number is rounded.

use std::collections::BTreeMap;
use std::fmt;

use labkit_edition::Edition;
use serde::de::{self, DeserializeOwned, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

use crate::error::WorkError;
use crate::limits::RECORDS_MAX;

/// Maximum number of a snapshot's fields. It has fewer than 40.
const FIELDS_MAX: usize = 100;

/// JSON text without line breaks.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Json(Box<RawValue>);

/// The fields of a snapshot, by name.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub(crate) struct State(BTreeMap<String, Field>);

#[derive(Debug, Clone, PartialEq)]
enum Field {
    Scalar(Json),
    List(Vec<Json>),
    Map(BTreeMap<String, Json>),
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Edit {
    Replace(Json),
    Splice { keep: usize, add: Json },
    Update { set: Json, remove: Json },
    Remove,
}

/// Returns the edition that a difference gives its snapshot, if it sets one.
pub(crate) fn edition_set_by(difference: &Json) -> Option<Edition> {
    #[derive(Deserialize)]
    struct Edits {
        edition: Edit,
    }

    match serde_json::from_str::<Edits>(difference.text()).ok()?.edition {
        Edit::Replace(edition) => edition.parse().ok(),
        _ => None,
    }
}

impl Json {
    pub fn of(value: &impl Serialize) -> Json {
        Json(to_raw_value(value).expect("work is plain data"))
    }

    pub fn text(&self) -> &str {
        self.0.get()
    }

    /// The number of items or members. A scalar has none.
    pub fn length(&self) -> usize {
        serde_json::Deserializer::from_str(self.text()).deserialize_any(LengthVisitor).unwrap_or(0)
    }

    /// Returns an object with only one of its members, or `None` if it lacks that member.
    pub fn with_only(&self, name: &str) -> Result<Option<Json>, WorkError> {
        let mut members: BTreeMap<String, Json> = self.parse()?;
        members.retain(|member, _| member == name);
        Ok((!members.is_empty()).then(|| Json::of(&members)))
    }

    /// Counts before it allocates, so that many tiny items are refused cheaply.
    pub fn parse<T: DeserializeOwned>(&self) -> Result<T, WorkError> {
        if self.length() > RECORDS_MAX {
            return Err(WorkError::TooLarge);
        }
        Ok(serde_json::from_str(self.text())?)
    }
}

impl PartialEq for Json {
    fn eq(&self, other: &Json) -> bool {
        self.text() == other.text()
    }
}

impl State {
    pub fn of(snapshot: &impl Serialize) -> Result<State, WorkError> {
        // A line break in JSON is always white space, for example in an export that an editor has formatted.
        let text = serde_json::to_string(snapshot)?.replace(['\r', '\n'], "");
        let fields: BTreeMap<String, Json> = Json(RawValue::from_string(text)?).parse()?;
        let mut state = State::default();
        for (name, value) in fields {
            state.insert(&name, value)?;
        }
        Ok(state)
    }

    pub fn insert(&mut self, name: &str, value: Json) -> Result<(), WorkError> {
        self.0.insert(name.to_owned(), Field::of(value)?);
        self.check_size()
    }

    pub fn remove(&mut self, name: &str) -> Option<Json> {
        self.0.remove(name).map(|field| Json::of(&field))
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Parses a field that every snapshot has.
    pub fn require<T: DeserializeOwned>(&self, name: &'static str) -> Result<T, WorkError> {
        let field = self.0.get(name).ok_or_else(|| WorkError::Malformed(de::Error::missing_field(name)))?;
        Json::of(field).parse()
    }

    pub fn length(&self, name: &str) -> usize {
        self.0.get(name).map_or(0, Field::length)
    }

    /// Whether this is the same run as `earlier`, with all of its steps.
    pub fn continues(&self, earlier: &State) -> bool {
        let has_all_steps = match (self.0.get("steps"), earlier.0.get("steps")) {
            (Some(Field::List(steps)), Some(Field::List(first))) => steps.starts_with(first),
            _ => false,
        };
        has_all_steps && self.0.get("chance") == earlier.0.get("chance")
    }

    /// Returns the edits that turn `parent` into this state.
    pub fn difference_from(&self, parent: &State) -> Json {
        let mut edits = BTreeMap::new();
        for (name, field) in &self.0 {
            let old = parent.0.get(name);
            if old != Some(field) {
                edits.insert(name, field.edit_from(old));
            }
        }
        edits.extend(parent.0.keys().filter(|name| !self.has(name)).map(|name| (name, Edit::Remove)));
        Json::of(&edits)
    }

    pub fn apply(&mut self, difference: &Json) -> Result<(), WorkError> {
        for (name, edit) in difference.parse::<BTreeMap<String, Edit>>()? {
            let field = match (edit, self.0.remove(&name)) {
                (Edit::Remove, _) => continue,
                (Edit::Replace(value), _) => Field::of(value)?,
                (Edit::Splice { keep, add }, Some(Field::List(mut items))) => {
                    items.truncate(keep);
                    items.extend(add.parse::<Vec<Json>>()?);
                    Field::List(items)
                }
                (Edit::Update { set, remove }, Some(Field::Map(mut members))) => {
                    for member in remove.parse::<Vec<String>>()? {
                        members.remove(&member);
                    }
                    members.extend(set.parse::<BTreeMap<String, Json>>()?);
                    Field::Map(members)
                }
                _ => return Err(WorkError::Malformed(de::Error::custom("an entry does not fit its parent"))),
            };
            self.0.insert(name, field);
            self.check_size()?;
        }
        Ok(())
    }

    fn check_size(&self) -> Result<(), WorkError> {
        if self.0.len() > FIELDS_MAX || self.0.values().map(Field::length).sum::<usize>() > RECORDS_MAX {
            return Err(WorkError::TooLarge);
        }
        Ok(())
    }
}

impl Field {
    fn of(value: Json) -> Result<Field, WorkError> {
        Ok(match value.text().as_bytes() {
            [b'[', ..] => Field::List(value.parse()?),
            [b'{', ..] => Field::Map(value.parse()?),
            _ => Field::Scalar(value),
        })
    }

    fn length(&self) -> usize {
        match self {
            Field::Scalar(_) => 0,
            Field::List(items) => items.len(),
            Field::Map(members) => members.len(),
        }
    }

    fn edit_from(&self, old: Option<&Field>) -> Edit {
        match (old, self) {
            (Some(Field::List(old)), Field::List(new)) => {
                let keep = old.iter().zip(new).take_while(|(old, new)| old == new).count();
                Edit::Splice { keep, add: Json::of(&&new[keep..]) }
            }
            (Some(Field::Map(old)), Field::Map(new)) => {
                let set: BTreeMap<_, _> =
                    new.iter().filter(|(name, value)| old.get(*name) != Some(value)).collect();
                let remove: Vec<_> = old.keys().filter(|name| !new.contains_key(*name)).collect();
                Edit::Update { set: Json::of(&set), remove: Json::of(&remove) }
            }
            _ => Edit::Replace(Json::of(self)),
        }
    }
}

impl Serialize for Field {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Field::Scalar(value) => value.serialize(serializer),
            Field::List(items) => items.serialize(serializer),
            Field::Map(members) => members.serialize(serializer),
        }
    }
}

struct LengthVisitor;

impl<'de> Visitor<'de> for LengthVisitor {
    type Value = usize;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list or a map")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<usize, A::Error> {
        let mut length = 0;
        while items.next_element::<IgnoredAny>()?.is_some() {
            length += 1;
        }
        Ok(length)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<usize, A::Error> {
        let mut length = 0;
        while members.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {
            length += 1;
        }
        Ok(length)
    }
}
