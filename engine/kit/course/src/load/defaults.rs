//! Turns a lab as it is written into the lab that runs: the defaults of its version, and what its checks leave out.

use std::collections::BTreeMap;

use labkit_checks::{Check, Settling, Task, YOUR_TURN};
use labkit_cluster::node::UnknownImages;
use labkit_notation::template::{Pass, substitute};
use labkit_run::{MASK, Secrets};
use labkit_steps::{DISRUPTIONS, Step};
use labkit_text::Language;
use serde_json::Value;

use super::inputs::{self, WrittenTrial};
use super::instructions::printed_texts;
use crate::lab::{ApiVersion, Lab};
use crate::variants::{template_values, uses_variant};

impl Lab {
    /// Leaves the lab in the shape of its file, so that the loader can point at its mistakes.
    pub(super) fn with_defaults(mut self) -> Lab {
        if self.api_version == ApiVersion::V1 {
            let allowed = Step::VERBS.iter().filter(|verb| !DISRUPTIONS.contains(verb) && **verb != "script");
            let allowed = allowed.filter(|verb| !self.submission.forbids(verb));
            self.submission.allow = allowed.map(|verb| (*verb).to_owned()).collect();
            if self.cluster.programs.is_empty() {
                self.submission.allow.retain(|verb| verb != "program");
            }
            self.cluster.unknown_images.get_or_insert(UnknownImages::Refused);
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

    /// Whether the author has declared that unknown images run as stand-ins.
    pub fn allows_stand_ins(&self) -> bool {
        self.cluster.unknown_images == Some(UnknownImages::StandIn)
    }

    /// Whether the student has to find the cause of a failure in this task.
    pub fn is_puzzle(&self, task: &Task) -> bool {
        let is_drill = crate::drills::number_of(&self.metadata.name).is_some();
        task.puzzle.unwrap_or(is_drill || self.hides_faults || task.id == YOUR_TURN)
    }

    /// `document` is the lab before its `variants` were filled in. Those in `secret` are masked unless a text shows them.
    pub(super) fn completed(
        self,
        document: &Value,
        variants: &BTreeMap<String, Value>,
        secret: &BTreeMap<String, Value>,
        readme: &BTreeMap<Language, String>,
    ) -> Lab {
        let printed = match readme.get(&Language::En).or(readme.values().next()) {
            Some(page) if !variants.is_empty() => printed_texts(page),
            _ => BTreeMap::new(),
        };
        let mut lab = self.with_defaults();
        let settling =
            if lab.api_version == ApiVersion::V1 { Settling::OutcomesAndPods } else { Settling::Outcomes };
        let puzzles: Vec<bool> = lab.tasks.iter().map(|task| lab.is_puzzle(task)).collect();
        let has_programs = !lab.cluster.programs.is_empty();
        // The trials of a program inherit the custom resource definitions of all setups so far.
        let mut definitions = if has_programs { inputs::definitions(&lab.setup) } else { Vec::new() };
        for (index, task) in lab.tasks.iter_mut().enumerate() {
            if has_programs {
                definitions.extend(inputs::definitions(&task.setup));
            }
            let written = &document["tasks"][index];
            let on_page = printed.get(&task.id);
            // The templates that the titles and the page keep secret, for a check or for the task's rule.
            let hidden_in = |part: &Value| {
                let mut texts =
                    vec![&document["title"], &written["title"], &part["title"], &part["trial"]["does"]];
                texts.extend(on_page);
                undisclosed(secret, &texts)
            };
            let is_puzzle = puzzles[index];
            for (check_index, check) in task.checks.iter_mut().enumerate() {
                let written_check = &written["checks"][check_index];
                let hidden = hidden_in(written_check);
                check.secrets = Secrets::of(written_check, &hidden);
                check.hides_cause = is_puzzle;
                check.add_titles(&as_shown(written_check, variants, &hidden));
                check.complete(settling);
                if let Some(trial) = check.trial.as_mut().filter(|trial| trial.program.is_some()) {
                    inputs::inherit(trial, &definitions);
                    let written = WrittenTrial {
                        check: written_check.clone(),
                        inputs: lab.inputs.clone(),
                        combine: trial.combine.clone(),
                        variants: variants.clone(),
                        definitions: definitions.clone(),
                    };
                    if let Some(with_inputs) = written.into_trial() {
                        *trial = with_inputs;
                    }
                }
            }
            task.link_aliases();
            let secrets = Secrets::of(&written["mayChange"], &hidden_in(&Value::Null));
            if let Some(rule) = task.rule_of_changes(secrets) {
                task.rule = Some(rule.title.clone());
                // A handout states the rule, but has no checks.
                if lab.exam.is_none() {
                    task.add_rule(rule);
                }
            }
        }
        lab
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

/// Returns the templates of the variants that none of the texts shows. A text that shows a variant in one form discloses the
/// others.
fn undisclosed(secret: &BTreeMap<String, Value>, texts: &[&Value]) -> BTreeMap<String, Value> {
    let mut hidden = secret.clone();
    hidden.retain(|name, _| !texts.iter().any(|text| uses_variant(text, name)));
    template_values(&hidden)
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
