//! The help texts, which are generated from the table of commands.

use labkit_flags::Kind;

use super::{Command, Flag, PROGRAM, shared};
use crate::context::Kubectl;
use crate::error::{Error, Result, distinct};
use crate::output::Columns;

/// Handles `--help`, and a command that only groups its subcommands.
pub(crate) async fn show(kubectl: &Kubectl) -> Result {
    let (command, path) = (kubectl.flags.command, kubectl.path.as_str());
    if path == PROGRAM && !kubectl.operands.is_empty() {
        kubectl
            .print(
                section("Every command has these flags", &flag_lines(shared::GLOBAL.iter()))[1..].to_owned(),
            )
            .await;
    } else if path == PROGRAM || kubectl.flags.bool("help") {
        kubectl.print(text(command, path)).await;
    } else if kubectl.operands.is_empty() {
        return Err(Error::Exit { text: text(command, path), code: 1 });
    } else {
        return Err(kubectl.usage_error(format!("unknown command {:?}", kubectl.operands.join(" "))));
    }
    Ok(())
}

/// Returns the help of a command.
fn text(command: &Command, path: &str) -> String {
    let mut usage = Vec::new();
    usage.extend(command.run.map(|_| format!("{path} {}", command.usage).trim_end().to_owned() + " [flags]"));
    usage.extend(command.subcommands.first().map(|_| format!("{path} COMMAND")));
    let subcommands =
        command.subcommands.iter().map(|command| format!("{}\t{}", command.name, command.summary));
    let refused_flags =
        command.own_flags().filter(|flag| flag.definition.kind == Kind::Refused).map(Flag::name);
    let refused_flags = refused_flags.chain(command.refused.iter().copied()).map(|name| format!("--{name}"));
    let refused: Vec<String> =
        command.refused_subcommands.iter().map(|name| (*name).to_owned()).chain(refused_flags).collect();
    let own_flags = distinct(command.own_flags().map(Flag::name)).into_iter();
    [
        format!("{}.\n", command.summary),
        section("Usage", &usage),
        section("Aliases", &[command.aliases.join(", ")]),
        section("Examples", &command.examples.lines().map(|line| line.trim().to_owned()).collect::<Vec<_>>()),
        section("Commands", &subcommands.collect::<Vec<_>>()),
        section("Flags", &flag_lines(own_flags.filter_map(|name| command.flag(name)))),
        section("Only in the real kubectl", &[refused.join(", ")]),
        "\nRun \"kubectl options\" to list the flags that every command has.\n".to_owned(),
    ]
    .concat()
}

fn section(heading: &str, lines: &[String]) -> String {
    if lines.iter().all(String::is_empty) {
        return String::new();
    }
    Columns::new(0, 3).align(&format!("\n{heading}:\n  {}\n", lines.join("\n  ")))
}

fn flag_lines(flags: impl Iterator<Item = &'static Flag>) -> Vec<String> {
    let mut flags: Vec<&Flag> = flags.filter(|flag| !flag.help.is_empty()).collect();
    flags.sort_by_key(|flag| flag.name());
    let line = |flag: &Flag| {
        let letter = flag.definition.letter.map_or("    ".to_owned(), |letter| format!("-{letter}, "));
        let value = match flag.definition.kind {
            Kind::Bool => "",
            Kind::Int | Kind::Int32 => "=NUMBER",
            Kind::Duration => "=DURATION",
            _ => "=VALUE",
        };
        let default =
            if flag.default.is_empty() { String::new() } else { format!(" Default: {}.", flag.default) };
        format!("{letter}--{}{value}\t{}{default}", flag.name(), flag.help)
    };
    flags.into_iter().map(line).collect()
}
