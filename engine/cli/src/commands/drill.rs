//! `labkit drill`: draws an incident and opens a shell for it, or explains it.

use std::hash::{BuildHasher, RandomState};

use labkit_lab::drills::{Catalogue, Drill};
use labkit_lab::text;
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::json;

use super::shell;
use crate::arguments::{DrillArguments, Global, ShellArguments};
use crate::course;

/// Drawn numbers are short enough to read aloud.
const NUMBER_MAX: u32 = 9999;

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
