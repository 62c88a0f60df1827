//! The reference of labkit's commands, from the definitions that clap parses and prints as help.

use clap::{Arg, Command};
use serde::Serialize;

use crate::plain;

/// A command for the template.
#[derive(Debug, Serialize)]
pub struct CommandPage {
    /// The words that call it: `labkit book build`.
    name: String,
    anchor: String,
    /// 0 for labkit itself, 1 for `labkit book`, and so on.
    depth: usize,
    summary: String,
    /// In Markdown.
    description: String,
    usage: String,
    arguments: Vec<Argument>,
    examples: Vec<String>,
}

#[derive(Debug, Serialize)]
struct Argument {
    /// `[LAB]`, or `-c, --command <LINE>`.
    name: String,
    description: String,
    values: Vec<String>,
    defaults: Vec<String>,
}

/// Lists a program and its commands alphabetically. Each is followed by its subcommands.
pub fn pages(mut program: Command) -> Vec<CommandPage> {
    program.build();
    with_subcommands(&program, &[])
}

/// Returns the page of a command, followed by those of its visible subcommands.
fn with_subcommands(command: &Command, parents: &[&Command]) -> Vec<CommandPage> {
    let path = [parents, &[command]].concat();
    let words: Vec<&str> = path.iter().map(|command| command.get_name()).collect();
    // A global option is listed only where it is declared.
    let is_inherited = |argument: &Arg| {
        let mut above = parents.iter().flat_map(|parent| parent.get_arguments());
        above.any(|other| other.is_global_set() && other.get_id() == argument.get_id())
    };
    let arguments =
        command.get_arguments().filter(|argument| !argument.is_hide_set() && !is_inherited(argument));
    let usage = command.clone().render_usage().to_string();
    // The examples are indented below their heading.
    let after_help = text(command.get_after_help());
    let examples = after_help.lines().filter_map(|line| line.strip_prefix("  "));
    let page = CommandPage {
        name: words.join(" "),
        anchor: words.join("-"),
        depth: parents.len(),
        summary: text(command.get_about()),
        description: plain::to_markdown(&text(command.get_long_about().or(command.get_about()))),
        usage: usage.trim_start_matches("Usage:").lines().map(str::trim).collect::<Vec<_>>().join("\n"),
        arguments: arguments.map(argument).collect(),
        examples: examples.map(str::to_owned).collect(),
    };
    let mut subcommands: Vec<_> = command
        .get_subcommands()
        .filter(|subcommand| !subcommand.is_hide_set() && subcommand.get_name() != "help")
        .collect();
    subcommands.sort_by_key(|subcommand| subcommand.get_name());
    let mut pages = vec![page];
    for subcommand in subcommands {
        pages.extend(with_subcommands(subcommand, &path));
    }
    pages
}

fn argument(argument: &Arg) -> Argument {
    let short = argument.get_long().and(argument.get_short()).map(|short| format!("-{short}, "));
    let values = argument
        .get_possible_values()
        .into_iter()
        .filter(|value| !value.is_hide_set() && !argument.is_hide_possible_values_set());
    // A switch has the default `false`.
    let shows_defaults = argument.get_action().takes_values() && !argument.is_hide_default_value_set();
    let defaults = if shows_defaults { argument.get_default_values() } else { &[] };
    Argument {
        name: format!("{}{argument}", short.unwrap_or_default()),
        description: text(argument.get_help()),
        values: values.map(|value| value.get_name().to_owned()).collect(),
        defaults: defaults.iter().map(|value| value.to_string_lossy().into_owned()).collect(),
    }
}

fn text(styled: Option<&clap::builder::StyledStr>) -> String {
    styled.map(ToString::to_string).unwrap_or_default()
}
