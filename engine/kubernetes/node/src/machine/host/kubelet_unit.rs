//! `kubelet.service`: starts the kubelet from its unit, its flags and its files, and tries again while that fails.
//! Counterparts: systemd, `cmd/kubelet/app/server.go`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_client::Client;
use labkit_gaps::Gap;
use labkit_shell::{Files, absolute};
use labkit_sim::{ComponentState, log_error, log_warning};
use labkit_text::text;
use parking_lot::MutexGuard;

use super::super::Machine;
use super::kubelet_config::{self, Loaded};
use super::kubelet_flags;
use super::kubelet_state::{KubeletUnit, StartError};
use super::unit_files::Service;
use crate::config::CLIENT_CA_FILE;
use crate::kubelet::run_kubelet;
use crate::version::Version;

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
/// The directories of drop-ins. A file in the second hides one of the same name in the first.
const DROP_INS: [&str; 2] =
    ["/usr/lib/systemd/system/kubelet.service.d", "/etc/systemd/system/kubelet.service.d"];
const KUBEADM_EXEC_START: &str = "/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS";
const KUBEADM_FLAGS: &str = "/var/lib/kubelet/kubeadm-flags.env";
pub(super) const PROGRAM: &str = "/usr/bin/kubelet";
const SWAP_IS_ON: &str = "failed to run Kubelet: running with swap on is not supported, please disable swap or set \
                          --fail-swap-on flag to false";
const RESTART: Duration = Duration::from_secs(10);

/// Returns the content of [`PROGRAM`]. The unit can also name a link to it, or a copy.
pub(super) fn program_file(version: Version) -> String {
    format!(
        "[ \"$1\" = --version ] && exec echo Kubernetes {version}\n\
         echo 'labkit: only systemd can run the kubelet; use systemctl start kubelet' >&2; exit 1\n"
    )
}

/// Returns the client of a kubelet, or its last message. It gets the paths `kubeconfig` and `client-ca-file`.
type Connect = Box<dyn Fn(BTreeMap<String, String>) -> Result<Client, String> + Send + Sync>;

impl Machine {
    /// Writes the drop-in and the flags with which kubeadm runs the kubelet.
    pub fn install_kubeadm_drop_in(&self) -> Result<(), String> {
        let drop_in = format!(
            "[Service]\n\
             Environment=\"KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
             --kubeconfig=/etc/kubernetes/kubelet.conf\"\n\
             Environment=\"KUBELET_CONFIG_ARGS=--config={}\"\n\
             # Sets KUBELET_KUBEADM_ARGS. kubeadm writes this file.\n\
             EnvironmentFile=-{KUBEADM_FLAGS}\n\
             # Sets KUBELET_EXTRA_ARGS, for your own flags.\n\
             EnvironmentFile=-/etc/default/kubelet\n\
             ExecStart=\n\
             ExecStart={KUBEADM_EXEC_START}\n",
            kubelet_config::PATH
        );
        self.write_file(&format!("{}/10-kubeadm.conf", DROP_INS[0]), &drop_in)?;
        self.write_file("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=\n")?;
        let flags = "--container-runtime-endpoint=unix:///var/run/containerd/containerd.sock";
        self.write_file(KUBEADM_FLAGS, &format!("KUBELET_KUBEADM_ARGS=\"{flags}\"\n"))
    }

    /// Runs the kubelet in the caller's component, as soon as it can start. Never returns.
    pub fn run_kubelet_service(&self, connect: Connect) -> BoxFuture<'static, ()> {
        let machine = self.clone();
        self.load_units();
        let start = move |machine: &Machine| {
            let started = machine.start_kubelet(&connect);
            let mut unit = machine.kubelet_unit();
            unit.failure = started.as_ref().err().cloned();
            unit.gaps = started.as_ref().map(|(_, loaded)| loaded.gaps.clone()).unwrap_or_default();
            started
        };
        // The next command must already see whether this start fails.
        let mut started = start(self);
        Box::pin(async move {
            let mut restarts = 0_u64;
            let (client, Loaded { config, warnings, gaps, .. }) = loop {
                match started {
                    Ok(started) => break started,
                    Err(error) => machine.log_failed_start(&error),
                }
                tokio::time::sleep(RESTART).await;
                restarts += 1;
                machine
                    .log_kubelet_unit(&format!("Scheduled restart job, restart counter is at {restarts}."));
                started = start(&machine);
            };
            warnings
                .into_iter()
                .chain(gaps.into_iter().map(Gap::message))
                .for_each(|warning| log_warning(|| warning));
            run_kubelet(client, Machine { kubelet_config: Some(Arc::new(config)), ..machine }).await;
        })
    }

    /// Returns why the last start of the kubelet has failed, in the words of systemd or the kubelet.
    pub fn kubelet_failure(&self) -> Option<String> {
        let unit = self.kubelet_unit();
        Some(match unit.failure.as_ref()? {
            StartError::Unit(why) => (*why).to_owned(),
            StartError::Exec(why) => format!("{}: {why}", unit.command.first()?),
            StartError::Exit(why) => why.clone(),
        })
    }

    /// Returns the paths of the files that decide how the kubelet starts.
    pub fn kubelet_files(&self) -> Vec<String> {
        let unit = self.kubelet_unit();
        let named = unit.command.iter().filter_map(|word| word.split_once('=')).map(|(_, value)| value);
        let named = named.filter(|value| value.starts_with('/'));
        let of_unit = unit.files.iter().map(|(path, _)| path.as_str());
        of_unit.chain(named).chain([KUBEADM_FLAGS]).map(str::to_owned).collect()
    }

    fn log_failed_start(&self, error: &StartError) {
        match error {
            StartError::Unit(why) => self.log_kubelet_unit(why),
            StartError::Exec(why) => {
                let program = self.kubelet_command().into_iter().next().unwrap_or_default();
                self.log_kubelet_unit(&format!("Failed at step EXEC spawning {program}: {why}"));
            }
            StartError::Exit(why) => log_error(|| format!("\"command failed\" err={why:?}")),
        }
        if let Some(status) = error.status() {
            self.log_kubelet_unit(&format!("Main process exited, code=exited, status={status}"));
        }
        self.log_kubelet_unit(&format!("Failed with result '{}'.", error.result()));
    }

    /// Does what systemd and the kubelet do until the kubelet has its configuration and its client.
    fn start_kubelet(&self, connect: &Connect) -> Result<(Client, Loaded), StartError> {
        let (command, notice) = self.build_kubelet_command()?;
        self.kubelet_unit().command.clone_from(&command);
        // Until someone has used the machine's files, they have their defaults.
        let has_files = self.inner.usual_files.is_completed();
        let version = if has_files {
            self.check_program(command.first().map_or("", String::as_str)).map_err(StartError::Exec)?
        } else {
            self.config().version
        };
        let mut flags =
            kubelet_flags::parse(command.get(1..).unwrap_or_default()).map_err(StartError::Exit)?;
        let mut loaded = if has_files {
            let file = flags.config.as_deref().map(|path| (path, self.read_file(&absolute("/", path))));
            kubelet_config::load(file, flags.fields, self.config()).map_err(StartError::Exit)?
        } else {
            let client_ca_file = Some(CLIENT_CA_FILE.to_owned());
            Loaded {
                config: self.config().clone(),
                client_ca_file,
                allows_swap: false,
                warnings: Vec::new(),
                gaps: Vec::new(),
            }
        };
        if self.has_swap() && !loaded.allows_swap {
            return Err(StartError::Exit(SWAP_IS_ON.to_owned()));
        }
        loaded.config.version = version;
        loaded.gaps.extend(flags.gaps.into_iter().chain(notice));
        if let Some(path) = &loaded.client_ca_file {
            flags.paths.entry("client-ca-file".to_owned()).or_insert_with(|| path.clone());
        }
        Ok((connect(flags.paths).map_err(StartError::Exit)?, loaded))
    }

    /// Returns the words of the unit's `ExecStart`, and how they differ from those of systemd.
    fn build_kubelet_command(&self) -> Result<(Vec<String>, Option<Gap>), StartError> {
        let texts = self.kubelet_unit().texts();
        let service = Service::parse(&texts);
        let line = service.exec_start().map_err(StartError::Unit)?;
        // Labs and submissions edit the line in the unit file itself, so kubeadm's unchanged line does not hide theirs.
        let own = Service::parse(&texts[..1]).exec_start().ok();
        let own = own.filter(|own| line == KUBEADM_EXEC_START && !DEFAULT.contains(&format!("={own}\n")));
        let notice = own.map(|_| {
            Gap::Difference(text!(
                "the changed ExecStart of {PATH} applies. systemd would use that of the drop-in"
            ))
        });
        let line = own.map_or_else(|| line.to_owned(), |own| format!("{own} $KUBELET_KUBECONFIG_ARGS"));
        let command = service.expand(&line, &|path| self.read_file(path).ok());
        Ok((
            command.ok_or(StartError::Unit("Failed to load environment files: No such file or directory"))?,
            notice,
        ))
    }

    /// Checks that a path leads to the kubelet's executable, and returns its version.
    fn check_program(&self, path: &str) -> Result<Version, &'static str> {
        let (root, path) = (self.inner.state.lock().host_files.clone(), absolute("/", path));
        let files = Files::of(root, self.world().clock().now());
        let node = files.node(&path).ok_or("No such file or directory")?;
        if node.is_directory() || node.mode & 0o111 == 0 {
            return Err("Permission denied");
        }
        let content = String::from_utf8_lossy(&files.read(&path).unwrap_or_default()).into_owned();
        let version = content.split_whitespace().find_map(Version::parse);
        version.filter(|version| content == program_file(*version)).ok_or("Exec format error")
    }

    /// `systemctl daemon-reload`
    pub(super) fn reload_units(&self) {
        let (files, boot_id) = (self.unit_on_disk(), self.boot_id());
        let mut unit = self.kubelet_unit();
        (unit.files, unit.boot_id) = (files, boot_id);
    }

    /// Reads the units once per boot, even if the kubelet has not run since then.
    pub(super) fn load_units(&self) {
        let boot_id = self.boot_id();
        if self.kubelet_unit().boot_id != boot_id {
            self.reload_units();
        }
    }

    /// Whether the unit has changed since systemd read it.
    pub(super) fn needs_reload(&self) -> bool {
        self.unit_on_disk() != self.kubelet_unit().files
    }

    /// Returns the paths and texts of the unit file, and then of its drop-ins in the order of their names.
    pub(super) fn unit_on_disk(&self) -> Vec<(String, String)> {
        let has_files = self.inner.usual_files.is_completed();
        let unit = if has_files { self.read_file(PATH).unwrap_or_default() } else { DEFAULT.to_owned() };
        let mut drop_ins = BTreeMap::new();
        for directory in DROP_INS {
            for (path, text) in
                self.files_in(directory).into_iter().filter(|(path, _)| path.ends_with(".conf"))
            {
                let name = path[directory.len()..].to_owned();
                drop_ins.insert(name, (path, String::from_utf8_lossy(&text).into_owned()));
            }
        }
        [(PATH.to_owned(), unit)].into_iter().chain(drop_ins.into_values()).collect()
    }

    /// Returns the words with which the kubelet was last started.
    pub(super) fn kubelet_command(&self) -> Vec<String> {
        self.kubelet_unit().command.clone()
    }

    /// Whether systemd starts the kubelet when the machine boots.
    pub fn is_kubelet_enabled(&self) -> bool {
        !self.kubelet_unit().is_disabled
    }

    /// Whether systemd runs the kubelet or tries to.
    pub(super) fn wants_kubelet(&self) -> bool {
        let kubelet = self.world().find(&self.config().kubelet_component());
        kubelet.is_some_and(|kubelet| kubelet.state() != ComponentState::Killed)
    }

    /// Whether the kubelet's process runs.
    pub fn has_kubelet(&self) -> bool {
        self.wants_kubelet() && self.kubelet_unit().failure.is_none()
    }

    pub(super) fn kubelet_unit(&self) -> MutexGuard<'_, KubeletUnit> {
        self.inner.kubelet_unit.lock()
    }
}
