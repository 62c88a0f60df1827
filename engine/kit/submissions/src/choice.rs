//! Chooses the submission among a student's files, or explains why there is none.

use std::collections::BTreeMap;

use labkit_text::{Text, text};

use crate::file_tree::FileTree;
use crate::found_file::{FoundFile, display_path, list_paths};
use crate::limits::FILE_BYTES_MAX;
use crate::names::{is_export, match_name};
use crate::recognition::{SUBMISSION, candidates, has_line};
use crate::survey;

/// Archive formats that labkit recognizes but does not read.
pub const UNSUPPORTED_ARCHIVES: [&str; 8] = [".rar", ".7z", ".tar", ".tgz", ".gz", ".xz", ".alz", ".egg"];

/// Chooses the submission in a list of files, with notes about the other candidates. If nothing tells which folder counts,
/// it returns that of each folder.
pub(crate) fn choose_submissions(
    tree: &FileTree,
    files: &[FoundFile],
    lab: &str,
) -> Vec<(FoundFile, Vec<Text>)> {
    let mut found = candidates(tree, files);
    if found.len() > 1 {
        found = most_likely(tree, &found, lab);
    }
    // `labkit submit` has checked its file, so an export counts only without one.
    let exports: Vec<&FoundFile> = found.iter().copied().filter(|file| is_export(file.name())).collect();
    let exports = if exports.len() < found.len() { exports } else { Vec::new() };
    found.retain(|file| !exports.contains(file));
    let mut folders: BTreeMap<&str, Vec<&FoundFile>> = BTreeMap::new();
    for file in &found {
        folders.entry(file.folder()).or_default().push(file);
    }
    let here = folders.remove("").or_else(|| folders.remove(lab));
    let folders = here.map_or_else(|| folders.into_values().collect(), |here| vec![here]);
    folders.into_iter().filter_map(|beside| choose_in_folder(tree, beside, &exports, lab)).collect()
}

fn choose_in_folder(
    tree: &FileTree,
    mut beside: Vec<&FoundFile>,
    exports: &[&FoundFile],
    lab: &str,
) -> Option<(FoundFile, Vec<Text>)> {
    let content = |file: &FoundFile| tree.read(&file.at, FILE_BYTES_MAX).ok();
    let export = format!("{lab}.labkit.json");
    beside
        .sort_by_key(|file| match_name(SUBMISSION, file.name()).or_else(|| match_name(&export, file.name())));
    let chosen = beside.pop()?;
    let others = beside.iter().chain(exports).filter(|other| content(other) != content(chosen));
    let notes = others.map(|other| {
        let chosen = display_path(chosen.name());
        let other = display_path(other.name());
        text!("{chosen} was graded; {other} in the same folder has different content")
    });
    Some((chosen.clone(), notes.collect()))
}

/// Keeps the candidates that are most likely the student's work for the lab.
fn most_likely<'a>(tree: &FileTree, candidates: &[&'a FoundFile], lab: &str) -> Vec<&'a FoundFile> {
    let rank = |file: &FoundFile| {
        let outline = survey::outline(tree, file);
        let names_lab =
            outline.lab.as_deref() == Some(lab) || has_line(tree, &file.at, &format!("lab:{lab}"));
        // A damaged file of the student is more likely the work than the starting point is.
        (outline.is_work_for(lab), names_lab)
    };
    let ranked: Vec<_> = candidates.iter().map(|file| (rank(file), *file)).collect();
    let best = ranked.iter().map(|(rank, _)| *rank).max();
    ranked.into_iter().filter(|(rank, _)| Some(*rank) == best).map(|(_, file)| file).collect()
}

pub(crate) fn not_found(files: &[FoundFile]) -> Text {
    if files.is_empty() {
        return text!("there is no submission.yaml: the folder is empty");
    }
    let is_packed = |file: &&FoundFile| {
        let name = file.name().to_lowercase();
        UNSUPPORTED_ARCHIVES.iter().any(|ending| name.ends_with(ending))
    };
    if let Some(packed) = files.iter().find(is_packed) {
        let name = display_path(&packed.path);
        return text!("{name} is in an archive format that labkit does not support; extract it, or use ZIP");
    }
    let names = list_paths(files);
    text!("there is no submission.yaml; found {names}")
}
