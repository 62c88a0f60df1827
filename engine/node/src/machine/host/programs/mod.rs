//! The programs that machines have and containers lack. `in_containers`: the exceptions. `packets`: the trace as
//! `tcpdump` and `ss` see it.

mod crictl;
mod in_containers;
mod journalctl;
mod kubeadm;
mod packets;
mod ps;
mod ss;
mod systemctl;
mod tcpdump;

use futures::FutureExt;
use futures::future::BoxFuture;

use super::super::{Machine, etcdctl};
use labkit_shell::{Io, MorePrograms, ProcessContext, StreamError};

/// The programs of a machine.
pub(super) struct HostPrograms {
    pub machine: Machine,
    /// Whether a container runs them, after `chroot`.
    pub is_in_container: bool,
}

/// Exit code and error of a call. The error is printed after the program's name.
type ProgramResult = Result<i32, ProgramError>;

/// The reason why a program failed.
enum ProgramError {
    Stream(StreamError),
    Message { text: String, code: i32 },
}

impl From<StreamError> for ProgramError {
    fn from(error: StreamError) -> ProgramError {
        ProgramError::Stream(error)
    }
}

fn failure<T>(code: i32, text: impl Into<String>) -> Result<T, ProgramError> {
    Err(ProgramError::Message { text: text.into(), code })
}

/// Prints the error of a program, and returns its exit code.
async fn finish(result: ProgramResult, io: &Io) -> Result<i32, StreamError> {
    match result {
        Ok(code) => Ok(code),
        Err(ProgramError::Stream(error)) => Err(error),
        Err(ProgramError::Message { text, code }) => {
            io.stderr.write(format!("{text}\n")).await?;
            Ok(code)
        }
    }
}

impl MorePrograms for HostPrograms {
    fn has(&self, name: &str) -> bool {
        match name {
            "etcdctl" => self.machine.runs_etcd(),
            "kubeadm" => self.machine.inner.cluster_access.get().is_some_and(|cluster| cluster.has_kubeadm()),
            name => matches!(name, "crictl" | "journalctl" | "ps" | "ss" | "systemctl" | "tcpdump"),
        }
    }

    fn run<'a>(
        &'a self,
        name: &'a str,
        words: &'a [String],
        context: &'a ProcessContext,
        io: Io,
    ) -> BoxFuture<'a, Result<i32, StreamError>> {
        async move {
            let (machine, arguments) = (&self.machine, &words[1..]);
            let result = match name {
                "crictl" => crictl::run(machine, arguments, context, &io).await,
                "journalctl" => journalctl::run(machine, arguments, &io).await,
                "kubeadm" => kubeadm::run(machine, arguments, &io).await,
                "ps" => ps::run(machine, arguments, &io).await,
                "systemctl" => systemctl::run(machine, arguments, &io).await,
                "ss" => ss::run(machine, arguments, &io).await,
                "tcpdump" => tcpdump::run(machine, arguments, context, &io).await,
                _ if self.is_in_container => {
                    return etcdctl::run_in_container(machine, words, context, io).await;
                }
                _ => return etcdctl::run_on_host(machine, words, context, io).await,
            };
            finish(result, &io).await
        }
        .boxed()
    }
}
