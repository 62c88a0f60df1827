//! `powerOff`: cuts the power of a machine, which ends its kubelet and containers. `powerLoss`: the same for an etcd
//! member, which also loses unsynced data. `shutDown`: lets the kubelet end the pods first. Healing restores the
//! power.

use labkit_sim::ComponentState;

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::process;

pub(super) async fn inject_off(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, _) = cluster.running_machine("powerOff", target)?;
    process::end(cluster, &target).await;
    Ok((target.to_string(), Remedy::Start(target)))
}

/// Returns at once. The power goes off when the pods have ended.
pub(super) fn inject_shutdown(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, machine) = cluster.running_machine("shutDown", target)?;
    let boot = cluster.world().find(&target.component());
    // The task cannot run on the machine, whose tasks it kills.
    let component = cluster.world().component(&format!("shutdown/{}", machine.config().name));
    let (cluster, node) = (cluster.clone(), target.clone());
    let shutdown = component.spawn(async move {
        machine.prepare_shutdown().await;
        // Another fault may have cut the power since.
        if boot.is_some_and(|boot| boot.state() != ComponentState::Killed) {
            process::end(&cluster, &node).await;
        }
    });
    Ok((target.to_string(), Remedy::StartAfter(target, shutdown)))
}

pub(super) async fn inject_loss(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, member) = cluster.member("powerLoss", target)?;
    cluster.etcd().power_off(&member).await.expect("targets are members");
    cluster.log_state(&target);
    Ok((target.to_string(), Remedy::Start(target)))
}
