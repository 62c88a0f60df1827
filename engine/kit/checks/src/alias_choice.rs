//! Decides which of the student's objects each alias stands for: those for which the fewest checks of the task
//! fail. Two aliases never stand for the same object.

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

use crate::check::Check;
use crate::some::{Choice, alias_in};

/// The aliases of a task.
#[derive(Debug, PartialEq)]
pub(crate) struct Aliases {
    /// Each alias with the objects that it selects from, in the order of the lab file.
    definitions: Vec<(String, ObjectRef)>,
    constraints: Vec<Constraint>,
}

/// A check, or a part of one, that is evaluated to tell candidates apart. Trials are left out, because they are expensive.
#[derive(Debug, PartialEq)]
struct Constraint {
    aliases: BTreeSet<String>,
    check: Check,
}

/// How badly a choice fits. Earlier fields weigh more.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Cost {
    failed_constraints: usize,
    aliases_without_object: usize,
    facts: usize,
}

/// The objects of each alias, in the order of their keys.
type Candidates = BTreeMap<String, Vec<ObjectRef>>;

/// A choice, with the stored objects that it was made for.
struct CachedChoice {
    state: Vec<Bytes>,
    choice: Choice,
}

impl Aliases {
    pub fn new(definitions: Vec<(String, ObjectRef)>, checks: &[Check]) -> Aliases {
        let mut aliases = Aliases { definitions, constraints: Vec::new() };
        for check in checks {
            let conditions = check.all.as_ref().map_or(std::slice::from_ref(check), |all| &all.0);
            for condition in conditions.iter().filter(|condition| !condition.has_trial()) {
                aliases
                    .constraints
                    .push(Constraint { aliases: aliases.used_by(condition), check: condition.clone() });
            }
        }
        aliases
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

    /// Returns the best choice for the cluster as it is now. It is cached, because all checks ask for it after each change.
    pub async fn choose(&self, run: &Arc<Run>) -> Result<Choice, Text> {
        let state = stored_objects(run);
        let folds = run.trace_folds();
        let cached = folds.update(&self.definitions, |cached: &mut Option<CachedChoice>, _| {
            cached.as_ref().filter(|cached| cached.state == state).map(|cached| cached.choice.clone())
        });
        if let Some(choice) = cached {
            return Ok(choice);
        }
        let mut candidates = Candidates::new();
        for (alias, objects) in &self.definitions {
            candidates.insert(alias.clone(), run.own_objects(objects)?);
        }
        let first = self.first_free(&candidates);
        let choice = Search::new(self, run, candidates).improve(first).await;
        folds.update(&self.definitions, |cached, _| {
            *cached = Some(CachedChoice { state, choice: choice.clone() })
        });
        Ok(choice)
    }

    /// Gives each alias the first of its objects that is still free.
    fn first_free(&self, candidates: &Candidates) -> Choice {
        let mut choice = Choice::new();
        for (alias, _) in &self.definitions {
            let is_free = |object: &&ObjectRef| !choice.values().any(|taken| taken == *object);
            if let Some(object) = candidates[alias].iter().find(is_free) {
                choice.insert(alias.clone(), object.clone());
            }
        }
        choice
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

/// Improves a choice by one exchange at a time. Trying all choices would take exponential time.
struct Search<'a> {
    /// The constraints about aliases that have several candidates, or share one with another alias.
    constraints: Vec<&'a Constraint>,
    run: &'a Arc<Run>,
    candidates: Candidates,
    /// The results so far, by the index of the constraint and the objects that it refers to.
    costs: BTreeMap<(usize, Choice), Cost>,
}

impl<'a> Search<'a> {
    fn new(aliases: &'a Aliases, run: &'a Arc<Run>, candidates: Candidates) -> Search<'a> {
        let alias_count =
            |object: &ObjectRef| candidates.values().filter(|objects| objects.contains(object)).count();
        let is_ambiguous = |alias: &String| {
            candidates[alias].len() > 1 || candidates[alias].iter().any(|object| alias_count(object) > 1)
        };
        let constraints = aliases
            .constraints
            .iter()
            .filter(|constraint| constraint.aliases.iter().any(is_ambiguous))
            .collect();
        Search { constraints, run, candidates, costs: BTreeMap::new() }
    }

    /// Makes each exchange that lowers the cost, until none does.
    async fn improve(mut self, mut choice: Choice) -> Choice {
        let mut exchanges = Vec::new();
        for (alias, objects) in &self.candidates {
            exchanges.extend(objects.iter().map(|object| (alias.clone(), object.clone())));
        }
        let mut cost = self.cost(&choice).await;
        while cost != Cost::default() {
            let cost_before = cost;
            for (alias, object) in &exchanges {
                let other = self.exchanged(&choice, alias, object);
                let other_cost = self.cost(&other).await;
                if other_cost < cost {
                    choice = other;
                    cost = other_cost;
                }
            }
            if cost == cost_before {
                break;
            }
        }
        choice
    }

    /// Gives an object to an alias. If another alias has had it, that one gets the first one's object if it can.
    fn exchanged(&self, choice: &Choice, alias: &str, object: &ObjectRef) -> Choice {
        let mut other = choice.clone();
        let released = other.remove(alias);
        let holder = other.iter().find(|(_, taken)| *taken == object).map(|(holder, _)| holder.clone());
        if let Some(holder) = holder {
            match released.filter(|released| self.candidates[&holder].contains(released)) {
                Some(released) => other.insert(holder, released),
                None => other.remove(&holder),
            };
        }
        other.insert(alias.to_owned(), object.clone());
        other
    }

    async fn cost(&mut self, choice: &Choice) -> Cost {
        let aliases_without_object = self.candidates.len() - choice.len();
        let mut sum = Cost { aliases_without_object, ..Cost::default() };
        for (index, constraint) in self.constraints.iter().enumerate() {
            let mut objects = choice.clone();
            objects.retain(|alias, _| constraint.aliases.contains(alias));
            let key = (index, objects.clone());
            let cost = match self.costs.get(&key) {
                Some(known) => *known,
                None => constraint.cost(self.run, &objects).await,
            };
            self.costs.insert(key, cost);
            sum.failed_constraints += cost.failed_constraints;
            sum.facts += cost.facts;
        }
        sum
    }
}

impl Constraint {
    async fn cost(&self, run: &Arc<Run>, objects: &Choice) -> Cost {
        if objects.len() < self.aliases.len() {
            return Cost { failed_constraints: 1, ..Cost::default() };
        }
        let result = self.check.with_objects(objects).as_verb().evaluate(run).await;
        if result.holds() {
            return Cost::default();
        }
        let facts = result.finding.subjects.iter().map(|subject| subject.facts.len()).sum();
        Cost { failed_constraints: 1, facts, ..Cost::default() }
    }
}
