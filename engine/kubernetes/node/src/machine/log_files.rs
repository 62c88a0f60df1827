//! The logs of containers as files of the machine: `/var/log/pods` and `/var/log/containers`, and the journal as
//! `/var/log/syslog`. The files are views of the logs. They are created only on machines where somebody can read them.

use std::sync::Arc;

use jiff::Timestamp;
use labkit_sim::effects;

use super::{Machine, State};
use labkit_shell::{Files, Volume, absolute};

const PODS: &str = "/var/log/pods";
const CONTAINERS: &str = "/var/log/containers";
pub(super) const SYSLOG: &str = "/var/log/syslog";

impl Machine {
    /// Creates the log files, and keeps them up to date from now on.
    pub(super) fn show_log_files(&self) {
        let mut state = self.inner.state.lock();
        if !std::mem::replace(&mut state.shows_log_files, true) {
            effects::ignore(|| {
                state.update_log_files(self.world().clock().now());
                self.add_syslog(&state.host_files);
            });
        }
    }

    pub(super) fn add_syslog(&self, files: &Volume) {
        // The disk may be full.
        let _ = files.add_view(SYSLOG, Arc::new(self.inner.journal.clone()), self.world().clock().now());
    }

    /// Returns a file below `/var/log`, or a directory's entries as HTML. Counterpart: the kubelet's `/logs/`.
    pub(crate) fn log_page(&self, path: &str) -> Option<Vec<u8>> {
        self.show_log_files();
        let files = Files::of(self.inner.state.lock().host_files.clone(), self.world().clock().now());
        // Neither `..` nor a symbolic link leads out of the directory.
        let path = files.resolve(&format!("/var/log{}", absolute("/", path)), true).ok()?;
        if path != "/var/log" && !path.starts_with("/var/log/") {
            return None;
        }
        let Ok(names) = files.list(&path) else { return files.read(&path).ok() };
        let link = |name: &String| {
            let slash = if files.is_directory(&absolute(&path, name)) == Some(true) { "/" } else { "" };
            let name = name.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&#34;");
            format!("<a href=\"{name}{slash}\">{name}{slash}</a>\n")
        };
        Some(
            format!("<!doctype html>\n<pre>\n{}</pre>\n", names.iter().map(link).collect::<String>())
                .into_bytes(),
        )
    }
}

impl State {
    /// Replaces the log files by those of the current containers.
    pub(super) fn update_log_files(&mut self, now: Timestamp) {
        if !self.shows_log_files {
            return;
        }
        for path in &self.log_paths {
            let _ = self.host_files.remove(path, true);
        }
        self.log_paths = self.add_log_files(&self.host_files, now);
    }

    /// Adds the log files of the current containers to a tree. Returns their links and directories.
    pub(super) fn add_log_files(&self, files: &Volume, now: Timestamp) -> Vec<String> {
        let mut paths = Vec::new();
        for directory in [PODS, CONTAINERS] {
            // The disk may be full.
            let _ = files.make_directories(directory, now);
        }
        for (uid, pod) in &self.pods {
            let (namespace, name) = (&pod.id.key.namespace, &pod.id.key.name);
            let directory = format!("{PODS}/{namespace}_{name}_{uid}");
            for run in pod.listed() {
                let path = format!("{directory}/{}/{}.log", run.name, run.attempt);
                let link = format!("{CONTAINERS}/{name}_{namespace}_{}-{}.log", run.name, run.id);
                // The disk may be full.
                let _ = files
                    .add_view(&path, run.log.file(), now)
                    .and_then(|()| files.make_link(&link, &path, now));
                paths.push(link);
            }
            paths.push(directory);
        }
        paths
    }
}
