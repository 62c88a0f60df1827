//! Keeps the runs that a command has failed. They used real time, so labkit cannot repeat them.

use std::path::PathBuf;

use async_trait::async_trait;
use labkit_cluster::TimelineEntry;
use labkit_files::Access;
use labkit_live::protocol::replies::{TrialView, Trials};
use labkit_live::protocol::{Client, Request, TypedRequest};
use labkit_live::trial_view;
use labkit_local::storage::State;
use labkit_local::storage::files::write_file;
use labkit_operator_trials::{Finding, Findings, TrialFinding};
use labkit_screen::Failure;
use labkit_text::text;
use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Serialize, Deserialize)]
struct FailedRun {
    view: TrialView,
    /// Those of all components.
    messages: Vec<TimelineEntry>,
}

fn file() -> Result<PathBuf, Failure> {
    Ok(State::open()?.last_trials_file())
}

pub fn store(findings: &Findings) -> Result<(), Failure> {
    let failed = |TrialFinding { check, finding }: &TrialFinding| {
        let Finding::Decided(attempt) = finding else { return None };
        let (opened, messages) = attempt.opened.clone()?;
        Some(FailedRun { view: trial_view(check, check.trial.as_ref()?, opened, false), messages })
    };
    let runs: Vec<FailedRun> = findings.trials.iter().filter_map(failed).collect();
    let runs = serde_json::to_vec(&runs).expect("a run is plain data");
    let file = file()?;
    write_file(&file, runs, Access::Private)
}

/// Answers the requests of `labkit trial` from the stored runs.
pub struct LastTrials;

#[async_trait]
impl Client for LastTrials {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let request = match request {
            Request::Trial(request) => request,
            Request::CustomKinds(request) => return Ok(request.reply(Vec::new())),
            request => return Err(Failure::bug(format!("the last trials cannot answer {request:?}"))),
        };
        // The file is a cache: running the trials again restores it.
        let stored = std::fs::read(file()?).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let runs: Vec<FailedRun> = stored.unwrap_or_default();
        let ids = runs.iter().map(|run| run.view.id.as_str()).collect::<Vec<_>>().join(", ");
        let Some(run) = runs.into_iter().find(|run| request.id.as_ref().is_none_or(|id| *id == run.view.id))
        else {
            return Err(match ids.as_str() {
                "" => Failure::usage(text!("no command has failed a trial")).next("labkit trial --help"),
                ids => Failure::usage(text!("the last command has failed only these trials: {ids}")),
            });
        };
        let view = match &request.query {
            Some(query) => {
                TrialView { timeline: query.filter(run.messages), left_out: Vec::new(), ..run.view }
            }
            None => run.view,
        };
        Ok(request.reply(Trials { trials: Vec::new(), opened: Some(view) }))
    }
}
