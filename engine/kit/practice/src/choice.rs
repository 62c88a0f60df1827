//! Selects a single drill, by its number or by the student's history.

use labkit_course::drills::{Catalogue, Drill, Drills, MAIN};
use labkit_screen::Failure;
use labkit_sim::Seed;
use labkit_text::{Text, text};

use crate::history::History;

/// The drills among which one is chosen. The names may have capital letters.
#[derive(Debug, Clone, Copy)]
pub struct DrillFilter<'a> {
    pub application: Option<&'a str>,
    pub topic: Option<&'a str>,
    pub level: usize,
}

/// Finds an application by its name. The error lists the names.
pub fn find_application<'a>(drills: &'a Drills, name: &str) -> Result<&'a Catalogue, Failure> {
    drills.catalogue(name).ok_or_else(|| {
        let describe = |catalogue: &Catalogue| {
            catalogue.title.map(|title| format!("{} ({title})", catalogue.application))
        };
        let descriptions: Vec<Text> = drills.catalogues.iter().map(describe).collect();
        let known = Text::joined(&descriptions, ", ");
        Failure::usage(text!("the drills have no application {name}")).next(text!("choose one of: {known}"))
    })
}

/// Finds a drill by a word such as `042`, `Ledger-42` or `drill-42`.
pub fn find_drill<'a>(drills: &'a Drills, word: &str) -> Result<Drill<'a>, Failure> {
    let lowercase = word.to_lowercase();
    let id = lowercase.strip_prefix("drill-").unwrap_or(&lowercase);
    let (name, digits) = id.rsplit_once('-').unwrap_or((MAIN, id));
    let number = digits.parse().map_err(|_| {
        Failure::usage(text!("{word} is not the number of a drill"))
            .next(text!("enter a number such as 42 or NAME-42, or draw one with --application NAME"))
    })?;
    Ok(find_application(drills, name)?.draw(number))
}

/// Chooses the drill whose causes the student has practiced least.
pub fn choose_drill<'a>(
    drills: &'a Drills,
    history: &History<'a>,
    filter: DrillFilter<'_>,
    seed: Seed,
) -> Result<Drill<'a>, Failure> {
    let topic = filter.topic.map(str::to_lowercase);
    let level = filter.level;
    if let Some(topic) = topic.as_deref().filter(|topic| !drills.topics().contains(topic)) {
        let known = drills.topics().into_iter().collect::<Vec<_>>().join(", ");
        return Err(
            Failure::usage(text!("no drill has the topic {topic}")).next(text!("choose one of: {known}"))
        );
    }
    let catalogues = match filter.application {
        Some(name) => vec![find_application(drills, &name.to_lowercase())?],
        None => drills.catalogues.iter().collect(),
    };
    let pool = catalogues.into_iter().flat_map(Catalogue::pool);
    let of_topic: Vec<_> = pool.filter(|drill| topic.iter().all(|topic| drill.has_topic(topic))).collect();
    if let Some(drill) = history.choose(of_topic.iter().filter(|drill| drill.level == level), seed) {
        return Ok(drill.clone());
    }
    let advice = if of_topic.is_empty() {
        text!("this application has no cause from that topic; omit --application")
    } else {
        text!("choose a higher --level")
    };
    Err(Failure::usage(text!("there is no such drill at level {level}")).next(advice))
}
