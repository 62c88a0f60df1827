//! [`Kubectl`], the value that every verb receives, and [`run`], which runs a command line.
//!
//! `server` adds the methods for requests, watches and discovery.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use labkit_flags::parse_bool;
use labkit_shell::StreamError;
use parking_lot::Mutex;
use tokio::sync::{OnceCell, watch};

use crate::command::parse::{Invocation, parse};
use crate::command::{Command, Flags, help, respond_to_shell};
use crate::error::{Error, Result, error};
use crate::host::{Connection, Host};
use crate::kubeconfig::Settings;
use crate::server::{Discovery, command_headers};

/// The exit code of a process that SIGPIPE has ended.
const BROKEN_PIPE: i32 = 141;
/// Maximum size of a download, or of the standard input of a command that reads all of it.
pub(crate) const INPUT_BYTES_MAX: usize = 64 << 20;

/// One run of a command.
pub(crate) struct Kubectl {
    pub host: Arc<dyn Host>,
    /// The names of the command: `kubectl create secret generic`.
    pub path: String,
    pub flags: Flags,
    /// The words that are not flags, including those after `--`.
    pub operands: Vec<String>,
    /// The number of operands before `--`, if the command line has it.
    pub dash: Option<usize>,
    /// Sent with every request.
    pub command_headers: http::HeaderMap,
    settings: OnceLock<Result<Settings>>,
    connection: OnceLock<Result<Arc<dyn Connection>>>,
    pub(crate) discovered: OnceCell<Arc<Discovery>>,
    warnings: Mutex<BTreeSet<String>>,
    /// Set when the standard output cannot be written, which ends the command.
    output_error: watch::Sender<Option<Error>>,
}

/// The value of `--dry-run`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DryRun {
    None,
    Client,
    Server,
}

/// Runs a command line with the verbs of `root`, and returns its exit code.
pub(crate) async fn run(root: &'static Command, host: Arc<dyn Host>, arguments: &[String]) -> i32 {
    let result = match arguments.first().map(String::as_str) {
        Some("__complete" | "__completeNoDesc") => respond_to_shell(root, &host, arguments).await,
        _ => match parse(root, arguments) {
            Ok(invocation) => {
                let mut kubectl = Kubectl::new(host.clone(), invocation);
                kubectl.command_headers = command_headers(&kubectl.path, arguments, host.now());
                kubectl.run().await
            }
            Err(error) => Err(error),
        },
    };
    let Err(error) = result else { return 0 };
    // There is no other place to report the error.
    let _ = host.stderr().write(error.report()).await;
    error.exit_code()
}

impl Kubectl {
    pub fn new(host: Arc<dyn Host>, invocation: Invocation) -> Kubectl {
        let Invocation { path, flags, operands, dash } = invocation;
        Kubectl {
            host,
            path,
            flags,
            operands,
            dash,
            command_headers: http::HeaderMap::new(),
            settings: OnceLock::new(),
            connection: OnceLock::new(),
            discovered: OnceCell::new(),
            warnings: Mutex::default(),
            output_error: watch::Sender::new(None),
        }
    }

    async fn run(&self) -> Result {
        let mut output_error = self.output_error.subscribe();
        tokio::select! {
            biased;
            _ = output_error.changed() => self.output_error.borrow().clone().map_or(Ok(()), Err),
            result = self.dispatch() => result,
        }
    }

    async fn dispatch(&self) -> Result {
        let Some(run) = self.flags.run() else { return help::show(self).await };
        self.check_shared_flags().await?;
        run(self).await?;
        let count = self.warnings.lock().len();
        match count {
            1 if self.flags.bool("warnings-as-errors") => Err(error!("1 warning received")),
            2.. if self.flags.bool("warnings-as-errors") => Err(error!("{count} warnings received")),
            _ => Ok(()),
        }
    }

    async fn check_shared_flags(&self) -> Result {
        if self.flags.is_set("record") {
            self.eprintln("Flag --record has been deprecated, --record will be removed in the future").await;
        }
        let dry_run = self.flags.string("dry-run");
        if let Some(is_on) = parse_bool(dry_run) {
            let new = if is_on { "client" } else { "none" };
            let text = format!("--dry-run={dry_run} is deprecated (boolean value) and can be replaced with");
            self.log('W', "helpers.go", format!("{text} --dry-run={new}.")).await;
        } else if dry_run == "unchanged" {
            let text = "--dry-run is deprecated and can be replaced with --dry-run=client.";
            self.log('W', "helpers.go", text).await;
        } else if self.flags.is_set("dry-run") && !["none", "client", "server"].contains(&dry_run) {
            return Err(error!(
                r#"Invalid dry-run value ({dry_run}). Must be "none", "server", or "client"."#
            ));
        }
        if self.flags.is_set("validate") && self.validation().is_empty() {
            let (value, allowed) =
                (self.flags.string("validate"), "strict (or true), warn, ignore (or false)");
            return Err(error!("invalid - validate option {value:?}; must be one of: {allowed}"));
        }
        Ok(())
    }

    pub fn dry_run(&self) -> DryRun {
        match self.flags.string("dry-run") {
            "server" => DryRun::Server,
            "client" | "unchanged" => DryRun::Client,
            other if parse_bool(other) == Some(true) => DryRun::Client,
            _ => DryRun::None,
        }
    }

    /// Returns `Strict`, `Warn` or `Ignore`. The result is empty if the command has no `--validate`.
    pub fn validation(&self) -> &'static str {
        let value = self.flags.string("validate");
        match (value, parse_bool(value)) {
            ("strict", _) | (_, Some(true)) => "Strict",
            ("ignore", _) | (_, Some(false)) => "Ignore",
            ("warn", _) => "Warn",
            _ => "",
        }
    }

    /// Returns an error that ends with `See 'kubectl VERB -h' for help and examples`.
    pub fn usage_error(&self, message: impl fmt::Display) -> Error {
        error!("{message}\nSee '{} -h' for help and examples", self.path)
    }

    /// Fails if the command has operands. `heading` starts the message, because upstream's verbs spell it differently.
    pub fn expect_no_operands(&self, heading: &str) -> Result {
        match self.operands.as_slice() {
            [] => Ok(()),
            operands => Err(self.usage_error(format!("{heading}: [{}]", operands.join(" ")))),
        }
    }

    /// Fails with cobra's message unless the command line has all of these flags.
    pub fn require_flags(&self, names: &[&str]) -> Result {
        let missing: Vec<&str> = names.iter().copied().filter(|name| !self.flags.is_set(name)).collect();
        if missing.is_empty() {
            Ok(())
        } else {
            Err(error!("required flag(s) \"{}\" not set", missing.join("\", \"")))
        }
    }

    /// Returns the server, credentials and namespace that the kubeconfig and the flags select.
    pub fn settings(&self) -> Result<&Settings> {
        self.settings.get_or_init(|| Settings::load(self)).as_ref().map_err(Error::clone)
    }

    pub(crate) fn connection(&self) -> Result<Arc<dyn Connection>> {
        self.connection.get_or_init(|| Ok(self.host.connect(&self.settings()?.endpoint.clone()?)?)).clone()
    }

    /// Returns the namespace of `-n`, or else that of the context, or else `default`. It ignores `-A`.
    pub fn namespace(&self) -> Result<&str> {
        Ok(&self.settings()?.namespace)
    }

    /// Whether the command line has `-n`.
    pub fn has_explicit_namespace(&self) -> bool {
        !self.flags.global("namespace").is_empty()
    }

    /// Whether the command line has `-f` or `-k`.
    pub fn has_manifests(&self) -> bool {
        self.flags.is_set("filename") || !self.flags.string("kustomize").is_empty()
    }

    /// Writes to the standard output. If that fails, for example because a pipe is closed, the command ends here.
    pub async fn print(&self, bytes: impl AsRef<[u8]>) {
        let Err(cause) = self.host.stdout().write(bytes.as_ref()).await else { return };
        self.output_error.send_replace(Some(match cause {
            StreamError::Pipe => Error::exit(BROKEN_PIPE),
            StreamError::Full => error!("write /dev/stdout: no space left on device"),
        }));
        std::future::pending().await
    }

    /// Writes a line to the standard output.
    pub async fn println(&self, line: impl AsRef<str>) {
        self.print(format!("{}\n", line.as_ref())).await;
    }

    /// Writes to the standard error.
    pub async fn eprint(&self, bytes: impl AsRef<[u8]>) {
        // There is no other place to report the error.
        let _ = self.host.stderr().write(bytes.as_ref()).await;
    }

    /// Writes a line to the standard error.
    pub async fn eprintln(&self, line: impl AsRef<str>) {
        self.eprint(format!("{}\n", line.as_ref())).await;
    }

    /// Writes `Warning: TEXT` to the standard error, once for each text.
    pub async fn warn(&self, text: impl AsRef<str>) {
        let text = text.as_ref();
        let is_new = self.warnings.lock().insert(text.to_owned());
        if is_new {
            self.eprintln(format!("Warning: {text}")).await;
        }
    }

    /// Reports that a command has found no objects.
    pub async fn report_no_resources(&self, is_namespaced: bool) -> Result {
        if is_namespaced && !self.flags.bool("all-namespaces") {
            self.eprintln(format!("No resources found in {} namespace.", self.namespace()?)).await;
        } else {
            self.eprintln("No resources found").await;
        }
        Ok(())
    }

    /// Writes a line in klog's format to the standard error. `severity` is `I`, `W` or `E`.
    pub async fn log(&self, severity: char, file: &str, text: impl AsRef<str>) {
        let time = self.host.now().strftime("%m%d %H:%M:%S%.6f").to_string();
        self.eprintln(format!("{severity}{time}       1 {file}:1] {}", text.as_ref())).await;
    }

    /// Reads a file. The error is Go's: `open a.yaml: no such file or directory`.
    pub fn read_file(&self, path: &str) -> Result<Vec<u8>> {
        self.host.read(path).map_err(|cause| {
            let operation = if cause.kind() == std::io::ErrorKind::IsADirectory { "read" } else { "open" };
            Error::file(operation, path, &cause)
        })
    }

    /// Reads the standard input to its end.
    pub async fn read_stdin(&self) -> Result<Vec<u8>> {
        let read = self.host.stdin().read_to_end(INPUT_BYTES_MAX).await;
        read.map_err(|_| error!("the standard input exceeds the limit of {} MiB", INPUT_BYTES_MAX >> 20))
    }

    /// Runs a watch. Ctrl-C ends it with the exit code 1 and without a message.
    pub async fn until_interrupted<T>(&self, watch: impl Future<Output = Result<T>>) -> Result<T> {
        tokio::select! {
            biased;
            () = self.host.interrupted() => Err(Error::exit(1)),
            result = watch => result,
        }
    }

    /// Returns the five random characters of a generated name.
    pub fn random_suffix(&self) -> String {
        labkit_api::names::random_suffix(|| self.host.random(), 5)
    }

    /// Waits for a future. Returns `None` if it takes longer than `limit`. A limit of zero means no limit.
    pub async fn within<T>(&self, limit: Duration, future: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
            biased;
            output = future => Some(output),
            () = self.host.sleep(limit), if !limit.is_zero() => None,
        }
    }
}
