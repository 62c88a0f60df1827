//! Writes a code block so that the book lets a reader click its commands, and nothing else.

use std::ops::Range;

use crate::markup::code::{Code, is_yaml};
use crate::workshop::lesson::{Lesson, Role, SHELLS, Snippet};
use crate::workshop::trial::Trial;

pub(super) struct Block {
    pub language: String,
    /// Each line ends with a line feed.
    pub text: String,
    pub may_fail: bool,
}

/// Returns the blocks that take the place of one of the author's, which has the snippets `indexes`.
pub(super) fn blocks(lesson: &Lesson, trial: &Trial, code: &Code, indexes: Range<usize>) -> Vec<Block> {
    let shown = |index: usize| trial.shown.get(&index).map_or(&lesson.snippets[index..=index], Vec::as_slice);
    let snippets: Vec<&Snippet> = indexes.clone().flat_map(shown).collect();
    let is_listing = |snippet: &&Snippet| matches!(snippet.role, Role::Listing { .. });
    let is_changed = indexes.into_iter().any(|index| trial.shown.contains_key(&index));
    if !is_changed && !snippets.iter().any(|snippet| snippet.is_command()) {
        return vec![listing(&code.language, code.text.clone())];
    }
    let has_one_prompt = |snippet: &&Snippet| match snippet.role {
        Role::Command { .. } => snippet.text.lines().rev().skip(1).all(|line| line.ends_with('\\')),
        _ => !snippet.text.lines().any(|line| line.starts_with("$ ") || line.ends_with('\\')),
    };
    if snippets.iter().any(is_listing)
        && snippets.iter().any(|snippet| snippet.is_command())
        && snippets.iter().all(has_one_prompt)
    {
        return vec![commands("console", &snippets, "$ ")];
    }
    let runs = snippets.chunk_by(|one, next| is_listing(one) == is_listing(next));
    let blocks = runs.map(|run| {
        if is_listing(&run[0]) { listing("", commands("", run, "").text) } else { commands("sh", run, "") }
    });
    blocks.filter(|block| !block.text.trim().is_empty()).collect()
}

fn commands(language: &str, snippets: &[&Snippet], prompt: &str) -> Block {
    let lines: Vec<String> = snippets
        .iter()
        .map(|snippet| format!("{}{}", if snippet.is_command() { prompt } else { "" }, snippet.text))
        .collect();
    let may_fail = snippets.iter().any(|snippet| snippet.role == Role::Command { may_fail: true });
    Block {
        language: language.to_owned(),
        text: format!("{}\n", lines.join("\n").trim_matches('\n')),
        may_fail,
    }
}

/// The language of a listing must not be that of a shell.
fn listing(language: &str, text: String) -> Block {
    let language = match language {
        _ if !SHELLS.contains(&language) => language,
        _ if is_yaml(&text) => "yaml",
        _ => "text",
    };
    Block { language: language.to_owned(), text, may_fail: false }
}
