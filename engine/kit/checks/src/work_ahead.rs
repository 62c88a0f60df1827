//! Counts what a student does for the next task before opening it. Checks of a state need no help with that. This is for
//! those that ask whether something has happened, which otherwise see only their own task.
//!
//! Counting begins when only questions are left in the current task, so its own work earns nothing in the next one. Steps
//! with the same time come after that moment, unless it is the end of the task.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_run::state::Run;

use super::timing::{Watch, follow_writes, watch_until_achieved};
use crate::check::{Check, Timing};
use crate::check_verb::Input;
use crate::task::Task;

/// Watches checks of the next task, by their ids.
#[derive(Debug, Default)]
pub struct WorkAhead(BTreeMap<String, Watch>);

impl WorkAhead {
    /// Whether there is anything to watch. `tasks` begins with the current one.
    pub fn is_possible(tasks: &[Task]) -> bool {
        let Some((current, next)) = with_quiet_next(tasks) else { return false };
        !event_checks(current, next).is_empty()
            || next.answer_checks().any(|answer| answer.measured_when.is_some())
    }

    pub fn begin(run: &Arc<Run>, tasks: &[Task]) -> WorkAhead {
        let Some((current, next)) = with_quiet_next(tasks) else { return WorkAhead::default() };
        next.answer_checks().for_each(|answer| answer.start_measuring(run));
        let checks: Vec<Check> = event_checks(current, next).into_iter().cloned().collect();
        let writes = run.store.writes().count();
        for key in checks.iter().filter_map(|check| check.as_verb().occurrence_key()) {
            run.trace_folds().start_late(key, writes);
        }
        follow_writes(run, &checks);
        let mut watches = BTreeMap::new();
        for check in checks {
            watches.insert(check.id.clone(), watch_until_achieved(run, check));
        }
        WorkAhead(watches)
    }

    /// Stops watching, and returns the watches of the checks that have passed.
    pub fn into_achieved(mut self) -> BTreeMap<String, Watch> {
        self.0.retain(|_, watch| watch.final_verdict().is_some());
        self.0
    }
}

/// Returns the current task and the next one, if that has no setup, no faults and no rules.
///
/// Any other task is about a situation that does not exist yet, or has rules that earlier work would evade.
fn with_quiet_next(tasks: &[Task]) -> Option<(&Task, &Task)> {
    match tasks {
        [current, next, ..] if next.begins_quietly() => Some((current, next)),
        _ => None,
    }
}

/// Returns the checks of the next task that ask whether something has happened, unless the current task asks the same.
fn event_checks<'a>(current: &Task, next: &'a Task) -> Vec<&'a Check> {
    let current_keys: Vec<_> =
        current.checks.iter().filter_map(|check| check.as_verb().occurrence_key()).collect();
    let counts = |check: &&Check| match (check.timing(), check.as_verb().occurrence_key()) {
        (Timing::AtTheEnd | Timing::Eventually(_) | Timing::Sometime, Some(key)) => {
            !current_keys.contains(&key)
        }
        (Timing::Sometime, None) => matches!(check.as_verb().input(), Input::State | Input::Containers),
        _ => false,
    };
    next.checks.iter().filter(counts).collect()
}
