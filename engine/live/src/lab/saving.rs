//! Keeps the journal of a running lab up to date.

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_lab::{Text, text};

use super::{LiveLab, checks};
use crate::home::HomeFiles;
use crate::journal::{EndReason, Journal, JournalHeader};
use crate::programs::starter_files;

impl LiveLab {
    pub(super) fn has_unsaved_work(&self) -> bool {
        let has_steps =
            self.session.mode().records_work() && self.state().saved != Some(self.session.snapshot_changes());
        has_steps || self.wait_for_unsaved_files().now_or_never().is_some()
    }

    /// Waits until the journal is out of date, for example after a request of kubectl.
    pub async fn wait_for_unsaved_work(&self) {
        let saved = self.state().saved.unwrap_or(0);
        tokio::select! {
            biased;
            () = self.session.wait_for_snapshot_change(saved) => {}
            () = self.wait_for_unsaved_files() => {}
        }
    }

    /// Writes the journal. If the lab ends, this also records its points.
    pub fn save(&self, end: Option<EndReason>) -> BoxFuture<'_, Result<(), Text>> {
        Box::pin(async move {
            if end.is_some() && self.session.mode().has_tasks() {
                checks::points(self).await;
            }
            let (changes, file_changes) = (self.session.snapshot_changes(), self.files.root().changes());
            let written = self.host.write_journal(self.journal(end)).await;
            written.map_err(|error| {
                text!("your work is not being saved: {error}. The lab is still running, but if its process exits, it will resume from the last saved state")
            })?;
            self.state().saved = Some(changes);
            *self.unsaved_files.lock() = file_changes;
            Ok(())
        })
    }

    /// Returns the work so far. Its header names the lab, not its folder.
    fn journal(&self, end: Option<EndReason>) -> Journal {
        let (files, warning) = HomeFiles::of(&self.files, &starter_files(&self.options.lab));
        let reported = std::mem::replace(&mut self.state().files_warning, warning.clone());
        if let Some(warning) = warning.filter(|warning| Some(warning) != reported.as_ref()) {
            self.session.warn(warning);
        }
        let header = JournalHeader {
            at: self.host.machine().calendar()(),
            grading_digest: self.grading_digest,
            lab_argument: self.options.lab.name().to_owned(),
            student: self.options.student(),
            end,
            secret: None,
        };
        Journal { header, snapshot: self.session.snapshot(self.options.lab.digest()), files }
    }

    /// Returns the journal as a file that the student may pass on, so without credentials for the running cluster.
    pub(super) fn export(&self) -> String {
        self.journal(None).into_export()
    }

    async fn wait_for_unsaved_files(&self) {
        let mut changes = self.unsaved_files.lock().clone();
        changes.changed().await.expect("the disk holds the sender");
    }
}
