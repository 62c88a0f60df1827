//! Help and completion, which are generated from the table of commands.

use labkit_flags::Flag;
use labkit_kubectl::formats::table;

use super::{Command, find_command, flags};

pub(super) fn usage(command: &Command, path: &str) -> String {
    let operands = if command.run.is_some() { command.usage } else { "COMMAND" };
    format!("{} [flags]", format!("{path} {operands}").trim_end())
}

pub(super) fn text(command: &Command, path: &str) -> String {
    let subcommands =
        command.subcommands.iter().map(|command| format!("{}\t{}", command.name, command.summary));
    [
        format!("{}.\n", command.summary),
        section("Usage", vec![usage(command, path)]),
        section("Aliases", vec![command.aliases.join(", ")]),
        section("Commands", subcommands.collect()),
        section("Only in the real Helm", vec![command.missing.join(", ")]),
        section("Flags", flag_lines(command.own_flags())),
        section("Global flags", flag_lines(flags::GLOBAL.iter().copied())),
    ]
    .concat()
}

fn section(heading: &str, lines: Vec<String>) -> String {
    if lines.iter().all(String::is_empty) {
        return String::new();
    }
    table(&format!("\n{heading}:\n  {}\n", lines.join("\n  ")))
}

fn flag_lines(flags: impl Iterator<Item = Flag>) -> Vec<String> {
    let mut flags: Vec<Flag> = flags.collect();
    flags.sort_by_key(|flag| flag.name);
    let line = |flag: Flag| {
        let letter = flag.letter.map_or("    ".to_owned(), |letter| format!("-{letter}, "));
        format!("{letter}--{}{}", flag.name, if flag.bare.is_some() { "" } else { " VALUE" })
    };
    flags.into_iter().map(line).collect()
}

pub(crate) fn complete(words: &[String]) -> Vec<String> {
    let Some((last, earlier)) = words.split_last() else { return Vec::new() };
    let Ok((command, ..)) = find_command(earlier.to_vec()) else { return Vec::new() };
    let mut candidates: Vec<String> = if last.starts_with('-') {
        command
            .own_flags()
            .chain(flags::GLOBAL.iter().copied())
            .map(|flag| format!("--{}", flag.name))
            .collect()
    } else {
        command.subcommands.iter().map(|command| command.name.to_owned()).collect()
    };
    candidates.retain(|candidate| candidate.starts_with(last));
    candidates
}
