//! The files of a course: their types, their JSON schemas, and the loader, which reads them from a `source` and
//! reports every problem in every file at once.

pub(crate) mod course;
pub mod drills;
pub(crate) mod exam;
pub(crate) mod exam_attempt;
pub mod kubeadm;
pub(crate) mod lab;
pub(crate) mod load;
pub(crate) mod mode;
pub mod page;
pub mod policy;
pub mod schema;
pub(crate) mod source;
pub(crate) mod submission;
pub mod translations;
pub(crate) mod variants;
