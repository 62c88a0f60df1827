//! Chooses the next hint for the current task.

use labkit_text::Text;

use super::{GivenHint, Hints, Session};

impl Session {
    /// Records that a report has shown this hint of the current task below its check, so that it is not given again.
    pub fn mark_hint_shown(&self, hint: &Text) {
        let index = self.task().hints.iter().position(|known| known.text() == *hint);
        self.inner.state.lock().hints_in_checks.extend(index);
    }

    /// Gives the next hint for the current task: first hints for failed checks, then the others in order. Those for
    /// checks that have passed are left out.
    pub fn hint(&self) -> Hints {
        let task = self.task();
        let is_complete = self.is_complete();
        let has_ended = self.has_task_ended();
        let mut state = self.inner.state.lock();

        let mut open = Vec::new();
        for (index, hint) in task.hints.iter().enumerate() {
            let is_known = state.hints.contains(&index) || state.hints_in_checks.contains(&index);
            let mut checks = hint.after_failed.iter().chain(&hint.until_passed);
            let has_passed = checks.any(|check| state.passed.contains(check));
            if !has_ended && !is_known && !has_passed {
                open.push(index);
            }
        }
        let for_failed_check = open.iter().copied().find(|index| {
            task.hints[*index].after_failed.as_ref().is_some_and(|check| state.failed.contains(check))
        });
        let next = for_failed_check.or(open.first().copied());
        let left = open.len() - usize::from(next.is_some());

        self.inner.recorder.changed();
        if let Some(next) = next {
            state.hints.push(next);
            state.effort.count_hint(&task.id);
        }
        let mut given = Vec::new();
        for &index in &state.hints {
            given.push(GivenHint { task: task.id.clone(), text: task.hints[index].text() });
        }
        Hints { given, left, is_complete }
    }
}
