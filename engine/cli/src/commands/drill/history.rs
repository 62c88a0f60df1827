//! Derives the student's history from the best scores of the drills, whose names determine their causes. The page
//! applies the same rules in `book/theme/lab/drill-history.js`, because it draws before the engine is loaded.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

use jiff::Timestamp;
use labkit_course::drills::{Drill, Drills};
use labkit_live::{BestScore, BestScores};
use labkit_screen::{Screen, Style};
use labkit_text::text;
use serde::Serialize;
use serde_json::json;

/// Width of the bar of a topic, in columns.
const BAR_COLUMNS: usize = 12;

pub(super) struct History<'a> {
    drills: &'a Drills,
    scores: BestScores,
    /// The score of the latest drill that had a cause, by application and cause.
    latest: BTreeMap<(String, String), BestScore>,
}

/// The causes of a topic, by their latest result.
#[derive(Debug, Default, Serialize)]
struct Strength<'a> {
    topic: &'a str,
    repaired: usize,
    failed: usize,
    unseen: usize,
    /// The lowest level that has a cause that is not repaired.
    #[serde(skip)]
    open_level: Option<usize>,
}

impl Strength<'_> {
    fn total(&self) -> usize {
        self.repaired + self.failed + self.unseen
    }
}

fn is_repaired(score: &BestScore) -> bool {
    score.is_full() && !score.gave_up
}

impl<'a> History<'a> {
    pub fn of(drills: &'a Drills, scores: BestScores) -> History<'a> {
        let mut tried =
            Vec::from_iter(scores.iter().filter_map(|(name, score)| Some((drills.find(name)?, *score))));
        // Among scores without a date, a repair counts as the latest.
        tried.sort_by_key(|(_, score)| (score.at, is_repaired(score)));
        let mut history = History { drills, scores: BestScores::new(), latest: BTreeMap::new() };
        tried.iter().for_each(|(drill, score)| history.add(drill, *score));
        history
    }

    fn add(&mut self, drill: &Drill<'_>, score: BestScore) {
        self.scores.insert(drill.name(), score);
        self.latest.extend(drill.causes.iter().map(|(name, _)| (key(drill.application(), name), score)));
    }

    /// Makes [`History::choose`] avoid a drill and its causes.
    pub fn avoid(&mut self, drill: &Drill<'_>) {
        self.add(drill, BestScore { at: Some(Timestamp::MAX), ..BestScore::new(1, 1) });
    }

    pub fn has_tried(&self, drill: &Drill<'_>) -> bool {
        self.scores.contains_key(&drill.name())
    }

    /// Chooses a new number with the fewest repaired causes. Among those, it takes the oldest repairs, and then any.
    pub fn choose<'b>(&self, candidates: impl Iterator<Item = &'b Drill<'a>>) -> Option<&'b Drill<'a>>
    where
        'a: 'b,
    {
        let random = RandomState::new();
        candidates.min_by_key(|drill| {
            let latest =
                drill.causes.iter().filter_map(|(name, _)| self.latest.get(&key(drill.application(), name)));
            let repairs = Vec::from_iter(latest.filter(|score| is_repaired(score)).map(|score| score.at));
            (self.has_tried(drill), repairs.len(), repairs.into_iter().max(), random.hash_one(drill.name()))
        })
    }

    fn strengths(&self) -> Vec<Strength<'a>> {
        let mut topics: BTreeMap<&str, Strength<'a>> = BTreeMap::new();
        for catalogue in &self.drills.catalogues {
            for (name, cause) in &catalogue.causes {
                let topic = cause.topic.as_str();
                let own = topics.entry(topic).or_insert_with(|| Strength { topic, ..Strength::default() });
                let result = self.latest.get(&key(&catalogue.application, name)).map(is_repaired);
                match result {
                    Some(true) => own.repaired += 1,
                    Some(false) => own.failed += 1,
                    None => own.unseen += 1,
                }
                if result != Some(true) {
                    own.open_level = Some(own.open_level.map_or(cause.level, |level| level.min(cause.level)));
                }
            }
        }
        topics.into_values().collect()
    }

    pub fn print(&self, screen: &Screen) {
        let topics = self.strengths();
        let weakest = topics.iter().min_by_key(|own| {
            (100 * own.repaired / own.total(), std::cmp::Reverse(own.failed), own.open_level)
        });
        let next = match weakest {
            Some(Strength { topic, open_level: Some(level), .. }) => {
                format!("labkit drill --topic {topic} --level {level}")
            }
            _ => "labkit drill --level 3".to_owned(),
        };
        if screen.json {
            let drill = |(lab, score): (&String, &BestScore)| json!({"lab": lab, "repaired": is_repaired(score), "gaveUp": score.gave_up, "at": score.at});
            let drills = Vec::from_iter(self.scores.iter().map(drill));
            return screen.print_json(&json!({"topics": topics, "drills": drills, "next": next}));
        }
        let row = |own: &Strength<'_>| {
            let columns = |causes: usize| (BAR_COLUMNS * causes).div_ceil(own.total());
            let (good, seen) = (columns(own.repaired), columns(own.repaired + own.failed));
            let bar = ["█".repeat(good), "▒".repeat(seen - good), "·".repeat(BAR_COLUMNS - seen)].concat();
            let counts = [own.repaired, own.failed, own.unseen].map(|count| count.to_string());
            [own.topic.to_owned(), bar].into_iter().chain(counts).collect::<Vec<_>>()
        };
        let header = [text!("Topic"), "".into(), text!("Repaired"), text!("Failed"), text!("Not seen")];
        screen.print_table("", &header, topics.iter().map(row).collect(), 2);
        screen.print("");
        screen.print_prose(text!("Each cause counts with the latest drill that had it."));
        screen.print(format!("{} {}", screen.localize(text!("Next:")), screen.paint(Style::Cyan, &next)));
    }
}

fn key(application: &str, cause: &str) -> (String, String) {
    (application.to_owned(), cause.to_owned())
}
