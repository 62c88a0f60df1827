//! A member's files in a real directory. Appends go to the operating system's cache immediately. Operations that wait
//! for the device run on Tokio's threads for blocking work, except for small syncs of a fast disk.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use parking_lot::Mutex;
use tokio::time::Instant;

use super::files::{SEGMENTS, SNAPSHOTS, WalError};

/// Maximum number of unsynced bytes for a sync on the calling thread.
const QUICK_BYTES_MAX: usize = 4096;
/// Maximum duration of recent syncs for a sync on the calling thread.
const QUICK_MICROS_MAX: u64 = 600;
/// Lock file of the process that uses the directory.
const LOCK: &str = "member/lock";

/// A handle to the directory. Clones share it.
#[derive(Debug, Clone)]
pub(crate) struct Directory {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    root: PathBuf,
    /// Files that are open for appending.
    open: Mutex<BTreeMap<String, Open>>,
    /// Bytes appended since the last sync.
    unsynced: AtomicUsize,
    /// Duration of recent syncs in microseconds.
    sync_micros: AtomicU64,
    _lock: File,
}

#[derive(Debug, Clone)]
struct Open {
    file: Arc<File>,
    /// Whether the file's directory entry is not durable yet.
    is_new: bool,
}

fn failed<'a>(attempt: &'static str, file: &'a str) -> impl FnOnce(io::Error) -> WalError + 'a {
    move |error| WalError::Io { attempt, file: file.to_owned(), error: Arc::new(error) }
}

impl Directory {
    /// Opens the directory for this process only, and creates it if necessary.
    pub fn open(root: &Path) -> Result<Directory, WalError> {
        let shown = root.display().to_string();
        let is_new = !root.exists();
        for folder in [SEGMENTS, SNAPSHOTS] {
            let made = fs::DirBuilder::new().recursive(true).mode(0o700).create(root.join(folder));
            made.map_err(failed("make", &shown))?;
        }
        let lock = OpenOptions::new().create(true).append(true).mode(0o600).open(root.join(LOCK));
        let lock = lock.map_err(failed("open", &shown))?;
        lock.try_lock().map_err(|error| failed("lock", &shown)(io::Error::from(error)))?;
        // An earlier run may have been killed after it created a file and before it synced the directory entry.
        for folder in ["", "member", SEGMENTS, SNAPSHOTS] {
            sync_folder(&root.join(folder)).map_err(failed("sync", &shown))?;
        }
        if is_new && let Some(parent) = root.canonicalize().ok().as_deref().and_then(Path::parent) {
            // This user may not be allowed to read the parent directory.
            let _ = sync_folder(parent);
        }
        let inner = Inner {
            root: root.to_owned(),
            open: Mutex::default(),
            unsynced: AtomicUsize::new(0),
            // The disk counts as slow until it was measured.
            sync_micros: AtomicU64::new(100 * QUICK_MICROS_MAX),
            _lock: lock,
        };
        Ok(Directory { inner: Arc::new(inner) })
    }

    fn path(&self, file: &str) -> PathBuf {
        self.inner.root.join(file)
    }

    fn open_files(&self) -> parking_lot::MutexGuard<'_, BTreeMap<String, Open>> {
        self.inner.open.lock()
    }

    /// Opens a file for appending.
    fn appendable(&self, name: &str) -> Result<Open, WalError> {
        if let Some(open) = self.open_files().get(name) {
            return Ok(open.clone());
        }
        let path = self.path(name);
        let is_new = !path.exists();
        let file = OpenOptions::new().create(true).append(true).mode(0o600).open(path);
        let open = Open { file: Arc::new(file.map_err(failed("open", name))?), is_new };
        self.open_files().insert(name.to_owned(), open.clone());
        Ok(open)
    }

    pub fn append(&self, name: &str, bytes: &[u8]) -> Result<(), WalError> {
        self.inner.unsynced.fetch_add(bytes.len(), Ordering::Relaxed);
        (&*self.appendable(name)?.file).write_all(bytes).map_err(failed("write", name))
    }

    /// Syncs a file. The calling thread does this itself if that is faster than a switch to another thread and back.
    pub async fn sync(&self, name: &str) -> Result<(), WalError> {
        let open = self.appendable(name)?;
        let is_quick = self.inner.unsynced.load(Ordering::Relaxed) <= QUICK_BYTES_MAX
            && self.inner.sync_micros.load(Ordering::Relaxed) <= QUICK_MICROS_MAX;
        if open.is_new || !is_quick {
            return self.sync_in_background(name).await;
        }
        let began = Instant::now();
        self.inner.unsynced.store(0, Ordering::Relaxed);
        open.file.sync_data().map_err(failed("sync", name))?;
        self.record_sync_time(began);
        Ok(())
    }

    /// Records the duration of a sync. The stored value decreases slowly, so that a slow sync has an effect for a
    /// while.
    fn record_sync_time(&self, began: Instant) {
        let took = u64::try_from(began.elapsed().as_micros()).unwrap_or(u64::MAX);
        let before = self.inner.sync_micros.load(Ordering::Relaxed);
        self.inner.sync_micros.store(took.max(before - before / 8), Ordering::Relaxed);
    }

    /// Syncs a file on another thread.
    pub async fn sync_in_background(&self, name: &str) -> Result<(), WalError> {
        let open = self.appendable(name)?;
        let began = Instant::now();
        self.inner.unsynced.store(0, Ordering::Relaxed);
        let path = self.path(name);
        blocking("sync", name, move || {
            open.file.sync_data()?;
            if open.is_new { sync_parent(&path) } else { Ok(()) }
        })
        .await?;
        self.record_sync_time(began);
        if let Some(open) = self.open_files().get_mut(name) {
            open.is_new = false;
        }
        Ok(())
    }

    pub async fn rename(&self, from: &str, to: &str) -> Result<(), WalError> {
        let (old, new) = (self.path(from), self.path(to));
        self.open_files().remove(from);
        self.open_files().remove(to);
        blocking("rename", from, move || {
            fs::rename(old, &new)?;
            sync_parent(&new)
        })
        .await
    }

    pub async fn truncate(&self, name: &str, length: usize) -> Result<(), WalError> {
        let path = self.path(name);
        blocking("truncate", name, move || {
            let file = OpenOptions::new().write(true).open(path)?;
            file.set_len(length as u64)?;
            file.sync_all()
        })
        .await
    }

    pub async fn remove(&self, name: &str) -> Result<(), WalError> {
        self.open_files().remove(name);
        let path = self.path(name);
        blocking("remove", name, move || {
            fs::remove_file(&path)?;
            sync_parent(&path)
        })
        .await
    }

    pub async fn read(&self, name: &str) -> Result<Vec<u8>, WalError> {
        let path = self.path(name);
        blocking("read", name, move || fs::read(path)).await
    }

    pub fn files(&self, folder: &str) -> Result<Vec<String>, WalError> {
        let entries = fs::read_dir(self.path(folder)).map_err(failed("read", folder))?;
        let name = |entry: io::Result<fs::DirEntry>| Ok(format!("{folder}{}", entry?.file_name().display()));
        let mut files: Vec<String> =
            entries.map(name).collect::<io::Result<_>>().map_err(failed("read", folder))?;
        files.sort();
        Ok(files)
    }
}

fn sync_folder(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

fn sync_parent(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), sync_folder)
}

async fn blocking<T: Send + 'static>(
    attempt: &'static str,
    name: &str,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, WalError> {
    let done = tokio::task::spawn_blocking(work).await;
    done.unwrap_or_else(|error| Err(io::Error::other(error))).map_err(failed(attempt, name))
}
