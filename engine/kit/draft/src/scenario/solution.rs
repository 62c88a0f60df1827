//! The solution of a step: what a student enters who follows all code blocks of its page, including the folded ones.

use labkit_notation::manifests::has_manifest_ending;
use labkit_notation::shell_words::{shell_quoted, split};

use crate::markup::code::{EDITORS, with_input};

/// A code block that a student can act on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Block {
    Commands(String),
    /// Whole objects, not a fragment of one.
    Manifest(String),
}

/// Returns the input for each block. A manifest becomes the content of the file that the block before it opens in an
/// editor, or else of the file that the next block gives to kubectl. Without such a file, it is applied.
pub(crate) fn inputs(blocks: &[Block]) -> Vec<String> {
    let mut inputs: Vec<String> = Vec::new();
    for (index, block) in blocks.iter().enumerate() {
        let manifest = match block {
            Block::Commands(commands) => {
                inputs.push(commands.clone());
                continue;
            }
            Block::Manifest(manifest) => manifest,
        };
        let file =
            inputs.last_mut().and_then(take_edited_file).or_else(|| applied_file(blocks.get(index + 1)?));
        let command = match file {
            Some(file) => format!("cat > {}", as_word(&file)),
            None => "kubectl apply --force -f -".to_owned(),
        };
        inputs.retain(|input| !input.is_empty());
        inputs.push(with_input(&command, manifest));
    }
    inputs
}

/// If the last command opens a file in an editor, removes that command and returns the file.
fn take_edited_file(commands: &mut String) -> Option<String> {
    let start = commands.trim_end().rfind('\n').map_or(0, |end| end + 1);
    let words = split(commands[start..].trim().trim_start_matches("sudo ")).ok()?;
    let [program, file] = words.as_slice() else { return None };
    if !EDITORS.contains(&program.as_str()) {
        return None;
    }
    commands.truncate(start);
    Some(file.clone())
}

/// Returns the file in the first command of a block, if that is one of kubectl with `-f`.
fn applied_file(block: &Block) -> Option<String> {
    let Block::Commands(commands) = block else { return None };
    let first = commands.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'))?;
    let words = split(first).ok()?;
    if !matches!(words.first()?.as_str(), "kubectl" | "k") {
        return None;
    }
    let file = words.iter().skip_while(|word| *word != "-f").nth(1)?;
    (has_manifest_ending(file) && !file.contains("://")).then(|| file.clone())
}

/// Quotes a path, but leaves its `~` to the shell.
fn as_word(path: &str) -> String {
    match path.strip_prefix("~/") {
        Some(below_home) => format!("~/{}", shell_quoted(below_home)),
        None => shell_quoted(path),
    }
}
