//! Starts the user's own command, with the user's rights but without any way to the user's clusters.

use std::ffi::OsString;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

use labkit_cluster::{Access, Launched, Launcher};
use labkit_text::{Text, text};

use crate::running::{Surroundings, start};

/// With the variables that begin like this, clients find a cluster without a kubeconfig.
const CLUSTER_VARIABLES: [&str; 3] = ["KUBERNETES_", "KUBE_", "HELM_KUBE"];
/// These are removed too, because not all clients can exempt an address from a proxy.
const PROXY_VARIABLES: [&str; 2] = ["HTTPS_PROXY", "ALL_PROXY"];
const KUBECONFIG: &str = ".kube/config";

#[derive(Debug)]
pub struct LocalCommand {
    program: OsString,
    arguments: Vec<OsString>,
}

impl LocalCommand {
    /// Fails if there is no such program.
    pub fn new(program: OsString, arguments: Vec<OsString>) -> Result<LocalCommand, Text> {
        let is_executable = |path: &Path| {
            fs::metadata(path).is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
        };
        let folders = if program.as_encoded_bytes().contains(&b'/') {
            vec![PathBuf::new()]
        } else {
            env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect()
        };
        if folders.iter().any(|folder| is_executable(&folder.join(&program))) {
            return Ok(LocalCommand { program, arguments });
        }
        let name = program.display();
        if Path::new(&program).is_file() {
            return Err(text!(
                "{name} is not a command; name its interpreter first, or make it executable and write its path with ./"
            ));
        }
        Err(text!("there is no command {name}"))
    }

    fn start(&self, access: &Access) -> io::Result<Launched> {
        let folder = tempfile::Builder::new().prefix("labkit-trial-").tempdir()?;
        let home = folder.path();
        fill_home(home, &access.kubeconfig)?;
        let mut command = Command::new(&self.program);
        command.args(&self.arguments);
        for (name, _) in env::vars_os() {
            let upper = name.to_string_lossy().to_uppercase();
            if CLUSTER_VARIABLES.iter().any(|start| upper.starts_with(start))
                || PROXY_VARIABLES.contains(&upper.as_str())
            {
                command.env_remove(name);
            }
        }
        command.env("HOME", home).env("KUBECONFIG", home.join(KUBECONFIG)).env("PYTHONUNBUFFERED", "1");
        start(&command, Surroundings { folder, memory_mib: None })
    }
}

/// Makes an empty folder a private home with the trial's kubeconfig. Some programs read `~/.kube/config` whatever
/// `KUBECONFIG` says. Interpreters and compilers need the rest of the user's home, so it has links to that.
fn fill_home(home: &Path, kubeconfig: impl AsRef<[u8]>) -> io::Result<()> {
    fs::set_permissions(home, fs::Permissions::from_mode(0o700))?;
    fs::create_dir(home.join(".kube"))?;
    fs::write(home.join(KUBECONFIG), kubeconfig)?;
    // What labkit cannot read in the user's home, the command could not read either.
    let Some(user_home) = env::var_os("HOME") else { return Ok(()) };
    let Ok(entries) = fs::read_dir(user_home) else { return Ok(()) };
    for entry in entries.flatten().filter(|entry| entry.file_name() != ".kube") {
        symlink(entry.path(), home.join(entry.file_name()))?;
    }
    Ok(())
}

impl Launcher for LocalCommand {
    fn launch(&self, access: &Access) -> Result<Launched, Text> {
        self.start(access)
            .map_err(|error| text!("cannot start the command: {error}", error = Text::of_io_error(&error)))
    }
}
