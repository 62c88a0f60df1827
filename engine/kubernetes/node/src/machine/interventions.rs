//! What people did on the machine, past the API, for `labkit why`. It is not part of the trace, so it changes no digest.

use std::time::Duration;

use jiff::Timestamp;
use labkit_sim::RecordId;

use super::Machine;

/// The most interventions that a machine remembers.
const KEPT_MAX: usize = 256;

/// A command that stopped a container, ran in one, or started or stopped the kubelet.
#[derive(Debug, Clone)]
pub struct Intervention {
    pub at: Duration,
    /// The last trace record before the command.
    pub after: RecordId,
    /// Such as `crictl stop`.
    pub command: String,
    pub target: InterventionTarget,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InterventionTarget {
    /// The command started or stopped the kubelet.
    Kubelet { is_stopped: bool },
    /// The command stopped the container with this id.
    Container(String),
    /// The command ran in the container with this id.
    Inside(String),
}

impl Machine {
    /// Returns the latest interventions, oldest first.
    pub fn interventions(&self) -> Vec<Intervention> {
        self.inner.state.lock().interventions.iter().cloned().collect()
    }

    /// Returns when a file of the machine was last written.
    pub fn file_modified(&self, path: &str) -> Option<Timestamp> {
        let files = self.inner.state.lock().host_files.clone();
        files.node(path).filter(|node| !node.is_directory()).map(|node| node.modified)
    }

    pub(super) fn note_intervention(&self, command: String, target: InterventionTarget) {
        let (at, after) = (self.world().clock().elapsed(), self.world().trace().last_id());
        let mut state = self.inner.state.lock();
        if state.interventions.len() == KEPT_MAX {
            state.interventions.pop_front();
        }
        state.interventions.push_back(Intervention { at, after, command, target });
    }
}
