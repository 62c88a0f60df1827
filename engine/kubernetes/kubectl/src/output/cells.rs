//! The text of table cells.

use jiff::Timestamp;
use labkit_api::duration::human_duration;
use labkit_api::json::Json;
use serde_json::Value;

/// Returns the time since a timestamp, such as `5m3s`.
pub(crate) fn age(now: Timestamp, time: &Value) -> String {
    let Ok(time) = time.text().parse::<Timestamp>() else { return "<unknown>".to_owned() };
    let age = now.duration_since(time);
    if age.as_secs() < -1 {
        "<invalid>".to_owned()
    } else {
        human_duration(age.try_into().unwrap_or_default())
    }
}

/// Replaces the characters with which the text of an object could control a terminal.
pub(crate) fn escape_terminal(text: &str) -> String {
    text.replace('\x1b', "^[").replace('\r', "\\r")
}
