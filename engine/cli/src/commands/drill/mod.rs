//! `labkit drill`: draws an incident and opens a shell for it, or explains it.
//!
//! - [`history`]: the causes that the student has repaired, and the choice of the next drill.
//! - [`exam`]: the practice exam. [`paper`]: its questions and their state. [`report`]: its result.

pub(super) mod exam;
mod history;
mod paper;
mod report;

use clap::Args;
use labkit_course::drills::{Catalogue, Drill, Drills, MAIN};
use labkit_course::load_lab;
use labkit_live::BestScore;
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_storage::{CourseKey, State, progress};
use labkit_text::{Text, text};
use serde_json::json;

use super::shell::{self, ShellArguments};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;
use history::History;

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
    let history = History::of(&drills, progress::best_scores(&State::open()?, &course)?);
    if arguments.history {
        history.print(screen);
        return Ok(Exit::Passed);
    }
    let drill = match &arguments.number {
        Some(word) => find(&drills, word)?,
        None => draw(&drills, &history, arguments)?,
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

pub(super) fn application<'a>(drills: &'a Drills, name: &str) -> Result<&'a Catalogue, Failure> {
    drills.catalogue(name).ok_or_else(|| {
        let describe = |own: &Catalogue| own.title.map(|title| format!("{} ({title})", own.application));
        let known = Text::joined(&Vec::from_iter(drills.catalogues.iter().map(describe)), ", ");
        Failure::usage(text!("the drills have no application {name}")).next(text!("choose one of: {known}"))
    })
}

/// Finds a drill by a word such as `042`, `Ledger-42` or `drill-42`.
fn find<'a>(drills: &'a Drills, word: &str) -> Result<Drill<'a>, Failure> {
    let lowercase = word.to_lowercase();
    let id = lowercase.strip_prefix("drill-").unwrap_or(&lowercase);
    let (name, digits) = id.rsplit_once('-').unwrap_or((MAIN, id));
    let number = digits.parse().map_err(|_| {
        Failure::usage(text!("{word} is not the number of a drill"))
            .next(text!("enter a number such as 42 or NAME-42, or draw one with --application NAME"))
    })?;
    Ok(application(drills, name)?.draw(number))
}

/// Chooses a drill with the topic, the application and the level.
fn draw<'a>(
    drills: &'a Drills,
    history: &History<'a>,
    arguments: &DrillArguments,
) -> Result<Drill<'a>, Failure> {
    let (topic, level) = (arguments.topic.as_deref().map(str::to_lowercase), usize::from(arguments.level));
    if let Some(topic) = topic.as_deref().filter(|topic| !drills.topics().contains(topic)) {
        let known = Vec::from_iter(drills.topics()).join(", ");
        return Err(
            Failure::usage(text!("no drill has the topic {topic}")).next(text!("choose one of: {known}"))
        );
    }
    let catalogues = match &arguments.application {
        Some(name) => std::slice::from_ref(application(drills, &name.to_lowercase())?),
        None => &drills.catalogues[..],
    };
    let pool = catalogues.iter().flat_map(Catalogue::pool);
    let of_topic: Vec<_> = pool.filter(|drill| topic.iter().all(|topic| drill.has_topic(topic))).collect();
    history.choose(of_topic.iter().filter(|drill| drill.level == level)).cloned().ok_or_else(|| {
        Failure::usage(text!("there is no such drill at level {level}")).next(if of_topic.is_empty() {
            text!("this application has no cause from that topic; omit --application")
        } else {
            text!("choose a higher --level")
        })
    })
}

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
        let causes: Vec<_> = drill.causes.iter().map(|(name, _)| name).collect();
        screen.print_json(
            &json!({"lab": name, "level": drill.level, "causes": causes, "explanation": drill.explanation()}),
        );
    } else {
        screen.print(format!("{name}\n"));
        screen.print_prose(drill.explanation());
    }
    Ok(Exit::Passed)
}
