//! Translates the help that clap derives from doc comments.

use clap::Command;
use clap::builder::StyledStr;
use labkit_text::{Language, Text, text};

/// Translates the descriptions of a command, its arguments and its subcommands.
pub(super) fn of_descriptions(mut command: Command, language: Language) -> Command {
    let translate = |text: Option<&StyledStr>| text.map(|text| of_doc_comment(&text.to_string(), language));
    if let Some(about) = translate(command.get_about()) {
        command = command.about(about);
    }
    if let Some(about) = translate(command.get_long_about()) {
        command = command.long_about(about);
    }
    let command = command.mut_args(|argument| match translate(argument.get_help()) {
        Some(help) => argument.help(help),
        None => argument,
    });
    command.mut_subcommands(|command| of_descriptions(command, language))
}

/// Translates a doc comment.
///
/// The first paragraph is one message, and the rest is another. clap removes the full stop from a single paragraph.
fn of_doc_comment(text: &str, language: Language) -> String {
    let translate = |text: &str| Text::translated(text).in_language(language);
    match text.split_once("\n\n") {
        Some((summary, details)) => format!("{}\n\n{}", translate(summary), translate(details)),
        None => translate(&format!("{text}.")).trim_end_matches('.').to_owned(),
    }
}

/// Translates the headings and labels of a rendered help, most of which clap has no setting for.
pub(super) fn of_labels(help: &str, language: Language) -> String {
    let labels = [
        text!("Usage:"),
        text!("Commands:"),
        text!("Verbs:"),
        text!("Arguments:"),
        text!("Options:"),
        text!("Global options:"),
        text!("Examples:"),
        text!("(in another terminal)"),
        text!("[default:"),
        text!("[possible values:"),
        text!("Print this message or the help of the given subcommand(s)"),
    ];
    labels.iter().fold(help.to_owned(), |help, label| help.replace(&label.en, label.for_language(language)))
}
