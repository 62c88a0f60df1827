//! Writes a lab from a demonstration of it.
//!
//! - `plan`: where the tasks of a demonstration begin and end. `assignment`: the title and the files of a task's text.
//! - `work`: the author's commands and files, as steps. `typed` has the commands of kubectl as they were typed.
//! - `cluster`: the smallest cluster that the lab needs. `names`: converts between titles and ids.
//! - `bench`: runs the lab while it is being written.
//! - `goals`: the checks of a task. `may_change`: its rule.
//! - `page`: the instructions.
//! - `edits`: merges a new draft with the author's edits.
//! - [`template`]: a lab or a course that starts from an example instead. `folder_name`: the names that they can have.
//!
//! Invariant: each check was seen to pass with the solution. Outcomes come first, and a check of a field is only added
//! where they would let one of lint's mutants through. A student can learn each demanded value from the page or from the
//! cluster. This crate opens no files.

mod assignment;
mod bench;
mod cluster;
mod edits;
mod folder_name;
mod goals;
mod may_change;
mod names;
mod page;
mod plan;
pub mod template;
#[cfg(test)]
mod tests;
mod typed;
mod work;

use std::collections::BTreeMap;

use labkit_lint::demands::Demands;
use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Language, Text, text};
use serde_json::Value;

pub use assignment::{linked_files, title_of_assignment};
use bench::Bench;
pub use edits::Update;
pub use folder_name::{is_name, suggested_name};
pub use names::title_of_name;
pub use plan::Plan;
pub use typed::Typed;
pub use work::Work;

/// The content of files, by their paths in the lab's folder.
pub type LabFiles = BTreeMap<String, Vec<u8>>;

#[derive(Debug, Clone)]
pub struct Demonstration {
    /// The name of the lab.
    pub name: String,
    pub language: Language,
    /// The cluster that the author has chosen, as in `lab.yaml`.
    pub cluster: Option<Value>,
    pub tasks: Vec<DemonstratedTask>,
}

#[derive(Debug, Clone, Default)]
pub struct DemonstratedTask {
    pub title: String,
    /// The task's text in Markdown. The page adds what else the goals ask for.
    pub instructions: Option<String>,
    /// The files that the text links to.
    pub attachments: LabFiles,
    pub setup: Work,
    pub solution: Work,
}

#[derive(Debug)]
pub struct Draft {
    pub files: LabFiles,
    /// The title of each task, with the titles of its checks.
    pub tasks: Vec<(String, Vec<Text>)>,
    /// What the author should know about.
    pub notes: Vec<Text>,
}

#[derive(Debug)]
pub enum DraftError {
    /// The author's files have mistakes.
    Files(Vec<Diagnostic>),
    Other(Text),
}

impl DemonstratedTask {
    fn demands(&self) -> Demands {
        self.instructions.as_deref().map(Demands::of_text).unwrap_or_default()
    }
}

pub fn draft(demonstration: Demonstration) -> Result<Draft, DraftError> {
    let mut bench = Bench::new(demonstration);
    let mut notes = bench.leave_out_failing_steps()?;
    notes.extend(bench.shrink_cluster()?);
    let mut sections = Vec::new();
    for index in 0..bench.demonstration.tasks.len() {
        let mut effect = bench.effect(index)?;
        let task = bench.demonstration.tasks[index].clone();
        let demands = task.demands();
        goals::restore_stated_defaults(&mut effect, &demands);
        let title = &task.title;
        let nothing = || {
            DraftError::Other(text!("the work in `{title}` changes nothing that labkit can write a goal for"))
        };
        let goals::Chosen { goals, has_only_fields, stalled } =
            goals::choose(&bench, index, &effect, &demands)?.ok_or_else(nothing)?;
        notes.extend(has_only_fields.then(|| {
            text!("in labkit, the cluster behaves the same without the work in `{title}`, so its checks demand your own values. Declare what the images do, or loosen the checks.")
        }));
        notes.extend(stalled.iter().map(|workload| {
            text!("{workload} does not run with your solution, so no goal checks that it runs. To see the cause, start the lab, apply the solution, and run labkit why.")
        }));
        bench.tasks[index].checks = goals::as_checks(&goals);
        bench.tasks[index].may_change = may_change::of(&effect, &demands);
        notes.extend(work::unchecked(&task));
        sections.push(goals);
    }
    notes.extend(bench.gaps()?);
    let lab = bench.load()?;
    for ((own, task), goals) in bench.demonstration.tasks.iter().zip(&lab.lab.tasks).zip(&sections) {
        if own.instructions.is_some() && !page::additions(own, task, goals).is_empty() {
            notes.push(text!(
                "the checks of `{title}` require more than labkit has found in your text, and the page lists it. Delete a line if your text says the same in other words. If students may choose, also delete its check.",
                title = own.title
            ));
        }
    }
    let mut files = bench.files();
    files.extend(bench.demonstration.tasks.iter().flat_map(|task| task.attachments.clone()));
    let language = bench.demonstration.language;
    files.insert(
        language.markdown_file("README"),
        page::write(&bench.demonstration, &lab, &sections).into_bytes(),
    );
    let titles = |task: &labkit_checks::Task| task.checks.iter().map(|check| check.title.clone()).collect();
    let tasks = bench.demonstration.tasks.iter().zip(&lab.lab.tasks);
    Ok(Draft { files, tasks: tasks.map(|(own, task)| (own.title.clone(), titles(task))).collect(), notes })
}
