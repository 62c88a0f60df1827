//! Exports, and the journals of release 0.1.0.

use labkit_work::{Journal, KUBECONFIG, Origin, Placement, RECORDS_MAX, Work, WorkError};
use serde_json::Value;

use crate::{LAB, Lab, Snapshot, grade, policy, snapshot_at};

#[test]
fn an_export_is_a_journal_with_the_history_and_without_credentials() {
    let mut lab = Lab::new();
    lab.write(KUBECONFIG, "private-key");
    lab.write("notes", "text");
    lab.play("5 wait reset 1");
    let best = lab.work.best().unwrap().version;
    let export = lab.work.export(best, Some("1001")).unwrap();
    assert!(!export.contains("private-key") && !export.contains("secret"), "{export}");
    assert_eq!(serde_json::from_str::<Journal<Snapshot>>(&export).unwrap().snapshot.steps, [5]);
    let parsed = Work::parse(export.as_bytes()).unwrap();
    assert_eq!((parsed.version, parsed.work.student()), (best, Some("1001")));
    assert!(lab.work.merge(&parsed.work).unwrap().is_empty());
}

#[test]
fn an_export_survives_an_editor() {
    let mut lab = Lab::new();
    lab.play("5 answer reset 1");
    let export: Value =
        serde_json::from_str(&lab.work.export(lab.work.latest().unwrap(), None).unwrap()).unwrap();
    let parsed = Work::parse(format!("\u{feff}{export:#}").replace('\n', "\r\n").as_bytes()).unwrap();
    assert_eq!(snapshot_at(&parsed.work, parsed.version), lab.snapshot);
    assert_eq!((parsed.lost, parsed.work.points_reached()), (0, 5));
}

#[test]
fn a_damaged_first_line_does_not_lose_the_history_of_an_export() {
    let mut lab = Lab::new();
    lab.play("5 reset 1");
    let export = lab.work.export(lab.work.latest().unwrap(), None).unwrap();
    let parsed = Work::parse(export.replace("about", "ab#ut").as_bytes()).unwrap();
    assert_eq!((parsed.lost, parsed.work.points_reached()), (1, 5));
}

#[test]
fn journals_become_attempts_and_a_second_import_changes_nothing() {
    let mut lab = Lab::new();
    let journals = ["3", "wait", "4", "reset 1", "wait"].map(|words| {
        lab.play(words);
        serde_json::from_str::<Journal>(&lab.journal().to_json()).unwrap()
    });
    let mut work = Work::new(LAB);
    let origin = Origin { computer: "old", placement: Placement::Latest, receipt: None };
    for is_repeated in [false, true] {
        for journal in &journals {
            assert_eq!(work.import(journal, origin).unwrap().1.is_empty(), is_repeated);
        }
    }
    assert_eq!((work.history().len(), work.entries().count()), (2, 3));
    assert_eq!(snapshot_at(&work, work.latest().unwrap()), lab.snapshot);
    // A journal does not claim the points of an unfinished task.
    assert_eq!(grade(&work, &policy(&|_| 1.0)).counted.unwrap().points, 7);
}

#[test]
fn many_tiny_items_another_lab_and_a_newer_release_are_refused() {
    let mut lab = Lab::new();
    lab.snapshot.steps = vec![0; RECORDS_MAX + 1];
    assert!(matches!(Work::parse(lab.journal().to_json().as_bytes()), Err(WorkError::TooLarge)));
    assert!(matches!(Work::new("other").merge(&lab.work), Err(WorkError::OtherLab { .. })));
    let newer = lab.work.lines().to_text().replace(env!("CARGO_PKG_VERSION"), "99.0.0");
    assert!(matches!(Work::parse(newer.as_bytes()), Err(WorkError::Newer(_))));
}
