//! The disk of a machine: its files and its container images. A machine in another world can start from it.

use std::collections::BTreeMap;

use labkit_shell::{Content, Volume, parent};

use super::log::FinishedLogs;
use super::log_files::SYSLOG;
use super::{Machine, StoredImage};

/// Logs belong to containers that a copy does not have, and they change all the time.
const LOGS: &str = "/var/log/";

/// The disk of a machine at one moment.
#[derive(Debug, Clone)]
pub struct MachineImage {
    files: Volume,
    has_usual_files: bool,
    images: BTreeMap<String, StoredImage>,
    finished_logs: FinishedLogs,
}

impl Machine {
    pub fn disk_image(&self) -> MachineImage {
        let state = self.inner.state.lock();
        let files = state.host_files.snapshot();
        for path in state.log_paths.iter().map(String::as_str).chain([SYSLOG]) {
            // Someone may have removed it.
            let _ = files.remove(path, true);
        }
        let has_usual_files = self.inner.usual_files.is_completed();
        MachineImage {
            files,
            has_usual_files,
            images: state.images.clone(),
            finished_logs: state.finished_logs(),
        }
    }

    /// Returns a number that changes with the machine's files, apart from its logs.
    pub fn files_hash(&self) -> u64 {
        self.inner.state.lock().host_files.hash_without(LOGS)
    }

    /// Replaces the disk of a machine on which nothing runs yet.
    pub fn start_from(&self, image: &MachineImage) {
        if image.has_usual_files {
            self.inner.usual_files.call_once(|| ());
        }
        let mut state = self.inner.state.lock();
        (state.host_files, state.images) = (image.files.copy(), image.images.clone());
        state.copied_logs = image.finished_logs.clone();
    }

    /// Copies a file or a directory from an image.
    pub fn copy_from(&self, image: &MachineImage, path: &str) -> Result<(), String> {
        self.write_usual_files();
        let (files, now) = (self.inner.state.lock().host_files.clone(), self.world().clock().now());
        let copy = || {
            files.make_directories(parent(path), now)?;
            image.files.tree(path)?.into_iter().try_for_each(|(path, node)| {
                match &node.content {
                    Content::Directory => files.make_directories(&path, now),
                    Content::Link(target) => files.make_link(&path, target, now),
                    Content::File(bytes) => files.write(&path, bytes, false, now),
                }?;
                files.set_mode(&path, node.mode).and_then(|()| files.set_owner(&path, node.owner))
            })
        };
        copy().map_err(|error| error.to_string())
    }
}
