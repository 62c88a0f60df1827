//! Gives a lab the disk, the threads and the clock of this machine.

use std::sync::mpsc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use labkit_cluster::{LocalNodePort, ServedEndpoints};
use labkit_lab::{GradeOptions, LabFolder, Report, Snapshot, Submission, Text, grade};
use labkit_live::journal::{EndReason, Journal, JournalHeader, grading_digest};
use labkit_live::protocol::replies::HostStatus;
use labkit_live::{BestScore, Failure, Host};
use labkit_sim::watch;

use super::DaemonOptions;
use super::journal_writer::JournalWriter;
use crate::files::cannot_write;
use crate::{progress, real_time};

pub(super) struct MachineHost {
    /// `None` for a lab without tasks.
    work: Option<SavedWork>,
    status: HostStatus,
    node_ports: watch::Receiver<Vec<LocalNodePort>>,
    started: Instant,
}

/// Where the student's journal and points are stored.
pub(super) struct SavedWork {
    options: DaemonOptions,
    writer: JournalWriter,
    grading_digest: u64,
}

impl SavedWork {
    pub fn new(options: DaemonOptions, writer: JournalWriter) -> SavedWork {
        SavedWork { grading_digest: grading_digest(&options.live.lab.lab), options, writer }
    }
}

impl MachineHost {
    pub fn new(
        served: &ServedEndpoints,
        env: Vec<(String, String)>,
        node_ports: watch::Receiver<Vec<LocalNodePort>>,
        work: Option<SavedWork>,
    ) -> MachineHost {
        let course = work.as_ref().map(|work| &work.options.course);
        let status = HostStatus {
            course: course.map(|course| course.title.clone()).unwrap_or_default(),
            course_id: course.and_then(|course| course.id.clone()),
            pid: std::process::id(),
            api_server_url: served.api_server_url.clone(),
            etcd_endpoints: served.etcd_endpoints.clone(),
            node_ports: Vec::new(),
            env,
        };
        MachineHost { work, status, node_ports, started: real_time::now() }
    }
}

#[async_trait]
impl Host for MachineHost {
    async fn write_journal(&self, snapshot: Snapshot, end: Option<EndReason>) -> Result<(), Text> {
        let Some(SavedWork { options, writer, grading_digest }) = &self.work else { return Ok(()) };
        let header = JournalHeader {
            at: real_time::date(),
            grading_digest: *grading_digest,
            lab_argument: options.lab_argument.clone(),
            student: options.live.student.clone(),
            end,
        };
        let written = writer.write(Journal { header, snapshot }).await;
        written.map_err(|error| cannot_write(&options.journals.file("now"), &error).message)
    }

    fn record_score(&self, score: BestScore) -> Result<(), Text> {
        let Some(SavedWork { options, .. }) = &self.work else { return Ok(()) };
        progress::try_record(&options.course, options.live.lab.name(), score)
            .map_err(|failure| failure.message)
    }

    fn status(&self) -> HostStatus {
        HostStatus { node_ports: self.node_ports.borrow().clone(), ..self.status.clone() }
    }

    async fn grade(
        &self,
        lab: LabFolder,
        submission: Submission,
        options: GradeOptions,
    ) -> Result<Report, Failure> {
        let graded = tokio::task::spawn_blocking(move || grade(&lab, &submission, &options));
        graded.await.map_err(|error| Failure::bug(error.to_string()))
    }

    fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        sleep(duration).await;
    }
}

/// Waits in real time while the lab's clock is paused.
pub(super) async fn sleep(duration: Duration) {
    // If this future is dropped, the channel closes and the blocking task ends at once.
    let (_guard, closed) = mpsc::channel::<()>();
    let _ = tokio::task::spawn_blocking(move || closed.recv_timeout(duration)).await;
}
