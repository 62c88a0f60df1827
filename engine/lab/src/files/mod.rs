//! The files of a course: their types, their JSON schemas, and the loader, which reads them from a `source` and
//! reports every problem in every file at once.

pub(crate) mod course;
pub mod drills;
pub(crate) mod exam;
pub mod fold;
pub mod kubeadm;
pub(crate) mod lab;
pub mod links;
pub(crate) mod load;
pub(crate) mod mode;
pub mod policy;
pub mod quoted;
pub mod schema;
pub mod solution;
pub(crate) mod source;
pub(crate) mod submission;
pub(crate) mod variants;
