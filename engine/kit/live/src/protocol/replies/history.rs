//! The replies about the student's history, and about a move in it.

use jiff::Timestamp;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryView {
    pub lab: String,
    /// An exam and the playground show no points.
    pub points_max: Option<u32>,
    /// Whether the lab allows undo, redo and the return to an entry.
    pub can_return: bool,
    /// The command that undo would take back.
    pub undo: Option<Text>,
    /// The command that redo would bring back.
    pub redo: Option<Text>,
    /// Oldest first.
    pub attempts: Vec<AttemptView>,
    pub snapshots: Vec<NamedState>,
    /// `previous`, `previous-2` and so on.
    pub previous: Vec<NamedState>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct AttemptView {
    /// From 1.
    pub number: usize,
    /// The name of its end for `labkit restore`, such as `previous`.
    pub name: Option<String>,
    /// The most points that it has reached.
    pub points: Option<u32>,
    /// Oldest first.
    pub entries: Vec<EntryView>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EntryView {
    pub id: String,
    /// The date on the student's computer.
    #[schemars(with = "String")]
    pub at: Timestamp,
    /// The lab time at which a return to this entry continues.
    pub at_ms: u64,
    pub kind: EntryKind,
    pub label: Text,
    /// The points after the command.
    pub points: Option<u32>,
    pub is_current: bool,
    /// Whether this is the work with the most points. Deadlines are not considered.
    pub counts: bool,
    pub is_undone: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum EntryKind {
    Start,
    Command,
    Reset,
    ResetTask,
    Restore,
    Snapshot,
    Import,
    Progress,
}

/// A state that `labkit restore` finds by its name.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NamedState {
    #[serde(rename = "snapshot")]
    pub name: String,
    pub at_ms: u64,
    pub steps: usize,
    pub points: Option<u32>,
}

/// The result of a move in the history.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Moved {
    pub kind: MoveKind,
    pub points: Option<MovedPoints>,
    pub allows_undo: bool,
    /// Whether the move has taken back an answer that has cost a try.
    pub keeps_tries: bool,
    /// Whether the student had paused the clock, which runs in the new world.
    pub was_paused: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum MoveKind {
    /// With the command that was taken back.
    Undo(Text),
    Redo(Text),
    /// With a description of the state.
    Restore(Text),
    /// With the number of the file's records that could not be read.
    Import {
        damaged: usize,
    },
    Reset,
    ResetTask,
    Goto,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MovedPoints {
    pub before: u32,
    pub now: u32,
    /// The most in any attempt.
    pub best: u32,
    pub max: u32,
}

impl Moved {
    /// Says what has happened, what has become of the points, and how to take it back.
    pub fn notes(&self) -> Vec<Text> {
        let headline = match &self.kind {
            MoveKind::Undo(command) => text!("Undid: {command}"),
            MoveKind::Redo(command) => text!("Redid: {command}"),
            MoveKind::Restore(state) => text!("Restored {state}."),
            MoveKind::Import { .. } => text!("Restored the saved work."),
            MoveKind::Reset => text!("Started over with a new cluster."),
            MoveKind::ResetTask => text!("The cluster is back at the start of the task."),
            MoveKind::Goto => return Vec::new(),
        };
        let mut notes = vec![headline];
        notes.extend(self.consequences());
        notes
    }

    /// The notes after the first one.
    pub fn consequences(&self) -> Vec<Text> {
        let mut notes = Vec::new();
        if let MoveKind::Import { damaged: count @ 1.. } = self.kind {
            notes.push(damaged_records(count));
        }
        if let Some(MovedPoints { before, now, best, max }) = self.points {
            // After the other moves, the checks of the current task have not been evaluated yet.
            if matches!(self.kind, MoveKind::Undo(_) | MoveKind::Redo(_) | MoveKind::Restore(_)) {
                notes.push(if now == before {
                    text!("You have {now} of {max} points, as before.")
                } else {
                    text!("You now have {now} of {max} points instead of {before}.")
                });
            }
            if best > now {
                notes.push(text!("Your best work, with {best} of {max} points, is kept and still counts."));
            }
        }
        if self.keeps_tries {
            notes.push(text!("Tries for wrong answers stay used."));
        }
        if self.was_paused {
            notes.push(text!("The lab's clock is running again. To stop it, run labkit pause."));
        }
        notes.extend(match self.kind {
            MoveKind::Undo(_) => Some(text!("To take this back, run labkit redo.")),
            _ if self.allows_undo => Some(text!("To take this back, run labkit undo.")),
            MoveKind::Reset | MoveKind::ResetTask => Some(text!("Only your last work is graded. To get back the work that you had before, run labkit restore previous.")),
            _ => None,
        });
        notes
    }
}

pub fn damaged_records(count: usize) -> Text {
    text!(
        "{count} damaged record of the history was left out."
            | "{count} damaged records of the history were left out."
    )
}
