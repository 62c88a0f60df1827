//! What a command needs from the computer on which it runs: the student's own, or the simulated workstation.

use std::path::{Path, PathBuf};

use async_trait::async_trait;
use labkit_live::protocol::Client;
use labkit_live::protocol::replies::{HistoryView, Status};
use labkit_screen::{Failure, Screen};
use labkit_text::Text;

use super::status::Scores;
use crate::arguments::LabSelector;

/// Finds the lab that a command is for. A client reports a missing lab at its first request, so that mistakes in the
/// command line are reported first.
#[async_trait]
pub trait CommandHost: Sync {
    /// Connects to a lab with tasks.
    fn lab(&self, selector: &LabSelector) -> Box<dyn Client + '_>;

    /// Connects to any lab, with or without tasks.
    fn cluster(&self, selector: &LabSelector) -> Box<dyn Client + '_> {
        self.lab(selector)
    }

    /// Opens the files of the same lab as [`CommandHost::lab`].
    fn store(&self, selector: &LabSelector) -> Result<Box<dyn Store + '_>, Failure>;

    /// Reads a file of the student, or returns `None` if it does not exist. Of a file that is larger than `bytes_max`, it
    /// may return only the first `bytes_max + 1` bytes. A relative path starts at the command's working directory.
    fn read_file(&self, file: &Path, bytes_max: usize) -> Result<Option<Vec<u8>>, Failure>;

    /// Writes a file that the student will edit or read.
    fn write_file(&self, file: &Path, text: &str) -> Result<(), Failure>;

    /// Whether a person has typed the command.
    fn is_typed(&self) -> bool;

    /// Asks a question that takes yes or no. Fails if nobody can answer it.
    async fn confirm(&self, question: &Text) -> Result<bool, Failure>;

    /// Returns the history of the selected lab, if that lab does not run.
    fn stopped_history(&self, _: &LabSelector) -> Result<Option<HistoryView>, Failure> {
        Ok(None)
    }

    /// Returns the student's scores in a lab and its course.
    fn best_scores(&self, _: &Status) -> Option<Scores> {
        None
    }
}

/// The files of the commands for one lab. A relative path starts at the command's working directory.
pub trait Store: Send + Sync {
    fn lab_name(&self) -> &str;

    /// Whether a class server receives the lab's work.
    fn has_class(&self) -> bool {
        false
    }

    fn snapshot_folder(&self) -> PathBuf;

    /// Returns the absolute path of a file that exists.
    fn locate(&self, file: &Path) -> Option<PathBuf>;

    /// Returns the name and the content of each readable file in a folder.
    fn read_folder(&self, folder: &Path) -> Vec<(String, Vec<u8>)>;

    /// Writes a file that only the student may read, and creates its folder.
    fn write_private(&self, file: &Path, text: &str) -> Result<(), Failure>;

    /// Writes the files that the student will submit, each a name and a text, and creates their folder.
    fn write_submission(
        &self,
        screen: &Screen,
        folder: &Path,
        files: &[(String, String)],
        existing: Existing,
    ) -> Result<(), Failure>;
}

/// What happens if a file exists with other content.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Existing {
    Refuse,
    Replace,
}
