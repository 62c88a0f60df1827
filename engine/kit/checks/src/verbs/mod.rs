//! The kinds of checks that contain no other check, one in each file or folder. `outcomes` are those that most labs need.
//! `during`, `ingress_routes`, `pod_or_node`, `selection` and `text_match` are parts of them.

pub(crate) mod answer;
pub(crate) mod applied;
pub(crate) mod can;
pub(crate) mod cel;
pub(crate) mod changed;
pub(crate) mod condition;
pub(crate) mod during;
pub(crate) mod etcd;
pub(crate) mod event;
pub(crate) mod exec;
pub(crate) mod ingress_routes;
pub(crate) mod load;
pub(crate) mod logs;
pub(crate) mod outcomes;
mod pod_or_node;
pub(crate) mod reach;
pub(crate) mod requests;
mod script;
pub(crate) mod selection;
mod text_match;
pub(crate) mod trace;
pub(crate) mod unchanged;
pub(crate) mod wrote;
