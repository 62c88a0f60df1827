//! Turns a workshop into a course: lessons in Markdown, with commands in them and files beside them.
//!
//! - `source`: the workshop's files. `outline`: the order of its lessons. `lesson`: reads one of them.
//! - `trial`: enters a lesson's commands in the simulation, and observes what they change.
//! - `goals`: chooses checks from these changes. `lab`: writes the lab, and keeps the checks that a reader passes.
//! - `lab_yaml`: what all these labs have in common. `page`: writes the lesson's page. `course`: writes `course.yaml`.
//! - `import`: does all that for each lesson. `report`: what the author gets to know.
//!
//! Invariants: this module opens no files, and commands run only in the simulation. No word of a lesson's prose has a
//! meaning: only its markup, its annotations, and what its commands do. A name is filled in only if one object fits.

mod course;
mod goals;
mod import;
mod lab;
mod lab_yaml;
mod lesson;
mod outline;
mod page;
mod report;
mod source;
#[cfg(test)]
mod tests;
mod trial;

pub use course::Names;
pub use import::{Output, Workshop};
pub use report::{Finding, LessonReport};
pub use source::{FILES_MAX, Source};
