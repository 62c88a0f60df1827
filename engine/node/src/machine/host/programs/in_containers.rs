//! The programs that only some containers have: `etcdctl` in those of etcd, and `chroot` in those that mount the
//! machine's root, as `kubectl debug node` does.

use std::sync::Arc;

use futures::FutureExt;
use futures::future::BoxFuture;

use super::{HostPrograms, ProgramResult, failure, finish};
use crate::machine::{Machine, etcdctl};
use crate::pod_server::PodProgram;
use crate::system_program::SystemProgram;
use labkit_images::catalogue::OwnProgram;
use labkit_shell::{Io, MorePrograms, ProcessContext, StreamError};

struct ContainerPrograms {
    machine: Machine,
    is_etcd: bool,
    /// Where the container can read and write the machine's root.
    host_root: Option<String>,
}

impl Machine {
    /// Returns the programs that a container has in addition to the usual ones.
    pub(in crate::machine) fn more_programs(&self, uid: &str, id: &str) -> Option<Arc<dyn MorePrograms>> {
        let mut state = self.locked();
        let host = state.host_files.clone();
        let container = state.container(uid, id)?;
        let is_etcd = matches!(
            container.program.image.runs,
            Some(OwnProgram::System(SystemProgram::Etcd) | OwnProgram::InPod(PodProgram::Etcd))
        );
        let mut writable = container.mounts.iter().filter(|mount| !mount.is_read_only);
        let root = writable.find(|mount| mount.source == "/" && mount.volume.is_same(&host));
        let host_root = root.map(|mount| mount.path.clone());
        if !is_etcd && host_root.is_none() {
            return None;
        }
        Some(Arc::new(ContainerPrograms { machine: self.clone(), is_etcd, host_root }))
    }
}

impl MorePrograms for ContainerPrograms {
    fn has(&self, name: &str) -> bool {
        (name == "etcdctl" && self.is_etcd) || (name == "chroot" && self.host_root.is_some())
    }

    fn run<'a>(
        &'a self,
        name: &'a str,
        words: &'a [String],
        context: &'a ProcessContext,
        io: Io,
    ) -> BoxFuture<'a, Result<i32, StreamError>> {
        match name {
            "chroot" => {
                async move { finish(self.chroot(&words[1..], context, &io).await, &io).await }.boxed()
            }
            _ => etcdctl::run_in_container(&self.machine, words, context, io).boxed(),
        }
    }
}

impl ContainerPrograms {
    /// Runs `chroot DIRECTORY [COMMAND...]`. The process stays in its container.
    async fn chroot(&self, arguments: &[String], context: &ProcessContext, io: &Io) -> ProgramResult {
        let Some((directory, command)) = arguments.split_first() else {
            return failure(1, "Usage: chroot NEWROOT [PROG ARGS]");
        };
        let refuse =
            |why: &str| failure(1, format!("chroot: can't change root directory to '{directory}': {why}"));
        let path = context.path(directory);
        if context.files.is_directory(&path).is_none() {
            return refuse("No such file or directory");
        }
        if context.ids.0 != 0 {
            return refuse("Operation not permitted");
        }
        if context.files.resolve(&path, true).ok() != self.host_root {
            return refuse("labkit simulates only the root of the node");
        }
        let programs = HostPrograms { machine: self.machine.clone(), is_in_container: true };
        let inside = ProcessContext {
            files: self.machine.files_of_sessions(),
            working_directory: "/".to_owned(),
            other_programs: None,
            more_programs: Some(Arc::new(programs)),
            ..context.clone()
        };
        let shell = ["sh".to_owned()];
        let command = if command.is_empty() { &shell[..] } else { command };
        if labkit_shell::find_program(command, &inside).is_err() {
            return failure(
                127,
                format!("chroot: can't execute '{}': No such file or directory", command[0]),
            );
        }
        labkit_shell::run(command, inside, io.clone())
            .await
            .or_else(|why| failure(126, format!("chroot: {why}")))
    }
}
