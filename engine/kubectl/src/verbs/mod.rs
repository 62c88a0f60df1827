//! The list of verbs, sorted by name.

use crate::command::Command;

mod api_resources;
mod api_versions;
mod apply;
mod auth;
mod autoscale;
mod certificate;
mod cluster_info;
mod completion;
mod config;
mod cordon;
mod create;
mod delete;
pub(crate) mod describe;
mod diff;
mod drain;
mod edit;
mod events;
mod explain;
mod expose;
mod get;
mod label;
mod patch;
mod raw;
mod replace;
mod rollout;
mod scale;
mod set;
mod taint;
mod top;
mod version;
mod wait;

pub(crate) const VERBS: &[&Command] = &[
    // One line for each verb.
    &label::ANNOTATE,
    &api_resources::COMMAND,
    &api_versions::COMMAND,
    &apply::COMMAND,
    &auth::COMMAND,
    &autoscale::COMMAND,
    &certificate::COMMAND,
    &cluster_info::COMMAND,
    &completion::COMMAND,
    &config::COMMAND,
    &cordon::COMMAND,
    &create::COMMAND,
    &delete::COMMAND,
    &describe::COMMAND,
    &diff::COMMAND,
    &drain::COMMAND,
    &edit::COMMAND,
    &events::COMMAND,
    &explain::COMMAND,
    &expose::COMMAND,
    &get::COMMAND,
    &label::LABEL,
    &patch::COMMAND,
    &replace::COMMAND,
    &rollout::COMMAND,
    &scale::COMMAND,
    &set::COMMAND,
    &taint::COMMAND,
    &top::COMMAND,
    &cordon::UNCORDON,
    &version::COMMAND,
    &wait::COMMAND,
];
