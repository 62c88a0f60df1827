//! The solution of a task with its resulting objects in place of its writes, so that each value can be edited.

use labkit_steps::Step;
use serde_json::Value;

use crate::actions::{acts_on_managed_objects, may_write, writes_to_api};
use crate::effect::{Change, is_same, written};
use crate::subject::{Outcome, Subject};

pub(super) struct Baseline<'a> {
    pub subject: &'a Subject<'a>,
    /// The solution's steps that stay beside the resulting objects.
    kept: Vec<Step>,
    /// The index of the objects among the kept steps.
    position: usize,
    outcome: Outcome,
}

impl<'a> Baseline<'a> {
    /// Returns `None` if the resulting objects do not earn the task, whichever of the steps they replace.
    pub fn new(subject: &'a Subject<'a>) -> Option<Baseline<'a>> {
        // The more steps are replaced, the fewer can undo an edit. But no manifest can stand for `kubectl drain`.
        let replaceable: [fn(&Step) -> bool; 3] =
            [may_write, writes_to_api, |step| writes_to_api(step) && !acts_on_managed_objects(step)];
        let mut choices = Vec::new();
        for is_replaced in replaceable {
            if let Some(position) = subject.steps.iter().position(is_replaced) {
                choices.push((subject.steps_where(|step| !is_replaced(step)), position));
            }
        }
        choices.dedup();
        choices.into_iter().find_map(|(kept, position)| {
            let mut baseline = Baseline { subject, kept, position, outcome: subject.solved.clone() };
            baseline.outcome = subject.grade_in(subject.lab, baseline.steps(|change| Some(&change.after)));
            (baseline.outcome.points() >= subject.solved.points()).then_some(baseline)
        })
    }

    pub fn change(&self, index: usize) -> &'a Change {
        &self.subject.effect.changes[index]
    }

    /// Whether the task keeps its points with another manifest for one change. `None` leaves the change out.
    pub fn accepts(&self, edited: &Change, manifest: Option<&Value>) -> bool {
        let steps =
            self.steps(|change| if std::ptr::eq(change, edited) { manifest } else { Some(&change.after) });
        let outcome = self.subject.grade_once(steps);
        // A kept step can set the field again.
        let result = |outcome: &Outcome| {
            outcome.stored.iter().find(|object| is_same(object, edited.object())).and_then(written)
        };
        outcome.points() >= self.outcome.points() && result(&outcome) != result(&self.outcome)
    }

    fn steps<'m>(&'m self, manifest: impl Fn(&'m Change) -> Option<&'m Value>) -> Vec<Step> {
        let mut steps = self.kept.clone();
        steps.splice(self.position..self.position, self.subject.effect.steps(manifest));
        steps
    }
}
