//! Creates files from a template in the binary.

use std::path::{Path, PathBuf};

use include_dir::{Dir, DirEntry};
use labkit_draft::template::TemplateValues;
use labkit_screen::Failure;
use labkit_storage::files::write_file;

/// Writes a template's files into a new folder, and returns their paths.
pub fn write(
    template: &'static Dir<'static>,
    folder: &Path,
    values: &TemplateValues<'_>,
) -> Result<Vec<PathBuf>, Failure> {
    let mut written = Vec::new();
    let mut files = Vec::new();
    collect(template, &mut files);
    for (path, text) in files {
        let Some(target) = values.name_of(path).map(|name| folder.join(name)) else { continue };
        write_file(&target, values.fill(text, &target))?;
        written.push(target);
    }
    Ok(written)
}

fn collect(folder: &'static Dir<'static>, files: &mut Vec<(&'static Path, &'static str)>) {
    for entry in folder.entries() {
        match entry {
            DirEntry::Dir(folder) => collect(folder, files),
            DirEntry::File(file) => {
                files.push((file.path(), file.contents_utf8().expect("the template is text")));
            }
        }
    }
}
