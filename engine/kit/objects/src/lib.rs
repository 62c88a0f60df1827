//! The kit's view of a cluster's objects: what they are, own and refer to, and how two versions of one differ.
//!
//! - `id`: the name of an object.
//! - `object`: an object of any kind.
//! - `objects`: the objects of a cluster, by name and by owner.
//! - `kinds`: the types of the built-in kinds.
//! - `gateway_api`: the types of the Gateway API.
//! - `optional`: reads their optional fields.
//! - `lenient`: parses an object without the values that do not fit its type.
//! - `pod`: a pod, its status and its containers.
//! - `workload`: what the kinds with a pod template share, such as their rollout.
//! - `references`: the ConfigMaps, Secrets and claims that a pod uses.
//! - `path`: [`FieldPath`], the place of a value in an object.
//! - `versions`: [`Versions`], which compares two versions of an object.
//!
//! Invariants: this crate knows Kubernetes, and nothing about labs. It sends no request. A student can write anything
//! to etcd, so no value is an error: a field that does not fit its type counts as missing, and the others stay visible.
//! Only a value that is not a JSON object, such as an encrypted one, has no typed fields.

pub mod gateway_api;
mod id;
pub mod kinds;
mod lenient;
mod object;
mod objects;
mod optional;
mod path;
mod pod;
mod references;
mod versions;
mod workload;

pub use id::Id;
pub use object::{Condition, Kind, Object, Typed};
pub use objects::{Objects, as_selector};
pub use optional::{OrEmpty, amount_in, date};
pub use path::FieldPath;
pub use pod::{ContainerRole, containers_in, last_exit_code, node_affinity, volume_type};
pub use references::{CLAIM, CONFIG_MAP, Reference, SECRET};
pub use versions::{Pairing, Versions};
pub use workload::{Rollout, Workload};
