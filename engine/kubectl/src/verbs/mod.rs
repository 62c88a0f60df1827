//! The list of verbs, sorted by name.

use crate::command::Command;

mod apply;
mod auth;
mod autoscale;
mod certificate;
mod completion;
mod config;
mod create;
mod delete;
pub(crate) mod describe;
mod diff;
mod edit;
mod expose;
mod label;
mod patch;
mod raw;
mod replace;
mod scale;
mod set;
mod taint;
mod version;

pub(crate) const VERBS: &[&Command] = &[
    // One line for each verb.
    &label::ANNOTATE,
    &apply::COMMAND,
    &auth::COMMAND,
    &autoscale::COMMAND,
    &certificate::COMMAND,
    &completion::COMMAND,
    &config::COMMAND,
    &create::COMMAND,
    &delete::COMMAND,
    &describe::COMMAND,
    &diff::COMMAND,
    &edit::COMMAND,
    &expose::COMMAND,
    &label::LABEL,
    &patch::COMMAND,
    &replace::COMMAND,
    &scale::COMMAND,
    &set::COMMAND,
    &taint::COMMAND,
    &version::COMMAND,
];
