//! Writes a draft into the lab's folder. The author's edits are merged with what has changed since the last draft.

use std::fs;
use std::path::Path;

use labkit_draft::{Draft, LabFiles};
use labkit_notation::document::decode_leniently;
use labkit_screen::{Failure, Screen, Style};
use labkit_storage::files::{cannot_write, write_file};
use labkit_text::{Text, text};
use serde_json::json;

use crate::commands::new::{add_to_its_course, schema};

/// Returns the new `earlier`. A file whose edits conflict keeps its old one, so that the next draft merges it again.
pub(super) fn write(
    screen: &Screen,
    draft: &Draft,
    folder: &Path,
    earlier: &LabFiles,
) -> Result<LabFiles, Failure> {
    let mut notes = draft.notes.clone();
    let (mut written, mut base) = (Vec::new(), draft.files.clone());
    let mut has_conflict = false;
    for (name, content) in &draft.files {
        let path = folder.join(name);
        let header = if name == "lab.yaml" && !path.exists() { schema("lab", &path) } else { None };
        let content = header.map_or_else(
            || content.clone(),
            |header| [header.trim_end().as_bytes(), b"\n", content].concat(),
        );
        // If the edits conflict, the draft goes into a file beside the author's, which may have edits of its own.
        let mut target = name.clone();
        while !write_merged(&folder.join(&target), &content, earlier.get(&target))? {
            base.extend(earlier.get(&target).map(|old| (target.clone(), old.clone())));
            target += ".draft";
        }
        let beside = folder.join(&target);
        if target != *name {
            has_conflict = true;
            notes.push(text!(
                "You have edited {file} where the new draft differs too, so it is unchanged. Copy what is new from {beside}, because the lab's other files may need it.",
                file = shown(&path).display(),
                beside = shown(&beside).display()
            ));
            base.insert(target, content);
        }
        written.push(beside);
    }
    for (name, content) in earlier.iter().filter(|(name, _)| !draft.files.contains_key(*name)) {
        let path = folder.join(name);
        // The author's version may still need the file.
        if !has_conflict && fs::read(&path).is_ok_and(|present| present == *content) {
            fs::remove_file(&path).map_err(|error| cannot_write(&path, &error))?;
        }
    }
    let session = if earlier.is_empty() { add_to_its_course(folder) } else { None };
    if screen.json {
        let tasks = Vec::from_iter(
            draft.tasks.iter().map(|(title, checks)| json!({"title": title, "checks": checks})),
        );
        screen.print_json(&json!({"folder": folder, "files": written, "session": session, "tasks": tasks, "warnings": notes}));
    } else {
        print(screen, draft, folder, &notes);
    }
    Ok(base)
}

/// Returns false, and leaves the file as it is, if the author's edits conflict with the new content.
fn write_merged(path: &Path, content: &[u8], earlier: Option<&Vec<u8>>) -> Result<bool, Failure> {
    let merged = match (fs::read(path), earlier) {
        (Ok(present), Some(earlier)) => merge(earlier, &present, content),
        (Ok(present), None) => (present == content).then_some(present),
        (Err(_), _) => Some(content.to_vec()),
    };
    merged.map_or(Ok(false), |merged| write_file(path, merged).map(|()| true))
}

/// An editor may have changed the encoding and all line ends. The result keeps the line ends.
fn merge(earlier: &[u8], present: &[u8], new: &[u8]) -> Option<Vec<u8>> {
    if let Ok(merged) = diffy::merge_bytes(earlier, present, new) {
        return Some(merged);
    }
    let text = |bytes: &[u8]| Some(decode_leniently("", bytes).ok()?.replace("\r\n", "\n"));
    let merged = diffy::merge(&text(earlier)?, &text(present)?, &text(new)?).ok()?;
    let line_end = if present.contains(&b'\r') { "\r\n" } else { "\n" };
    Some(merged.replace('\n', line_end).into_bytes())
}

fn shown(path: &Path) -> &Path {
    let inside = std::env::current_dir().ok().and_then(|here| path.strip_prefix(here).ok());
    inside.map_or(path, |inside| if inside.as_os_str().is_empty() { Path::new(".") } else { inside })
}

fn print(screen: &Screen, draft: &Draft, folder: &Path, notes: &[Text]) {
    let shown = shown(folder).display();
    screen.print_prose(text!("Wrote {shown}, with these goals:"));
    for (title, checks) in &draft.tasks {
        screen.print_indented("  ", screen.paint(Style::Bold, title));
        for check in checks {
            screen.print_indented("    ", format!("- {}", check.for_language(screen.language)));
        }
    }
    notes.iter().for_each(|note| screen.warn(note));
    screen.print_prose(text!("Edit the page, and then test the lab: labkit lint {shown}"));
}
