//! Fills in what a check leaves to labkit: the object of its parts, its title, its time to settle, and the trial for
//! its `when`. The loader validates a check after the first of these, while it still has the shape of its file.

use jiff::Timestamp;
use labkit_syntax::objects::ObjectRef;

use super::outcomes::SETTLING_TIME;
use super::words::Words;
use super::{Check, Timing, TrialCheck};
use crate::files::lab::ApiVersion;
use crate::text::{Text, text};

/// The words that labkit's sentences begin with. Any other one is a name, which keeps its case.
const FIRST_WORDS: [&str; 8] = ["a", "an", "connections", "each", "every", "the", "there", "your"];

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
    pub(crate) fn inner_mut(&mut self) -> &mut [Check] {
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
    pub(crate) fn without_trials(&self) -> Option<Check> {
        let mut check = self.clone();
        check.all.as_mut()?.0.retain(|part| !part.has_trial());
        Some(check)
    }

    /// Passes `of` on to the verb, the parts and the steps that name no object.
    pub(crate) fn pass_on_object(&mut self, outer: Option<&ObjectRef>) {
        let object = self.of.clone().or_else(|| outer.cloned());
        fill_in(self.object_mut(), object.as_ref());
        self.inner_mut().iter_mut().for_each(|inner| inner.pass_on_object(object.as_ref()));
        let object = object.or_else(|| self.objects().first().copied().cloned());
        self.when.iter_mut().for_each(|step| fill_in(step.object_mut(), object.as_ref()));
    }

    fn object_mut(&mut self) -> Option<&mut ObjectRef> {
        match self {
            Check { runs: Some(runs), .. } => Some(&mut runs.of),
            Check { pods: Some(pods), .. } => Some(&mut pods.of),
            Check { has: Some(has), .. } => Some(&mut has.of),
            _ => None,
        }
    }

    /// Returns the author's title, or else labkit's, if it has words for this check.
    pub(crate) fn goal(&self, words: Words<'_>) -> Option<Text> {
        if self.title != Text::default() {
            return Some(self.title.clone());
        }
        if self.during.is_some() {
            return None;
        }
        let goal = self.verb().1.goal(words)?;
        let goal = match self.timing() {
            Timing::AtTheEnd | Timing::Eventually(_) => goal,
            Timing::Always(time) => text!("{goal}, for {time}"),
            Timing::Throughout => text!("{goal}, all the time"),
            Timing::Sometime => text!("{goal}, at some moment"),
            Timing::Never(_) => return None,
        };
        Some(if self.when.is_empty() {
            goal
        } else {
            text!("{goal} (in a trial: {does})", does = self.account(words))
        })
    }

    /// The words for a title, which has no times.
    pub(crate) fn title_words(&self) -> Words<'_> {
        Words { secrets: &self.secrets, task_began: Timestamp::UNIX_EPOCH }
    }

    /// The check must have its secrets, because the title must not show them.
    pub(crate) fn complete(&mut self, version: ApiVersion) {
        if self.title == Text::default() {
            self.title =
                self.secrets.in_words(self.goal(self.title_words()).unwrap_or_default()).map(capitalized);
            self.title_states_goal = true;
        }
        let secrets = self.secrets.clone();
        for (number, inner) in (1..).zip(self.inner_mut()) {
            inner.secrets = secrets.clone();
            if inner.id.is_empty() {
                inner.id = format!("part-{number}");
            }
            inner.complete(version);
        }
        if self.timing() == Timing::AtTheEnd && self.needs_time(version) {
            self.eventually = Some(SETTLING_TIME);
        }
        if !self.when.is_empty() {
            *self = std::mem::take(self).into_trial();
        }
    }

    fn needs_time(&self, version: ApiVersion) -> bool {
        let looks_at_pods = matches!(self.verb().0, "condition" | "exec" | "logs" | "reach");
        self.verb().1.is_outcome() || (version == ApiVersion::V1 && looks_at_pods)
    }

    fn account(&self, words: Words<'_>) -> Text {
        Text::joined(&Vec::from_iter(self.when.iter().map(|step| step.0.verb().1.account(words))), " ")
    }

    /// The verb and its time window move into the trial.
    fn into_trial(mut self) -> Check {
        let outer = Check {
            id: self.id.clone(),
            title: self.title.clone(),
            title_states_goal: true,
            secrets: self.secrets.clone(),
            points: std::mem::take(&mut self.points),
            after: std::mem::take(&mut self.after),
            waived_for: std::mem::take(&mut self.waived_for),
            hint: self.hint.take(),
            ..Check::default()
        };
        let does = self.account(self.title_words());
        let steps = self.when.drain(..).map(|step| step.0).collect();
        Check {
            trial: Some(TrialCheck { does, steps, checks: vec![self], ..TrialCheck::default() }),
            ..outer
        }
    }
}

fn fill_in(slot: Option<&mut ObjectRef>, object: Option<&ObjectRef>) {
    if let (Some(slot), Some(object)) = (slot, object)
        && slot.is_missing()
    {
        slot.clone_from(object);
    }
}

fn capitalized(sentence: &str) -> String {
    let mut title = sentence.to_owned();
    if sentence.split(' ').next().is_some_and(|word| FIRST_WORDS.contains(&word)) {
        title[..1].make_ascii_uppercase();
    }
    title
}
