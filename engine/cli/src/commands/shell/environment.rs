//! The variables of a lab's shell. Its `PATH` ends with a folder in which `kubectl` and `etcdctl` are links to labkit, so
//! that the student's own clients are preferred. In a demonstration it begins with that folder: only labkit's kubectl notes
//! the commands. `ssh` always comes first, because the installed one does not know the nodes.

use std::ffi::{OsStr, OsString};
use std::io::ErrorKind;
use std::path::PathBuf;
use std::process::Command;

use labkit_commands::status::UP_FOLDER;
use labkit_files::Access;
use labkit_local::storage::environment::{LAB_LANGUAGE_VARIABLE, language_of_system};
use labkit_local::storage::files::{executable, write_file};
use labkit_local::storage::shell_link::LINK_VARIABLE;
use labkit_local::storage::{LabState, State};
use labkit_screen::{Failure, Screen, cannot_create};
use labkit_sim::seed::fnv1a;

use crate::arguments::Global;
use crate::commands::ssh;
use crate::demonstration::Stage;

/// Variables that some labs do not set. Values from an earlier lab must not remain.
pub const OPTIONAL_VARIABLES: [&str; 4] = [UP_FOLDER, "ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"];

/// The search path of a process without `PATH`.
const DEFAULT_PATH: &str = "/usr/bin:/bin";

/// `k`, as in the page. A link would bypass the student's own kubectl.
const SHORT_KUBECTL: &str = "#!/bin/sh\nexec kubectl \"$@\"\n";

pub struct Environment {
    /// The folder with the links.
    pub programs: PathBuf,
    variables: Vec<(OsString, OsString)>,
}

impl Environment {
    pub fn new(
        screen: &Screen,
        global: &Global,
        place: &LabState,
        of_lab: &[(String, String)],
    ) -> Result<Environment, Failure> {
        let programs = link_programs()?;
        let mut path =
            std::env::var_os("PATH").filter(|path| !path.is_empty()).unwrap_or_else(|| DEFAULT_PATH.into());
        let for_ssh = programs.join(ssh::FOLDER);
        if !std::env::split_paths(&path).any(|folder| folder == for_ssh) {
            path = [for_ssh.as_os_str(), &path].join(OsStr::new(":"));
        }
        if Stage::of_lab(&place.name).is_some() {
            path = [programs.as_os_str(), &path].join(OsStr::new(":"));
        } else if !std::env::split_paths(&path).any(|folder| folder == programs) {
            path.extend([OsStr::new(":"), programs.as_os_str()]);
        }
        // In a lab without an API server this file does not exist, but it keeps kubectl away from a real cluster.
        let mut variables = vec![("PATH".into(), path), ("KUBECONFIG".into(), place.kubeconfig().into())];
        if screen.language != language_of_system() {
            variables.push((LAB_LANGUAGE_VARIABLE.into(), screen.language.code().into()));
        }
        variables.extend(of_lab.iter().map(|(name, value)| (name.into(), value.into())));
        if let Some(language) = global.output.lang {
            variables.push((LAB_LANGUAGE_VARIABLE.into(), language.code().into()));
        }
        Ok(Environment { programs, variables })
    }

    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        for name in OPTIONAL_VARIABLES.into_iter().chain([LINK_VARIABLE]) {
            command.env_remove(name);
        }
        command.envs(self.variables.iter().cloned());
        command
    }
}

/// Creates the links to this executable. Each installation of labkit has its own folder.
fn link_programs() -> Result<PathBuf, Failure> {
    let labkit = executable()?;
    let labkit = labkit.canonicalize().unwrap_or(labkit);
    let folder =
        State::open()?.programs().join(format!("{:016x}", fnv1a(labkit.as_os_str().as_encoded_bytes())));
    let for_ssh = folder.join(ssh::FOLDER);
    std::fs::create_dir_all(&for_ssh).map_err(|error| cannot_create(&for_ssh, &error))?;
    let clients = ["labkit", "kubectl", "helm", "etcdctl"].map(|name| folder.join(name));
    for link in clients.into_iter().chain([for_ssh.join("ssh")]) {
        match std::os::unix::fs::symlink(&labkit, &link) {
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                return Err(cannot_create(&link, &error));
            }
            _ => {}
        }
    }
    let short = folder.join("k");
    if !short.exists() {
        write_file(&short, SHORT_KUBECTL, Access::Executable)?;
    }
    Ok(folder)
}
