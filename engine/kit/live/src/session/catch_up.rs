//! Continues a running session to a later snapshot of the same work. A host that can copy a running lab, as the browser
//! does with its checkpoints, thus replays only the steps since the copy.

use std::collections::{BTreeMap, BTreeSet};

use labkit_sim::seed::fnv1a;
use labkit_work::Release;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::snapshot::Snapshot;
use super::{Effort, Session};
use crate::recording::RecordedStep;

/// Identifies a moment in a student's work.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct WorkPosition {
    /// A digest of everything that has led to the moment, apart from the time since the last step.
    pub state: String,
    pub steps: usize,
    pub at_ms: u64,
}

impl Snapshot {
    /// Whether this work has passed through a position, and a session can catch up from there.
    pub fn follows(&self, position: &WorkPosition) -> bool {
        let Some(rest) = self.steps.get(position.steps..) else { return false };
        // An earlier step was under way at the position. The others can depend on a shell that was open there.
        let can_repeat = |recorded: &RecordedStep| {
            recorded.at_ms > position.at_ms && recorded.step.input.is_none() && recorded.step.node.is_none()
        };
        position.at_ms <= self.at_ms
            && rest.iter().all(can_repeat)
            && self.digest_after(position.steps) == position.state
    }

    fn position(&self) -> WorkPosition {
        let steps = self.steps.len();
        WorkPosition { state: self.digest_after(steps), steps, at_ms: self.at_ms }
    }

    /// Returns a digest of the work after this many steps. Leaves out the fields that [`Session::catch_up`] or the
    /// host takes from the later snapshot. Any other field must be equal, so a new one can cost a replay, but never
    /// gives a wrong lab.
    fn digest_after(&self, steps: usize) -> String {
        let mut state = Snapshot {
            made_with: Release::current(),
            digest: 0,
            winners: BTreeMap::new(),
            at_ms: 0,
            failed: BTreeSet::new(),
            passed: BTreeSet::new(),
            hints: Vec::new(),
            faults: 0,
            effort: Effort::default(),
            tries: BTreeMap::new(),
            exam: None,
            ..self.clone()
        };
        state.steps.truncate(steps);
        format!("{:016x}", fnv1a(&serde_json::to_vec(&state).expect("a snapshot is plain data")))
    }
}

impl Session {
    /// Returns the current position in the work. Returns `None` if the snapshot may not describe the cluster:
    /// requests pile up unrecorded while the clock is stopped, and an exam records nothing once its time is up.
    pub fn position(&self) -> Option<WorkPosition> {
        let is_restoring = self.inner.state.lock().is_restoring;
        let is_over = self.exam().is_some_and(|(_, left)| left.is_zero());
        if is_restoring || is_over || self.cluster().world().clock().is_frozen() {
            return None;
        }
        Some(self.snapshot_without_digest().position())
    }

    /// Whether the snapshot continues this session's work, with the same winners of elections.
    pub fn can_catch_up(&self, snapshot: &Snapshot) -> bool {
        let current = self.snapshot_without_digest();
        let agrees = |(race, winner): (&String, &String)| snapshot.winners.get(race) == Some(winner);
        snapshot.follows(&current.position()) && current.winners.iter().all(agrees)
    }

    /// Repeats the steps that the session lacks, and takes over the snapshot's tries and hints. Returns `false` if that has
    /// led to another state. The session must then be discarded.
    pub async fn catch_up(&self, snapshot: &Snapshot) -> bool {
        let run = &self.inner.run;
        let recorder = &self.inner.recorder;
        let world = self.cluster().world();
        let Some(steps) = snapshot.steps.get(recorder.recording().steps.len()..) else { return false };
        let rest = Snapshot { steps: steps.to_vec(), ..snapshot.clone() };
        let divergence = run.divergence();
        self.inner.state.lock().is_restoring = true;
        world.reproduce(snapshot.edition, snapshot.winners.clone());
        recorder.begin_repetition(run.moment().after, &[]);
        self.replay(rest.undivided_work()).await;
        recorder.end_repetition(run.moment().after);
        recorder.adopt(rest.recording(self.lab()));
        let reached = self.snapshot_without_digest().position();
        if run.divergence() != divergence || reached.state != snapshot.position().state {
            return false;
        }
        self.close_pod_sessions();
        if self.cluster().holds_messages() {
            self.freeze_for_messages().await;
        }
        self.restore_results(snapshot);
        // The original of this session has recorded and shown these.
        self.take_commands();
        self.take_warnings();
        run.notify();
        self.note_activity();
        true
    }
}
