//! Formats the trace as a timeline with one line per message.

use std::collections::BTreeSet;

use labkit_api::json::Fields;
use labkit_client::HttpRequest;
use labkit_sim::{Record, RecordId, Trace, World};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// One message.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TimelineEntry {
    pub id: u64,
    /// Milliseconds since the start of the simulation.
    pub at_ms: u64,
    pub from: String,
    pub to: String,
    pub kind: String,
    /// The message as one readable line.
    pub text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<u64>,
    pub fields: Value,
    /// Whether the message is a heartbeat, a lease renewal or a consequence of one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub noise: bool,
}

/// Returns all messages that are still in the trace, oldest first.
pub fn timeline(world: &World) -> Vec<TimelineEntry> {
    timeline_of(&world.trace().records())
}

/// Returns the timeline of these records, which must be ordered from oldest to newest. A consequence of noise is only
/// recognized if its causes are among them.
pub fn timeline_of<'a>(records: impl IntoIterator<Item = &'a Record>) -> Vec<TimelineEntry> {
    let mut noise = BTreeSet::new();
    records.into_iter().map(|record| entry(record, &mut noise)).collect()
}

/// Follows the causes of a committed write back to a client's request: an [`HttpRequest`], or a request to etcd that did
/// not come from an API server.
pub fn request_of_write(trace: &Trace, cause: RecordId) -> Option<Record> {
    /// The most messages between a request to the API server and the commit of its write.
    const CAUSES_MAX: usize = 16;
    let causes = std::iter::successors(trace.recent(cause), |record| trace.recent(record.cause?));
    causes.take(CAUSES_MAX).find(|record| {
        let is_write = matches!(record.payload.kind(), "Put" | "DeleteRange" | "Txn" | "LeaseRevoke");
        record.payload_as::<HttpRequest>().is_some() || (is_write && !record.from.starts_with("apiServer/"))
    })
}

fn entry(record: &Record, noise: &mut BTreeSet<u64>) -> TimelineEntry {
    let fields = record.payload.fields();
    let kind = record.payload.kind().to_owned();
    let is_noise = record.payload.is_routine() || record.cause.is_some_and(|cause| noise.contains(&cause));
    if is_noise {
        noise.insert(record.id);
    }
    TimelineEntry {
        id: record.id,
        at_ms: u64::try_from(record.at.as_millis()).unwrap_or(u64::MAX),
        from: String::from(&*record.from),
        to: String::from(&*record.to),
        text: text(&kind, &fields),
        kind,
        cause: record.cause,
        fields,
        noise: is_noise,
    }
}

/// Formats a message: `POST /api/v1/namespaces/default/pods (kubectl)`, `MODIFIED pods default/web`, `Put
/// /registry/pods/a`.
fn text(kind: &str, fields: &Value) -> String {
    let field = |name: &str| fields.field(name).and_then(Value::as_str).filter(|text| !text.is_empty());
    let mut text = String::with_capacity(128) + kind;
    if let Some(target) = field("target") {
        text.extend(field("method").into_iter().flat_map(|method| [" ", method]));
        text.extend([" ", target.split('?').next().unwrap_or(target)]);
        text.extend(field("userAgent").into_iter().flat_map(|agent| [" (", agent, ")"]));
    } else if let (Some(resource), Some(name)) = (field("resource"), field("name")) {
        let (namespace, slash) = field("namespace").map_or(("", ""), |namespace| (namespace, "/"));
        text.extend([" ", resource, " ", namespace, slash, name]);
    } else if let Some(note) = field("text") {
        text.extend([" ", note]);
    } else {
        for (name, value) in fields.as_object().into_iter().flatten() {
            match value {
                Value::String(value) if !value.is_empty() => text.extend([" ", name, "=", value]),
                Value::Bool(true) => text.extend([" ", name, "=true"]),
                Value::Number(number) => text.extend([" ", name, "=", &number.to_string()]),
                _ => {}
            }
        }
    }
    text
}
