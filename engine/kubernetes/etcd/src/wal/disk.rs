//! File operations on a simulated disk or in a directory. Every change of a member's files is one of the five
//! operations here. All of them except appends are durable when they return. Tests can therefore stop a member at every
//! single change.

use bytes::Bytes;
use tokio::time::Instant;

#[cfg(feature = "grpc")]
use super::directory::Directory;
use super::files::WalError;

/// Throttled work pauses after each step, this many times as long as the step took.
const PAUSE_FACTOR: u32 = 9;

/// A handle to a member's files. Clones share it.
#[derive(Debug, Clone)]
pub(crate) enum Disk {
    Simulated(labkit_sim::Disk),
    #[cfg(feature = "grpc")]
    Directory(Directory),
}

impl Disk {
    /// Appends to a file. The bytes are durable only after [`Disk::sync`]. `shared` contains parts of the bytes, by
    /// offset, that a simulated disk can share instead of copying them.
    pub fn append(&self, file: &str, bytes: &[u8], shared: &[(usize, Bytes)]) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => Ok(disk.append_shared(file, bytes, shared)?),
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.append(file, bytes),
        }
    }

    /// Finds the large `values` in `bytes` from the offset `from` on, for [`Disk::append`]. They must occur in this order.
    pub fn shared_parts<'a>(
        &self,
        bytes: &[u8],
        mut from: usize,
        values: impl Iterator<Item = &'a Bytes>,
    ) -> Vec<(usize, Bytes)> {
        /// Minimum size of a value that a simulated disk shares instead of copying it.
        const SHARED_BYTES_MIN: usize = 256;
        let find = |value: &Bytes| {
            let mut starts = memchr::memchr_iter(value[0], &bytes[from..]).map(|at| from + at);
            let at = starts.find(|at| bytes[*at..].starts_with(value))?;
            from = at + value.len();
            Some((at, value.clone()))
        };
        values
            .filter(|value| self.is_simulated() && value.len() >= SHARED_BYTES_MIN)
            .filter_map(find)
            .collect()
    }

    /// Whether the files exist only in memory.
    pub fn is_simulated(&self) -> bool {
        matches!(self, Disk::Simulated(_))
    }

    /// Makes the appended bytes and the file's directory entry durable.
    pub async fn sync(&self, file: &str) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => disk.sync(file).await,
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.sync(file).await?,
        }
        Ok(())
    }

    /// Like [`Disk::sync`], but on another thread. A simulated disk has no other thread.
    pub async fn sync_in_background(&self, file: &str) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => disk.sync(file).await,
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.sync_in_background(file).await?,
        }
        Ok(())
    }

    /// Renames a synced file, and replaces an existing file with the new name.
    pub async fn rename(&self, from: &str, to: &str) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => {
                disk.rename(from, to);
                disk.wait_if_hung().await;
            }
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.rename(from, to).await?,
        }
        Ok(())
    }

    /// Truncates a file to `length` bytes.
    pub async fn truncate(&self, file: &str, length: usize) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => {
                disk.truncate(file, length);
                disk.wait_if_hung().await;
            }
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.truncate(file, length).await?,
        }
        Ok(())
    }

    pub async fn remove(&self, file: &str) -> Result<(), WalError> {
        match self {
            Disk::Simulated(disk) => {
                disk.remove(file);
                disk.wait_if_hung().await;
            }
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.remove(file).await?,
        }
        Ok(())
    }

    pub async fn read(&self, file: &str) -> Result<Vec<u8>, WalError> {
        match self {
            Disk::Simulated(disk) => Ok(disk.read(file)),
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.read(file).await,
        }
    }

    /// Returns the names of the files in a folder such as `member/wal/`, in order.
    pub fn files(&self, folder: &str) -> Result<Vec<String>, WalError> {
        match self {
            Disk::Simulated(disk) => Ok(disk.files(folder)),
            #[cfg(feature = "grpc")]
            Disk::Directory(directory) => directory.files(folder),
        }
    }

    /// Runs long work on another thread. A simulation has only one thread and runs the work immediately.
    pub async fn run_blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        match self {
            Disk::Simulated(_) => work(),
            #[cfg(feature = "grpc")]
            Disk::Directory(_) => match tokio::task::spawn_blocking(work).await {
                Ok(done) => done,
                Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
                // The runtime shuts down, and ends this task too.
                Err(_) => std::future::pending().await,
            },
        }
    }

    /// Like [`Disk::run_blocking`], but pauses afterwards to leave the processor and the disk to other work.
    pub async fn run_throttled<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        let began = Instant::now();
        let done = self.run_blocking(work).await;
        if !self.is_simulated() {
            tokio::time::sleep(began.elapsed() * PAUSE_FACTOR).await;
        }
        done
    }
}
