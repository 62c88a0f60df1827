//! The results of a run: its `report` with the `finding` of each failed check, its `picture`, and the detection of `copies`.
//! `groups` lists what the submissions of a class have in common.
//! `application` is the graph of its objects. The other modules answer questions about the trace and the store.

pub mod application;
pub mod clients;
pub mod copies;
pub mod exam_attempt;
pub mod finding;
pub mod groups;
pub mod key_history;
mod markdown_text;
pub mod picture;
pub mod program_timeline;
pub mod query;
pub mod report;
pub mod request_info;
pub mod request_stages;
pub mod store_history;
