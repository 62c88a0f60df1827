//! Mutants of what a task's solution achieves. The writes of the solution are replaced by their result, and each mutant
//! gets one part of it wrong. So these mutants are the same whichever commands the solution uses.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::excess::{switches, without_node};
use super::values::{Mistake, mistakes, weakening};
use crate::actions::{acts_on_managed_objects, may_write, writes_to_api};
use crate::demands::{Demands, is_command, places_of_word, script_of};
use crate::effect::{Change, Effect, Part, is_essential, is_same, kubectl_name, title_of, written};
use crate::executor::{self, Executor};
use crate::subject::{Outcome, Subject};

/// Maximum number of parts that are tried in one task.
const PARTS_MAX: usize = 30;

/// Maximum number of survivors that are reported for one part.
const SURVIVORS_MAX: usize = 2;

/// The keys with which a check can accept a range of numbers.
const BOUNDS: [&str; 6] = ["atLeast", "atMost", "$atLeast", "$atMost", "$not", "cel"];

#[derive(Debug, Default)]
pub(crate) struct Tried {
    /// Whether the result alone earns the task. If not, there are no mutants.
    pub is_covered: bool,
    pub mutants: u64,
    /// The name and the description of each mutant with full marks.
    pub survivors: Vec<(String, Text)>,
    /// The parts and objects that the survivors get wrong.
    pub holes: Vec<Value>,
    pub not_tried: Vec<Text>,
}

impl Tried {
    pub fn one(survivor: (String, Text), survives: Option<bool>, hole: &Value) -> Tried {
        let mut tried = Tried { mutants: survives.is_some().into(), ..Tried::default() };
        if survives == Some(true) {
            tried.survivors.push(survivor);
            tried.holes.push(hole.clone());
        }
        tried
    }

    pub fn add(&mut self, other: Tried) {
        self.mutants += other.mutants;
        self.survivors.extend(other.survivors);
        self.holes.extend(other.holes);
    }
}

pub(crate) fn try_all(subject: &Subject<'_>, executor: Executor<'_>) -> Tried {
    let (effect, task) = (&subject.effect, &subject.task.id);
    // Students do not choose the fields of the objects that a program or a chart writes.
    let is_generated = subject.lab.solution.programs().next().is_some() || effect.has_release();
    if is_generated || effect.changes.is_empty() || !subject.steps.iter().any(may_write) {
        return Tried::default();
    }
    let Some(trial) = Trial::new(subject) else {
        let reason = text!(
            "wrong fields in the task {task}, because its checks ask for more than the resulting objects"
        );
        return Tried { not_tried: vec![reason], ..Tried::default() };
    };
    // `kubectl run` gives a replacement other labels than its predecessor had.
    let is_new_label = |part: &Part<'_>| part.change.is_replaced && part.parent() == "labels";
    let is_repair = |part: &Part<'_>| !part.change.is_creation() && !is_new_label(part);
    // A check that has the field shows that the text asks for it in words that lint does not know.
    let checked = keys_in(&json!(subject.task.checks));
    let is_checked = |part: &Part<'_>| {
        part.container().is_none() && part.key().contains(char::is_uppercase) && checked.contains(part.key())
    };
    let is_tried = |part: &Part<'_>| {
        is_repair(part)
            || is_essential(part)
            || is_checked(part)
            || waits_for_service(part, effect)
            || trial.demands.ask_for(part)
    };
    let (mut parts, unasked): (Vec<_>, Vec<_>) =
        effect.changes.iter().flat_map(Change::parts).partition(is_tried);
    let surplus = parts.split_off(parts.len().min(PARTS_MAX));
    let mut tried = Tried { is_covered: true, ..Tried::default() };
    // If each object has a step of its own, leaving out the steps has the same effect.
    let has_shared_step = effect.changes.len() > subject.steps_where(writes_to_api).len();
    let omitted = if has_shared_step { &effect.changes[..] } else { &[] };
    let omissions = executor::map(executor, omitted, |change| trial.leave_out(change));
    let mut jobs =
        Vec::from_iter(parts.iter().map(|part| (part.clone(), mistakes(part, effect, &trial.demands))));
    for part in effect.changes.iter().flat_map(Change::safeguards).filter(|part| trial.demands.keep(part)) {
        let removal = Vec::from_iter(weakening(&part, effect, &trial.demands));
        match jobs
            .iter_mut()
            .find(|(other, _)| std::ptr::eq(other.change, part.change) && other.pointer == part.pointer)
        {
            Some((_, mistakes)) => mistakes.extend(removal),
            None => jobs.push((part, removal)),
        }
    }
    let wrong_parts = executor::map(executor, &jobs, |(part, mistakes)| trial.get_wrong(part, mistakes));
    let switched = executor::map(executor, &effect.changes, |change| trial.switch_on(change));
    let stalled = executor::map(executor, &effect.changes, |change| trial.stall(change));
    [omissions, wrong_parts, switched, stalled].into_iter().flatten().for_each(|found| tried.add(found));
    // Two containers can have the same hole.
    tried.survivors.dedup();
    let is_notable = |part: &&Part<'_>| Demands::default().ask_for(part);
    if let Some(fields) = listed(unasked.iter().filter(is_notable)) {
        tried
            .not_tried
            .push(text!("fields that lint has not found in the text of the task {task}: {fields}"));
    }
    if let Some(fields) = listed(surplus.iter()) {
        tried.not_tried.push(text!("more than {PARTS_MAX} fields in the task {task}: {fields}"));
    }
    tried
}

/// Whether a part is the command of an init container that names a Service. A text describes it, and seldom gives it.
fn waits_for_service(part: &Part<'_>, effect: &Effect) -> bool {
    let mut services = effect.after.iter().filter(|object| object["kind"] == "Service");
    part.parent() == "initContainers"
        && is_command(part)
        && services.any(|service| {
            !places_of_word(&script_of(part.after).replace('.', " "), service.name()).is_empty()
        })
}

struct Trial<'a> {
    subject: &'a Subject<'a>,
    /// The solution's steps that stay beside the resulting objects, and the place of those among them.
    kept: Vec<Step>,
    place: usize,
    baseline: Outcome,
    demands: Demands,
    /// Whether a check may accept a number that is wrong in one direction.
    has_bounds: bool,
}

impl<'a> Trial<'a> {
    /// Returns `None` if the resulting objects do not earn the task, whichever of the steps they replace.
    fn new(subject: &'a Subject<'a>) -> Option<Trial<'a>> {
        // The more steps are replaced, the fewer can undo a mistake. But no manifest can stand for `kubectl drain`.
        let replaced: [fn(&Step) -> bool; 3] =
            [may_write, writes_to_api, |step| writes_to_api(step) && !acts_on_managed_objects(step)];
        let choice = |is_replaced: fn(&Step) -> bool| {
            Some((
                subject.steps.iter().position(is_replaced)?,
                subject.steps_where(|step| !is_replaced(step)),
            ))
        };
        let mut choices = Vec::from_iter(replaced.into_iter().filter_map(choice));
        choices.dedup();
        choices.into_iter().find_map(|(place, kept)| Trial::keeping(subject, kept, place))
    }

    fn keeping(subject: &'a Subject<'a>, kept: Vec<Step>, place: usize) -> Option<Trial<'a>> {
        let keys = keys_in(&json!(subject.task.checks));
        let mut trial = Trial {
            subject,
            kept,
            place,
            baseline: subject.solved.clone(),
            demands: Demands::of_task(subject.lab, &subject.task.id),
            has_bounds: BOUNDS.iter().any(|key| keys.contains(*key)),
        };
        trial.baseline = subject.play_in(subject.lab, trial.steps(|change| Some(&change.after)));
        (trial.baseline.points() >= subject.solved.points()).then_some(trial)
    }

    /// The solution's steps, with the changes in place of its writes.
    fn steps<'m>(&'m self, manifest: impl Fn(&'m Change) -> Option<&'m Value>) -> Vec<Step> {
        let mut steps = self.kept.clone();
        steps.splice(self.place..self.place, self.subject.effect.steps(manifest));
        steps
    }

    /// Without a manifest, the change is left out.
    fn survives(&self, mutated: &Change, manifest: Option<&Value>) -> Option<bool> {
        let steps =
            self.steps(|change| if std::ptr::eq(change, mutated) { manifest } else { Some(&change.after) });
        // A default, or another step, can set the field again.
        let result = |outcome: &Outcome| {
            outcome.stored.iter().find(|object| is_same(object, mutated.object())).and_then(written)
        };
        self.subject.lets_through(steps, &self.baseline, |outcome| result(outcome) != result(&self.baseline))
    }

    fn leave_out(&self, omitted: &Change) -> Tried {
        let object = title_of(omitted.object());
        let survivor = (name_of(omitted.object()), text!("leaves out {object}"));
        Tried::one(survivor, self.survives(omitted, None), omitted.object())
    }

    /// One hole gives one finding, so nothing more is tried in the place of a survivor.
    fn get_wrong(&self, part: &Part<'_>, mistakes: &[Mistake]) -> Tried {
        let name = format!("{}.{}", name_of(&part.change.after), part.name());
        let hole = json!([part.key(), part.after]);
        let mut tried = Tried::default();
        let mut places: Vec<&str> = Vec::new();
        for mistake in mistakes.iter().filter(|mistake| self.has_bounds || !mistake.is_mirror) {
            if places.len() < SURVIVORS_MAX && !places.iter().any(|place| mistake.pointer.starts_with(place))
            {
                let survives = self.survives(part.change, Some(&mistake.manifest));
                tried.add(Tried::one((name.clone(), mistake.what.clone()), survives, &hole));
                places.extend((survives == Some(true)).then_some(mistake.pointer.as_str()));
            }
        }
        tried
    }

    fn stall(&self, change: &Change) -> Tried {
        let Some(manifest) = without_node(change, &self.subject.effect) else { return Tried::default() };
        let what = text!("{object} has the right fields, but never runs", object = title_of(&manifest));
        let survivor = (format!("{}.pending", name_of(&manifest)), what);
        Tried::one(survivor, self.survives(change, Some(&manifest)), &Value::Null)
    }

    fn switch_on(&self, change: &Change) -> Tried {
        let mut tried = Tried::default();
        for switch in switches(change, &self.subject.effect, &self.demands) {
            let name = switch.name();
            let object = title_of(&change.after);
            let what = text!("{object} has {other} as its {name}", other = plain_text(&switch.value));
            let survives = self.survives(change, Some(&switch.turned_on(&change.after)));
            tried.add(Tried::one(
                (format!("{}.{name}", name_of(&change.after)), what),
                survives,
                &Value::Null,
            ));
        }
        tried
    }
}

/// The keys of all maps in a value.
fn keys_in(value: &Value) -> BTreeSet<String> {
    match value {
        Value::Object(fields) => fields.keys().cloned().chain(fields.values().flat_map(keys_in)).collect(),
        Value::Array(items) => items.iter().flat_map(keys_in).collect(),
        _ => BTreeSet::new(),
    }
}

/// `deployment/web`
pub(super) fn name_of(object: &Value) -> String {
    kubectl_name(object).split(' ').next().unwrap_or(object.name()).to_owned()
}

fn listed<'a>(parts: impl Iterator<Item = &'a Part<'a>>) -> Option<String> {
    let mut names =
        Vec::from_iter(parts.map(|part| format!("{}.{}", name_of(&part.change.after), part.name())));
    names.dedup();
    (!names.is_empty()).then(|| names.join(", "))
}
