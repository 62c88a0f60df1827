//! Stops a lab on a real cluster, and removes its objects, also if its process has died.

use std::time::Duration;

use labkit_local::storage::{ClusterRecord, LabState};
use labkit_real_cluster::ClusterError;
use labkit_screen::{Failure, Screen};
use labkit_text::text;
use nix::sys::signal::Signal;

use super::{END_TIMEOUT, Force, send_signal};
use crate::progress_bar::Progress;

/// The lab's own attempt to clean up ends earlier than this.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(180);

/// The most objects that are listed.
const NAMES_MAX: usize = 20;

/// Ends the lab if it runs on a real cluster, and makes sure that its objects are removed. Returns `None` if that cluster is
/// gone. With `force`, an unreachable one counts as gone.
pub(super) fn end(screen: &Screen, lab: &LabState, force: Force) -> Result<Option<ClusterRecord>, Failure> {
    let Some(record) = lab.cluster_record() else { return Ok(None) };
    let context = &record.context;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("removing the objects of {name} from the cluster {context}", name = lab.name));
    if lab.is_on_real_cluster() {
        send_signal(lab, Signal::SIGCONT);
        // Unlike a request, a signal also ends a lab that is still being set up.
        send_signal(lab, Signal::SIGTERM);
        if !lab.wait_until_ended(CLEANUP_TIMEOUT) {
            send_signal(lab, Signal::SIGKILL);
            lab.wait_until_ended(END_TIMEOUT);
        }
    }
    let cleaned = match lab.cluster_record().filter(|record| record.kept.is_some()) {
        Some(cleaned) => Ok(cleaned),
        // This reads the kubeconfig again, in which the address or the credentials may have changed.
        None => labkit_local::daemon::clean_up(&record).map(|()| record.clone()),
    };
    drop(progress);
    let cleaned = match cleaned {
        Ok(cleaned) => Some(cleaned),
        // A run that has the cluster has cleaned it first, and a cluster without the claim is another one.
        Err(error @ (ClusterError::InUse { .. } | ClusterError::Unclaimed)) => {
            screen.warn(error.message(context));
            None
        }
        Err(error) if force == Force::Yes => {
            screen.warn(error.message(context));
            None
        }
        Err(error) => {
            let name = &lab.name;
            let message = text!(
                "{name} has stopped, but its objects are not removed: {why}",
                why = error.message(context)
            );
            return Err(Failure::failed(message).next(text!(
                "run labkit stop --lab {name} again when the cluster is back; if you have deleted the cluster, add --force"
            )));
        }
    };
    lab.forget_cluster();
    Ok(cleaned)
}

/// Says that the lab's objects are gone, and names the student's own.
pub fn print_cleanup(screen: &Screen, record: &ClusterRecord) {
    let context = &record.context;
    screen.print_prose(text!("The lab's objects are removed from the cluster {context}."));
    let Some(kept) = &record.kept else {
        return screen.print_prose(text!("Objects that you have created outside the lab's namespaces stay."));
    };
    if kept.is_empty() {
        return;
    }
    screen.print_prose(text!("You have created these objects, so they stay until you delete them:"));
    for name in kept.iter().take(NAMES_MAX) {
        screen.print(format!("  {name}"));
    }
    if kept.len() > NAMES_MAX {
        screen.print_indented("  ", text!("and {count} more", count = kept.len() - NAMES_MAX));
    }
}
