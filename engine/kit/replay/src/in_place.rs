//! Grades a submission on a real cluster. It has the same player, but no second world in which the judge could look ahead.

use std::sync::Arc;

use labkit_checks::{judge_in_place, verdicts};
use labkit_reports::report::Report;
use labkit_run::cluster::LabCluster;
use labkit_run::state::Run;

use crate::grade::Grading;
use crate::replay::Replay;
use crate::report::{complete_report, empty};

impl Grading<'_> {
    /// Grades in real time, on a cluster that has only what was there before. The lab and the submission must be portable.
    pub async fn run_on(self, cluster: Arc<dyn LabCluster>) -> Report {
        let (mut script, variants) = self.script();
        for check in script.lab.tasks.iter_mut().flat_map(|task| &mut task.checks) {
            check.shorten_default_windows();
        }
        let script = Arc::new(script);
        let run = Run::on(cluster, script.run_settings());
        script.configure(&run);
        let mut report = empty(&script.lab, self.options.seed, &self.options.submission);
        let mut replay = Replay::begin(&script, &run, &mut report.bugs).await;
        // After a failed setup, the verdicts would mean nothing, and each would take its real time.
        while report.bugs.is_empty()
            && let Some(index) = replay.play_task(&mut || {}).await
        {
            let task = &script.lab.tasks[index];
            let judged = judge_in_place(&run, task, &std::mem::take(&mut replay.watches)).await;
            report.tasks[index].checks = verdicts(task, judged, run.audience());
            run.note_verdicts(index, &task.id, &report.tasks[index].checks);
            (self.progress)(index + 1, script.tasks.len());
        }
        replay.complete(&mut report);
        complete_report(&run, &mut report, variants);
        self.annotated(report, &script)
    }
}
