//! Formats a run's messages as table rows that readers can filter.

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::picture::{Excerpt, FrameKind};
use serde::Serialize;

use crate::Language;
use crate::templates::duration;

/// Limit for a page that loads quickly. The report has the whole timeline.
const ROWS_MAX: usize = 400;

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Timeline {
    pub rows: Vec<Row>,
    /// Names of all components, for the filter.
    pub components: Vec<String>,
    pub shown: usize,
    pub messages: usize,
}

/// A message, or a group of repeated messages.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Row {
    pub id: u64,
    pub time: String,
    pub from: String,
    /// Empty for an event inside a component.
    pub to: String,
    pub text: String,
    /// `×3`, or empty for a single message.
    pub count: String,
    pub failure: bool,
    /// Id of the row that caused this one.
    pub cause: Option<u64>,
}

/// Creates the timeline of a run.
pub fn timeline(excerpt: &Excerpt, language: Language) -> Timeline {
    let summary = excerpt.summary(ROWS_MAX);
    // For each message, the id of the row that shows it.
    let mut row_of = BTreeMap::new();
    for group in &summary.groups {
        for id in &group.ids {
            row_of.insert(*id, group.first.id);
        }
    }

    let mut rows = Vec::new();
    let mut components = BTreeSet::new();
    for group in &summary.groups {
        let first = &group.first;
        let cause = first.cause.and_then(|cause| row_of.get(&cause).copied());
        rows.push(Row {
            id: first.id,
            time: duration(first.at_ms, language),
            from: first.from.clone(),
            to: if group.kind == FrameKind::Event { String::new() } else { first.to.clone() },
            text: group.text.clone(),
            count: group.count(),
            failure: group.kind == FrameKind::Failure,
            cause: cause.filter(|row| *row != first.id),
        });
        components.extend([first.from.clone(), first.to.clone()]);
    }
    let components = components.into_iter().collect();
    Timeline { rows, components, shown: summary.shown, messages: summary.messages }
}
