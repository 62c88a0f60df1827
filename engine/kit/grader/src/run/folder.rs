//! Makes sure, before a run grades, that no file of the instructor is in its way.

use std::io;
use std::path::Path;

use labkit_files::Conflict;
use labkit_gradebook::names_of_imports;
use labkit_gradebook::result_paths::file_name;

use super::error::RunError;
use super::lab::Run;
use crate::out_folder::{convert_all, foreign_files, names_of_gradebook, names_of_lab};
use crate::results::ResultsFolder;

impl Run<'_> {
    /// Refuses an output folder with a foreign file that has the name of a result, and then leaves it unchanged.
    pub(super) fn prepare_folder(&self) -> Result<(), RunError> {
        let Some(out) = &self.options.out else { return Ok(()) };
        let conflicts = self.conflicts(out).map_err(|error| RunError::Read(out.clone(), error))?;
        if !conflicts.is_empty() {
            return Err(RunError::ForeignFiles(conflicts));
        }
        convert_all(out).map_err(|error| RunError::Write(out.clone(), error))
    }

    /// Whether each new lab gets a subfolder.
    pub(super) fn is_of_course(&self) -> bool {
        self.options.lab.is_none()
            || self.inputs.context.previous.is_some()
            || !self.inputs.other_labs.is_empty()
    }

    /// Tells the instructor about the edited files that were set aside. The wall has them among its changes.
    pub fn report_kept_files(&self) {
        for kept in self.inputs.output.take_kept() {
            if self.options.for_wall {
                // The copy is there even if its entry is not.
                let _ = self.host.record_change(&self.options.submissions, None, kept);
            } else {
                self.host.warn(kept);
            }
        }
    }

    fn conflicts(&self, out: &Path) -> io::Result<Vec<Conflict>> {
        let inputs = self.inputs;
        let has_gradebook = inputs.gradebook_folder.is_some();
        let mut conflicts = Vec::new();
        if has_gradebook {
            let labs: Vec<&str> = inputs.known_labs.iter().map(|lab| lab.name.as_str()).collect();
            conflicts =
                foreign_files(out, [names_of_gradebook(), names_of_imports(&labs, &inputs.roster)].concat())?;
        }
        let with_work = inputs.classes.iter().map(|(lab, class)| (lab, class.submissions.as_slice()));
        for (lab, submissions) in with_work.chain(inputs.other_labs.iter().map(|lab| (lab, &[][..]))) {
            let folder = ResultsFolder::expected(out, lab.name(), self.is_of_course());
            let students: Vec<String> =
                submissions.iter().map(|submitted| file_name(&submitted.student)).collect();
            conflicts.extend(foreign_files(&folder, names_of_lab(&students, has_gradebook))?);
        }
        Ok(conflicts)
    }
}
