//! The settings of a running lab, and the start of its session. They are the same on every host.

use std::sync::Arc;

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_cluster::node::WorkstationDisk;
use labkit_cluster::{BootError, Cluster};
use labkit_course::LabFolder;
use labkit_course::variants::starting_seed;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_sim::{Seed, World, watch};
use labkit_text::{Language, Text, text};
use labkit_work::Work;
use parking_lot::Mutex;

use super::open_work::{Computer, OpenWork};
use crate::session::snapshot::Snapshot;
use crate::session::{Session, TaskPace};

/// The running lab, its student and the work. A host keeps them when the lab restarts.
#[derive(Debug, Clone)]
pub struct LiveOptions {
    pub lab: LabFolder,
    /// The student's ID. Clones share it, so a correction is kept when the lab restarts.
    pub student: watch::Sender<Option<String>>,
    /// Language of the person who started the lab.
    pub language: Language,
    pub pace: TaskPace,
    /// Whether a class server receives the work, so that the student submits nothing.
    pub is_in_class: bool,
    pub disk: WorkstationDisk,
    pub(super) work: Arc<Mutex<OpenWork>>,
}

impl LiveOptions {
    pub fn new(lab: LabFolder, student: Option<String>, language: Language) -> LiveOptions {
        let work = OpenWork::new(Work::new(lab.name()), Computer::default(), &lab.lab);
        LiveOptions {
            lab,
            student: watch::Sender::new(student),
            language,
            pace: TaskPace::Auto,
            is_in_class: false,
            disk: WorkstationDisk::default(),
            work: Arc::new(Mutex::new(work)),
        }
    }

    /// Returns the pace that applies. The page of a guided lab never asks the student to open a task.
    pub fn pace(&self) -> TaskPace {
        if self.lab.lab.guided { TaskPace::Auto } else { self.pace }
    }

    pub fn student(&self) -> Option<String> {
        self.student.borrow().clone()
    }

    /// Sets the student's ID, unless there is one.
    pub fn set_student_if_none(&self, student: Option<String>) {
        if self.student().is_none() {
            self.student.send_replace(student);
        }
    }

    /// Returns the seed of the variants. Saved work keeps its own, whichever ID is entered later. In a practice exam, the
    /// time of its start takes the place of the ID, so that no two exams have the same values.
    pub fn variant_seed(&self, snapshot: Option<&Snapshot>) -> u64 {
        let of_exam = self.lab.lab.practice_attempt().map(|attempt| attempt.started.to_string());
        let id = of_exam.or_else(|| self.student());
        snapshot.map_or_else(|| starting_seed(self.lab.name(), id.as_deref()), |snapshot| snapshot.seed)
    }

    /// Boots the cluster with the student's variants, as a graded run does.
    pub async fn boot_cluster(
        &self,
        world: &World,
        snapshot: Option<&Snapshot>,
    ) -> Result<Cluster, BootError> {
        let spec = self.lab.draw_variants(Seed(self.variant_seed(snapshot))).0.cluster;
        crate::session::boot_cluster(world, &spec, snapshot).await
    }

    /// Returns advice for a student whose work has the variants of `seed`, unless they are those of the student's ID.
    pub fn student_advice(lab: &LabFolder, student: Option<&str>, seed: u64) -> Option<Text> {
        let is_review = labkit_course::drills::parse_review_name(lab.name()).is_some();
        if lab.lab.variants.is_empty() || lab.lab.practice_attempt().is_some() || is_review {
            return None;
        }
        match student {
            None => Some(text!(
                "This lab differs between students. If an instructor will grade it, enter your ID with `labkit student ID`. Your work is kept."
            )),
            Some(_) if starting_seed(lab.name(), student) == seed => None,
            Some(id) if lab.lab.assigns_variants() => Some(text!(
                "An exam is graded with the values of your own ID, but this work was not started as {id} and has other values. If {id} is your ID, run `labkit reset` and redo the tasks."
            )),
            Some(id) => Some(text!(
                "Some names and numbers in this lab depend on the student ID. You began before you entered {id}, so you have another version of the lab. It counts in grading, unless it is a classmate's or your instructor requires your own. To start over with your own version, run `labkit reset`."
            )),
        }
    }

    /// Fails if the lab is an exam with variants, and no student is named.
    pub fn require_student(lab: &LabFolder, student: Option<&str>) -> Result<(), Failure> {
        if lab.lab.assigns_variants() && !lab.lab.variants.is_empty() && student.is_none() {
            return Err(Failure::usage(text!(
                "this exam has different values for each student, so it needs your student ID"
            )));
        }
        Ok(())
    }

    /// Sets the time limit of a session that has just started, if its mode has one. `latest` is the latest attempt that
    /// the host knows, and the result replaces it. Restored work keeps the limit of the attempt in which it was done.
    pub fn limit_time(
        session: &Session,
        restored: Option<&Snapshot>,
        latest: Option<ExamAttempt>,
        calendar: fn() -> Timestamp,
    ) -> Option<ExamAttempt> {
        if !session.mode().has_time_limit() {
            return None;
        }
        let restored_attempt = restored.and_then(|snapshot| snapshot.exam);
        let attempt = match session.lab().practice_attempt().or(restored_attempt) {
            Some(attempt) => attempt,
            None => ExamAttempt::current(latest, session.lab().minutes, calendar()),
        };
        session.limit_time(attempt, calendar);
        match latest {
            Some(latest) if latest.attempt >= attempt.attempt => Some(latest),
            _ => Some(attempt),
        }
    }

    /// Runs the lab's setup, and replays the snapshot. Also returns the steps that had another result this time.
    pub fn start_session<'a>(
        &'a self,
        cluster: Cluster,
        snapshot: Option<&'a Snapshot>,
    ) -> BoxFuture<'a, (Session, Vec<String>)> {
        Box::pin(async move {
            let session = Session::start(self.lab.clone(), cluster, self.variant_seed(snapshot)).await;
            session.set_pace(self.pace());
            if let Some(snapshot) = snapshot {
                let differing_steps = session.restore(snapshot).await;
                return (session, differing_steps);
            }
            session.keep_limited_tries(|| {
                let current = self.work.lock().current()?;
                // Work whose current entry cannot be rebuilt has no tries to carry over.
                Some(self.journal_of(current).ok()?.snapshot)
            });
            (session, Vec::new())
        })
    }
}
