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
    let row_of: BTreeMap<u64, u64> =
        summary.groups.iter().flat_map(|group| group.ids.iter().map(|id| (*id, group.first.id))).collect();
    let rows: Vec<Row> = summary
        .groups
        .iter()
        .map(|group| Row {
            id: group.first.id,
            time: duration(group.first.at_ms, language),
            from: group.first.from.clone(),
            to: if group.kind == FrameKind::Event { String::new() } else { group.first.to.clone() },
            text: group.text.clone(),
            count: group.count(),
            failure: group.kind == FrameKind::Failure,
            cause: group
                .first
                .cause
                .and_then(|cause| row_of.get(&cause).copied())
                .filter(|row| *row != group.first.id),
        })
        .collect();
    let components: BTreeSet<&str> = summary
        .groups
        .iter()
        .flat_map(|group| [group.first.from.as_str(), group.first.to.as_str()])
        .collect();
    let components = components.into_iter().map(str::to_owned).collect();
    Timeline { rows, components, shown: summary.shown, messages: summary.messages }
}
