//! Merges the author's edits with what has changed since the last draft.

use std::collections::BTreeMap;

use labkit_notation::document::decode;

use crate::{LabFiles, course_edits};

/// The changes that bring the folder of a lab up to a new draft. Paths are relative to that folder.
#[derive(Debug, Default)]
pub struct Update {
    /// The files to write, in the order of the draft.
    pub files: Vec<(String, Vec<u8>)>,
    /// For each file whose edits conflict with the draft, the file beside it that gets the draft instead.
    pub conflicts: BTreeMap<String, String>,
    /// The files of the last draft that are neither needed nor edited.
    pub obsolete: Vec<String>,
    /// What the next draft is merged with. A file whose edits conflict keeps its old version, so that it is merged again.
    pub base: LabFiles,
}

impl Update {
    /// Merges each file of a draft with the author's version.
    ///
    /// `earlier` is the last [`Update::base`], and `present` reads a file of the lab. `header` becomes the first line of
    /// `lab.yaml`.
    pub fn new(
        draft: &LabFiles,
        earlier: &LabFiles,
        header: Option<&str>,
        present: impl Fn(&str) -> Option<Vec<u8>>,
    ) -> Update {
        let mut update = Update { base: draft.clone(), ..Update::default() };
        for (name, content) in draft {
            let content = match header {
                Some(header) if name == "lab.yaml" => [header.trim_end().as_bytes(), b"\n", content].concat(),
                _ => content.clone(),
            };
            // If the edits conflict, the draft goes into a file beside the author's, which may have edits of its own.
            let mut target = name.clone();
            let merged = loop {
                if let Some(merged) = merge_file(earlier.get(&target), present(&target), &content) {
                    break merged;
                }
                if let Some(old) = earlier.get(&target) {
                    update.base.insert(target.clone(), old.clone());
                }
                target += ".draft";
            };
            if target != *name {
                update.conflicts.insert(name.clone(), target.clone());
                update.base.insert(target.clone(), content);
            }
            update.files.push((target, merged));
        }
        // After a conflict, the author's version may still need these files.
        if update.conflicts.is_empty() {
            let dropped = earlier.iter().filter(|(name, _)| !draft.contains_key(*name));
            let unedited = dropped.filter(|(name, content)| present(name).as_ref() == Some(*content));
            update.obsolete = unedited.map(|(name, _)| name.clone()).collect();
        }
        update
    }
}

/// Returns `None` if the author's edits conflict with the new content.
fn merge_file(earlier: Option<&Vec<u8>>, present: Option<Vec<u8>>, new: &[u8]) -> Option<Vec<u8>> {
    match (present, earlier) {
        (Some(present), Some(earlier)) => merge(earlier, &present, new),
        (Some(present), None) => (present == new).then_some(present),
        (None, _) => Some(new.to_vec()),
    }
}

/// Merges three versions of a file. If that fails, it tries again as text, because an editor may have changed the
/// encoding and all line ends. The result keeps the author's line ends.
fn merge(earlier: &[u8], present: &[u8], new: &[u8]) -> Option<Vec<u8>> {
    if let Ok(merged) = diffy::merge_bytes(earlier, present, new) {
        return Some(merged);
    }
    let text = |bytes: &[u8]| decode("", bytes).ok();
    let old = text(earlier)?;
    let own = text(present)?;
    let drafted = text(new)?;
    let merged =
        diffy::merge(&old, &own, &drafted).ok().or_else(|| course_edits::merge(&old, &own, &drafted))?;
    let line_end = if present.contains(&b'\r') { "\r\n" } else { "\n" };
    Some(merged.replace('\n', line_end).into_bytes())
}
