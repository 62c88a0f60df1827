//! Converts a folder in which release 0.3.0 or an earlier one has built the book. Those releases did not list their files.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_book::FILE_LIST;
use labkit_files::{Files, OutputFolder, read_files};
use labkit_local::storage::files::folder_failure;
use labkit_local::storage::replaced;
use labkit_screen::{Failure, Screen, cannot_read};
use labkit_text::text;

/// The empty file with which those releases marked the folder.
const MARKER: &str = ".labkit-book";

/// What they wrote beside the folders of the languages.
const SHARED: [&str; 3] = ["assets", "index.html", "service-worker.js"];

/// Lists the old book's files as labkit's, so that the next build removes the pages that it does not write.
///
/// Inside the book's own subfolders, a file of the publisher cannot be told from one that a lab's page has linked to, such as a
/// solution. None of them may stay published, so all are copied to the data folder first.
pub(super) fn convert(screen: &Screen, out: &Path) -> Result<(), Failure> {
    if !out.join(MARKER).is_file() || out.join(FILE_LIST).exists() {
        return Ok(());
    }
    let files = read_book(out)?;
    if !files.is_empty() {
        let copy = replaced::keep(out, &files)?;
        screen.warn(text!(
            "{out} has the book of an earlier release. If you have added files to its assets/ or to the folder of a language, restore them from {copy}",
            out = out.display(),
            copy = copy.display()
        ));
    }
    let mut folder = OutputFolder::new(out, FILE_LIST);
    folder.adopt(Path::new(MARKER), b"");
    folder.write(&files).map_err(folder_failure)
}

fn read_book(out: &Path) -> Result<Files, Failure> {
    let mut files = Files::new();
    for entry in fs::read_dir(out).map_err(|error| cannot_read(out, &error))? {
        let path = entry.map_err(|error| cannot_read(out, &error))?.path();
        let name = PathBuf::from(path.file_name().expect("an entry has a name"));
        if path.is_symlink() || !is_of_book(out, &name.to_string_lossy()) {
            continue;
        }
        if path.is_dir() {
            let inside = read_files(&path).map_err(folder_failure)?;
            files.extend(inside.into_iter().map(|(inner, content)| (name.join(inner), content)));
        } else {
            files.insert(name, fs::read(&path).map_err(|error| cannot_read(&path, &error))?);
        }
    }
    // Leave hidden files such as `.htaccess` alone, because mdBook's `.nojekyll` was the only one in a book.
    let is_hidden = |name: &Path| name.iter().any(|part| part.to_string_lossy().starts_with('.'));
    files.retain(|name, _| name.ends_with(".nojekyll") || !is_hidden(name));
    Ok(files)
}

/// Whether an entry of the folder belongs to the old book. Each of its languages has a search index.
fn is_of_book(out: &Path, name: &str) -> bool {
    SHARED.contains(&name) || out.join(format!("assets/search-{name}.js")).is_file()
}
