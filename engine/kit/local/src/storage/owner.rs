//! Says to which course and mode saved work or a running lab belongs.

use labkit_course::Mode;
use serde::{Deserialize, Serialize};

use crate::storage::course_key::{CourseKey, KnownCourse};

/// Together with the lab's name, the key of saved work and of a running lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Owner<C = CourseKey> {
    pub course: C,
    pub mode: Mode,
}

impl Owner {
    /// Whether both are the same, although the course may have been moved or renamed.
    pub fn is(&self, other: &Owner) -> bool {
        let mut known = KnownCourse::default();
        known.remember(&self.course);
        other.find(&[Some(Owner { course: known, mode: self.mode })]).is_some()
    }

    pub(crate) fn find(&self, known: &[Option<Owner<KnownCourse>>]) -> Option<usize> {
        let owners = known.iter().map(|owner| owner.as_ref().filter(|owner| owner.mode == self.mode));
        self.course.position(owners.map(|owner| owner.map(|owner| &owner.course)))
    }
}
