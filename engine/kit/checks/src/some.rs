//! `some`: aliases for objects whose names the student chooses. The checks of a task refer to them with templates, which
//! are filled in each time that a check is evaluated.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labkit_api::Scope;
use labkit_notation::objects::{ObjectRef, built_in_kind};
use labkit_notation::template::{self, Pass};
use labkit_reports::report::Unconfirmed;
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_text::Text;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::alias_choice::Aliases;
use crate::alias_search::BestChoice;
use crate::check::Check;
use crate::check_verb::Input;
use crate::task::Task;

/// The object that each alias stands for. An alias without an object has no entry.
pub(crate) type Choice = BTreeMap<String, ObjectRef>;

/// The field in the evidence of a check that has its [`Choice`].
const CHOICE_EVIDENCE: &str = "some";

/// The aliases that a check uses, among those of its task.
#[derive(Debug, Clone, PartialEq)]
pub struct UsedAliases {
    names: BTreeSet<String>,
    of_task: Arc<Aliases>,
}

/// The alias in a template such as `${web}`, `${web.name}` or `${web.namespace}`.
pub fn alias_in(expression: &str) -> &str {
    expression.strip_suffix(".name").or(expression.strip_suffix(".namespace")).unwrap_or(expression)
}

/// What `${ALIAS}` is short for: `deployment/${web.name} -n ${web.namespace}`.
pub fn object_of_alias(alias: &str, objects: &ObjectRef) -> Value {
    let is_namespaced =
        built_in_kind(&objects.kind.to_lowercase()).is_none_or(|kind| kind.scope == Scope::Namespaced);
    let object = ObjectRef {
        kind: objects.kind.clone(),
        api_version: objects.api_version.clone(),
        name: Some(format!("${{{alias}.name}}")),
        namespace: is_namespaced.then(|| format!("${{{alias}.namespace}}")),
        ..ObjectRef::default()
    };
    if object.api_version.is_some() {
        return json!(object);
    }
    let namespace = object.namespace.map_or_else(String::new, |namespace| format!(" -n {namespace}"));
    format!("{}/${{{alias}.name}}{namespace}", object.kind).into()
}

impl Task {
    /// Tells the checks which aliases they use. They must be complete.
    pub fn link_aliases(&mut self) {
        let mut definitions: Vec<(String, ObjectRef)> = Vec::new();
        for definition in self.checks.iter().flat_map(|check| check.some.clone()) {
            if !definitions.contains(&definition) {
                definitions.push(definition);
            }
        }
        if definitions.is_empty() {
            return;
        }
        let aliases = Arc::new(Aliases::new(definitions, self.usual_names.clone(), &self.checks));
        for check in &mut self.checks {
            let names = aliases.used_by(check);
            if !names.is_empty() {
                check.aliases = Some(UsedAliases { names, of_task: aliases.clone() });
            }
        }
    }
}

impl Check {
    /// The objects that the check's aliases stand for now. The error is the check's result if one of them has none.
    async fn choose_objects(&self, run: &Arc<Run>) -> Result<BestChoice, CheckResult> {
        let Some(UsedAliases { names, of_task }) = &self.aliases else {
            return Ok(BestChoice { choice: Choice::new(), is_certain: true });
        };
        let best =
            if self.has_trial() { of_task.choose_for_trial(run).await } else { of_task.choose(run).await };
        let mut best = best.map_err(CheckResult::failed)?;
        best.choice.retain(|alias, _| names.contains(alias));
        match names.iter().find(|alias| !best.choice.contains_key(*alias)) {
            Some(alias) => Err(with_certainty(CheckResult::unmet(of_task.shortage(run, alias)), &best)),
            None => Ok(best),
        }
    }

    /// Waits for the next full second if the check's aliases compete, but at most for `time_left`. Pods cause dozens of changes
    /// while they start, and all checks then share one search for each second. A state has to last for minutes anyway.
    pub(crate) async fn await_next_search(&self, run: &Run, time_left: Duration) {
        let is_plain_state = self.must_last() && self.always.is_none() && self.throughout.is_none();
        if is_plain_state && self.aliases.as_ref().is_some_and(|aliases| aliases.of_task.compete()) {
            let now = run.now();
            let next_second = Duration::from_secs(now.as_secs() + 1);
            tokio::time::sleep(next_second.saturating_sub(now).min(time_left)).await;
        }
    }

    /// What is wrong with the objects that exist, if another alias of the check has none.
    pub(crate) async fn finding_despite_shortage(&self, run: &Arc<Run>) -> Option<Finding> {
        let UsedAliases { names, of_task } = self.aliases.as_ref()?;
        if self.has_trial() || self.has_hidden_part() || self.as_verb().input() != Input::State {
            return None;
        }
        let mut choice = of_task.choose(run).await.ok()?.choice;
        choice.retain(|alias, _| names.contains(alias));
        if choice.is_empty() || choice.len() == names.len() {
            return None;
        }
        let result = self.with_objects(&choice).as_verb().evaluate(run).await;
        if result.holds() {
            return None;
        }
        // The templates of the other aliases have stayed, and so cause differences of their own.
        let mut subjects = result.finding.subjects;
        subjects.retain(|subject| !has_template(&subject.name));
        for subject in &mut subjects {
            subject.facts.retain(|fact| !has_template(&fact.label));
            subject
                .facts
                .retain(|fact| fact.wanted.as_ref().is_none_or(|wanted| !has_template(&wanted.text())));
        }
        Some(Finding { subjects, ..Finding::default() })
    }

    /// Evaluates the verb for the objects of this moment, and notes these in the evidence.
    pub(crate) async fn evaluate_verb(&self, run: &Arc<Run>) -> CheckResult {
        let best = match self.choose_objects(run).await {
            Ok(best) => best,
            Err(shortage) => return shortage,
        };
        let choice = &best.choice;
        let mut result = self.with_objects(choice).as_verb().evaluate(run).await;
        if !choice.is_empty() && (result.evidence.is_null() || result.evidence.is_object()) {
            Arc::make_mut(&mut result.evidence)[CHOICE_EVIDENCE] = json!(choice);
        }
        with_certainty(result, &best)
    }

    /// The check with the objects that a result was about. Returns `None` if an alias had no object.
    pub fn as_evaluated(&self, evidence: &Value) -> Option<Cow<'_, Check>> {
        if self.aliases.is_none() {
            return Some(Cow::Borrowed(self));
        }
        Some(self.with_objects(&Choice::deserialize(evidence.get(CHOICE_EVIDENCE)?).ok()?))
    }

    /// The check with the objects of this moment, for use in a copy of the cluster.
    pub async fn with_objects_of(&self, run: &Arc<Run>) -> Option<Check> {
        let best = self.choose_objects(run).await.ok()?;
        Some(self.with_objects(&best.choice).into_owned())
    }

    /// The check with the names of these objects in place of its templates.
    pub(crate) fn with_objects(&self, choice: &Choice) -> Cow<'_, Check> {
        if choice.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut values = BTreeMap::new();
        for (alias, object) in choice {
            values.insert(format!("{alias}.name"), json!(object.name));
            values.insert(
                format!("{alias}.namespace"),
                json!(object.namespace.as_deref().unwrap_or("default")),
            );
        }
        let mut check = Check { aliases: None, ..self.clone() };
        check.fill_in(&values);
        Cow::Owned(check)
    }

    /// Replaces the templates of aliases in the verb, and in the checks inside it.
    fn fill_in(&mut self, values: &BTreeMap<String, Value>) {
        if let Some(trial) = &mut self.trial {
            trial.does = filled_in(&trial.does, values);
            trial.setup = filled_in(&trial.setup, values);
            trial.steps = filled_in(&trial.steps, values);
        } else if self.parts().is_empty() {
            self.set_verb(filled_in(self, values));
        }
        for inner in self.inner_mut() {
            inner.fill_in(values);
        }
    }
}

/// Marks a failure that a choice which the search has not tried might avoid.
fn with_certainty(result: CheckResult, best: &BestChoice) -> CheckResult {
    if best.is_certain || result.holds() {
        return result;
    }
    CheckResult { unconfirmed: Some(Unconfirmed::Choice), ..result }
}

/// Returns a copy of a value with its templates replaced. If a name is not valid in its place, the templates stay, and so
/// match no object.
fn filled_in<T: Clone + Serialize + DeserializeOwned>(part: &T, values: &BTreeMap<String, Value>) -> T {
    let mut written = json!(part);
    template::substitute(&mut written, values, Pass::First);
    serde_json::from_value(written).unwrap_or_else(|_| part.clone())
}

fn has_template(text: &Text) -> bool {
    text.en.contains("${")
}
