//! Writes the lab's page. A task without instructions gets a list of its goals, which the author rewrites.

use labkit_checks::Task;
use labkit_course::LabFolder;
use labkit_course::page::{Block, Kind, Page, without_title};
use labkit_text::{Language, Text, text};

use crate::goals::Goal;
use crate::{DemonstratedTask, Demonstration};

pub(crate) fn write(demonstration: &Demonstration, lab: &LabFolder, goals: &[Vec<Goal>]) -> String {
    let language = demonstration.language;
    let mut blocks = vec![format!("# {}", lab.lab.title.in_language(language))];
    for (index, (task, demonstrated)) in lab.lab.tasks.iter().zip(&demonstration.tasks).enumerate() {
        blocks.push(format!("{{{{task {}}}}}", task.id));
        match &demonstrated.instructions {
            Some(instructions) => {
                blocks.push(as_section(instructions));
                let additions = additions(demonstrated, task, &goals[index]);
                if !additions.is_empty() {
                    blocks.push(text!("The checks also require the following:").in_language(language));
                    blocks.push(list(additions.into_iter(), language));
                }
            }
            None => {
                blocks.push(text!("The task is done when all of this is true:").in_language(language));
                blocks.push(list(goals[index].iter().flat_map(|goal| sentences(task, goal)), language));
            }
        }
    }
    blocks.push("{{results}}".to_owned());
    blocks.join("\n\n") + "\n"
}

/// A heading of the first two levels would end the task.
fn as_section(instructions: &str) -> String {
    let page = Page::parse(instructions);
    let lower = |block: &Block<'_>| match block.kind {
        Kind::Heading { level: 1 | 2, text } => format!("### {text}\n"),
        _ => block.source.to_string(),
    };
    without_title(&page.blocks).iter().map(lower).collect::<String>().trim().to_owned()
}

/// What the checks of a task ask for, and its instructions do not say.
pub(crate) fn additions(demonstrated: &DemonstratedTask, task: &Task, goals: &[Goal]) -> Vec<Text> {
    let demands = demonstrated.demands();
    let mut names = Vec::new();
    let mut additions: Vec<Text> = Vec::new();
    for goal in goals {
        let new_names =
            goal.names.iter().filter(|object @ (_, name)| !demands.mention(name) && !names.contains(object));
        let mut lacking =
            Vec::from_iter(new_names.map(|(kind, name)| text!("The {kind} has the name `{name}`")));
        names.extend(&goal.names);
        // A title that labkit writes names the objects, and also tells them apart.
        if goal.is_unsaid || (!lacking.is_empty() && !goal.has_own_title()) {
            lacking = sentences(task, goal);
        } else {
            lacking.extend(goal.unsaid.iter().cloned());
        }
        for sentence in lacking {
            if !additions.contains(&sentence) {
                additions.push(sentence);
            }
        }
    }
    additions
}

fn sentences(task: &Task, goal: &Goal) -> Vec<Text> {
    let title = task.checks.iter().find(|check| check.id == goal.id).map(|check| check.title.clone());
    if goal.facts.is_empty() { Vec::from_iter(title) } else { goal.facts.clone() }
}

fn list(items: impl Iterator<Item = Text>, language: Language) -> String {
    Vec::from_iter(items.map(|item| format!("- {}", item.in_language(language)))).join("\n")
}
