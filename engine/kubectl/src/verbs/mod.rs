//! The list of verbs, sorted by name.

use crate::command::Command;

mod auth;
mod autoscale;
mod certificate;
mod completion;
mod config;
mod create;
pub(crate) mod describe;
mod expose;
mod label;
mod scale;
mod set;
mod taint;
mod version;

pub(crate) const VERBS: &[&Command] = &[
    // One line for each verb.
    &label::ANNOTATE,
    &auth::COMMAND,
    &autoscale::COMMAND,
    &certificate::COMMAND,
    &completion::COMMAND,
    &config::COMMAND,
    &create::COMMAND,
    &expose::COMMAND,
    &label::LABEL,
    &scale::COMMAND,
    &set::COMMAND,
    &taint::COMMAND,
    &describe::COMMAND,
    &version::COMMAND,
];
