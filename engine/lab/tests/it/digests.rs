//! Compares digests of the report, the trace and the store of each lab's solution with `testdata/digests.txt`.
//!
//! A refactoring must leave them unchanged. Students' submissions refer to revisions and generated names, so a change of
//! behaviour that alters them needs a reason in its commit.

use labkit_lab::grade::grade_and_record;
use labkit_lab::{GradeOptions, LabFolder};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

fn digest(value: &Value) -> String {
    format!("{:.12x}", Sha256::digest(value.to_string()))
}

/// Removes the texts that come from the lab's author, so that rewording a lab changes no digest.
fn remove_prose(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, _| name != "title" && name != "hint");
            fields.values_mut().for_each(remove_prose);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_prose),
        _ => {}
    }
}

fn digests(lab: &LabFolder) -> String {
    let options =
        GradeOptions { seed: 1, trusted: true, submission: "solution".into(), ..GradeOptions::default() };
    let (report, recording) = grade_and_record(lab, &lab.solution, &options);
    assert!(report.passed(), "{}", lab.name());
    let mut report = json!(report);
    remove_prose(&mut report);
    let trace = recording.trace.iter().map(|record| {
        json!([
            record.at,
            record.from,
            record.to,
            record.cause,
            record.payload.kind(),
            record.payload.fields()
        ])
    });
    let [report, trace, store] =
        [report, trace.collect(), json!(recording.store)].map(|value| digest(&value));
    format!("{:24} report {report}  trace {trace}  store {store}\n", lab.name())
}

#[test]
fn the_solutions_have_their_recorded_digests() {
    let found: String = crate::labs().iter().map(digests).collect();
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/testdata/digests.txt");
    labkit_sim::testing::bless(path, &found);
    let expected = std::fs::read_to_string(path).unwrap();
    let changed: Vec<&str> = found.lines().filter(|line| !expected.contains(line)).collect();
    assert_eq!(changed, [""; 0]);
    assert_eq!(found.lines().count(), expected.lines().count(), "a lab is missing from the course");
}
