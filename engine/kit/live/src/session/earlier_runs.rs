//! Keeps the runs of an exam in which the student did the work that is repeated after going back.

use labkit_course::{EARLIER_RUNS_MAX, EarlierRun, Lab, Submission, origin_of};

use super::snapshot::Snapshot;
use crate::recording::Size;

impl Snapshot {
    /// Keeps the present run if it has new work in a task after the one with this index.
    pub(super) fn keep_run_for_tasks_after(&mut self, index: usize, lab: &Lab) {
        let run = EarlierRun::of(&self.to_submission(lab, None));
        let mut later = run.clone();
        later.tasks.drain(..later.tasks.len().min(index + 1));
        later.answers.retain(|id, _| !lab.tasks[..=index].iter().any(|task| lab.asks(task, id)));
        if later.items().into_iter().any(|item| origin_of(item, &self.earlier_runs, &run).is_none()) {
            self.earlier_runs.push(run);
        }
    }

    /// The runs that a part of the submission's work comes from, as far as they fit into its file.
    pub(super) fn earlier_runs_of(&self, submission: &Submission) -> Vec<EarlierRun> {
        if self.earlier_runs.is_empty() {
            return Vec::new();
        }
        let present = EarlierRun::of(submission);
        let items = present.items();
        let is_origin =
            |index| items.iter().any(|item| origin_of(*item, &self.earlier_runs, &present) == Some(index));
        let mut size = Size::default();
        size.add_run(&present);
        let mut needed = Vec::new();
        for (index, run) in self.earlier_runs.iter().enumerate() {
            if needed.len() == EARLIER_RUNS_MAX {
                break;
            }
            if !is_origin(index) {
                continue;
            }
            let fits = size.add_run(run);
            if fits {
                needed.push(run.clone());
            }
        }
        needed
    }
}
