//! The arguments that several commands share.

use std::fmt;

use clap::{Arg, ArgMatches, Args, Command, FromArgMatches};
use labkit_kinds::stored::StoredKind;
use labkit_text::{Language, Text, text};

// `help::EarlyOptions` reads these options.
#[derive(Debug, Clone, Default, Args)]
pub struct OutputOptions {
    /// Output language, such as en or ko [default: the language of this terminal's lab, or $LANG].
    #[arg(long, global = true, value_name = "LANGUAGE", value_parser = language)]
    pub lang: Option<Language>,
    /// Print the output as JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// Disable colored output (same as setting NO_COLOR=1).
    #[arg(long, global = true)]
    pub no_color: bool,
}

/// Parses a language tag for clap.
pub fn language(tag: &str) -> Result<Language, InvalidValue> {
    tag.parse().map_err(InvalidValue)
}

/// Carries a parser's message through clap, with its translations.
#[derive(Debug)]
pub struct InvalidValue(pub(crate) Text);

impl fmt::Display for InvalidValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0.en)
    }
}

impl std::error::Error for InvalidValue {}

/// Returns `web` for `pod/web` or `po/web`, if `Pod` is among the built-in `kinds`. Any other word stays as it is.
pub(crate) fn without_kind<'a>(word: &'a str, kinds: &[&str]) -> &'a str {
    let mut expected = StoredKind::built_in().iter().filter(|kind| kinds.contains(&kind.name.as_str()));
    match word.split_once('/') {
        Some((typed, name)) if expected.any(|kind| kind.is_named(typed)) => name,
        _ => word,
    }
}

/// Selects one of the running labs: with `--lab LAB`, or with `LAB` alone in a command that has no other operands.
#[derive(Debug, Clone)]
pub struct LabSelector {
    pub name: Option<String>,
}

#[derive(Args)]
struct LabFlag {
    /// The lab's name, number or folder [default: $LABKIT_LAB, or the only running lab].
    #[arg(long = "lab", value_name = "LAB")]
    name: Option<String>,
}

impl LabSelector {
    const OPERAND: &str = "selected_lab";

    /// Whether an argument is the flag or the operand of a selector.
    pub fn has_argument(argument: &Arg) -> bool {
        argument.get_id() == Self::OPERAND
            || (argument.get_id() == "name" && argument.get_long() == Some("lab"))
    }

    /// Adds the operand to a command that has the flag, unless it has operands or verbs of its own.
    pub(crate) fn add_operand(command: Command, language: Language) -> Command {
        let has_operands = command.has_subcommands() || command.get_positionals().next().is_some();
        if has_operands || !command.get_arguments().any(Self::has_argument) {
            return command;
        }
        let help = text!("Same as --lab").in_language(language);
        let mut operand = Arg::new(Self::OPERAND).value_name("LAB").help(help).conflicts_with("name");
        if command.get_arguments().any(|argument| argument.get_id() == "all") {
            operand = operand.conflicts_with("all");
        }
        command.arg(operand)
    }
}

impl Args for LabSelector {
    fn augment_args(command: Command) -> Command {
        LabFlag::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        LabFlag::augment_args_for_update(command)
    }
}

impl FromArgMatches for LabSelector {
    fn from_arg_matches(matches: &ArgMatches) -> Result<LabSelector, clap::Error> {
        let operand = matches.try_get_one::<String>(Self::OPERAND).ok().flatten().cloned();
        Ok(LabSelector { name: LabFlag::from_arg_matches(matches)?.name.or(operand) })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.name = Self::from_arg_matches(matches)?.name.or(self.name.take());
        Ok(())
    }
}
