//! The events at the end of a description.

use labkit_api::json::Json;
use serde_json::Value;

use super::page::{Page, timestamp};

/// Adds the events, oldest first. `None` adds nothing.
pub(super) fn table(page: &mut Page, events: Option<Vec<Value>>) {
    let Some(mut events) = events else { return };
    if events.is_empty() {
        return page.line("Events:\t<none>");
    }
    events.sort_by_key(|event| timestamp(&event["lastTimestamp"]));
    page.line("Events:\n  Type\tReason\tAge\tFrom\tMessage\n  ----\t------\t----\t----\t-------");
    for event in &events {
        let first = if event["eventTime"].is_null() { "{firstTimestamp:age}" } else { "{eventTime:age}" };
        let age = if !event["series"].is_null() {
            ["{series.lastObservedTime:age} (x{series.count|0} over ", first, ")"].concat()
        } else if event["count"].integer() > 1 {
            ["{lastTimestamp:age} (x{count} over ", first, ")"].concat()
        } else {
            first.to_owned()
        };
        let has_source = !event["source"]["component"].text().is_empty();
        let source = if has_source { "{source.component}" } else { "{reportingComponent}" };
        page.put_all(event, &["  {type}\t{reason}\t", &age, "\t", source, "\t"]);
        page.put(event, "{involvedObject.fieldPath?}: ");
        page.line(event["message"].text().trim());
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Before 1.36, kubectl does not name the container.
    #[test]
    fn an_event_names_its_container() {
        let event = json!({
            "type": "Warning", "reason": "BackOff", "count": 3, "message": "Back-off\n", "reportingComponent": "kubelet",
            "firstTimestamp": "1969-12-31T23:55:00Z", "lastTimestamp": "1969-12-31T23:59:50Z",
            "involvedObject": {"fieldPath": "spec.containers{web}"},
        });
        let mut page = Page::default();
        table(&mut page, Some(vec![event]));
        let row = "  Warning  BackOff  10s (x3 over 5m)  kubelet  spec.containers{web}: Back-off";
        assert_eq!(page.finish().lines().last(), Some(row));
    }
}
