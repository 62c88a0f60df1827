//! `ssh` in a lab's shell: `labkit node` for the nodes of the lab, and the student's own `ssh` for any other host.

use std::ffi::OsString;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use labkit_cluster::shell::ssh_operands;
use labkit_commands::arguments::LabSelector;
use labkit_live::protocol::requests;
use labkit_local::daemon::ask_if_running;
use labkit_local::storage::running::select_cluster;

use crate::control::block_on;

/// The name of the folder in which `ssh` is a link to labkit. It is the first one in the `PATH` of a lab's shell.
pub const FOLDER: &str = "labkit-ssh";

/// The exit code of `ssh` for its own errors.
const FAILED: i32 = 255;

/// Returns the command line of labkit that connects to the node. For another host, this process becomes the real `ssh`.
pub fn command_line(arguments: &[OsString]) -> Vec<OsString> {
    let words: Vec<String> = arguments.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    if let Some((host, command)) = ssh_operands(&words)
        && is_node(&host)
    {
        let words = ["labkit", "node", &host, "--"].map(OsString::from);
        return words.into_iter().chain(command.into_iter().map(OsString::from)).collect();
    }
    let reason = match installed_ssh() {
        Some(program) => Command::new(program).args(arguments).exec().to_string(),
        None => "the host is not a node of a running lab, and no other ssh is installed".to_owned(),
    };
    crate::terminal::print_error(&format!("ssh: {reason}"));
    std::process::exit(FAILED)
}

fn is_node(host: &str) -> bool {
    let Ok(place) = select_cluster(&LabSelector { name: None }) else { return false };
    let status = block_on(ask_if_running(&place, requests::Status {}));
    let Ok(Some(status)) = status else { return false };
    status.components.iter().any(|component| component.target.strip_prefix("node/") == Some(host))
}

/// Skips the links of every installation of labkit, which would call each other.
fn installed_ssh() -> Option<PathBuf> {
    let is_program = |file: &Path| {
        file.metadata().is_ok_and(|metadata| metadata.is_file() && metadata.permissions().mode() & 0o111 != 0)
    };
    let path = std::env::var_os("PATH")?;
    let folders = std::env::split_paths(&path).filter(|folder| !folder.ends_with(FOLDER));
    folders.map(|folder| folder.join("ssh")).find(|file| is_program(file))
}
