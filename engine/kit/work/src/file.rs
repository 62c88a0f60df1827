//! Work on a disk. A save appends its lines, so a crash or a full disk can cut only lines that were not acknowledged.
//! When most lines have been replaced, the file is written again under another name and renamed.
//!
//! The caller makes sure that there is one writer at a time. Readers need no lock.

use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::PathBuf;

use labkit_files::{Access, copy_aside, replace, sync_parent};

use crate::error::WorkError;
use crate::record::Changes;
use crate::work::{Merged, Work, parse_lines};

/// The size of replaced lines that is never worth a rewrite, in bytes.
const SLACK: usize = 16 * 1024;

const DAMAGED: &str = "damaged";

#[derive(Debug, Clone)]
pub struct WorkFile {
    /// Its folder must exist.
    pub path: PathBuf,
}

#[derive(Debug)]
pub enum FileError {
    Read(io::Error),
    Content(WorkError),
}

impl WorkFile {
    /// Merges the file into `work`. A missing file is empty.
    pub fn read_into(&self, work: &mut Work) -> Result<Merged, FileError> {
        let mut lines = self.read().map_err(FileError::Read)?;
        if lines.last().is_some_and(|byte| *byte != b'\n') {
            // Another process may have been in the middle of a write.
            lines = self.read().map_err(FileError::Read)?;
        }
        work.merge_lines(&lines).map_err(FileError::Content)
    }

    fn read(&self) -> io::Result<Vec<u8>> {
        match fs::read(&self.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            content => content,
        }
    }

    /// Stores changes, and returns once they are durable. `work` must contain them and everything in the file.
    pub fn store(&self, work: &Work, changes: &Changes) -> io::Result<()> {
        if changes.is_empty() {
            return Ok(());
        }
        let size = self.append(changes)?;
        if size < work.bytes() as u64 {
            // The file has been cut or deleted.
            return self.rewrite(work);
        }
        let is_pruned = changes.0.values().any(Option::is_none);
        if is_pruned || size > (2 * work.bytes() + SLACK) as u64 {
            // The changes are durable even if there is no space for a second file.
            let _ = self.rewrite(work);
        }
        Ok(())
    }

    /// Returns the new size of the file.
    fn append(&self, changes: &Changes) -> io::Result<u64> {
        let mut file =
            OpenOptions::new().read(true).append(true).create(true).mode(0o600).open(&self.path)?;
        let size = file.metadata()?.len();
        let mut last = *b"\n";
        if size > 0 {
            file.read_exact_at(&mut last, size - 1)?;
        }
        let mut text = changes.to_text();
        if last != *b"\n" {
            text.insert(0, '\n');
        }
        if let Err(error) = file.write_all(text.as_bytes()).and_then(|()| file.sync_data()) {
            // If this fails too, the next reader skips the cut line.
            let _ = file.set_len(size);
            return Err(error);
        }
        if size == 0 {
            sync_parent(&self.path)?;
        }
        Ok(size + text.len() as u64)
    }

    /// Replaces the file atomically. If it has damaged lines, it is kept at [`WorkFile::damaged_path`].
    pub fn rewrite(&self, work: &Work) -> io::Result<()> {
        let old = self.read()?;
        let (_, damaged) = parse_lines(&old);
        if damaged > 0 {
            copy_aside(&self.path, &old, DAMAGED)?;
        }
        replace(&self.path, work.lines().to_text(), Access::Private)
    }

    /// The latest copy of a file with damaged lines. Earlier ones have a number after this name.
    pub fn damaged_path(&self) -> PathBuf {
        self.path.with_added_extension(DAMAGED)
    }
}
