//! Writes `lab.yaml`, the README and the solution of a scenario.

use std::collections::BTreeSet;

use labkit_course::MemoryFiles;
use labkit_notation::document::to_compact_yaml;
use serde_json::{Value, json};

use crate::markup::escape::literal;
use crate::scenario::backend::{CONTROL_PLANE, storage_class};
use crate::scenario::content::{Scenario, Section, Task};
use crate::scenario::solution::inputs;

pub(crate) const SOLUTION: &str = "solution/submission.yaml";

const CHECK_TITLE: &str = "The verification passes";

/// The time after which the solution interrupts a command, such as a watch.
const PATIENCE: &str = "2m";

/// What a run of the scenario has shown its setup to need.
#[derive(Debug, Default)]
pub(crate) struct Adjustments {
    /// The scripts whose failure the setup ignores, as killercoda does.
    pub failing: BTreeSet<String>,
    /// The scripts that do not end, and go on beside the student.
    pub endless: BTreeSet<String>,
    /// Whether pods may also run on the control plane of two nodes.
    pub removes_taint: bool,
}

impl Scenario {
    /// Returns the files of the lab, without trying it.
    pub fn lab_files(&self, name: &str) -> MemoryFiles {
        self.lab_files_with(name, &Adjustments::default())
    }

    pub(crate) fn lab_files_with(&self, name: &str, adjustments: &Adjustments) -> MemoryFiles {
        let mut files = self.files.clone();
        files.0.insert("lab.yaml".to_owned(), to_compact_yaml(&self.definition(name, adjustments)).into());
        files.0.insert("README.md".to_owned(), self.readme().into());
        files.0.insert(SOLUTION.to_owned(), to_compact_yaml(&self.solution(name)).into());
        files
    }

    /// Returns the content of `lab.yaml`.
    fn definition(&self, name: &str, adjustments: &Adjustments) -> Value {
        let mut setup = vec![json!({"apply": {"manifest": storage_class()}})];
        if adjustments.removes_taint {
            let command = format!("taint node {CONTROL_PLANE} node-role.kubernetes.io/control-plane-");
            setup.push(json!({"kubectl": command}));
        }
        for assets in &self.assets {
            setup.push(json!({"script": {"file": assets.file, "in": format!("node/{}", assets.node)}}));
        }
        setup.extend(setup_steps(&self.intro, adjustments));
        let tasks: Vec<Value> = self.tasks.iter().map(|task| task_definition(task, adjustments)).collect();
        json!({
            "apiVersion": "labkit.dev/v1",
            "kind": "Lab",
            "metadata": {"name": name},
            "title": {"en": without_templates(self.title_or(name))},
            "minutes": self.minutes,
            "cluster": self.backend.cluster(),
            "terminal": CONTROL_PLANE,
            "picture": "application",
            "setup": setup,
            "tasks": tasks,
        })
    }

    fn title_or<'a>(&'a self, name: &'a str) -> &'a str {
        if self.title.is_empty() { name } else { &self.title }
    }

    fn readme(&self) -> String {
        let mut parts = vec![format!("# {}", literal(&self.title)), self.intro.page.markdown.clone()];
        for task in &self.tasks {
            parts.push(format!("{{{{task {}}}}}", task.id));
            for section in &task.sections {
                if task.sections.len() > 1 && !section.title.is_empty() {
                    parts.push(format!("### {}", literal(&section.title)));
                }
                parts.push(section.page.markdown.clone());
            }
        }
        for section in self.closing.iter().filter(|section| !section.page.markdown.is_empty()) {
            let title = if section.title.is_empty() { "Finish" } else { &section.title };
            parts.push(format!("## {}", literal(title)));
            parts.push("{{afterwards}}".to_owned());
            parts.push(section.page.markdown.clone());
        }
        parts.retain(|part| !part.is_empty());
        parts.join("\n\n") + "\n"
    }

    /// Returns a submission that types the code blocks of each task into a terminal. Those of the introduction belong
    /// to the first task.
    fn solution(&self, name: &str) -> Value {
        let mut steps = Vec::new();
        let mut intro = Some(&self.intro);
        for task in &self.tasks {
            let sections = intro.take().into_iter().chain(&task.sections);
            for input in sections.flat_map(|section| inputs(&section.page.blocks)) {
                let stdin = without_templates(&input);
                let node =
                    json!({"name": CONTROL_PLANE, "terminal": 1, "interruptAfter": PATIENCE, "stdin": stdin});
                steps.push(json!({"task": task.id, "node": node}));
            }
        }
        json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": name, "steps": steps})
    }
}

fn task_definition(task: &Task, adjustments: &Adjustments) -> Value {
    let mut definition = json!({"id": task.id});
    if !task.title.is_empty() {
        definition["title"] = json!({"en": without_templates(&task.title)});
    }
    let setup: Vec<Value> =
        task.sections.iter().flat_map(|section| setup_steps(section, adjustments)).collect();
    if !setup.is_empty() {
        definition["setup"] = setup.into();
    }
    definition["checks"] = json!([{
        "id": "verify",
        "title": {"en": CHECK_TITLE},
        "points": 1,
        "script": {"file": without_templates(&task.verify)},
    }]);
    definition
}

fn setup_steps(section: &Section, adjustments: &Adjustments) -> Vec<Value> {
    let step = |file: &String| {
        let mut script = json!({"file": without_templates(file)});
        if adjustments.failing.contains(file) {
            script["mayFail"] = true.into();
        }
        if adjustments.endless.contains(file) {
            script["keepsRunning"] = true.into();
        }
        json!({"script": script})
    };
    section.setup.iter().map(step).collect()
}

/// Escapes `${`, which would start a template in a lab's files.
fn without_templates(text: &str) -> String {
    text.replace("${", "$${")
}
