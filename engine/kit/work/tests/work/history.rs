//! Undo, redo, the list of attempts, and two computers.

use labkit_work::{Cause, Work};

use crate::{LAB, Lab, minute, snapshot_at};

#[track_caller]
fn check(words: &str, steps: &[i32]) {
    let mut lab = Lab::new();
    lab.play(words);
    assert_eq!(snapshot_at(&lab.work, lab.work.latest().unwrap()).steps, steps);
}

#[test]
fn undo_takes_back_one_command_or_move_at_a_time() {
    check("1 2 undo", &[1]);
    check("1 2 read wait snapshot undo", &[1]);
    check("1 2 undo undo undo", &[]);
    check("1 2 undo 3 undo undo", &[]);
    check("1 2 reset undo", &[1, 2]);
    check("1 2 reset-task undo undo", &[1]);
    check("1 snapshot 2 restore undo", &[1, 2]);
}

#[test]
fn redo_takes_back_undos_until_another_command_follows() {
    check("1 2 undo undo read redo", &[1]);
    check("1 2 undo undo redo redo redo", &[1, 2]);
    check("1 2 undo redo undo", &[1]);
    check("1 2 undo 3 redo", &[1, 3]);
    check("1 reset undo redo", &[]);
}

#[test]
fn the_history_lists_attempts_and_commands_with_their_points() {
    let mut lab = Lab::new();
    lab.play("1 read 2 undo 5 reset 3");
    let history = lab.work.history();
    let first: Vec<_> = history[0].actions.iter().map(|action| (action.points, action.is_undone)).collect();
    assert_eq!(first, [(0, false), (1, false), (3, true), (6, false)]);
    assert_eq!(history.iter().map(|attempt| attempt.points_best).collect::<Vec<_>>(), [6, 3]);
    assert_eq!(history[1].actions[0].cause, Cause::Reset);
}

#[test]
fn a_computer_that_is_only_open_does_not_displace_the_latest_work() {
    let mut laptop = Lab::new();
    laptop.play("1");
    let mut left_open = Lab::resume(laptop.work.clone(), "library", minute(100));
    let new = Lab::resume(Work::new(LAB), "phone", minute(200));
    laptop.play("2");
    left_open.play("wait read read");
    laptop.work.merge(&left_open.work).unwrap();
    laptop.work.merge(&new.work).unwrap();
    assert_eq!(snapshot_at(&laptop.work, laptop.work.latest().unwrap()).steps, [1, 2]);
}

#[track_caller]
fn check_files(work: &Work, expected: &[&str]) {
    let files = work.files().0.into_iter().map(|(path, file)| format!("{path}={}", file.base64));
    assert_eq!(files.collect::<Vec<_>>(), expected);
}

#[test]
fn a_file_that_two_computers_have_changed_is_kept_twice() {
    let mut laptop = Lab::new();
    laptop.write("a", "first");
    laptop.write("b", "first");
    let mut library = Lab::resume(laptop.work.clone(), "library", minute(10));
    library.write("a", "library");
    library.write("b", "library");
    laptop.write("b", "laptop");
    laptop.work.merge(&library.work).unwrap();
    laptop.play("1 undo");
    check_files(&laptop.work, &["a=library", "b=library", "b.restored=laptop"]);

    let mut laptop = Lab::resume(laptop.work, "laptop", minute(20));
    laptop.files.0.remove("b.restored");
    laptop.play("wait");
    library.work.merge(&laptop.work).unwrap();
    check_files(&library.work, &["a=library", "b=library"]);
}
