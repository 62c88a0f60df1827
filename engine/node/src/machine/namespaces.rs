//! The containers of a pod that see each other's processes. Counterpart: the CRI's `NamespaceOption`.

use labkit_shell::Processes;

use super::runtime::Pod;

/// Whose process table a container uses.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum ProcessNamespace {
    #[default]
    Own,
    /// That of the sandbox: `shareProcessNamespace`.
    Pod,
    /// That of the target of an ephemeral container.
    Container(String),
}

impl Pod {
    /// Returns the processes of a new container.
    pub(super) fn processes_in(&mut self, namespace: &ProcessNamespace) -> Processes {
        let shared = match namespace {
            ProcessNamespace::Own => None,
            ProcessNamespace::Pod => self.sandbox.as_mut().map(|sandbox| {
                &*sandbox.processes.get_or_insert_with(|| Processes::of_sandbox(sandbox.created))
            }),
            ProcessNamespace::Container(name) => {
                self.running().find(|(target, _)| target.name == *name).map(|(target, _)| &target.processes)
            }
        };
        shared.map(Processes::join).unwrap_or_default()
    }
}
