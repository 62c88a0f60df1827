//! Rubrics: the items that several marks share. A mark has only their names, so changing an item changes all of them.
//!
//! An item is a row of the [`AnswerSheet`], with its text as the comment. A deleted item leaves an empty row, so that its
//! name is not given to another one.

use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::written::validate_points;
use super::{AnswerSheet, Marking, StoredGradebook};

const KEY_PREFIX: &str = "rubric:";

/// In characters.
const TEXT_LENGTH_MAX: usize = 500;

/// Names the rubric of a question, or of [`super::WHOLE_SUBMISSION`].
#[derive(Debug, Clone, Copy)]
pub struct Rubric<'a> {
    pub lab: &'a str,
    pub question: &'a str,
}

/// A remark with its points, which any number of marks can have.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RubricItem {
    /// Identifies the item in its rubric.
    pub name: String,
    pub text: String,
    /// Negative if it takes points off.
    pub points: f64,
}

impl Rubric<'_> {
    /// The key that its items have in a spreadsheet, such as `rubric:web/why`.
    pub(super) fn key(self) -> String {
        format!("{KEY_PREFIX}{}/{}", self.lab, self.question).trim_end_matches('/').to_lowercase()
    }
}

impl RubricItem {
    /// Checks an item that a person has entered for a question with this maximum, or for a whole submission.
    pub fn validate(&self, question: &str, most: u32) -> Result<(), Text> {
        if self.text.trim().is_empty() || self.text.chars().count() > TEXT_LENGTH_MAX {
            return Err(text!("An item needs a text of at most {TEXT_LENGTH_MAX} characters."));
        }
        validate_points(self.points, question, -i64::from(most)..=i64::from(most))
    }

    /// Says that the item was added or changed.
    pub fn describe_change(&self) -> Text {
        text!("saved the rubric item “{item}” ({points})", item = self.text, points = signed(self.points))
    }

    pub fn describe_deletion(&self) -> Text {
        text!("deleted the rubric item “{item}”", item = self.text)
    }
}

/// Formats a change of points, such as `+1` or `−0.5`.
pub fn signed(points: f64) -> String {
    if points == 0.0 { "0".to_owned() } else { format!("{points:+}").replace('-', "−") }
}

pub(super) fn item_key(rubric_key: &str, name: &str) -> String {
    format!("{rubric_key} {name}")
}

pub(super) fn is_item_key(key: &str) -> bool {
    key.starts_with(KEY_PREFIX)
}

impl AnswerSheet {
    /// Returns the numbered items in the order in which they were added, followed by those that a person has named.
    pub fn items(&self, rubric: Rubric<'_>) -> Vec<RubricItem> {
        let prefix = item_key(&rubric.key(), "");
        let mut items = Vec::new();
        for (key, row) in self.0.range(prefix.clone()..) {
            let Some(name) = key.strip_prefix(&prefix) else { break };
            if !row.is_empty() {
                let points = row.points.unwrap_or(0.0);
                items.push(RubricItem { name: name.to_owned(), text: row.comment.clone(), points });
            }
        }
        items.sort_by_key(|item| item.name.parse().unwrap_or(u32::MAX));
        items
    }

    /// Returns the name for a new item.
    pub fn free_item_name(&self, rubric: Rubric<'_>) -> String {
        let mut names = (1..).map(|number: u32| number.to_string());
        names.find(|name| !self.has_had_item(rubric, name)).expect("the numbers do not end")
    }

    /// Adds an item, or replaces the one with its name.
    pub fn set_item(&mut self, rubric: Rubric<'_>, item: &RubricItem) {
        let row =
            Marking { points: Some(item.points), comment: item.text.trim().to_owned(), ..Marking::default() };
        self.set(&item_key(&rubric.key(), &item.name), row);
    }

    /// Deletes an item, so that it no longer counts in any mark.
    pub fn delete_item(&mut self, rubric: Rubric<'_>, name: &str) {
        self.set(&item_key(&rubric.key(), name), Marking::default());
    }

    /// Whether the rubric has an item with this name, or has had one.
    pub(super) fn has_had_item(&self, rubric: Rubric<'_>, name: &str) -> bool {
        self.0.contains_key(&item_key(&rubric.key(), name))
    }

    /// Returns the rows of all items.
    pub(super) fn rubrics(&self) -> AnswerSheet {
        let mut rubrics = self.clone();
        rubrics.0.retain(|key, _| is_item_key(key));
        rubrics
    }

    /// Adds the items of the previous run whose rows are missing.
    pub(super) fn with_rubrics_of(&self, previous: Option<&StoredGradebook>) -> AnswerSheet {
        let mut sheet = previous.map(|previous| previous.rubrics.clone()).unwrap_or_default();
        sheet.set_all(self);
        sheet
    }
}
