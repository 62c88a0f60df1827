//! Gives a lab the disk, the threads and the clock of this machine.

use std::sync::mpsc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use labkit_cluster::LocalNodePort;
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
    options: DaemonOptions,
    writer: JournalWriter,
    status: HostStatus,
    node_ports: watch::Receiver<Vec<LocalNodePort>>,
    grading_digest: u64,
    started: Instant,
}

impl MachineHost {
    pub fn new(
        options: DaemonOptions,
        writer: JournalWriter,
        status: HostStatus,
        node_ports: watch::Receiver<Vec<LocalNodePort>>,
    ) -> MachineHost {
        let grading_digest = grading_digest(&options.live.lab.lab);
        MachineHost { options, writer, status, node_ports, grading_digest, started: real_time::now() }
    }
}

#[async_trait]
impl Host for MachineHost {
    async fn write_journal(&self, snapshot: Snapshot, end: Option<EndReason>) -> Result<(), Text> {
        let header = JournalHeader {
            at: real_time::date(),
            grading_digest: self.grading_digest,
            lab_argument: self.options.lab_argument.clone(),
            student: self.options.live.student.clone(),
            end,
        };
        let written = self.writer.write(Journal { header, snapshot }).await;
        written.map_err(|error| cannot_write(&self.options.journals.file("now"), &error).message)
    }

    fn record_score(&self, score: BestScore) -> Result<(), Text> {
        let DaemonOptions { course, live, .. } = &self.options;
        progress::try_record(course, live.lab.name(), score).map_err(|failure| failure.message)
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
        // If this future is dropped, the channel closes and the blocking task ends at once.
        let (_guard, closed) = mpsc::channel::<()>();
        let _ = tokio::task::spawn_blocking(move || closed.recv_timeout(duration)).await;
    }
}
