//! `labkit drill`: draws an incident and opens a shell for it, or explains it.

use std::hash::{BuildHasher, RandomState};

use clap::Args;
use labkit_lab::drills::{Catalogue, Drill};
use labkit_lab::text;
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::json;

use super::shell::{self, ShellArguments};
use crate::arguments::Global;
use crate::course;

/// Drawn numbers are short enough to read aloud.
const NUMBER_MAX: u32 = 9999;

#[derive(Debug, Args)]
pub struct DrillArguments {
    /// The drill's number. The same number gives everyone the same incident [default: a random one].
    #[arg(conflicts_with_all = ["topic", "level"], value_parser = drill_number)]
    pub number: Option<u32>,
    /// Draw a drill with a cause from this topic, such as network or etcd.
    #[arg(long)]
    pub topic: Option<String>,
    /// The number of causes, from 1 to 3. Higher levels also have harder causes.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=3))]
    pub level: u8,
    /// Print the causes and the shortest way to find them, instead of starting the drill.
    #[arg(long)]
    pub explain: bool,
    /// Start from the beginning, even if the lab has saved work.
    #[arg(long)]
    pub fresh: bool,
}

fn drill_number(word: &str) -> Result<u32, std::num::ParseIntError> {
    word.to_lowercase().trim_start_matches("drill-").parse()
}

pub fn run(screen: &Screen, global: &Global, arguments: &DrillArguments) -> Outcome {
    let catalogue = course::drills(global)?.ok_or_else(|| {
        Failure::usage(text!("this course has no drills"))
            .next(text!("for the built-in drills, run labkit drill outside the course's folder"))
    })?;
    let drill = match arguments.number {
        Some(number) => catalogue.draw(number),
        None => draw(&catalogue, arguments)?,
    };
    if !arguments.explain {
        let shell = ShellArguments { lab: Some(drill.name()), fresh: arguments.fresh, ..Default::default() };
        return shell::run(screen, global, &shell);
    }
    if screen.json {
        let causes: Vec<_> = drill.causes.iter().map(|(name, _)| name).collect();
        screen.print_json(&json!({"lab": drill.name(), "level": drill.level, "causes": causes, "explanation": drill.explanation()}));
    } else {
        screen.print(format!("{}\n", drill.name()));
        screen.print_prose(drill.explanation());
    }
    Ok(Exit::Passed)
}

/// Chooses a random drill with the topic and the level.
fn draw<'a>(catalogue: &'a Catalogue, arguments: &DrillArguments) -> Result<Drill<'a>, Failure> {
    let (topic, level) = (arguments.topic.as_deref().map(str::to_lowercase), usize::from(arguments.level));
    if let Some(topic) = topic.as_deref().filter(|topic| !catalogue.topics().contains(topic)) {
        let known = Vec::from_iter(catalogue.topics()).join(", ");
        return Err(
            Failure::usage(text!("no drill has the topic {topic}")).next(text!("choose one of: {known}"))
        );
    }
    let first = 1 + RandomState::new().hash_one(()) as u32 % NUMBER_MAX;
    let mut drills = (first..=NUMBER_MAX).chain(1..first).map(|number| catalogue.draw(number));
    let found = drills.find(|drill| drill.level == level && topic.iter().all(|topic| drill.has_topic(topic)));
    found.ok_or_else(|| {
        Failure::usage(text!("there is no such drill at level {level}"))
            .next(text!("choose a higher --level"))
    })
}
