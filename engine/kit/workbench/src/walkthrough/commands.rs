//! The commands of a page that a reader can click, with their lines.

use labkit_cluster::shell::is_unfinished;
use labkit_course::page::{Block, Kind};

use crate::paste::script;

/// The comment before a code block whose commands are meant to fail.
pub const MAY_FAIL: &str = "<!-- labkit: fails -->";

/// The words with which a line continues a compound command.
const CONTINUING_WORDS: [&str; 7] = ["do", "done", "then", "elif", "else", "fi", "esac"];

pub(super) struct Command {
    pub text: String,
    /// The line of the page, from 1.
    pub line: usize,
    pub may_fail: bool,
}

pub(super) fn commands_of(page: &str, blocks: &[Block<'_>]) -> Vec<Command> {
    let mut commands = Vec::new();
    let mut may_fail = false;
    for block in blocks.iter().filter(|block| block.kind != Kind::Blank) {
        let mut offset = 0;
        for text in script(block).iter().flat_map(|script| split_commands(script)) {
            offset += block.source[offset..].find(text.lines().next().unwrap_or_default()).unwrap_or(0);
            let line =
                page[..block.start].matches('\n').count() + block.source[..offset].matches('\n').count() + 1;
            if !text.starts_with('#') {
                commands.push(Command { text, line, may_fail });
            }
        }
        may_fail = block.source.trim() == MAY_FAIL;
    }
    commands
}

/// Splits a script into the commands that a reader can click, as `splitCommands` in `book/theme/lab/commands.js` does.
fn split_commands(script: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    let mut delimiter = None;
    for line in script.lines() {
        match commands.last_mut() {
            Some(command) if delimiter.is_some() || continues(command, line) => command.extend(["\n", line]),
            _ if line.trim().is_empty() => {}
            _ => commands.push(line.to_owned()),
        }
        if delimiter.is_none() {
            delimiter = delimiter_of_here_document(line);
        } else if delimiter == Some(line.trim()) {
            delimiter = None;
        }
    }
    commands
}

/// Whether a line belongs to the command before it.
fn continues(command: &str, line: &str) -> bool {
    let first_word = line.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    ["\\", "|", "&&"].iter().any(|end| command.trim_end().ends_with(end))
        || is_unfinished(&format!("{command}\n"))
        || line.starts_with([' ', '\t', '}', ')', '\'', '"'])
        || CONTINUING_WORDS.contains(&first_word)
}

fn delimiter_of_here_document(line: &str) -> Option<&str> {
    let (_, rest) = line.split_once("<<")?;
    let rest = rest.trim_start_matches(['-', ' ', '\'', '"']);
    let word = rest.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next()?;
    if word.is_empty() { None } else { Some(word) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_can_have_several_lines() {
        let commands =
            ["cat <<'END'\na: 1\n\nEND", "echo '\n  b\n' |\nwc", "for n in 1\ndo :\ndone", "cat <<< x", "ls"];
        assert_eq!(split_commands(&commands.join("\n")), commands);
    }
}
