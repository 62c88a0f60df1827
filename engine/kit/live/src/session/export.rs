//! Exports the work in a live lab as a submission, and lists the actions that the submission cannot contain.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_course::{KeySeed, Played, PlayedTask, Submission};
use labkit_notation::duration::LabDuration;

use super::{Effort, Session};
use crate::recording::Omission;

impl Session {
    /// Exports all steps and answers so far as a submission that gets the same marks when it is graded.
    pub fn export(&self) -> BoxFuture<'_, Submission> {
        Box::pin(async move {
            let lab = self.lab();
            if self.exam().is_some() {
                return self.snapshot(0).into_submission(lab, None);
            }
            let mut submission = Submission::new(&lab.metadata.name);
            let recording = self.inner.recorder.recording();
            let (steps, tasks) = recording.steps_and_tasks(&lab.submission.allow, self.inner.run.now());
            submission.steps = steps;
            submission.played = Some(self.played(tasks, recording.boot));
            self.export_answers(&mut submission).await;
            submission
        })
    }

    /// Describes the run, so that grading can reproduce it.
    fn played(&self, tasks: Vec<PlayedTask>, boot: Option<Duration>) -> Played {
        let Effort { hints, mut tries, .. } = self.inner.state.lock().effort.clone();
        for (question, tries) in &mut tries {
            tries.counted = self.counted_tries(question);
        }
        let world = self.cluster().world();
        Played {
            student: None,
            variant_seed: None,
            lab_version: self.inner.version.clone(),
            chance: world.seed().0,
            key_seed: Some(KeySeed(world.secret())),
            date: Some(world.clock().start_date()),
            boot: boot.map(LabDuration),
            edition: world.edition(),
            winners: world.winners(),
            tasks,
            hints,
            tries,
            exam: None,
            earlier_runs: Vec::new(),
        }
    }

    /// Adds the answers. A correct value is added only if the answer matches it, because the file must not reveal the
    /// correct answer to a wrong one.
    async fn export_answers(&self, submission: &mut Submission) {
        let current_task = self.task_index();
        let accepted_answers = self.inner.state.lock().answered.clone();
        submission.answers = self.inner.run.answers();
        for (index, task) in self.lab().tasks.iter().enumerate() {
            for check in &task.checks {
                let Some(answer) = check.answer.as_ref().filter(|answer| !answer.is_written()) else {
                    continue;
                };
                let Some(given) = submission.answers.get_mut(&answer.id) else { continue };
                let right = match accepted_answers.get(&answer.id) {
                    Some(accepted) => {
                        given.clone_from(&accepted.given);
                        accepted.right.clone()
                    }
                    None if check.live && index == current_task => self.observed(answer, given).await,
                    None => None,
                };
                if let Some(right) = right {
                    submission.observed.insert(answer.id.clone(), right);
                }
            }
        }
    }

    /// Actions that could not be recorded.
    pub fn omissions(&self) -> Vec<Omission> {
        self.inner.recorder.omissions()
    }

    /// Actions that the export leaves out, with the number of each: omissions, and verbs that the lab does not allow.
    pub fn left_out(&self) -> BTreeMap<String, usize> {
        self.inner.recorder.left_out(&self.lab().submission.allow)
    }

    /// Whether a command on a node or in a container names a revision of etcd. A replay cannot adjust that number.
    pub fn has_copied_revision(&self) -> bool {
        self.inner.recorder.has_copied_revision()
    }
}
