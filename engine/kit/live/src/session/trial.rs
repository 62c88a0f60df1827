//! Opens the run of a trial for the student. Nothing of a run is kept but its start, so this repeats it.

use std::collections::BTreeSet;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_checks::trial_run::{
    Outcome, carry_out, has_passed, opened_version, start_to_open, stopped_unexpectedly,
};
use labkit_checks::{Check, TrialCheck, start_with_seed};
use labkit_cluster::TimelineEntry;
use labkit_cluster::timeline::timeline_of;
use labkit_notation::duration::millis;
use labkit_reports::picture::{
    ComponentStates, Extractor, MessageGroup, Picture, Selection, Sources, is_pictured_key,
};
use labkit_reports::program_timeline::program_timeline;
use labkit_reports::query::Query;
use labkit_reports::report::{Report, StepKind, TaskReport, timeline_excerpt};
use labkit_reports::store_history::{self, READ_TIMEOUT};
use labkit_run::Secrets;
use labkit_run::state::Run;
use labkit_text::Text;

use super::Session;
use super::picture::component_states;

/// Maximum number of lines in the summary of a timeline.
const SUMMARY_LINES_MAX: usize = 50;

/// Maximum number of frames for messages.
const FRAMES_MAX: usize = 150;

/// The run of a trial. Its times count from the first step, or from the start of its program.
#[derive(Debug, Clone, Default)]
pub struct OpenedTrial {
    /// The steps, faults, messages and bugs, and one task with the trial's checks.
    pub report: Report,
    /// What the steps and the generated faults have done.
    pub does: Text,
    /// A program's lasting error, and the reason why the checks have no verdicts.
    pub problem: Option<Text>,
    pub picture: Picture,
}

impl Session {
    /// Returns the trial that explains a check: the first one that has not passed, or else the last one.
    pub fn trial_of<'a>(&self, check: &'a Check) -> Option<&'a TrialCheck> {
        let trials = check.trials();
        trials.iter().find(|trial| !has_passed(&self.inner.run, trial)).or(trials.last()).copied()
    }

    /// Repeats the last run of `trial`, which belongs to `check`. The report has the messages that match `query`, or a
    /// summary if there is none. `seed` selects another run of a program's trial.
    pub fn trial<'a>(
        &'a self,
        check: &'a Check,
        trial: &'a TrialCheck,
        query: Option<Query>,
        seed: Option<u64>,
    ) -> BoxFuture<'a, Result<OpenedTrial, Text>> {
        Box::pin(async move {
            let run = &self.inner.run;
            let visibility = component_states(self.lab());
            let finish = move |trial: TrialCheck, outcome: Outcome| {
                open(outcome, query.map_or_else(|| View::of(&trial), View::Matching), visibility).boxed()
            };
            let start = match seed {
                Some(seed) => start_with_seed(run, trial, seed).await?,
                None => start_to_open(run, trial).await?,
            };
            let version = opened_version(run, trial, &start);
            let opened = carry_out(run, start, trial, finish).await;
            let mut opened = opened.ok_or_else(stopped_unexpectedly)?;
            opened.does = Text::joined([&opened.does].into_iter().chain(&version), " ");
            opened.mask(&check.secrets);
            Ok(opened)
        })
    }
}

/// The messages that a timeline shows.
enum View {
    Summary,
    /// What the programs have done.
    Programs,
    Matching(Query),
}

impl View {
    fn of(trial: &TrialCheck) -> View {
        if trial.program.is_some() { View::Programs } else { View::Summary }
    }
}

/// Opens the run of a command, which cannot be repeated. Also returns the messages of all components.
pub async fn open_with_messages(outcome: Outcome, secrets: &Secrets) -> (OpenedTrial, Vec<TimelineEntry>) {
    let all =
        open(outcome.clone(), View::Matching(Query::default()), ComponentStates::Shown).await.report.timeline;
    let mut opened = open(outcome, View::Programs, ComponentStates::Shown).await;
    opened.mask(secrets);
    (opened, all)
}

/// Converts the outcome of a trial to what the student sees.
async fn open(outcome: Outcome, view: View, visibility: ComponentStates) -> OpenedTrial {
    let mut opened = OpenedTrial { does: outcome.does, ..OpenedTrial::default() };
    let mut problems: Vec<Text> = outcome.lasting_error.into_iter().collect();
    match outcome.checks {
        Ok(checks) => opened.report.tasks.push(TaskReport { id: String::new(), title: None, checks }),
        Err(reason) => problems.push(reason),
    }
    opened.problem = problems.into_iter().reduce(|error, reason| Text::joined([&error, &reason], "\n"));
    if let Some(run) = outcome.run {
        opened.picture = read_run(&run, &mut opened.report, view, visibility).await;
        opened.count_from(millis(run.task_start().at));
    }
    // The condition of a wait is CEL, which is not for students.
    opened.report.steps.retain(|step| step.kind != StepKind::WaitUntil);
    for step in &mut opened.report.steps {
        step.command = step.with_objects();
    }
    opened
}

/// Completes the report with what has happened since the boot, and returns the picture of it.
async fn read_run(run: &Run, report: &mut Report, view: View, visibility: ComponentStates) -> Picture {
    let world = run.cluster.world();
    let start = run.booted();
    let loads = run.load_ids();
    let hidden = BTreeSet::new();
    report.steps = run.steps();
    report.faults = run.fault_reports();
    report.bugs = world.bugs();
    let trace = world.trace().records();
    let states = run.simulation().state_changes(0);
    let store = store_history::history_since(run.simulation(), 0, is_pictured_key, READ_TIMEOUT).await;
    let sources = Sources {
        trace: &trace,
        states: &states,
        store: store.as_ref(),
        faults: &report.faults,
        loads: &loads,
        start,
        hidden: &hidden,
    };
    let excerpt = Extractor::live(visibility).read(sources, &BTreeSet::new());
    let records = &trace[trace.partition_point(|record| record.id <= start)..];
    let (timeline, gaps) = match view {
        View::Programs => program_timeline(timeline_of(records)),
        View::Summary => {
            (excerpt.summary(SUMMARY_LINES_MAX).groups.iter().map(line_of).collect(), Vec::new())
        }
        View::Matching(query) if query == Query::default() => timeline_excerpt(records, &loads, report),
        View::Matching(query) => query.select(records, &loads, &report.faults, &hidden),
    };
    report.timeline = timeline;
    report.left_out = gaps;
    excerpt.picture(&Selection::default(), FRAMES_MAX).unwrap_or_default()
}

fn line_of(group: &MessageGroup<'_>) -> TimelineEntry {
    let text = match group.ids.len() {
        1 => group.text.clone(),
        count => format!("{} ×{count}", group.text),
    };
    TimelineEntry { text, ..group.first.clone() }
}

impl OpenedTrial {
    /// Lets the times count from the start of the trial's task, as those in the sentences of its checks do.
    fn count_from(&mut self, start_ms: u64) {
        let Report { steps, faults, timeline, left_out, .. } = &mut self.report;
        let shift = |at_ms: &mut u64| *at_ms = at_ms.saturating_sub(start_ms);
        steps.iter_mut().map(|step| &mut step.at_ms).for_each(shift);
        timeline.iter_mut().map(|entry| &mut entry.at_ms).for_each(shift);
        left_out.iter_mut().flat_map(|gap| [&mut gap.from_ms, &mut gap.to_ms]).for_each(shift);
        self.picture.frames.iter_mut().map(|frame| &mut frame.at_ms).for_each(shift);
        for fault in faults {
            shift(&mut fault.at_ms);
            fault.healed_ms.iter_mut().for_each(shift);
        }
    }

    /// Masks the secret variants in the steps and their errors. The messages stay as the cluster has sent them.
    fn mask(&mut self, secrets: &Secrets) {
        let found = |text: &Text| text.map(|text| secrets.mask_cluster_text(text));
        let found_plain = |text: &str| found(&Text::plain(text)).en;
        self.problem = self.problem.as_ref().map(found);
        for step in &mut self.report.steps {
            step.command = secrets.mask_check_text(&step.command);
            step.output = found_plain(&step.output);
            step.error = step.error.as_deref().map(found_plain);
            step.localized_error = step.localized_error.as_ref().map(found);
        }
    }
}
