//! Containers that run a component of Kubernetes.

use std::sync::Arc;

use super::Machine;
use crate::system_files::SystemFiles;
use crate::system_program::{SystemProcess, SystemProgram};
use labkit_images::catalogue::OwnProgram;
use labkit_images::entrypoint::Program;

/// Returns the component that a program runs.
pub(super) fn system_program(program: &Program) -> Option<SystemProgram> {
    match program.image.runs {
        Some(OwnProgram::System(system)) => Some(system),
        _ => None,
    }
}

impl Machine {
    /// Runs the component until it ends. Returns its exit code.
    pub(super) async fn run_system_program(
        &self,
        (uid, id): (&str, &str),
        system: SystemProgram,
        program: &Program,
    ) -> i32 {
        let files = self.files(uid, id).map(|files| SystemFiles::new(self.world(), files));
        let cluster = self.inner.cluster_access.get();
        let Some((cluster, files)) = cluster.zip(files) else { return std::future::pending().await };
        let (machine, uid, id) = (self.clone(), uid.to_owned(), id.to_owned());
        let log = Arc::new(move |at, line: String| {
            if let Some(container) = machine.locked().container(&uid, &id) {
                container.log.push(at, line);
            }
        });
        let (node, command) = (self.config().name.clone(), program.command.clone());
        cluster.run_system_program(SystemProcess { node, program: system, command, files, log }).await
    }

    /// Ends the component of a container that was stopped.
    pub(super) async fn stop_system_program(&self, program: &Program) {
        if let (Some(system), Some(cluster)) = (system_program(program), self.inner.cluster_access.get()) {
            cluster.stop_system_program(&self.config().name, system).await;
        }
    }
}
