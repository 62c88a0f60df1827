//! `labs/course.yaml`: the course's sessions and their labs, in order.

use std::collections::BTreeMap;

use labkit_notation::string_or_mapping;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};

use crate::lab::ApiVersion;
use crate::page::within;
use crate::translations::without_language;

/// Marks an entry as a name in the built-in course.
pub const BUILT_IN_PREFIX: &str = "builtin:";

/// The folder in which a course's built-in labs appear. They are as deep as in the built-in course, so their links to
/// the manual work.
pub const BUILT_IN_FOLDER: &str = "builtin";

/// A course, organized as sessions that contain labs.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Course {
    pub api_version: ApiVersion,
    pub kind: CourseKind,
    /// A permanent name, such as how-kubernetes-works-inside. Students' points are stored under it, so the title may
    /// change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub id: Option<String>,
    /// The course's title.
    pub title: Text,
    /// When students see the solutions of the labs that they have: never (the default), always, from a date in UTC such as
    /// 2026-10-05, or from a time such as 2026-10-05 09:00+09:00.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solutions: Option<String>,
    /// The sessions, in the order in which they are taught.
    pub sessions: Vec<CourseSession>,
}

/// `Course`, the kind of this file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum CourseKind {
    #[default]
    Course,
}

/// One session of a course.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct CourseSession {
    /// A short name, unique in the course: session-2. A folder with this name may contain README.md, which the book shows
    /// before the session's labs, and lecturer.md, a page for lecturers.
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
    pub id: String,
    /// The session's title.
    pub title: Text,
    /// The built-in session whose chapter and lecturer's notes this session takes: builtin:session-2. By default, they
    /// come with a whole session in `labs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^builtin:"))]
    pub chapter: Option<String>,
    /// The session's labs, in order. A session with only a lecture has none.
    #[serde(default, deserialize_with = "read_entries", serialize_with = "write_entries")]
    pub labs: Vec<LabEntry>,
    /// Further pages to read, in order. They follow the session's README.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pages: Vec<PageEntry>,
}

/// A page of a session, as a mapping, or as a string with the value of `page`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "PageEntry", extend("type" = ["string", "object"]))]
pub struct PageEntry {
    /// A Markdown file, relative to this file and without its language: week-1/thursday.md.
    pub page: String,
    /// The entry of `labs` that the page follows. By default, it comes before the labs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

string_or_mapping!(PageEntry);

impl PageEntry {
    fn parse(page: &str) -> Result<PageEntry, Text> {
        Ok(PageEntry { page: page.to_owned(), after: None })
    }

    /// The path as links spell it.
    pub fn path(&self) -> String {
        without_language(&within("", &self.page).unwrap_or_default())
    }
}

/// A lab of a session, as a mapping, or as a string with the value of `lab`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("type" = ["string", "object"]))]
pub struct LabEntry {
    /// A folder, relative to this file, or a built-in name without a space: builtin:kill-the-leader, builtin:session-2,
    /// builtin:drill-42 or builtin:drills.
    pub lab: String,
    /// The lab's number in the course, such as 2.4. By default, it is derived from the lab's position in its session.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[0-9]+[.][0-9]+$"))]
    pub number: Option<String>,
    /// Whether the lab is an exam. Students get it only when you hand it out, and then without its checks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exam: bool,
    /// Withholds the lab from students: while it is false, or before a date in UTC such as 2026-10-05, or before a time such
    /// as 2026-10-05 09:00+09:00.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("type" = ["boolean", "string"]))]
    pub released: Option<Value>,
    /// When students see this lab's solution, in place of the course's `solutions`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solutions: Option<String>,
    /// Another title for a built-in lab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Text>,
    /// Another total for a built-in lab. Its checks share the points in proportion, and each keeps at least one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1000))]
    pub points: Option<u32>,
    /// Another expected working time for a built-in lab, in minutes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 240))]
    pub minutes: Option<u32>,
    /// The ids of the tasks of a built-in lab that students do. Only the last tasks can be left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1))]
    pub tasks: Vec<String>,
    /// Markdown that follows the title on the page of a built-in lab. Links are relative to this file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<Text>,
    /// Markdown for a section at the end of the page of a built-in lab. Links are relative to this file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Text>,
}

fn read_entries<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<LabEntry>, D::Error> {
    let read = |entry: Value| match entry {
        Value::String(lab) => Ok(LabEntry::new(&lab)),
        mapping => serde_json::from_value(mapping).map_err(D::Error::custom),
    };
    Vec::deserialize(deserializer)?.into_iter().map(read).collect()
}

fn write_entries<S: Serializer>(entries: &[LabEntry], serializer: S) -> Result<S::Ok, S::Error> {
    let is_plain = |entry: &LabEntry| *entry == LabEntry::new(&entry.lab);
    serializer.collect_seq(
        entries.iter().map(|entry| if is_plain(entry) { json!(entry.lab) } else { json!(entry) }),
    )
}

impl Course {
    /// The labs of all sessions, in order.
    pub fn entries(&self) -> impl Iterator<Item = &LabEntry> {
        self.sessions.iter().flat_map(|session| &session.labs)
    }

    /// Numbers the entries by their position. A session has the number that ends its id, else its own position.
    /// Sessions with the same number count their labs together.
    pub fn positions(&self) -> Vec<String> {
        let mut counts = BTreeMap::new();
        let mut positions = Vec::new();
        for (index, session) in self.sessions.iter().enumerate() {
            let number_in_id = session.id.rsplit('-').next().and_then(|number| number.parse().ok());
            let number: usize = number_in_id.unwrap_or(index + 1);
            let count = counts.entry(number).or_insert(0);
            positions.extend((1..=session.labs.len()).map(|place| format!("{number}.{}", *count + place)));
            *count += session.labs.len();
        }
        positions
    }

    /// Returns the number of each lab by its folder: that of its entry, else the one that its lab.yaml has `stated`,
    /// else its position. A lab also gets its position if another lab has its number.
    pub fn numbers(&self, stated: impl Fn(&str) -> Option<String>) -> BTreeMap<String, String> {
        let positions = self.positions();
        let wanted = |(entry, position): (&LabEntry, &String)| {
            entry.number.clone().or_else(|| stated(&entry.lab)).unwrap_or_else(|| position.clone())
        };
        let mut numbers: Vec<String> = self.entries().zip(&positions).map(wanted).collect();
        // A lab that falls back to its position can collide with another one there, so this repeats.
        let collides = |numbers: &[String], index: usize| {
            let number = &numbers[index];
            *number != positions[index] && numbers.iter().filter(|other| *other == number).count() > 1
        };
        while let Some(index) = (0..numbers.len()).rfind(|index| collides(&numbers, *index)) {
            numbers[index].clone_from(&positions[index]);
        }
        self.entries().map(|entry| entry.lab.clone()).zip(numbers).collect()
    }
}

impl LabEntry {
    pub fn new(lab: &str) -> LabEntry {
        LabEntry { lab: lab.to_owned(), ..LabEntry::default() }
    }

    /// The name after `builtin:`.
    pub fn built_in(&self) -> Option<&str> {
        self.lab.strip_prefix(BUILT_IN_PREFIX)
    }

    /// The name of the lab, which is that of its folder.
    pub fn name(&self) -> &str {
        let path = self.built_in().unwrap_or(&self.lab).trim_end_matches('/');
        path.rsplit('/').next().unwrap_or(path)
    }

    /// The first field that changes the lab itself.
    pub(crate) fn changed_field(&self) -> Option<&'static str> {
        let fields = [
            ("title", self.title.is_some()),
            ("points", self.points.is_some()),
            ("minutes", self.minutes.is_some()),
            ("tasks", !self.tasks.is_empty()),
            ("before", self.before.is_some()),
            ("after", self.after.is_some()),
        ];
        fields.into_iter().find(|(_, is_set)| *is_set).map(|(name, _)| name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// In a folder such as `a=1.2`, lab.yaml states a number.
    #[track_caller]
    fn check(sessions: &[(&str, &[&str])], expected: &[&str]) {
        let sessions: Vec<_> =
            sessions.iter().map(|(id, labs)| json!({"id": id, "title": "T", "labs": labs})).collect();
        let course =
            json!({"apiVersion": ApiVersion::V1, "kind": "Course", "title": "T", "sessions": sessions});
        let course: Course = serde_json::from_value(course).unwrap();
        let numbers = course.numbers(|folder| Some(folder.split_once('=')?.1.to_owned()));
        assert_eq!(numbers.values().collect::<Vec<_>>(), expected);
    }

    #[test]
    fn two_labs_never_have_one_number() {
        check(&[("one", &["a=1.2", "b=1.1", "c=7.7"])], &["1.2", "1.1", "7.7"]);
        check(&[("one", &["a=1.2", "b"])], &["1.1", "1.2"]);
        check(&[("one", &["a=1.2", "b=1.3", "c"])], &["1.1", "1.2", "1.3"]);
        check(&[("one", &["a=2.4", "b=2.4"])], &["2.4", "1.2"]);
        check(&[("intro", &["a"]), ("week-1", &["b"]), ("week-5", &["c"])], &["1.1", "1.2", "5.1"]);
    }
}
