//! The files of one running lab.
//!
//! A running lab locks its `pid` file. The kernel releases the lock when the process ends, so that the files of a
//! crashed lab are recognized even if its process id is in use again.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use labkit_course::Mode;
use labkit_files::{Access, replace};
use labkit_screen::{Failure, cannot_write};
use labkit_text::text;
use labkit_work::Release;
use serde::{Deserialize, Serialize};

use crate::storage::files::{PRIVATE_FILE, create_private_folder};
use crate::storage::owner::Owner;

const SOCKET: &str = "control.sock";

/// Maximum length of a Unix socket's path that every system accepts.
const SOCKET_PATH_MAX: usize = 100;

/// How often [`LabState::claim`] tries to get the lock, and how long it waits in between.
const CLAIM_ATTEMPTS: u32 = 20;
const CLAIM_PAUSE: Duration = Duration::from_millis(5);

/// How often [`LabState::wait_until_ended`] looks at the lock.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// The files of one lab in the state folder.
#[derive(Debug, Clone)]
pub struct LabState {
    pub name: String,
    pub dir: PathBuf,
}

/// Says whose lab is running.
#[derive(Debug, Serialize, Deserialize)]
pub struct Occupant {
    pub owner: Owner,
    /// The name of the folder with its saved work.
    pub(crate) work: String,
    /// Optional, because `labkit stop` reads the other fields from labs of any release.
    release: Option<Release>,
}

/// The lock that makes this process the only one that runs the lab.
#[derive(Debug)]
pub struct RunLock {
    _lock: File,
    lab: LabState,
}

impl RunLock {
    pub fn lab(&self) -> &LabState {
        &self.lab
    }

    /// Records the lab's [`Occupant`].
    pub fn occupy(&self, owner: Owner, work: &str) -> Result<(), Failure> {
        let occupant = Occupant { owner, work: work.to_owned(), release: Some(Release::current()) };
        let text = serde_json::to_string(&occupant);
        LabState::write_private(&self.lab.occupant_file(), &text.expect("its paths are in UTF-8"))
    }
}

impl LabState {
    pub fn in_folder(dir: PathBuf) -> Option<LabState> {
        Some(LabState { name: dir.file_name()?.to_str()?.to_owned(), dir })
    }

    /// Returns `None` if the lab is not running. Each start rewrites the file.
    pub fn occupant(&self) -> Option<Occupant> {
        serde_json::from_slice(&fs::read(self.occupant_file()).ok()?).ok()
    }

    /// Fails if another release or build runs the lab, because its protocol may differ.
    pub fn require_same_release(&self) -> Result<(), Failure> {
        let release = self.occupant().and_then(|occupant| occupant.release);
        // A lab records its occupant before it listens, so one without a socket is still starting, or has ended.
        if release.is_some_and(|release| release.is_current())
            || !self.socket().exists()
            || !self.is_running()
        {
            return Ok(());
        }
        let name = &self.name;
        Err(Failure::failed(text!("the lab {name} was started by another version of labkit"))
            .next(text!("run labkit stop --lab {name}, and then resume the lab")))
    }

    pub fn mode(&self) -> Mode {
        self.occupant().map_or(Mode::Practice, |occupant| occupant.owner.mode)
    }

    pub fn kubeconfig(&self) -> PathBuf {
        self.dir.join("kubeconfig")
    }

    /// Folder of `ca.crt`, `client.crt` and `client.key` for etcdctl.
    pub fn etcd(&self) -> PathBuf {
        self.dir.join("etcd")
    }

    /// Shell script with `export` lines.
    pub fn env(&self) -> PathBuf {
        self.dir.join("env")
    }

    pub fn log(&self) -> PathBuf {
        self.dir.join("daemon.log")
    }

    pub fn socket(&self) -> PathBuf {
        self.dir.join(SOCKET)
    }

    fn occupant_file(&self) -> PathBuf {
        self.dir.join("occupant.json")
    }

    pub(crate) fn pid_file(&self) -> PathBuf {
        self.dir.join("pid")
    }

    pub fn is_running(&self) -> bool {
        File::open(self.pid_file())
            .is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
    }

    pub fn started_at(&self) -> Option<SystemTime> {
        fs::metadata(self.pid_file()).and_then(|file| file.modified()).ok()
    }

    /// Deletes the files of a crashed lab, except its log. Returns `false` if the lab is running.
    pub(crate) fn remove_if_stale(&self) -> bool {
        let Ok(file) = File::open(self.pid_file()) else { return true };
        if file.try_lock().is_err() {
            return false;
        }
        self.remove_files();
        true
    }

    /// Waits until the lab has ended. Returns `false` after the timeout.
    pub fn wait_until_ended(&self, timeout: Duration) -> bool {
        let mut waited = Duration::ZERO;
        while self.is_running() {
            if waited >= timeout {
                return false;
            }
            std::thread::sleep(POLL_INTERVAL);
            waited += POLL_INTERVAL;
        }
        true
    }

    /// Locks the lab for this process. Returns `None` if another process runs it.
    pub fn claim(&self) -> io::Result<Option<RunLock>> {
        // Another process may hold the lock briefly in `is_running`, or delete the file in `remove_if_stale`.
        for _ in 0..CLAIM_ATTEMPTS {
            let mut file = self.open_pid_file()?;
            match file.try_lock() {
                Ok(()) if is_at_path(&file, &self.pid_file()) => {
                    file.set_len(0)?;
                    writeln!(file, "{}", std::process::id())?;
                    // Only a crashed lab has left a socket. If it stays, binding the new one reports that.
                    let _ = fs::remove_file(self.socket());
                    return Ok(Some(RunLock { _lock: file, lab: self.clone() }));
                }
                // The file was deleted after it was opened, so its lock excludes nobody.
                Ok(()) => {}
                Err(TryLockError::WouldBlock) => std::thread::sleep(CLAIM_PAUSE),
                Err(TryLockError::Error(error)) => return Err(error),
            }
        }
        Ok(None)
    }

    /// Opens the `pid` file without changing it, and creates it if necessary.
    fn open_pid_file(&self) -> io::Result<File> {
        create_private_folder(&self.dir)?;
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false).mode(PRIVATE_FILE);
        options.open(self.pid_file())
    }

    /// Returns the id of the process that runs this lab.
    pub fn process_id(&self) -> Option<u32> {
        fs::read_to_string(self.pid_file()).ok()?.trim().parse().ok()
    }

    /// Writes a file that only its owner can read.
    pub fn write_private(path: &Path, text: &str) -> Result<(), Failure> {
        write_private(path, text).map_err(|error| cannot_write(path, &error))
    }

    /// Deletes all files but the log. Errors are ignored: a lab has only some of them, and the next start overwrites them.
    fn remove_files(&self) {
        for path in [self.kubeconfig(), self.env(), self.socket(), self.occupant_file()] {
            let _ = fs::remove_file(path);
        }
        let _ = fs::remove_dir_all(self.etcd());
        let _ = fs::remove_file(self.pid_file());
    }
}

impl Drop for RunLock {
    /// Deletes the lab's files, and its log if that is empty.
    fn drop(&mut self) {
        self.lab.remove_files();
        if fs::metadata(self.lab.log()).is_ok_and(|log| log.len() == 0) {
            let _ = fs::remove_file(self.lab.log());
        }
        // This fails if a log or the record of a real cluster is left.
        let _ = fs::remove_dir(&self.lab.dir);
    }
}

/// Whether an open file has not been deleted or replaced since it was opened.
fn is_at_path(file: &File, path: &Path) -> bool {
    match (file.metadata(), fs::metadata(path)) {
        (Ok(opened), Ok(current)) => opened.ino() == current.ino(),
        _ => false,
    }
}

/// Calls `act` with a path of the lab's socket that is short enough for a socket address. If the path is too long, the
/// current directory changes during the call. This is only safe in a process with one thread.
pub fn with_socket_path<T>(lab: &LabState, act: impl FnOnce(&Path) -> io::Result<T>) -> io::Result<T> {
    let path = lab.socket();
    if path.as_os_str().len() <= SOCKET_PATH_MAX {
        return act(&path);
    }
    let before = std::env::current_dir();
    std::env::set_current_dir(&lab.dir)?;
    let result = act(Path::new(SOCKET));
    if let Ok(before) = before {
        std::env::set_current_dir(before)?;
    }
    result
}

fn write_private(path: &Path, text: &str) -> io::Result<()> {
    if let Some(folder) = path.parent() {
        create_private_folder(folder)?;
    }
    replace(path, text, Access::Private)
}
