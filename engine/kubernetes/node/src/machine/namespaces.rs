//! The containers of a pod that see each other's processes. Counterpart: the CRI's `NamespaceOption`.

use jiff::Timestamp;
use labkit_shell::{Capabilities, Mount, Processes};

use super::container::initial_files;
use super::runtime::{Pod, Settings};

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

    /// Returns what an ephemeral container sees of its target in `/proc/1`. The target's files need `SYS_PTRACE`, or
    /// the same user with at least its capabilities.
    pub(super) fn mounts_of_target(&self, settings: &Settings, now: Timestamp) -> Vec<Mount> {
        let ProcessNamespace::Container(name) = &settings.process_namespace else { return Vec::new() };
        let Some((target, _)) = self.running().find(|(own, _)| own.name == *name) else { return Vec::new() };
        let files = target.files.get_or_init(|| initial_files(target, now));
        let (own, other) = (&settings.credentials, &target.settings.credentials);
        let is_allowed =
            own.has(Capabilities::SYS_PTRACE) || (own.owner == other.owner && own.has(other.effective()));
        let (path, source) = ("/proc/1/status".to_owned(), "/proc/self/status".to_owned());
        let mut mounts = if is_allowed { files.mounts_at("/proc/1/root") } else { Vec::new() };
        mounts.push(Mount { path, volume: files.root().clone(), source, is_read_only: true });
        mounts
    }
}
