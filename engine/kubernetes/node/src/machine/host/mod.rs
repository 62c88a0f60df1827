//! The machine itself, outside of its containers: what an administrator sees who logs in to a node.
//!
//! - `files`: the machine's files. `layouts`: which of them are complete.
//! - `journal`: the logs of its kubelet and its container runtime.
//! - `kubelet_unit`: the service that starts the kubelet. `kubelet_state`: what systemd knows about it.
//!   `unit_files`: the command in its files.
//!   `kubelet_flags`, `kubelet_config`: the kubelet's command line and its configuration file.
//! - `packages`: the packages of Kubernetes, and their repository. `preparation`: kernel parameters, modules and swap.
//! - `session`: commands on the machine, with the shell of the containers. `programs`: the programs that only machines
//!   have, one module each.
//! - `workstation`: the student's simulated computer, which has the same shell.

mod files;
mod journal;
mod kubelet_config;
mod kubelet_flags;
mod kubelet_state;
mod kubelet_unit;
pub(crate) mod layouts;
mod packages;
mod preparation;
mod programs;
pub(crate) mod session;
mod unit_files;
pub(crate) mod workstation;

pub(super) use journal::Journal;
pub(super) use kubelet_state::KubeletUnit;
