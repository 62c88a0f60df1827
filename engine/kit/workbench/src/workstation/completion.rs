//! Completes the arguments of `labkit` in a terminal of the workstation.

use clap::{Arg, Command};
use labkit_commands::answer;
use labkit_live::LiveLab;

/// The kind of word that is being typed.
#[derive(Debug, PartialEq, Eq)]
enum Expected {
    Flag,
    /// The id of a question, or the answer to it.
    Answer,
    Node,
    Program,
    /// The effect in `labkit fault api EFFECT TARGET`.
    ApiEffect,
    FaultTarget,
    /// Only a subcommand can be offered.
    Subcommand,
}

impl Expected {
    /// Classifies the word `partial`. It follows the words `before`, which select the subcommand `command`.
    fn of(command: &str, before: &[String], partial: &str) -> Expected {
        if partial.starts_with('-') {
            return Expected::Flag;
        }
        match (command, before) {
            ("answer", _) => Expected::Answer,
            ("node", [_]) => Expected::Node,
            ("logs" | "skeleton", [_]) => Expected::Program,
            ("api", [_, _]) => Expected::ApiEffect,
            ("api", [group, _api, _effect]) if group == "fault" => Expected::FaultTarget,
            (_, [group, _verb]) if group == "fault" => Expected::FaultTarget,
            _ => Expected::Subcommand,
        }
    }
}

/// Returns the candidates for the last of `arguments`, which is incomplete. `root` describes the program.
pub(super) fn candidates(lab: &LiveLab, root: &Command, arguments: &[String]) -> Vec<String> {
    let Some((partial, before)) = arguments.split_last() else { return subcommand_names(root) };
    let command = before.iter().fold(root, |command, word| command.find_subcommand(word).unwrap_or(command));
    let cluster = lab.session().cluster();

    let mut words = subcommand_names(command);
    match Expected::of(command.get_name(), before, partial) {
        Expected::Flag => {
            let flags = command.get_arguments().filter_map(Arg::get_long);
            words.extend(flags.map(|flag| format!("--{flag}")));
        }
        Expected::Answer => words.extend(answer::completions(&lab.question_outlines(), &arguments[1..])),
        Expected::Node => words.extend(cluster.node_names().into_iter().map(str::to_owned)),
        Expected::Program => {
            // A program can be both declared and loaded.
            words.extend(cluster.spec().programs.keys().cloned());
            words.extend(cluster.programs().names());
            words.sort();
            words.dedup();
        }
        Expected::ApiEffect => {
            let effects = command.get_positionals().flat_map(Arg::get_possible_values);
            words.extend(effects.map(|effect| effect.get_name().to_owned()));
        }
        Expected::FaultTarget => words.extend(cluster.targets().iter().map(ToString::to_string)),
        Expected::Subcommand => {}
    }
    words
}

fn subcommand_names(command: &Command) -> Vec<String> {
    let visible = command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set());
    visible.map(|subcommand| subcommand.get_name().to_owned()).collect()
}
