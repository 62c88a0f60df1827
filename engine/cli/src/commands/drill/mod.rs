//! `labkit drill`: draws an incident and opens a shell for it, or explains it.
//!
//! - [`exam`]: runs the labs of the practice exam.
//!
//! The rules are in [`labkit_practice`].

pub(super) mod exam;

use clap::Args;
use labkit_course::drills::{Drill, Drills};
use labkit_course::load_lab;
use labkit_live::BestScore;
use labkit_live::protocol::requests;
use labkit_local::storage::{CourseKey, State, progress};
use labkit_local::today::{drill_history, latest_scores};
use labkit_practice::{DrillFilter, History, choose_drill, find_drill};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;

use super::shell::{self, ShellArguments};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;
use crate::random::random_seed;

#[derive(Debug, Args)]
pub struct DrillArguments {
    /// The drill's number, such as 42 or ledger-42. The same number gives everyone the same incident [default: a random
    /// one].
    #[arg(conflicts_with_all = ["topic", "level", "application"])]
    pub number: Option<String>,
    /// Draw a drill with a cause from this topic, such as network or etcd.
    #[arg(long)]
    pub topic: Option<String>,
    /// The number of causes, from 1 to 3. Higher levels also have harder causes.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=3))]
    pub level: u8,
    /// Draw a drill of this application. The drills with plain numbers belong to `main`.
    #[arg(long, value_name = "NAME")]
    pub application: Option<String>,
    /// Print the causes and the shortest way to find them, instead of starting the drill. If you have started it, this
    /// counts as giving up.
    #[arg(long)]
    pub explain: bool,
    /// Show how many causes of each topic you have repaired.
    #[arg(long, conflicts_with_all = ["number", "topic", "level", "application", "explain", "exam", "fresh"])]
    pub history: bool,
    /// Start or continue a practice exam: a timed set of questions and drills without hints.
    #[arg(long, conflicts_with_all = ["number", "topic", "application", "explain"])]
    pub exam: bool,
    /// End the practice exam now, and show its report.
    #[arg(long, group = "action", requires = "exam", conflicts_with_all = ["fresh", "level"])]
    pub finish: bool,
    /// List the questions of the practice exam, or show the report of the last one.
    #[arg(long, group = "action", requires = "exam", conflicts_with_all = ["fresh", "level"])]
    pub list: bool,
    /// Mark the current question of the practice exam for later, or remove the mark.
    #[arg(long, group = "action", requires = "exam", conflicts_with_all = ["fresh", "level"])]
    pub flag: bool,
    /// Show what this question of the last practice exam asked, what was missing, and how to solve it.
    #[arg(long, value_name = "N", group = "action", requires = "exam", conflicts_with_all = ["fresh", "level"])]
    pub question: Option<String>,
    /// Reopen your cluster of this question of the last practice exam, with its checks.
    #[arg(long, value_name = "N", group = "action", requires = "exam", conflicts_with_all = ["fresh", "level"])]
    pub review: Option<String>,
    /// Start from the beginning, even if the lab has saved work.
    #[arg(long)]
    pub fresh: bool,
}

pub fn run(screen: &Screen, global: &Global, arguments: &DrillArguments) -> Outcome {
    if arguments.exam {
        return exam::run(screen, global, arguments);
    }
    let (drills, course) = load(global)?;
    let history = History::of(&drills, &latest_scores(&course)?);
    if arguments.history {
        drill_history::print(screen, &history);
        return Ok(Exit::Passed);
    }
    let filter = DrillFilter {
        application: arguments.application.as_deref(),
        topic: arguments.topic.as_deref(),
        level: arguments.level.into(),
    };
    let drill = match &arguments.number {
        Some(word) => find_drill(&drills, word)?,
        None => choose_drill(&drills, &history, filter, random_seed())?,
    };
    if arguments.explain {
        return explain(screen, &course, &history, &drill);
    }
    let shell = ShellArguments { lab: Some(drill.name()), fresh: arguments.fresh, ..Default::default() };
    shell::run(screen, global, &shell)
}

fn load(global: &Global) -> Result<(Drills, CourseKey), Failure> {
    let drills = course::drills(global)?.ok_or_else(|| {
        Failure::usage(text!("this course has no drills"))
            .next(text!("for the built-in drills, run labkit drill outside the course's folder"))
    })?;
    Ok((drills, course::key_of(global)?))
}

#[derive(Serialize)]
struct ExplanationJson<'a> {
    lab: &'a str,
    level: usize,
    causes: Vec<&'a str>,
    explanation: Text,
}

/// Prints the causes of a drill. For a student who has started it, this counts as giving up.
fn explain(screen: &Screen, course: &CourseKey, history: &History<'_>, drill: &Drill<'_>) -> Outcome {
    let name = drill.name();
    if exam::includes(&name) {
        return Err(Failure::usage(text!("an exam shows no explanations"))
            .next(text!("to end the exam, run labkit drill --exam --finish")));
    }
    // A running lab records its points when it is asked for them, and they may be full by now.
    let place = State::open()?.lab(&name);
    let is_running = place.is_running() && ask(screen, &place, requests::Status {}).is_ok();
    // An instructor who only reads the explanation has not failed.
    if is_running || history.has_tried(drill) {
        let points_max = load_lab(&drill.files(), &name).map_err(Failure::diagnostics)?.lab.points_max();
        progress::record(screen, course, &name, BestScore { gave_up: true, ..BestScore::new(0, points_max) });
    }
    if screen.json {
        let causes = drill.causes.iter().map(|(name, _)| name.as_str()).collect();
        screen.print_json(&ExplanationJson {
            lab: &name,
            level: drill.level,
            causes,
            explanation: drill.explanation(),
        });
    } else {
        screen.print(format!("{name}\n"));
        screen.print_prose(drill.explanation());
    }
    Ok(Exit::Passed)
}
