//! Disk space that a running lab holds, so that it can go on saving for a while after the disk has filled up.

use std::fs::{self, OpenOptions};
use std::io::{self, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

use crate::storage::SavedWork;

const RESERVE_BYTES: u64 = 512 * 1024;

pub(super) struct Reserve {
    file: PathBuf,
}

impl Reserve {
    pub fn of(saved: &SavedWork) -> Reserve {
        Reserve { file: saved.folder.join("reserve") }
    }

    /// Takes as much of the missing space as there is. Work is saved without it, too.
    pub fn fill(&self) {
        let _ = self.try_fill();
    }

    fn try_fill(&self) -> io::Result<u64> {
        let mut file = OpenOptions::new().append(true).create(true).mode(0o600).open(&self.file)?;
        let missing = RESERVE_BYTES.saturating_sub(file.metadata()?.len());
        io::copy(&mut io::repeat(b'\n').take(missing), &mut file)
    }

    /// Returns whether there was a reserve.
    pub fn release(&self) -> bool {
        fs::remove_file(&self.file).is_ok()
    }
}
