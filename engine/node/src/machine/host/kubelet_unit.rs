//! `kubelet.service`: starts the kubelet with its configuration file, and tries again while that fails. Counterparts:
//! systemd, `cmd/kubelet/app/server.go`.

use std::sync::{Arc, MutexGuard};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_shell::flag_value;
use labkit_sim::{ComponentState, log_error, log_warning};

use super::super::Machine;
use super::kubelet_config;
use crate::config::NodeConfig;

pub(super) const PATH: &str = "/etc/systemd/system/kubelet.service";
pub(super) const DEFAULT: &str = "\
[Unit]
Description=kubelet: The Kubernetes Node Agent

[Service]
ExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
";
pub(super) const PROGRAM: &str = "/usr/bin/kubelet";
/// The content of [`PROGRAM`]. The unit can also name a link to it, or a copy.
pub(super) const PROGRAM_FILE: &str =
    "echo 'labkit: only systemd can run the kubelet; use systemctl start kubelet' >&2; exit 1\n";
const RESTART: Duration = Duration::from_secs(10);

/// What systemd knows about the unit.
#[derive(Debug, Default)]
pub(in crate::machine) struct KubeletUnit {
    /// The unit file as systemd last read it, and the id of the boot in which it did.
    text: String,
    boot_id: String,
    /// Whether the last start failed.
    has_failed: bool,
}

enum StartError {
    /// The unit names this program, which does not exist.
    Exec(String),
    Config(String),
}

impl Machine {
    /// Runs the kubelet in the caller's component, as soon as its unit and its configuration are valid. Never returns.
    pub fn run_kubelet_service<F: Future<Output = ()> + Send>(
        &self,
        kubelet: impl FnOnce(Machine) -> F + Send + 'static,
    ) -> BoxFuture<'static, ()> {
        let (machine, boot_id) = (self.clone(), self.boot_id());
        if self.kubelet_unit().boot_id != boot_id {
            self.reload_units();
        }
        // The next command must already see whether this start fails.
        self.kubelet_unit().has_failed = self.configure_kubelet().is_err();
        Box::pin(async move {
            let config = loop {
                let started = machine.configure_kubelet();
                machine.kubelet_unit().has_failed = started.is_err();
                let status = match started {
                    Ok((config, warnings)) => {
                        warnings.into_iter().for_each(|warning| log_warning(|| warning));
                        break config;
                    }
                    Err(StartError::Exec(program)) => {
                        machine.log_kubelet_unit(&format!(
                            "Failed at step EXEC spawning {program}: No such file or directory"
                        ));
                        "203/EXEC"
                    }
                    Err(StartError::Config(why)) => {
                        log_error(|| format!("\"command failed\" err={why:?}"));
                        "1/FAILURE"
                    }
                };
                machine.log_kubelet_unit(&format!("Main process exited, code=exited, status={status}"));
                tokio::time::sleep(RESTART).await;
            };
            kubelet(Machine { kubelet_config: Some(Arc::new(config)), ..machine }).await;
        })
    }

    /// Returns the kubelet's configuration, and warnings for its log.
    fn configure_kubelet(&self) -> Result<(NodeConfig, Vec<String>), StartError> {
        // Until someone has used the machine's files, they have their defaults.
        if !self.inner.usual_files.is_completed() {
            return Ok((self.config().clone(), Vec::new()));
        }
        let command = self.kubelet_command();
        let program = command.first().map_or("", String::as_str);
        if self.system_files().read(program).as_deref() != Ok(PROGRAM_FILE) {
            return Err(StartError::Exec(program.to_owned()));
        }
        let path = flag_value(&command, "config");
        let (config, mut warnings) = match path {
            Some(path) => {
                kubelet_config::load(path, self.read_file(path), self.config()).map_err(StartError::Config)?
            }
            None => (NodeConfig { static_pod_path: String::new(), ..self.config().clone() }, Vec::new()),
        };
        let is_other =
            |word: &&String| word.split('=').next() != Some("--config") && Some(word.as_str()) != path;
        for word in command[1..].iter().filter(is_other) {
            warnings.push(format!("labkit: {word} has no effect: the kubelet has only the flag --config"));
        }
        for (drop_in, _) in self.files_in(&format!("{PATH}.d")) {
            warnings.push(format!("labkit: {drop_in} has no effect: edit {PATH} instead"));
        }
        Ok((config, warnings))
    }

    /// `systemctl daemon-reload`
    pub(super) fn reload_units(&self) {
        let (text, boot_id) = (self.unit_on_disk(), self.boot_id());
        let mut unit = self.kubelet_unit();
        (unit.text, unit.boot_id) = (text, boot_id);
    }

    /// Whether the unit file has changed since systemd read it.
    pub(super) fn needs_reload(&self) -> bool {
        self.unit_on_disk() != self.kubelet_unit().text
    }

    fn unit_on_disk(&self) -> String {
        if self.inner.usual_files.is_completed() {
            self.read_file(PATH).unwrap_or_default()
        } else {
            DEFAULT.to_owned()
        }
    }

    /// Returns the words of the unit's `ExecStart`.
    pub(super) fn kubelet_command(&self) -> Vec<String> {
        let text = self.kubelet_unit().text.replace("\\\n", " ");
        let line = text.lines().rev().find_map(|line| line.trim().strip_prefix("ExecStart="));
        line.unwrap_or_default().split_whitespace().map(str::to_owned).collect()
    }

    /// Whether systemd runs the kubelet or tries to.
    pub(super) fn wants_kubelet(&self) -> bool {
        let kubelet = self.world().find(&self.config().kubelet_component());
        kubelet.is_some_and(|kubelet| kubelet.state() != ComponentState::Killed)
    }

    pub(in crate::machine) fn has_kubelet(&self) -> bool {
        self.wants_kubelet() && !self.kubelet_unit().has_failed
    }

    fn kubelet_unit(&self) -> MutexGuard<'_, KubeletUnit> {
        self.inner.kubelet_unit.lock().expect("no panic happens under this lock")
    }
}
