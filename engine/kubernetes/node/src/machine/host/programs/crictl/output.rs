//! The tables of `crictl`, and the filters that select their rows.

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::human_duration;
use labkit_flags::CommandLine;
use regex::Regex;

use super::super::outcome::{ProgramError, failure};
use labkit_shell::columns;

/// Length of an id in a table.
const SHORT_ID: usize = 13;
/// Minimum width of a column.
const WIDTH_MIN: usize = 20;

pub(super) fn short(id: &str) -> String {
    id.chars().take(SHORT_ID).collect()
}

pub(super) fn age(since: Timestamp, now: Timestamp) -> String {
    format!("{} ago", human_duration(Duration::try_from(now.duration_since(since)).unwrap_or_default()))
}

/// Returns the regular expression of an option. Without the option, it matches everything.
pub(super) fn pattern(options: &CommandLine, name: &str) -> Result<Regex, ProgramError> {
    labkit_go_regex::compile(options.value(name).unwrap_or_default())
        .or_else(|_| failure(1, format!("--{name} needs a regular expression")))
}

/// Formats rows, each with its full id. With `-q`, only the ids are printed.
pub(super) fn table(options: &CommandLine, heads: &[&str], rows: Vec<(String, Vec<String>)>) -> String {
    if options.is_on("quiet") {
        return rows.into_iter().map(|(id, _)| id + "\n").collect();
    }
    let mut lines: Vec<Vec<String>> = vec![heads.iter().map(|head| (*head).to_owned()).collect()];
    lines.extend(rows.into_iter().map(|(_, cells)| cells));
    columns(&lines, WIDTH_MIN)
}
