//! A code block of a scenario, with the action that follows it, as in "```{{exec}}".

use crate::scenario::backend::WORKER;
use crate::scenario::solution::{Block, is_manifest};

const SHELLS: [&str; 5] = ["bash", "console", "sh", "shell", "zsh"];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Code {
    /// The indentation of a list, or the `>` of a quotation.
    pub prefix: String,
    pub language: String,
    /// Each line ends with a line feed.
    pub text: String,
    pub action: Action,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Action {
    #[default]
    None,
    Copy,
    Execute,
    /// Katacoda's `{{execute HOST2}}`.
    ExecuteOnWorker,
}

impl Action {
    /// Reads what is between the braces. Returns `None` for text that is no action.
    pub fn parse(marker: &str) -> Option<Action> {
        let words: Vec<&str> = marker.split_whitespace().collect();
        match words.as_slice() {
            [] | ["open"] => Some(Action::None),
            ["copy"] => Some(Action::Copy),
            ["exec" | "execute", options @ ..] if options.contains(&"HOST2") => Some(Action::ExecuteOnWorker),
            ["exec" | "execute", ..] => Some(Action::Execute),
            _ => None,
        }
    }

    pub fn executes(self) -> bool {
        matches!(self, Action::Execute | Action::ExecuteOnWorker)
    }
}

impl Code {
    /// Returns the commands or the manifest in the block, or `None` if a student has nothing to enter.
    pub fn block(&self) -> Option<Block> {
        if self.text.trim().is_empty() {
            return None;
        }
        if self.action == Action::ExecuteOnWorker {
            return Some(Block::Commands(format!("ssh {WORKER}\n{}exit\n", self.text)));
        }
        if !self.action.executes() && is_manifest(&self.text) {
            return Some(Block::Manifest(self.text.clone()));
        }
        let is_copied = self.action == Action::Copy && self.language.is_empty();
        if !self.action.executes() && !is_copied && !SHELLS.contains(&self.language.as_str()) {
            return None;
        }
        if self.is_transcript() {
            let commands = self.text.split_inclusive('\n').filter_map(|line| line.strip_prefix("$ "));
            return Some(Block::Commands(commands.collect()));
        }
        Some(Block::Commands(format!("{}\n", self.text.trim_matches('\n'))))
    }

    /// Whether the block shows commands after a prompt, between their output.
    fn is_transcript(&self) -> bool {
        self.text.starts_with("$ ") || (self.language == "console" && !self.action.executes())
    }

    /// Formats the block for a lab's page, where the language decides whether its commands can be clicked.
    pub fn markdown(&self) -> String {
        let (language, text) = match self.block() {
            Some(Block::Commands(_)) if self.is_transcript() => ("console", self.text.clone()),
            Some(Block::Commands(commands)) => ("bash", commands),
            Some(Block::Manifest(manifest)) => ("yaml", manifest),
            None if self.language.is_empty() => ("text", self.text.clone()),
            None => (self.language.as_str(), self.text.clone()),
        };
        let mut fence = "```".to_owned();
        while text.contains(&fence) {
            fence.push('`');
        }
        let block = format!("{fence}{language}\n{text}{fence}");
        block.lines().map(|line| format!("{}{line}\n", self.prefix)).collect()
    }
}
