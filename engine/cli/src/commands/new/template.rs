//! Creates files from a template in the binary.

use std::path::Path;

use include_dir::{Dir, DirEntry};
use labkit_draft::template::TemplateValues;
use labkit_files::Files;

/// Returns a template's files for a new folder.
pub fn fill(template: &'static Dir<'static>, folder: &Path, values: &TemplateValues<'_>) -> Files {
    let mut texts = Vec::new();
    collect(template, &mut texts);
    let mut files = Files::new();
    for (path, text) in texts {
        let Some(name) = values.name_of(path) else { continue };
        let content = values.fill(text, &folder.join(&name));
        files.insert(name, content.into_bytes());
    }
    files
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
