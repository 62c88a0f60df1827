//! Output formats that several commands use.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use serde_json::{Map, Value};

use crate::api::{KeyValue, ResponseHeader};

pub(super) fn text(bytes: &Bytes) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Prints the key and the value on a line each.
pub(super) fn simple(out: &mut Vec<u8>, kv: &KeyValue, values_only: bool) {
    if !values_only {
        line(out, &kv.key);
    }
    line(out, &kv.value);
}

pub(super) fn line(out: &mut Vec<u8>, content: impl AsRef<[u8]>) {
    out.extend_from_slice(content.as_ref());
    out.push(b'\n');
}

/// Creates a JSON object without the fields that are zero, empty or false, because Go omits them.
pub(super) fn object(fields: impl IntoIterator<Item = (&'static str, Value)>) -> Value {
    let is_something = |value: &Value| match value {
        Value::Null => false,
        Value::Bool(value) => *value,
        Value::Number(number) => number.as_u64() != Some(0),
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(_) => true,
    };
    let fields = fields.into_iter().filter(|(_, value)| is_something(value));
    Value::Object(fields.map(|(name, value)| (name.to_owned(), value)).collect::<Map<String, Value>>())
}

pub(super) fn header(header: &ResponseHeader) -> Value {
    object([
        ("cluster_id", header.cluster_id.into()),
        ("member_id", header.member_id.into()),
        ("revision", header.revision.into()),
        ("raft_term", header.raft_term.into()),
    ])
}

pub(super) fn key_value(kv: &KeyValue) -> Value {
    object([
        ("key", STANDARD.encode(&kv.key).into()),
        ("create_revision", kv.create_revision.into()),
        ("mod_revision", kv.mod_revision.into()),
        ("version", kv.version.into()),
        ("value", STANDARD.encode(&kv.value).into()),
        ("lease", kv.lease.into()),
    ])
}

pub(super) fn header_fields(out: &mut Vec<u8>, header: &ResponseHeader) {
    field(out, "ClusterID", header.cluster_id);
    field(out, "MemberID", header.member_id);
    field(out, "Revision", header.revision);
    field(out, "RaftTerm", header.raft_term);
}

/// Prints a version of a key. `prefix` is `Prev` for the version before a change, and otherwise empty.
pub(super) fn key_value_fields(out: &mut Vec<u8>, prefix: &str, kv: &KeyValue) {
    field(out, &format!("{prefix}Key"), quoted(&kv.key));
    field(out, &format!("{prefix}CreateRevision"), kv.create_revision);
    field(out, &format!("{prefix}ModRevision"), kv.mod_revision);
    field(out, &format!("{prefix}Version"), kv.version);
    field(out, &format!("{prefix}Value"), quoted(&kv.value));
    field(out, &format!("{prefix}Lease"), kv.lease);
}

pub(super) fn field(out: &mut Vec<u8>, name: &str, value: impl std::fmt::Display) {
    line(out, format!("\"{name}\" : {value}"));
}

/// Quotes bytes like Go's `%q`.
fn quoted(bytes: &[u8]) -> String {
    let mut out = String::from('"');
    for chunk in bytes.utf8_chunks() {
        for letter in chunk.valid().chars() {
            match letter {
                '"' | '\\' | '\n' | '\r' | '\t' => out.extend(letter.escape_default()),
                _ if letter.is_ascii_control() => out.push_str(&format!("\\x{:02x}", u32::from(letter))),
                _ => out.push(letter),
            }
        }
        out.extend(chunk.invalid().iter().map(|byte| format!("\\x{byte:02x}")));
    }
    out + "\""
}

/// Prints a table with borders, centered headings and right-aligned cells.
pub(super) fn table(headings: &[&str], rows: &[Vec<String>]) -> String {
    let width = |column: usize| {
        let cells = rows.iter().map(|row| row[column].chars().count());
        cells.chain([headings[column].chars().count()]).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..headings.len()).map(width).collect();
    let rule: String =
        widths.iter().map(|width| format!("+{}", "-".repeat(width + 2))).collect::<String>() + "+\n";
    let mut out = rule.clone();
    for (heading, width) in headings.iter().zip(&widths) {
        out.push_str(&format!("| {heading:^width$} "));
    }
    out.push_str("|\n");
    out.push_str(&rule);
    for row in rows {
        for (cell, width) in row.iter().zip(&widths) {
            out.push_str(&format!("| {cell:>width$} "));
        }
        out.push_str("|\n");
    }
    out.push_str(&rule);
    out
}

/// Formats a size like go-humanize: `20 kB`, `1.3 MB`.
pub(super) fn human_bytes(bytes: i64) -> String {
    const UNITS: [&str; 5] = ["B", "kB", "MB", "GB", "TB"];
    let mut value = bytes.max(0) as f64;
    let mut unit = 0;
    while value >= 1000.0 && unit + 1 < UNITS.len() {
        value /= 1000.0;
        unit += 1;
    }
    let value = (value * 10.0 + 0.5).floor() / 10.0;
    if value < 10.0 && unit > 0 {
        format!("{value:.1} {}", UNITS[unit])
    } else {
        format!("{value:.0} {}", UNITS[unit])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_formatted_as_in_go() {
        assert_eq!(
            [20_480, 24_576, 1_310_720, 999, 0].map(human_bytes),
            ["20 kB", "25 kB", "1.3 MB", "999 B", "0 B"]
        );
    }

    #[test]
    fn a_table_has_the_same_format_as_in_etcdctl() {
        let rows = [vec!["5c76a90ae78bcee7".to_owned(), "started".to_owned(), "false".to_owned()]];
        let expected = "\
+------------------+---------+------------+
|        ID        | STATUS  | IS LEARNER |
+------------------+---------+------------+
| 5c76a90ae78bcee7 | started |      false |
+------------------+---------+------------+
";
        assert_eq!(table(&["ID", "STATUS", "IS LEARNER"], &rows), expected);
    }
}
