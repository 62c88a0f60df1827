//! Chooses the checks of a task, and the facts of an assignment.
//!
//! - `outcomes`, `sources`, `services`, `policies`, `permissions` and `conduct` propose what could be observed: what runs, and
//!   how the objects are linked. A proposal becomes a goal if it holds with the solution, and not without it.
//! - `fields` adds one goal for the other values of each object in a strict draft. `values` builds its pattern, `references`
//!   finds the names of other objects in it, and `changes` finds the values that a solution edits.
//! - `assignment` leaves out the goals about the starter, and adds the `details`: one goal for each value.

mod assignment;
mod changes;
mod conduct;
mod details;
mod fields;
mod outcomes;
mod permissions;
mod policies;
mod references;
mod services;
mod sources;
mod values;

use labkit_checks::alias_in;
use labkit_lint::effect::Effect;
use labkit_notation::template::{Pass, expressions, substitute};
use labkit_text::Text;
use serde_json::{Value, json};

use crate::bench::{Bench, Trial};
use crate::names::slug;
use crate::objects::{Object, Origin, solution_names};
use crate::{DraftError, Strictness};
pub(crate) use services::routes_to;
pub(crate) use sources::uses;

/// A condition that the solution of a task meets, and that may become a check.
#[derive(Debug, Clone)]
pub(crate) struct Goal {
    /// Goals with the same id become one check.
    pub id: String,
    pub title: Text,
    /// The id of the object that the goal is mainly about. It is empty for one that no longer exists.
    pub subject: String,
    /// Each has a verb, and all must hold.
    conditions: Vec<Value>,
    /// The steps of a trial, if the conditions are about one.
    when: Vec<Value>,
    pub kind: GoalKind,
    /// For the page: the values that the goal asks for, with the solution's names.
    pub values: Option<Value>,
    /// The values that need no check of their own if the goal is kept.
    replaces: Vec<Place>,
    pub holds_at_start: bool,
    /// Whether it is only a fact, which a decision can turn into a check.
    pub is_optional: bool,
    /// The id of the goal without which this one cannot hold.
    pub part_of: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum GoalKind {
    /// Something that can be observed, such as a running pod.
    Outcome,
    /// Values in the manifest of an object.
    Fields,
    /// It may hold from the start, and keeps a solution from going too far.
    Guard,
}

/// A value in the manifest of an object.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Place {
    object: String,
    pointer: String,
}

/// A task that has been run with and without its solution.
#[derive(Clone, Copy)]
pub(crate) struct SolvedTask<'a> {
    pub bench: &'a Bench,
    pub index: usize,
    pub effect: &'a Effect,
    pub objects: &'a [Object],
}

impl Goal {
    /// A goal about one aspect of an object, such as `runs`. The condition is the verb of a check, as in `lab.yaml`.
    fn new(subject: &Object, aspect: &str, title: Text, condition: Value) -> Goal {
        let goal = Goal::without_subject(&format!("{}-{aspect}", subject.id), title, condition);
        Goal { subject: subject.id.clone(), ..goal }
    }

    fn without_subject(id: &str, title: Text, condition: Value) -> Goal {
        Goal {
            id: slug(id),
            title,
            subject: String::new(),
            conditions: vec![condition],
            when: Vec::new(),
            kind: GoalKind::Outcome,
            values: None,
            replaces: Vec::new(),
            holds_at_start: false,
            is_optional: false,
            part_of: None,
        }
    }

    /// Notes that the goal covers the value at a JSON pointer, which then needs no check of its own.
    fn replacing(mut self, object: &Object, pointer: impl Into<String>) -> Goal {
        self.replaces.push(Place { object: object.id.clone(), pointer: pointer.into() });
        self
    }

    fn into_guard(self) -> Goal {
        Goal { kind: GoalKind::Guard, ..self }
    }

    fn into_fact(self) -> Goal {
        Goal { is_optional: true, ..self }
    }

    /// Whether the goal is that a workload runs or completes.
    fn is_running_of(&self, workload: &Object) -> bool {
        ["runs", "completes"].iter().any(|aspect| self.id == slug(&format!("{}-{aspect}", workload.id)))
    }

    /// A lenient draft requires this goal, and has the `exact` one as a fact. A strict draft requires only the `exact` one.
    fn or_exactly(self, exact: Goal, is_lenient: bool) -> Vec<Goal> {
        if !is_lenient {
            return vec![Goal { id: self.id, replaces: self.replaces, ..exact }];
        }
        let part_of = Some(self.id.clone());
        vec![self, Goal { kind: GoalKind::Fields, part_of, ..exact.into_fact() }]
    }

    pub fn uses_alias_of(&self, object: &Object) -> bool {
        let mut templates = Vec::new();
        expressions(&self.check(), "", &mut templates);
        templates.iter().any(|(_, expression)| alias_in(expression) == object.id)
    }

    /// The verb of the check, with its steps and its time window.
    pub fn check(&self) -> Value {
        let mut check = if self.when.is_empty() { json!({}) } else { json!({"when": self.when}) };
        match &self.conditions[..] {
            [Value::Object(fields)] => {
                for (key, value) in fields {
                    check[key] = value.clone();
                }
            }
            conditions => check["all"] = json!(conditions),
        }
        check
    }
}

impl SolvedTask<'_> {
    /// Returns the goals in the order of their objects.
    pub fn goals(self) -> Result<Vec<Goal>, DraftError> {
        let mut proposed = outcomes::propose(self);
        proposed.extend(sources::propose(self.objects));
        proposed.extend(services::propose(self.objects));
        proposed.extend(policies::propose(self)?);
        proposed.extend(permissions::propose(self));
        let mut goals = if self.bench.is_assignment() {
            self.goals_of_assignment(proposed)?
        } else {
            self.confirmed(proposed)?
        };
        if !self.is_lenient() {
            let of_fields = fields::of_objects(self, &goals)?;
            goals.extend(of_fields);
        }
        if goals.iter().all(|goal| goal.holds_at_start || goal.is_optional) {
            goals.clear();
        }
        goals.sort_by_key(|goal| (goal.holds_at_start, self.position_of(&goal.subject)));
        Ok(goals)
    }

    fn goals_of_assignment(self, mut proposed: Vec<Goal>) -> Result<Vec<Goal>, DraftError> {
        proposed.extend(conduct::propose(self));
        proposed.retain(|goal| assignment::is_about_work(goal, self.objects));
        let mut goals = self.confirmed(proposed)?;
        assignment::require_running(self, &goals)?;
        // A fact that only repeats a check would cost its points twice.
        let checks: Vec<Value> = goals.iter().filter(|goal| !goal.is_optional).map(Goal::check).collect();
        goals.retain(|goal| !goal.is_optional || !checks.contains(&goal.check()));
        outcomes::make_helper_pods_optional(&mut goals, self.objects);
        let of_values = assignment::of_values(self, &goals)?;
        goals.extend(of_values);
        Ok(goals)
    }

    fn is_lenient(self) -> bool {
        self.bench.demonstration.strictness == Strictness::Lenient
    }

    /// The titles of the workloads that the solution creates, but that neither run nor complete.
    pub fn stalled_workloads(self, goals: &[Goal]) -> Vec<String> {
        let is_stalled = |workload: &&Object| {
            workload.origin == Origin::Created
                && workload.keeps_running()
                && !goals.iter().any(|goal| goal.is_running_of(workload))
        };
        self.objects.iter().filter(is_stalled).map(Object::title).collect()
    }

    fn position_of(self, id: &str) -> Option<usize> {
        self.objects.iter().position(|object| object.id == id)
    }

    /// Keeps the goals that hold with the solution, and joins those with the same id. Only a guard may hold without it.
    fn confirmed(self, proposed: Vec<Goal>) -> Result<Vec<Goal>, DraftError> {
        let trial = self.trial(&proposed)?;
        let at_start = trial.run(Vec::new()).passed;
        let at_end = trial.run_solution().passed;
        let mut goals: Vec<Goal> = Vec::new();
        for (index, goal) in proposed.into_iter().enumerate().filter(|(index, _)| at_end[*index]) {
            let Some(earlier) = goals.iter_mut().find(|earlier| earlier.id == goal.id) else {
                goals.push(Goal { holds_at_start: at_start[index], ..goal });
                continue;
            };
            earlier.holds_at_start &= at_start[index];
            earlier.replaces.extend(goal.replaces);
            for condition in goal.conditions {
                if !earlier.conditions.contains(&condition) {
                    earlier.conditions.push(condition);
                }
            }
        }
        // In an assignment, a student can break a workload of the starter.
        for goal in goals.iter_mut().filter(|goal| goal.holds_at_start && self.bench.is_assignment()) {
            if self.objects.iter().any(|object| goal.is_running_of(object)) {
                *goal = goal.clone().into_guard().into_fact();
            }
        }
        goals.retain(|goal| !goal.holds_at_start || goal.kind == GoalKind::Guard);
        Ok(goals)
    }

    /// Loads the lab with these goals as its checks, with the solution's own names in place of aliases.
    pub fn trial(self, goals: &[Goal]) -> Result<Trial, DraftError> {
        let names = solution_names(self.objects);
        let mut checks: Vec<Value> = goals.iter().map(Goal::check).collect();
        for check in &mut checks {
            substitute(check, &names, Pass::First);
        }
        self.bench.trial(self.index, &checks)
    }
}
