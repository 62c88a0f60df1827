//! The text of one description. A layout is text with placeholders for the fields of a value:
//!
//! | placeholder | result |
//! |---|---|
//! | `{spec.replicas}` | the field, or nothing if it is missing. `{}` is the value itself. |
//! | `{spec.replicas\|0}` | `0` if the field is missing or empty |
//! | `{spec.replicas?}` | the whole line is omitted if the field is missing or empty |
//! | `{status.startTime:time}` | the field in one of the formats of [`Page::format`]; `\|` or `?` can follow |
//!
//! Tabs separate columns, which [`Page::finish`] aligns.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use labkit_api::LabelSelector;
use labkit_api::cron_schedule::load_time_zone;
use labkit_api::json::{Json, controller_of};
use labkit_api::patch::LAST_APPLIED;
use serde_json::Value;

use crate::host::Host;
use crate::output::{Columns, age, escape_terminal};

pub(super) const NAME: &str = "Name:\t{metadata.name}\n";
pub(super) const NAMESPACE: &str = "Namespace:\t{metadata.namespace}\n";
pub(super) const CREATED: &str = "CreationTimestamp:\t{metadata.creationTimestamp:time}\n";
pub(super) const LABELS: &str = "Labels:\t{metadata.labels:labels|<none>}\n";
pub(super) const ANNOTATIONS: &str = "Annotations:\t{metadata.annotations:annotations|<none>}\n";
pub(super) const CONTROLLER: &str = "Controlled By:\t{:controller?}\n";

/// Annotations that are longer are printed below their keys, and their lines are shortened.
const ANNOTATION_BYTES_MAX: usize = 140;
/// Go's zero time.
const NEVER: &str = "Mon, 01 Jan 0001 00:00:00 +0000";

#[derive(Default)]
pub(super) struct Page {
    text: String,
    now: Timestamp,
    /// `None` stands for UTC.
    zone: Option<TimeZone>,
}

impl Page {
    /// Returns an empty page that shows times in the host's time zone.
    pub fn for_host(host: &dyn Host) -> Page {
        let zone = match host.variable("TZ") {
            Some(name) => load_time_zone(name.trim_start_matches(':')).ok(),
            None => host.read("/etc/localtime").ok().and_then(|data| TimeZone::tzif("Local", &data).ok()),
        };
        Page { text: String::new(), now: host.server_now(), zone }
    }

    /// Adds text that has no placeholders.
    pub fn line(&mut self, line: impl AsRef<str>) {
        self.text.push_str(line.as_ref());
        self.text.push('\n');
    }

    /// Adds a layout with the fields of `value`.
    pub fn put(&mut self, value: &Value, layout: &str) {
        let text = self.render(value, layout);
        self.text.push_str(&text);
    }

    pub fn put_all(&mut self, value: &Value, layouts: &[&str]) {
        self.put(value, &layouts.concat());
    }

    /// Adds the usual first lines of a namespaced object.
    pub fn head(&mut self, object: &Value) {
        self.put_all(object, &[NAME, NAMESPACE, LABELS, ANNOTATIONS]);
    }

    /// Adds a layout, unless `value` is missing.
    pub fn put_some(&mut self, value: &Value, layout: &str) {
        if !value.is_null() {
            self.put(value, layout);
        }
    }

    /// Adds a heading and one row for each item, unless the list is empty.
    pub fn table(&mut self, list: &Value, heading: &str, row: &str) {
        if !list.items().is_empty() {
            self.text.push_str(heading);
        }
        list.items().iter().for_each(|item| self.put(item, row));
    }

    /// Adds a heading and one line for each field of a map, unless the map is empty.
    pub fn fields(&mut self, map: &Value, indent: &str, heading: &str) {
        if !map.entries().is_empty() {
            self.line(format!("{indent}{heading}:"));
        }
        for (name, value) in map.entries() {
            self.line(format!("{indent}  {name}:\t{}", plain(value)));
        }
    }

    /// Adds values below each other in the second column, or `<none>`.
    pub fn column(&mut self, title: &str, values: impl IntoIterator<Item = String>) {
        let values: Vec<String> = values.into_iter().collect();
        self.line(format!(
            "{title}:\t{}",
            if values.is_empty() { "<none>".to_owned() } else { values.join("\n\t") }
        ));
    }

    pub fn render(&self, value: &Value, layout: &str) -> String {
        layout.split_inclusive('\n').filter_map(|line| self.render_line(value, line)).collect()
    }

    fn render_line(&self, value: &Value, line: &str) -> Option<String> {
        let mut pieces = line.split('{');
        let mut text = pieces.next()?.to_owned();
        for piece in pieces {
            let (placeholder, after) = piece.split_once('}').expect("the layouts close their placeholders");
            let (source, fallback) =
                placeholder.split_at(placeholder.find(['|', '?']).unwrap_or(placeholder.len()));
            let (path, format) = source.split_once(':').unwrap_or((source, ""));
            let field = path.split_terminator('.').fold(value, |value, name| &value[name]);
            let shown = if field.is_null() && !fallback.is_empty() {
                String::new()
            } else {
                self.format(field, format)
            };
            text +=
                if shown.is_empty() && !fallback.is_empty() { fallback.strip_prefix('|')? } else { &shown };
            text += after;
        }
        Some(text)
    }

    fn format(&self, value: &Value, format: &str) -> String {
        let items = || value.items().iter().map(plain).collect::<Vec<_>>();
        let pairs = || {
            value
                .entries()
                .into_iter()
                .map(|(key, value)| format!("{key}={}", value.text()))
                .collect::<Vec<_>>()
        };
        match format {
            "" => plain(value),
            "Bool" => if value == true { "True" } else { "False" }.to_owned(),
            "age" => age(self.now, value),
            "annotations" => annotations(value),
            "comma" => items().join(","),
            "comma_space" => items().join(", "),
            "controller" => {
                controller_of(value).map(|owner| self.render(owner, "{kind}/{name}")).unwrap_or_default()
            }
            "date" => self.time(value, "%Y-%m-%d %H:%M:%S %z %Z"),
            "labels" => pairs().join("\n\t"),
            "list" => format!("[{}]", items().join(" ")),
            "pairs" => pairs().join(","),
            "selector" => selector(value),
            "time" => self.time(value, "%a, %d %b %Y %H:%M:%S %z"),
            other => unreachable!("no layout uses the format {other}"),
        }
    }

    fn time(&self, value: &Value, pattern: &str) -> String {
        let zone = self.zone.clone().unwrap_or(TimeZone::UTC);
        timestamp(value)
            .map_or_else(|| NEVER.to_owned(), |time| time.to_zoned(zone).strftime(pattern).to_string())
    }

    /// Returns the aligned text.
    pub fn finish(self) -> String {
        Columns::new(0, 2).align(&self.unaligned())
    }

    /// Returns the text with its tabs. Characters that could control a terminal are escaped.
    pub fn unaligned(self) -> String {
        escape_terminal(&self.text)
    }
}

pub(super) fn timestamp(value: &Value) -> Option<Timestamp> {
    value.text().parse().ok()
}

pub(super) fn plain(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// Formats a label selector as in the query of a request. The server has validated it.
pub(super) fn selector(value: &Value) -> String {
    LabelSelector::from_value(value).map_or_else(|_| "<error>".to_owned(), |selector| selector.to_string())
}

/// Returns the items of a list, sorted by a field.
pub(super) fn sorted_by<'a>(list: &'a Value, field: &str) -> Vec<&'a Value> {
    let mut items: Vec<&Value> = list.items().iter().collect();
    items.sort_by_key(|item| item[field].text());
    items
}

/// Shortens a line to `bytes_max`, and marks this with three dots.
pub(super) fn shorten(line: &str, bytes_max: usize) -> String {
    if line.len() <= bytes_max {
        return line.to_owned();
    }
    let kept = line.char_indices().take_while(|(at, letter)| at + letter.len_utf8() <= bytes_max);
    kept.map(|(_, letter)| letter).chain("...".chars()).collect()
}

fn annotations(map: &Value) -> String {
    let mut lines = Vec::new();
    for (key, value) in map.entries().into_iter().filter(|(key, _)| *key != LAST_APPLIED) {
        let value = value.text().strip_suffix('\n').unwrap_or(value.text());
        if key.len() + value.len() + 2 > ANNOTATION_BYTES_MAX || value.contains('\n') {
            lines.push(format!("{key}:"));
            lines.extend(
                value.split('\n').map(|line| format!("  {}", shorten(line, ANNOTATION_BYTES_MAX - 2))),
            );
        } else {
            lines.push(format!("{key}: {value}"));
        }
    }
    lines.join("\n\t")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn missing_fields_are_replaced_or_omit_their_line() {
        let value = json!({"a": {"b": 0}, "empty": "", "text": "{a}"});
        let layout = "{a.b?} {a.c|none} {text}\n{a.c?}\n{empty?}\n{a.c:list}{a.c}\n";
        assert_eq!(Page::default().render(&value, layout), "0 none {a}\n[]\n");
    }

    #[test]
    fn times_are_shown_in_the_local_time_zone() {
        let now = "2026-01-01T00:05:00Z".parse().unwrap();
        let page = Page { now, zone: load_time_zone("Asia/Seoul").ok(), ..Page::default() };
        let shown = page.render(&json!("2026-01-01T00:00:00Z"), "{:time}, {:date}, {:age}");
        assert_eq!(shown, "Thu, 01 Jan 2026 09:00:00 +0900, 2026-01-01 09:00:00 +0900 KST, 5m");
    }
}
