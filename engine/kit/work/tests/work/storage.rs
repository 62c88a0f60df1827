//! Files, and the limits of work.

use std::fs;

use labkit_work::{BRANCHES_MAX, Work, WorkFile};

use crate::{LAB, Lab, grade, half_after, policy, received, snapshot_at};

fn play(lab: &mut Lab, file: &WorkFile, words: &str) {
    lab.play(words);
    file.store(&lab.work, &std::mem::take(&mut lab.unsaved)).unwrap();
}

/// Returns the work and the number of damaged lines.
fn read(file: &WorkFile) -> (Work, usize) {
    let mut work = Work::new(LAB);
    let merged = file.read_into(&mut work).unwrap();
    (work, merged.damaged)
}

#[test]
fn saving_without_a_step_does_not_grow_the_file() {
    let folder = tempfile::tempdir().unwrap();
    let file = WorkFile { path: folder.path().join("work") };
    let mut lab = Lab::new();
    for _ in 0..500 {
        play(&mut lab, &file, "wait");
        assert!(fs::metadata(&file.path).unwrap().len() < 20_000);
    }
    assert_eq!(read(&file), (lab.work, 0));
}

#[test]
fn a_changed_entry_is_noticed_and_its_file_is_kept() {
    let folder = tempfile::tempdir().unwrap();
    let file = WorkFile { path: folder.path().join("work") };
    play(&mut Lab::new(), &file, "1 7");
    let changed = fs::read_to_string(&file.path).unwrap().replace("[7]", "[9]");
    fs::write(&file.path, &changed).unwrap();
    let (work, damaged) = read(&file);
    assert_eq!((work.points_reached(), damaged), (1, 1));
    file.rewrite(&work).unwrap();
    assert_eq!(fs::read_to_string(file.damaged_path()).unwrap(), changed);

    fs::write(&file.path, "damaged again\n").unwrap();
    file.rewrite(&work).unwrap();
    assert_eq!(fs::read_to_string(file.damaged_path()).unwrap(), "damaged again\n");
    assert_eq!(fs::read_to_string(folder.path().join("work.damaged.1")).unwrap(), changed);
}

#[test]
fn a_file_that_is_deleted_under_a_running_lab_is_written_again() {
    let folder = tempfile::tempdir().unwrap();
    let file = WorkFile { path: folder.path().join("work") };
    let mut lab = Lab::new();
    play(&mut lab, &file, "1 2");
    fs::remove_file(&file.path).unwrap();
    play(&mut lab, &file, "3");
    assert_eq!(read(&file), (lab.work, 0));
}

#[test]
fn a_thousand_attempts_keep_the_best_the_best_on_time_the_latest_and_snapshots() {
    let mut server = Work::new(LAB);
    let mut lab = Lab::new();
    lab.play("2 snapshot reset 9");
    lab.send(&mut server, received(1));
    lab.play("reset 10");
    lab.send(&mut server, received(20));
    for round in 0..10 {
        let mut practice = Lab::resume(Work::new(LAB), "library", lab.date);
        practice.play(&format!("{} -{round}", "reset 1 ".repeat(100)));
        practice.send(&mut server, received(30 + round));
        lab.date = practice.date;
    }
    assert!(server.history().len() <= BRANCHES_MAX);
    assert_eq!(grade(&server, &policy(&half_after(10))).counted.unwrap().points, 9);
    assert_eq!(grade(&server, &policy(&half_after(25))).counted.unwrap().points, 10);
    assert_eq!(snapshot_at(&server, server.latest().unwrap()).steps, [1, -9]);
    assert_eq!(snapshot_at(&server, server.snapshots()["last"]).steps, [2]);
}
