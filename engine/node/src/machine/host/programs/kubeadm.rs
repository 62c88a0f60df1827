//! `kubeadm`, which the crate `cluster` executes.

use super::super::super::Machine;
use super::ProgramResult;
use labkit_shell::Io;

pub(super) async fn run(machine: &Machine, arguments: &[String], io: &Io) -> ProgramResult {
    let Some(cluster) = machine.inner.cluster_access.get() else { return Ok(1) };
    let output = cluster.kubeadm(&machine.config().name, arguments).await;
    io.stdout.write(output.stdout).await?;
    io.stderr.write(output.stderr).await?;
    Ok(output.code)
}
