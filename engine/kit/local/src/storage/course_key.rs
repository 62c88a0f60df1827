//! Recognizes a course by its id, else by its English title, else by its folder. So a course without an id stays the
//! same if its folder is moved or its title changes, and a new handout is the same course as the old one.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// Identifies a course.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseKey {
    /// The id in course.yaml.
    pub id: Option<String>,
    /// The English title.
    pub title: String,
    /// `None` for the built-in course. Only a path in UTF-8 can be stored.
    pub folder: Option<PathBuf>,
}

/// A course with every title and folder that it has had.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct KnownCourse {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    #[serde(default)]
    pub titles: Vec<String>,
    #[serde(default)]
    folders: Vec<PathBuf>,
}

impl CourseKey {
    /// Whether both name the same course, although it may have been moved or renamed.
    pub fn is_same_course(&self, other: &CourseKey) -> bool {
        let mut known = KnownCourse::default();
        known.remember(self);
        other.position([Some(&known)].into_iter()).is_some()
    }

    pub fn new(id: Option<String>, title: String, folder: Option<PathBuf>) -> CourseKey {
        CourseKey { id, title, folder: folder.filter(|folder| folder.to_str().is_some()) }
    }

    /// The key of the scores of all labs that were selected by path.
    pub fn of_labs_by_path() -> CourseKey {
        CourseKey::new(None, "(labs by path)".to_owned(), None)
    }

    /// Finds this course among others.
    pub(crate) fn position<'a>(
        &self,
        courses: impl Iterator<Item = Option<&'a KnownCourse>> + Clone,
    ) -> Option<usize> {
        let find = |matches: &dyn Fn(&KnownCourse) -> bool| {
            courses.clone().position(|course| course.is_some_and(matches))
        };
        if self.id.is_some()
            && let Some(index) = find(&|course| course.id == self.id)
        {
            return Some(index);
        }
        // Two courses with different ids are different, even under the same title.
        let may_match = |course: &KnownCourse| self.id.is_none() || course.id.is_none();
        if let Some(index) = find(&|course| may_match(course) && course.titles.contains(&self.title)) {
            return Some(index);
        }
        let folder = self.folder.as_ref()?;
        find(&|course| course.id.is_none() && course.folders.contains(folder))
    }
}

impl KnownCourse {
    /// Returns the key with the title and the folder that were added last.
    pub fn key(&self) -> Option<CourseKey> {
        Some(CourseKey::new(self.id.clone(), self.titles.last()?.clone(), self.folders.last().cloned()))
    }

    /// Adds the present id, title and folder.
    pub fn remember(&mut self, key: &CourseKey) {
        self.id = key.id.clone().or(self.id.take());
        if !self.titles.contains(&key.title) {
            self.titles.push(key.title.clone());
        }
        if let Some(folder) = &key.folder
            && !self.folders.contains(folder)
        {
            self.folders.push(folder.clone());
        }
    }
}
