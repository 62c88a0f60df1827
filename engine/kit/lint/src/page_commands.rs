//! Verifies that the README has the same commands in all languages.

use std::collections::{BTreeMap, BTreeSet};

use labkit_course::LabFolder;
use labkit_course::page::{Block, Page, by_task};
use labkit_text::{Text, text};

/// Returns the commands of each task, without comments and diagrams. Those before the first task have an empty id.
fn commands_by_task(readme: &str) -> BTreeMap<String, Vec<String>> {
    let mut commands: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (task, blocks) in by_task(&Page::parse(readme).blocks) {
        let code =
            blocks.iter().filter_map(Block::fenced_code).filter(|(language, _)| *language != "mermaid");
        let lines = code.flat_map(|(_, code)| code.lines()).filter_map(|line| line.trim().split(" #").next());
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        commands
            .entry(task.unwrap_or_default().to_owned())
            .or_default()
            .extend(lines.map(|line| line.trim_end().to_owned()));
    }
    commands
}

/// Compares the commands of each translation with those of the first README.
pub(crate) fn differing_commands(lab: &LabFolder) -> Vec<Text> {
    let pages =
        lab.readme.iter().map(|(language, page)| (language.markdown_file("README"), commands_by_task(page)));
    let pages: Vec<Commands> = pages.collect();
    pages.iter().skip(1).flat_map(|other| missing_commands(&pages[0], other)).collect()
}

/// The name of a README, and its commands by task.
type Commands = (String, BTreeMap<String, Vec<String>>);

/// Reports commands that only one of two READMEs has.
fn missing_commands((first_file, first): &Commands, (other_file, other): &Commands) -> Vec<Text> {
    let names: BTreeSet<&String> = first.keys().chain(other.keys()).collect();
    let mut problems = Vec::new();
    for name in names {
        let place = match name.as_str() {
            "" => text!("before the first task"),
            name => text!("in task {name}"),
        };
        let lines = |of: &BTreeMap<String, Vec<String>>| of.get(name).cloned().unwrap_or_default();
        let first = lines(first);
        let other = lines(other);
        let missing = |of: &[String], other: &[String]| of.iter().find(|line| !other.contains(line)).cloned();
        for (file, line) in [(other_file, missing(&first, &other)), (first_file, missing(&other, &first))] {
            problems.extend(line.map(|line| {
                text!("{file} is missing a command that appears {place} in the other README: {line}")
            }));
        }
    }
    problems
}
