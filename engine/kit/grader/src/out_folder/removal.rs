//! Deletes all results of a class, so that they are made again without a student. The instructor's files and marks stay.

use std::path::Path;
use std::{fs, io};

use labkit_files::{Access, KeptFile, set_aside};
use labkit_gradebook::output::{Output, shared_folder};
use labkit_gradebook::stored::entries;
use labkit_gradebook::{AnswerSheet, MarksFile, OVERVIEW, StoredGradebook};
use labkit_text::Text;

use super::unlisted::{COPIES, convert_all, is_folder_of_lab};
use crate::results::HIDDEN_RESULTS;

/// Removes what labkit wrote into `out`, the gradebook of `class`. Describes the edited files that it has set aside.
pub fn remove_results(class: &Path, out: &Path) -> io::Result<Vec<Text>> {
    let output = Output::new(Access::Private);
    convert_all(out)?;
    remove_sheet(class, out, &output)?;
    for folder in entries(out).filter(|folder| is_folder_of_lab(folder)) {
        remove_in(&folder, &output)?;
    }
    if out.is_dir() {
        remove_in(out, &output)?;
    }
    Ok(output.take_kept())
}

/// Stores the marks of the sheet in the class. A sheet that has anything else is set aside.
fn remove_sheet(class: &Path, out: &Path, output: &Output) -> io::Result<()> {
    let path = out.join(AnswerSheet::FILE);
    if !path.exists() {
        return Ok(());
    }
    if let Ok(saved) = AnswerSheet::read(AnswerSheet::FILE, &fs::read(&path)?) {
        let previous = StoredGradebook::read(out).ok().flatten();
        let file = MarksFile::of_class(class);
        file.change(|marks| marks.take_over(&saved.marks, previous.as_ref(), file.empty_rows()))?;
        if !saved.has_own_columns {
            return fs::remove_file(path);
        }
    }
    if let Some(copy) = set_aside(&path, "edited")? {
        output.note_kept(KeptFile { path, copy });
    }
    Ok(())
}

fn remove_in(folder: &Path, output: &Output) -> io::Result<()> {
    let copies = entries(folder)
        .filter(|path| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(COPIES)));
    for path in HIDDEN_RESULTS.iter().chain(&[OVERVIEW]).map(|name| folder.join(name)).chain(copies) {
        if path.is_dir() {
            fs::remove_dir_all(path)?;
        } else if path.exists() {
            fs::remove_file(path)?;
        }
    }
    let list = shared_folder(folder);
    output.write(folder, list.names()?.into_iter().map(|name| (folder.join(name), None)).collect())?;
    list.remove_list()?;
    for subfolder in ["reports", "feedback", "import"].map(|name| folder.join(name)) {
        for leftover in entries(&subfolder).filter(|path| labkit_files::is_temporary(path)) {
            fs::remove_file(leftover)?;
        }
        // This fails for a folder with other files, which must stay.
        let _ = fs::remove_dir(subfolder);
    }
    for leftover in entries(folder).filter(|path| labkit_files::is_temporary(path)) {
        fs::remove_file(leftover)?;
    }
    let _ = fs::remove_dir(folder);
    Ok(())
}
