//! Tests the two copies and the import of released journals, without a lab.

use std::fs;
use std::path::PathBuf;

use labkit_work::{Cause, EndReason, Journal, Work};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::SavedWork;
use super::copies::{Copies, NAMES};

fn folder() -> (TempDir, SavedWork) {
    let root = tempfile::tempdir().unwrap();
    let saved = SavedWork {
        lab: "tiny".to_owned(),
        name: "tiny".to_owned(),
        folder: root.path().join("journals"),
        snapshots: root.path().join("snapshots"),
    };
    fs::create_dir(&saved.folder).unwrap();
    fs::create_dir(&saved.snapshots).unwrap();
    (root, saved)
}

/// Returns a journal with a number of steps, which was written on that day of a month.
fn journal(steps: usize) -> Value {
    json!({
        "kept": {"at": format!("2026-01-{steps:02}T00:00:00Z"), "judged": 1, "word": "./tiny"},
        "snapshot": {
            "lab": "tiny", "chance": steps, "atMs": 5000, "tasks": [0], "steps": Vec::from_iter(0..steps),
            "answers": {}, "done": {}, "hints": [],
        },
    })
}

fn save(copies: &mut Copies, work: &mut Work, steps: usize) {
    let journal: Journal<Value> = serde_json::from_value(journal(steps)).unwrap();
    let mut cursor = work.open("laptop").unwrap();
    let changes = work.record(&mut cursor, &journal, Cause::Command("put".to_owned()), 0).unwrap();
    copies.store(&changes).unwrap();
}

fn save_three_commands(saved: &SavedWork) -> (Copies, Work) {
    let mut work = Work::new("tiny");
    let mut copies = Copies::new(saved.clone(), work.clone());
    for steps in 1..=3 {
        save(&mut copies, &mut work, steps);
    }
    (copies, work)
}

fn paths(saved: &SavedWork) -> [PathBuf; 2] {
    NAMES.map(|name| saved.folder.join(name))
}

fn steps_of_attempts(saved: &SavedWork) -> Vec<usize> {
    saved.read().unwrap().attempts().map(|attempt| attempt.steps).collect()
}

#[test]
fn a_copy_that_is_cut_anywhere_loses_nothing_and_is_named() {
    let (_root, saved) = folder();
    let (_, work) = save_three_commands(&saved);
    for path in paths(&saved) {
        let content = fs::read(&path).unwrap();
        for length in (0..content.len() - 1).filter(|length| length % 50 == 0 || content[*length] == b'\n') {
            fs::write(&path, &content[..length]).unwrap();
            let loaded = saved.read().unwrap();
            assert_eq!(loaded.work, work);
            assert!(loaded.warnings[0].en.starts_with(path.to_str().unwrap()), "{length}");
        }
        saved.store(&Work::new("tiny")).unwrap();
        assert_eq!(saved.read().unwrap().warnings, []);
    }
}

#[test]
fn copies_that_are_damaged_in_different_places_complete_each_other() {
    let (_root, saved) = folder();
    let (_, work) = save_three_commands(&saved);
    for (path, depth) in paths(&saved).iter().zip(["\"depth\":0", "\"depth\":1"]) {
        fs::write(path, fs::read_to_string(path).unwrap().replace(depth, "\0")).unwrap();
    }
    let loaded = saved.read().unwrap();
    assert_eq!(loaded.work, work);
    assert!(loaded.warnings[0].en.starts_with("both copies"));
}

#[test]
fn a_running_lab_restores_deleted_files() {
    let (_root, saved) = folder();
    let (mut copies, mut work) = save_three_commands(&saved);
    fs::remove_dir_all(&saved.folder).unwrap();
    save(&mut copies, &mut work, 4);
    assert_eq!(copies.take_warnings().len(), 2);
    assert_eq!(saved.read().unwrap().work, work);
}

#[test]
fn a_second_writer_is_merged_and_is_no_damage() {
    let (_root, saved) = folder();
    let (mut copies, mut work) = save_three_commands(&saved);
    save(&mut Copies::new(saved.clone(), work.clone()), &mut work.clone(), 5);
    save(&mut copies, &mut work, 4);
    assert_eq!(copies.take_warnings(), []);
    assert_eq!(steps_of_attempts(&saved), [5, 4]);
}

#[test]
fn all_released_journals_and_snapshots_are_imported_once() {
    let (_root, saved) = folder();
    let names = ["previous-5", "previous-4", "previous-3", "previous-2", "previous", "before", "now"];
    for (name, steps) in names.iter().zip(2..) {
        saved.store_value(name, &journal(steps));
    }
    fs::write(saved.snapshots.join("half.json"), journal(1)["snapshot"].to_string()).unwrap();
    assert_eq!(steps_of_attempts(&saved), [8, 6, 5, 4, 3, 2, 1]);
    assert!(!saved.work_file().exists(), "reading writes nothing");

    let migrated = saved.migrate().unwrap();
    assert!(migrated.latest().unwrap().is_unfinished());
    assert_eq!(saved.migrate().unwrap().work, migrated.work);
    fs::remove_file(saved.file("imported")).unwrap();
    assert_eq!(saved.migrate().unwrap().work, migrated.work);
    assert_eq!(saved.load_value("now"), Some(journal(8)));

    // The student has used the earlier release again.
    saved.store_value("previous", &journal(9));
    let latest = saved.migrate().unwrap().latest().unwrap();
    assert_eq!((latest.steps, latest.end), (9, Some(EndReason::Stopped)));
}

#[test]
fn a_cut_released_journal_is_reported_once_and_its_previous_version_is_used() {
    let (_root, saved) = folder();
    saved.store_value("before", &journal(1));
    fs::write(saved.file("now"), "{\"kept\":").unwrap();
    assert!(saved.migrate().unwrap().warnings[0].en.contains("now.json"));
    assert_eq!(saved.migrate().unwrap().warnings, []);
    assert_eq!(steps_of_attempts(&saved), [1]);
}

#[test]
fn a_released_journal_of_the_previous_member_is_left_out() {
    let (_root, saved) = folder();
    let mut other = journal(1);
    other["kept"]["student"] = "1001".into();
    saved.store_value("previous", &other);
    saved.store_value("now", &journal(2));
    saved.store_value("class", &json!({"student": "1002", "settled": [other["kept"]["at"]]}));
    assert!(saved.migrate().unwrap().warnings[0].en.contains("work of 1001"));
    assert_eq!(steps_of_attempts(&saved), [2]);
}

#[test]
fn work_that_is_set_aside_for_later_tasks_is_progress() {
    let (_root, saved) = folder();
    let mut blank = journal(1);
    blank["snapshot"]["steps"] = json!([]);
    let mut returned = blank.clone();
    returned["snapshot"]["later"] = json!({"1": {"steps": [1]}});
    let mut work = Work::new("tiny");
    let mut cursor = work.open("laptop").unwrap();
    for (journal, cause, is_empty) in [(blank, Cause::Start, true), (returned, Cause::Goto(1), false)] {
        work.record(&mut cursor, &serde_json::from_value::<Journal<Value>>(journal).unwrap(), cause, 0)
            .unwrap();
        saved.store(&work).unwrap();
        assert_eq!(saved.read().unwrap().is_empty(), is_empty);
    }
}

#[test]
fn a_damaged_value_is_an_error_and_a_missing_one_is_not() {
    let (_root, saved) = folder();
    let load = || saved.try_load_value::<Value>("exam-1").map_err(|failure| failure.message.en);
    assert_eq!(load(), Ok(None));
    saved.store_value("exam-1", &json!({"attempt": 1}));
    assert_eq!(load(), Ok(Some(json!({"attempt": 1}))));
    fs::write(saved.file("exam-1"), "{").unwrap();
    assert!(load().unwrap_err().contains("exam-1.json: EOF"));
}
