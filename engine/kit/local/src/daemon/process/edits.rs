//! Restarts a lab when its author saves one of its files. The work is replayed in the new version.

use std::path::PathBuf;
use std::sync::Arc;

use labkit_course::LabFolder;
use labkit_live::{LiveLab, Restart};
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::course_files::{POLL_INTERVAL, Stamp, read_lab};

/// The folder of a lab, and its state when the lab was last loaded. It outlives the lab's worlds.
#[derive(Debug)]
pub(super) struct Source {
    folder: PathBuf,
    stamp: Mutex<Stamp>,
    changed: Notify,
}

pub(super) struct Edit {
    pub lab: LabFolder,
    pub restart: Restart,
    pub notice: Text,
}

impl Source {
    /// Starts to watch a folder. It polls on a thread of its own, because a blocking task would keep the lab's clock
    /// from jumping.
    pub fn watch(folder: PathBuf) -> Arc<Source> {
        let source =
            Arc::new(Source { stamp: Mutex::new(Stamp::of(&folder)), folder, changed: Notify::new() });
        let watched = Arc::downgrade(&source);
        // Without the thread, the next command still notices an edit.
        let _ = std::thread::Builder::new().spawn(move || {
            while let Some(source) = watched.upgrade() {
                if source.has_changed() {
                    source.changed.notify_one();
                }
                drop(source);
                std::thread::sleep(POLL_INTERVAL);
            }
        });
        source
    }

    pub fn has_changed(&self) -> bool {
        *self.stamp.lock() != Stamp::of(&self.folder)
    }

    pub async fn wait_for_change(&self) {
        self.changed.notified().await;
    }

    /// Loads the files again. Returns `None` if the lab goes on as it is; after an error, it has a warning for the author.
    pub async fn reload(&self, running: &LiveLab) -> Option<Edit> {
        *self.stamp.lock() = Stamp::of(&self.folder);
        match self.try_reload(running).await {
            Ok(edit) => edit,
            Err(failure) => {
                let problems: Vec<_> = failure.diagnostics.iter().map(as_line).collect();
                let reason =
                    if problems.is_empty() { failure.message } else { Text::joined(&problems, "\n") };
                running.session().warn(text!("the lab still runs as it was before the last edit:\n{reason}"));
                None
            }
        }
    }

    async fn try_reload(&self, running: &LiveLab) -> Result<Option<Edit>, Failure> {
        let lab = read_lab(&self.folder)?;
        let old = &running.options().lab;
        let looks_same = lab.readme == old.readme
            && lab.skeletons == old.skeletons
            && lab.files == old.files
            && lab.lab.picture == old.lab.picture;
        if lab.digest() == old.digest() && looks_same {
            return Ok(None);
        }
        let restart = running.continue_in(&lab).await?;
        let notice = text!("the lab's files have changed, so it has restarted and repeated your work");
        Ok(Some(Edit { lab, restart, notice }))
    }
}

/// Formats a problem as one line. A page shows a warning as prose, in which a caret would not line up.
fn as_line(problem: &Diagnostic) -> Text {
    let line = problem.message.map(|message| format!("{}:{}: {message}", problem.file, problem.line));
    Text::joined([&line].into_iter().chain(&problem.help), "; ")
}
