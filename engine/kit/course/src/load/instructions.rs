//! the page shows for each task.

use std::collections::BTreeMap;

use labkit_checks::Hint;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::lab::Lab;
use crate::page::{Block, Directive, Kind, Page, Reader, by_task, up_to_next_section};

/// Commands that only look or wait. They are no secret if a folded block has others, too.
const READ_ONLY_COMMANDS: [&str; 3] = ["kubectl get ", "labkit check", "labkit clock "];

/// Replaces advice that shows a folded command by a reference to `labkit hint`, which then gives it.
pub(super) fn with_folded_advice(mut lab: Lab, readme: &str) -> Lab {
    let page = Page::parse(readme);
    for task in &mut lab.tasks {
        let folded = folded_commands(section(&page, &task.id));
        for check in &mut task.checks {
            let first = task.hints.iter().find(|hint| hint.after_failed.as_ref() == Some(&check.id));
            let advice = check.hint.clone().or_else(|| first.map(Hint::text));
            if advice.is_some_and(|advice| folded.iter().any(|command| shows(&advice, command))) {
                let reference = text!("Run `labkit hint` for a hint that includes the command.");
                if let Some(advice) = check.hint.replace(reference) {
                    task.hints.push(Hint::for_check(&check.id, &advice));
                }
            }
        }
    }
    lab
}

/// Returns, by task id, the text of the page up to the end of that task. Templates are not filled in.
pub(super) fn printed_texts(readme: &str) -> BTreeMap<String, Value> {
    let page = Page::parse(readme);
    let blocks = page.blocks_for(Reader::Terminal { commands: false });
    let mut shown = String::new();
    let mut texts = BTreeMap::new();
    for (task, blocks) in by_task(&blocks) {
        let blocks = if task.is_some() { up_to_next_section(blocks) } else { blocks };
        shown.extend(blocks.iter().map(|block| &*block.source));
        if let Some(id) = task {
            texts.insert(id.to_owned(), Value::from(shown.as_str()));
        }
    }
    texts
}

fn section<'a, 'b>(page: &'b Page<'a>, task: &str) -> &'b [Block<'a>] {
    let found = by_task(&page.blocks).find(|(id, _)| *id == Some(task));
    found.map(|(_, blocks)| up_to_next_section(blocks)).unwrap_or_default()
}

/// Returns the commands that a section shows only in folded blocks.
fn folded_commands(section: &[Block<'_>]) -> Vec<String> {
    let is_folded = |block: &Block<'_>| {
        section
            .iter()
            .any(|fold| fold.directive() == Some(Directive::Fold) && fold.scope.contains(&block.start))
    };
    let mut folded = Vec::new();
    for block in section {
        if let Kind::Code { code, .. } = &block.kind
            && is_folded(block)
        {
            folded.extend(commands(code));
        }
    }
    folded.retain(|command| {
        section.iter().all(|block| is_folded(block) || !block.source.contains(command.as_str()))
    });
    folded
}

/// Splits a block of code into the commands that do its work.
fn commands(code: &str) -> Vec<String> {
    let code = code.replace("\\\n", " ");
    let all = code.split(['\n', '|', '&', ';']).map(|command| command.trim().trim_start_matches("$ "));
    // A command that reads a manifest from its input gives nothing away.
    let all = all.filter(|command| !command.ends_with(" -") && words(command).len() > 1);
    let (read_only, others): (Vec<String>, Vec<String>) = all
        .map(str::to_owned)
        .partition(|command| READ_ONLY_COMMANDS.iter().any(|start| command.starts_with(*start)));
    if others.is_empty() { read_only } else { others }
}

/// Whether a text contains a command in any language, with whatever flags and quotes.
fn shows(advice: &Text, command: &str) -> bool {
    let command = words(command);
    let contains = |text: &str| words(text).windows(command.len()).any(|window| window == command.as_slice());
    contains(&advice.en) || advice.languages().any(|language| contains(advice.for_language(language)))
}

fn words(text: &str) -> Vec<&str> {
    let words = text.split(|c: char| c.is_whitespace() || "`'\"".contains(c));
    let words = words.map(|word| word.trim_end_matches(['.', ',', ';']));
    words.filter(|word| !word.is_empty() && !word.starts_with('-')).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const README: &str = "{{task a}}\n\nUse `etcdctl member list`.\n\n{{fold}}\n\n```\netcdctl member list\n\
        kubectl drain worker1 --force && kubectl get pods\n```\n\n{{fold}}\n\n```\nlabkit clock +366d\n```\n";

    #[track_caller]
    fn check(advice: &str, expected: bool) {
        let page = Page::parse(README);
        let folded = folded_commands(section(&page, "a"));
        assert_eq!(folded.iter().any(|command| shows(&Text::plain(advice), command)), expected, "{folded:?}");
    }

    #[test]
    fn advice_may_show_only_commands_that_give_nothing_away() {
        check("Run `kubectl drain worker1`.", true);
        check("Wait: labkit clock +366d.", true);
        check("Read `kubectl drain --help`.", false);
        check("Look at `kubectl get pods`.", false);
        check("etcdctl member list", false);
    }
}
