//! The files of the machine itself, which `hostPath` volumes show to containers.

use jiff::Timestamp;
use labkit_sim::{effects, watch};

use super::super::Machine;
use super::preparation::Preparation;
use super::{kubelet_config, kubelet_unit};
use crate::config::STATIC_POD_PATH;
use crate::system_files::SystemFiles;
use labkit_shell::{FileError, Files, Volume, absolute, parent};

const BASH: &str = "/bin/bash";

impl Machine {
    /// Returns the machine's own files.
    pub fn system_files(&self) -> SystemFiles {
        let (world, root) = (self.world(), self.inner.state.lock().host_files.clone());
        SystemFiles::new(world, Files::of(root, world.clock().now()))
    }

    /// Writes a file of the machine, with its missing directories.
    pub fn write_file(&self, path: &str, content: &str) -> Result<(), String> {
        let (files, now) = (self.inner.state.lock().host_files.clone(), self.world().clock().now());
        let path = absolute("/", path);
        let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
        let made = if directory.is_empty() { Ok(()) } else { files.make_directories(directory, now) };
        let mut written = made.and_then(|()| files.write(&path, content.as_bytes(), false, now));
        // kubeadm lets only root read its keys, kubeconfig files and manifests.
        if path.starts_with("/etc/kubernetes/")
            && [".key", ".conf", ".yaml"].iter().any(|end| path.ends_with(end))
        {
            written = written.and_then(|()| files.set_mode(&path, 0o600));
        }
        written.map_err(|error| format!("{path}: {error}"))
    }

    /// Returns a file of the machine. The error is that of Go's `os.ReadFile`.
    pub fn read_file(&self, path: &str) -> Result<String, String> {
        let files = self.inner.state.lock().host_files.clone();
        let content = files.read(path).map_err(|error| {
            let why = error.to_string().to_lowercase();
            format!("open {path}: {why}")
        })?;
        Ok(String::from_utf8_lossy(&content).into_owned())
    }

    /// Removes a file of the machine.
    pub fn remove_file(&self, path: &str) -> Result<(), String> {
        let files = self.inner.state.lock().host_files.clone();
        files.remove(path, false).map_err(|error| format!("{path}: {error}"))
    }

    /// Writes the files that every machine has, before the first session.
    pub(in crate::machine) fn write_usual_files(&self) {
        self.inner.usual_files.call_once(|| {
            let files = self.inner.state.lock().host_files.clone();
            effects::ignore(|| self.add_usual_files(&files));
        });
    }

    fn add_usual_files(&self, files: &Volume) {
        let (name, address) = (&self.config().name, self.config().internal_ip);
        let now = self.world().clock().now();
        let usual = [
            ("/etc/hostname", format!("{name}\n")),
            ("/etc/hosts", format!("127.0.0.1\tlocalhost\n{address}\t{name}\n")),
            (kubelet_unit::PATH, kubelet_unit::DEFAULT.to_owned()),
            (kubelet_unit::PROGRAM, kubelet_unit::program_file(self.config().version)),
            (kubelet_config::PATH, kubelet_config::DEFAULT.to_owned()),
            (
                "/var/lib/kubelet/cpu_manager_state",
                r#"{"policyName":"none","defaultCpuSet":"","checksum":1353318690}"#.to_owned(),
            ),
            (
                "/var/lib/kubelet/memory_manager_state",
                r#"{"policyName":"None","machineState":{},"checksum":4236770233}"#.to_owned(),
            ),
        ];
        // Without its directories, the node would seem to have no network plugin.
        for directory in
            [STATIC_POD_PATH, "/etc/cni/net.d", "/opt/cni/bin", "/root", "/tmp", "/usr/local/bin"]
        {
            // The disk may be full.
            let _ = files.make_directories(directory, now);
        }
        for (path, content) in usual {
            // The disk may be full.
            let _ = files
                .make_directories(parent(path), now)
                .and_then(|()| files.write(path, content.as_bytes(), false, now));
        }
        let _ = Preparation::in_volume(files.clone(), now).prepare();
        let _ = files.set_mode(kubelet_unit::PROGRAM, 0o755);
        let _ = (files.set_mode("/root", 0o700), files.set_mode("/tmp", 0o1777));
    }

    /// Returns the machine's files for a shell, with the files that only sessions need.
    pub(super) fn files_of_sessions(&self) -> Files {
        self.write_usual_files();
        self.show_log_files();
        let root = self.inner.state.lock().host_files.clone();
        effects::ignore(|| with_bash(root, self.world().clock().now()))
    }

    /// Returns a copy of the files that a session would see.
    pub(in crate::machine) fn copy_of_files(&self) -> Files {
        let (now, state) = (self.world().clock().now(), self.inner.state.lock());
        let root = state.host_files.copy();
        if !self.inner.usual_files.is_completed() {
            self.add_usual_files(&root);
        }
        if !state.shows_log_files {
            state.add_log_files(&root, now);
            self.add_syslog(&root);
        }
        with_bash(root, now)
    }

    /// Returns the machine's `/etc/hosts`.
    pub(crate) fn hosts_file(&self) -> String {
        self.write_usual_files();
        let content = self.inner.state.lock().host_files.read("/etc/hosts").unwrap_or_default();
        String::from_utf8_lossy(&content).into_owned()
    }

    /// Returns the files in a directory of the machine by their path, without hidden ones.
    pub(crate) fn files_in(&self, directory: &str) -> Vec<(String, Vec<u8>)> {
        let entries = self.entries_of(directory).into_iter();
        entries.filter_map(|(path, content)| Some((path, content.ok()?))).collect()
    }

    /// Reads the entries of a directory that are not hidden, and follows links. The kubelet's `staticPodPath` replaces
    /// the usual directory of manifests.
    pub(crate) fn entries_of(&self, directory: &str) -> Vec<(String, Result<Vec<u8>, FileError>)> {
        let directory = match self.config().static_pod_path.as_str() {
            _ if directory != STATIC_POD_PATH => directory,
            "" => return Vec::new(),
            configured => configured,
        };
        let files = Files::from(self.inner.state.lock().host_files.clone());
        let names =
            files.list(directory).unwrap_or_default().into_iter().filter(|name| !name.starts_with('.'));
        let read = |name: String| {
            let path = absolute(directory, &name);
            let content = files.read(&path);
            (path, content)
        };
        names.map(read).collect()
    }

    /// Signals all further changes of the machine's files.
    pub(crate) fn file_changes(&self) -> watch::Receiver<()> {
        self.inner.state.lock().host_files.changes()
    }
}

pub(super) fn with_bash(root: Volume, now: Timestamp) -> Files {
    let files = Files::of(root, now);
    if files.node(BASH).is_none() {
        let written = files.write(BASH, labkit_shell::BASH_FILE.as_bytes(), false, now);
        // The disk may be full.
        let _ = written.and_then(|()| files.set_mode(BASH, 0o755));
    }
    files
}
