//! The parts of a lab that can be kept outside of `lab.yaml`. They are merged into its content before that is validated.
//!
//! - `texts`: objectives, titles, hints and explanations in the pages.
//! - `manifests`: the files of steps such as `apply: setup/web.yaml`.
//! - `lab_lock`: the hashes of earlier versions in `lab.lock`.
//! - `fields`: the place of a part in the document.
//!
//! Invariant: the result is the document that an author would have written in one file. So moving a part changes
//! neither the lab's version nor its grading, and no other code needs to know where a part is kept.

mod fields;
mod lab_lock;
mod manifests;
mod texts;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, to_yaml, with_plain_spaces};
use serde_json::Value;

use super::scalars::content;
use crate::page::Page;
use crate::source::{Files, MemoryFiles, join};

use texts::PageFile;

pub use lab_lock::LabLock;
pub(super) use manifests::include_manifests;

/// A `lab.yaml` that contains all its parts.
#[derive(Debug)]
pub struct MergedDefinition {
    pub text: String,
    /// The lock file and the manifests that it now contains, relative to the lab's folder.
    pub files: Vec<String>,
}

/// Merges the texts of the pages and the lock file into a lab. Parts with a problem are left out.
pub(super) fn merge_texts_and_lock(files: &dyn Files, folder: &str, lab: &mut Value) -> Vec<Diagnostic> {
    let mut problems = texts::merge(files, folder, lab);
    problems.extend(lab_lock::merge(files, folder, lab));
    problems
}

/// Returns the `lab.yaml` of a valid lab with all its parts. A file that already has them keeps its text.
pub fn merged_definition(files: &dyn Files, folder: &str) -> Result<MergedDefinition, Vec<Diagnostic>> {
    let path = join(folder, "lab.yaml");
    let bytes = files.read(&path).map_err(|error| vec![Diagnostic::unreadable(&path, &error)])?;
    let text = Document::text(&path, &bytes).map_err(|problem| vec![problem])?;
    let document = parse(&path, &text)?;
    let written = content(&document);
    let mut lab = written.clone();
    let mut merged_files = include_manifests(files, folder, &document, &mut lab)?;
    let problems = merge_texts_and_lock(files, folder, &mut lab);
    if !problems.is_empty() {
        return Err(problems);
    }
    merged_files.push(LabLock::FILE.to_owned());
    if lab == written {
        return Ok(MergedDefinition { text, files: merged_files });
    }
    let schema_line =
        text.split_inclusive('\n').next().filter(|line| line.starts_with("# yaml-language-server:"));
    let text = format!("{}{}", schema_line.unwrap_or_default(), to_yaml(&lab));
    Ok(MergedDefinition { text, files: merged_files })
}

/// The loader also accepts a file that is indented with special spaces.
fn parse(path: &str, text: &str) -> Result<Document, Vec<Diagnostic>> {
    Document::parse(path, text).or_else(|problems| match with_plain_spaces(text) {
        Some(plain) => Document::parse(path, &plain),
        None => Err(problems),
    })
}

/// Moves the parts of each lab among these files into its `lab.yaml`.
pub(super) fn with_merged_definitions(mut files: MemoryFiles) -> MemoryFiles {
    let definitions = files.0.keys().filter_map(|path| path.strip_suffix("lab.yaml"));
    let prefixes = definitions.filter(|prefix| prefix.is_empty() || prefix.ends_with('/'));
    let prefixes: Vec<String> = prefixes.map(str::to_owned).collect();
    for prefix in prefixes {
        let folder = prefix.trim_end_matches('/');
        let Ok(definition) = merged_definition(&files, folder) else { continue };
        let mut remaining_text = definition.text.clone();
        for PageFile { path, text, .. } in texts::read_pages(&files, folder) {
            let page = Page::parse(&text).without_lab_texts().text;
            remaining_text.push_str(&page);
            files.0.insert(path, page.into_bytes());
        }
        for file in definition.files.iter().filter(|file| !remaining_text.contains(file.as_str())) {
            files.0.remove(&join(folder, file));
        }
        files.0.insert(join(folder, "lab.yaml"), definition.text.into_bytes());
    }
    files
}
