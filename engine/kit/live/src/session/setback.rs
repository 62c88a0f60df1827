//! Notices that the student has made the current task harder than its hints assume: a rule is broken, or an object that
//! the task [refers to](labkit_checks::Task::misses) is gone.

use std::time::Duration;

use labkit_checks::Check;
use labkit_notation::duration::millis;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_text::{Text, text};
use labkit_why::Deletion;

use super::Session;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setback {
    pub text: Text,
    /// The time of the mistake, as a snapshot counts it, if it is known.
    pub at_ms: Option<u64>,
}

impl Session {
    /// Returns the student's mistake in the current task, if there is one. `checks` are the results of the current
    /// task.
    pub fn setback(&self, checks: &[CheckReport]) -> Option<Setback> {
        // A real cluster has no undo.
        if !self.is_simulated() || self.has_task_ended() || !self.mode().shows_results() {
            return None;
        }
        self.missing_object(checks).or_else(|| self.broken_rule(checks))
    }

    fn broken_rule(&self, checks: &[CheckReport]) -> Option<Setback> {
        // A rule that waits for another check is already lost if its watch has seen a violation.
        let violated_at = |check: &Check| {
            let judged = self.inner.state.lock().watches.get(&check.id)?.final_verdict()?;
            (!judged.passed).then_some(judged.at)
        };
        let mut judged = self.task().checks.iter().zip(checks);
        let (rule, _) = judged.find(|(check, report)| {
            let has_failed = report.verdict == Verdict::Failed && report.error.is_none();
            check.is_rule()
                && (has_failed || report.verdict == Verdict::Skipped && violated_at(check).is_some())
        })?;
        let text = text!("A rule of this task is broken: “{title}”.", title = rule.title);
        let broken_at = rule.as_verb().broken_at(&self.inner.run).or_else(|| violated_at(rule));
        self.was_attempted().then(|| Setback { text, at_ms: broken_at.map(|at| self.snapshot_time_ms(at)) })
    }

    fn snapshot_time_ms(&self, at: Duration) -> u64 {
        millis(at.saturating_sub(self.inner.recorder.start()))
    }

    /// Finds a deleted object that an open check needs. Reports the earliest deletion, because undoing it brings the
    /// later ones back, too.
    pub fn missing_object(&self, checks: &[CheckReport]) -> Option<Setback> {
        let run = &self.inner.run;
        let mut deletions = self.inner.changes.as_ref()?.deleted_by_users();
        // An owner replaces its objects.
        deletions.retain(|Deletion { record, object, .. }| {
            *record > run.picture_start()
                && !run.is_of_setup(*record)
                && object["metadata"]["ownerReferences"].is_null()
        });
        deletions.sort_by_key(|deletion| deletion.record);
        let judged = self.task().checks.iter().zip(checks);
        let open = judged.filter(|(_, report)| !report.verdict.is_good()).map(|(check, _)| check);
        let Deletion { object, at, .. } =
            deletions.iter().find(|deletion| self.task().misses(&deletion.object, open.clone()))?;
        let kind = object["kind"].as_str()?;
        let name = object["metadata"]["name"].as_str()?;
        Some(Setback {
            text: text!("You have deleted the {kind} {name}, which this task refers to."),
            at_ms: Some(self.snapshot_time_ms(*at)),
        })
    }
}
