//! Translates clap's error messages into Korean.

use std::error::Error as _;
use std::fmt::Write as _;

use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::screen::{Screen, Style};

/// Returns the message for a wrong command line, or `None` for something that is not an error, such as `--help`.
pub(super) fn report(error: &clap::Error, screen: &Screen) -> Option<String> {
    let what = describe(error)?;
    let mut out = format!("{} {what}\n", screen.paint_error(Style::Red, "오류:"));
    for kind in [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue] {
        if let Some(near) = quoted_values(error, kind) {
            let _ = writeln!(out, "\n  {} {near}인가요?", screen.paint_error(Style::Cyan, "도움:"));
        }
    }
    if let Some(ContextValue::StyledStr(usage)) = error.get(ContextKind::Usage) {
        let usage = usage.to_string();
        let _ = write!(out, "\n사용법: {}\n", usage.strip_prefix("Usage:").unwrap_or(&usage).trim());
    }
    out.push_str("\n자세한 내용은 '--help'에 있습니다.\n");
    Some(out)
}

fn describe(error: &clap::Error) -> Option<String> {
    let of = |kind| quoted_values(error, kind).unwrap_or_default();
    let argument = of(ContextKind::InvalidArg);
    let value = of(ContextKind::InvalidValue);
    Some(match error.kind() {
        ErrorKind::InvalidValue if value == "''" => {
            format!("{argument}에 값이 필요합니다{}", allowed_values(error, ContextKind::ValidValue))
        }
        ErrorKind::InvalidValue => {
            let known = allowed_values(error, ContextKind::ValidValue);
            format!("{argument}에 쓸 수 없는 값 {value}{known}")
        }
        ErrorKind::ValueValidation => {
            let why = error.source().map_or_else(String::new, |source| format!(": {source}"));
            format!("{argument}에 쓸 수 없는 값 {value}{why}")
        }
        ErrorKind::UnknownArgument => format!("모르는 인자 {argument}"),
        ErrorKind::InvalidSubcommand => format!("모르는 명령 {}", of(ContextKind::InvalidSubcommand)),
        ErrorKind::NoEquals => format!("{argument}의 값은 =로 붙여 씁니다"),
        ErrorKind::TooManyValues => format!("{argument}에 값이 너무 많습니다: {value}"),
        ErrorKind::TooFewValues | ErrorKind::WrongNumberOfValues => {
            format!("{argument}에 준 값의 개수가 맞지 않습니다")
        }
        ErrorKind::ArgumentConflict => match of(ContextKind::PriorArg) {
            prior if prior == argument => format!("{argument}은(는) 한 번만 쓸 수 있습니다"),
            prior => format!("{argument}은(는) {prior}과(와) 함께 쓸 수 없습니다"),
        },
        ErrorKind::MissingRequiredArgument => {
            format!("필요한 인자가 없습니다: {argument}")
        }
        ErrorKind::MissingSubcommand => {
            let known = allowed_values(error, ContextKind::ValidSubcommand);
            format!("{} 다음에 명령이 필요합니다{known}", of(ContextKind::InvalidSubcommand))
        }
        ErrorKind::InvalidUtf8 => "인자가 UTF-8이 아닙니다".to_owned(),
        _ => return None,
    })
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

/// Lists the allowed values on a separate line.
fn allowed_values(error: &clap::Error, kind: ContextKind) -> String {
    match error.get(kind) {
        Some(ContextValue::Strings(known)) if !known.is_empty() => {
            format!("\n  [쓸 수 있는 것: {}]", known.join(", "))
        }
        _ => String::new(),
    }
}
