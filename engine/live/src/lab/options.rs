//! The settings of a running lab, and the start of its session. They are the same on every host.

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_cluster::Cluster;
use labkit_cluster::node::WorkstationDisk;
use labkit_lab::{ExamAttempt, LabFolder, Language, Session, Snapshot, student_seed, text};

use crate::failure::Failure;
use crate::journal::Work;

/// The running lab and its student. A host keeps them when the lab restarts.
#[derive(Debug, Clone)]
pub struct LiveOptions {
    pub lab: LabFolder,
    /// Seed of the lab's variants.
    pub variants: u64,
    /// The student whose variants these are, if one was named.
    pub student: Option<String>,
    /// Language of the person who started the lab.
    pub language: Language,
    pub(crate) disk: WorkstationDisk,
}

impl LiveOptions {
    pub fn new(lab: LabFolder, student: Option<String>, language: Language) -> LiveOptions {
        let variants = student.as_deref().map_or(1, |student| student_seed(lab.name(), student));
        LiveOptions { lab, variants, student, language, disk: WorkstationDisk::default() }
    }

    /// Fails if the lab is an exam with variants, and no student is named.
    pub fn require_student(lab: &LabFolder, student: Option<&str>) -> Result<(), Failure> {
        if lab.lab.mode().assigns_variants() && !lab.lab.variants.is_empty() && student.is_none() {
            return Err(Failure::usage(text!(
                "this exam has different values for each student, so it needs your student ID"
            )));
        }
        Ok(())
    }

    /// Takes over the files of saved work, and its student if none is named yet. Returns its snapshot.
    pub fn adopt(&mut self, work: Work, now: Timestamp) -> Snapshot {
        if let (None, Some(student)) = (&self.student, work.student) {
            self.variants = student_seed(self.lab.name(), &student);
            self.student = Some(student);
        }
        work.files.restore(&self.disk.files(now), now);
        work.snapshot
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
        let current = || ExamAttempt::current(latest, session.lab().minutes, calendar());
        let attempt = restored.and_then(|snapshot| snapshot.exam).unwrap_or_else(current);
        session.limit_time(attempt, calendar);
        latest.filter(|latest| latest.attempt >= attempt.attempt).or(Some(attempt))
    }

    /// Runs the lab's setup, and replays the snapshot. Also returns the steps that had another result this time.
    pub fn start_session<'a>(
        &'a self,
        cluster: Cluster,
        snapshot: Option<&'a Snapshot>,
    ) -> BoxFuture<'a, (Session, Vec<String>)> {
        Box::pin(async move {
            let variants = snapshot.map_or(self.variants, |snapshot| snapshot.seed);
            let session = Session::start(self.lab.clone(), cluster, variants).await;
            let trouble = match snapshot {
                Some(snapshot) => session.restore(snapshot).await,
                None => Vec::new(),
            };
            (session, trouble)
        })
    }
}
