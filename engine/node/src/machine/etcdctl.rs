//! `etcdctl` in etcd's containers and on the nodes of the control plane. It checks what the connection needs; the crate
//! `cluster` executes the command.

use std::time::Duration;

use labkit_sim::Disk;
use tokio::sync::mpsc;

use super::Machine;
use super::system_process::system_program;
use crate::system_program::{CommandOutput, EtcdctlCall, SystemProgram};
use labkit_shell::{Io, ProcessContext, StreamError, absolute};

/// Name of the program, and of its requests in the trace.
const NAME: &str = "etcdctl";
/// etcdctl's timeout for a command without `--command-timeout`.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Flags with files for TLS, which etcd requires, and their variables.
const TLS_FILES: [(&str, &str); 3] =
    [("--cacert", "ETCDCTL_CACERT"), ("--cert", "ETCDCTL_CERT"), ("--key", "ETCDCTL_KEY")];
/// Maximum size of the standard input.
const INPUT_MAX: usize = 1 << 20;

impl Machine {
    /// Whether a container of the machine runs etcd.
    pub(super) fn runs_etcd(&self) -> bool {
        let state = self.locked();
        let mut running = state.pods.values().flat_map(|pod| pod.running());
        running.any(|(container, _)| system_program(&container.program) == Some(SystemProgram::Etcd))
    }
}

pub(super) async fn run_in_container(
    machine: &Machine,
    words: &[String],
    context: &ProcessContext,
    io: Io,
) -> Result<i32, StreamError> {
    run(machine, NAME, words, context, io).await
}

/// Runs `etcdctl` on the machine itself. Its requests get their own client name in the trace. A replay repeats the
/// command, so it must be able to recognize these requests and skip them.
pub(super) async fn run_on_host(
    machine: &Machine,
    words: &[String],
    context: &ProcessContext,
    io: Io,
) -> Result<i32, StreamError> {
    let client = format!("{NAME}/{}", machine.config().name);
    run(machine, &client, words, context, io).await
}

/// Runs `etcdctl` with these words. Returns its exit code.
async fn run(
    machine: &Machine,
    client: &str,
    words: &[String],
    context: &ProcessContext,
    io: Io,
) -> Result<i32, StreamError> {
    let arguments = &words[1..];
    let Some(cluster) = machine.inner.cluster_access.get() else { return Ok(1) };
    if context.environment.get("ETCDCTL_API").is_some_and(|version| !matches!(version.as_str(), "" | "3")) {
        io.stderr.write("unsupported API version: labkit's etcdctl has only version 3\n").await?;
        return Ok(1);
    }
    if let Some(output) = cluster.etcdctl_unconnected(arguments) {
        return print(output, &io).await;
    }
    let path_of = |name: &str| absolute(&context.working_directory, name);
    for (flag, variable) in TLS_FILES {
        let given = value_of(arguments, flag).or_else(|| context.environment.get(variable).cloned());
        let Some(file) = given else {
            // Without TLS, etcd closes each connection. A watch has no timeout, and connects again and again.
            if arguments.iter().find(|word| !word.starts_with('-')).is_some_and(|word| word == "watch") {
                return std::future::pending().await;
            }
            tokio::time::sleep(TIMEOUT).await;
            io.stderr.write("Error: context deadline exceeded\n").await?;
            return Ok(1);
        };
        if let Err(error) = context.files.read(&path_of(&file)) {
            let why = error.to_string().to_lowercase();
            io.stderr.write(format!("Error: open {file}: {why}\n")).await?;
            return Ok(1);
        }
    }
    let is_transaction = arguments.iter().any(|word| word == "txn");
    let input = if is_transaction { io.stdin.read_to_end(INPUT_MAX).await? } else { Vec::new() };
    let files = Disk::default();
    for word in arguments.iter().filter(|word| !word.starts_with('-')) {
        if let Ok(content) = context.files.read(&path_of(word)) {
            let _an_empty_disk_has_space = files.replace(word, content);
        }
    }
    let (events, mut printed) = mpsc::channel(1);
    let output = cluster.etcdctl(EtcdctlCall {
        node: machine.config().name.clone(),
        client: client.to_owned(),
        arguments: arguments.to_vec(),
        input: String::from_utf8_lossy(&input).into_owned(),
        files: files.clone(),
        events,
    });
    let printing = async {
        while let Some(text) = printed.recv().await {
            io.stdout.write(text).await?;
        }
        Ok::<(), StreamError>(())
    };
    let (output, ()) = futures::try_join!(async { Ok(output.await) }, printing)?;
    let now = machine.world().clock().now();
    for file in files.files("") {
        let (path, content) = (path_of(&file), files.read(&file));
        if context.files.read(&path).is_ok_and(|old| old == content) {
            continue;
        }
        if let Err(error) = context.files.write(&path, &content, false, now) {
            let why = error.to_string().to_lowercase();
            io.stderr.write(format!("Error: could not open {file} ({why})\n")).await?;
            return Ok(1);
        }
    }
    print(output, &io).await
}

async fn print(output: CommandOutput, io: &Io) -> Result<i32, StreamError> {
    io.stdout.write(output.stdout).await?;
    io.stderr.write(output.stderr).await?;
    Ok(output.code)
}

/// Returns the value of `--flag=value` or `--flag value`.
fn value_of(arguments: &[String], flag: &str) -> Option<String> {
    arguments.iter().enumerate().find_map(|(index, word)| match word.strip_prefix(flag)? {
        "" => arguments.get(index + 1).cloned(),
        rest => rest.strip_prefix('=').map(str::to_owned),
    })
}
