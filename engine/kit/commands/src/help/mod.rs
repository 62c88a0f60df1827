//! Parses a command line of `labkit`, and builds its help: the texts of the arguments with examples, grouped commands and
//! translations.

mod errors;
mod examples;
pub(crate) mod guesses;
mod overview;
mod translation;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, ColorChoice, Command, FromArgMatches};
use labkit_screen::layout::{NO_BREAK, protect_commands};
use labkit_screen::{Exit, Screen};
use labkit_text::{Language, Text, text};

use crate::arguments::LabSelector;

pub use overview::is_command;

/// In a wider terminal, the help is still wrapped at this column.
const HELP_WIDTH_MAX: usize = 100;

/// Formats the examples of a command, for clap's `after_help`.
pub fn examples(lines: &[&str]) -> String {
    format!("Examples:\n  {}", lines.join("\n  "))
}

/// Parses a command line. Returns `Err` if help was printed or the command line is wrong.
pub fn parse<T: FromArgMatches>(
    screen: &Screen,
    arguments: &[OsString],
    command: impl Fn(&Screen) -> Command,
) -> Result<T, Exit> {
    let parse = |command: Command| T::from_arg_matches(&command.try_get_matches_from(arguments)?);
    // Only help and errors are wrapped, so a valid command line does not wait for that preparation.
    let parsed = parse(command(screen)).or_else(|_| parse(with_protected_commands(command(screen))));
    parsed.map_err(|error| match guesses::explain(screen, &command(screen), arguments, &error) {
        Some(failure) => {
            failure.report(screen);
            failure.exit
        }
        None => print_help_or_error(screen, &error, &examples::of_command_line(&command(screen), arguments)),
    })
}

/// Keeps clap from wrapping the examples, and the commands in the descriptions.
fn with_protected_commands(mut command: Command) -> Command {
    if let Some(text) = command.get_long_about().map(ToString::to_string) {
        command = command.long_about(protect_commands(&text));
    }
    if let Some(examples) = command.get_after_help().map(ToString::to_string) {
        command = command.after_help(examples.replace(' ', NO_BREAK));
    }
    let protect = |argument: Arg| match argument.get_help().map(ToString::to_string) {
        Some(text) => argument.help(protect_commands(&text)),
        None => argument,
    };
    command.mut_args(protect).mut_subcommands(with_protected_commands)
}

fn print_help_or_error(screen: &Screen, error: &clap::Error, examples: &[String]) -> Exit {
    let has_color = if error.use_stderr() { screen.color_errors } else { screen.color };
    let text = if has_color { error.render().ansi().to_string() } else { error.render().to_string() };
    let text = text.replace(NO_BREAK, " ");
    let text =
        errors::translate(error, screen).unwrap_or_else(|| translation::of_labels(&text, screen.language));
    if error.use_stderr() {
        screen.print_error(text.trim_end());
        if !examples.is_empty() && error.kind() != ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand {
            let heading = screen.localize(text!("Examples:"));
            screen.print_error(format!("\n{heading}\n  {}", examples.join("\n  ")));
        }
        return Exit::Usage;
    }
    screen.terminal.write_output(&text);
    Exit::Passed
}

/// Global options, read before clap parses the command line, because its values and errors depend on them.
#[derive(Debug, Default)]
pub struct EarlyOptions {
    pub language: Option<String>,
    pub course: Option<PathBuf>,
    pub json: bool,
    pub no_color: bool,
}

impl EarlyOptions {
    pub fn of(arguments: &[OsString]) -> EarlyOptions {
        let mut early = EarlyOptions::default();
        let mut words = arguments.iter().map(|word| word.to_string_lossy());
        while let Some(word) = words.next() {
            match word.as_ref() {
                "--" => break,
                "--json" => early.json = true,
                "--no-color" => early.no_color = true,
                "--lang" => early.language = words.next().map(|language| language.into_owned()),
                "--course" => early.course = words.next().map(|folder| folder.into_owned().into()),
                word => {
                    if let Some(language) = word.strip_prefix("--lang=") {
                        early.language = Some(language.to_owned());
                    } else if let Some(folder) = word.strip_prefix("--course=") {
                        early.course = Some(folder.into());
                    }
                }
            }
        }
        early
    }
}

/// Adds the help texts to the clap command of a program. `footer` is the last paragraph of its help.
pub fn command(screen: &Screen, mut command: Command, footer: &Text) -> Command {
    if screen.language != Language::En {
        command = translation::of_descriptions(command, screen.language);
    }
    command = command.mut_subcommands(|command| LabSelector::add_operand(command, screen.language));
    let help = screen.localize(text!("Print help (use --help for more detail than -h)"));
    let help = Arg::new("help").short('h').long("help").action(ArgAction::Help).global(true).help(help);
    let version = screen.localize(text!("Print version"));
    let version = Arg::new("version").short('V').long("version").action(ArgAction::Version).help(version);
    let mut command = command.disable_help_flag(true).disable_version_flag(true).arg(help).arg(version);
    let color = if screen.color || screen.color_errors { ColorChoice::Auto } else { ColorChoice::Never };
    command = command.color(color).max_term_width(HELP_WIDTH_MAX);
    let template = overview::template(screen, &command, footer);
    command.help_template(template)
}
