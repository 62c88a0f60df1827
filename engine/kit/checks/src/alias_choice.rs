//! Decides which of the student's objects each alias stands for: those with which the task earns the most points. Two
//! aliases never stand for the same object.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use labkit_notation::objects::ObjectRef;
use labkit_notation::template;
use labkit_run::findings::{Fact, Finding, about_selection, listed, missing};
use labkit_run::rest::stored_objects;
use labkit_run::state::Run;
use labkit_text::{Text, text};
use serde_json::json;

use crate::alias_search::{BestChoice, Condition, Goal, Search, Variable};
use crate::check::Check;
use crate::some::{Choice, alias_in};

/// The aliases of a task.
#[derive(Debug, PartialEq)]
pub(crate) struct Aliases {
    /// Each alias with the objects that it selects from, in the order of the lab file.
    definitions: Vec<(String, ObjectRef)>,
    usual_names: BTreeMap<String, String>,
    goals: Vec<Goal>,
}

/// A choice, with the stored objects that it was made for.
struct CachedChoice {
    state: Vec<Bytes>,
    best: BestChoice,
}

type Cache = Arc<tokio::sync::Mutex<Option<CachedChoice>>>;

impl Aliases {
    pub fn new(
        definitions: Vec<(String, ObjectRef)>,
        usual_names: BTreeMap<String, String>,
        checks: &[Check],
    ) -> Aliases {
        let mut aliases = Aliases { definitions, usual_names, goals: Vec::new() };
        for (index, check) in checks.iter().enumerate() {
            let parts = check.all.as_ref().map_or(std::slice::from_ref(check), |all| &all.0);
            let mut conditions: Vec<Condition> = parts.iter().map(|part| aliases.condition(part)).collect();
            conditions.retain(|condition| !condition.aliases.is_empty());
            let after = (0..index).filter(|earlier| check.after.contains(&checks[*earlier].id)).collect();
            aliases.goals.push(Goal { points: check.points, after, conditions });
        }
        aliases
    }

    fn condition(&self, check: &Check) -> Condition {
        let used = self.used_by(check);
        let aliases = (0..self.definitions.len()).filter(|index| used.contains(&self.definitions[*index].0));
        Condition { aliases: aliases.collect(), check: check.clone(), is_trial: check.has_trial() }
    }

    /// The aliases that a check defines or refers to.
    pub(crate) fn used_by(&self, check: &Check) -> BTreeSet<String> {
        let mut templates = Vec::new();
        template::expressions(&json!(check), "", &mut templates);
        let is_used = |alias: &&String| {
            check.some.contains_key(*alias)
                || templates.iter().any(|(_, expression)| alias_in(expression) == **alias)
        };
        self.definitions.iter().map(|(alias, _)| alias).filter(is_used).cloned().collect()
    }

    /// Returns the best choice for the cluster as it is now, without running a trial. It is cached, because all checks ask
    /// for it after each change.
    pub async fn choose(&self, run: &Arc<Run>) -> Result<BestChoice, Text> {
        let cache = run.trace_folds().update(&self.definitions, |cache: &mut Cache, _| cache.clone());
        // The checks ask at the same time. Hold the lock during the search, so that the others wait for its result.
        let mut cached = cache.lock().await;
        let state = stored_objects(run);
        let previous = match &*cached {
            Some(cached) if cached.state == state => return Ok(cached.best.clone()),
            Some(cached) => cached.best.choice.clone(),
            None => Choice::new(),
        };
        let best = self.search(run, &previous)?.best_choice().await;
        *cached = Some(CachedChoice { state, best: best.clone() });
        Ok(best)
    }

    /// Like [`Aliases::choose`], but lets the trials decide between choices that are otherwise equal.
    pub async fn choose_for_trial(&self, run: &Arc<Run>) -> Result<BestChoice, Text> {
        let best = self.choose(run).await?;
        // On a real cluster, a trial changes the student's objects, so it can run only once.
        if run.cluster.simulation().is_none() {
            return Ok(best);
        }
        Ok(self.search(run, &best.choice)?.best_choice_with_trials().await)
    }

    /// Prepares a search that tries the `previous` choice first, because that is usually still the best.
    fn search<'a>(&'a self, run: &'a Arc<Run>, previous: &Choice) -> Result<Search<'a>, Text> {
        let mut variables = Vec::new();
        for (alias, objects) in &self.definitions {
            let mut candidates = run.own_objects(objects)?;
            if candidates.iter().any(|object| self.has_usual_name(alias, object)) {
                candidates.retain(|object| self.has_usual_name(alias, object));
            } else {
                let of_kind = || self.definitions.iter().filter(|(_, others)| others.kind == objects.kind);
                candidates.retain(|object| !of_kind().any(|(other, _)| self.has_usual_name(other, object)));
            }
            candidates.sort_by_key(|object| previous.get(alias) != Some(object));
            variables.push(Variable { alias, candidates });
        }
        Ok(Search::new(run, &self.goals, variables))
    }

    /// Whether two aliases select from the same kind, so that each change of the cluster needs a search.
    pub fn compete(&self) -> bool {
        let kinds: BTreeSet<&String> = self.definitions.iter().map(|(_, objects)| &objects.kind).collect();
        kinds.len() < self.definitions.len()
    }

    fn has_usual_name(&self, alias: &str, object: &ObjectRef) -> bool {
        self.usual_names.get(alias).is_some_and(|name| object.name.as_ref() == Some(name))
    }

    /// Says why an alias has no object.
    pub fn shortage(&self, run: &Run, alias: &str) -> Finding {
        let definition = self.definitions.iter().find(|(name, _)| name == alias);
        let (_, objects) = definition.expect("a check uses only the aliases of its task");
        // `choose` has just read these objects, and has reported any error.
        let taken = run.own_objects(objects).unwrap_or_default();
        if taken.is_empty() {
            let anywhere = ObjectRef { all_namespaces: true, name: None, ..objects.clone() };
            let others = run.own_objects(&anywhere).unwrap_or_default();
            let mut finding = missing(run, objects);
            if !others.is_empty() {
                let names = listed(others.iter().map(ObjectRef::to_string));
                finding =
                    finding.and(about_selection(objects, vec![Fact::new(text!("your objects"), names)]));
            }
            return finding;
        }
        let names = listed(taken.iter().filter_map(|object| object.name.as_deref()));
        about_selection(objects, vec![Fact::new(text!("your objects"), names).wanting(text!("one more"))])
    }
}
