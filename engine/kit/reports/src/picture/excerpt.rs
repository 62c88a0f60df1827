//! Extracts everything that a picture can show from a run: its messages without heartbeats and the grader's requests,
//! its faults and commands, and the changes of its scene.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use labkit_cluster::etcd::records::is_commit_update;
use labkit_cluster::timeline::timeline_of;
use labkit_cluster::{StateChange, TimelineEntry};
use labkit_notation::duration::millis;
use labkit_sim::{Record, RecordId};
use serde::{Deserialize, Serialize};

use super::label::cut;
use super::scene::Scene;
use super::{Frame, FrameKind, Part, Writes, is_program};
use crate::clients::GRADER;
use crate::report::{FaultReport, Report, StepKind, StepReport};
use crate::store_history::StoreHistory;

/// A live lab shows one write of a load generator in this time.
const LIVE_LOAD_INTERVAL_MS: u64 = 5_000;

/// Maximum number of messages in an excerpt. The latest are kept.
const MESSAGES_MAX: usize = 20_000;

/// Number of hidden records to remember. Older ones cause no new messages.
const HIDDEN_MAX: RecordId = 20_000;

/// A place in a run: a trace record, and the stage after it.
pub(super) type Position = (RecordId, Stage);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Stage {
    Message,
    /// The change that the message shows.
    Effect,
    /// A task begins, or a step runs.
    Step,
    /// The change that the step causes.
    State,
}

/// The content of a run from which pictures, diagrams and timelines are made.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Excerpt {
    pub(super) messages: Vec<TimelineEntry>,
    /// Number of further messages.
    pub(super) omitted: usize,
    /// Faults, commands and changes, in order.
    pub(super) events: Vec<(Position, Frame)>,
    /// The last record of the boot and the setup.
    pub(super) start: RecordId,
    /// The tasks that began.
    pub(super) tasks: Vec<TaskStart>,
    /// The messages that each `trace` check has matched, by check id.
    pub(super) matched: BTreeMap<String, Vec<RecordId>>,
    pub(super) has_api: bool,
    /// The index of the task before which pictures end, unless they select a task or a check.
    pub hidden_task: Option<usize>,
    /// Empty for a student's submission.
    pub writes: Writes,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct TaskStart {
    pub id: String,
    /// The last record before the setup of the task.
    pub before_setup: RecordId,
    /// The last record of that setup.
    pub after_setup: RecordId,
}

/// A run, or the part of it that an extractor has not read yet.
#[derive(Debug, Clone, Copy)]
pub struct Sources<'a> {
    pub trace: &'a [Record],
    pub states: &'a [StateChange],
    pub store: Option<&'a StoreHistory>,
    /// All faults so far.
    pub faults: &'a [FaultReport],
    /// The names of the load generators.
    pub loads: &'a BTreeSet<String>,
    /// The last record of the boot and the setup.
    pub start: RecordId,
    /// Messages that are not shown. The changes of the scene that they cause are.
    pub hidden: &'a BTreeSet<RecordId>,
}

/// Reads a run, at once or piece by piece.
#[derive(Debug, Default)]
pub struct Extractor {
    scene: Scene,
    has_api: bool,
    /// Records that are left out with all their effects.
    hidden: BTreeSet<RecordId>,
    faults: ExtractedFaults,
    /// A load writes many times a second. Its first write after a fault or an election is shown, and further ones at
    /// this interval.
    load_interval_ms: Option<u64>,
    next_load_ms: u64,
}

/// The ids of the faults that already have frames.
#[derive(Debug, Default)]
struct ExtractedFaults {
    injected: BTreeSet<String>,
    healed: BTreeSet<String>,
}

/// Whether a picture shows the states of the components. They would give away a hidden fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ComponentStates {
    Shown,
    Hidden,
}

impl Extractor {
    /// Creates the extractor of a live lab.
    pub fn live(states: ComponentStates) -> Extractor {
        let mut extractor =
            Extractor { load_interval_ms: Some(LIVE_LOAD_INTERVAL_MS), ..Extractor::default() };
        extractor.scene.hides_states = states == ComponentStates::Hidden;
        extractor
    }

    /// Reads a graded run.
    pub fn read_run(sources: Sources<'_>, report: &Report, task_setups: &[(RecordId, RecordId)]) -> Excerpt {
        // Checks of different tasks may have the same id.
        let mut matched: BTreeMap<String, Vec<RecordId>> = BTreeMap::new();
        for (_, check) in report.checks() {
            if let Some(messages) = check.matched_messages() {
                matched.entry(check.id.clone()).or_default().extend(messages);
            }
        }
        let required = matched.values().flatten().copied().collect();
        let mut excerpt = Extractor::default().read(sources, &required);
        excerpt.events.extend(commands(report));
        sort_events(&mut excerpt.events);
        for (task, &(before_setup, after_setup)) in report.tasks.iter().zip(task_setups) {
            excerpt.tasks.push(TaskStart { id: task.id.clone(), before_setup, after_setup });
        }
        Excerpt { matched, ..excerpt }
    }

    /// Reads the next piece of a run. The messages in `required` are never left out.
    pub fn read(&mut self, sources: Sources<'_>, required: &BTreeSet<RecordId>) -> Excerpt {
        if let Some(history) = sources.store {
            self.scene.add_history(history);
        }
        self.has_api |= sources.states.iter().any(|change| change.component.starts_with("apiServer/"));
        let mut events = fault_frames(sources.faults, &mut self.faults);
        let faults: BTreeSet<RecordId> = events.iter().map(|((after, _), _)| *after).collect();
        let mut states: VecDeque<&StateChange> = sources.states.iter().collect();
        let mut messages: Vec<&Record> = Vec::new();
        for record in sources.trace {
            while let Some(change) = states.pop_front_if(|change| change.after < record.id) {
                events.extend(self.change_state(change));
            }
            self.scene.read(record);
            events.extend(self.take_changes((record.id, Stage::Effect), millis(record.at)));
            if faults.contains(&(record.id - 1)) || record.payload.kind() == "BecomeLeader" {
                self.next_load_ms = 0;
            }
            if record.id <= sources.start {
                continue;
            }
            let is_noise = self.is_noise(record, sources.loads);
            if is_noise {
                self.hide(record.id);
            } else if sources.loads.contains(&*record.from) {
                self.postpone_load_writes(millis(record.at));
            }
            if (!is_noise || required.contains(&record.id)) && !sources.hidden.contains(&record.id) {
                messages.push(record);
            }
        }
        events.extend(states.into_iter().filter_map(|change| self.change_state(change)));
        sort_events(&mut events);
        let omitted = messages.len().saturating_sub(MESSAGES_MAX);
        let messages = timeline_of(messages.drain(omitted..));
        Excerpt {
            messages,
            omitted,
            events,
            start: sources.start,
            has_api: self.has_api,
            ..Excerpt::default()
        }
    }

    fn change_state(&mut self, change: &StateChange) -> Option<(Position, Frame)> {
        // The components of the boot precede the first step, even if there is no message in between.
        let stage = if self.scene.has_started(&change.component) { Stage::State } else { Stage::Effect };
        self.scene.change_state(change);
        self.take_changes((change.after, stage), millis(change.at))
    }

    /// Returns a frame with the changes of the scene since the last call, if there are any.
    fn take_changes(&mut self, position: Position, at_ms: u64) -> Option<(Position, Frame)> {
        if self.scene.changed.is_empty() {
            return None;
        }
        Some((position, Frame { at_ms, set: std::mem::take(&mut self.scene.changed), ..Frame::default() }))
    }

    /// Whether a record is left out: a heartbeat, a message of the grader, a surplus load write, or an effect of these.
    fn is_noise(&self, record: &Record, loads: &BTreeSet<String>) -> bool {
        let has_hidden_cause = || record.cause.is_some_and(|cause| self.hidden.contains(&cause));
        record.payload.is_routine()
            || &*record.from == GRADER
            || &*record.to == GRADER
            || (has_hidden_cause() && !is_notable(record))
            || is_commit_update(record)
            || (loads.contains(&*record.from) && millis(record.at) < self.next_load_ms)
    }

    /// Remembers a record so that its effects are left out too, and forgets one that is too old to have any.
    fn hide(&mut self, id: RecordId) {
        self.hidden.insert(id);
        if self.hidden.first().is_some_and(|oldest| oldest + HIDDEN_MAX < id) {
            self.hidden.pop_first();
        }
    }

    /// Notes that a load write was shown at this time.
    fn postpone_load_writes(&mut self, at_ms: u64) {
        self.next_load_ms = self.load_interval_ms.map_or(u64::MAX, |interval| at_ms + interval);
    }
}

impl Excerpt {
    /// Returns the messages, faults and commands of a report. It has no scene.
    pub fn of_report(report: &Report) -> Excerpt {
        let mut events = fault_frames(&report.faults, &mut ExtractedFaults::default());
        events.extend(commands(report));
        sort_events(&mut events);
        let messages: Vec<TimelineEntry> =
            report.timeline.iter().filter(|entry| !entry.noise).cloned().collect();
        let first_request = messages.iter().find(|message| super::tier::is_client(&message.from));
        let before_first_request = first_request.map(|message| message.id - 1);
        let before_first_event = events.first().map(|((after, _), _)| *after);
        Excerpt {
            start: before_first_request.into_iter().chain(before_first_event).min().unwrap_or(0),
            has_api: messages.iter().any(|message| message.to.starts_with("apiServer/")),
            omitted: report.left_out.iter().map(|gap| gap.count).sum(),
            messages,
            events,
            ..Excerpt::default()
        }
    }
}

/// Whether a record is shown even if its cause is hidden: an election, or a program's fault, error or log line.
fn is_notable(record: &Record) -> bool {
    match record.payload.kind() {
        "PreVote" | "Vote" | "BecomeLeader" => true,
        "Fault" | "Error" | "Log" => is_program(&record.from),
        _ => false,
    }
}

/// Returns a frame for each injection and each healing that is not in `known`, and adds them to it.
fn fault_frames(faults: &[FaultReport], known: &mut ExtractedFaults) -> Vec<(Position, Frame)> {
    let mut frames = Vec::new();
    for fault in faults.iter().filter(|fault| fault.error.is_none()) {
        if known.injected.insert(fault.id.clone()) {
            let active = Part { status: fault.verb.clone(), on: fault.target.clone(), ..Part::default() };
            let frame = fault_frame(fault, FrameKind::Fault, fault.at_ms, Some(active));
            frames.push(((fault.after, Stage::Step), frame));
        }
        if let Some(healed_ms) = fault.healed_ms
            && known.healed.insert(fault.id.clone())
        {
            let frame = fault_frame(fault, FrameKind::Healed, healed_ms, None);
            frames.push(((fault.healed_after, Stage::Step), frame));
        }
    }
    frames
}

fn fault_frame(fault: &FaultReport, kind: FrameKind, at_ms: u64, part: Option<Part>) -> Frame {
    Frame {
        at_ms,
        kind,
        to: fault.target.clone(),
        text: fault.verb.clone(),
        set: [(format!("fault/{}", fault.id), part)].into(),
        ..Frame::default()
    }
}

/// Returns the steps that the trace does not show: changes to components and to the clock, and failed steps. Steps that inject or heal a
/// fault are left out, because the fault itself is shown.
fn commands(report: &Report) -> impl Iterator<Item = (Position, Frame)> {
    let is_shown = |step: &&StepReport| {
        step.error.is_some() || matches!(step.kind, StepKind::Power | StepKind::ClockJump)
    };
    report.steps.iter().filter(is_shown).map(|step| {
        let text = cut(&step.command);
        let error = step.error.as_deref().map_or_else(String::new, cut);
        let frame = Frame { at_ms: step.at_ms, kind: FrameKind::Command, text, error, ..Frame::default() };
        // The changes that a fault has just caused belong to that fault.
        let stage = if step.kind == StepKind::ClockJump { Stage::State } else { Stage::Step };
        ((step.after, stage), frame)
    })
}

fn sort_events(events: &mut [(Position, Frame)]) {
    events.sort_by_key(|(position, frame)| (*position, frame.at_ms));
}
