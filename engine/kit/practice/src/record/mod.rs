//! A student's record in one course: a set of lines, each with one dated event. It only grows, and copies merge by union.
//!
//! - `event`: the format. `slips`: the events that saved work contains.
//!
//! Predictions, skips, readings and the results of practice exams exist only here. The other events are derived from work and
//! scores, and are stored too, because another computer has neither the drills' work nor that of a lab it has not opened.

mod event;
mod slips;

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use labkit_live::{BestScore, BestScores};
use labkit_work::{Work, WorkError};
use serde::Deserialize;

pub use event::{Event, Fact, Outcome, Slip};

/// The name of the file, on a student's computer and in the folder of a class's member.
pub const RECORD_FILE: &str = "record.jsonl";

/// Maximum size of a line, in bytes.
const LINE_BYTES_MAX: usize = 1000;

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Record {
    /// A line of a later release has no event, and is passed on as it is.
    lines: BTreeMap<String, Option<Event>>,
}

/// The fields that the lines of all releases have.
#[derive(Deserialize)]
#[expect(dead_code, reason = "it only has to parse")]
struct AnyEvent {
    at: Timestamp,
    kind: String,
}

impl Record {
    /// Adds the lines of another copy. Returns the number of those that are damaged.
    pub fn merge(&mut self, lines: &[u8]) -> usize {
        let mut damaged = 0;
        for line in String::from_utf8_lossy(lines).lines().map(str::trim).filter(|line| !line.is_empty()) {
            if line.len() <= LINE_BYTES_MAX && serde_json::from_str::<AnyEvent>(line).is_ok() {
                self.lines.insert(line.to_owned(), serde_json::from_str(line).ok());
            } else {
                damaged += 1;
            }
        }
        damaged
    }

    pub fn add(&mut self, event: Event) {
        self.lines.insert(event.to_line(), Some(event));
    }

    /// Adds the hints, wrong answers and failed checks in the work of one lab.
    pub fn add_work(&mut self, work: &Work) -> Result<(), WorkError> {
        for event in slips::find(work)? {
            self.add(event);
        }
        Ok(())
    }

    /// Adds the results that best scores show. Each outcome counts once for a lab, because a page dates a score again
    /// whenever its lab is opened.
    pub fn add_scores(&mut self, scores: &BestScores) {
        let known: BTreeSet<Fact> = self.events().into_iter().map(|event| event.fact.clone()).collect();
        for (lab, score) in scores {
            let fact = Fact::Result { lab: lab.clone(), outcome: Outcome::of_score(score) };
            if !known.contains(&fact) {
                self.add(Event { at: score.at.unwrap_or(Timestamp::UNIX_EPOCH), fact });
            }
        }
    }

    /// Returns all lines, each with its line break.
    pub fn to_text(&self) -> String {
        self.missing_from(&Record::default())
    }

    /// Returns the lines that another copy lacks.
    pub fn missing_from(&self, other: &Record) -> String {
        let missing = self.lines.keys().filter(|line| !other.lines.contains_key(*line));
        missing.flat_map(|line| [line.as_str(), "\n"]).collect()
    }

    /// Returns the events, the oldest first.
    pub fn events(&self) -> Vec<&Event> {
        let mut events: Vec<&Event> = self.lines.values().flatten().collect();
        events.sort();
        events
    }

    /// Returns the latest result of each lab, as one point out of one or none. Drills and exams are drawn from these.
    pub fn latest_scores(&self) -> BestScores {
        let mut scores = BestScores::new();
        for event in self.events() {
            let Fact::Result { lab, outcome } = &event.fact else { continue };
            let score = BestScore {
                points: u32::from(*outcome == Outcome::Solved),
                points_max: 1,
                gave_up: *outcome == Outcome::GaveUp,
                at: (event.at != Timestamp::UNIX_EPOCH).then_some(event.at),
            };
            scores.insert(lab.clone(), score);
        }
        scores
    }
}
