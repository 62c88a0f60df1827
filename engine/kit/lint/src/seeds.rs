//! Chooses the seeds on which lint grades a lab.

use std::collections::{BTreeMap, BTreeSet};

use labkit_course::{LabFolder, variants};
use labkit_notation::template::plain_text;
use labkit_sim::Seed;
use serde_json::Value;

/// The seed of all probes. They look for mistakes in checks, which do not depend on chance.
pub const SEED: u64 = 1;

/// Number of seeds to search for a combination of variants.
const VARIANT_SEEDS_MAX: u64 = 1000;

/// Returns the first seed for each value that a step names in `only`.
pub(crate) fn seeds_for_every_case(lab: &LabFolder) -> BTreeSet<u64> {
    let mut seeds = BTreeSet::new();
    for step in lab.lab.setup_steps().chain(&lab.solution.steps) {
        for (name, values) in step.conditions() {
            for value in values.iter() {
                let first_draw = draws(lab)
                    .find(|(_, drawn)| step.applies_to(drawn) && plain_text(&drawn[name]) == *value);
                if let Some((seed, _)) = first_draw {
                    seeds.insert(seed);
                }
            }
        }
    }
    seeds
}

/// The seeds in order, each with its variants.
pub(crate) fn draws(lab: &LabFolder) -> impl Iterator<Item = (u64, BTreeMap<String, Value>)> {
    (1..=VARIANT_SEEDS_MAX).map(|seed| (seed, variants::draw(&lab.lab.variants, lab.name(), Seed(seed))))
}
