//! Adds the commands and the points of a running lab to the student's work, and has the host store it.

use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Cause, EndReason, HomeFiles, Journal, JournalHeader, Version, Work};

use super::open_work::unreadable;
use super::{LiveLab, checks};
use crate::home;
use crate::protocol::replies::damaged_records;
use crate::protocol::requests;
use crate::session::snapshot::Snapshot;

/// Lab time that a save waits for the points of the last command. If they take longer, another save follows.
const POINTS_TIMEOUT: Duration = Duration::from_millis(200);

impl LiveLab {
    pub(super) fn has_unsaved_work(&self) -> bool {
        let is_new = self.state().recorded_changes.is_none();
        self.session.records_work() && (is_new || self.wait_for_unsaved_work().now_or_never().is_some())
    }

    /// Waits until the stored work is out of date, for example after a request of kubectl.
    pub async fn wait_for_unsaved_work(&self) {
        if !self.options.work.lock().unstored.is_empty() {
            return;
        }
        let changes = self.state().recorded_changes.unwrap_or(0);
        let points = self.state().claimed_points;
        let mut file_changes = self.unsaved_files.lock().clone();
        tokio::select! {
            biased;
            () = self.session.wait_for_snapshot_change(changes) => {}
            () = self.session.wait_for_other_points(points) => {}
            changed = file_changes.changed() => changed.expect("the disk holds the sender"),
        }
    }

    /// Saves the work with the points that it has reached. After a failure, the next save stores its records, too.
    pub fn save(&self, end: Option<EndReason>) -> BoxFuture<'_, Result<(), Text>> {
        Box::pin(async move {
            if !self.session.records_work() {
                return Ok(());
            }
            self.update_points(end).await;
            self.save_with_known_points(end).await
        })
    }

    /// Saves the work without waiting for the checks.
    pub async fn save_with_known_points(&self, end: Option<EndReason>) -> Result<(), Text> {
        let recorded = self.record(end).map_err(|failure| failure.message);
        self.store().await.and(recorded).map_err(|error| {
            text!("your work is not being saved: {error}. The lab is still running, but if its process exits, it will resume from the last saved state")
        })
    }

    async fn update_points(&self, end: Option<EndReason>) {
        if !self.session.mode().shows_results() || self.state().has_moved {
            return;
        }
        if end.is_some() {
            checks::points(self).await;
            return;
        }
        tokio::select! {
            biased;
            () = self.session.wait_for_points() => {}
            () = self.clock().frozen() => {}
            () = tokio::time::sleep(POINTS_TIMEOUT) => {}
        }
        let has_begun = self.task_number() > 1 || self.session.was_attempted();
        if let Some(points @ 1..) = self.session.points()
            && has_begun
        {
            checks::record_score(self, points);
        }
    }

    /// Brings the work in memory up to date, with one entry for each new command.
    pub(super) fn record(&self, end: Option<EndReason>) -> Result<(), Failure> {
        let points = self.session.points();
        self.state().recorded_changes = Some(self.session.snapshot_changes());
        self.state().claimed_points = points;
        *self.unsaved_files.lock() = self.files.root().changes();
        // The work is already in the state that the next world begins with.
        if self.state().has_moved {
            return Ok(());
        }
        let journal = self.journal(end);
        let mut open = self.options.work.lock();
        for mut command in self.session.take_commands() {
            command.before.digest = journal.snapshot.digest;
            let before = Journal {
                header: journal.header.clone(),
                snapshot: command.before,
                files: journal.files.clone(),
            };
            open.record(&before, command.points_before).map_err(unreadable)?;
            open.cause = Cause::Command(command.label);
        }
        open.record(&journal, points).map_err(unreadable)
    }

    /// Records the lab, and returns its version.
    pub(super) fn record_version(&self) -> Result<Version, Failure> {
        self.record(None)?;
        self.options.work.lock().current().ok_or_else(|| Failure::bug("the recorded work has no entry"))
    }

    /// Passes the changed records to the host. They stay unstored until it confirms them.
    pub(super) async fn store(&self) -> Result<(), Text> {
        let _one_at_a_time = self.storing.lock().await;
        let changes = self.options.work.lock().unstored.clone();
        if !changes.is_empty() {
            self.host.store(changes.clone()).await?;
            self.options.work.lock().unstored.0.retain(|key, line| changes.0.get(key) != Some(line));
        }
        Ok(())
    }

    fn journal(&self, end: Option<EndReason>) -> Journal<Snapshot> {
        Journal {
            header: JournalHeader { end, ..self.options.header(self.date()) },
            snapshot: self.session.snapshot(self.options.lab.digest()),
            files: self.home_files(),
        }
    }

    fn home_files(&self) -> HomeFiles {
        let (files, warning) = home::copy(&self.files, &home::starter_files(&self.options.lab));
        let reported = std::mem::replace(&mut self.state().files_warning, warning.clone());
        if let Some(warning) = warning
            && Some(&warning) != reported.as_ref()
        {
            self.session.warn(warning);
        }
        files
    }

    /// Returns a snapshot. If it has a name, the history lists it.
    pub(super) async fn snapshot(&self, name: Option<&str>) -> Result<Snapshot, Failure> {
        self.update_points(None).await;
        self.record(None)?;
        let journal = self.journal(None);
        if let Some(name) = name {
            self.require_own_world()?;
            let mut open = self.options.work.lock();
            open.cause = Cause::Snapshot(name.to_owned());
            open.record(&journal, None).map_err(unreadable)?;
        }
        Ok(journal.snapshot)
    }

    /// Returns the work as a file that the student may pass on, so without the kubeconfig.
    pub(super) fn export(&self, request: &requests::Export) -> Result<String, Failure> {
        let version = self.record_version()?;
        let work = &self.options.work.lock().work;
        if request.without_history {
            return Ok(work.shareable_journal(version).map_err(unreadable)?.to_json());
        }
        work.export(version, None).map_err(unreadable)
    }

    /// Adds another copy of the work, which the next save stores. The running lab stays where it is.
    pub fn merge(&self, other: &Work) -> Result<(), Failure> {
        let mut open = self.options.work.lock();
        let changes = open.work.merge(other).map_err(unreadable)?;
        open.unstored.extend(changes);
        Ok(())
    }

    pub(super) fn merge_lines(&self, lines: &str) -> Result<(), Failure> {
        match self.options.work.lock().merge(lines).map_err(unreadable)? {
            0 => Ok(()),
            count => Err(Failure::failed(damaged_records(count))),
        }
    }
}
