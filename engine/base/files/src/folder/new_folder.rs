//! Writes a whole folder under a hidden name beside its place, and then renames it.

use std::ffi::OsString;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::steps::stage;
use super::{Files, STAGING, tree};
use crate::rename::{exchange, rename_if_free};
use crate::sync::{parent, sync_all, sync_parent};

/// The next version of a folder that only labkit writes, one process at a time. Dropping it changes nothing.
#[derive(Debug)]
pub struct NewFolder {
    staging: PathBuf,
    target: PathBuf,
}

impl NewFolder {
    /// Creates an empty folder beside `target`, and removes what an interrupted run has left there.
    pub fn beside(target: &Path) -> io::Result<NewFolder> {
        let mut name = OsString::from(".");
        name.push(target.file_name().ok_or(ErrorKind::InvalidInput)?);
        name.push(STAGING);
        let staging = target.with_file_name(name);
        tree::remove(&staging)?;
        fs::create_dir_all(&staging)?;
        Ok(NewFolder { staging, target: target.to_owned() })
    }

    /// The folder to write into.
    pub fn path(&self) -> &Path {
        &self.staging
    }

    pub fn write(&self, files: &Files) -> io::Result<()> {
        self.write_below(Path::new(""), files)
    }

    pub(super) fn write_below(&self, subfolder: &Path, files: &Files) -> io::Result<()> {
        let folder = self.staging.join(subfolder);
        fs::create_dir_all(&folder)?;
        for (name, content) in files {
            let path = folder.join(name);
            fs::create_dir_all(parent(&path))?;
            stage(&path, &path, content)?;
        }
        Ok(())
    }

    /// Puts the folder in its place, and deletes the one that was there.
    pub fn replace(self) -> io::Result<()> {
        self.sync()?;
        if self.target.symlink_metadata().is_err() {
            fs::rename(&self.staging, &self.target)?;
        } else if !exchange(&self.staging, &self.target)? {
            // On this file system, the folder is missing for a moment.
            let old = NewFolder::beside(&self.staging)?;
            fs::rename(&self.target, old.path().join("old"))?;
            fs::rename(&self.staging, &self.target)?;
        }
        sync_parent(&self.target)
    }

    /// Puts the folder in its place. Fails with `AlreadyExists` if that is taken.
    pub(super) fn create(self) -> io::Result<()> {
        self.sync()?;
        rename_if_free(&self.staging, &self.target)?;
        sync_parent(&self.target)
    }

    fn sync(&self) -> io::Result<()> {
        sync_all(&self.staging, &tree::paths_below(&self.staging)?)
    }
}

impl Drop for NewFolder {
    fn drop(&mut self) {
        // If this fails, the next run tries again.
        let _ = tree::remove(&self.staging);
    }
}
