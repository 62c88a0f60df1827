//! The causes that a student has repaired, from the [latest results](crate::record::Record::latest_scores) in the record.
//! The name of a drill determines its causes.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use jiff::Timestamp;
use labkit_course::drills::{Drill, Drills};
use labkit_live::{BestScore, BestScores};
use labkit_sim::Seed;
use serde::Serialize;

/// The drills that a student has tried.
pub struct History<'a> {
    drills: &'a Drills,
    scores: BestScores,
    /// The score of the latest drill that had a cause, by application and cause.
    latest: BTreeMap<(String, String), BestScore>,
}

/// The causes of a topic, by their latest result.
#[derive(Debug, Default, Serialize)]
pub struct Strength<'a> {
    pub topic: &'a str,
    pub repaired: usize,
    pub failed: usize,
    pub unseen: usize,
    /// The lowest level that has a cause that is not repaired.
    #[serde(skip)]
    open_level: Option<usize>,
}

impl Strength<'_> {
    pub fn total(&self) -> usize {
        self.repaired + self.failed + self.unseen
    }
}

/// Whether the student has solved a drill without giving up.
pub fn is_repaired(score: &BestScore) -> bool {
    score.is_full() && !score.gave_up
}

impl<'a> History<'a> {
    /// Ignores the scores of labs that are not drills.
    pub fn of(drills: &'a Drills, scores: &BestScores) -> History<'a> {
        let mut tried: Vec<_> =
            scores.iter().filter_map(|(name, score)| Some((drills.find(name)?, *score))).collect();
        // Among scores without a date, a repair counts as the latest.
        tried.sort_by_key(|(_, score)| (score.at, is_repaired(score)));
        let mut history = History { drills, scores: BestScores::new(), latest: BTreeMap::new() };
        for (drill, score) in &tried {
            history.add(drill, *score);
        }
        history
    }

    fn add(&mut self, drill: &Drill<'_>, score: BestScore) {
        self.scores.insert(drill.name(), score);
        self.latest
            .extend(drill.causes.iter().map(|(name, _)| (cause_key(drill.application(), name), score)));
    }

    /// Makes [`History::choose`] avoid a drill and its causes, by recording them as the latest possible repair.
    pub(crate) fn avoid(&mut self, drill: &Drill<'_>) {
        self.add(drill, BestScore { at: Some(Timestamp::MAX), ..BestScore::new(1, 1) });
    }

    /// The scores of the drills that the student has tried.
    pub fn scores(&self) -> &BestScores {
        &self.scores
    }

    pub fn has_tried(&self, drill: &Drill<'_>) -> bool {
        self.scores.contains_key(&drill.name())
    }

    /// Chooses an untried drill with the fewest repaired causes. Among those, it takes the oldest repairs, and then any.
    pub(crate) fn choose<'b>(
        &self,
        candidates: impl Iterator<Item = &'b Drill<'a>>,
        seed: Seed,
    ) -> Option<&'b Drill<'a>>
    where
        'a: 'b,
    {
        candidates.min_by_key(|drill| {
            let latest = drill
                .causes
                .iter()
                .filter_map(|(name, _)| self.latest.get(&cause_key(drill.application(), name)));
            let repairs: Vec<_> = latest.filter(|score| is_repaired(score)).map(|score| score.at).collect();
            let latest_repair = repairs.iter().copied().max();
            (self.has_tried(drill), repairs.len(), latest_repair, random_rank(seed, &drill.name()))
        })
    }

    /// Returns one entry per topic, in alphabetical order.
    pub fn strengths(&self) -> Vec<Strength<'a>> {
        let mut topics: BTreeMap<&str, Strength<'a>> = BTreeMap::new();
        for catalogue in &self.drills.catalogues {
            for (name, cause) in &catalogue.causes {
                let topic = cause.topic.as_str();
                let strength =
                    topics.entry(topic).or_insert_with(|| Strength { topic, ..Strength::default() });
                let result = self.latest.get(&cause_key(&catalogue.application, name)).map(is_repaired);
                match result {
                    Some(true) => strength.repaired += 1,
                    Some(false) => strength.failed += 1,
                    None => strength.unseen += 1,
                }
                if result != Some(true) {
                    strength.open_level =
                        Some(strength.open_level.map_or(cause.level, |level| level.min(cause.level)));
                }
            }
        }
        topics.into_values().collect()
    }

    /// Returns the topic and the level to practice next, or `None` if every cause is repaired.
    pub fn weakest(&self) -> Option<(&'a str, usize)> {
        let weakest = self.strengths().into_iter().min_by_key(|strength| {
            (100 * strength.repaired / strength.total(), Reverse(strength.failed), strength.open_level)
        })?;
        Some((weakest.topic, weakest.open_level?))
    }
}

fn cause_key(application: &str, cause: &str) -> (String, String) {
    (application.to_owned(), cause.to_owned())
}

/// Sorting names by this number shuffles them. A draw is stored and never repeated, so the hash may differ between builds.
pub(crate) fn random_rank(seed: Seed, name: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    (seed.0, name).hash(&mut hasher);
    hasher.finish()
}
