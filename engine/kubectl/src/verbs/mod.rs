//! The list of verbs, sorted by name.

use crate::command::Command;

mod auth;
mod certificate;
mod completion;
mod config;
mod version;

pub(crate) const VERBS: &[&Command] = &[
    // One line for each verb.
    &auth::COMMAND,
    &certificate::COMMAND,
    &completion::COMMAND,
    &config::COMMAND,
    &version::COMMAND,
];
