//! What the commands of kubeadm share: their machine, their output, their flags and their errors.

use labkit_flags::{CommandLine, ErrorKind, Flag, FlagSet, Syntax};
use labkit_gaps::Gap;
use labkit_node::{Machine, Version};
use labkit_shell::{Call, StreamError};

use crate::cluster::Cluster;

pub(super) const ADMIN_CONF: &str = "/etc/kubernetes/admin.conf";
pub(super) const KUBELET_CONF: &str = "/etc/kubernetes/kubelet.conf";
pub(super) const BOOTSTRAP_CONF: &str = "/etc/kubernetes/bootstrap-kubelet.conf";
pub(super) const CA_FILE: &str = labkit_node::CLIENT_CA_FILE;

/// One run of kubeadm.
pub(super) struct Kubeadm<'a> {
    pub cluster: &'a Cluster,
    pub machine: &'a Machine,
    pub node: &'a str,
    pub call: &'a Call<'a>,
}

pub(super) type Outcome<T = ()> = Result<T, Failure>;

pub(super) enum Failure {
    Stream(StreamError),
    /// kubeadm's last message.
    Message(String),
}

impl From<StreamError> for Failure {
    fn from(error: StreamError) -> Failure {
        Failure::Stream(error)
    }
}

impl From<String> for Failure {
    fn from(why: String) -> Failure {
        Failure::Message(why)
    }
}

impl Kubeadm<'_> {
    /// Returns the version of kubeadm itself.
    pub fn version(&self) -> Version {
        self.machine.package_version("kubeadm")
    }

    pub fn has_file(&self, path: &str) -> bool {
        self.machine.read_file(path).is_ok()
    }

    pub fn is_on_control_plane(&self) -> bool {
        self.cluster.spec().control_plane_nodes().iter().any(|node| node == self.node)
    }

    /// Prints a line.
    pub async fn say(&self, line: impl ToString + Send) -> Outcome {
        let text = line.to_string() + "\n";
        Ok(self.call.print(text).await?)
    }

    /// Asks whether to go on, and fails unless the user agrees.
    pub async fn confirm(&self, phase: &str) -> Outcome {
        self.call.print(format!("[{phase}] Are you sure you want to proceed? [y/N]: ")).await?;
        let answer = self.call.io.stdin.read_line().await.unwrap_or_default();
        if ["y", "yes"].contains(&answer.trim().to_lowercase().as_str()) {
            return Ok(());
        }
        Err("won't proceed; the user didn't answer (Y|y) in order to continue".to_owned().into())
    }
}

/// Parses the arguments of a command such as `upgrade plan`.
pub(super) fn parse(
    command: &str,
    arguments: &[&str],
    flags: &[Flag],
    operands_max: usize,
) -> Result<CommandLine, String> {
    let flags = flags.iter().copied().chain([Flag::value("v").letter('v')]);
    let line = FlagSet::new(Syntax::Pflag, flags).parse(arguments).map_err(|error| {
        if matches!(error.kind, ErrorKind::Unknown(_)) {
            Gap::Option { program: format!("kubeadm {command}"), option: error.word.clone() }.report();
        }
        error.to_string()
    })?;
    if line.has("v") {
        Gap::no_effect("--v").report();
    }
    match line.operands.get(operands_max) {
        Some(surplus) => Err(format!("unknown command {surplus:?} for \"kubeadm {command}\"")),
        None => Ok(line),
    }
}
