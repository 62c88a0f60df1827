//! Puts the files that a lab hands out into the current folder.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use labkit_course::LabFolder;
use labkit_files::{Files, OutputFolder};
use labkit_live::home::{SCRIPT_MODE, is_script};
use labkit_screen::Screen;
use labkit_text::text;

/// Lists what labkit has written, so that the files of the next lab can take its place.
const LIST: &str = ".labkit-files";

/// A message names at most this many files and folders.
const NAMED_MAX: usize = 6;

/// Writes the files, and removes the unchanged ones of the lab before it. A file of the student's stays as it is.
pub fn hand_out(screen: &Screen, lab: &LabFolder) {
    if lab.files.is_empty() {
        return;
    }
    let files: Files =
        lab.files.iter().map(|(path, file)| (PathBuf::from(path), file.content.to_vec())).collect();
    let is_new = |path: &&PathBuf| fs::read(path).ok().as_ref() != files.get(*path);
    let new: Vec<&PathBuf> = files.keys().filter(is_new).collect();
    let kept = match OutputFolder::new(Path::new("."), LIST).lend(&files) {
        Ok(kept) => kept,
        Err(error) => {
            let error = error.message();
            return screen.warn(text!("the lab's files are missing; start it in another folder. {error}"));
        }
    };
    let written: Vec<&PathBuf> = new.into_iter().filter(|path| !is_new(path)).collect();
    for script in written.iter().filter(|path| is_script(&files[**path])) {
        // Without the mode, `sh FILE` still runs it.
        let _ = fs::set_permissions(script, Permissions::from_mode(SCRIPT_MODE));
    }
    if !written.is_empty() {
        let names = names(written.iter().filter_map(|path| path.iter().next()).map(Path::new));
        screen.print_error(text!("The lab's files are in this folder: {names}"));
    }
    if !kept.is_empty() {
        let names = names(kept.iter().map(|path| path.strip_prefix(".").unwrap_or(path)));
        screen.warn(text!(
            "your own {names} stays as it is. To get the lab's version, stop the lab, and start it in another folder"
        ));
    }
}

fn names<'a>(paths: impl Iterator<Item = &'a Path>) -> String {
    let mut names: Vec<String> = paths.map(|path| path.display().to_string()).collect();
    names.dedup();
    if names.len() > NAMED_MAX {
        names.splice(NAMED_MAX.., ["…".to_owned()]);
    }
    names.join(", ")
}
