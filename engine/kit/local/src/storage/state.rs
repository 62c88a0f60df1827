//! The files of running labs, in `$XDG_STATE_HOME/labkit`, else `~/.local/state/labkit`, else a private folder in the
//! temporary directory. The student's own data is in `$XDG_DATA_HOME/labkit`, else `~/.local/share/labkit`.
//!
//! Commands and scripts address a running lab by its name, so only one lab of each name runs at a time. Its folder
//! names its course.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use labkit_course::Mode;
use labkit_screen::{Failure, cannot_create, cannot_write};
use labkit_text::text;

use crate::storage::files::{create_private_folder, lock};
use crate::storage::lab_state::{LabState, RunLock};
use crate::storage::owner::Owner;

/// The variable that names the lab of a terminal.
pub const LAB_VARIABLE: &str = "LABKIT_LAB";

/// The user's state folder. It also knows the paths in the data folder.
#[derive(Debug, Clone)]
pub struct State {
    root: PathBuf,
}

impl State {
    /// Finds or creates the state folder. Only its owner has access.
    pub fn open() -> Result<State, Failure> {
        State::open_at(root()?)
    }

    /// Opens the state folder of a user without a home folder.
    pub fn open_temporary() -> Result<State, Failure> {
        State::open_at(temporary_root()?)
    }

    fn open_at(root: PathBuf) -> Result<State, Failure> {
        create_private_folder(&root).map_err(|error| {
            cannot_create(&root, &error).next(text!("choose a writable folder: export XDG_STATE_HOME=DIR"))
        })?;
        let owner = fs::metadata(&root).map(|metadata| metadata.uid());
        if !owner.is_ok_and(|owner| owner == nix::unistd::geteuid().as_raw()) {
            let root = root.display();
            let message = text!("the state folder {root} belongs to another user");
            return Err(Failure::usage(message)
                .next(text!("choose a folder that you own: export XDG_STATE_HOME=DIR")));
        }
        Ok(State { root })
    }

    /// Returns the folder of a lab, which need not be running.
    pub fn lab(&self, name: &str) -> LabState {
        LabState { name: name.to_owned(), dir: self.root.join(name) }
    }

    /// Locks the first free name for a cluster of `labkit up`: `up`, `up-2`, and so on.
    pub fn claim_for_up(&self) -> Result<RunLock, Failure> {
        let mut number = 1;
        loop {
            let lab = self.lab(&if number == 1 { "up".to_owned() } else { format!("up-{number}") });
            if !lab.is_running()
                && let Some(lock) = lab.claim().map_err(|error| cannot_write(&lab.dir, &error))?
            {
                lock.occupy(Owner { course: Default::default(), mode: Mode::Free }, &lab.name)?;
                return Ok(lock);
            }
            number += 1;
        }
    }

    /// Whether the name is one that [`State::claim_for_up`] gives.
    pub fn is_name_for_up(name: &str) -> bool {
        name == "up" || name.strip_prefix("up-").is_some_and(|number| number.parse::<u32>().is_ok())
    }

    /// Returns the running labs, sorted by name. Deletes the files of crashed ones.
    pub fn running(&self) -> Vec<LabState> {
        let mut running = Vec::new();
        for lab in self.labs() {
            // A lab that starts between the two calls keeps its files, and counts as running.
            let has_ended = !lab.is_running() && lab.remove_if_stale();
            if !has_ended {
                running.push(lab);
            }
        }
        running
    }

    /// Returns the labs that have a folder, sorted by name.
    pub(crate) fn labs(&self) -> impl Iterator<Item = LabState> {
        let entries = fs::read_dir(&self.root).into_iter().flatten().flatten();
        let mut names: Vec<String> =
            entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
        names.sort();
        names.into_iter().map(|name| self.lab(&name)).filter(|lab| lab.dir.is_dir())
    }

    /// The folder for the links through which a shell finds labkit's clients. No lab can have this name.
    pub fn programs(&self) -> PathBuf {
        self.root.join(".programs")
    }

    pub(crate) fn last_run_file(&self) -> PathBuf {
        self.root.join("last-run.json")
    }

    /// The runs that the last `labkit trial -- COMMAND` has failed.
    pub fn last_trials_file(&self) -> PathBuf {
        self.last_run_file().with_file_name("last-trials.json")
    }

    /// The history of the store in the last run.
    pub(crate) fn last_store_file(&self) -> PathBuf {
        self.root.join("last-run-store.bin")
    }

    /// The file of the student's best scores. Creates its folder if necessary.
    pub(crate) fn points_file(&self) -> PathBuf {
        self.data().join("points.json")
    }

    /// The folder with the student's record in each course.
    pub(crate) fn records(&self) -> PathBuf {
        self.data().join("records")
    }

    /// The file of the classes that the student has joined, with their tokens.
    pub fn classes_file(&self) -> PathBuf {
        self.data().join("classes.json")
    }

    /// The file in which the first release stored the best scores.
    pub(crate) fn legacy_progress_file(&self) -> PathBuf {
        self.data().join("progress.json")
    }

    /// The folder of the practice exam that is in progress.
    pub(crate) fn drill_exam(&self) -> PathBuf {
        self.data().join("drill-exam")
    }

    /// The folder of the practice exam that has ended last.
    pub(crate) fn ended_drill_exam(&self) -> PathBuf {
        self.data().join("drill-exam-ended")
    }

    pub fn demonstrations(&self) -> PathBuf {
        self.data().join("demonstrations")
    }

    /// The folder with copies of files that a command has replaced.
    pub(crate) fn replaced(&self) -> PathBuf {
        self.data().join("replaced")
    }

    pub(crate) fn journals(&self) -> PathBuf {
        self.data().join("journals")
    }

    pub fn snapshots(&self) -> PathBuf {
        self.data().join("snapshots")
    }

    /// Keeps other processes from assigning the folders of saved work.
    pub(crate) fn lock_data(&self) -> io::Result<File> {
        lock(&self.data().join("journals.lock"))
    }

    /// Returns the folder of the student's own data, and creates it. If that is impossible, the state folder takes its place.
    fn data(&self) -> PathBuf {
        let base = path_variable("XDG_DATA_HOME").or_else(|| Some(home()?.join(".local/share")));
        let Some(folder) = base.map(|base| base.join("labkit")) else { return self.root.clone() };
        match create_private_folder(&folder) {
            Ok(()) => folder,
            Err(_) => self.root.clone(),
        }
    }
}

/// Finds or creates `$XDG_CACHE_HOME/labkit/results`, else that folder in `~/.cache`. Returns `None` if others have access to
/// it, because the results include solutions.
pub fn cache_folder() -> Option<PathBuf> {
    let base = path_variable("XDG_CACHE_HOME").or_else(|| Some(home()?.join(".cache")))?;
    let folder = base.join("labkit/results");
    create_private_folder(&folder).ok()?;
    let metadata = fs::metadata(&folder).ok()?;
    let is_private = metadata.uid() == nix::unistd::geteuid().as_raw() && metadata.mode() & 0o077 == 0;
    is_private.then_some(folder)
}

/// Reads a folder from a variable. Relative paths are ignored, as the XDG specification requires.
fn path_variable(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os(name).map(PathBuf::from);
    path.filter(|path| path.is_absolute() && path.parent().is_some())
}

fn home() -> Option<PathBuf> {
    path_variable("HOME").filter(|home| home.is_dir())
}

fn root() -> Result<PathBuf, Failure> {
    if let Some(state) = path_variable("XDG_STATE_HOME") {
        return Ok(state.join("labkit"));
    }
    if let Some(home) = home() {
        return Ok(home.join(".local/state/labkit"));
    }
    temporary_root()
}

fn temporary_root() -> Result<PathBuf, Failure> {
    let temporary = std::env::temp_dir();
    if temporary.is_dir() {
        return Ok(temporary.join(format!("labkit-{}", nix::unistd::geteuid())));
    }
    Err(Failure::usage(text!("cannot find a home folder or a temporary folder for the lab's files"))
        .next("export XDG_STATE_HOME=DIR"))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::storage::lab_state::with_socket_path;

    fn state() -> (tempfile::TempDir, State) {
        let folder = tempfile::tempdir().unwrap();
        let state = State { root: folder.path().to_owned() };
        (folder, state)
    }

    #[test]
    fn a_lab_runs_only_once_and_deletes_its_files() {
        let (_folder, state) = state();
        let lab = state.lab("kill-the-leader");
        let running = lab.claim().unwrap().unwrap();
        assert!(lab.is_running() && lab.claim().unwrap().is_none());
        assert_eq!(lab.process_id(), Some(std::process::id()));
        LabState::write_private(&lab.kubeconfig(), "x").unwrap();
        assert_eq!(fs::metadata(lab.kubeconfig()).unwrap().permissions().mode() & 0o777, 0o600);
        drop(running);
        assert!(!lab.dir.exists() && state.running().is_empty());
    }

    #[test]
    fn files_of_a_crashed_lab_are_deleted() {
        let (_folder, state) = state();
        let lab = state.lab("node-dies");
        LabState::write_private(&lab.pid_file(), "1").unwrap();
        LabState::write_private(&lab.kubeconfig(), "x").unwrap();
        LabState::write_private(&lab.log(), "panicked").unwrap();
        assert!(!lab.is_running() && state.running().is_empty());
        assert!(!lab.kubeconfig().exists() && lab.log().exists());
    }

    #[test]
    fn a_socket_works_under_a_long_path() {
        let (folder, _) = state();
        let state = State { root: folder.path().join("x".repeat(120)) };
        let lab = state.lab("kill-the-leader");
        let _running = lab.claim().unwrap().unwrap();
        let _listener = with_socket_path(&lab, |path| std::os::unix::net::UnixListener::bind(path)).unwrap();
        assert!(lab.socket().exists());
        with_socket_path(&lab, |path| std::os::unix::net::UnixStream::connect(path)).unwrap();
    }
}
