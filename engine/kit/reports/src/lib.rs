//! The results of a run: its `report` with the `finding` of each failed check, its `picture`, and the detection of `copies`.
//! `groups` lists what the submissions of a class have in common.
//! `application` is the graph of its objects, and `withheld_checks` what students learn of hidden checks.
//! The other public modules answer questions about the trace and the store.
//!
//! `message_fields` reads the JSON of messages for the pictures.

pub mod application;
mod class_json;
pub mod clients;
pub mod copies;
pub mod exam_attempt;
pub mod finding;
pub mod groups;
pub mod key_history;
mod markdown_text;
mod message_fields;
pub mod picture;
pub mod program_timeline;
pub mod query;
pub mod report;
pub mod request_info;
pub mod request_stages;
pub mod store_history;
pub mod withheld_checks;

#[cfg(test)]
use labkit_test_translations as _;
