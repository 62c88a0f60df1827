//! The file systems that the root and the mounts appear as.

use super::{Files, Mount};

/// A mounted file system, as `df` and `mount` show it.
#[derive(Debug)]
pub(crate) struct FileSystem {
    pub device: &'static str,
    pub kind: &'static str,
    pub path: String,
    pub is_read_only: bool,
    /// In bytes, as is `used`.
    pub capacity: usize,
    pub used: usize,
}

impl Files {
    /// Returns the root file system, followed by the mounts.
    pub(crate) fn file_systems(&self) -> Vec<FileSystem> {
        let own = self.mounts.iter().filter(|mount| !mount.path.starts_with("/proc/1/"));
        [None].into_iter().chain(own.map(Some)).map(|mount| self.file_system(mount)).collect()
    }

    /// Returns the file system of a path that exists.
    pub(crate) fn file_system_of(&self, path: &str) -> Option<FileSystem> {
        self.node(path)?;
        let path = self.resolve(path, true).ok()?;
        Some(self.file_system(self.mounts.iter().rev().find(|mount| mount.inner(&path).is_some())))
    }

    fn file_system(&self, mount: Option<&Mount>) -> FileSystem {
        let (path, volume, is_read_only) = mount
            .map_or(("/", &self.root, self.is_read_only), |own| (&own.path, &own.volume, own.is_read_only));
        let (device, kind) = match mount {
            None => ("overlay", "overlay"),
            Some(_) if volume.is_in_memory() => ("tmpfs", "tmpfs"),
            Some(_) => ("/dev/sda1", "ext4"),
        };
        let (capacity, used) = (volume.bytes_max(), volume.bytes());
        FileSystem { device, kind, path: path.to_owned(), is_read_only, capacity, used }
    }

    /// Whether the path is in a tmpfs.
    pub(crate) fn is_in_memory(&self, path: &str) -> bool {
        self.resolve(path, true).is_ok_and(|path| self.locate(&path).0.is_in_memory())
    }
}
