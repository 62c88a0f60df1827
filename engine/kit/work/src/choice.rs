//! Decides which version of a student's work is graded.
//!
//! That is the version with the most points after penalties. In an exam, where the student sees no points, it is the last
//! one that arrived in time, so that branching buys no extra guesses. An attempt that was only opened replaces nothing.
//!
//! Each version has a *claim*: the points that the student's own lab showed. Claims are not trusted, and only decide
//! which versions the grader replays first. After a lab was corrected they say nothing, so the work is replayed up to
//! each command.
//!
//! A claim has no points of hidden checks. Of the versions with the same claim, the last one stands for the others, so that
//! trying one value after the other buys nothing.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::entry::{Cause, EntryId, Receipt, Recency, Version};
use crate::work::Work;

/// Maximum number of replays for the claims of one attempt, and for versions whose points are unknown. All claims together
/// get twice as many. Most work needs one replay.
const REPLAYS_MAX: usize = 8;

/// Maximum number of further replays for work that was done before the lab changed.
const OUTDATED_REPLAYS_MAX: usize = 64;

/// Maximum number of further replays for states that the student has left with an undo or a reset.
const LEFT_REPLAYS_MAX: usize = 3;

/// A version that could count.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub version: Version,
    /// The points that the running lab has shown. They earn nothing.
    pub claimed: u32,
    /// Whether the version may earn more than it claims: it is from an exam, or from a journal without a history.
    pub is_estimate: bool,
    /// Whether its claim is from another version of the lab.
    pub is_outdated: bool,
    /// Whether the student has moved away from this entry, perhaps before its cluster had come to rest.
    was_left: bool,
    /// The entry of the student's last command or move.
    action: EntryId,
    pub receipt: Option<Receipt>,
    pub is_exam: bool,
    /// The index of its attempt.
    pub attempt: usize,
    /// Whether the student has done nothing in the attempt so far.
    pub(crate) is_untouched: bool,
    /// For an estimate, the checks that pass in addition to the claimed points.
    checks_passed: usize,
    pub(crate) answers: usize,
    recency: Recency,
}

/// What a version claims. The first field that differs decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Merit {
    claimed: u32,
    checks_passed: usize,
    answers: usize,
}

/// The rules of a lab and its deadline that decide between versions.
pub struct Policy<'a> {
    pub is_exam: bool,
    pub points_max: u32,
    /// The part of `points_max` that hidden checks award.
    pub points_withheld: u32,
    /// The share of its points that a version keeps after penalties, from 0 to 1. In an exam, less than 1 is too late.
    pub share: &'a dyn Fn(&Candidate) -> f64,
    /// The instructor has accepted this entry. It has no penalty, and in an exam it counts.
    pub accepted: Option<EntryId>,
}

/// The result of replaying a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replay {
    Points(u32),
    /// labkit could not grade the version, which is not the student's fault.
    Failed,
}

/// The next step of choosing a version.
#[derive(Debug, Clone, PartialEq)]
pub enum Choice {
    /// Replay this version, and choose again.
    Replay(Candidate),
    /// The grade stays open, because the replay of this version has failed.
    Open(Candidate),
    Decided(Decision),
}

/// The version that counts, and others that the instructor should know about.
#[derive(Debug, Clone, PartialEq)]
pub struct Decision {
    /// `None` if there is no work, or if all of it arrived after an exam.
    pub counted: Option<Confirmed>,
    /// A version that earns more points before penalties.
    pub better: Option<Confirmed>,
    /// A version that would count if its replay had confirmed its claim.
    pub unconfirmed: Option<Confirmed>,
    /// The number of outdated versions that might count, but exceed the limit of replays.
    pub unjudged: usize,
}

/// A version with the result of its replay.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Confirmed {
    pub candidate: Candidate,
    pub points: u32,
    pub share: f64,
}

/// A version with points that it claims or has earned.
type Scored = Confirmed;

impl Policy<'_> {
    pub fn without_deadline(is_exam: bool, points_max: u32) -> Policy<'static> {
        Policy { is_exam, points_max, points_withheld: 0, share: &|_| 1.0, accepted: None }
    }

    fn accepts(&self, candidate: &Candidate) -> bool {
        self.accepted == Some(candidate.version.entry)
    }

    fn score_claim(&self, candidate: &Candidate) -> Scored {
        let share = if self.accepts(candidate) { 1.0 } else { (self.share)(candidate) };
        Scored { candidate: *candidate, points: candidate.claimed.min(self.points_max), share }
    }
}

impl Candidate {
    /// Orders versions by their claims. An answer without points may be one that the instructor marks.
    pub(crate) fn merit(&self) -> Merit {
        Merit { claimed: self.claimed, checks_passed: self.checks_passed, answers: self.answers }
    }
}

impl Confirmed {
    /// The points after penalties.
    pub fn value(&self) -> f64 {
        f64::from(self.points) * self.share
    }

    fn compare(&self, other: &Confirmed) -> Ordering {
        let tie = |scored: &Scored| (scored.points, scored.candidate.answers, scored.candidate.recency);
        self.compare_values(other).then_with(|| tie(self).cmp(&tie(other)))
    }

    fn compare_values(&self, other: &Confirmed) -> Ordering {
        self.value().total_cmp(&other.value()).then(self.share.total_cmp(&other.share))
    }
}

impl Work {
    /// Returns each entry at its first and at its last moment, from the oldest to the latest.
    pub fn candidates(&self) -> Vec<Candidate> {
        let left: BTreeSet<EntryId> = self.entries().filter_map(|(_, entry)| entry.left).collect();
        let mut candidates = Vec::new();
        for (attempt, entries) in self.attempts().into_iter().enumerate() {
            let mut is_untouched = true;
            let mut actions = BTreeMap::new();
            for (id, entry) in entries {
                is_untouched &= entry.is_blank();
                let action = match (&entry.cause, entry.parent) {
                    (Cause::Progress | Cause::Snapshot(_), Some(parent)) => {
                        actions.get(&parent).copied().unwrap_or(id)
                    }
                    _ => id,
                };
                actions.insert(id, action);
                let is_estimate = entry.is_exam || entry.cause == Cause::Import;
                let last = self.last_moment(id).filter(|last| last.at_ms > entry.moment.at_ms);
                candidates.extend(std::iter::once(&entry.moment).chain(last).map(|moment| Candidate {
                    version: Version { entry: id, at_ms: moment.at_ms },
                    claimed: moment.points,
                    is_estimate,
                    is_outdated: false,
                    was_left: left.contains(&id),
                    action,
                    receipt: self.receipt(id),
                    is_exam: entry.is_exam,
                    attempt,
                    is_untouched,
                    checks_passed: if is_estimate { moment.checks_passed() } else { 0 },
                    answers: entry.answers,
                    recency: Recency { date: moment.date, ..entry.recency() },
                }));
            }
        }
        candidates.sort_by_key(|candidate| (candidate.recency, candidate.version));
        candidates
    }

    /// Returns the candidates, and marks those as outdated whose lab had none of these grading digests.
    pub fn candidates_for(&self, grading_digests: &[u64]) -> Vec<Candidate> {
        let mut candidates = self.candidates();
        for candidate in &mut candidates {
            let entry = self.entry(candidate.version.entry).expect("a candidate is an entry");
            candidate.is_outdated = !entry.is_exam && !grading_digests.contains(&entry.grading_digest);
        }
        candidates
    }

    /// Returns the version that counts if there is no deadline and its replay confirms its claim.
    pub fn best(&self) -> Option<Candidate> {
        let candidates = self.candidates();
        let policy = Policy::without_deadline(candidates.last()?.is_exam, u32::MAX);
        match choose(&candidates, &policy, &BTreeMap::new()) {
            Choice::Replay(candidate) => Some(candidate),
            Choice::Open(_) | Choice::Decided(_) => None,
        }
    }
}

/// Chooses among [`Work::candidates`]. The result does not depend on replays that it has not asked for.
pub fn choose(candidates: &[Candidate], policy: &Policy<'_>, replays: &BTreeMap<Version, Replay>) -> Choice {
    let mut claims: Vec<Scored> = candidates.iter().map(|candidate| policy.score_claim(candidate)).collect();
    // Practice does not count for an exam in the same lab, and the reverse.
    if candidates.iter().any(|candidate| candidate.is_exam == policy.is_exam) {
        claims.retain(|claim| claim.candidate.is_exam == policy.is_exam);
    }
    let mut search = Search { claims: &claims, policy, replays, confirmed: Vec::new() };
    let decision = if policy.is_exam { search.last_in_time() } else { search.most_points() };
    match decision {
        Ok(decision) => Choice::Decided(decision),
        Err(undecided) => undecided,
    }
}

/// One pass over the claims, with the replays that are known so far. Its methods return the [`Choice`] as an error if
/// they cannot decide yet.
struct Search<'a> {
    /// From the oldest to the latest.
    claims: &'a [Scored],
    policy: &'a Policy<'a>,
    replays: &'a BTreeMap<Version, Replay>,
    confirmed: Vec<Confirmed>,
}

impl Search<'_> {
    /// Decides an exam: the accepted version counts, or else the last one that arrived in time.
    fn last_in_time(&mut self) -> Result<Decision, Choice> {
        let accepted = self.claims.iter().rfind(|claim| self.policy.accepts(&claim.candidate));
        let in_time = self.claims.iter().filter(|claim| claim.share >= 1.0);
        let mut counted = None;
        if let Some(last) = accepted.or_else(|| in_time.max_by_key(|claim| !claim.candidate.is_untouched)) {
            counted = Some(self.confirm(last)?.ok_or(Choice::Open(last.candidate))?);
        }
        for claim in self.uncertain_claims() {
            if self.confirmed.iter().all(|confirmed| confirmed.points < self.policy.points_max) {
                self.confirm(&claim)?;
            }
        }
        Ok(Decision { counted, better: self.better_than(counted), unconfirmed: None, unjudged: 0 })
    }

    /// Replays the highest claims until none can beat the best result.
    fn confirm_promising(&mut self) -> Result<(), Choice> {
        let mut failed: Option<Scored> = None;
        for claim in self.promising_claims() {
            // After a failure, only an equal claim can still decide the grade.
            if !self.would_win(&claim) || failed.is_some_and(|failed| failed.value() > claim.value()) {
                break;
            }
            if self.confirm(&claim)?.is_none() {
                failed.get_or_insert(claim);
            }
        }
        match failed {
            Some(failed) if self.would_win(&failed) => Err(Choice::Open(failed.candidate)),
            _ => Ok(()),
        }
    }

    /// Decides any other lab: the version with the most points after penalties counts.
    fn most_points(&mut self) -> Result<Decision, Choice> {
        self.confirm_promising()?;
        // The versions whose replay has failed, with the most points that they could have earned.
        let mut unknown = Vec::new();
        self.confirm_uncertain(&mut unknown)?;
        self.confirm_withheld()?;
        for at_best in self.abandoned_claims() {
            if self.would_win(&at_best) {
                self.confirm(&at_best)?;
            }
        }
        let unjudged = self.confirm_outdated(&mut unknown)?;
        let counted = self.winner();
        // An estimate says too little about its points, and a failure must never end in a zero.
        let is_zero = counted.is_some_and(|counted| counted.points == 0);
        let matters = |failed: &&Scored| self.would_win(failed) && (failed.candidate.is_estimate || is_zero);
        if let Some(failed) = unknown.iter().find(matters) {
            return Err(Choice::Open(failed.candidate));
        }
        let unconfirmed = self
            .confirmed
            .iter()
            .find(|confirmed| self.would_win(&self.policy.score_claim(&confirmed.candidate)));
        Ok(Decision {
            counted,
            better: self.better_than(counted),
            unconfirmed: unconfirmed.copied(),
            unjudged,
        })
    }

    /// Replays the versions that may earn more than they claim. Adds those whose replay has failed to `unknown`.
    fn confirm_uncertain(&mut self, unknown: &mut Vec<Scored>) -> Result<(), Choice> {
        for claim in self.uncertain_claims() {
            let at_best = Scored { points: self.policy.points_max, ..claim };
            let may_be_better = self.winner().is_some_and(|winner| winner.points < at_best.points);
            if !may_be_better && !self.would_win(&at_best) {
                continue;
            }
            if self.confirm(&claim)?.is_none() {
                unknown.push(at_best);
            }
        }
        Ok(())
    }

    /// Replays the versions that hidden checks may lift above the winner.
    fn confirm_withheld(&mut self) -> Result<(), Choice> {
        if self.policy.points_withheld == 0 {
            return Ok(());
        }
        for claim in self.best_claims_of_attempts() {
            let points = claim.points.saturating_add(self.policy.points_withheld).min(self.policy.points_max);
            if self.would_win(&Scored { points, ..claim }) && self.confirm(&claim)?.is_none() {
                return Err(Choice::Open(claim.candidate));
            }
        }
        Ok(())
    }

    /// Replays the versions from before a change of the lab. Adds those whose replay has failed to `unknown`, and
    /// returns the number of those that might win, but exceed the limit of replays.
    fn confirm_outdated(&mut self, unknown: &mut Vec<Scored>) -> Result<usize, Choice> {
        let mut unjudged = 0;
        for (index, at_best) in self.outdated_claims().into_iter().enumerate() {
            if !self.would_win(&at_best) {
                break;
            }
            if index >= OUTDATED_REPLAYS_MAX {
                unjudged += 1;
            } else if self.confirm(&at_best)?.is_none() {
                unknown.push(at_best);
            }
        }
        Ok(unjudged)
    }

    /// Looks up the replay of a version, and records its points. Returns `None` if the replay has failed.
    fn confirm(&mut self, claim: &Scored) -> Result<Option<Confirmed>, Choice> {
        let replay = self.replays.get(&claim.candidate.version).ok_or(Choice::Replay(claim.candidate))?;
        let Replay::Points(points) = *replay else { return Ok(None) };
        let confirmed = Confirmed { points, ..*claim };
        self.confirmed.push(confirmed);
        Ok(Some(confirmed))
    }

    /// Returns the best version that has been replayed so far.
    fn winner(&self) -> Option<Confirmed> {
        self.confirmed.iter().copied().max_by(Confirmed::compare)
    }

    fn would_win(&self, claim: &Scored) -> bool {
        self.winner().is_none_or(|winner| claim.value() > winner.value())
    }

    /// Returns the replayed version with the most points before penalties, if it has more than the counted one.
    fn better_than(&self, counted: Option<Confirmed>) -> Option<Confirmed> {
        let most =
            self.confirmed.iter().max_by_key(|confirmed| (confirmed.points, confirmed.candidate.recency))?;
        counted.is_none_or(|counted| most.points > counted.points).then_some(*most)
    }

    /// Returns the highest claims first. Of the versions of one attempt with the same claim, it takes only the last and the
    /// first. Other attempts keep their turn, however many claims one attempt has that do not replay.
    fn promising_claims(&self) -> Vec<Scored> {
        let mut groups: BTreeMap<_, (Scored, Scored)> = BTreeMap::new();
        for claim in self.claims {
            let group =
                (claim.candidate.attempt, claim.points, claim.candidate.checks_passed, claim.share.to_bits());
            let (_, last) = groups.entry(group).or_insert((*claim, *claim));
            *last = std::cmp::max_by(*last, *claim, Scored::compare);
        }
        let mut claims: Vec<Scored> = groups.into_values().flat_map(|(first, last)| [first, last]).collect();
        claims.sort_by(|one, other| {
            let by_checks = other.candidate.checks_passed.cmp(&one.candidate.checks_passed);
            other.compare_values(one).then(by_checks).then_with(|| other.compare(one))
        });
        claims.dedup();
        let mut counts = BTreeMap::new();
        let mut promising = Vec::new();
        for claim in claims {
            let count = counts.entry((claim.candidate.attempt, claim.share.to_bits())).or_insert(0);
            *count += 1;
            if *count <= REPLAYS_MAX {
                promising.push(claim);
            }
        }
        promising.truncate(2 * REPLAYS_MAX);
        promising
    }

    /// Returns the last version with the highest claim for each attempt and each penalty. The best come first.
    fn best_claims_of_attempts(&self) -> Vec<Scored> {
        let mut best = BTreeMap::new();
        for claim in self.claims.iter().filter(|claim| !claim.candidate.is_untouched) {
            let so_far = best.entry((claim.candidate.attempt, claim.share.to_bits())).or_insert(*claim);
            *so_far = std::cmp::max_by(*so_far, *claim, Scored::compare);
        }
        let mut best: Vec<Scored> = best.into_values().collect();
        best.sort_by(|one, other| other.compare(one));
        best.truncate(REPLAYS_MAX);
        best
    }

    /// Returns the best and latest states that the student has left, with all points. They claim what had passed by then,
    /// which is too little during a rollout.
    fn abandoned_claims(&self) -> Vec<Scored> {
        let mut ends = BTreeMap::new();
        for claim in self.claims {
            if claim.candidate.was_left && !claim.candidate.is_untouched {
                ends.insert(claim.candidate.version.entry, *claim);
            }
        }
        let mut ends: Vec<Scored> = ends.into_values().collect();
        ends.sort_by(|one, other| other.compare(one));
        ends.truncate(LEFT_REPLAYS_MAX);
        ends.into_iter().map(|end| Scored { points: self.policy.points_max, ..end }).collect()
    }

    /// Returns the last version of each action that has an outdated claim and no replay yet, with all points. Those with the
    /// lowest penalty come first, and among them the latest.
    fn outdated_claims(&self) -> Vec<Scored> {
        let mut ends = BTreeMap::new();
        for claim in self.claims {
            if claim.candidate.is_outdated && !claim.candidate.is_untouched {
                let at_best = Scored { points: self.policy.points_max, ..*claim };
                ends.insert((claim.candidate.action, claim.share.to_bits()), at_best);
            }
        }
        let mut ends: Vec<Scored> = ends.into_values().collect();
        ends.retain(|end| self.confirmed.iter().all(|confirmed| confirmed.candidate != end.candidate));
        ends.sort_by(|one, other| {
            other.compare_values(one).then(other.candidate.recency.cmp(&one.candidate.recency))
        });
        ends
    }

    /// Returns the versions that may earn more than they claim, or that the instructor may want to accept: the latest, the
    /// latest on time, the highest claim, and the end of each attempt whose points are an estimate.
    fn uncertain_claims(&self) -> Vec<Scored> {
        let latest = self.claims.last();
        let on_time = self.claims.iter().max_by(|one, other| one.share.total_cmp(&other.share));
        let highest = self.claims.iter().max_by_key(|claim| claim.candidate.merit());
        let mut ends = BTreeMap::new();
        for claim in self.claims.iter().filter(|claim| claim.candidate.is_estimate) {
            ends.insert((claim.share.to_bits(), claim.candidate.attempt), claim);
        }
        let mut uncertain: Vec<Scored> = [latest, on_time, highest].into_iter().flatten().copied().collect();
        uncertain.extend(ends.into_values().rev().take(REPLAYS_MAX));
        uncertain
    }
}
