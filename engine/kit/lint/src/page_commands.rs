//! Verifies that the README has the same commands in all languages.

use std::collections::{BTreeMap, BTreeSet};

use labkit_course::LabFolder;
use labkit_course::page::{Block, Page, by_task};
use labkit_text::{Text, text};

/// The commands in one README, without comments and diagrams.
struct Commands {
    file: String,
    /// Those before the first task have an empty id.
    by_task: BTreeMap<String, Vec<String>>,
}

impl Commands {
    fn parse(file: String, readme: &str) -> Commands {
        let mut commands = Commands { file, by_task: BTreeMap::new() };
        for (task, blocks) in by_task(&Page::parse(readme).blocks) {
            let of_task = commands.by_task.entry(task.unwrap_or_default().to_owned()).or_default();
            for (language, code) in blocks.iter().filter_map(Block::fenced_code) {
                if language != "mermaid" {
                    of_task.extend(code.lines().filter_map(without_comment));
                }
            }
        }
        commands
    }

    fn of_task(&self, id: &str) -> &[String] {
        self.by_task.get(id).map_or(&[], Vec::as_slice)
    }
}

/// Returns `None` if nothing is left of the line.
fn without_comment(line: &str) -> Option<String> {
    let command = line.trim().split(" #").next()?;
    if command.is_empty() || command.starts_with('#') {
        return None;
    }
    Some(command.trim_end().to_owned())
}

/// Compares the commands of each translation with those of the first README.
pub(crate) fn differing_commands(lab: &LabFolder) -> Vec<Text> {
    let mut pages =
        lab.readme.iter().map(|(language, page)| Commands::parse(language.markdown_file("README"), page));
    let Some(first) = pages.next() else { return Vec::new() };
    let mut problems = Vec::new();
    for translation in pages {
        let tasks: BTreeSet<&String> = first.by_task.keys().chain(translation.by_task.keys()).collect();
        for task in tasks {
            problems.extend(missing_command(&translation, &first, task));
            problems.extend(missing_command(&first, &translation, task));
        }
    }
    problems
}

/// Reports the first command of a task that `other` has and `page` lacks.
fn missing_command(page: &Commands, other: &Commands, task: &str) -> Option<Text> {
    let line = other.of_task(task).iter().find(|line| !page.of_task(task).contains(line))?;
    let file = &page.file;
    let place = match task {
        "" => text!("before the first task"),
        name => text!("in task {name}"),
    };
    Some(text!("{file} is missing a command that appears {place} in the other README: {line}"))
}
