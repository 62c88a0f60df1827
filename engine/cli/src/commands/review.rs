//! `labkit review`: asks what is due, and opens a shell for a question or a drill.

use std::io::stdin;

use clap::Args;
use labkit_course::drills::{is_drawn, parse_review_name};
use labkit_local::class_client::{exchange_record, memberships};
use labkit_local::storage::State;
use labkit_local::today::{Study, reading, review};
use labkit_screen::{Exit, Failure, Outcome, Screen};

use super::shell::{self, ShellArguments};
use super::{home, stop};
use crate::arguments::Global;
use crate::course;
use crate::terminal::has_person;

#[derive(Debug, Default, Args)]
pub struct ReviewArguments {
    /// Your answer to the first item of the review: the letter of an option, or `done` after a reading.
    pub answer: Option<String>,
    /// Print the text of a lab, or of one of its tasks, without starting the lab.
    #[arg(long, value_name = "LAB[/TASK]", conflicts_with = "answer")]
    pub read: Option<String>,
}

pub fn run(screen: &Screen, global: &Global, arguments: &ReviewArguments) -> Outcome {
    let course = course::outline(global)?;
    if let Some(word) = &arguments.read {
        let study = Study::of(course)?;
        reading::print(screen, &study, &reading::find(&study, word)?)?;
        return Ok(Exit::Passed);
    }
    stop_solved_questions(screen)?;
    // `Study` has the warning for a damaged list of classes.
    let class = memberships::find(&course.key()).unwrap_or(None);
    if let Some(class) = &class {
        exchange_record(screen, class);
    }
    let mut study = Study::of(course)?;
    if let Some(warning) = &study.warning {
        screen.warn(warning);
    }
    let mut chosen = None;
    match &arguments.answer {
        Some(answer) => review::answer(screen, &mut study, answer)?,
        None if has_person(screen) => {
            chosen = review::ask(screen, &mut study, &|| stdin().lines().next()?.ok())?
        }
        None => return review::show(screen, &study).map(|()| Exit::Passed),
    }
    if let Some(class) = &class {
        exchange_record(screen, class);
    }
    match chosen {
        Some(lab) => {
            shell::run(screen, global, &ShellArguments { lab: Some(lab), ..ShellArguments::default() })
        }
        None => Ok(Exit::Passed),
    }
}

/// Stops the labs of the review questions that are solved.
///
/// Also asks each running drill for its points, because a lab records them only then.
fn stop_solved_questions(screen: &Screen) -> Result<(), Failure> {
    for place in State::open()?.running().iter().filter(|place| is_drawn(&place.name)) {
        let is_solved = home::has_full_marks(screen, &place.name);
        if is_solved && parse_review_name(&place.name).is_some() {
            stop::end(screen, place, stop::Force::No)?;
        }
    }
    Ok(())
}
