//! Writes the lab of a lesson, and keeps only the checks that a reader of its page passes.

use labkit_api::json::Json;
use labkit_course::LabFolder;
use labkit_lint::SEED;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::to_compact_yaml;
use labkit_replay::{for_verdicts, grade};
use labkit_sim::Pace;
use labkit_text::{Language, Text, text};
use labkit_workbench::failed_checks;
use serde_json::{Value, json};

use super::goals::{Task, is_of_helm};
use super::lab_yaml::{first_message, load, with_setup};
use super::lesson::Lesson;
use super::report::Finding;
use super::trial::{Disturbed, Legacy, Step, Trial};
use crate::LabFiles;

/// The folder with the files that a lab hands out.
const HANDED_OUT: &str = "files";

/// The pause after a step of the solution.
const PAUSE: &str = "5s";

/// How often checks are dropped before a lesson stays a page.
const ROUNDS_MAX: usize = 5;

/// The estimate of a lab's duration.
const MINUTES_MIN: usize = 10;
const MINUTES_STEP: usize = 5;
const COMMANDS_PER_STEP: usize = 4;

/// A lab that is being written.
pub(super) struct Definition<'a> {
    pub name: &'a str,
    pub language: Language,
    pub lesson: &'a Lesson,
    pub trial: &'a Trial,
    pub inherited: &'a Legacy,
    pub tasks: Vec<Task>,
}

impl Definition<'_> {
    /// Drops the checks that fail for a reader or for the solution. Returns the files of the lab, or none if it had no
    /// task. Fails if no check is left. `page` writes the instructions for some tasks, with the files that they link to.
    /// `dropped` gets a note for each check.
    pub fn verified(
        &mut self,
        page: impl Fn(&[Task]) -> LabFiles,
        dropped: &mut Vec<Finding>,
    ) -> Result<LabFiles, Text> {
        if self.tasks.is_empty() {
            return Ok(LabFiles::new());
        }
        for _ in 0..ROUNDS_MAX {
            let files = self.files();
            let whole = files.clone().into_iter().chain(page(&self.tasks)).collect();
            let failed = match load(whole) {
                Ok(lab) => failures(&lab)?,
                Err(problems) => problems
                    .iter()
                    .map(|problem| check_at(problem).ok_or_else(|| first_message(&problems)))
                    .collect::<Result<_, _>>()?,
            };
            if failed.is_empty() {
                return Ok(files);
            }
            for task in &mut self.tasks {
                for goal in
                    task.goals.extract_if(.., |goal| failed.contains(&format!("{}/{}", task.id, goal.id)))
                {
                    let text = text!(
                        "the check `{title}` is left out, because it fails in a second run",
                        title = goal.title
                    );
                    dropped.push(Finding { line: self.trial.steps[goal.step].line, text });
                }
            }
            self.tasks.retain(|task| !task.goals.is_empty());
            if self.tasks.is_empty() {
                break;
            }
        }
        Err(text!("its commands have other results in each run"))
    }

    fn files(&self) -> LabFiles {
        let mut tasks = Vec::new();
        for task in &self.tasks {
            let mut checks = Vec::new();
            for goal in &task.goals {
                let mut check = json!({"id": goal.id, "title": self.localized(&goal.title.in_language(self.language)), "points": 1});
                check
                    .as_object_mut()
                    .expect("it is a mapping")
                    .extend(goal.check.as_object().cloned().unwrap_or_default());
                checks.push(check);
            }
            tasks.push(json!({"id": task.id, "title": self.localized(&self.lesson.sections[task.section].title), "checks": checks}));
        }
        let minutes =
            MINUTES_MIN.max(self.lesson.commands().count().div_ceil(COMMANDS_PER_STEP) * MINUTES_STEP);
        let title = self.localized(&self.lesson.title);
        let mut lab = json!({"metadata": {"name": self.name}, "title": title, "minutes": minutes, "cluster": self.trial.cluster});
        lab["picture"] = "application".into();
        if !self.trial.handed_out.is_empty() {
            lab["files"] = json!([format!("{HANDED_OUT}/*")]);
        }
        let mut files = with_setup(lab, &self.inherited.objects, tasks.into());
        files.extend(
            self.trial
                .handed_out
                .iter()
                .map(|(path, content)| (format!("{HANDED_OUT}/{path}"), content.clone())),
        );
        files.insert("solution/submission.yaml".to_owned(), to_compact_yaml(&self.solution()).into());
        files
    }

    fn localized(&self, text: &str) -> Value {
        if self.language == Language::En { json!(text) } else { json!({self.language.code(): text}) }
    }

    /// The solution makes the changes of the page's commands directly. A section without a task counts to the next one.
    fn solution(&self) -> Value {
        let mut steps = Vec::new();
        let mut current = None;
        for step in &self.trial.steps {
            let Some(task) = self.tasks.iter().find(|task| task.section >= step.section) else { break };
            for written in direct_steps(step) {
                let is_first = current.replace(&task.id) != Some(&task.id);
                let mut named = if is_first { json!({"task": task.id}) } else { json!({}) };
                for (key, value) in written.entries() {
                    named[key] = value.clone();
                }
                steps.push(named);
            }
        }
        json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": self.name, "steps": steps})
    }
}

fn direct_steps(step: &Step) -> Vec<Value> {
    let changes = step.effect.steps(|change| (!is_of_helm(change)).then_some(&change.after));
    let mut steps: Vec<Value> = changes.iter().map(|step| json!(step)).collect();
    if let Some(Disturbed { workload, selector }) = &step.disturbed {
        steps.push(json!({"kubectl": format!("delete pods -n {} -l {selector}", workload.namespace())}));
    }
    steps.push(json!({"wait": PAUSE}));
    steps
}

/// Returns the check in which the loader has found a problem, as `TASK/CHECK`.
fn check_at(problem: &Diagnostic) -> Option<String> {
    let lines: Vec<&str> = problem.source.lines().take(problem.line).collect();
    let last_id =
        |indent: &str| lines.iter().rev().find_map(|line| line.strip_prefix(indent)?.strip_prefix("- id: "));
    let (task, check) = last_id("  ").zip(last_id("      "))?;
    (problem.file == "lab.yaml").then(|| format!("{task}/{}", check.trim_matches('"')))
}

/// Returns the checks that the solution or a reader fails, as `TASK/CHECK`.
fn failures(lab: &LabFolder) -> Result<Vec<String>, Text> {
    let report = grade(lab, &lab.solution, &for_verdicts("solution", SEED));
    if let Some(bug) = report.bugs.first() {
        return Err(Text::plain(bug.to_string()));
    }
    let failed = report.failed();
    if !failed.is_empty() {
        return Ok(failed);
    }
    let followed = labkit_sim::run(Pace::Virtual, SEED, |world| failed_checks(world, lab));
    followed.ok_or_else(|| text!("the lab's cluster does not start"))
}
