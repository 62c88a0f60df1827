//! The arguments that several commands share.

use std::fmt;

use clap::Args;
use labkit_lab::{Language, Text};

// `help::EarlyOptions` reads these options.
#[derive(Debug, Clone, Args)]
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

/// Selects one of the running labs.
#[derive(Debug, Clone, Args)]
pub struct LabSelector {
    /// The lab to use when several are running [default: $LABKIT_LAB, or the only running lab].
    #[arg(long = "lab", value_name = "NAME")]
    pub name: Option<String>,
}
