//! Starts a student's controller in another language. The sandbox has the student's files, the system's programs and the
//! instructor's tools. Its network has one port, which leads to the cluster of its run. labkit stays outside, so the
//! controller can neither read the checks nor write its own report.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

use labkit_operator_trials::{Access, Launched, Launcher, Surroundings, relay, start};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::{LABKIT, SYSTEM_FOLDERS, bubblewrap, hide, shown};

const SYSTEM_PATH: [&str; 3] = ["/usr/local/bin", "/usr/bin", "/bin"];

/// The folder with the kubeconfig and the socket, in the sandbox.
const ACCESS: &str = "/opt/labkit/access";

/// The home folder and the student's files, in the sandbox.
const HOME: &str = "/tmp/home";
const WORK: &str = "/tmp/work";

/// A student's files, and the sandbox for them.
#[derive(Debug, Serialize, Deserialize)]
pub struct SandboxedCommand {
    /// The labkit executable.
    pub labkit: PathBuf,
    /// The folder with the student's files.
    pub work: PathBuf,
    /// The program and its arguments. It is never empty.
    pub run: Vec<String>,
    /// Further folders that the sandbox shows, such as a virtual environment of Python.
    pub tools: Vec<PathBuf>,
    /// The instructor's files and folders, which the sandbox never shows.
    pub private: Vec<PathBuf>,
    pub memory_mib: u64,
}

impl SandboxedCommand {
    /// The folders of `PATH` in the sandbox.
    fn path(&self) -> Vec<PathBuf> {
        self.tools.iter().map(|folder| folder.join("bin")).chain(SYSTEM_PATH.map(PathBuf::from)).collect()
    }

    /// Fails if the grader's machine lacks the program, which is not the student's fault.
    pub fn require_program(&self) -> Result<(), Text> {
        let program = &self.run[0];
        if program.contains('/') || self.path().iter().any(|folder| folder.join(program).is_file()) {
            return Ok(());
        }
        Err(text!(
            "the submission is not at fault. The lab runs it with {program}, which the sandbox lacks. The instructor must install it, or pass its folder as --tools, and grade again"
        ))
    }

    fn start(&self, access: &Access) -> io::Result<Launched> {
        let folder = tempfile::tempdir()?;
        fs::write(folder.path().join("kubeconfig"), &access.kubeconfig)?;
        relay::serve(&folder.path().join("socket"), access.server)?;
        let mut command = bubblewrap();
        self.add_mounts(&mut command, folder.path());
        self.add_environment(&mut command)?;
        let socket = format!("{ACCESS}/socket");
        command.args(["--", LABKIT, "relay", &access.server.to_string(), &socket, "--"]).args(&self.run);
        start(&without_environment(&command), Surroundings { folder, memory_mib: Some(self.memory_mib) })
    }

    /// Adds the arguments of bubblewrap that build the file system. Only `/tmp` is writable.
    fn add_mounts(&self, command: &mut Command, access_folder: &Path) {
        // /tmp is kept in memory, so it may use at most half of the limit.
        let tmp_bytes = (self.memory_mib << 20) / 2;
        command.args(["--size", &tmp_bytes.to_string(), "--tmpfs", "/tmp", "--dir", HOME]);
        let interpreters = self.tools.iter().flat_map(|tool| interpreter_of(tool));
        let tools: Vec<_> = interpreters.chain(self.tools.clone()).collect();
        for tool in &tools {
            command.arg("--ro-bind").arg(tool).arg(tool);
        }
        hide(command, &shown(&self.private, &tools));
        for (path, inside) in [(&*self.labkit, LABKIT), (&*self.work, WORK), (access_folder, ACCESS)] {
            command.arg("--ro-bind").arg(path).arg(inside);
        }
        command.args(["--remount-ro", "/", "--chdir", WORK]);
    }

    /// Adds the arguments of bubblewrap that set the controller's environment variables.
    fn add_environment(&self, command: &mut Command) -> io::Result<()> {
        command.args(["--setenv", "PATH"]).arg(env::join_paths(self.path()).map_err(io::Error::other)?);
        let kubeconfig = format!("{ACCESS}/kubeconfig");
        let variables = [
            ("HOME", HOME),
            ("KUBECONFIG", &kubeconfig),
            ("LANG", "C.UTF-8"),
            ("PYTHONUNBUFFERED", "1"),
            ("USER", "student"),
        ];
        for (name, value) in variables {
            command.args(["--setenv", name, value]);
        }
        Ok(())
    }
}

/// Returns the command with no environment variable but `PATH`. The sandbox can read those of bubblewrap itself in
/// /proc.
fn without_environment(bubblewrap: &Command) -> Command {
    let mut command = Command::new(bubblewrap.get_program());
    command.args(bubblewrap.get_args());
    for (name, _) in env::vars_os().filter(|(name, _)| name != "PATH") {
        command.env_remove(name);
    }
    command
}

/// Returns the folders with the interpreter and the libraries that a virtual environment of Python links to, or none
/// for another tool. Their parent is not included, because it can be the instructor's home.
fn interpreter_of(tool: &Path) -> Vec<PathBuf> {
    let settings = fs::read_to_string(tool.join("pyvenv.cfg")).unwrap_or_default();
    let Some(home) = settings.lines().find_map(|line| line.strip_prefix("home = ")) else {
        return Vec::new();
    };
    let real =
        tool.join("bin/python").canonicalize().ok().and_then(|python| Some(python.parent()?.to_owned()));
    let programs = [PathBuf::from(home)].into_iter().chain(real);
    let folders = programs.flat_map(|folder| [folder.with_file_name("lib"), folder]);
    let is_missing = |folder: &PathBuf| !SYSTEM_FOLDERS.iter().any(|system| folder.starts_with(system));
    folders.filter(|folder| folder.is_dir() && is_missing(folder)).collect()
}

impl Launcher for SandboxedCommand {
    fn launch(&self, access: &Access) -> Result<Launched, Text> {
        self.start(access)
            .map_err(|error| text!("the sandbox did not start: {error}", error = Text::of_io_error(&error)))
    }
}
