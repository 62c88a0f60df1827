//! Exports the work in a live lab as a submission, and lists the actions that the submission cannot contain.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::Check;
use labkit_course::{KeySeed, Played, PlayedTask, Submission};
use labkit_notation::duration::LabDuration;
use serde_json::Value;

use super::{AcceptedAnswer, Effort, Session};
use crate::recording::Omission;

impl Session {
    /// Exports all steps and answers so far as a submission that gets the same marks when it is graded.
    pub fn export(&self) -> BoxFuture<'_, Submission> {
        // The future is large, and would otherwise be a part of each caller's.
        Box::pin(async move {
            let lab = self.lab();
            if self.exam().is_some() {
                // Only a snapshot includes the work that an exam has set aside. The caller adds the student's ID.
                return self.snapshot_without_digest().into_submission(lab, None);
            }
            let mut submission = Submission::new(&lab.metadata.name);
            let recording = self.inner.recorder.recording();
            let (steps, tasks) = recording.steps_and_tasks(&lab.submission.allow, self.inner.run.now());
            submission.steps = steps;
            submission.played = Some(self.describe_run(tasks, recording.boot));
            self.export_answers(&mut submission).await;
            submission
        })
    }

    /// Describes the run, so that grading can reproduce it.
    fn describe_run(&self, tasks: Vec<PlayedTask>, boot: Option<Duration>) -> Played {
        let Effort { hints, mut tries, .. } = self.inner.state.lock().effort.clone();
        for (question, of_question) in &mut tries {
            of_question.counted = self.counted_tries(question);
            self.inner.run.try_log(question).drop_accepted(&mut of_question.wrong);
        }
        let world = self.cluster().world();
        Played {
            student: None,
            variant_seed: None,
            lab_version: self.inner.version.clone(),
            // The seed of all random choices. The keys have one of their own, which is secret.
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

    /// Adds the answers, and the correct values that the submission may contain.
    async fn export_answers(&self, submission: &mut Submission) {
        let current_task = self.task_index();
        let accepted_answers = self.inner.state.lock().answered.clone();
        submission.answers = self.inner.run.answers();
        for (index, task) in self.lab().tasks.iter().enumerate() {
            for check in &task.checks {
                let Some(question) = &check.answer else { continue };
                if question.is_written() {
                    continue;
                }
                let Some(given) = submission.answers.get_mut(&question.id) else { continue };
                let accepted = accepted_answers.get(&question.id);
                if let Some(accepted) = accepted {
                    given.clone_from(&accepted.given);
                }
                if let Some(correct) =
                    self.revealable_value(check, index == current_task, accepted, given).await
                {
                    submission.observed.insert(question.id.clone(), correct);
                }
            }
        }
    }

    /// Returns the correct value for a check's question, but only if the student's answer matches it. The student can
    /// read the submission, so it must not reveal the correct answer to a wrong one.
    async fn revealable_value(
        &self,
        check: &Check,
        is_of_current_task: bool,
        accepted: Option<&AcceptedAnswer>,
        given: &Value,
    ) -> Option<Value> {
        match accepted {
            // The same rule was applied when the task ended.
            Some(accepted) => accepted.right.clone(),
            None if check.live && is_of_current_task => self.observed(check.answer.as_ref()?, given).await,
            None => None,
        }
    }

    /// Actions that could not be recorded.
    pub fn omissions(&self) -> Vec<Omission> {
        self.inner.recorder.omissions()
    }

    /// Counts everything that the export lacks, by action: the [omissions](Session::omissions), and the recorded
    /// steps whose verbs the lab does not allow.
    pub fn left_out(&self) -> BTreeMap<String, usize> {
        self.inner.recorder.left_out(&self.lab().submission.allow)
    }

    /// Whether a command on a node or in a container names a revision of etcd. A replay cannot adjust that number.
    pub fn has_copied_revision(&self) -> bool {
        self.inner.recorder.has_copied_revision()
    }
}
