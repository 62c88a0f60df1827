//! `chroot` in containers that mount the machine's root, as those of `kubectl debug node` do.

use std::sync::Arc;

use labkit_gaps::Gap;
use labkit_shell::{Call, Capabilities, ProcessContext, Program, lazy_files, program_fn};

use super::HostRuntime;
use super::outcome::{ProgramResult, failure, finish};
use crate::machine::container::ContainerHandle;

/// Returns the program, if the container can read and write the machine's root.
pub(super) fn program(handle: &ContainerHandle) -> Option<Arc<dyn Program>> {
    let host = handle.machine.inner.state.lock().host_files.clone();
    let root = handle.with(|container| {
        let mut writable = container.mounts.iter().filter(|mount| !mount.is_read_only);
        writable
            .find(|mount| mount.source == "/" && mount.volume.is_same(&host))
            .map(|mount| mount.path.clone())
    })??;
    Some(program_fn((handle.clone(), root), |(handle, root), call| finish(run(handle, root, call), call)))
}

/// Runs `chroot DIRECTORY [COMMAND...]`. The process stays in its container.
async fn run(container: &ContainerHandle, host_root: &str, call: &Call<'_>) -> ProgramResult {
    let (arguments, context, io) = (call.arguments(), call.context, &call.io);
    let Some((directory, command)) = arguments.split_first() else {
        return failure(1, "Usage: chroot NEWROOT [PROG ARGS]");
    };
    let refuse =
        |why: &str| failure(1, format!("chroot: can't change root directory to '{directory}': {why}"));
    let path = context.path(directory);
    if context.files.is_directory(&path).is_none() {
        return refuse("No such file or directory");
    }
    let credentials = context.files.credentials().clone();
    if !credentials.has(Capabilities::SYS_CHROOT) {
        return refuse("Operation not permitted");
    }
    if context.files.resolve(&path, true).ok().as_deref() != Some(host_root) {
        return refuse(&Gap::only("chroot", "the root of the node").message());
    }
    let (machine, files) = (container.machine.clone(), container.machine.files_of_sessions());
    let inside = ProcessContext {
        files: lazy_files(move || files.with_credentials(credentials)),
        working_directory: "/".to_owned(),
        runtime: Arc::new(HostRuntime { machine, container: Some(container.clone()), editor: None }),
        ..context.clone()
    };
    let shell = ["sh".to_owned()];
    let command = if command.is_empty() { &shell[..] } else { command };
    if labkit_shell::find_program(command, &inside).is_err() {
        return failure(127, format!("chroot: can't execute '{}': No such file or directory", command[0]));
    }
    labkit_shell::run(command, inside, io.clone()).await.or_else(|why| failure(126, format!("chroot: {why}")))
}
