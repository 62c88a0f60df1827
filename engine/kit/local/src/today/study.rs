//! Loads a student's record, and the parts of the course that it refers to.

use chrono::{Local, TimeZone};
use labkit_course::drills::Drills;
use labkit_course::syllabus::Syllabus;
use labkit_course::{Files, load_drill_outline};
use labkit_live::BestScores;
use labkit_practice::record::{Event, Fact, Record};
use labkit_practice::today::{Calendar, Today};
use labkit_screen::Failure;
use labkit_text::Text;

use crate::class_client::{student_of, student_outside_class};
use crate::course_files::{Outline, course_files};
use crate::storage::record::UpdatedRecord;
use crate::storage::{CourseKey, real_time, record};

/// A student's record in one course, with the lessons and drills that it refers to.
pub struct Study {
    pub course: Outline,
    pub(crate) files: Box<dyn Files>,
    pub(crate) syllabus: Syllabus,
    /// Only their outline. Also `None` if that has errors, which `labkit drill` reports.
    pub(crate) drills: Option<Drills>,
    pub(crate) record: Record,
    /// Says that the record or the list of classes is damaged, or that the record cannot be stored.
    pub warning: Option<Text>,
}

impl Study {
    pub fn of(course: Outline) -> Result<Study, Failure> {
        let key = course.key();
        let files = course_files(course.folder());
        let find_lab =
            |folder: &str| course.labs().find(|(_, lab)| lab.path == folder).map(|(_, lab)| lab.lab.clone());
        let syllabus = Syllabus::of(files.as_ref(), &course.course, find_lab);
        // Broken drills must not block the review. `labkit drill` reports their errors.
        let drills = load_drill_outline(files.as_ref()).ok().flatten();
        let (student, class_warning) = match student_of(&key, None) {
            Ok(student) => (student, None),
            Err(failure) => (student_outside_class(&key, None), Some(failure.message)),
        };
        let UpdatedRecord { record, warning } = record::update(&key, &student)?;
        // The warning about a repaired record comes only once, so it goes first.
        let warning = warning.or(class_warning);
        Ok(Study { course, files, syllabus, drills, record, warning })
    }

    pub fn today(&self) -> Today<'_> {
        let now = real_time::date();
        let local = Local.timestamp_opt(now.as_second(), 0).single();
        let utc_offset_seconds = local.map_or(0, |local| local.offset().local_minus_utc());
        Today::of(&self.record, &self.syllabus, self.drills.as_ref(), Calendar { now, utc_offset_seconds })
    }

    /// Stores something that has happened now.
    pub(crate) fn store(&self, fact: Fact) -> Result<Event, Failure> {
        let event = Event { at: real_time::date(), fact };
        record::add(&self.course.key(), event.clone())?;
        Ok(event)
    }
}

/// Returns the latest result of each drill and question in the student's record.
pub fn latest_scores(course: &CourseKey) -> Result<BestScores, Failure> {
    Ok(record::update(course, &student_of(course, None)?)?.record.latest_scores())
}
