//! The plan of a demonstration: where in the author's work each task begins and ends. The work is done in another lab, the
//! stage, so it can be stopped, continued and undone like any work.

use std::path::PathBuf;

use labkit_notation::document::to_compact_yaml;
use labkit_steps::TimedStep;
use labkit_text::{Language, text};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cluster::for_demonstration;
use crate::typed::Typed;
use crate::work::{Purpose, Work};
use crate::{DemonstratedTask, Demonstration, LabFiles, Strictness};

/// The stage of NAME is NAME-draft, so that the author can also run NAME.
const SUFFIX: &str = "-draft";

/// A demonstration in progress. The `steps` of its methods are the [observed steps](labkit_lint::observed_steps) of the
/// stage.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    pub name: String,
    /// The folder of the lab that is written.
    pub target: PathBuf,
    language: Language,
    pub cluster: Option<Value>,
    tasks: Vec<TaskMark>,
}

/// The beginning and the end of a task. The work between two tasks is the setup of the second.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct TaskMark {
    title: String,
    instructions: Option<String>,
    begins: Position,
    ends: Option<Position>,
}

/// A place between two steps of the work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Position {
    /// The number of steps before it.
    steps: usize,
    /// The time of the last of them. After an undo, another step can take its number.
    last_ms: Option<u64>,
}

impl Position {
    fn after(steps: &[TimedStep]) -> Position {
        Position { steps: steps.len(), last_ms: steps.last().map(|last| last.at_ms) }
    }

    fn is_in(self, steps: &[TimedStep]) -> bool {
        steps.get(..self.steps).is_some_and(|before| Position::after(before) == self)
    }
}

impl Plan {
    pub fn new(name: &str, target: PathBuf, language: Language, cluster: Option<Value>) -> Plan {
        Plan { name: name.to_owned(), target, language, cluster, tasks: Vec::new() }
    }

    pub fn stage_name(lab: &str) -> String {
        format!("{lab}{SUFFIX}")
    }

    /// Returns the lab that a stage is for, if the name is that of a stage.
    pub fn lab_of_stage(stage: &str) -> Option<&str> {
        stage.strip_suffix(SUFFIX)
    }

    pub fn has_tasks(&self) -> bool {
        !self.tasks.is_empty()
    }

    /// Returns the files of the lab in which the author works. It has a large cluster and no goal.
    pub fn stage_files(&self) -> [(&'static str, String); 2] {
        let Plan { name, language, .. } = self;
        let check = json!({
            "id": "written",
            "title": text!("labkit record has written the lab").in_language(*language),
            "points": 1,
            "has": "namespace/end-of-the-demonstration",
        });
        let lab = json!({
            "apiVersion": "labkit.dev/v1",
            "kind": "Lab",
            "metadata": {"name": Plan::stage_name(name)},
            "title": text!("Demonstration of {name}").in_language(*language),
            "minutes": 5,
            "cluster": for_demonstration(self.cluster.as_ref()),
            "tasks": [{"id": "demonstrate", "title": text!("Show the lab").in_language(*language), "checks": [check]}],
        });
        let steps = text!(
            "1. Build what students start with, and break it if they are to repair it.\n\
             2. Run `labkit record --task TITLE`, and solve the task. Repeat this for each task.\n\
             3. Run `labkit record` to write the lab."
        );
        let page = format!("{{{{task demonstrate}}}}\n\n{}\n", steps.in_language(*language));
        [("lab.yaml", to_compact_yaml(&lab)), ("README.md", page)]
    }

    /// Begins a task, and returns its number. It replaces the last task if nothing was done in that one.
    pub fn begin_task(&mut self, title: &str, instructions: Option<String>, steps: &[TimedStep]) -> usize {
        self.forget_undone(steps);
        let begins = Position::after(steps);
        let work_of = |task: &TaskMark| &steps[task.begins.steps..task.ends.unwrap_or(begins).steps];
        self.tasks.pop_if(|last| work_of(last).iter().all(|timed| timed.step.effects.are_none()));
        if let Some(last) = self.tasks.last_mut() {
            last.ends.get_or_insert(begins);
        }
        self.tasks.push(TaskMark { title: title.to_owned(), instructions, begins, ends: None });
        self.tasks.len()
    }

    /// Ends the last task now, and returns all work, or `None` if no task has begun. `attachments` returns the files of the
    /// task with a number.
    pub fn finish(
        &mut self,
        steps: &[TimedStep],
        typed: &[Typed],
        attachments: impl Fn(usize) -> LabFiles,
    ) -> Option<Demonstration> {
        self.forget_undone(steps);
        self.tasks.last_mut()?.ends = Some(Position::after(steps));
        let mut setup_files = LabFiles::new();
        let mut solution_files = LabFiles::new();

        let mut tasks = Vec::new();
        let mut done = 0;
        for (number, mark) in (1..).zip(&self.tasks) {
            let begins = mark.begins.steps;
            let ends = mark.ends.map_or(steps.len(), |ends| ends.steps);
            tasks.push(DemonstratedTask {
                title: mark.title.clone(),
                instructions: mark.instructions.clone(),
                attachments: attachments(number),
                setup: Work::of_recording(&steps[done..begins], typed, Purpose::Setup, &mut setup_files),
                solution: Work::of_recording(
                    &steps[begins..ends],
                    typed,
                    Purpose::Solution,
                    &mut solution_files,
                ),
            });
            done = ends;
        }
        Some(Demonstration {
            name: self.name.clone(),
            language: self.language,
            cluster: self.cluster.clone(),
            workers: Vec::new(),
            strictness: Strictness::Strict,
            tasks,
        })
    }

    /// Removes the marks that refer to steps which the author has undone.
    fn forget_undone(&mut self, steps: &[TimedStep]) {
        self.tasks.retain(|task| task.begins.is_in(steps));
        for task in &mut self.tasks {
            task.ends = task.ends.filter(|ends| ends.is_in(steps));
        }
    }
}
