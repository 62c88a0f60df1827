//! The files of a course: their types, their JSON schemas, and the loader, which reads them from a `source` and
//! reports every problem in every file at once.

pub(crate) mod course;
pub mod drills;
pub(crate) mod exam;
pub mod kubeadm;
pub mod lab;
pub mod load;
pub(crate) mod mode;
pub mod page;
pub mod policy;
pub mod schema;
pub mod source;
pub mod submission;
pub mod translations;
pub mod variants;
