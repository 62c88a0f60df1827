//! Reads a snapshot of any release, and converts it to today's form in memory.
//!
//! Invariant: each conversion looks at what is missing, and never at the release, because resumed work has a new stamp on
//! its old steps.

use std::collections::BTreeMap;

use http::StatusCode;
use labkit_notation::duration::millis;
use labkit_reports::report::StepOutcome;
use labkit_sim::Edition;
use labkit_steps::Request;
use labkit_work::Release;
use serde::{Deserialize, Deserializer, de};
use serde_json::{Map, Value, json};

use super::absence::ABSENCE_MAX;
use super::snapshot::{RecordedEnd, Snapshot};

impl<'de> Deserialize<'de> for Snapshot {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Snapshot, D::Error> {
        convert(Value::Object(Map::deserialize(deserializer)?)).map_err(de::Error::custom)
    }
}

fn convert(mut stored: Value) -> serde_json::Result<Snapshot> {
    let defaults = json!({
        "madeWith": Release::unstamped(), "labVersion": "", "chance": stored["seed"], "edition": Edition::FIRST,
        "winners": {}, "taskIds": [], "ends": [], "answered": {}, "effort": {"hints": {}, "tries": {}},
    });
    fill_in(&mut stored, defaults);

    let starts = Vec::<u64>::deserialize(&stored["tasks"])?;
    for step in steps_of(&mut stored) {
        let task = starts.iter().rposition(|began| Some(*began) <= step["atMs"].as_u64());
        convert_step(step, task.unwrap_or(0))?;
    }
    for (task, work) in stored.get_mut("later").and_then(Value::as_object_mut).into_iter().flatten() {
        for step in steps_of(work) {
            convert_step(step, serde_json::from_str(task)?)?;
        }
        if let Some(end) = work.get_mut("end") {
            fill_in(end, json!({"pauseMs": 0, "done": false}));
        }
    }

    let mut snapshot = Snapshot::deserialize(stored)?;
    snapshot.edition = snapshot.edition.with_marks(&mut snapshot.winners);
    // Without recorded ends, each task ended when the next one began.
    for next_began in starts.into_iter().skip(snapshot.ends.len() + 1) {
        snapshot.ends.push(Some(RecordedEnd { at_ms: next_began, done: true }));
    }
    // The releases that recorded no date never stopped the clock.
    if snapshot.date.is_none() {
        limit_absences(&mut snapshot);
    }
    Ok(snapshot)
}

/// Adds the fields that an object lacks.
fn fill_in(object: &mut Value, defaults: Value) {
    let (Value::Object(fields), Value::Object(defaults)) = (object, defaults) else { return };
    for (name, value) in defaults {
        fields.entry(name).or_insert(value);
    }
}

fn steps_of(work: &mut Value) -> impl Iterator<Item = &mut Value> {
    work.get_mut("steps").and_then(Value::as_array_mut).into_iter().flatten()
}

/// Without an outcome, a request was accepted unless it has `mayFail`, and its resource versions can be numbers.
fn convert_step(step: &mut Value, task: usize) -> serde_json::Result<()> {
    if step.get("outcome").is_none()
        && step["mayFail"] != true
        && let Some(stored) = step.pointer_mut("/step/request")
    {
        let mut request = Request::deserialize(&*stored)?;
        request.replace_versions(StatusCode::OK.as_u16());
        *stored = json!(request);
        step["outcome"] = json!(StepOutcome::Accepted);
    }
    fill_in(step, json!({"task": task}));
    Ok(())
}

/// Shortens each gap between two events to [`ABSENCE_MAX`]. Time that the student has skipped on purpose is no gap.
fn limit_absences(snapshot: &mut Snapshot) {
    let mut limited_times: BTreeMap<u64, u64> = times_mut(snapshot).map(|at_ms| (*at_ms, 0)).collect();
    let mut previous_ms = 0;
    let mut removed_ms = 0;
    let mut skips =
        snapshot.steps.iter().filter_map(|step| Some((step.at_ms, step.step.fast_forward?))).peekable();
    for (at_ms, limited_ms) in &mut limited_times {
        while let Some((began_ms, skipped)) = skips.next_if(|(began_ms, _)| began_ms < at_ms) {
            previous_ms = began_ms.saturating_add(millis(skipped.simulated())).max(previous_ms);
        }
        removed_ms += at_ms.saturating_sub(previous_ms).saturating_sub(millis(ABSENCE_MAX));
        *limited_ms = at_ms - removed_ms;
        previous_ms = previous_ms.max(*at_ms);
    }
    for at_ms in times_mut(snapshot) {
        *at_ms = limited_times[at_ms];
    }
}

fn times_mut(snapshot: &mut Snapshot) -> impl Iterator<Item = &mut u64> {
    let Snapshot { steps, ends, tasks, setups, at_ms, .. } = snapshot;
    let steps = steps.iter_mut().map(|step| &mut step.at_ms);
    let ends = ends.iter_mut().flatten().map(|end| &mut end.at_ms);
    steps.chain(ends).chain(tasks).chain(setups.values_mut()).chain([at_ms])
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: u64 = 3_600_000;

    /// Converts the oldest sample with some other fields. A second conversion must change nothing.
    #[track_caller]
    fn converted(mut fields: Value) -> Value {
        let sample = include_str!("../../../../cli/tests/samples/snapshot-released.json");
        fill_in(&mut fields, serde_json::from_str(sample).unwrap());
        let once = json!(convert(fields).unwrap());
        assert_eq!(json!(convert(once.clone()).unwrap()), once);
        once
    }

    #[test]
    fn the_oldest_snapshot_gets_its_seed_and_the_bounds_of_its_tasks() {
        let snapshot = converted(json!({}));
        assert_eq!(snapshot["chance"], 1);
        assert_eq!(snapshot["edition"], 1);
        assert_eq!(snapshot["ends"], json!([{"atMs": 54, "done": true}]));
        assert_eq!([0, 1, 2].map(|index| snapshot["steps"][index]["task"].clone()), [0, 1, 1]);
    }

    #[test]
    fn a_mark_among_the_winners_becomes_the_edition() {
        let snapshot = converted(json!({"winners": {"latencies": "simulated"}}));
        assert_eq!(snapshot["edition"], 2);
        assert_eq!(snapshot["winners"], json!({}));
    }

    #[test]
    fn a_request_without_an_outcome_was_accepted_unless_it_may_fail() {
        let body = json!({"metadata": {"resourceVersion": "7"}});
        let step = json!({"request": {"method": "PUT", "path": "/api/v1/namespaces/a", "body": body}});
        let steps = json!([{"atMs": 1, "step": step}, {"atMs": 2, "step": step, "mayFail": true}]);
        let steps = &converted(json!({"steps": steps}))["steps"];
        assert_eq!(steps[0]["outcome"], "accepted");
        assert_ne!(steps[0]["step"]["request"]["body"], body);
        assert_eq!(steps[1], json!({"atMs": 2, "task": 0, "step": step, "outcome": null}));
    }

    #[test]
    fn work_that_was_set_aside_is_converted_too() {
        let steps = json!([{"atMs": 1, "step": {"heal": "fault-1"}}]);
        let later = json!({"2": {"steps": steps, "answers": {}, "end": {"lastedMs": 5, "points": 1}}});
        let work = &converted(json!({"later": later}))["later"]["2"];
        assert_eq!(work["steps"][0]["task"], 2);
        assert_eq!(work["end"], json!({"lastedMs": 5, "pauseMs": 0, "points": 1, "done": false}));
    }

    #[test]
    fn an_absence_is_shortened_only_in_work_without_a_date() {
        assert_eq!(converted(json!({"atMs": 100 * HOUR_MS}))["atMs"], 111 + 8 * HOUR_MS);
        let dated = converted(json!({"atMs": 100 * HOUR_MS, "date": "2027-01-03T00:00:00Z"}));
        assert_eq!(dated["atMs"], 100 * HOUR_MS);
    }

    #[test]
    fn a_damaged_snapshot_is_an_error() {
        for text in
            ["[]", "{}", r#"{"tasks": [], "steps": [1, {"step": 1}], "later": {"x": {"steps": [1]}}}"#]
        {
            assert!(serde_json::from_str::<Snapshot>(text).is_err(), "{text}");
        }
    }
}
