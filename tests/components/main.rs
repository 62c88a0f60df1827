//! Tests of each component of Kubernetes through its public interface, with only the components below it.
//!
//! They share one binary, so that the code for each kind is compiled once. In the packages of etcd and the API server,
//! they would also be optimised, which takes far longer than running them.

mod apiserver;
mod control_plane;
mod controllers;
mod etcd;
mod node;
mod scheduler;
