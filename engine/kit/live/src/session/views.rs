//! The history of a live lab as a student sees it: see [`labkit_replay::hidden_setup`].

use std::collections::BTreeSet;

use labkit_cluster::RequestReport;
use labkit_replay::hidden_setup::{SetupFilter, hide_in_report};
use labkit_replay::report::{complete_report, empty};
use labkit_reports::query::Query;
use labkit_reports::report::{FaultReport, Report};
use labkit_sim::{Record, RecordId};
use serde_json::json;

use super::Session;

impl Session {
    /// All faults injected so far, by the lab or by the student. A lab may hide its own until it is complete.
    pub fn faults(&self) -> Vec<FaultReport> {
        let mut faults = self.inner.run.fault_reports();
        let is_complete = self.is_complete();
        faults.retain(|fault| is_complete || !self.lab().hides_fault(&fault.id));
        faults
    }

    /// A report of the run so far: steps, faults and the messages that match `query`. It evaluates no checks.
    pub fn timeline_report(&self, query: &Query) -> Report {
        let run = &self.inner.run;
        let mut report = empty(self.lab(), self.inner.seed, "live");
        complete_report(run, &mut report, json!(self.inner.variants));
        let is_over = self.is_complete() || !self.mode().has_tasks();
        hide_in_report(&mut report, self.lab(), &self.hidden_setups(), is_over);
        let trace = self.cluster().world().trace().records();
        let hidden = self.hidden_records(&mut SetupFilter::default(), &trace);
        (report.timeline, report.left_out) = query.select(&trace, &run.load_ids(), &report.faults, &hidden);
        report
    }

    /// Removes the requests of hidden setups from a list, and returns whether it had any.
    pub fn hide_setup_requests(&self, requests: &mut Vec<RequestReport>) -> bool {
        let hidden = self.hidden_setups();
        let count = requests.len();
        requests.retain(|request| {
            !hidden.iter().any(|task| self.inner.run.was_setting_up(*task, request.received))
        });
        requests.len() < count
    }

    pub(super) fn hidden_records(&self, filter: &mut SetupFilter, trace: &[Record]) -> BTreeSet<RecordId> {
        filter.read(trace, &self.hidden_setups(), &self.inner.run.task_setups(), self.inner.run.booted())
    }

    pub(super) fn hidden_setups(&self) -> Vec<usize> {
        let begun = self.inner.run.task_setups().len();
        let state = self.inner.state.lock();
        self.inner.setup_policy.hidden(begun, |task| state.done.contains_key(&task))
    }
}
