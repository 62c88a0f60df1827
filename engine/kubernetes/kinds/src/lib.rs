//! The kinds of the Kubernetes API: their names, defaults, validation and table columns.
//!
//! - [`kind`]: the contract, [`Kind`](kind::Kind) and [`Strategy`](kind::Strategy).
//! - [`groups`]: the built-in kinds, in a folder for each API group. [`custom`]: kinds of CustomResourceDefinitions.
//! - [`validation`], [`pod_spec`], [`devices`], [`flow_control`]: defaults and validation that kinds share.
//! - [`schemas`]: the OpenAPI schemas of the built-in kinds.
//! - [`stored`]: the names and the keys in etcd by which tools find the objects of a kind.
//! - [`table`]: rows and cells for `kubectl get`. [`conditions`]: the conditions in the status of an object.
//!
//! Invariant: this crate does no I/O and reads no clock. A check that needs other objects, the user or the time belongs
//! to the API server.

pub mod conditions;
pub mod custom;
mod devices;
pub mod flow_control;
pub mod groups;
pub mod kind;
pub mod pod_spec;
pub mod schemas;
pub mod stored;
pub mod table;
pub mod validation;
