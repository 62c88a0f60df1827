//! Grades one submission on a real cluster: reserves the cluster, runs the lab, and cleans up.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::FutureExt;
use labkit_api::duration::format_duration;
use labkit_course::{LabFolder, Submission};
use labkit_replay::report::empty;
use labkit_replay::{GradeOptions, Grading};
use labkit_reports::report::{ClusterReport, Report};
use labkit_run::cluster::LabCluster;
use labkit_sim::{Pace, World};
use labkit_text::{Text, text};

use crate::cluster::{Notice, Purpose, RealCluster};
use crate::error::ClusterError;
use crate::guard::BuiltImage;
use crate::rules::PODS_MAX;

/// The real time after which no step of a submission runs, for each task of the lab.
const STEPS_TIME: Duration = Duration::from_secs(3 * 60);
/// The time for the checks of a task, which includes the downloads of images.
const CHECKS_TIME: Duration = Duration::from_secs(15 * 60);

const INTERRUPTION_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A submission to grade on a real cluster. The lab and the steps must be portable.
#[derive(Clone, Copy)]
pub struct RealGrading<'a> {
    pub lab: &'a LabFolder,
    pub submission: &'a Submission,
    pub options: &'a GradeOptions,
    pub context: &'a str,
    pub image: Option<&'a BuiltImage>,
    /// Ends the run early. The cluster is still cleaned up.
    pub interrupted: &'a AtomicBool,
    pub notify: &'a (dyn Fn(Notice) + Sync),
}

/// Fails for a submission that only the simulation can replay, with the reason.
pub fn require_portable_steps(submission: &Submission) -> Result<(), Text> {
    if submission.played.is_some() || submission.script.is_some() {
        return Err(text!("a real cluster grades manifests, and this submission is a recording or a script"));
    }
    for (index, step) in submission.steps.iter().enumerate() {
        if let Some(verb) = step.simulated_part() {
            let number = index + 1;
            return Err(text!("step {number} of the submission is `{verb}`, which needs the simulation"));
        }
    }
    Ok(())
}

impl RealGrading<'_> {
    /// Starts its own async runtime, so it must not be called from within one.
    pub fn run(self) -> Result<Report, ClusterError> {
        labkit_sim::run(Pace::Wall, self.options.seed, |world| self.run_in(world))
    }

    async fn run_in(self, world: World) -> Result<Report, ClusterError> {
        let pod_security = self.lab.lab.real_cluster.as_ref().and_then(|spec| spec.pod_security);
        let purpose =
            Purpose::Grading { pod_security: pod_security.unwrap_or_default(), image: self.image.cloned() };
        let cluster = tokio::select! {
            biased;
            () = self.interruption() => return Err(ClusterError::Interrupted),
            opened = RealCluster::open(&world, self.context, purpose, self.notify) => opened?,
        };
        let graded = self.grade(&cluster).await;
        let failed_pulls = cluster.workloads().failed_pulls();
        let closed = cluster.close().await;
        let arrivals = cluster.arrivals_in_default();
        if !arrivals.is_empty() {
            (self.notify)(Notice::Kept(arrivals));
        }
        let mut report = graded?;
        // The grade stands. The next run tries again, and does not begin on a cluster that is not clean.
        report.warnings.extend(closed.err().map(|error| error.message(self.context)));
        report.cluster = Some(ClusterReport { failed_pulls, ..cluster.report().clone() });
        Ok(report)
    }

    /// Runs the lab on an open cluster. Fails instead of returning a low grade if the cluster may be to blame.
    async fn grade(self, cluster: &Arc<RealCluster>) -> Result<Report, ClusterError> {
        let RealGrading { lab, submission, options, .. } = self;
        let nodes = lab.lab.cluster.nodes.clone().unwrap_or_default();
        cluster.require_health(&nodes)?;
        let tasks = u32::try_from(lab.lab.tasks.len()).unwrap_or(u32::MAX);
        let until = cluster.world().clock().elapsed() + STEPS_TIME * tasks;
        let time_max = (STEPS_TIME + CHECKS_TIME) * tasks;
        let run = Grading { until, ..Grading::of(lab, submission, options) }.run_on(cluster.clone());
        let unfinished = empty(&lab.lab, options.seed, &options.submission);
        let report = tokio::select! {
            biased;
            () = self.interruption() => return Err(ClusterError::Interrupted),
            () = cluster.failed() => unfinished,
            () = cluster.overloaded() => {
                let warning = text!("labkit has ended the run, because the submission has more than {PODS_MAX} pods");
                return Ok(Report { warnings: vec![warning], ..unfinished });
            }
            () = tokio::time::sleep(time_max) => {
                Report { bugs: vec![format!("the run exceeded {}", format_duration(time_max))], ..unfinished }
            }
            ended = AssertUnwindSafe(run).catch_unwind() => {
                ended.unwrap_or_else(|_| Report { bugs: vec!["the grader has panicked".to_owned()], ..unfinished })
            }
        };
        if report.passed() {
            return Ok(report);
        }
        // A failed check counts only if the cluster has worked.
        if let Some(error) = cluster.take_failure() {
            return Err(error);
        }
        cluster.require_health(&nodes)?;
        Ok(report)
    }

    /// Waits until the run is interrupted.
    async fn interruption(self) {
        while !self.interrupted.load(Ordering::Relaxed) {
            tokio::time::sleep(INTERRUPTION_POLL_INTERVAL).await;
        }
    }
}
