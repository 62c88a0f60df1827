//! Runs the student's shell. bash, zsh and fish first read the student's own start-up files, and then one of labkit, which
//! restores the lab's variables and adds the prompt and the completion. Other shells get only the variables.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap_complete::Shell;
use labkit_files::Access;
use labkit_local::daemon::ShutdownSignals;
use labkit_local::storage::LabState;
use labkit_local::storage::environment::variable;
use labkit_local::storage::files::write_file;
use labkit_local::storage::shell_link;
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Screen, cannot_create};
use labkit_text::text;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::signal::unix::SignalKind;

use super::environment::{Environment, OPTIONAL_VARIABLES};
use crate::arguments::Global;
use crate::commands::completion;
use crate::control::block_on;

/// A shell reports a process that a signal has ended with this code plus the signal's number.
const SIGNAL_EXIT_BASE: i32 = 128;

/// The program in `SHELL`.
pub struct UserShell {
    program: PathBuf,
    kind: Option<Shell>,
}

/// How an interactive shell has ended.
pub struct ShellExit {
    pub code: i32,
    /// The lab that the shell was connected to last.
    pub last_lab: LabState,
}

impl UserShell {
    pub fn find() -> UserShell {
        let program = PathBuf::from(variable("SHELL").unwrap_or_else(|| "/bin/sh".to_owned()));
        UserShell { kind: Shell::from_shell_path(&program), program }
    }

    /// Returns a command that runs one line. It reads no start-up files, which might select another cluster.
    pub fn for_line(&self, environment: &Environment, line: &str) -> Command {
        let without_files = match self.kind {
            Some(Shell::Bash) => Some("--norc"),
            Some(Shell::Zsh) => Some("--no-rcs"),
            Some(Shell::Fish) => Some("--no-config"),
            _ => None,
        };
        let mut command = environment.command(&self.program);
        command.args(without_files).args(["-c", line]);
        command
    }

    /// Runs the shell until it exits.
    pub fn open(
        &self,
        screen: &Screen,
        global: &Global,
        environment: &Environment,
        place: &LabState,
    ) -> Result<ShellExit, Failure> {
        let folder = tempfile::Builder::new()
            .prefix("labkit-shell-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir();
        let folder = folder.map_err(|error| cannot_create(&std::env::temp_dir(), &error))?;
        let link = folder.path().join("lab");
        shell_link::point(&link, place, global.output.lang)?;
        let mut command = environment.command(&self.program);
        if let Some(kind) = self.kind {
            let values = [
                ("link", link.display().to_string()),
                ("programs", environment.programs.display().to_string()),
                ("optional", OPTIONAL_VARIABLES.join(" ")),
                ("stopped", screen.localize(text!("stopped"))),
            ];
            let completion = completion::script(screen, global, kind);
            add_start_up_file(&mut command, kind, folder.path(), &values, &completion)?;
        }
        let code = block_on(self.wait_for(command))?;
        Ok(ShellExit { code, last_lab: shell_link::target(&link).unwrap_or_else(|| place.clone()) })
    }

    /// Runs the shell, and returns its exit code. This process must outlive it to delete its files, so it passes on signals.
    async fn wait_for(&self, command: Command) -> Result<i32, Failure> {
        let cannot_run = |error: std::io::Error| {
            let program = self.program.display();
            Failure::usage(text!("cannot run the shell {program}: {error}"))
                .next(text!("choose another one: export SHELL=/bin/bash"))
        };
        let mut signals = ShutdownSignals::listen_in_foreground()?;
        let mut shell = tokio::process::Command::from(command).spawn().map_err(cannot_run)?;
        let process = shell.id().and_then(|id| i32::try_from(id).ok()).map(Pid::from_raw);
        loop {
            tokio::select! {
                biased;
                status = shell.wait() => {
                    let status = status.map_err(cannot_run)?;
                    let signal = status.signal().unwrap_or_default();
                    return Ok(status.code().unwrap_or(SIGNAL_EXIT_BASE + signal));
                }
                signal = signals.first() => {
                    // An interactive shell ignores SIGTERM, and it gets Ctrl-C from the terminal.
                    if signal != SignalKind::interrupt() && let Some(process) = process {
                        // This fails only if the shell has just ended.
                        let _ = kill(process, Signal::SIGHUP);
                    }
                }
            }
        }
    }
}

/// Writes the start-up file into `folder`, and makes the shell read it. The file has `values` as `__labkit_NAME`.
fn add_start_up_file(
    command: &mut Command,
    kind: Shell,
    folder: &Path,
    values: &[(&str, String)],
    completion: &str,
) -> Result<(), Failure> {
    let assignments = |prefix: &str, separator: &str| -> String {
        let assign = |(name, value): &(&str, String)| {
            format!("{prefix}__labkit_{name}{separator}{}\n", shell_quoted(value))
        };
        values.iter().map(assign).collect()
    };
    let variables = assignments("", "=");
    let functions = include_str!("scripts/functions.sh");
    match kind {
        Shell::Bash => {
            let file = folder.join("bashrc");
            command.arg("--rcfile").arg(&file);
            write_file(
                &file,
                [&variables, functions, include_str!("scripts/bashrc.bash"), completion].concat(),
                Access::Private,
            )
        }
        Shell::Zsh => {
            if let Some(original) = std::env::var_os("ZDOTDIR") {
                command.env("LABKIT_ZDOTDIR", original);
            }
            command.env("ZDOTDIR", folder);
            write_file(&folder.join(".zshenv"), include_str!("scripts/zshenv.zsh"), Access::Private)?;
            let script = [&variables, functions, include_str!("scripts/zshrc.zsh"), completion];
            write_file(&folder.join(".zshrc"), script.concat(), Access::Private)
        }
        Shell::Fish => {
            let file = folder.join("config.fish");
            command
                .arg("--init-command")
                .arg(format!("source {}", shell_quoted(&file.display().to_string())));
            write_file(
                &file,
                [&assignments("set -g ", " "), include_str!("scripts/config.fish"), completion].concat(),
                Access::Private,
            )
        }
        _ => Ok(()),
    }
}
