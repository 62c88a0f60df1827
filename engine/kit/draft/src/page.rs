//! Writes the lab's page. A task without instructions gets a list of its goals, which the author rewrites.

use labkit_course::page::{Block, Kind, Page, without_title};
use labkit_notation::document::to_compact_yaml;
use labkit_text::{Language, text};

use crate::bench::Bench;
use crate::goals::Goal;

/// Returns the README.
///
/// `goals` has the goals of each task.
pub(crate) fn write(bench: &Bench, goals: &[Vec<Goal>]) -> String {
    let language = bench.demonstration.language;
    let mut blocks = vec![format!("# {}", bench.title())];
    for (index, task) in bench.demonstration.tasks.iter().enumerate() {
        let written = &bench.tasks[index];
        blocks.push(format!("{{{{task {}}}}}", written.id));
        if let Some(instructions) = &task.instructions {
            blocks.push(as_section(instructions));
            continue;
        }
        blocks.push(text!("The task is done when all of this is true:").in_language(language));
        let items: Vec<String> = goals[index].iter().map(|goal| item(goal, language)).collect();
        blocks.push(items.join("\n"));
        if written.checks.iter().any(|check| check.get("some").is_some()) {
            blocks.push(
                text!("You can choose other names for the objects that you create.").in_language(language),
            );
        }
    }
    blocks.push("{{results}}".to_owned());
    blocks.join("\n\n") + "\n"
}

/// The title of a goal, with the values that the title leaves out.
fn item(goal: &Goal, language: Language) -> String {
    let mut item = format!("- {}", goal.title.in_language(language));
    if let Some(fields) = &goal.values {
        let lines: Vec<String> = to_compact_yaml(fields).lines().map(|line| format!("  {line}\n")).collect();
        item += &format!(":\n\n  ```yaml\n{}  ```\n", lines.concat());
    }
    item
}

/// Removes the title of a task's text, and lowers its headings of the first two levels, which would end the task.
fn as_section(instructions: &str) -> String {
    let page = Page::parse(instructions);
    let lower = |block: &Block<'_>| match block.kind {
        Kind::Heading { level: 1 | 2, text } => format!("### {text}\n"),
        _ => block.source.to_string(),
    };
    without_title(&page.blocks).iter().map(lower).collect::<String>().trim().to_owned()
}
