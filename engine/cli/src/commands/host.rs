//! This computer as the host of the commands in [`labkit_commands`].

use std::fs::{self, File};
use std::io::{ErrorKind, Read, stdin};
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use labkit_commands::arguments::LabSelector;
use labkit_commands::status::Scores;
use labkit_commands::{CommandHost, Existing, Store, confirmation};
use labkit_files::Access;
use labkit_live::protocol::Client;
use labkit_live::protocol::replies::{HistoryView, Status};
use labkit_local::class_client::memberships;
use labkit_local::course_files::scores_of_running;
use labkit_local::storage::files::write_file;
use labkit_local::storage::running::select_lab;
use labkit_local::storage::{SavedWork, State};
use labkit_screen::{Failure, Screen, cannot_read};
use labkit_text::Text;

use super::{history, submission_folder};
use crate::arguments::Global;
use crate::control::Connection;

pub struct ThisComputer<'a> {
    pub screen: &'a Screen,
    pub global: &'a Global,
}

#[async_trait]
impl CommandHost for ThisComputer<'_> {
    fn lab(&self, selector: &LabSelector) -> Box<dyn Client + '_> {
        Box::new(Connection::to_lab(self.screen, selector))
    }

    fn cluster(&self, selector: &LabSelector) -> Box<dyn Client + '_> {
        Box::new(Connection::to_cluster(self.screen, selector))
    }

    fn store(&self, selector: &LabSelector) -> Result<Box<dyn Store + '_>, Failure> {
        let lab = select_lab(selector)?;
        Ok(Box::new(Disk(lab.saved_work()?)))
    }

    fn read_file(&self, file: &Path, bytes_max: usize) -> Result<Option<Vec<u8>>, Failure> {
        let mut bytes = Vec::new();
        match File::open(file).and_then(|opened| opened.take(bytes_max as u64 + 1).read_to_end(&mut bytes)) {
            Ok(_) => Ok(Some(bytes)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(cannot_read(file, &error)),
        }
    }

    fn write_file(&self, file: &Path, text: &str) -> Result<(), Failure> {
        write_file(file, text, Access::Usual)
    }

    fn is_typed(&self) -> bool {
        crate::terminal::is_typed(self.screen)
    }

    async fn confirm(&self, question: &Text) -> Result<bool, Failure> {
        if !crate::terminal::has_person(self.screen) {
            return Err(confirmation::unanswered(question));
        }
        confirmation::ask(self.screen, question);
        let answer = stdin().lines().next().and_then(Result::ok);
        Ok(answer.is_some_and(|answer| confirmation::is_yes(self.screen, &answer)))
    }

    fn stopped_history(&self, selector: &LabSelector) -> Result<Option<HistoryView>, Failure> {
        history::of_ended_lab(self.screen, self.global, selector)
    }

    fn best_scores(&self, status: &Status) -> Option<Scores> {
        scores_of_running(status)
    }
}

/// A lab's saved work, as the store of its snapshots and submissions.
pub struct Disk(pub SavedWork);

impl Store for Disk {
    fn lab_name(&self) -> &str {
        &self.0.lab
    }

    fn has_class(&self) -> bool {
        let occupant = State::open().ok().and_then(|state| state.lab(&self.0.lab).occupant());
        // If the list of classes is damaged, nothing is sent, and the running lab warns of that.
        occupant.is_some_and(|occupant| matches!(memberships::find(&occupant.owner.course), Ok(Some(_))))
    }

    fn snapshot_folder(&self) -> PathBuf {
        self.0.snapshots.clone()
    }

    fn locate(&self, file: &Path) -> Option<PathBuf> {
        fs::canonicalize(file).ok().filter(|file| file.is_file())
    }

    fn read_folder(&self, folder: &Path) -> Vec<(String, Vec<u8>)> {
        // The folder does not exist before the first snapshot. Unreadable files cannot be restored, so they are skipped.
        let entries = fs::read_dir(folder).into_iter().flatten().flatten();
        entries
            .filter_map(|entry| entry.file_name().into_string().ok().zip(fs::read(entry.path()).ok()))
            .collect()
    }

    fn write_private(&self, file: &Path, text: &str) -> Result<(), Failure> {
        write_file(file, text, Access::Private)
    }

    fn write_submission(
        &self,
        screen: &Screen,
        folder: &Path,
        files: &[(String, String)],
        existing: Existing,
    ) -> Result<(), Failure> {
        let files = submission_folder::files(folder, files.iter().cloned());
        submission_folder::write(screen, folder, &files, existing)
    }
}
