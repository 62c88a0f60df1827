//! Completes a check after it was loaded. A lab file may leave out the object of a part and the time that a check gets to
//! settle, and `when` and `script` are short for a trial.
//!
//! The loader calls [`Check::pass_on_object`] first, and validates the check while it still has the shape of its file. Then it
//! calls [`Check::complete`].

use std::borrow::Cow;

use labkit_notation::objects::ObjectRef;
use labkit_text::{Text, text};

use crate::check::{Check, Timing};
use crate::combined::All;
use crate::trial::TrialCheck;
use crate::verbs::outcomes::SETTLING_TIME;

impl Check {
    /// The checks in `all` or `any`.
    pub fn parts(&self) -> &[Check] {
        match (&self.all, &self.any) {
            (Some(all), _) => &all.0,
            (_, Some(any)) => &any.0,
            _ => &[],
        }
    }

    /// The parts, or the checks of the trial.
    pub fn inner(&self) -> &[Check] {
        self.trial.as_ref().map_or_else(|| self.parts(), |trial| &trial.checks)
    }

    pub fn inner_mut(&mut self) -> &mut [Check] {
        match self {
            Check { all: Some(all), .. } => &mut all.0,
            Check { any: Some(any), .. } => &mut any.0,
            Check { trial: Some(trial), .. } => &mut trial.checks,
            _ => &mut [],
        }
    }

    /// The trials of the check and of its parts.
    pub fn trials(&self) -> Vec<&TrialCheck> {
        self.trial.iter().chain(self.parts().iter().flat_map(Check::trials)).collect()
    }

    pub fn has_trial(&self) -> bool {
        self.trial.is_some() || self.parts().iter().any(Check::has_trial)
    }

    /// Returns what has to settle before the check's trials run.
    pub(crate) fn without_trials(&self) -> Cow<'_, Check> {
        if !self.has_trial() {
            return Cow::Borrowed(self);
        }
        let parts = self.all.iter().flat_map(|all| &all.0).filter(|part| !part.has_trial());
        let all = Some(All(parts.cloned().collect()));
        Cow::Owned(Check {
            all,
            eventually: self.eventually,
            aliases: self.aliases.clone(),
            ..self.empty_with_same_secrets()
        })
    }

    /// Returns what has to last of a check: of an `all`, only the states.
    pub(crate) fn lasting_part(&self) -> Cow<'_, Check> {
        let mut condition = self.without_trials();
        let parts = condition.all.iter().flat_map(|all| &all.0);
        if self.at_rest.is_none() && self.must_last() && !parts.clone().all(Check::must_last) {
            let states =
                parts.filter(|part| part.must_last()).map(|part| part.lasting_part().into_owned()).collect();
            condition.to_mut().all = Some(All(states));
        }
        condition
    }

    /// Passes `of` on to the verb, the parts and the steps that name no object.
    pub fn pass_on_object(&mut self, outer: Option<&ObjectRef>) {
        let object = self.of.clone().or_else(|| outer.cloned());
        fill_in(self.object_mut(), object.as_ref());
        for inner in self.inner_mut() {
            inner.pass_on_object(object.as_ref());
        }
        let object = object.or_else(|| self.objects().first().copied().cloned());
        for step in &mut self.when {
            fill_in(step.object_mut(), object.as_ref());
        }
    }

    fn object_mut(&mut self) -> Option<&mut ObjectRef> {
        match self {
            Check { runs: Some(runs), .. } => Some(&mut runs.of),
            Check { pods: Some(pods), .. } => Some(&mut pods.of),
            Check { has: Some(has), .. } => Some(&mut has.of),
            _ => None,
        }
    }

    /// Gives the check its time to settle, and turns it into a trial if it needs one.
    /// It must have its titles and its secrets.
    pub fn complete(&mut self) {
        self.complete_within_trial();
        // A script could change the student's cluster.
        if !self.when.is_empty() || self.script.is_some() {
            *self = std::mem::take(self).into_trial();
        }
    }

    fn complete_within_trial(&mut self) {
        // The trial of a program waits until the program has settled.
        let tries_program = self.trial.as_ref().is_some_and(|trial| trial.program.is_some());
        let is_immediate = self.is_immediate || tries_program;
        let hiding = self.empty_with_same_secrets();
        let is_trial = self.trial.is_some();
        for (number, inner) in (1..).zip(self.inner_mut()) {
            hiding.pass_on_hiding(inner);
            inner.is_immediate |= is_immediate;
            if inner.id.is_empty() {
                inner.id = format!("part-{number}");
            }
            if is_trial {
                inner.complete_within_trial();
            } else {
                inner.complete();
            }
        }
        self.settles = self.needs_time();
        if self.settles && self.timing() == Timing::AtTheEnd {
            self.eventually = Some(SETTLING_TIME);
        }
    }

    fn needs_time(&self) -> bool {
        let (name, verb) = self.verb();
        !self.is_immediate && (verb.is_outcome() || matches!(name, "condition" | "exec" | "logs" | "reach"))
    }

    /// Says what the trial for `when` or for a script does.
    fn trial_description(&self) -> Text {
        let subject = self.objects().first().copied();
        let mut sentences: Vec<Text> =
            self.when.iter().map(|step| step.0.as_verb().account(subject)).collect();
        if let Some(script) = &self.script {
            sentences.push(text!("We ran `{command}`.", command = script.file));
        }
        // A step keeps its escapes until it runs.
        Text::joined(&sentences, " ").map(|text| self.secrets.mask_check_text(&text.replace("$${", "${")))
    }

    /// An empty check that hides the same.
    fn empty_with_same_secrets(&self) -> Check {
        let mut empty = Check::default();
        self.pass_on_hiding(&mut empty);
        empty
    }

    /// Wraps the check in a trial. The verb and its time window move inside, and the points stay outside.
    fn into_trial(mut self) -> Check {
        let outer = Check {
            id: self.id.clone(),
            title: self.title.clone(),
            some: std::mem::take(&mut self.some),
            points: std::mem::take(&mut self.points),
            withheld: std::mem::take(&mut self.withheld),
            after: std::mem::take(&mut self.after),
            waived_for: std::mem::take(&mut self.waived_for),
            hint: self.hint.take(),
            ..self.empty_with_same_secrets()
        };
        // A finding does not repeat the title of the outer check.
        self.has_generated_title = true;
        let does = self.trial_description();
        let steps = self.when.drain(..).map(|step| step.0).collect();
        Check {
            trial: Some(TrialCheck { does, steps, checks: vec![self], ..TrialCheck::default() }),
            ..outer
        }
    }
}

/// Sets an object that the lab file has left out.
fn fill_in(slot: Option<&mut ObjectRef>, object: Option<&ObjectRef>) {
    if let (Some(slot), Some(object)) = (slot, object)
        && slot.is_missing()
    {
        slot.clone_from(object);
    }
}
