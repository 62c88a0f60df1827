//! Records an earlier version of a lab in its `lab.lock`, so that its author never copies a hash.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_course::{LabFolder, LabLock, parse_lab};
use labkit_files::{Access, EditableFile, Replacement};
use labkit_notation::document::{decode, suggestion};
use labkit_screen::{Failure, cannot_read, cannot_write};
use labkit_text::text;

use crate::course_files::folder_files::FolderFiles;
use crate::course_files::selected_lab::read_lab;

/// The hashes that identify an earlier version.
struct EarlierVersion {
    lab: String,
    version: String,
    /// `None` if the version was read from a submission, which records no digest.
    digest: Option<u64>,
}

/// Lets submissions for the earlier version in `source` pass the `waived` checks of the lab in `folder`. Without such checks, lets its
/// saved work keep its results. Returns the path of the lock file.
pub fn record(folder: &Path, source: &Path, waived: &[String]) -> Result<PathBuf, Failure> {
    let lab = read_lab(folder)?;
    let shown = source.display();
    let earlier = read_version(source)?;
    if earlier.lab != lab.name() {
        let message = text!(
            "{file} belongs to the lab {own}, not to {name}",
            file = shown,
            own = earlier.lab,
            name = lab.name()
        );
        return Err(Failure::usage(message));
    }
    let is_current = if waived.is_empty() {
        earlier.digest == Some(lab.digest())
    } else {
        earlier.version == lab.version()
    };
    if is_current {
        return Err(Failure::usage(text!("{shown} has the current version of the lab, not an earlier one")));
    }
    let path = folder.join(LabLock::FILE);
    let mut file = EditableFile::read(&path).map_err(|error| cannot_read(&path, &error))?;
    let mut lock = LabLock::load(&FolderFiles::new(folder), "").map_err(Failure::diagnostics)?;
    for check in waived {
        require_check(&lab, check)?;
        lock.waive(check, &earlier.version);
    }
    if waived.is_empty() {
        let Some(digest) = earlier.digest else {
            let help = text!("to continue saved work, name the lab's folder as the students have it");
            return Err(Failure::usage(text!("a submission can only be used with --waive")).next(help));
        };
        lock.add_digest(digest);
    }
    match file.replace(lock.to_yaml(), Access::Usual).map_err(|error| cannot_write(&path, &error))? {
        Replacement::Done => Ok(path),
        Replacement::ChangedMeanwhile => record(folder, source, waived),
    }
}

/// Reads the folder of a lab, or a submission.
fn read_version(path: &Path) -> Result<EarlierVersion, Failure> {
    if !path.is_file() {
        let lab = read_lab(path)?;
        return Ok(EarlierVersion {
            lab: lab.name().to_owned(),
            version: lab.version(),
            digest: Some(lab.digest()),
        });
    }
    let shown = path.display().to_string();
    let bytes = fs::read(path).map_err(|error| cannot_read(path, &error))?;
    let text = decode(&shown, &bytes).map_err(|problem| Failure::diagnostics(vec![problem]))?;
    // The submission need not be valid for the lab as it is now.
    let submission = parse_lab(&text).unwrap_or_default();
    let (Some(lab), Some(version)) =
        (submission["lab"].as_str(), submission["played"]["labVersion"].as_str())
    else {
        return Err(Failure::usage(text!("{shown} is neither a lab's folder nor a file from labkit submit")));
    };
    Ok(EarlierVersion { lab: lab.to_owned(), version: version.to_owned(), digest: None })
}

fn require_check(lab: &LabFolder, name: &str) -> Result<(), Failure> {
    let known = lab.check_names();
    if known.iter().any(|check| check == name) {
        return Ok(());
    }
    let help = suggestion(name, known.iter().map(String::as_str));
    Err(Failure::usage(text!("the lab has no check `{name}`")).next(help))
}
