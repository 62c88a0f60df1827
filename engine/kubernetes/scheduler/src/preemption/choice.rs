//! Chooses the node whose victims matter least. Counterpart: `pickOneNodeForPreemption`.

use std::cmp::Reverse;

use jiff::Timestamp;

use super::Candidate;
use super::victims::start_time;

/// Returns the candidate with the fewest violated budgets. Ties are broken in this order: the lowest priority of the
/// most important victim, the lowest sum of priorities, the fewest victims, the latest start of the most important
/// victim, and the first node name.
pub(super) fn best(candidates: Vec<Candidate>) -> Option<Candidate> {
    candidates.into_iter().min_by_key(cost)
}

fn cost(candidate: &Candidate) -> (usize, i32, i64, usize, Reverse<Timestamp>) {
    let victims = &candidate.victims;
    let highest = victims.first().map_or(i32::MIN, |victim| victim.priority());
    // All summands are positive, so that one pod costs less than two with the same negative priority.
    let sum = victims.iter().map(|victim| i64::from(victim.priority()) - i64::from(i32::MIN)).sum();
    let most_important = victims.iter().filter(|victim| victim.priority() == highest);
    let started = most_important.map(|victim| start_time(victim)).min().unwrap_or(Timestamp::MAX);
    (candidate.violations, highest, sum, victims.len(), Reverse(started))
}
