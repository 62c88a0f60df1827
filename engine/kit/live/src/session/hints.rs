//! Chooses the next hint for the current task.

use labkit_text::Text;

use super::{GivenHint, Hints, Session};

impl Session {
    /// Records that a report has shown this hint of the current task below its check, so that it is not given again.
    pub fn mark_hint_shown(&self, hint: &Text) {
        let index = self.task().hints.iter().position(|own| own.text() == *hint);
        self.inner.state.lock().hints_in_checks.extend(index);
    }

    /// Gives the next hint for the current task: first hints for failed checks, then the others in order. Those for
    /// checks that have passed are left out.
    pub fn hint(&self) -> Hints {
        let (task, is_complete) = (self.task(), self.is_complete());
        let has_ended = self.has_task_ended();
        let mut state = self.inner.state.lock();
        let has_passed = |index: usize| {
            let mut checks = [&task.hints[index].after_failed, &task.hints[index].until_passed].into_iter();
            checks.any(|check| check.as_ref().is_some_and(|check| state.passed.contains(check)))
        };
        let is_known = |index: &usize| state.hints.contains(index) || state.hints_in_checks.contains(index);
        let is_open = |index: &usize| !has_ended && !is_known(index) && !has_passed(*index);
        let open: Vec<usize> = (0..task.hints.len()).filter(is_open).collect();
        let has_failed = |index: &&usize| {
            task.hints[**index].after_failed.as_ref().is_some_and(|check| state.failed.contains(check))
        };
        let next = open.iter().find(has_failed).or(open.first()).copied();
        let left = open.len() - usize::from(next.is_some());
        self.inner.recorder.changed();
        if let Some(next) = next {
            state.hints.push(next);
            state.effort.count_hint(&task.id);
        }
        let given = state
            .hints
            .iter()
            .map(|index| GivenHint { task: task.id.clone(), text: task.hints[*index].text() });
        Hints { given: given.collect(), left, is_complete }
    }
}
