//! The results of a run: its `report`, its `picture`, a summary of the student's `work`, and the detection of `copies`.
//! `application` is the graph of its objects. The other modules answer questions about the trace and the store.

pub mod application;
pub mod copies;
pub mod picture;
pub(crate) mod program_timeline;
pub(crate) mod query;
pub mod report;
pub(crate) mod request_stages;
pub(crate) mod store_history;
pub(crate) mod work;
