//! `labkit start --cluster`: runs a lab on the student's own real cluster. It always begins at the beginning, and uses no saved
//! work.

use std::path::PathBuf;

use labkit_course::Mode;
use labkit_live::LiveOptions;
use labkit_live::protocol::replies::Ready;
use labkit_local::course_files::SelectedLab;
use labkit_local::daemon::background::{Announcement, announce, detach};
use labkit_local::daemon::{InPlaceOptions, run_in_place};
use labkit_local::storage::environment::variable;
use labkit_local::storage::{ClusterRecord, LAB_VARIABLE, LabState, State, progress};
use labkit_real_cluster::{Notice, obstacles_to_practice};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};

use super::StartArguments;
use super::banner::{self, Started};
use crate::arguments::Global;
use crate::commands::stop;
use crate::progress_bar::Progress;
use crate::real_cluster::refuse_parts;

/// The lab's folder of saved work. No lab can have this name, so it never exists.
const NO_WORK: &str = ".real-cluster";

pub(super) fn start(
    screen: &Screen,
    global: &Global,
    arguments: &StartArguments,
    found: &SelectedLab,
    context: &str,
) -> Outcome {
    refuse_parts(found, &obstacles_to_practice(&found.folder))?;
    if found.folder.lab.mode() != Mode::Practice {
        return Err(Failure::usage(text!("an exam runs only in the simulation, which records your work")));
    }
    let place = State::open()?.lab(found.folder.name());
    if let Some(earlier) = place.abandoned_cluster().filter(|earlier| earlier.context != context) {
        let message = text!(
            "{name} has left objects in the cluster {earlier}",
            name = place.name,
            earlier = earlier.context
        );
        return Err(Failure::failed(message).next(format!("labkit stop --lab {}", place.name)));
    }
    if arguments.foreground {
        return foreground(screen, arguments, found, &place, context);
    }
    let mut command = super::daemon_command(screen, global, arguments, arguments.student.as_deref())?;
    command.arg(format!("--cluster={context}"));
    let ready = super::await_daemon(screen, command, &place, setting_up(found, context), None)?;
    super::print_started(screen, global, &place, &started(arguments, found, ready))?;
    Ok(Exit::Passed)
}

fn foreground(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
    place: &LabState,
    context: &str,
) -> Outcome {
    let running = super::claim(place)?;
    running.occupy(found.owner(), NO_WORK)?;
    let options = options(screen, arguments, found, context)?;
    let progress = Progress::spinning(screen);
    progress.set_message(setting_up(found, context));
    let notify = |notice: Notice| screen.print_error(notice.message(context));
    let exit = run_in_place(&options, &running, &notify, |ready| {
        drop(progress);
        started(arguments, found, ready.clone()).print_with_components(screen);
        if !screen.json {
            banner::print_how_to_connect(screen, place, None);
            screen.print(screen.paint(Style::Dim, text!("Press Ctrl-C to stop the lab.")));
        }
        Ok(())
    })?;
    if !screen.json
        && let Some(record) = place.cluster_record()
    {
        stop::print_cleanup(screen, &record);
    }
    place.forget_cluster();
    Ok(exit)
}

/// Runs the lab in the background process.
pub(super) fn detached(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
    context: &str,
) -> Outcome {
    let place = State::open()?.lab(found.folder.name());
    let running = super::claim(&place)?;
    running.occupy(found.owner(), NO_WORK)?;
    let options = options(screen, arguments, found, context)?;
    // If the terminal has gone, the announcement of the ready lab fails too.
    let notify = |notice: Notice| drop(announce(&Announcement::Notice(notice.message(context))));
    run_in_place(&options, &running, &notify, |ready| detach(&place, ready))
}

fn options(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
    context: &str,
) -> Result<InPlaceOptions, Failure> {
    // The manifests are graded with the variants of this ID.
    let student = arguments.given_student().or_else(|| progress::remembered_student(&found.owner().course));
    let mut live =
        LiveOptions::new(found.folder.clone(), student.filter(|id| !id.is_empty()), screen.language);
    live.pace = arguments.pace.unwrap_or_default().into();
    let record = ClusterRecord {
        context: context.to_owned(),
        kubeconfigs: kubeconfigs()?,
        pid: std::process::id(),
        kept: None,
    };
    Ok(InPlaceOptions { live, record, foreground: arguments.foreground })
}

/// Returns the student's kubeconfig files. In the shell of a lab, `KUBECONFIG` names the lab's file instead.
fn kubeconfigs() -> Result<Vec<PathBuf>, Failure> {
    let state = State::open()?;
    let of_lab = variable(LAB_VARIABLE).filter(|name| !State::is_name_for_up(name));
    let of_lab = of_lab.map(|name| state.lab(&name).kubeconfig());
    let listed = std::env::var_os("KUBECONFIG").unwrap_or_default();
    let absolute = std::env::split_paths(&listed).filter_map(|file| std::path::absolute(file).ok());
    let mut files: Vec<PathBuf> = absolute.filter(|file| Some(file) != of_lab.as_ref()).collect();
    if files.is_empty() {
        files.extend(variable("HOME").map(|home| PathBuf::from(home).join(".kube/config")));
    }
    Ok(files)
}

fn setting_up(found: &SelectedLab, context: &str) -> Text {
    text!("setting up {title} in the cluster {context}", title = found.folder.lab.title)
}

fn started(arguments: &StartArguments, found: &SelectedLab, ready: Ready) -> Started {
    Started::on_real_cluster(&found.folder, ready, arguments.pace.unwrap_or_default())
}
