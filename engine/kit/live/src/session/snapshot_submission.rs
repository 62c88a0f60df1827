//! Converts saved work into a submission without running it, so that a page's export or a journal can be graded.

use std::time::Duration;

use labkit_course::{Lab, Played, Submission};
use labkit_notation::duration::LabDuration;
use labkit_run::answer_key;

use super::snapshot::Snapshot;
use crate::recording::{Recording, TaskEnd, TaskRecord};

impl Snapshot {
    pub fn into_submission(self, lab: &Lab, student: Option<String>) -> Submission {
        let whole = if self.exam.is_some() { self.with_later_work(lab) } else { self };
        let mut submission = whole.to_submission(lab, student);
        let earlier_runs = whole.earlier_runs_of(&submission);
        if let Some(played) = &mut submission.played {
            played.earlier_runs = earlier_runs;
        }
        submission
    }

    pub(super) fn to_submission(&self, lab: &Lab, student: Option<String>) -> Submission {
        let now = Duration::from_millis(self.at_ms);
        let (steps, tasks) = self.recording(lab).steps_and_tasks(&lab.submission.allow, now);
        let mut played = Played {
            student,
            variant_seed: None,
            lab_version: self.lab_version.clone(),
            chance: self.chance,
            key_seed: self.key_seed,
            date: self.date,
            boot: self.boot_ms.map(|boot_ms| LabDuration(Duration::from_millis(boot_ms))),
            edition: self.edition,
            winners: self.winners.clone(),
            tasks,
            hints: self.effort.hints.clone(),
            tries: self.effort.tries.clone(),
            exam: self.exam,
            earlier_runs: Vec::new(),
        };
        if !lab.variants.is_empty() && played.seed(&self.lab) != self.seed {
            played.variant_seed = Some(self.seed.to_string());
        }
        for (question, tries) in &mut played.tries {
            tries.counted = self.counted_tries(question);
            if let Some(log) = self.tries.get(question) {
                log.drop_accepted(&mut tries.wrong);
            }
        }
        let mut submission =
            Submission { steps, answers: self.answers.clone(), ..Submission::new(&self.lab) };
        for (id, accepted) in self.answered.iter().filter(|(id, _)| lab.written_question(id).is_none()) {
            submission.answers.insert(id.clone(), accepted.given.clone());
            if let Some(right) = &accepted.right {
                submission.observed.insert(id.clone(), right.clone());
            }
        }
        Submission { played: Some(played), ..submission }
    }

    fn counted_tries(&self, question: &str) -> u32 {
        let current = self.answers.get(question).map(answer_key);
        match self.answered.get(question) {
            Some(accepted) => accepted.wrong_tries.unwrap_or(0),
            None => self.tries.get(question).map_or(0, |log| log.count(current.as_deref())),
        }
    }

    /// Returns the recording, whose first task begins at time zero.
    pub(super) fn recording(&self, lab: &Lab) -> Recording {
        let at = Duration::from_millis;
        let tasks = lab.tasks.iter().zip(&self.tasks).enumerate().map(|(index, (task, began))| TaskRecord {
            id: task.id.clone(),
            began: at(*began),
            setup_began: self.setups.get(&index).copied().map(at),
            after: 0,
            ahead: self.ahead.get(&index).copied().map(at),
            end: self.ends.get(index).copied().flatten().map(|end| TaskEnd {
                at: at(end.at_ms),
                after: 0,
                done: end.done,
            }),
        });
        Recording::of(
            self.boot_ms.map(at),
            tasks.collect(),
            self.steps.clone(),
            self.answer_times.clone(),
            self.webhooks.clone(),
        )
    }
}
