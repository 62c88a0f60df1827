//! Turns a lab as it is written into the lab that runs: the defaults of its version, and what its checks leave out.

use std::collections::BTreeMap;

use labkit_checks::{Check, Settling, Task};
use labkit_cluster::node::UnknownImages;
use labkit_run::Secrets;
use labkit_steps::{DISRUPTIONS, Step};
use serde_json::Value;

use super::inputs::{self, WrittenTrial};
use crate::lab::{ApiVersion, Lab};
use crate::variants::{template_values, uses_variant};

impl Lab {
    /// Leaves the lab in the shape of its file, so that the loader can point at its mistakes.
    pub(super) fn with_defaults(mut self) -> Lab {
        if self.api_version == ApiVersion::V1 {
            let allowed = Step::VERBS.iter().filter(|verb| !DISRUPTIONS.contains(verb));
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
        self
    }

    /// `document` is the lab before its `variants` were filled in.
    pub(super) fn completed(self, document: &Value, variants: &BTreeMap<String, Value>) -> Lab {
        let mut lab = self.with_defaults();
        let settling =
            if lab.api_version == ApiVersion::V1 { Settling::OutcomesAndPods } else { Settling::Outcomes };
        let has_programs = !lab.cluster.programs.is_empty();
        let mut definitions = inputs::definitions(lab.setup.iter().filter(|_| has_programs));
        for (index, task) in lab.tasks.iter_mut().enumerate() {
            definitions.extend(inputs::definitions(task.setup.iter().filter(|_| has_programs)));
            let written = &document["tasks"][index];
            let secrets_of = |part: &Value| {
                let titles = [&document["title"], &written["title"], &part["title"]];
                // A title that shows a variant in one form discloses the others.
                let mut hidden = variants.clone();
                hidden.retain(|name, _| !titles.iter().any(|title| uses_variant(title, name)));
                Secrets::of(part, &titles, &template_values(&hidden))
            };
            for (index, check) in task.checks.iter_mut().enumerate() {
                check.secrets = secrets_of(&written["checks"][index]);
                check.complete(settling);
                if let Some(trial) = check.trial.as_mut().filter(|trial| trial.program.is_some()) {
                    inputs::inherit(trial, &definitions);
                    let written = WrittenTrial {
                        check: written["checks"][index].clone(),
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
            if let Some(rule) = task.rule_of_changes(secrets_of(&written["mayChange"])) {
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

fn keep_steps_of_checks(checks: &mut [Check], variants: &BTreeMap<String, Value>) {
    for check in checks {
        check.when.retain(|step| step.0.applies_to(variants));
        for steps in check.trial.iter_mut().flat_map(|trial| [&mut trial.setup, &mut trial.steps]) {
            steps.retain(|step| step.applies_to(variants));
        }
        keep_steps_of_checks(check.inner_mut(), variants);
    }
}
