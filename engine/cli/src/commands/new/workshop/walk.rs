//! Lists the files of a workshop.

use std::collections::{BTreeSet, VecDeque};
use std::fs;
use std::path::Path;

use labkit_course::join;
use labkit_draft::workshop::FILES_MAX;
use labkit_screen::{Failure, cannot_read};
use labkit_text::text;

use super::write::RECORD;

/// Returns the paths of the regular files. It follows no links, and leaves out what is hidden, the packages of Node.js, and
/// what an earlier import has written.
pub(super) fn files_below(root: &Path) -> Result<BTreeSet<String>, Failure> {
    let mut paths = BTreeSet::new();
    let mut folders = VecDeque::from([String::new()]);
    let mut count = 0;
    while let Some(folder) = folders.pop_front() {
        let entries = match fs::read_dir(root.join(&folder)) {
            Ok(entries) => entries,
            Err(error) if folder.is_empty() => return Err(cannot_read(root, &error)),
            // A command that needs one of its files fails, which the report tells.
            Err(_) => continue,
        };
        for entry in entries.flatten() {
            count += 1;
            if count > FILES_MAX {
                let message = text!("{shown} has more than {FILES_MAX} files", shown = root.display());
                return Err(Failure::usage(message)
                    .next(text!("put the lessons and their files into a folder of their own")));
            }
            let (Ok(name), Ok(kind)) = (entry.file_name().into_string(), entry.file_type()) else { continue };
            if name.starts_with('.') {
                continue;
            }
            if kind.is_file() {
                paths.insert(join(&folder, &name));
            } else if kind.is_dir() && name != "node_modules" && !entry.path().join(RECORD).exists() {
                folders.push_back(join(&folder, &name));
            }
        }
    }
    Ok(paths)
}
