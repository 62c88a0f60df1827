//! The files of a course for a list of its labs and quizzes. Adapting a built-in lab reads all its files, and changes
//! nothing that a list shows, unless its entry says so.

use std::io;

use labkit_text::Language;

use super::{CourseFiles, text_of};
use crate::source::{Files, join};

pub(super) struct FilesForLists<'a>(pub &'a CourseFiles);

impl FilesForLists<'_> {
    /// Returns the folder in the built-in course and the rest of a path, if it leads into a lab that is taken as it is.
    fn original<'p>(&self, path: &'p str) -> Option<(&str, &'p str)> {
        let (lab, file) = self.0.lab_at(path)?;
        if lab.entry.changed_field().is_some() {
            return None;
        }
        Some((self.0.built_in.path(lab.entry.name())?, file))
    }
}

impl Files for FilesForLists<'_> {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let Some((folder, file)) = self.original(path) else { return self.0.read(path) };
        let built_in = self.0.built_in.files.as_ref();
        let source = join(folder, file);
        // The id of a quiz depends on its question, which can mention another lab.
        match Language::built_in().find(|language| language.markdown_file("README") == file) {
            Some(language) => Ok(self.0.renumbered(&text_of(built_in, &source), language).into_bytes()),
            None => built_in.read(&source),
        }
    }

    fn list(&self, path: &str) -> Vec<String> {
        match self.original(path) {
            Some((folder, inside)) => self.0.built_in.files.list(join(folder, inside).trim_end_matches('/')),
            None => self.0.list(path),
        }
    }

    fn is_built_in(&self, path: &str) -> bool {
        self.0.is_built_in(path)
    }
}
