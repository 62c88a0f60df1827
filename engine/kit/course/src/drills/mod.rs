//! Drills: incidents that are drawn from a number. A course's folder `drills/` has a lab with a healthy application, and
//! the causes that can break it. A drill is that lab with up to three causes, and is otherwise an ordinary lab. Each
//! further application has a folder of the same format in `drills/applications/`.
//!
//! - `cause`, `exam`: the file formats. `files`: the files of a drill.
//! - `load::drills` reads the folder, and `lint_drills` tests it.

mod cause;
mod exam;
mod files;

use std::collections::{BTreeMap, BTreeSet};

use labkit_sim::Seed;
use labkit_text::{Language, Text};
use serde::Deserialize;
use serde_json::Value;

use crate::variants::mix_bits;

pub use cause::Cause;
pub(crate) use cause::CauseKind;
pub use exam::{Domain, DrillExam};

/// The catalogue's folder in a course.
pub const FOLDER: &str = "drills";

/// The folder of the further applications.
pub const APPLICATIONS: &str = "drills/applications";

/// The folder of the labs that a practice exam draws beside the drills.
pub const QUESTIONS: &str = "drills/questions";

/// The name of the application in [`FOLDER`] itself. Its drills have plain numbers.
pub const MAIN: &str = "main";

/// Random drills have a number up to this one. A student can enter any other.
const NUMBER_MAX: u32 = 999;

/// A drill has as many causes as its level.
pub(crate) const LEVEL_MAX: usize = 3;

/// The drills of a course.
#[derive(Debug, Clone)]
pub struct Drills {
    /// One for each application, the main one first.
    pub catalogues: Vec<Catalogue>,
    pub exam: Option<DrillExam>,
}

/// An application and its causes.
#[derive(Debug, Clone)]
pub struct Catalogue {
    pub application: String,
    pub title: Text,
    /// Content of `lab.yaml`.
    pub lab: Value,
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

/// Returns the application and the number in a lab name such as `drill-42` or `drill-ledger-42`.
pub fn parse_name(name: &str) -> Option<(&str, u32)> {
    let id = name.strip_prefix("drill-")?;
    let (application, digits) =
        id.rsplit_once('-').filter(|(name, _)| is_application_name(name)).unwrap_or((MAIN, id));
    let number = digits.parse().ok().filter(|number: &u32| number.to_string() == digits)?;
    Some((application, number))
}

/// Returns the number of a drill, or `None` for the name of another lab.
pub fn number_of(name: &str) -> Option<u32> {
    parse_name(name).map(|(_, number)| number)
}

/// Returns the name under which a review asks a question. The name gives it other variants, and its own work and points.
pub fn review_name(number: u32, question: &str) -> String {
    format!("review-{number}-{question}")
}

/// Returns the number and the question in a lab name such as `review-2-q-new-user`.
pub fn parse_review_name(name: &str) -> Option<(u32, &str)> {
    let (digits, question) = name.strip_prefix("review-")?.split_once('-')?;
    let number = digits.parse().ok()?;
    let is_valid = review_name(number, question) == name && !question.contains(['/', '.']);
    is_valid.then_some((number, question))
}

/// Whether a lab is a drill, or a question of a review. A course has no folder for these.
pub fn is_drawn(name: &str) -> bool {
    parse_name(name).is_some() || parse_review_name(name).is_some()
}

/// Whether a further application can have this name.
pub(crate) fn is_application_name(name: &str) -> bool {
    let is_word =
        |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit());
    name != MAIN && name.split('-').all(is_word)
}

pub fn folder_of(application: &str) -> String {
    if application == MAIN { FOLDER.to_owned() } else { format!("{APPLICATIONS}/{application}") }
}

pub fn question_folder(name: &str) -> String {
    format!("{QUESTIONS}/{name}")
}

impl Drills {
    pub fn catalogue(&self, application: &str) -> Option<&Catalogue> {
        self.catalogues.iter().find(|catalogue| catalogue.application == application)
    }

    /// Returns a drill by its name as a lab.
    pub fn find(&self, name: &str) -> Option<Drill<'_>> {
        let (application, number) = parse_name(name)?;
        Some(self.catalogue(application)?.draw(number))
    }

    pub fn topics(&self) -> BTreeSet<&str> {
        let causes = self.catalogues.iter().flat_map(|catalogue| catalogue.causes.values());
        causes.map(|cause| cause.topic.as_str()).collect()
    }
}

impl Catalogue {
    /// Returns the names of the application's variants.
    pub fn variants(&self) -> impl Iterator<Item = &String> {
        self.lab["variants"].as_object().into_iter().flat_map(|variants| variants.keys())
    }

    /// The time that its author expects for a drill.
    pub fn minutes(&self) -> u32 {
        u32::deserialize(&self.lab["minutes"]).unwrap_or(0)
    }

    /// Returns a drill with exactly these causes, as `lint` tests it. Its number is 0.
    pub fn unnumbered<'a>(&'a self, causes: Vec<(&'a String, &'a Cause)>) -> Drill<'a> {
        Drill { catalogue: self, number: 0, level: 1, causes }
    }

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
            if causes.len() < level && !causes.iter().any(|(_, chosen)| chosen.conflicts_with(cause)) {
                causes.push((name, cause));
            }
        }
        causes.sort_by_key(|(name, cause)| (cause.order, *name));
        Drill { catalogue: self, number, level, causes }
    }

    /// The drills from which a random one is chosen, by ascending number from 1.
    pub fn pool(&self) -> impl Iterator<Item = Drill<'_>> {
        (1..=NUMBER_MAX).map(|number| self.draw(number))
    }
}

impl Drill<'_> {
    /// The argument of `labkit drill`: `42` or `ledger-42`.
    pub fn id(&self) -> String {
        match self.application() {
            MAIN => self.number.to_string(),
            application => format!("{application}-{}", self.number),
        }
    }

    /// The name of the drill as a lab.
    pub fn name(&self) -> String {
        format!("drill-{}", self.id())
    }

    pub fn application(&self) -> &str {
        &self.catalogue.application
    }

    pub fn has_topic(&self, topic: &str) -> bool {
        self.causes.iter().any(|(_, cause)| cause.topic == topic)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_has_exactly_one_name() {
        assert_eq!(parse_name("drill-42"), Some((MAIN, 42)));
        assert_eq!(parse_name("drill-web-2-42"), Some(("web-2", 42)));
        for name in ["drill-042", "drill-main-42", "drill--42", "drill-ledger", "drill-a/b-42", "ledger-42"] {
            assert_eq!(parse_name(name), None, "{name}");
        }
    }
}
