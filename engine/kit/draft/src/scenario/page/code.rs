//! What a student does with a code block of a scenario.

use crate::markup::code::{Action, Code, fenced, is_manifest, is_yaml};
use crate::scenario::backend::WORKER;
use crate::scenario::solution::Block;

const SHELLS: [&str; 5] = ["bash", "console", "sh", "shell", "zsh"];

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
        if !self.action.executes() && is_yaml(&self.text) {
            return None;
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
            None if SHELLS.contains(&self.language.as_str()) && is_yaml(&self.text) => {
                ("yaml", self.text.clone())
            }
            None if self.language.is_empty() => ("text", self.text.clone()),
            None => (self.language.as_str(), self.text.clone()),
        };
        fenced(&self.prefix, language, &text)
    }
}
