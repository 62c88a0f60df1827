//! Writes a draft into the lab's folder. The author's edits are merged with what has changed since the last draft.

use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};

use labkit_course::FACTS_FILE;
use labkit_draft::{Draft, LabFiles, Update};
use labkit_files::{Files, replace_files};
use labkit_local::storage::files::folder_failure;
use labkit_screen::{Failure, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::commands::course_file::{Withheld, add_to_its_course};
use crate::commands::schema::schema;

#[derive(Serialize)]
struct DraftJson<'a> {
    folder: &'a Path,
    files: Vec<PathBuf>,
    session: Option<String>,
    tasks: Vec<TaskJson<'a>>,
    warnings: Vec<Text>,
}

#[derive(Serialize)]
struct TaskJson<'a> {
    title: &'a str,
    checks: &'a [Text],
}

/// Writes a draft and reports it. `earlier` are the files of the last draft.
///
/// Returns the files that the next draft is merged with.
pub(super) fn write(
    screen: &Screen,
    draft: &Draft,
    folder: &Path,
    earlier: &LabFiles,
) -> Result<LabFiles, Failure> {
    let definition = folder.join("lab.yaml");
    let header = if definition.exists() { None } else { schema("lab", &definition) };
    let read = RefCell::new(Files::new());
    let update = Update::new(&draft.files, earlier, header.as_deref(), |name| {
        let content = fs::read(folder.join(name)).ok()?;
        read.borrow_mut().insert(name.into(), content.clone());
        Some(content)
    });
    let new: Files = update.files.iter().map(|(name, content)| (name.into(), content.clone())).collect();
    // Replace only the versions that were merged, because the author may save a file at any time.
    let mut old = read.into_inner();
    old.retain(|name, _| {
        new.contains_key(name) || update.obsolete.iter().any(|obsolete| name == Path::new(obsolete))
    });
    replace_files(folder, &old, &new).map_err(folder_failure)?;
    let written = update.files.iter().map(|(name, _)| folder.join(name)).collect();
    let mut notes = draft.notes.clone();
    for (name, beside) in &update.conflicts {
        let path = folder.join(name);
        let beside = folder.join(beside);
        notes.push(text!(
            "You have edited {file} where the new draft differs too, so it is unchanged. Copy what is new from {beside}, because the lab's other files may need it.",
            file = relative_path(&path).display(),
            beside = relative_path(&beside).display()
        ));
    }
    let session = if earlier.is_empty() { add_to_its_course(folder) } else { None };
    if screen.json {
        let tasks =
            draft.tasks.iter().map(|task| TaskJson { title: &task.title, checks: &task.checks }).collect();
        screen.print_json(&DraftJson { folder, files: written, session, tasks, warnings: notes });
    } else {
        print(screen, draft, folder, &notes);
        if session.is_some() {
            screen.print_prose(Withheld::UntilReleased.explain());
        }
    }
    Ok(update.base)
}

/// Shortens a path below the current folder.
fn relative_path(path: &Path) -> &Path {
    let inside = std::env::current_dir().ok().and_then(|here| path.strip_prefix(here).ok());
    inside.map_or(path, |inside| if inside.as_os_str().is_empty() { Path::new(".") } else { inside })
}

fn print(screen: &Screen, draft: &Draft, folder: &Path, notes: &[Text]) {
    let shown = relative_path(folder).display();
    screen.print_prose(text!("Wrote {shown}, with these goals:"));
    for task in &draft.tasks {
        screen.print_indented("  ", screen.paint(Style::Bold, &task.title));
        for check in &task.checks {
            screen.print_indented("    ", format!("- {}", check.for_language(screen.language)));
        }
    }
    for note in notes {
        screen.warn(note);
    }
    // A name without a slash would be looked up in the course.
    let lab: PathBuf = Path::new(".").join(relative_path(folder)).components().collect();
    screen.print_prose(if draft.files.contains_key(FACTS_FILE) {
        text!("labkit cannot tell what else your text requires, so it will ask you about a few submissions: labkit grade {lab} DOWNLOADS --out grades --desk", lab = lab.display())
    } else {
        text!("Compare the checks in lab.yaml with your text. Then test the lab: labkit lint {shown}")
    });
}
