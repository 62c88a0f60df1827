//! A student's place in a course, from the files on this computer: for plain `labkit`, `labkit review` and the page of
//! `labkit book serve`. The rules are in [`labkit_practice`].
//!
//! - [`Study`]: the record, and the course that it refers to. [`StudentProgress`]: the points, and the next lab.
//! - [`overview`]: the screen of plain `labkit`. [`lab_list`]: all labs. [`drill_history`]: the causes by topic.
//! - [`review`]: asks the items of a review. [`reading`]: prints the section that teaches one.
//! - [`page`]: answers a page.
//!
//! Invariant: this module starts no lab, and changes neither work nor points.

pub mod drill_history;
pub mod lab_list;
pub mod overview;
pub mod page;
mod progress;
pub mod reading;
pub mod review;
mod study;

pub use progress::{RunningLab, StudentProgress, next_lab, open_lab};
pub use study::{Study, latest_scores};
