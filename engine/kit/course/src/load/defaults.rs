//! checks with titles, secrets and inputs.

use std::collections::BTreeMap;

use labkit_checks::{Check, Task, YOUR_TURN};
use labkit_cluster::node::{ImageName, UnknownImages};
use labkit_notation::template::{Pass, substitute};
use labkit_run::{MASK, Secrets};
use labkit_steps::{DISRUPTIONS, Step};
use labkit_text::Language;
use serde_json::Value;

use super::inputs::{self, WrittenTrial};
use super::instructions::printed_texts;
use crate::lab::Lab;
use crate::variants::{template_values, uses_variant};

impl Lab {
    /// Applies the defaults. No task or check is added, so JSON pointers into the file stay valid.
    pub(super) fn with_defaults(mut self) -> Lab {
        if !self.skips_defaults {
            let allowed = Step::VERBS.iter().filter(|verb| !DISRUPTIONS.contains(verb) && **verb != "script");
            let allowed = allowed.filter(|verb| !self.submission.forbids(verb));
            self.submission.allow = allowed.map(|verb| (*verb).to_owned()).collect();
            if self.cluster.programs.is_empty() {
                self.submission.allow.retain(|verb| verb != "program");
            }
            self.cluster.unknown_images.get_or_insert(UnknownImages::Refused);
        }
        if let Some(built) = self.real_cluster.as_ref().and_then(|spec| spec.image.as_deref()) {
            let repository = |name: &str| ImageName::parse(name).ok().map(|name| name.repository);
            for (name, image) in &mut self.cluster.images {
                image.pull.is_loaded = repository(name) == repository(built);
            }
        }
        for check in self.tasks.iter_mut().flat_map(|task| &mut task.checks) {
            check.pass_on_object(None);
            if let Some(answer) = check.answer.as_mut().filter(|answer| answer.id.is_empty()) {
                answer.id.clone_from(&check.id);
            }
        }
        for condition in self.tasks.iter_mut().flat_map(Task::conditions_mut) {
            condition.pass_on_object(None);
        }
        self
    }

    /// Whether unknown images run as stand-ins.
    pub fn allows_stand_ins(&self) -> bool {
        self.cluster.unknown_images != Some(UnknownImages::Refused)
    }

    /// Whether the student has to find the cause of a failure in this task.
    pub fn is_puzzle(&self, task: &Task) -> bool {
        let is_drill = crate::drills::number_of(&self.metadata.name).is_some();
        task.puzzle.unwrap_or(is_drill || self.hides_faults || task.id == YOUR_TURN)
    }

    /// Applies the defaults, and completes each task.
    ///
    /// `document` is the lab before its `variants` were filled in. Those in `secret` are masked unless a text shows them.
    pub(super) fn completed(
        self,
        document: &Value,
        variants: &BTreeMap<String, Value>,
        secret: &BTreeMap<String, Value>,
        readme: &BTreeMap<Language, String>,
    ) -> Lab {
        let page_texts = match readme.get(&Language::En).or(readme.values().next()) {
            Some(page) if !variants.is_empty() => printed_texts(page),
            _ => BTreeMap::new(),
        };
        let mut lab = self.with_defaults();
        let mut tasks = std::mem::take(&mut lab.tasks);
        let has_programs = !lab.cluster.programs.is_empty();
        // The trials of a program inherit the custom resource definitions of all setups so far.
        let mut definitions = if has_programs { inputs::definitions(&lab.setup) } else { Vec::new() };
        for (index, task) in tasks.iter_mut().enumerate() {
            if has_programs {
                definitions.extend(inputs::definitions(&task.setup));
            }
            let context = TaskContext {
                lab: &lab,
                lab_title: &document["title"],
                written_task: &document["tasks"][index],
                page_text: page_texts.get(&task.id),
                variants,
                secret,
                definitions: &definitions,
            };
            context.complete_task(task);
        }
        Lab { tasks, ..lab }
    }

    /// Removes the steps whose `only` names other values.
    pub(super) fn keep_steps_for(&mut self, variants: &BTreeMap<String, Value>) {
        self.setup.retain(|step| step.applies_to(variants));
        for Task { setup, checks, .. } in &mut self.tasks {
            setup.retain(|step| step.applies_to(variants));
            keep_steps_of_checks(checks, variants);
        }
    }
}

/// The surroundings of a task, from which its checks are completed.
struct TaskContext<'a> {
    /// The lab without its tasks.
    lab: &'a Lab,
    lab_title: &'a Value,
    /// The task in `lab.yaml`, with its templates.
    written_task: &'a Value,
    /// The text of the lab's page up to the end of the task.
    page_text: Option<&'a Value>,
    variants: &'a BTreeMap<String, Value>,
    /// The variants that are masked unless a text shows them.
    secret: &'a BTreeMap<String, Value>,
    /// The CustomResourceDefinitions of the setups so far.
    definitions: &'a [Value],
}

impl TaskContext<'_> {
    fn complete_task(&self, task: &mut Task) {
        let is_puzzle = self.lab.is_puzzle(task);
        for (index, check) in task.checks.iter_mut().enumerate() {
            check.hides_cause = is_puzzle;
            self.complete_check(check, &self.written_task["checks"][index]);
        }
        task.link_aliases();
        let secrets = Secrets::of(&self.written_task["mayChange"], &self.undisclosed(&[]));
        if let Some(rule) = task.rule_of_changes(secrets) {
            task.rule = Some(rule.title.clone());
            // A handout states the rule, but has no checks.
            if self.lab.exam.is_none() {
                task.add_rule(rule);
            }
        }
    }

    fn complete_check(&self, check: &mut Check, written: &Value) {
        let hidden = self.undisclosed(&[&written["title"], &written["trial"]["does"]]);
        check.secrets = Secrets::of(written, &hidden);
        check.add_titles(&as_shown(written, self.variants, &hidden));
        check.complete();
        let Some(trial) = check.trial.as_mut().filter(|trial| trial.program.is_some()) else { return };
        inputs::inherit(trial, self.definitions);
        let written_trial = WrittenTrial {
            check: written.clone(),
            inputs: self.lab.inputs.clone(),
            combine: trial.combine.clone(),
            variants: self.variants.clone(),
            definitions: self.definitions.to_vec(),
        };
        if let Some(with_inputs) = written_trial.into_trial() {
            *trial = with_inputs;
        }
    }

    /// Returns the templates of the secret variants that neither the titles, the page nor `check_texts` show. A text that
    /// shows a variant in one form discloses its other forms.
    fn undisclosed(&self, check_texts: &[&Value]) -> BTreeMap<String, Value> {
        let mut texts = vec![self.lab_title, &self.written_task["title"]];
        texts.extend(self.page_text);
        texts.extend(check_texts);
        let mut hidden = self.secret.clone();
        hidden.retain(|name, _| !texts.iter().any(|text| uses_variant(text, name)));
        template_values(&hidden)
    }
}

/// Fills the variants into a check, and a mask in place of those that are `hidden`.
fn as_shown(written: &Value, variants: &BTreeMap<String, Value>, hidden: &BTreeMap<String, Value>) -> Value {
    let mut values = template_values(variants);
    values.extend(hidden.keys().map(|template| (template.clone(), Value::from(MASK))));
    let mut shown = written.clone();
    substitute(&mut shown, &values, Pass::First);
    shown
}

fn keep_steps_of_checks(checks: &mut [Check], variants: &BTreeMap<String, Value>) {
    for check in checks {
        check.when.retain(|step| step.0.applies_to(variants));
        for steps in check.trial.iter_mut().flat_map(|trial| [&mut trial.setup, &mut trial.steps]) {
            steps.retain(|step| step.applies_to(variants));
        }
        keep_steps_of_checks(check.inner_mut(), variants);
    }
}
