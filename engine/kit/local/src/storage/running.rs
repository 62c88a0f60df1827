//! Finds the running lab that a command is for.

use labkit_commands::arguments::LabSelector;
use labkit_commands::status::UP_FOLDER;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::Failure;
use labkit_text::text;

use crate::storage::environment::variable;
use crate::storage::lab_state::LabState;
use crate::storage::state::{LAB_VARIABLE, State};
use crate::storage::suspended;
use crate::storage::unfinished::{describe_end, ended};

/// Selects the lab for a command that needs no tasks. Fails if the lab cannot respond.
pub fn select_cluster(selector: &LabSelector) -> Result<LabState, Failure> {
    let lab = find_cluster(selector)?;
    suspended::refuse(&lab)?;
    Ok(lab)
}

/// Finds the cluster of `labkit up` if this terminal has its variables, else a lab.
pub fn find_cluster(selector: &LabSelector) -> Result<LabState, Failure> {
    if selector.name.is_none()
        && let Some(cluster) = terminals_cluster()
    {
        return Ok(cluster);
    }
    find_lab(selector)
}

/// Returns the running cluster of `labkit up` whose variables this terminal has.
pub fn terminals_cluster() -> Option<LabState> {
    LabState::in_folder(variable(UP_FOLDER)?.into()).filter(LabState::is_running)
}

/// Selects the lab that a command is for. Fails if the lab cannot respond.
pub fn select_lab(selector: &LabSelector) -> Result<LabState, Failure> {
    let lab = find_lab(selector)?;
    suspended::refuse(&lab)?;
    Ok(lab)
}

/// Finds the lab that a command is for: the named one, else the lab of this terminal (`LABKIT_LAB`, set by the lab's
/// env file), else the only running lab. If the terminal's lab has ended, no other lab is selected: a second `labkit
/// stop` must not stop a different lab. Clusters of `labkit up` count only if no other lab is running.
pub fn find_lab(selector: &LabSelector) -> Result<LabState, Failure> {
    let state = State::open()?;
    let wanted = selector.name.as_deref();
    let terminals_lab = variable(LAB_VARIABLE);
    let mut running = state.running();
    if let Some(index) =
        running.iter().position(|lab| Some(lab.name.as_str()) == wanted.or(terminals_lab.as_deref()))
    {
        return Ok(running.swap_remove(index));
    }
    if let Some(wanted) = wanted {
        return Err(not_running(wanted, &running));
    }
    if running.iter().any(|lab| lab.mode().has_tasks()) {
        running.retain(|lab| lab.mode().has_tasks());
    }
    match (terminals_lab, running.as_slice()) {
        (_, []) => Err(no_lab_running(&state)),
        (Some(name), _) => Err(terminals_lab_not_running(&name, &running)),
        (None, [_]) => Ok(running.remove(0)),
        (None, _) => Err(several_running(&running)),
    }
}

fn names(running: &[LabState]) -> String {
    running.iter().map(|lab| lab.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn not_running(wanted: &str, running: &[LabState]) -> Failure {
    if wanted.parse::<u32>().is_ok() && !running.is_empty() {
        let message = text!("this command takes the name of a lab, not a number such as {wanted}");
        return Failure::usage(message).next(text!(
            "leave the number out. To read a task, run labkit task {wanted}; to retry it, run labkit reset --task {wanted}"
        ));
    }
    let message = text!("the lab {wanted} is not running");
    if running.is_empty() {
        return Failure::usage(message).next(format!("labkit shell {wanted}"));
    }
    let names = names(running);
    let next = text!(
        "currently running: {names}. This command is for a whole lab. To act on one component, use labkit fault"
    );
    Failure::usage(message).next(next)
}

/// The error for a command without a lab. It suggests cleaning up after the last one, or continuing it.
fn no_lab_running(state: &State) -> Failure {
    let message = text!("no lab is running");
    if let Some(lab) = state.with_abandoned_cluster().first() {
        let name = &lab.name;
        return Failure::usage(message)
            .next(text!("{name} has left objects in a real cluster; to remove them, run labkit stop"));
    }
    let ended = ended(state);
    let terminals_lab = variable(LAB_VARIABLE);
    let of_terminal = ended.iter().find(|(saved, _)| Some(&saved.lab) == terminals_lab.as_ref());
    let next = match of_terminal.or_else(|| ended.iter().find(|(_, latest)| latest.is_unfinished())) {
        Some((saved, found)) => {
            let end = describe_end(&saved.lab, found);
            let word = shell_quoted(&found.lab_argument);
            text!("{end}; to continue, run labkit shell {word}")
        }
        None => text!("labkit shell LAB (run labkit --labs to list the labs)"),
    };
    Failure::usage(message).next(next)
}

fn terminals_lab_not_running(own: &str, running: &[LabState]) -> Failure {
    let message = text!("this terminal belongs to the lab {own}, which is not running");
    let first = &running[0].name;
    let names = names(running);
    let next = text!(
        "currently running: {names}. Pass --lab {first} for one command, or run labkit shell {first} to switch this terminal to that lab"
    );
    Failure::usage(message).next(next)
}

fn several_running(running: &[LabState]) -> Failure {
    let names = names(running);
    let message = text!("several labs are running: {names}");
    let first = &running[0].name;
    let next = text!(
        "select a lab with --lab {first}, or run labkit shell {first} to use that lab for every command in this terminal"
    );
    Failure::usage(message).next(next)
}
