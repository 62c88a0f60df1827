//! Lays out the most telling free values in a few lines:
//!
//! ```text
//! deployment/web     may lack readinessProbe, resources.limits
//!                    may differ in replicas (4), image (httpd)
//! networkpolicy/api  may have more egress
//! ```

use labkit_notation::objects::built_in_kind;
use labkit_screen::layout::{columns, pad, truncate};
use labkit_text::{Language, Text, text};

use super::{FreeValue, Freedom};

/// Maximum number of lines for a lab, including the heading and the number of the values that are left out.
pub(crate) const FREE_LINES_MAX: usize = 15;

/// A longer name of an object does not widen the first column.
const OBJECT_COLUMNS_MAX: usize = 36;

/// A longer kind is abbreviated.
const KIND_LETTERS_MAX: usize = 14;

const EXAMPLE_COLUMNS_MAX: usize = 20;

#[derive(Debug, PartialEq, Eq)]
pub struct FreeSummary {
    pub lines: Vec<String>,
    /// Number of values that did not fit.
    pub left_out: usize,
}

impl FreeSummary {
    /// Takes the values in the order of their weight, as far as they fit into `lines_max` lines.
    pub fn new(values: &[FreeValue], language: Language, width: usize, lines_max: usize) -> FreeSummary {
        let mut ranked: Vec<&FreeValue> = values.iter().collect();
        ranked.sort_by_key(|value| value.weight);
        let mut shown = Vec::new();
        for value in ranked {
            shown.push(value);
            if layout(&shown, language, width).len() > lines_max {
                shown.pop();
            }
        }
        FreeSummary { lines: layout(&shown, language, width), left_out: values.len() - shown.len() }
    }
}

/// The free values of one object.
struct Group<'a> {
    label: String,
    values: Vec<&'a FreeValue>,
}

/// Groups the values by their objects, in the order in which these first occur.
fn groups<'a>(values: &[&'a FreeValue]) -> Vec<Group<'a>> {
    let mut groups: Vec<Group<'a>> = Vec::new();
    for value in values {
        let label = label(value, values);
        match groups.iter_mut().find(|group| group.label == label) {
            Some(group) => group.values.push(value),
            None => groups.push(Group { label, values: vec![value] }),
        }
    }
    groups
}

/// Returns the lines for some values. A line has as many values of one object and one freedom as fit into `width`.
fn layout(values: &[&FreeValue], language: Language, width: usize) -> Vec<String> {
    let groups = groups(values);
    let widths = groups.iter().map(|group| columns(&group.label));
    let label_width = widths.filter(|width| *width <= OBJECT_COLUMNS_MAX).max().unwrap_or(0);
    let mut lines = Vec::new();
    for Group { label, values: mut group } in groups {
        group.sort_by_key(|value| value.may);
        let mut lead = pad(&label, label_width);
        for same in group.chunk_by(|one, other| one.may == other.may) {
            let mut rest = same;
            while !rest.is_empty() {
                let line =
                    |count: usize| format!("{lead}  {}", sentence(&rest[..count]).for_language(language));
                let count =
                    (2..=rest.len()).take_while(|count| columns(&line(*count)) <= width).last().unwrap_or(1);
                lines.push(line(count));
                lead = pad("", label_width);
                rest = &rest[count..];
            }
        }
    }
    lines
}

/// The object, and its task if it occurs in several.
fn label(value: &FreeValue, all: &[&FreeValue]) -> String {
    let is_in_other_task = all.iter().any(|other| other.object == value.object && other.task != value.task);
    let name = short_name(&value.object);
    let has_namesake =
        all.iter().any(|other| other.object != value.object && short_name(&other.object) == name);
    let object = if has_namesake { value.object.clone() } else { name };
    if is_in_other_task { format!("{object} ({})", value.task) } else { object }
}

/// Leaves out the namespace, and abbreviates a long kind as kubectl does: `pvc/data`.
fn short_name(object: &str) -> String {
    let name = object.split(' ').next().unwrap_or(object);
    let Some((kind, rest)) = name.split_once('/') else { return name.to_owned() };
    match built_in_kind(kind).and_then(|kind| kind.short_names.first()) {
        Some(short) if kind.len() > KIND_LETTERS_MAX => format!("{short}/{rest}"),
        _ => name.to_owned(),
    }
}

/// Describes values that have the same object and the same freedom: `may lack readinessProbe, resources`.
fn sentence(values: &[&FreeValue]) -> Text {
    let with_example = |value: &&FreeValue| match &value.example {
        Some(example) => format!("{} ({})", value.short_path, truncate(example, EXAMPLE_COLUMNS_MAX)),
        None => value.short_path.clone(),
    };
    let fields: Vec<String> = values.iter().map(with_example).collect();
    let fields = fields.join(", ").replace(char::is_control, " ");
    match values[0].may {
        Freedom::BeAbsent if fields.is_empty() => text!("may be absent"),
        Freedom::BeAbsent => text!("may lack {fields}"),
        Freedom::StayUnchanged if fields.is_empty() => text!("may stay as it was"),
        Freedom::StayUnchanged => text!("may keep the old {fields}"),
        Freedom::Differ => text!("may differ in {fields}"),
        Freedom::HaveMoreItems => text!("may have more {fields}"),
        Freedom::NeverRun => text!("may have pods that never run"),
    }
}
