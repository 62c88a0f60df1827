//! What a graded run keeps besides its report: its messages, its writes or its objects.

use std::collections::BTreeSet;

use labkit_checks::YOUR_TURN;
use labkit_cluster::{RequestReport, StateChange};
use labkit_course::LabFolder;
use labkit_reports::picture::{Excerpt, Extractor, Sources, Writes, is_pictured_key};
use labkit_reports::report::Report;
use labkit_reports::store_history::{self, READ_TIMEOUT, StoreHistory};
use labkit_run::state::Run;
use labkit_sim::{Record, RecordId};

use crate::hidden_setup::{SetupFilter, SetupPolicy, hide_in_report};
use crate::observation::Observation;
use crate::options::GradeOptions;

/// What to keep of a run. The report is the same in every case.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Keep {
    #[default]
    Report,
    /// All messages and writes.
    History,
    /// All messages, the writes that a picture shows, and the objects at the end.
    Picture,
    /// The objects.
    Observation,
}

/// The report of a graded run, with the further data that [`Keep`] has asked for.
#[derive(Debug, Default)]
pub struct GradedRun {
    pub report: Report,
    pub trace: Vec<Record>,
    /// `None` if it was not asked for, or if etcd could not be read at the end.
    pub store: Option<StoreHistory>,
    pub observation: Observation,
    states: Vec<StateChange>,
    requests: Vec<RequestReport>,
    loads: BTreeSet<String>,
    /// For each task, the last record before its setup and the last one of it.
    task_setups: Vec<(RecordId, RecordId)>,
    /// The last record of the boot.
    booted: RecordId,
    /// The last record before the grader healed the remaining faults.
    end: RecordId,
}

/// A graded run as `labkit timeline` shows it.
#[derive(Debug)]
pub struct RunHistory {
    /// Without the setups of the tasks that have not passed, unless the answers are revealed.
    pub report: Report,
    /// `None` if etcd could not be read at the end.
    pub store: Option<StoreHistory>,
}

impl GradedRun {
    pub(crate) fn of_report(report: Report) -> GradedRun {
        GradedRun { report, ..GradedRun::default() }
    }

    /// Heals the faults of a run that has ended, and reads what is to be kept. The caller adds the observation, which it
    /// takes before the faults are healed.
    pub(crate) async fn heal_and_read(run: &Run, mut report: Report, keep: Keep) -> GradedRun {
        let end = run.last_message();
        let states = run.simulation().state_changes(0);
        // etcd cannot answer without a majority.
        report.bugs.extend(run.heal_all().await);
        if matches!(keep, Keep::Report | Keep::Observation) {
            return GradedRun::of_report(report);
        }
        let trace = run.cluster.world().trace().records();
        let requests = run.simulation().request_reports().all();
        let store = if keep == Keep::Picture {
            store_history::history_since(run.simulation(), 0, is_pictured_key, READ_TIMEOUT).await
        } else {
            store_history::history(run.simulation()).await
        };
        GradedRun {
            report,
            trace,
            store,
            observation: Observation::default(),
            states,
            requests,
            loads: run.load_ids(),
            task_setups: run.task_setups(),
            booted: run.booted(),
            end,
        }
    }

    /// Returns the whole report, and the history that the student may see. Requires [`Keep::History`].
    pub fn into_history(self, lab: &LabFolder, options: &GradeOptions) -> (Report, RunHistory) {
        let GradedRun { report, trace, store, task_setups, booted, .. } = self;
        let has_passed = |task: usize| {
            options.reveal_answers || report.tasks[task].checks.iter().all(|check| check.verdict.is_good())
        };
        let hidden = SetupPolicy::of(lab).hidden(task_setups.len(), has_passed);
        let mut shown = report.clone();
        hide_in_report(&mut shown, &lab.lab, &hidden, (0..report.tasks.len()).all(has_passed));
        let records = SetupFilter::default().read(&trace, &hidden, &task_setups, booted);
        shown.timeline.retain(|entry| !records.contains(&entry.id));
        (report, RunHistory { report: shown, store })
    }

    /// Returns the content for pictures of the run. Requires [`Keep::Picture`].
    pub fn into_excerpt(self, lab: &LabFolder, options: &GradeOptions) -> (Report, Excerpt) {
        let GradedRun { report, trace, store, states, requests, loads, task_setups, end, .. } = self;
        let sources = Sources {
            trace: &trace[..trace.partition_point(|record| record.id <= end)],
            states: &states,
            store: store.as_ref(),
            faults: &report.faults,
            loads: &loads,
            start: task_setups.first().map_or(end, |(_, after)| *after),
            hidden: &BTreeSet::new(),
        };
        let mut excerpt = Extractor::read_run(sources, &report, &task_setups);
        if options.trusted {
            excerpt.hidden_task = lab.lab.tasks.iter().position(|task| task.id == YOUR_TURN);
            excerpt.writes = Writes::of(sources.trace, requests);
        }
        (report, excerpt)
    }
}
