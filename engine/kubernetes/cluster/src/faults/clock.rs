//! `clockSkew`: changes the date of a component's machine. Its timers are not affected. Healing resets the date.

use jiff::SignedDuration;

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::target::Target;

pub(super) fn inject(
    cluster: &Cluster,
    target: &str,
    by: SignedDuration,
) -> Result<(String, Remedy), FaultError> {
    let target = cluster.resolve_inside(target)?;
    let component = match &target {
        // A machine and its kubelet share one clock.
        Target::Node(node) => Target::Kubelet(node.clone()).component(),
        other => other.component(),
    };
    cluster.world().clock().set_skew(&component, by);
    Ok((target.to_string(), Remedy::SetClock(component)))
}
