//! Tests which versions are replayed, and what a failed replay means. A table stands in for the workers.

use std::convert::Infallible;

use labkit_gradebook::Rules;
use labkit_reports::report::{Outcome, Report, Source, UnconfirmedClaim};
use labkit_submissions::roster::Roster;
use labkit_text::Language;
use labkit_work::{Cause, HomeFiles, Journal, JournalHeader, Work};
use serde_json::json;

use super::*;
use crate::class::Class;
use crate::download::{Download, Upload};
use crate::grade_result::{GradeResult, Replay};

/// The cause of a version, its claim, and the points of its replay. Without points, the replay exceeds a limit.
type Saved = (Cause, u32, Option<u32>);

/// The time of each version is its index.
fn history(versions: &[Saved]) -> History {
    let mut work = Work::new("web");
    let mut cursor = work.open("laptop").unwrap();
    for (index, (cause, claimed, _)) in versions.iter().enumerate() {
        let snapshot = json!({"lab": "web", "atMs": index, "steps": [index]});
        let journal = Journal { header: JournalHeader::default(), snapshot, files: HomeFiles::default() };
        work.record(&mut cursor, &journal, cause.clone(), *claimed).unwrap();
    }
    History {
        candidates: work.candidates(),
        points_max: 10,
        points_withheld: 0,
        written: FieldValues::default(),
        seeds: BTreeSet::new(),
        damage: Vec::new(),
    }
}

fn result(points: Option<u32>) -> GradeResult {
    let Some(points) = points else { return GradeResult::Failed(Outcome::OverLimit, Vec::new()) };
    GradeResult::Report(Box::new(Replay {
        report: Report { points, ..Report::default() },
        ..Replay::default()
    }))
}

/// Checks the grade, which is `None` if it is pending. Returns the number of replays too.
#[track_caller]
fn check(versions: &[Saved], expected: Option<u32>) -> (Assessment, usize) {
    let download =
        Download { uploads: vec![Upload::new(Source::default(), "kim".into())], ignored: Vec::new() };
    let class = Class::new("web", vec![download], &Roster::default(), &Rules::default(), Language::En);
    let mut replays = 0;
    let Ok(assessment) = assess::<Infallible>(&class.submissions[0], &mut |_, version| {
        let Some(version) = version else { return Ok(Response::History(Box::new(history(versions)))) };
        replays += 1;
        let (_, _, points) = versions[version.at_ms as usize];
        Ok(Response::Result(result(points)))
    });
    let points = assessment.result.failure().is_none().then(|| assessment.result.points());
    assert_eq!(points, expected);
    (assessment, replays)
}

#[test]
fn honest_work_is_replayed_once() {
    let versions: Vec<Saved> = (0..8).map(|points| (Cause::Progress, points, Some(points))).collect();
    let (_, replays) = check(&versions, Some(7));
    assert_eq!(replays, 1);
}

#[test]
fn a_claim_earns_nothing_and_is_reported() {
    let (assessment, _) = check(&[(Cause::Start, 6, Some(6)), (Cause::Reset, 99, Some(2))], Some(6));
    assert_eq!(assessment.choice.unwrap().unconfirmed, Some(UnconfirmedClaim { claimed: 10, earned: 2 }));
}

#[test]
fn a_lesser_version_does_not_stand_in_for_one_that_the_grader_fails_on() {
    check(&[(Cause::Start, 2, Some(2)), (Cause::Progress, 8, None)], None);
    check(&[(Cause::Start, 2, Some(2)), (Cause::Import, 0, None)], None);
    check(&[(Cause::Start, 0, Some(0)), (Cause::Progress, 0, None)], None);
}

#[test]
fn a_failure_on_later_practice_leaves_the_grade_and_is_reported() {
    let (assessment, _) = check(&[(Cause::Start, 8, Some(8)), (Cause::Reset, 2, None)], Some(8));
    assert_eq!(assessment.failed_replay.unwrap().outcome, Outcome::OverLimit);
}
