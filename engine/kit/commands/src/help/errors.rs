//! Writes clap's errors as messages of the catalogue, because clap has only English.

use std::error::Error;
use std::num::{IntErrorKind, ParseFloatError, ParseIntError};

use clap::error::{ContextKind, ContextValue, ErrorKind};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use crate::arguments::InvalidValue;

/// Returns the translated message for a wrong command line. Without a translation, clap's own message is better.
pub(super) fn translate(error: &clap::Error, screen: &Screen) -> Option<String> {
    let what = describe(error).filter(|what| what.for_language(screen.language) != what.en)?;
    let mut paragraphs =
        vec![text!("{label} {what}", label = screen.paint_error(Style::Red, text!("error:")))];
    for kind in [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue] {
        let label = screen.paint_error(Style::Cyan, text!("tip:"));
        paragraphs.extend(quoted_values(error, kind).map(|near| text!("  {label} did you mean {near}?")));
    }
    if let Some(ContextValue::StyledStr(usage)) = error.get(ContextKind::Usage) {
        paragraphs.push(super::translation::of_labels(&usage.to_string(), screen.language).into());
    }
    paragraphs.push(text!("For more information, try '--help'."));
    Some(screen.localize(Text::joined(&paragraphs, "\n\n")))
}

fn describe(error: &clap::Error) -> Option<Text> {
    let quoted = |kind| quoted_values(error, kind).unwrap_or_default();
    let argument = quoted(ContextKind::InvalidArg);
    let value = quoted(ContextKind::InvalidValue);
    let command = quoted(ContextKind::InvalidSubcommand);
    let what = match error.kind() {
        ErrorKind::InvalidValue if value == "''" => text!("{argument} needs a value"),
        ErrorKind::InvalidValue | ErrorKind::ValueValidation => {
            let why = error.source().map(|source| text!(": {why}", why = reason(source))).unwrap_or_default();
            text!("invalid value {value} for {argument}{why}")
        }
        ErrorKind::UnknownArgument => text!("unexpected argument {argument}"),
        ErrorKind::InvalidSubcommand => text!("unrecognized subcommand {command}"),
        ErrorKind::NoEquals => text!("{argument} needs = before its value"),
        ErrorKind::TooManyValues => text!("too many values for {argument}: {value}"),
        ErrorKind::TooFewValues | ErrorKind::WrongNumberOfValues => {
            text!("wrong number of values for {argument}")
        }
        ErrorKind::ArgumentConflict => match quoted(ContextKind::PriorArg) {
            prior if prior == argument => text!("{argument} can be used only once"),
            prior => text!("{argument} cannot be used with {prior}"),
        },
        ErrorKind::MissingRequiredArgument => text!("required arguments are missing: {argument}"),
        ErrorKind::MissingSubcommand => text!("{command} needs a subcommand"),
        ErrorKind::InvalidUtf8 => text!("an argument is not UTF-8"),
        _ => return None,
    };
    Some(match error.get(ContextKind::ValidValue).or_else(|| error.get(ContextKind::ValidSubcommand)) {
        Some(ContextValue::Strings(known)) if !known.is_empty() => {
            text!("{what}\n  {label} {known}]", label = text!("[possible values:"), known = known.join(", "))
        }
        _ => what,
    })
}

/// Says why a parser has rejected a value.
fn reason(error: &(dyn Error + 'static)) -> Text {
    if let Some(InvalidValue(reason)) = error.downcast_ref::<InvalidValue>() {
        return reason.clone();
    }
    match error.downcast_ref::<ParseIntError>().map(ParseIntError::kind) {
        Some(IntErrorKind::PosOverflow) => return text!("the number is too large"),
        Some(_) => return text!("use only digits"),
        None if error.is::<ParseFloatError>() => return text!("use a number such as 0.3"),
        None => {}
    }
    // clap's error for a range has no type of its own: `9 is not in 1..=3`.
    let english = error.to_string();
    match english.split_once(" is not in ").and_then(|(_, range)| range.split_once("..")) {
        Some((min, max)) => text!("use a number from {min} to {max}", max = max.trim_start_matches('=')),
        None => Text::plain(english.as_str()),
    }
}

/// Returns the values of a context in quotation marks.
fn quoted_values(error: &clap::Error, kind: ContextKind) -> Option<String> {
    match error.get(kind)? {
        ContextValue::String(text) => Some(format!("'{text}'")),
        ContextValue::Strings(texts) => {
            Some(texts.iter().map(|text| format!("'{text}'")).collect::<Vec<_>>().join(", "))
        }
        _ => None,
    }
}
