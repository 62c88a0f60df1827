//! Serves the cluster of `labkit up` as a lab without tasks. It saves no work, so it is never reset or restored, and it
//! does not end when it is idle.

use labkit_cluster::{Cluster, LocalNodePort, ServedEndpoints};
use labkit_commands::status::node_port_line;
use labkit_course::LabFolder;
use labkit_live::session::Session;
use labkit_live::{LiveLab, LiveOptions};
use labkit_screen::{Failure, Screen};
use labkit_sim::watch;

use super::host::MachineHost;
use super::idle::Activity;
use super::{Daemon, control, ports};
use crate::storage::LabState;

/// Writes the lab's files, passes its variables to `announce`, and serves terminals until one of them stops the lab.
pub async fn serve_without_tasks(
    screen: &Screen,
    place: &LabState,
    cluster: &Cluster,
    served: &ServedEndpoints,
    announce: impl FnOnce(&[(String, String)]),
) -> Result<(), Failure> {
    let lab = LabFolder::without_tasks(&place.name, cluster.spec().clone());
    let options = LiveOptions::new(lab.clone(), None, screen.language);
    let env = ports::write_files(place, &options, served)?;
    let listener = control::listen(place, None)?;
    let session = Session::start(lab, cluster.clone(), options.variant_seed(None)).await;
    announce(&env);
    let node_ports = cluster.serve_node_ports();
    let host = MachineHost::new(served, env, node_ports.clone(), Activity::new(), None);
    let daemon = Daemon::new(LiveLab::new(session, options, host), Vec::new(), None);
    tokio::select! {
        biased;
        _ = daemon.lab.termination() => {}
        never = control::accept(&daemon, &listener) => match never {},
        () = report_node_ports(screen, node_ports) => {}
    }
    Ok(())
}

/// Prints a line whenever a node port opens or fails to. Never returns.
async fn report_node_ports(screen: &Screen, mut changes: watch::Receiver<Vec<LocalNodePort>>) {
    let mut known = Vec::new();
    while changes.changed().await.is_ok() {
        let ports = changes.borrow().clone();
        for port in ports.iter().filter(|port| !known.contains(*port)) {
            match port.error {
                Some(_) => screen.warn(node_port_line(port)),
                None => screen.print_error(node_port_line(port)),
            }
        }
        known = ports;
    }
    std::future::pending().await
}
