//! Finds submissions that come from the same live run, or from the reference solution.
//!
//! Equal steps are no evidence, because students paste the same commands. The evidence is the randomness of a live run,
//! which a copy inherits: its seed, its generated IDs and the times of its steps. Programs are compared by their code.
//!
//! Invariants: a finding changes no points. Each submission is compared with a bounded number of others, which are
//! found by sorting.

mod sources;
#[cfg(test)]
mod tests;
mod times;

use std::collections::{BTreeMap, BTreeSet};

use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

/// The threshold of shared randomness allows one coincidence in this many classes.
const CLASSES_PER_COINCIDENCE: f64 = 10_000.0;
/// The threshold in a small class, in bits.
const BITS_FLOOR: f64 = 22.0;
/// Maximum number of runs in which a generated ID can work. One that works in more may come from a tutorial.
const RUNS_PER_ID_MAX: usize = 2;

pub use sources::Passages;
pub use times::{StepTime, Times};

/// Randomness of a UUID, and of the five characters at the end of a pod's name, in bits.
const UUID_BITS: f64 = 122.0;
const POD_NAME_BITS: f64 = 23.0;

/// The values that identify the run of a submission. They are stored with its grade, so that later submissions can be
/// compared with it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Fingerprint {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The seeds of all attempts in the student's history. A classmate may have copied one that does not count.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub attempt_seeds: BTreeSet<u64>,
    pub times: Times,
    /// Generated IDs. The value is true if the submission's own run may have generated the ID.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub ids: BTreeMap<String, bool>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_solution: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_seed_removed: bool,
    #[serde(skip_serializing_if = "Passages::is_empty")]
    pub passages: Passages,
}

/// Submissions that an instructor should look at, and the reasons.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Finding {
    pub students: Vec<String>,
    pub evidence: Vec<Evidence>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(tag = "kind", rename_all = "camelCase")]
pub enum Evidence {
    SameSeed {
        seed: u64,
    },
    /// This many intervals between steps are equal to the millisecond.
    SameTimes {
        intervals: usize,
    },
    /// This many intervals between steps differ by a constant factor.
    ScaledTimes {
        intervals: usize,
        factor: f64,
    },
    SameId {
        id: String,
    },
    /// The programs share this much of the shorter one's own code.
    SimilarSource {
        percent: usize,
    },
    /// Each of the submissions has the steps of the reference solution, or its seed.
    Solution,
    /// Each of the submissions has recorded steps, but no `played`.
    SeedRemoved,
}

/// Two submissions of the same run, by index.
struct Link {
    one: usize,
    other: usize,
    evidence: Evidence,
}

/// Compares the submissions of different students for one lab.
pub fn find(class: &[(&str, &Fingerprint)]) -> Vec<Finding> {
    let fingerprints: Vec<&Fingerprint> = class.iter().map(|(_, fingerprint)| *fingerprint).collect();
    let bits_min = bits_min(fingerprints.len());
    let mut evidence_by_group: BTreeMap<Vec<usize>, Vec<Evidence>> = BTreeMap::new();
    for links in [
        same_seed(&fingerprints),
        times::links(&fingerprints, bits_min),
        same_ids(&fingerprints, bits_min),
        sources::links(&fingerprints),
    ] {
        for (members, evidence) in groups(fingerprints.len(), links) {
            evidence_by_group.entry(members).or_default().push(evidence);
        }
    }
    evidence_by_group
        .entry(indexes_where(&fingerprints, |fingerprint| fingerprint.is_solution))
        .or_default()
        .push(Evidence::Solution);
    evidence_by_group
        .entry(indexes_where(&fingerprints, |fingerprint| fingerprint.is_seed_removed))
        .or_default()
        .push(Evidence::SeedRemoved);

    let mut findings = Vec::new();
    for (members, evidence) in evidence_by_group {
        if !members.is_empty() {
            let students = members.into_iter().map(|index| class[index].0.to_owned()).collect();
            findings.push(Finding { students, evidence });
        }
    }
    findings
}

fn indexes_where(fingerprints: &[&Fingerprint], is_wanted: fn(&Fingerprint) -> bool) -> Vec<usize> {
    (0..fingerprints.len()).filter(|index| is_wanted(fingerprints[*index])).collect()
}

/// Returns how many bits of randomness two submissions must share to count as copies.
fn bits_min(students: usize) -> f64 {
    let pairs = (students as f64).powi(2) / 2.0;
    (pairs * CLASSES_PER_COINCIDENCE).log2().max(BITS_FLOOR)
}

/// Links the submissions that have the seed of another one, in their run or in an earlier attempt.
fn same_seed(fingerprints: &[&Fingerprint]) -> Vec<Link> {
    let mut first_with = BTreeMap::new();
    let mut links = Vec::new();
    for (index, fingerprint) in fingerprints.iter().enumerate() {
        let Some(seed) = fingerprint.seed else { continue };
        let first = *first_with.entry(seed).or_insert(index);
        if first != index {
            links.push(Link { one: first, other: index, evidence: Evidence::SameSeed { seed } });
        }
    }
    for (index, fingerprint) in fingerprints.iter().enumerate() {
        for &seed in &fingerprint.attempt_seeds {
            if let Some(&first) = first_with.get(&seed)
                && first != index
            {
                links.push(Link { one: first, other: index, evidence: Evidence::SameSeed { seed } });
            }
        }
    }
    links
}

/// Links the submissions that contain IDs which the run of another one has generated.
fn same_ids(fingerprints: &[&Fingerprint], bits_min: f64) -> Vec<Link> {
    let mut holders: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, fingerprint) in fingerprints.iter().enumerate() {
        for id in fingerprint.ids.keys() {
            holders.entry(id).or_default().push(index);
        }
    }
    let mut shared: BTreeMap<(usize, usize), Vec<&str>> = BTreeMap::new();
    for (id, holders) in holders {
        let owners: Vec<usize> =
            holders.iter().copied().filter(|index| fingerprints[*index].ids[id]).collect();

        let runs: BTreeSet<Option<u64>> = owners.iter().map(|index| fingerprints[*index].seed).collect();
        if runs.len() > RUNS_PER_ID_MAX {
            continue;
        }
        let Some(&owner) = owners.first() else { continue };
        for other in holders.into_iter().filter(|other| *other != owner) {
            shared.entry((owner, other)).or_default().push(id);
        }
    }
    let mut links = Vec::new();
    for ((owner, other), ids) in shared {
        let bits: f64 = ids.iter().map(|id| if is_uuid(id) { UUID_BITS } else { POD_NAME_BITS }).sum();
        if bits >= bits_min {
            links.push(Link { one: owner, other, evidence: Evidence::SameId { id: ids[0].to_owned() } });
        }
    }
    links
}

fn is_uuid(id: &str) -> bool {
    id.split('-').map(str::len).eq([8, 4, 4, 4, 12])
}

/// Returns the sets of submissions that the links connect, each with the evidence of its first link.
fn groups(count: usize, links: Vec<Link>) -> Vec<(Vec<usize>, Evidence)> {
    // A union-find structure: each submission leads to the root of its set.
    let mut parents: Vec<usize> = (0..count).collect();
    for link in &links {
        let one = root(&mut parents, link.one);
        let other = root(&mut parents, link.other);
        parents[other] = one;
    }
    let mut groups: BTreeMap<usize, (BTreeSet<usize>, Evidence)> = BTreeMap::new();
    for Link { one, other, evidence } in links {
        let (members, _) = groups.entry(root(&mut parents, one)).or_insert((BTreeSet::new(), evidence));
        members.extend([one, other]);
    }
    groups.into_values().map(|(members, evidence)| (members.into_iter().collect(), evidence)).collect()
}

/// Returns the root of a submission's set, and shortens the path to it.
fn root(parents: &mut [usize], mut index: usize) -> usize {
    while parents[index] != index {
        parents[index] = parents[parents[index]];
        index = parents[index];
    }
    index
}

impl Evidence {
    /// Describes the evidence to an instructor.
    pub fn text(&self) -> Text {
        match self {
            Evidence::SameSeed { seed } => {
                text!("the same random seed, {seed}, which labkit generates whenever a lab is started")
            }
            Evidence::SameTimes { intervals } => {
                text!("the same timing: {intervals} intervals between steps are equal to the millisecond")
            }
            Evidence::ScaledTimes { intervals, factor } => text!(
                "the same timing: {intervals} intervals between steps differ by the constant factor {factor}"
            ),
            Evidence::SameId { id } => text!("the same generated ID: {id}"),
            Evidence::SimilarSource { percent } => text!(
                "similar programs: {percent}% of their own code is the same, apart from names, comments and layout"
            ),
            Evidence::Solution => {
                text!("the same content as the reference solution, and no run of the student's own")
            }
            Evidence::SeedRemoved => {
                text!("recorded steps, but the section `played`, which identifies their run, was removed")
            }
        }
    }
}
