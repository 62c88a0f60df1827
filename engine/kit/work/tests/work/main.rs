//! Tests of saved work, with a lab whose replay is a sum: each step is the number of points that it gains or loses.

mod choice;
mod exchange;
mod history;
mod random_histories;
mod storage;

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use labkit_work::{
    Candidate, Cause, Changes, Choice, Cursor, Decision, HomeFile, HomeFiles, Journal, JournalHeader, Policy,
    Receipt, Replay, Version, Work, choose,
};
use serde::{Deserialize, Serialize};

const LAB: &str = "sum";
const POINTS_MAX: u32 = 20;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Snapshot {
    lab: String,
    at_ms: u64,
    steps: Vec<i32>,
    answers: BTreeMap<String, u32>,
    done: BTreeMap<String, ()>,
    #[serde(skip_serializing_if = "Option::is_none")]
    exam: Option<u32>,
}

impl Snapshot {
    fn new() -> Snapshot {
        Snapshot { lab: LAB.to_owned(), ..Snapshot::default() }
    }

    fn points(&self) -> u32 {
        self.steps.iter().fold(0, |sum: u32, step| sum.saturating_add_signed(*step).min(POINTS_MAX))
    }
}

/// A running lab.
struct Lab {
    work: Work,
    cursor: Cursor,
    snapshot: Snapshot,
    files: HomeFiles,
    date: Timestamp,
    unsaved: Changes,
}

impl Lab {
    fn new() -> Lab {
        Lab::resume(Work::new(LAB), "laptop", minute(0))
    }

    fn exam() -> Lab {
        let mut lab = Lab::new();
        lab.snapshot.exam = Some(1);
        lab
    }

    fn resume(work: Work, computer: &str, date: Timestamp) -> Lab {
        let snapshot = work.latest().map_or_else(Snapshot::new, |latest| snapshot_at(&work, latest));
        let cursor = work.open(computer).unwrap();
        let mut lab = Lab { files: work.files(), work, cursor, snapshot, date, unsaved: Changes::default() };
        lab.save(Cause::Start);
        lab
    }

    fn journal(&self) -> Journal<Snapshot> {
        let header = JournalHeader { at: self.date, secret: Some(1_234_567), ..JournalHeader::default() };
        Journal { header, snapshot: self.snapshot.clone(), files: self.files.clone() }
    }

    fn save(&mut self, cause: Cause) {
        let journal = self.journal();
        self.unsaved
            .extend(self.work.record(&mut self.cursor, &journal, cause, self.snapshot.points()).unwrap());
    }

    fn write(&mut self, path: &str, content: &str) {
        self.files
            .0
            .insert(path.to_owned(), HomeFile { mode: 0o644, owner: None, base64: content.to_owned() });
        self.play("wait");
    }

    /// Each word is an action or a step.
    fn play(&mut self, words: &str) {
        for word in words.split_whitespace() {
            self.date += SignedDuration::from_secs(5);
            self.snapshot.at_ms += 5000;
            let here = self.cursor.entry().unwrap();
            match word {
                "wait" => self.save(Cause::Progress),
                "snapshot" => self.save(Cause::Snapshot("last".to_owned())),
                "restore" => self.go(self.work.snapshots().get("last").copied(), Cause::Restore),
                "undo" => self.go(self.work.undo_target(here).map(|undo| undo.target), Cause::Undo),
                "redo" => self.go(self.work.redo_target(here).map(|redo| redo.target), Cause::Redo),
                "reset" => {
                    self.snapshot = Snapshot { exam: self.snapshot.exam, ..Snapshot::new() };
                    self.save(Cause::Reset);
                }
                "reset-task" => {
                    self.snapshot.steps.truncate(1);
                    self.snapshot.answers.clear();
                    self.save(Cause::ResetTask(2));
                }
                "read" => {
                    self.snapshot.steps.push(0);
                    self.save(Cause::Progress);
                }
                "answer" => {
                    *self.snapshot.answers.entry("essay".to_owned()).or_default() += 1;
                    self.save(Cause::Command(word.to_owned()));
                }
                step => {
                    self.snapshot.steps.push(step.parse().unwrap());
                    self.save(Cause::Command(word.to_owned()));
                }
            }
        }
    }

    fn go(&mut self, target: Option<Version>, cause: Cause) {
        let Some(target) = target else { return self.save(Cause::Progress) };
        self.snapshot = snapshot_at(&self.work, target);
        let journal = self.journal();
        self.unsaved
            .extend(self.work.record_return(&mut self.cursor, target.entry, &journal, cause).unwrap());
    }

    fn send(&self, server: &mut Work, receipt: Receipt) {
        let merged = server.receive(self.work.missing_from(server).to_text().as_bytes(), receipt).unwrap();
        assert_eq!((merged.damaged, merged.orphans), (0, 0));
    }
}

fn minute(number: i64) -> Timestamp {
    Timestamp::from_second(1_800_000_000 + 60 * number).unwrap()
}

fn received(number: i64) -> Receipt {
    Receipt { received: minute(number), due: None }
}

fn snapshot_at(work: &Work, version: Version) -> Snapshot {
    work.journal(version).unwrap().snapshot
}

fn half_after(deadline: i64) -> impl Fn(&Candidate) -> f64 {
    move |candidate| if candidate.receipt.unwrap().received > minute(deadline) { 0.5 } else { 1.0 }
}

/// Returns the decision, or `None` for an open grade, and the number of replays.
fn grade_with(
    work: &Work,
    policy: &Policy<'_>,
    replay: impl Fn(&Snapshot) -> Replay,
) -> (Option<Decision>, usize) {
    grade_candidates(work, &work.candidates(), policy, replay)
}

fn grade_candidates(
    work: &Work,
    candidates: &[Candidate],
    policy: &Policy<'_>,
    replay: impl Fn(&Snapshot) -> Replay,
) -> (Option<Decision>, usize) {
    let mut replays = BTreeMap::new();
    loop {
        match choose(candidates, policy, &replays) {
            Choice::Replay(Candidate { version, .. }) => {
                assert_eq!(replays.insert(version, replay(&snapshot_at(work, version))), None);
            }
            Choice::Open(_) => return (None, replays.len()),
            Choice::Decided(decision) => return (Some(decision), replays.len()),
        }
    }
}

fn grade(work: &Work, policy: &Policy<'_>) -> Decision {
    grade_with(work, policy, |snapshot| Replay::Points(snapshot.points())).0.unwrap()
}

fn policy(share: &dyn Fn(&Candidate) -> f64) -> Policy<'_> {
    Policy { share, ..Policy::without_deadline(false, POINTS_MAX) }
}
