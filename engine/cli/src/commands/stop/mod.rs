//! `labkit stop`: stops running labs, and waits until their processes have ended.

mod in_place;

use std::time::Duration;

use clap::Args;
use labkit_commands::arguments::LabSelector;
use labkit_live::protocol::requests;
use labkit_local::class_client::send_rest;
use labkit_local::storage::running::find_cluster;
use labkit_local::storage::unfinished::describe_progress;
use labkit_local::storage::{ClusterRecord, LabState, SavedWork, State};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;
use labkit_work::EndReason;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::Serialize;

use crate::control::ask;

pub(super) use in_place::print_cleanup;

/// A lab normally ends within milliseconds. A busy machine may take longer.
const END_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Args)]
pub struct StopArguments {
    /// Stop every running lab.
    #[arg(long, conflicts_with = "name")]
    pub all: bool,
    /// Stop the lab even if your latest work cannot be saved because the disk is full, or if its real cluster is gone.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// Whether a lab is stopped even if its latest work cannot be saved, or its real cluster cannot be reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Force {
    Yes,
    No,
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    stopped: &'a [&'a str],
    #[serde(skip_serializing_if = "Vec::is_empty")]
    clusters: Vec<ClusterJson<'a>>,
}

/// A real cluster that was cleaned up, with the student's objects that remain in it.
#[derive(Serialize)]
struct ClusterJson<'a> {
    context: &'a str,
    kept: Option<&'a [String]>,
}

pub fn run(screen: &Screen, arguments: StopArguments) -> Outcome {
    let force = if arguments.force { Force::Yes } else { Force::No };
    let (real, simulated): (Vec<_>, Vec<_>) = select(&arguments)?.into_iter().partition(uses_real_cluster);
    let saved = simulated.iter().map(LabState::saved_work).collect::<Result<Vec<_>, _>>()?;
    let occupants = simulated.iter().filter_map(LabState::occupant);
    let mut courses: Vec<_> = occupants.map(|occupant| occupant.owner.course).collect();
    courses.dedup();

    // These come first, because their cluster can be one of `labkit up`. A failure must not keep the others running.
    let cleanups: Vec<_> = real.iter().map(|lab| in_place::end(screen, lab, force)).collect();
    for lab in &simulated {
        end(screen, lab, force)?;
    }
    let mut clusters = Vec::new();
    for cleanup in cleanups {
        clusters.extend(cleanup?);
    }

    let names: Vec<&str> = simulated.iter().chain(&real).map(|lab| lab.name.as_str()).collect();
    print_stopped(screen, &names, &saved, &clusters);
    for course in &courses {
        send_rest(screen, course);
    }
    Ok(Exit::Passed)
}

/// Whether a lab runs on a real cluster, or has ended and left objects in one.
fn uses_real_cluster(lab: &LabState) -> bool {
    lab.is_on_real_cluster() || (!lab.is_running() && lab.cluster_record().is_some())
}

fn print_stopped(screen: &Screen, names: &[&str], saved: &[SavedWork], clusters: &[ClusterRecord]) {
    if screen.json {
        let clusters = clusters
            .iter()
            .map(|record| ClusterJson { context: &record.context, kept: record.kept.as_deref() });
        screen.print_json(&JsonOutput { stopped: names, clusters: clusters.collect() });
    } else if names.is_empty() {
        screen.print(text!("No lab was running."));
    } else {
        let names = names.join(", ");
        screen.print(text!("Stopped: {names}"));
        print_saved_work(screen, saved);
        for record in clusters {
            print_cleanup(screen, record);
        }
    }
}

/// Returns the running labs that are meant, and those whose process has left objects in a real cluster.
fn select(arguments: &StopArguments) -> Result<Vec<LabState>, Failure> {
    let state = State::open()?;
    let wanted = arguments.selector.name.as_ref();
    let mut abandoned = state.with_abandoned_cluster();
    abandoned.retain(|lab| !lab.is_running() && wanted.is_none_or(|name| *name == lab.name));
    if arguments.all {
        return Ok([state.running(), abandoned].concat());
    }
    match find_cluster(&arguments.selector) {
        Ok(lab) => Ok(vec![lab]),
        Err(_) if !abandoned.is_empty() => Ok(abandoned),
        Err(failure) => Err(failure),
    }
}

/// Prints how to continue each lab that has saved work. Unreadable work is reported when its lab starts.
fn print_saved_work(screen: &Screen, saved: &[SavedWork]) {
    for found in saved.iter().filter_map(|saved| saved.read().ok()?.attempts().next()) {
        let progress = describe_progress(&found);
        let word = shell_quoted(&found.lab_argument);
        let text = text!("Your work is saved ({progress}). To continue:");
        screen.print_prose(screen.paint(Style::Dim, &text));
        screen.print(screen.paint(Style::Cyan, format!("  labkit shell {word}")));
    }
}

/// Asks a lab to end. If it does not, sends SIGTERM, then SIGKILL. A lab refuses to end if that would lose work.
pub(super) fn end(screen: &Screen, lab: &LabState, force: Force) -> Result<(), Failure> {
    if lab.is_on_real_cluster() {
        return in_place::end(screen, lab, force).map(drop);
    }
    let saved = lab.saved_work()?;
    let is_of_other_release = lab.require_same_release().is_err();
    // A suspended lab must continue in order to save its work.
    send_signal(lab, Signal::SIGCONT);
    match ask(screen, lab, requests::Stop {}) {
        Ok(()) if lab.wait_until_ended(END_TIMEOUT) => return Ok(()),
        Err(refusal) if refusal.exit == Exit::Usage && force == Force::No => return Err(refusal),
        Err(refusal) if refusal.exit == Exit::Usage => screen.warn(refusal.message),
        // An unreadable reply can be a refusal, so a signal could lose work.
        Err(_) if is_of_other_release && force == Force::No => return wait_for_end(lab),
        // The lab does not answer or does not end, so it gets the signals.
        Ok(()) | Err(_) => {}
    }
    for signal in [Signal::SIGTERM, Signal::SIGKILL] {
        send_signal(lab, signal);
        if lab.wait_until_ended(END_TIMEOUT) {
            break;
        }
    }
    if lab.is_running() {
        let name = &lab.name;
        return Err(Failure::failed(text!("cannot stop {name}")));
    }
    clean_up_after_kill(screen, lab, &saved)
}

fn wait_for_end(lab: &LabState) -> Result<(), Failure> {
    if lab.wait_until_ended(END_TIMEOUT) {
        return Ok(());
    }
    Err(Failure::failed(text!("cannot stop {name}", name = lab.name))
        .next(text!("free some disk space, so that the lab can save your work, or add --force")))
}

/// Does what a killed process could not: deletes its files, and records that it was stopped.
fn clean_up_after_kill(screen: &Screen, lab: &LabState, saved: &SavedWork) -> Result<(), Failure> {
    // Listing the running labs deletes the files of those that have ended.
    State::open()?.running();
    if let Ok(Some(_running)) = lab.claim() {
        let mut loaded = saved.read()?;
        if loaded.latest().is_some() {
            loaded.set_end(Some(EndReason::Stopped));
            saved.store(&loaded.work).unwrap_or_else(|failure| screen.warn(failure.message));
        }
    }
    Ok(())
}

fn send_signal(lab: &LabState, signal: Signal) {
    if let Some(pid) = lab.process_id()
        && lab.is_running()
        && let Ok(process) = i32::try_from(pid)
    {
        // The process may have ended since the check. That is not an error.
        let _ = kill(Pid::from_raw(process), signal);
    }
}
