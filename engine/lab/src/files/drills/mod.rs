//! Drills: incidents that are drawn from a number. A course's folder `drills/` has a lab with a healthy application, and
//! the causes that can break it. A drill is that lab with up to three causes, and is otherwise an ordinary lab.
//!
//! - `cause`: the file format. `files`: the files of a drill. `load::drills` reads the folder, and `lint_drills` tests it.

mod cause;
mod files;

use std::collections::{BTreeMap, BTreeSet};

use labkit_sim::Seed;
use serde_json::Value;

use crate::files::variants::mix_bits;
use crate::text::Language;

pub use cause::Cause;

/// The catalogue's folder in a course.
pub const FOLDER: &str = "drills";

/// A drill has as many causes as its level.
pub const LEVEL_MAX: usize = 3;

/// The application and the causes of a course's drills.
#[derive(Debug, Clone)]
pub struct Catalogue {
    /// Content of `lab.yaml`.
    pub(crate) lab: Value,
    pub readme: BTreeMap<Language, String>,
    /// By the name of the file, without its ending.
    pub causes: BTreeMap<String, Cause>,
}

/// A selection of causes, with their names, in the order of their injection.
#[derive(Debug, Clone)]
pub struct Drill<'a> {
    pub(crate) catalogue: &'a Catalogue,
    pub number: u32,
    pub level: usize,
    pub causes: Vec<(&'a String, &'a Cause)>,
}

/// Returns the number in a lab name such as `drill-42`.
pub fn number_of(name: &str) -> Option<u32> {
    let digits = name.strip_prefix("drill-")?;
    digits.parse().ok().filter(|number: &u32| number.to_string() == digits)
}

impl Catalogue {
    /// Draws a drill. Each cause gets a rank from the number and its own name, so a new cause changes only the drills in
    /// which it appears.
    pub fn draw(&self, number: u32) -> Drill<'_> {
        let rank = |name: &str| mix_bits(Seed(number.into()).derive(name).0);
        let lowest = self.causes.values().map(|cause| cause.level).min().unwrap_or(1);
        let level = lowest.max(1 + (rank("") % LEVEL_MAX as u64) as usize);
        let mut ranked: Vec<_> = self.causes.iter().filter(|(_, cause)| cause.level <= level).collect();
        ranked.sort_by_cached_key(|(name, _)| rank(name));
        // One cause has the level of the drill, if there is such a cause.
        if let Some(index) = ranked.iter().position(|(_, cause)| cause.level == level) {
            ranked[..=index].rotate_right(1);
        }
        let mut causes: Vec<(&String, &Cause)> = Vec::new();
        for (name, cause) in ranked {
            let mut used = causes.iter().flat_map(|(_, chosen)| &chosen.uses);
            if causes.len() < level && !used.any(|part| cause.uses.contains(part)) {
                causes.push((name, cause));
            }
        }
        causes.sort_by_key(|(name, cause)| (cause.order, *name));
        Drill { catalogue: self, number, level, causes }
    }

    pub fn topics(&self) -> BTreeSet<&str> {
        self.causes.values().map(|cause| cause.topic.as_str()).collect()
    }
}

impl Drill<'_> {
    /// The name of the drill as a lab.
    pub fn name(&self) -> String {
        format!("drill-{}", self.number)
    }

    pub fn has_topic(&self, topic: &str) -> bool {
        self.causes.iter().any(|(_, cause)| cause.topic == topic)
    }
}
