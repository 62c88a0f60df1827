//! The objects of a cluster as typed values.

pub mod gateway_api;
mod id;
pub mod kinds;
mod object;
mod objects;
mod optional;
mod workload;

pub use id::Id;
pub use object::{Condition, Kind, Object, Typed};
pub use objects::{Objects, as_selector};
pub use optional::{OrEmpty, amount_in, date};
pub use workload::Workload;
