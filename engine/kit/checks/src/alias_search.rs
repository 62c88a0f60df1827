//! Finds the objects for aliases with which a task earns the most points, by branch and bound. The aliases get their objects
//! in order, and a branch is left as soon as it cannot beat the best choice so far.
//!
//! Invariant: unless the search reaches its limit, the points of its choice depend neither on names nor on any order.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;

use crate::check::Check;
use crate::some::Choice;

/// The most partial choices that are rated to find the most points. Right work with 30 aliases needs fewer than 1,000.
const RATINGS_MAX: usize = 5_000;

/// The most partial choices that are rated to find the clearest findings among choices with the same points.
const RATINGS_FOR_FINDINGS_MAX: usize = 1_000;

/// The most choices that are tried to show that a goal cannot pass.
const CHOICES_FOR_GOAL_MAX: usize = 1_000;

/// The most choices for which trials run.
const TRIED_CHOICES_MAX: usize = 8;

/// A check of the task.
#[derive(Debug, PartialEq)]
pub(crate) struct Goal {
    pub points: u32,
    /// The indexes of the goals in its `after`.
    pub after: Vec<usize>,
    /// The check or its parts, as far as they use an alias.
    pub conditions: Vec<Condition>,
}

#[derive(Debug, PartialEq)]
pub(crate) struct Condition {
    /// The indexes of the aliases that it uses, in ascending order.
    pub aliases: Vec<usize>,
    pub check: Check,
    pub is_trial: bool,
}

pub(crate) struct Variable<'a> {
    pub alias: &'a String,
    pub candidates: Vec<ObjectRef>,
}

#[derive(Debug, Clone)]
pub(crate) struct BestChoice {
    pub choice: Choice,
    /// Whether no choice can earn more points.
    pub is_certain: bool,
}

/// For each of the first aliases, the number of its object. `None` is an alias that gets no object.
type Assignment = Vec<Option<usize>>;

/// How badly a choice fits. Earlier fields weigh more.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Cost {
    lost_points: u32,
    /// Trials are expensive, so they only decide between choices that lose the same other points.
    points_lost_in_trials: u32,
    failed_conditions: usize,
    aliases_without_object: usize,
    facts: usize,
}

/// The objects that one alias has yet to try.
struct Branch {
    /// The cost of the assignment of the aliases before it.
    least: Cost,
    unrated: VecDeque<Option<usize>>,
    costlier: BTreeSet<(Cost, Option<usize>)>,
}

/// What a search minimizes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Objective {
    Points,
    /// The points, and then the length of the findings.
    Findings,
}

/// The best that a goal can still do.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Prospect {
    Passes,
    FailsTrial,
    Fails,
}

/// The result of a condition for certain objects.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fit {
    Holds,
    Fails { facts: usize },
}

/// The place of a condition in the goals.
type ConditionIndex = (usize, usize);

pub(crate) struct Search<'a> {
    run: &'a Arc<Run>,
    goals: &'a [Goal],
    aliases: Vec<&'a String>,
    /// The candidates of all aliases.
    objects: Vec<ObjectRef>,
    /// For each alias, the numbers of its candidates.
    candidates: Vec<Vec<usize>>,
    fits: BTreeMap<(ConditionIndex, Vec<usize>), Fit>,
    objective: Objective,
    ratings_left: usize,
    best: Option<(Cost, Assignment)>,
}

impl<'a> Search<'a> {
    pub fn new(run: &'a Arc<Run>, goals: &'a [Goal], variables: Vec<Variable<'a>>) -> Search<'a> {
        let aliases = variables.iter().map(|variable| variable.alias).collect();
        let mut objects = Vec::new();
        let mut numbers = BTreeMap::new();
        let mut number_of = |object: ObjectRef| {
            let key = (object.kind.clone(), object.namespace.clone(), object.name.clone());
            *numbers.entry(key).or_insert_with(|| {
                objects.push(object);
                objects.len() - 1
            })
        };
        let candidates = variables
            .into_iter()
            .map(|variable| variable.candidates.into_iter().map(&mut number_of).collect())
            .collect();
        Search {
            run,
            goals,
            aliases,
            objects,
            candidates,
            fits: BTreeMap::new(),
            objective: Objective::Points,
            ratings_left: 0,
            best: None,
        }
    }

    /// Returns the best choice if every trial passes.
    pub async fn best_choice(mut self) -> BestChoice {
        let (assignment, is_certain) = self.solve().await;
        BestChoice { choice: self.choice(assignment.into_iter().enumerate()), is_certain }
    }

    /// Runs the trials for the best choice, and searches again while one of them fails for the first time.
    pub async fn best_choice_with_trials(mut self) -> BestChoice {
        let (mut assignment, mut is_certain) = self.solve().await;
        let mut tried_count = 0;
        while self.has_alternatives() && self.fails_new_trial(&assignment).await {
            tried_count += 1;
            if tried_count == TRIED_CHOICES_MAX {
                is_certain = false;
                break;
            }
            (assignment, is_certain) = self.solve().await;
        }
        BestChoice { choice: self.choice(assignment.into_iter().enumerate()), is_certain }
    }

    /// Whether an alias has several candidates, or shares one with another alias.
    fn has_alternatives(&self) -> bool {
        let count: usize = self.candidates.iter().map(Vec::len).sum();
        count > self.objects.len() || self.candidates.iter().any(|numbers| numbers.len() > 1)
    }

    /// Returns the best assignment, and whether none can earn more points.
    async fn solve(&mut self) -> (Assignment, bool) {
        if !self.has_alternatives() {
            return (self.candidates.iter().map(|numbers| numbers.first().copied()).collect(), true);
        }
        self.best = None;
        let is_certain =
            self.minimize(Objective::Points, RATINGS_MAX).await || self.loses_only_hopeless_goals().await;
        self.minimize(Objective::Findings, RATINGS_FOR_FINDINGS_MAX).await;
        let (_, assignment) = self.best.take().expect("the first branch is followed to its end");
        (assignment, is_certain)
    }

    /// Improves the best assignment. Returns whether it is known to be the best.
    async fn minimize(&mut self, objective: Objective, ratings_max: usize) -> bool {
        self.objective = objective;
        self.ratings_left = ratings_max;
        let least = self.rate(&[]).await;
        self.explore(least).await;
        self.ratings_left > 0 || !self.beats_best(least)
    }

    /// Whether no objects pass any goal that the best assignment loses. This proves it to be the best without trying the
    /// orders of all other aliases.
    async fn loses_only_hopeless_goals(&mut self) -> bool {
        let Some((_, best)) = self.best.clone() else { return false };
        let (prospects, _) = self.prospects(&best).await;
        for (goal, prospect) in prospects.into_iter().enumerate() {
            if prospect != Prospect::Passes && self.may_pass(goal).await {
                return false;
            }
        }
        true
    }

    /// Whether any objects meet the conditions of a goal and of those before it, or there are too many to try.
    async fn may_pass(&mut self, goal: usize) -> bool {
        let mut needed = BTreeSet::from([goal]);
        let mut conditions = Vec::new();
        // A goal names only earlier ones in its `after`.
        while let Some(index) = needed.pop_last() {
            needed.extend(&self.goals[index].after);
            conditions.extend((0..self.goals[index].conditions.len()).map(|condition| (index, condition)));
        }
        let aliases: BTreeSet<usize> =
            conditions.iter().flat_map(|index| self.condition(*index).aliases.iter().copied()).collect();
        let mut choices = vec![BTreeMap::new()];
        for alias in aliases {
            let candidates = &self.candidates[alias];
            if choices.len() * candidates.len() > CHOICES_FOR_GOAL_MAX {
                return true;
            }
            let extend = |chosen: BTreeMap<usize, usize>| {
                candidates
                    .iter()
                    .map(move |object| chosen.clone().into_iter().chain([(alias, *object)]).collect())
            };
            choices = choices.into_iter().flat_map(extend).collect();
        }
        for chosen in choices {
            let mut passes = true;
            for index in conditions.iter().rev() {
                let objects = self.condition(*index).aliases.iter().map(|alias| chosen[alias]).collect();
                passes = passes && self.fit(*index, objects).await == Fit::Holds;
            }
            if passes {
                return true;
            }
        }
        false
    }

    /// Tries all assignments, which cost at least `least`. It keeps a stack of its own, because a task can have many aliases.
    async fn explore(&mut self, least: Cost) {
        let mut assignment = Assignment::new();
        let mut branches = Vec::from_iter(self.branch(&assignment, least));
        while let Some(depth) = branches.len().checked_sub(1) {
            assignment.truncate(depth);
            let Some((cost, option)) = self.next_option(&mut branches[depth], &assignment).await else {
                branches.pop();
                continue;
            };
            assignment.push(option);
            branches.extend(self.branch(&assignment, cost));
        }
    }

    /// Returns the options for the next alias. A complete assignment has none, and is kept if it is the best.
    fn branch(&mut self, assignment: &Assignment, least: Cost) -> Option<Branch> {
        let Some(candidates) = self.candidates.get(assignment.len()) else {
            if self.beats_best(least) {
                self.best = Some((least, assignment.clone()));
            }
            return None;
        };
        let free = candidates.iter().copied().map(Some).filter(|option| !assignment.contains(option));
        Some(Branch { least, unrated: free.chain([None]).collect(), costlier: BTreeSet::new() })
    }

    /// An option that costs nothing more is followed at once, which spares right work the rating of the others.
    async fn next_option(
        &mut self,
        branch: &mut Branch,
        assignment: &Assignment,
    ) -> Option<(Cost, Option<usize>)> {
        while self.is_worth_trying(branch.least)
            && let Some(option) = branch.unrated.pop_front()
        {
            let cost = self.rate(&[&assignment[..], &[option]].concat()).await;
            if self.weighed(cost) == self.weighed(branch.least) {
                return Some((cost, option));
            }
            branch.costlier.insert((cost, option));
        }
        branch.costlier.pop_first().filter(|(cost, _)| self.is_worth_trying(*cost))
    }

    fn is_worth_trying(&self, least: Cost) -> bool {
        self.best.is_none() || (self.ratings_left > 0 && self.beats_best(least))
    }

    fn beats_best(&self, cost: Cost) -> bool {
        self.best.as_ref().is_none_or(|(best, _)| self.weighed(cost) < self.weighed(*best))
    }

    /// The part of a cost that the present objective counts.
    fn weighed(&self, cost: Cost) -> Cost {
        match self.objective {
            Objective::Points => Cost { failed_conditions: 0, aliases_without_object: 0, facts: 0, ..cost },
            Objective::Findings => cost,
        }
    }

    /// Returns a cost that no completion of an assignment can beat. For a complete one, it is exact.
    async fn rate(&mut self, assignment: &[Option<usize>]) -> Cost {
        self.ratings_left = self.ratings_left.saturating_sub(1);
        self.prospects(assignment).await.1
    }

    async fn prospects(&mut self, assignment: &[Option<usize>]) -> (Vec<Prospect>, Cost) {
        let aliases_without_object = assignment.iter().filter(|object| object.is_none()).count();
        let mut cost = Cost { aliases_without_object, ..Cost::default() };
        let mut prospects: Vec<Prospect> = Vec::new();
        for (goal_index, goal) in self.goals.iter().enumerate() {
            let mut prospect =
                goal.after.iter().map(|earlier| prospects[*earlier]).max().unwrap_or(Prospect::Passes);
            for (index, condition) in goal.conditions.iter().enumerate() {
                let Fit::Fails { facts } = self.best_fit((goal_index, index), assignment).await else {
                    continue;
                };
                if condition.is_trial {
                    prospect = prospect.max(Prospect::FailsTrial);
                } else {
                    prospect = Prospect::Fails;
                    cost.failed_conditions += 1;
                    cost.facts += facts;
                }
            }
            match prospect {
                Prospect::Passes => {}
                Prospect::FailsTrial => cost.points_lost_in_trials += goal.points,
                Prospect::Fails => cost.lost_points += goal.points,
            }
            prospects.push(prospect);
        }
        (prospects, cost)
    }

    /// Returns the best result that a condition can still have. It is assumed to hold while two of its aliases are open.
    async fn best_fit(&mut self, index: ConditionIndex, assignment: &[Option<usize>]) -> Fit {
        let aliases = &self.condition(index).aliases;
        let (decided, open) = aliases.split_at(aliases.partition_point(|alias| *alias < assignment.len()));
        let Some(objects) = decided.iter().map(|alias| assignment[*alias]).collect::<Option<Vec<usize>>>()
        else {
            return Fit::Fails { facts: 0 };
        };
        let last = match open {
            [] => return self.fit(index, objects).await,
            [last] => *last,
            _ => return Fit::Holds,
        };
        for position in 0..self.candidates[last].len() {
            let object = self.candidates[last][position];
            if !assignment.contains(&Some(object))
                && self.fit(index, [&objects[..], &[object]].concat()).await == Fit::Holds
            {
                return Fit::Holds;
            }
        }
        Fit::Fails { facts: 0 }
    }

    /// Returns the result of a condition. A trial that has not run is assumed to pass.
    async fn fit(&mut self, index: ConditionIndex, objects: Vec<usize>) -> Fit {
        let key = (index, objects);
        match self.fits.get(&key) {
            Some(known) => *known,
            None if self.condition(index).is_trial => Fit::Holds,
            None => self.evaluate(index, key.1).await,
        }
    }

    async fn evaluate(&mut self, index: ConditionIndex, objects: Vec<usize>) -> Fit {
        let condition = self.condition(index);
        let choice = self.choice(condition.aliases.iter().copied().zip(objects.iter().copied().map(Some)));
        let result = condition.check.with_objects(&choice).as_verb().evaluate(self.run).await;
        let facts = result.finding.subjects.iter().map(|subject| subject.facts.len()).sum();
        let fit = if result.holds() { Fit::Holds } else { Fit::Fails { facts } };
        self.fits.insert((index, objects), fit);
        fit
    }

    /// Runs the trials that can still earn points with a complete assignment, up to the first one that fails.
    async fn fails_new_trial(&mut self, assignment: &[Option<usize>]) -> bool {
        let (prospects, _) = self.prospects(assignment).await;
        for (goal_index, goal) in self.goals.iter().enumerate() {
            for (index, condition) in goal.conditions.iter().enumerate() {
                if !condition.is_trial || prospects[goal_index] != Prospect::Passes {
                    continue;
                }
                let objects = condition.aliases.iter().filter_map(|alias| assignment[*alias]).collect();
                if self.evaluate((goal_index, index), objects).await != Fit::Holds {
                    return true;
                }
            }
        }
        false
    }

    fn condition(&self, (goal, index): ConditionIndex) -> &'a Condition {
        &self.goals[goal].conditions[index]
    }

    /// Converts pairs of an alias and an object from their numbers.
    fn choice(&self, pairs: impl Iterator<Item = (usize, Option<usize>)>) -> Choice {
        pairs
            .filter_map(|(alias, object)| Some((self.aliases[alias].clone(), self.objects[object?].clone())))
            .collect()
    }
}
