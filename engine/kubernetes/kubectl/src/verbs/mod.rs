//! The list of verbs, sorted by name.

use crate::command::{Command, PROGRAM};

mod api_resources;
mod api_versions;
mod apply;
mod attach;
mod auth;
mod autoscale;
mod certificate;
mod cluster_info;
mod completion;
mod config;
mod cordon;
mod cp;
mod create;
mod debug;
mod delete;
mod describe;
mod diff;
mod drain;
mod edit;
mod events;
mod exec;
mod explain;
mod expose;
mod get;
mod kustomize;
mod label;
mod logs;
mod patch;
mod port_forward;
mod proxy;
mod raw;
mod replace;
mod rollout;
mod run;
mod scale;
mod set;
mod taint;
mod top;
mod version;
mod wait;

pub(crate) static ROOT: Command = Command {
    name: PROGRAM,
    summary: "labkit's built-in kubectl controls a Kubernetes cluster",
    subcommands: VERBS,
    refused_subcommands: &["alpha", "kuberc", "plugin"],
    ..Command::DEFAULT
};

const VERBS: &[&Command] = &[
    &label::ANNOTATE,
    &api_resources::COMMAND,
    &api_versions::COMMAND,
    &apply::COMMAND,
    &attach::COMMAND,
    &auth::COMMAND,
    &autoscale::COMMAND,
    &certificate::COMMAND,
    &cluster_info::COMMAND,
    &completion::COMMAND,
    &config::COMMAND,
    &cordon::COMMAND,
    &cp::COMMAND,
    &create::COMMAND,
    &debug::COMMAND,
    &delete::COMMAND,
    &describe::COMMAND,
    &diff::COMMAND,
    &drain::COMMAND,
    &edit::COMMAND,
    &events::COMMAND,
    &exec::COMMAND,
    &explain::COMMAND,
    &expose::COMMAND,
    &get::COMMAND,
    &kustomize::COMMAND,
    &label::LABEL,
    &logs::COMMAND,
    &patch::COMMAND,
    &port_forward::COMMAND,
    &proxy::COMMAND,
    &replace::COMMAND,
    &rollout::COMMAND,
    &run::COMMAND,
    &scale::COMMAND,
    &set::COMMAND,
    &taint::COMMAND,
    &top::COMMAND,
    &cordon::UNCORDON,
    &version::COMMAND,
    &wait::COMMAND,
];
