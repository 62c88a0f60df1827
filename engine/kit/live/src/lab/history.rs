//! Describes the student's history, and finds a state in it by its name.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use labkit_course::Lab;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Action, Attempt, Cause, EndReason, EntryId, Journal, Version, Work};

use super::open_work::OpenWork;
use super::{LiveLab, exam};
use crate::protocol::replies::{AttemptView, EntryKind, EntryView, HistoryView, NamedState};
use crate::recording::with_all_objects;
use crate::session::snapshot::Snapshot;

/// The least number of an ID's digits that `labkit restore` takes.
const ID_DIGITS_MIN: usize = 4;

/// Maximum number of names in an error.
const NAMES_LISTED_MAX: usize = 10;

/// The attempts, as seen from one entry.
struct History<'a> {
    work: &'a Work,
    attempts: Vec<Attempt>,
    /// The action that has led to that entry.
    current: Option<EntryId>,
    /// The action that has led to the version with the most points.
    best: Option<EntryId>,
}

impl HistoryView {
    /// Describes the work of a lab that does not run. `end` is how it has ended on this computer.
    pub fn of(work: &Work, lab: &Lab, end: Option<EndReason>) -> HistoryView {
        let stopped = if end == Some(EndReason::Stopped) { work.latest() } else { None };
        describe(work, lab, work.latest().map(|latest| latest.entry), stopped)
    }
}

pub(super) async fn view(live: &LiveLab) -> HistoryView {
    if live.has_unsaved_work()
        && let Err(warning) = live.save(None).await
    {
        live.session.warn(warning);
    }
    let open = live.options.work.lock();
    describe(&open.work, live.session.lab(), open.cursor.entry(), open.stopped)
}

/// Describes the history as seen from the entry `at`. `stopped` is the version at which the student last stopped the
/// lab.
fn describe(work: &Work, lab: &Lab, at: Option<EntryId>, stopped: Option<Version>) -> HistoryView {
    let history = History::of(work, at);
    let shows_points = lab.mode().shows_results();
    let points_of =
        |version: Version, points: u32| (shows_points && has_points(work, version.entry)).then_some(points);
    let previous = history.previous(stopped);
    let entry_view = |action: &Action| EntryView {
        id: action.id.to_string(),
        at: action.date,
        at_ms: action.result.at_ms,
        kind: kind(&action.cause),
        label: label(&action.cause),
        points: points_of(action.result, action.points),
        is_current: history.current == Some(action.id),
        counts: history.best == Some(action.id),
        is_undone: action.is_undone,
    };
    let attempts = history.attempts.iter().zip(1..).map(|(attempt, number)| AttemptView {
        number,
        name: previous.iter().find(|(_, version)| *version == attempt.end).map(|(name, _)| name.clone()),
        points: points_of(attempt.end, attempt.points_best),
        entries: attempt.actions.iter().map(entry_view).collect(),
    });
    let named_state = |name: &str, version: Version| {
        let entry = work.entry(version.entry)?;
        let last = work.last_moment(version.entry)?;
        let moment = if version.at_ms < last.at_ms { &entry.moment } else { last };
        Some(NamedState {
            name: name.to_owned(),
            at_ms: version.at_ms,
            steps: entry.steps,
            points: points_of(version, moment.points),
        })
    };
    let from = if lab.allows_undo() { at } else { None };
    let undo = from.and_then(|from| Some(label_of_action(work, work.undo_target(from)?.action, from)));
    let redo = from.and_then(|from| work.redo_target(from));
    HistoryView {
        lab: work.lab().to_owned(),
        points_max: shows_points.then(|| lab.points_max()),
        can_return: lab.allows_undo(),
        undo,
        redo: redo.map(|reversal| label_of_action(work, reversal.action, reversal.target.entry)),
        attempts: attempts.collect(),
        snapshots: work
            .snapshots()
            .into_iter()
            .filter_map(|(name, version)| named_state(name, version))
            .collect(),
        previous: previous.iter().filter_map(|(name, version)| named_state(name, *version)).collect(),
    }
}

/// Returns the version that `labkit restore NAME` returns to, and its description.
pub(super) fn find(open: &OpenWork, lab: &Lab, name: &str) -> Result<(Version, Text), Failure> {
    let history = History::of(&open.work, open.cursor.entry());
    let snapshots = open.work.snapshots().into_iter().map(|(name, version)| (name.to_owned(), version));
    let named: Vec<_> = snapshots.chain(history.previous(open.stopped)).collect();
    if let Some((_, version)) = named.iter().find(|(known, _)| known == name) {
        return Ok((*version, text!("the snapshot {name}")));
    }
    let actions = history.attempts.iter().flat_map(|attempt| &attempt.actions);
    let is_named = |action: &&Action| name.len() >= ID_DIGITS_MIN && action.id.to_string().starts_with(name);
    match actions.filter(is_named).collect::<Vec<_>>().as_slice() {
        [] => Err(not_found(open.work.lab(), name, &named)),
        _ if !lab.allows_undo() => Err(exam::no_undo()),
        [action] => {
            let command = label_of_action(&open.work, action.id, action.result.entry);
            Ok((action.result, text!("the state after `{command}`")))
        }
        _ => Err(Failure::usage(text!("several IDs begin with {name}"))
            .next(text!("labkit history --json shows the whole IDs"))),
    }
}

fn not_found(lab: &str, name: &str, named: &[(String, Version)]) -> Failure {
    let failure = Failure::usage(text!("{lab} has no snapshot {name}"));
    if named.is_empty() && name == "last" {
        return failure.next(text!("run labkit snapshot to create one"));
    }
    if !(1..=NAMES_LISTED_MAX).contains(&named.len()) {
        return failure
            .next(text!("labkit restore --list and labkit history show the states that you can return to"));
    }
    let names: Vec<&str> = named.iter().map(|(name, _)| name.as_str()).collect();
    failure.next(text!("available snapshots: {names}", names = names.join(", ")))
}

impl History<'_> {
    fn of(work: &Work, at: Option<EntryId>) -> History<'_> {
        let mut attempts = work.history();
        let action_ids: BTreeSet<EntryId> =
            attempts.iter().flat_map(|attempt| &attempt.actions).map(|action| action.id).collect();
        let action_of =
            |entry: EntryId| work.ancestry(entry).map(|(id, _)| id).find(|id| action_ids.contains(id));
        let current = at.and_then(action_of);
        let points = at.and_then(|entry| work.last_moment(entry)).map_or(0, |moment| moment.points);
        let candidate = work.best().filter(|candidate| candidate.claimed > points);
        let best = match candidate {
            Some(candidate) => action_of(candidate.version.entry),
            None if points > 0 => current,
            None => None,
        };
        // Points can fall without a command. The student must be able to return to the moment that counts.
        let mut actions = attempts.iter_mut().flat_map(|attempt| &mut attempt.actions);
        if let Some(candidate) = candidate
            && let Some(action) = actions.find(|action| Some(action.id) == best)
            && candidate.claimed > action.points
        {
            action.result = candidate.version;
            action.points = candidate.claimed;
        }
        History { work, attempts, current, best }
    }

    /// Names the ends of the other attempts, and the last stop: `previous`, `previous-2` and so on.
    fn previous(&self, stopped: Option<Version>) -> Vec<(String, Version)> {
        let is_other =
            |attempt: &&Attempt| attempt.actions.iter().all(|action| Some(action.id) != self.current);
        let mut versions: Vec<Version> =
            self.attempts.iter().rev().filter(is_other).map(|attempt| attempt.end).collect();
        if let Some(stopped) = stopped
            && versions.iter().all(|end| end.entry != stopped.entry)
        {
            versions.push(stopped);
        }
        versions.retain(|version| self.work.has_progress(version.entry));
        versions
            .sort_by_key(|version| Reverse(self.work.last_moment(version.entry).map(|moment| moment.date)));
        let mut named = Vec::new();
        for (number, version) in (1_u32..).zip(versions) {
            let name = if number == 1 { "previous".to_owned() } else { format!("previous-{number}") };
            named.push((name, version));
        }
        named
    }
}

/// Whether the points of an entry are known. Work that was saved without a history does not tell the points of its
/// unfinished task.
pub(super) fn has_points(work: &Work, id: EntryId) -> bool {
    work.entry(id).is_some_and(|entry| entry.cause != Cause::Import)
}

/// Describes an action with all that it has changed. `end` is its last entry.
pub(super) fn label_of_action(work: &Work, action: EntryId, end: EntryId) -> Text {
    match label_with_all_objects(work, action, end) {
        Some(label) => Text::plain(label),
        None => label(&work.entry(action).expect("the entry was just found in the work").cause),
    }
}

/// Returns the label of a command with all objects that it has changed up to the entry `end`. The label of a command
/// is stored when it begins, so its later objects are only in its steps. Returns `None` if the stored label has to
/// do.
fn label_with_all_objects(work: &Work, action: EntryId, end: EntryId) -> Option<String> {
    let entry = work.entry(action)?;
    let Cause::Command(label) = &entry.cause else { return None };
    // Rebuilding a journal is slow, so the rows of the history also keep their stored labels.
    let step_count = work.entry(end)?.steps.saturating_sub(work.entry(entry.parent?)?.steps);
    if step_count < 2 || !label.ends_with(')') {
        return None;
    }
    let steps_at = |id: EntryId| {
        let journal: Journal<Snapshot> = work.journal(work.last_version(id)?).ok()?;
        Some(journal.snapshot.accepted_steps())
    };
    let earlier_count = steps_at(entry.parent?)?.len();
    let steps = steps_at(end)?;
    with_all_objects(label, steps.iter().skip(earlier_count).map(|timed| &timed.step))
}

fn label(cause: &Cause) -> Text {
    match cause {
        Cause::Start => text!("start of the lab"),
        Cause::Progress => text!("continued on another computer"),
        Cause::Import => text!("work saved without a history"),
        Cause::Command(command) => Text::plain(command.clone()),
        Cause::Snapshot(name) => Text::plain(format!("labkit snapshot {name}")),
        Cause::Reset => Text::plain("labkit reset"),
        Cause::ResetTask(number) => Text::plain(format!("labkit reset --task {number}")),
        Cause::Goto(number) => Text::plain(format!("labkit goto {number}")),
        Cause::Restore => Text::plain("labkit restore"),
        Cause::Undo => Text::plain("labkit undo"),
        Cause::Redo => Text::plain("labkit redo"),
    }
}

fn kind(cause: &Cause) -> EntryKind {
    match cause {
        Cause::Start => EntryKind::Start,
        Cause::Progress => EntryKind::Progress,
        Cause::Import => EntryKind::Import,
        Cause::Command(_) | Cause::Goto(_) | Cause::Undo | Cause::Redo => EntryKind::Command,
        Cause::Snapshot(_) => EntryKind::Snapshot,
        Cause::Reset => EntryKind::Reset,
        Cause::ResetTask(_) => EntryKind::ResetTask,
        Cause::Restore => EntryKind::Restore,
    }
}
