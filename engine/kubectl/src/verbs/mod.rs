//! The list of verbs, sorted by name.

use crate::command::Command;

mod apply;
mod auth;
mod autoscale;
mod certificate;
mod completion;
mod config;
mod cordon;
mod create;
mod delete;
pub(crate) mod describe;
mod diff;
mod drain;
mod edit;
mod expose;
mod label;
mod patch;
mod raw;
mod replace;
mod rollout;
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
    &cordon::COMMAND,
    &create::COMMAND,
    &delete::COMMAND,
    &describe::COMMAND,
    &diff::COMMAND,
    &drain::COMMAND,
    &edit::COMMAND,
    &expose::COMMAND,
    &label::LABEL,
    &patch::COMMAND,
    &replace::COMMAND,
    &rollout::COMMAND,
    &scale::COMMAND,
    &set::COMMAND,
    &taint::COMMAND,
    &cordon::UNCORDON,
    &version::COMMAND,
];
