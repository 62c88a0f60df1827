//! Compares digests of the report, the trace and the store of a lab's solution with the recorded ones.
//!
//! A refactoring must leave them unchanged. Students' submissions refer to revisions and generated names, so a change of
//! behaviour that alters them needs a reason in its commit.

use std::fs::{self, File};

use labkit_replay::GradedRun;
use labkit_reports::report::Report;
use labkit_test_host::is_blessing;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::files::{lab_folders, lab_name};

/// The file has one line for each lab, in the order of their folders.
const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/course/digests.txt");

pub fn check(lab: &str, report: &Report, recording: &GradedRun) {
    let found = format!("{lab:24} {}", digests(report, recording));
    if is_blessing() {
        record(&found);
    } else {
        let recorded = fs::read_to_string(FILE).unwrap();
        assert_eq!(Some(found.as_str()), line_of(lab, &recorded), "LABKIT_BLESS=1 records the digests");
    }
}

fn line_of<'a>(lab: &str, lines: &'a str) -> Option<&'a str> {
    lines.lines().find(|line| line.split(' ').next() == Some(lab))
}

/// Replaces or adds the line of one lab, and drops those of removed labs.
fn record(line: &str) {
    // The tests of other labs write the file at the same time.
    let file = File::open(FILE).unwrap();
    file.lock().unwrap();
    let newest_first = format!("{line}\n{}", fs::read_to_string(FILE).unwrap());
    let mut folders: Vec<&str> = lab_folders().collect();
    folders.sort_unstable();
    let lines: Vec<&str> =
        folders.iter().filter_map(|folder| line_of(lab_name(folder), &newest_first)).collect();
    fs::write(FILE, lines.join("\n") + "\n").unwrap();
}

fn digests(report: &Report, recording: &GradedRun) -> String {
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
    format!("report {report}  trace {trace}  store {store}")
}

fn digest(value: &Value) -> String {
    base16ct::lower::encode_string(&Sha256::digest(value.to_string())[..6])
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
