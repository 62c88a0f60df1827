//! Gives a lab the disk, the threads and the clock of this machine.

use std::sync::mpsc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use jiff::Timestamp;
use labkit_cluster::{LocalNodePort, ServedEndpoints};
use labkit_course::page::QuizId;
use labkit_course::{LabFolder, Submission};
use labkit_live::protocol::replies::HostStatus;
use labkit_live::{BestScore, Host, Machine};
use labkit_practice::record::{Event, Fact};
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Report;
use labkit_screen::Failure;
use labkit_sim::watch;
use labkit_text::Text;
use labkit_work::Changes;

use super::DaemonOptions;
use super::idle::Activity;
use super::writer::WorkWriter;
use crate::storage::{current_student, progress, real_time, record};

pub(super) struct MachineHost {
    /// `None` for a lab without tasks.
    work: Option<Storage>,
    status: HostStatus,
    node_ports: watch::Receiver<Vec<LocalNodePort>>,
    activity: Activity,
    machine: ThisMachine,
}

/// Where the student's work and points are stored.
pub(super) struct Storage {
    pub options: DaemonOptions,
    pub writer: WorkWriter,
}

impl MachineHost {
    pub fn new(
        served: &ServedEndpoints,
        env: Vec<(String, String)>,
        node_ports: watch::Receiver<Vec<LocalNodePort>>,
        activity: Activity,
        work: Option<Storage>,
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
        MachineHost { work, status, node_ports, activity, machine: ThisMachine::new() }
    }
}

#[async_trait]
impl Host for MachineHost {
    fn machine(&self) -> &dyn Machine {
        &self.machine
    }

    async fn store(&self, changes: Changes) -> Result<(), Text> {
        let Some(Storage { writer, .. }) = &self.work else { return Ok(()) };
        writer.store(changes).await
    }

    fn permit_loss(&self) -> Result<(), Failure> {
        self.work.as_ref().map_or(Ok(()), |work| work.writer.permit_loss())
    }

    fn record_score(&self, score: BestScore) -> Result<(), Text> {
        let Some(Storage { options, .. }) = &self.work else { return Ok(()) };
        progress::try_record(&options.course, options.live.lab.name(), score)
            .map_err(|failure| failure.message)
    }

    fn record_prediction(&self, quiz: QuizId, is_right: bool) -> Result<(), Text> {
        let Some(occupant) = self.work.as_ref().and_then(|work| work.options.place.occupant()) else {
            return Ok(());
        };
        let event = Event { at: real_time::date(), fact: Fact::Prediction { quiz, is_right, reviews: None } };
        record::add(&occupant.owner.course, event).map_err(|failure| failure.message)
    }

    fn remember_student(&self, id: &str) -> Result<(), Text> {
        // In a class, the link decides who the student is.
        let outside_class = self.work.as_ref().filter(|work| !work.options.live.is_in_class);
        let Some(occupant) = outside_class.and_then(|work| work.options.place.occupant()) else {
            return Ok(());
        };
        current_student::correct(&occupant.owner.course, id).map_err(|failure| failure.message)
    }

    fn status(&self) -> HostStatus {
        HostStatus { node_ports: self.node_ports.borrow().clone(), ..self.status.clone() }
    }

    fn note_request(&self) -> Option<Text> {
        self.activity.note_request().or_else(|| self.work.as_ref()?.writer.take_warning())
    }
}

pub(super) struct ThisMachine {
    started: Instant,
}

impl ThisMachine {
    pub fn new() -> ThisMachine {
        ThisMachine { started: real_time::now() }
    }
}

#[async_trait]
impl Machine for ThisMachine {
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

    fn calendar(&self) -> fn() -> Timestamp {
        real_time::date
    }
}
