//! CustomResourceDefinitions, and gets a function that fills in other `inputs` for each of its runs.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_checks::{Inputs, TrialCheck};
use labkit_notation::template::{Pass, substitute};
use labkit_run::program_cases::Case;
use labkit_steps::{Apply, Manifest, Step, documents};
use labkit_text::{Text, text};
use serde_json::Value;

use super::earlier;
use super::filling::fill_in_check;
use crate::variants::{Variant, draw_inputs, template_values, uses_variant};

const DEFINITION: &str = "CustomResourceDefinition";

/// A longer value is cut in a report.
const SHOWN_LENGTH_MAX: usize = 200;

/// Returns the CustomResourceDefinitions that these steps create.
pub(super) fn definitions<'a>(steps: impl IntoIterator<Item = &'a Step>) -> Vec<Value> {
    let manifests = steps.into_iter().filter_map(|step| {
        let manifest =
            step.apply.as_ref().map(|apply| &apply.0).or(step.create.as_ref().map(|create| &create.0))?;
        documents(manifest.manifest.as_ref()?).ok()
    });
    manifests.flatten().filter(|object| object["kind"] == DEFINITION).collect()
}

/// Lets the setup begin with those definitions that the trial does not create itself.
pub(super) fn inherit(trial: &mut TrialCheck, of_lab: &[Value]) {
    // A step can have the definition in any form, such as the input of kubectl.
    let steps = serde_json::json!([trial.setup, trial.steps]).to_string();
    let is_created = |object: &Value| {
        steps.contains(DEFINITION)
            && object["metadata"]["name"].as_str().is_some_and(|name| steps.contains(name))
    };
    let missing: Vec<Value> = of_lab.iter().filter(|object| !is_created(object)).cloned().collect();
    if !missing.is_empty() {
        let manifest = Manifest { manifest: Some(missing.into()), ..Manifest::default() };
        trial.setup.insert(0, Step { apply: Some(Apply(manifest)), ..Step::default() });
    }
}

/// A check with the trial of a program, as it is written in `lab.yaml`.
#[derive(Debug)]
pub(super) struct WrittenTrial {
    pub check: Value,
    pub inputs: BTreeMap<String, Variant>,
    pub combine: Vec<String>,
    pub variants: BTreeMap<String, Value>,
    pub definitions: Vec<Value>,
}

impl WrittenTrial {
    /// Returns the trial with the first inputs, or `None` if it uses none.
    pub fn into_trial(mut self) -> Option<TrialCheck> {
        let steps = ["setup", "steps"].into_iter().filter_map(|list| self.check["trial"][list].as_array());
        let steps: Vec<_> = steps.flatten().collect();
        let is_condition = |name: &String| steps.iter().any(|step| step["only"].get(name).is_some());
        self.inputs.retain(|name, _| uses_variant(&self.check, name) || is_condition(name));
        if self.inputs.is_empty() {
            return None;
        }
        let first = self.draw(&Case::default());
        let description = format!("{self:?}").into();
        let combinations = self.combined().map(|(_, choices)| choices.len()).product();
        let inputs = Inputs { description, combinations, draw: Arc::new(move |case| self.draw(case)) };
        Some(TrialCheck { inputs: Some(inputs), ..first })
    }

    /// The inputs that the trial combines, with their choices.
    fn combined(&self) -> impl Iterator<Item = (&String, &Vec<Value>)> {
        let named = self.inputs.iter().filter(|(name, _)| self.combine.contains(name));
        named.filter_map(|(name, input)| Some((name, input.choice.as_ref()?)))
    }

    fn inputs_of(&self, case: &Case) -> BTreeMap<String, Value> {
        let mut inputs = draw_inputs(&self.inputs, case.seed);
        if case.combination > 0 {
            // The index has one digit for each input.
            let mut digits = case.combination;
            for (name, choices) in self.combined() {
                inputs.insert(name.clone(), choices[digits % choices.len()].clone());
                digits /= choices.len();
            }
        }
        inputs
    }

    /// Builds the trial with the inputs of one run.
    fn draw(&self, case: &Case) -> TrialCheck {
        let mut written = self.check.clone();
        let inputs = self.inputs_of(case);
        substitute(&mut written, &template_values(&inputs), Pass::First);
        fill_in_check(&mut written, &template_values(&self.variants));
        let mut check =
            earlier::deserialize_check(written.clone()).expect("the loader has validated every input");
        check.add_titles(&written);
        check.pass_on_object(None);
        check.complete();
        let mut trial = check.trial.expect("the check has a trial");
        let mut values = self.variants.clone();
        values.extend(inputs.clone());
        for steps in [&mut trial.setup, &mut trial.steps] {
            steps.retain(|step| step.applies_to(&values));
        }
        inherit(&mut trial, &self.definitions);
        if case.seed > 0 || case.combination > 0 {
            trial.does = Text::joined([&trial.does, &describe(&inputs, case.seed)], " ");
        }
        trial
    }
}

/// Returns the sentence that states the inputs of a run.
fn describe(inputs: &BTreeMap<String, Value>, seed: u64) -> Text {
    let of_input = |(name, value): (&String, &Value)| {
        let value = value.to_string();
        let mut shown: String = value.chars().take(SHOWN_LENGTH_MAX).collect();
        if shown.len() < value.len() {
            shown.push('…');
        }
        format!("{name} = {shown}")
    };
    let inputs = inputs.iter().map(of_input).collect::<Vec<_>>().join(", ");
    if seed > 0 {
        text!("The inputs of seed {seed}: {inputs}.")
    } else {
        text!("The inputs of this run: {inputs}.")
    }
}
