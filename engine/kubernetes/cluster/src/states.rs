//! The log of the components' states. A process that starts, pauses or ends sends no message, so the trace cannot show it.

use std::time::Duration;

use labkit_sim::{ComponentState, RecordId, effects};

use crate::cluster::Cluster;
use crate::target::Target;

/// A component has started, ended, paused or resumed.
#[derive(Debug, Clone)]
pub struct StateChange {
    /// Time since the start of the simulation.
    pub at: Duration,
    /// The last trace record before the change.
    pub after: RecordId,
    /// The component's name in the trace.
    pub component: String,
    pub state: ComponentState,
}

impl Cluster {
    /// Returns the changes since the boot, oldest first, without the first `skipped` ones.
    pub fn state_changes(&self, skipped: usize) -> Vec<StateChange> {
        let changes = self.inner.state_changes.lock();
        changes.get(skipped..).unwrap_or_default().to_vec()
    }

    /// Logs the current state of a component.
    pub(crate) fn log_state(&self, target: &Target) {
        let (world, component) = (self.world(), target.component());
        effects::note_change();
        world.sleep().wake();
        let state = match world.find(&component) {
            Some(found) if self.is_up(target) => found.state(),
            _ => ComponentState::Killed,
        };
        let change =
            StateChange { at: world.clock().elapsed(), after: world.trace().last_id(), component, state };
        self.inner.state_changes.lock().push(change);
    }
}
