//! then repeats that run with faults at some of its writes or steps.

use labkit_cluster::WriteEffect;
use labkit_sim::Seed;
use labkit_sim::seed::index_below;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The seeds of a live lab are 1 to this number.
pub const LIVE_SEEDS: u64 = 2;
/// Grading tries the seeds from 1 to this number.
pub const GRADING_SEEDS: u64 = 5;

/// A fault is tried at no more than this number of writes, which are spread evenly.
const WRITES_MAX: usize = 12;

/// Maximum number of combinations of inputs that a trial tries.
pub const COMBINATIONS_MAX: usize = 36;

const FAULTS_PER_SEED: usize = 3;

/// A kind of fault, which a trial tries at every moment at which it can happen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ProgramFault {
    /// The program is killed after a write, and restarts after a second.
    Crash,
    /// A write is stored, but its response is lost.
    LostReply,
    /// The connection breaks before the write reaches the API server.
    LostRequest,
    /// Somebody else changes an object just before the program updates it.
    Conflict,
    /// A write is refused with 500.
    ServerError,
    /// A write is refused with 429.
    TooManyRequests,
    /// The program is paused for 30 seconds just before it sends a write.
    Pause,
    /// The events of one watched kind arrive 5 seconds late.
    StaleCache,
    /// The program is down for 10 seconds while the steps go on, so it misses events.
    Downtime,
}

/// What a program has done in its undisturbed run.
#[derive(Debug, Clone, Default)]
pub struct Baseline {
    /// For each write, whether it is an update.
    pub writes: Vec<bool>,
    /// The plural names of the watched resources. For a controller, its own kind comes first.
    pub watched: Vec<String>,
    /// The indexes of the steps that follow a wait, and of the first step.
    pub step_groups: Vec<usize>,
}

/// One fault at one moment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Disruption {
    Write { number: u32, effect: WriteEffect },
    StaleCache { resource: String },
    Downtime { step: usize },
}

/// One run of a trial. The default is the undisturbed one.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Case {
    /// 0, unless the disruptions and the inputs were drawn.
    pub seed: u64,
    /// The index among the combinations of the inputs that the trial combines.
    pub combination: usize,
    pub disruptions: Vec<Disruption>,
}

impl Case {
    /// Whether this case has all disruptions of another one.
    fn covers(&self, other: &Case) -> bool {
        other.disruptions.iter().all(|disruption| self.disruptions.contains(disruption))
    }

    /// Returns the run with the same inputs and no faults. If it fails too, it is easier to understand.
    pub fn without_faults(&self) -> Option<Case> {
        (self.seed > 0 && !self.disruptions.is_empty()).then(|| Case { disruptions: Vec::new(), ..*self })
    }
}

impl Baseline {
    /// Returns a case for each single disruption, and then one for each seed from 1 to `seeds` that gives a new combination,
    /// or has inputs.
    pub fn cases(&self, faults: &[ProgramFault], seeds: u64, has_inputs: bool) -> Vec<Case> {
        let mut cases: Vec<Case> = Vec::new();
        for disruption in faults.iter().flat_map(|fault| self.disruptions(*fault)) {
            cases.push(Case { disruptions: vec![disruption], ..Case::default() });
        }
        for seed in 1..=seeds {
            let case = self.random_case(faults, seed);
            let is_new = case.disruptions.len() > 1 && !cases.iter().any(|other| other.covers(&case));
            if has_inputs || is_new {
                cases.push(case);
            }
        }
        cases
    }

    /// Draws a case with up to three different disruptions.
    pub fn random_case(&self, faults: &[ProgramFault], seed: u64) -> Case {
        // A program often reads one owned kind to decide about another, which hides a bug until both are stale.
        if seed == 1 && faults.contains(&ProgramFault::StaleCache) && self.watched.len() > 2 {
            return Case {
                seed,
                combination: 0,
                disruptions: self.disruptions(ProgramFault::StaleCache).split_off(1),
            };
        }
        // The name of the stream decides the cases of a seed, so a change would affect grades.
        let mut rng = Seed(seed).stream("mishaps");
        let mut kinds: Vec<_> = faults.iter().map(|fault| self.disruptions(*fault)).collect();
        let mut disruptions = Vec::new();
        for _ in 0..FAULTS_PER_SEED {
            kinds.retain(|kind| !kind.is_empty());
            if !kinds.is_empty() {
                let index = index_below(&mut rng, kinds.len());
                let kind = &mut kinds[index];
                disruptions.push(kind.remove(index_below(&mut rng, kind.len())));
            }
        }
        Case { seed, combination: 0, disruptions }
    }

    /// Returns a disruption for each moment at which a fault can happen.
    fn disruptions(&self, fault: ProgramFault) -> Vec<Disruption> {
        match fault {
            ProgramFault::StaleCache => {
                self.watched.iter().cloned().map(|resource| Disruption::StaleCache { resource }).collect()
            }
            ProgramFault::Downtime => {
                self.step_groups.iter().map(|&step| Disruption::Downtime { step }).collect()
            }
            ProgramFault::Crash => self.disrupted_writes(WriteEffect::Crash),
            ProgramFault::LostReply => self.disrupted_writes(WriteEffect::LostReply),
            ProgramFault::LostRequest => self.disrupted_writes(WriteEffect::LostRequest),
            ProgramFault::Conflict => self.disrupted_writes(WriteEffect::Conflict),
            ProgramFault::ServerError => self.disrupted_writes(WriteEffect::ServerError),
            ProgramFault::TooManyRequests => self.disrupted_writes(WriteEffect::TooManyRequests),
            ProgramFault::Pause => self.disrupted_writes(WriteEffect::Pause),
        }
    }

    /// Applies an effect to up to [`WRITES_MAX`] writes, which are numbered from 1.
    fn disrupted_writes(&self, effect: WriteEffect) -> Vec<Disruption> {
        let mut numbers: Vec<u32> = Vec::new();
        for (number, &is_update) in (1..).zip(&self.writes) {
            // Only an update can have a conflict.
            if is_update || effect != WriteEffect::Conflict {
                numbers.push(number);
            }
        }
        let count = numbers.len().min(WRITES_MAX);
        let evenly_spread = (0..count).map(|index| numbers[index * numbers.len() / count]);
        evenly_spread.map(|number| Disruption::Write { number, effect }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(writes: Vec<bool>, fault: ProgramFault) -> Vec<u32> {
        let disruptions = Baseline { writes, ..Baseline::default() }.disruptions(fault).into_iter();
        disruptions
            .map(|disruption| if let Disruption::Write { number, .. } = disruption { number } else { 0 })
            .collect()
    }

    #[test]
    fn a_fault_is_tried_at_each_write_that_it_can_hit() {
        assert_eq!(numbers(vec![false, true, false], ProgramFault::Crash), [1, 2, 3]);
        assert_eq!(numbers(vec![false, true, false], ProgramFault::Conflict), [2]);
        assert_eq!(numbers(vec![true; 120], ProgramFault::Pause), Vec::from_iter((1..120).step_by(10)));
    }

    #[test]
    fn a_live_lab_delays_all_owned_kinds_together() {
        let watched = ["websites", "deployments", "secrets"].map(str::to_owned).to_vec();
        let baseline = Baseline { watched, writes: vec![false, false, true], ..Baseline::default() };
        let cases = baseline.cases(&[ProgramFault::StaleCache, ProgramFault::ServerError], LIVE_SEEDS, false);
        let both = ["deployments", "secrets"]
            .map(|resource| Disruption::StaleCache { resource: resource.to_owned() });
        assert!(cases.iter().any(|case| case.disruptions == both), "{cases:?}");
    }
}
