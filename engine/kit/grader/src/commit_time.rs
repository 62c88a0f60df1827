//! Reads the time of a submission from the history of its Git repository.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

use jiff::Timestamp;

/// The parts of a repository that its history needs. Its configuration is not among them, because that can name programs
/// for Git to run.
const HISTORY: [&str; 4] = ["objects", "refs", "packed-refs", "shallow"];

/// Returns the time of the last commit that changed one of the files. Returns `None` if the folder is not a repository,
/// or Git is not installed.
pub fn commit_time(folder: &Path, files: &[String]) -> Option<Timestamp> {
    let git_folder = folder.join(".git");
    if !git_folder.join("HEAD").is_file() {
        return None;
    }
    let safe_copy = tempfile::tempdir().ok()?;
    std::fs::copy(git_folder.join("HEAD"), safe_copy.path().join("HEAD")).ok()?;
    for part in HISTORY.into_iter().filter(|part| git_folder.join(part).exists()) {
        symlink(git_folder.join(part), safe_copy.path().join(part)).ok()?;
    }
    // Sources are named by a pattern, and other files by their path.
    let files = files
        .iter()
        .map(|file| if file.starts_with('*') { file.clone() } else { format!(":(literal){file}") });
    let mut git = Command::new("git");
    git.env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
        .env("GIT_DIR", safe_copy.path());
    git.args(["rev-list", "-1", "--timestamp", "HEAD", "--"]).args(files).current_dir(safe_copy.path());
    let printed = git.stdin(Stdio::null()).output().ok()?.stdout;
    // Git prints `SECONDS COMMIT`.
    let seconds = std::str::from_utf8(&printed).ok()?.split(' ').next()?;
    Timestamp::from_second(seconds.parse().ok()?).ok()
}
