//! Writes a lab from a demonstration of it, a lesson, a scenario or a template.
//!
//! - `plan`: where the tasks of a demonstration begin and end. `assignment`: the title and the files of a task's text.
//! - `work`: the author's commands and files, as steps. `typed` has the commands of kubectl as they were typed.
//!   `starter` leaves out the manifests that students have to complete.
//! - `cluster`: the smallest cluster that the lab needs. `nodes`: its workers. `names`: converts between titles and ids.
//! - `bench`: runs the lab while it is being written.
//! - `objects`: what a task's solution has written. `goals`: what the task asks for. `may_change`: its rule.
//! - `checks` writes the goals into `lab.yaml` and `facts.yaml`, and `page` into the instructions. `written_check` is one entry there.
//! - `edits`: merges a new draft with the author's edits. `course_edits` does that for `course.yaml`.
//! - [`workshop`]: a course from lessons in Markdown instead. [`scenario`]: a lab from a killercoda or Katacoda scenario.
//!   `markup` reads the pages of both.
//! - [`template`]: a lab or a course that starts from an example instead. `folder_name`: the names that they can have.
//!
//! Invariants: each check and each fact was seen to pass with the solution. `lab.yaml` has no value that it does not require.
//! Nothing reads the text of a task. This crate opens no files.

mod assignment;
mod bench;
mod checks;
mod cluster;
mod course_edits;
mod edits;
mod folder_name;
mod goals;
mod markup;
mod may_change;
mod names;
mod nodes;
mod objects;
mod page;
mod plan;
pub mod scenario;
mod starter;
pub mod template;
#[cfg(test)]
mod tests;
mod typed;
mod work;
pub mod workshop;
mod written_check;

#[cfg(test)]
use labkit_test_translations as _;

use std::collections::BTreeMap;

use labkit_course::FACTS_FILE;
use labkit_lint::effect::kubectl_name;
use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Language, Text, text};
use serde_json::Value;

pub use assignment::{linked_files, title_of_assignment};
use bench::Bench;
pub use edits::Update;
pub use folder_name::{is_name, suggested_name};
use goals::{Goal, GoalKind, SolvedTask};
pub use names::title_of_name;
pub use nodes::{Worker, workers_of_kind_config};
pub use plan::Plan;
pub use typed::Typed;
pub use work::Work;

/// The content of files, by their paths in the lab's folder.
pub type LabFiles = BTreeMap<String, Vec<u8>>;

/// The author's work, from which a lab is drafted.
#[derive(Debug, Clone)]
pub struct Demonstration {
    /// The name of the lab.
    pub name: String,
    pub language: Language,
    /// The cluster that the author has chosen, as in `lab.yaml`.
    pub cluster: Option<Value>,
    /// The workers, if the work comes with a configuration for kind.
    pub workers: Vec<Worker>,
    pub strictness: Strictness,
    pub tasks: Vec<DemonstratedTask>,
}

/// How much a draft requires of the objects that students create.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Strictness {
    /// Their kinds, that they work, and their links. A model solution has many values that its task does not ask for.
    Lenient,
    /// Also their values, apart from names, labels and programs. In a demonstration, the author types only what matters.
    Strict,
}

#[derive(Debug, Clone, Default)]
pub struct DemonstratedTask {
    pub title: String,
    /// The task's text in Markdown. Without one, the page lists the goals.
    pub instructions: Option<String>,
    /// The files that the text links to.
    pub attachments: LabFiles,
    pub setup: Work,
    pub solution: Work,
}

#[derive(Debug)]
pub struct DraftedTask {
    pub title: String,
    /// The titles of its checks.
    pub checks: Vec<Text>,
}

/// A drafted lab.
#[derive(Debug)]
pub struct Draft {
    pub files: LabFiles,
    pub tasks: Vec<DraftedTask>,
    /// What the author should know about.
    pub notes: Vec<Text>,
}

#[derive(Debug)]
pub enum DraftError {
    /// The author's files have mistakes.
    Files(Vec<Diagnostic>),
    Other(Text),
}

/// Writes the files of a lab, with the checks that its demonstration passes.
pub fn draft(demonstration: Demonstration) -> Result<Draft, DraftError> {
    let mut bench = Bench::new(demonstration);
    let mut notes = starter::leave_out_blanks(&mut bench)?;
    notes.extend(bench.leave_out_failing_steps()?);
    notes.extend(bench.shrink_cluster()?);
    let mut goals_by_task = Vec::new();
    let mut facts = None;
    for index in 0..bench.tasks.len() {
        let (effect, objects) = bench.solve(index)?;
        let task = SolvedTask { bench: &bench, index, effect: &effect, objects: &objects };
        let mut goals = task.goals()?;
        let optional: Vec<Goal> = goals.extract_if(.., |goal| goal.is_optional).collect();
        notes.extend(notes_on(task, &goals, &optional)?);
        if bench.is_assignment() && !goals.is_empty() {
            facts = Some(checks::facts(task, &goals, &optional));
        }
        bench.tasks[index].checks = checks::write(task, &goals);
        // An assignment has no `mayChange`, because students submit the whole starter with edits for their own computer.
        if bench.is_assignment() {
            bench.tasks[index].usual_names = objects::usual_names(&objects);
        } else {
            bench.tasks[index].may_change = may_change::of(&effect, &objects);
        }
        let replaced = effect.changes.iter().filter(|change| change.is_replaced);
        bench.tasks[index].deletes = replaced.map(|change| kubectl_name(change.object())).collect();
        // An outcome that fails at first and needs no new object shows that something is broken.
        let is_broken = goals.iter().any(|goal| goal.kind == GoalKind::Outcome && !goal.holds_at_start);
        let has_setup = !bench.demonstration.tasks[index].setup.is_empty();
        if is_broken
            && has_setup
            && effect.changes.iter().all(|change| !change.is_creation() && !change.is_deletion())
        {
            bench.tasks[index].is_repair = true;
            let title = &bench.demonstration.tasks[index].title;
            notes.push(text!("`{title}` is a repair, so its failed checks do not name the cause. To show it, remove `puzzle: true`."));
        }
        goals_by_task.push(goals);
    }
    notes.extend(bench.problems()?);
    let mut files = bench.files();
    files.extend(bench.demonstration.tasks.iter().flat_map(|task| task.attachments.clone()));
    files.extend(
        facts.map(|facts| (FACTS_FILE.to_owned(), facts.to_yaml(bench.demonstration.language).into())),
    );
    let page = page::write(&bench, &goals_by_task);
    files.insert(bench.demonstration.language.markdown_file("README"), page.into_bytes());
    let mut tasks = Vec::new();
    for (task, goals) in bench.demonstration.tasks.iter().zip(goals_by_task) {
        let checks = goals.into_iter().map(|goal| goal.title).collect();
        tasks.push(DraftedTask { title: task.title.clone(), checks });
    }
    Ok(Draft { files, tasks, notes })
}

/// Names the work of a task that its goals miss.
fn notes_on(task: SolvedTask<'_>, goals: &[Goal], optional: &[Goal]) -> Result<Vec<Text>, DraftError> {
    let demonstrated = &task.bench.demonstration.tasks[task.index];
    let mut notes: Vec<Text> = work::unchecked(demonstrated).into_iter().collect();
    if goals.is_empty() {
        let title = &demonstrated.title;
        notes.push(text!("the work in `{title}` changes nothing that labkit can write a goal for. Replace the check `placeholder`."));
        return Ok(notes);
    }
    for workload in task.stalled_workloads(&[goals, optional].concat()) {
        notes.push(text!("{workload} does not run with your solution, so no goal checks that it runs. To see the cause, start the lab, apply the solution, and run labkit why."));
    }
    if !demonstrated.solution.steps.is_empty() {
        for command in task.trial(goals)?.unneeded_commands() {
            notes.push(text!("all checks pass without `{command}`. If it is a part of the task, add a check such as `changed`."));
        }
    }
    Ok(notes)
}
