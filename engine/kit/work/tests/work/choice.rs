//! Which work counts.

use labkit_work::{Decision, Policy, Receipt, Replay, Work};

use crate::{
    LAB, Lab, Snapshot, grade, grade_candidates, grade_with, half_after, minute, policy, received,
    snapshot_at,
};

/// The deadline is at minute 10.
fn server(mut lab: Lab, in_time: &str, late: &str) -> Work {
    let mut server = Work::new(LAB);
    let due = lab.snapshot.exam.map(|_| minute(10));
    lab.play(in_time);
    lab.send(&mut server, Receipt { due, ..received(5) });
    lab.play(late);
    lab.send(&mut server, Receipt { due, ..received(15) });
    server
}

/// The grade, and the points of better work.
fn summary(decision: &Decision) -> (f64, Option<u32>) {
    (decision.counted.unwrap().value(), decision.better.map(|better| better.points))
}

#[track_caller]
fn check(lab: Lab, in_time: &str, late: &str, expected: (f64, Option<u32>)) {
    let is_exam = lab.snapshot.exam.is_some();
    let decision = grade(&server(lab, in_time, late), &Policy { is_exam, ..policy(&half_after(10)) });
    assert_eq!(summary(&decision), expected);
}

#[test]
fn the_most_points_after_penalties_count() {
    check(Lab::new(), "5 4 -9", "", (9.0, None));
    check(Lab::new(), "9 reset 1 reset", "reset", (9.0, None));
    check(Lab::new(), "9", "1 reset", (9.0, Some(10)));
    check(Lab::new(), "4", "6", (5.0, None));
}

/// Returns the grade and the number of replays, if a hidden check awards 10 points for an odd number of steps.
fn grade_with_hidden_check(in_time: &str, late: &str) -> (f64, usize) {
    let share = half_after(10);
    let policy = Policy { points_withheld: 10, ..policy(&share) };
    let replay =
        |snapshot: &Snapshot| Replay::Points(snapshot.points() + 10 * (snapshot.steps.len() as u32 % 2));
    let (decision, replays) = grade_with(&server(Lab::new(), in_time, late), &policy, replay);
    let decision = decision.unwrap();
    assert_eq!(decision.unconfirmed, None);
    (decision.counted.unwrap().value(), replays)
}

#[test]
fn hidden_checks_judge_the_last_version_with_the_highest_claim() {
    assert_eq!(grade_with_hidden_check("5 5 0", ""), (20.0, 1));
    assert_eq!(grade_with_hidden_check("10 0 0 0 0 0", ""), (10.0, 1));
}

#[test]
fn practice_and_late_work_cannot_cost_the_points_of_hidden_checks() {
    assert_eq!(grade_with_hidden_check("8 -7 reset 5 5", "").0, 18.0);
    assert_eq!(grade_with_hidden_check("2 -1", "4 5").0, 12.0);
    assert_eq!(grade_with_hidden_check("1 1", "8 -9").0, 10.0);
}

#[test]
fn in_an_exam_the_last_work_in_time_counts() {
    check(Lab::exam(), "9 -2", "-7", (7.0, Some(9)));
    check(Lab::exam(), "9 reset 1", "", (1.0, Some(9)));
    check(Lab::exam(), "1", "19", (1.0, Some(20)));
}

#[test]
fn an_attempt_that_was_only_opened_replaces_nothing_in_an_exam() {
    check(Lab::exam(), "9 reset wait", "", (9.0, None));
    check(Lab::exam(), "9 reset", "1", (9.0, None));
    check(Lab::exam(), "wait 9 undo", "", (0.0, Some(9)));
}

#[test]
fn no_time_passes_after_an_exam() {
    assert_eq!(server(Lab::exam(), "1 wait", "wait").latest().unwrap().at_ms, 10_000);
}

#[test]
fn accepted_work_counts_in_full() {
    for (lab, is_exam) in [(Lab::new(), false), (Lab::exam(), true)] {
        let work = server(lab, "9", "1");
        let share = half_after(10);
        let policy = Policy { is_exam, ..policy(&share) };
        let accepted = grade(&work, &policy).better.map(|better| better.candidate.version.entry);
        assert_eq!(summary(&grade(&work, &Policy { accepted, ..policy })), (10.0, None));
    }
}

#[test]
fn a_written_answer_decides_a_tie() {
    let work = server(Lab::new(), "5 answer answer reset 5", "");
    assert_eq!(snapshot_at(&work, work.best().unwrap().version).answers["essay"], 2);
}

#[test]
fn a_student_cannot_bring_a_receipt() {
    let forged = server(Lab::new(), "8", "");
    let mut work = Work::new(LAB);
    work.receive(forged.lines().to_text().as_bytes(), received(15)).unwrap();
    assert_eq!(summary(&grade(&work, &policy(&half_after(10)))), (4.0, None));
}

/// Grades work in which the attempt that begins with the step 2 has this result.
fn grade_with_bad_attempt(words: &str, result: Replay) -> (Option<Decision>, usize) {
    let replay = |snapshot: &Snapshot| {
        if snapshot.steps.starts_with(&[2]) { result } else { Replay::Points(snapshot.points()) }
    };
    grade_with(&server(Lab::new(), words, ""), &policy(&half_after(10)), replay)
}

#[test]
fn steady_work_takes_one_replay() {
    assert_eq!(grade_with_bad_attempt("1 wait 3 read 4 wait", Replay::Failed).1, 1);
}

#[test]
fn a_claim_that_the_replay_refutes_gives_way_to_another_attempt() {
    let words = format!("3 reset 2 {} reset", "1 read ".repeat(18));
    let decision = grade_with_bad_attempt(&words, Replay::Points(0)).0.unwrap();
    assert_eq!(summary(&decision), (3.0, None));
    assert_eq!(decision.unconfirmed.unwrap().candidate.claimed, 20);
}

#[test]
fn work_that_was_left_before_it_had_come_to_rest_counts() {
    for words in ["5 reset 2 undo 3", "2 reset 5"] {
        let decision = grade_with_bad_attempt(words, Replay::Points(9)).0.unwrap();
        assert_eq!(summary(&decision), (9.0, None), "{words}");
    }
}

#[test]
fn a_failed_replay_leaves_the_grade_open_unless_other_work_is_as_good() {
    assert_eq!(grade_with_bad_attempt("5 reset 2 4", Replay::Failed).0, None);
    assert_eq!(summary(&grade_with_bad_attempt("6 reset 2 4", Replay::Failed).0.unwrap()), (6.0, None));
}

/// Grades with a corrected lab, which gives all points for the sum 3. Returns the grade, the number of replays, and that of
/// the versions that were left out.
fn grade_corrected(lab: Lab, in_time: &str, late: &str) -> (f64, usize, usize) {
    let share = half_after(10);
    let policy = Policy { is_exam: lab.snapshot.exam.is_some(), ..policy(&share) };
    let work = server(lab, in_time, late);
    let replay = |snapshot: &Snapshot| Replay::Points(if snapshot.points() == 3 { 20 } else { 0 });
    let (decision, replays) = grade_candidates(&work, &work.candidates_for(&[1]), &policy, replay);
    let decision = decision.unwrap();
    (decision.counted.unwrap().value(), replays, decision.unjudged)
}

#[test]
fn after_a_correction_the_work_is_judged_after_each_command() {
    let guesses = "1 read read wait ".repeat(40);
    assert_eq!(grade_corrected(Lab::new(), &guesses, "").0, 20.0);
    assert_eq!(grade_corrected(Lab::new(), "1", &guesses).0, 10.0);
    assert_eq!(grade_corrected(Lab::new(), "1 1 1", ""), (20.0, 1, 0));
    assert_eq!(grade_corrected(Lab::exam(), &guesses, "").0, 0.0);
}

#[test]
fn the_search_after_a_correction_is_bounded_and_counts_what_it_leaves_out() {
    assert_eq!(grade_corrected(Lab::new(), &"1 ".repeat(100), ""), (0.0, 72, 28));
}
