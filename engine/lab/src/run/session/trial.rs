//! Opens the run of a trial for the student.

use futures::FutureExt;
use futures::future::BoxFuture;
use serde_json::Value;

use super::Session;
use crate::results::query::Query;
use crate::results::report::{Report, TaskReport};
use crate::run::checks::Check;
use crate::run::grade::{complete_report, empty};
use crate::run::trial::{Outcome, carry_out, last_start, stopped_unexpectedly};
use crate::syntax::document::list_of;
use crate::text::{Text, text};

impl Session {
    /// Repeats the last run of a trial, and returns a report of it with the messages that match `query`. `id` is that of
    /// its check.
    pub fn trial<'a>(&'a self, id: &'a str, query: Query) -> BoxFuture<'a, Result<Report, Text>> {
        Box::pin(async move {
            let run = &self.inner.run;
            let (check, trial) = self.find_trial(id)?;
            let mut report = empty(self.lab(), self.inner.seed, "trial");
            let (id, title) = (check.id.clone(), Some(check.title.clone()));
            let finish = move |_, Outcome { run, checks }| {
                async move {
                    report.warnings.extend(checks.as_ref().err().cloned());
                    report.tasks = vec![TaskReport { id, title, checks: checks.unwrap_or_default() }];
                    if let Some(run) = run {
                        complete_report(&run, &mut report, Value::Null);
                        report.timeline = query.select(
                            &run.cluster.world().trace().since(run.picture_start()),
                            &run.load_ids(),
                            &report.faults,
                            &Default::default(),
                        );
                    }
                    report
                }
                .boxed()
            };
            let report = carry_out(run, last_start(run, trial)?, trial, &check.secrets, finish).await;
            report.ok_or_else(stopped_unexpectedly)
        })
    }

    /// Finds a trial of the tasks that have begun, the latest task first.
    fn find_trial(&self, id: &str) -> Result<(&Check, &crate::run::checks::TrialCheck), Text> {
        let begun = &self.lab().tasks[..=self.locked().task];
        let trials = || {
            begun
                .iter()
                .rev()
                .flat_map(|task| &task.checks)
                .filter_map(|check| Some((check, check.trial.as_ref()?)))
        };
        trials().find(|(check, _)| check.id == id).ok_or_else(|| {
            let ids = list_of(trials().map(|(check, _)| check.id.as_str()));
            text!("there is no trial `{id}`; available: {ids}")
        })
    }
}
