//! What a student's record means today: the review that is due, and what the student knows by topic.
//!
//! - `schedule`: when a miss returns. `knowledge`: the state of each subject, from the events.
//! - `review`: the items of one review. `exercise`: what is asked about a subject. `describe`: its title, reason and section.
//! - `topics`: the subjects by session. `view`: all of this as JSON.

mod describe;
mod exercise;
mod knowledge;
mod review;
mod schedule;
#[cfg(test)]
mod tests;
mod topics;
mod view;

use labkit_course::drills::Drills;
use labkit_course::syllabus::{Lesson, Syllabus};

use crate::record::Record;
use knowledge::Knowledge;

pub use describe::Section;
pub use review::{Exercise, Item, NextReview, Review, ReviewState};
pub use schedule::Calendar;
pub use topics::{Counts, ScheduledMiss, Topic, TopicState};
pub use view::{ReviewView, TopicView};

#[derive(Debug)]
pub struct Today<'a> {
    pub review: Review<'a>,
    pub topics: Vec<Topic<'a>>,
    knowledge: Knowledge<'a>,
}

impl<'a> Today<'a> {
    pub fn of(
        record: &'a Record,
        syllabus: &'a Syllabus,
        drills: Option<&'a Drills>,
        calendar: Calendar,
    ) -> Today<'a> {
        let knowledge = Knowledge::of(record, syllabus, drills, calendar);
        Today {
            review: Review::of(&knowledge, calendar),
            topics: topics::of(&knowledge, calendar),
            knowledge,
        }
    }

    /// Returns the first lab without full points. The search begins at `opened_last`, else at the lab that the student has
    /// begun or finished last.
    pub fn next_lab(&self, opened_last: Option<&str>) -> Option<&'a Lesson> {
        self.knowledge.next_lab(opened_last)
    }
}
