//! The requests to a lab on a real cluster: which ones it refuses, and how the others meet the judge and the cluster's failures.

use std::convert::Infallible;
use std::time::Duration;

use labkit_checks::{Check, TrialCheck};
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};

use crate::protocol::requests::Clock;
use crate::protocol::{Property, Reply, Request};
use crate::session::Session;
use crate::session::in_place::Trials;

/// The time between two messages about the judge's progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// Rejects the requests that need the simulation.
pub(super) fn permit(session: &Session, request: &Request) -> Result<(), Failure> {
    let Some(cluster) = session.real_cluster() else { return Ok(()) };
    let context = cluster.context;
    let name = &session.lab().metadata.name;
    if request.has(Property::Portable) {
        return Ok(());
    }
    let failure = match request {
        Request::Clock(Clock { forward_ms: 0 }) => return Ok(()),
        Request::Submit(_) | Request::SubmitCurrent(_) => Failure::usage(text!(
            "the points on the cluster {context} are practice, and labkit has no recording of your work to submit"
        ))
        .next(text!("submit your manifests instead; to test them, run labkit run {name} --submission DIR")),
        _ if request.has(Property::Moves) => {
            Failure::usage(text!("only the simulation can return to an earlier state, and this lab runs on the cluster {context}"))
                .next(text!("to start over, run labkit stop, and then start the lab again"))
        }
        _ => Failure::usage(text!("this needs the simulation, and this lab runs on the cluster {context}"))
            .next(text!("to use the simulation, run labkit stop, and then labkit shell {name}")),
    };
    Err(failure)
}

/// Waits for the judge, and lets it run the trials. Returns whether it has judged anything.
pub(super) async fn conclude(
    session: &Session,
    language: Language,
    events: impl Fn(Reply),
) -> Result<bool, Failure> {
    if session.is_simulated() {
        return Ok(false);
    }
    let mut notice = describe_trials(&session.task().checks).map(|notice| notice.in_language(language));
    let has_result = tokio::select! {
        biased;
        concluded = session.conclude(Trials::Run) => concluded?,
        never = report_progress(session, language, &events, &mut notice) => match never {},
    };
    if !has_result {
        return Ok(false);
    }
    // Quick trials end before the first message about their progress.
    if let Some(notice) = notice {
        events(Reply::Warning(notice));
    }
    Ok(true)
}

/// Sends the notice about trials as soon as the judge is at work.
async fn report_progress(
    session: &Session,
    language: Language,
    events: &impl Fn(Reply),
    notice: &mut Option<String>,
) -> Infallible {
    loop {
        tokio::time::sleep(PROGRESS_INTERVAL).await;
        let Some((time, trials)) = session.observation() else { continue };
        if let Some(notice) = notice.take() {
            events(Reply::Warning(notice));
        }
        let seconds = time.as_secs();
        let activity = match trials {
            Trials::Run => text!("checking whether this state lasts, then running the trials: {seconds}s"),
            Trials::Skip => {
                text!("checking whether this state lasts, which takes about half a minute: {seconds}s")
            }
        };
        events(Reply::Activity(activity.in_language(language)));
    }
}

fn describe_trials(checks: &[Check]) -> Option<Text> {
    let quoted = |trial: &TrialCheck| trial.does.map(|does| format!("  “{does}”"));
    let lines: Vec<Text> = trials_of(checks).into_iter().map(quoted).collect();
    if lines.is_empty() {
        return None;
    }
    let trials = Text::joined(&lines, "\n");
    Some(text!("labkit runs these trials in your cluster, and does not undo them:\n{trials}"))
}

fn trials_of(checks: &[Check]) -> Vec<&TrialCheck> {
    let mut trials = Vec::new();
    for check in checks {
        trials.extend(check.trial.as_ref());
        trials.extend(trials_of(check.parts()));
    }
    trials
}
