//! Writes the lab's page. A task without instructions gets a list of its goals, which the author rewrites.

use labkit_lab::LabFolder;
use labkit_lab::page::{Block, Kind, Page, without_title};
use labkit_text::{Language, Text, text};

use crate::goals::Goal;
use crate::{DemonstratedTask, Demonstration};

pub(crate) fn write(demonstration: &Demonstration, lab: &LabFolder, goals: &[Vec<Goal>]) -> String {
    let language = demonstration.language;
    let mut blocks = vec![format!("# {}", lab.lab.title.in_language(language))];
    for (index, (task, demonstrated)) in lab.lab.tasks.iter().zip(&demonstration.tasks).enumerate() {
        blocks.push(format!("{{{{task {}}}}}", task.id));
        let title_of = |goal: &Goal| {
            task.checks.iter().find(|check| check.id == goal.id).map(|check| check.title.clone())
        };
        let sentences = |goal: &Goal| {
            if goal.facts.is_empty() { Vec::from_iter(title_of(goal)) } else { goal.facts.clone() }
        };
        match &demonstrated.instructions {
            Some(instructions) => {
                blocks.push(as_section(instructions));
                blocks.extend(additions(demonstrated, &goals[index], &sentences, language));
            }
            None => {
                blocks.push(text!("The task is done when all of this is true:").in_language(language));
                blocks.push(list(goals[index].iter().flat_map(sentences), language));
            }
        }
    }
    blocks.push("{{results}}".to_owned());
    blocks.join("\n\n") + "\n"
}

/// `Wrong port` for `wrong-port`.
pub fn title_of_name(name: &str) -> String {
    let (first, rest) = name.split_at(name.len().min(1));
    first.to_uppercase() + &rest.replace('-', " ")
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

/// What the checks ask for, and the instructions do not say.
fn additions(
    task: &DemonstratedTask,
    goals: &[Goal],
    sentences: &dyn Fn(&Goal) -> Vec<Text>,
    language: Language,
) -> Vec<String> {
    let demands = task.demands();
    let is_unsaid = |goal: &&Goal| goal.is_unsaid || goal.names.iter().any(|name| !demands.mention(name));
    let mut unsaid: Vec<Text> = Vec::new();
    for sentence in goals.iter().filter(is_unsaid).flat_map(sentences) {
        if !unsaid.contains(&sentence) {
            unsaid.push(sentence);
        }
    }
    if unsaid.is_empty() {
        return Vec::new();
    }
    vec![
        text!("The checks also require the following:").in_language(language),
        list(unsaid.into_iter(), language),
    ]
}

fn list(items: impl Iterator<Item = Text>, language: Language) -> String {
    Vec::from_iter(items.map(|item| format!("- {}", item.in_language(language)))).join("\n")
}
