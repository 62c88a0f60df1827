//! `labkit new course NAME --from DIR` and `labkit new lab NAME --from PAGE.md`: import lessons in Markdown.
//!
//! - `walk`: lists the workshop's files. `write`: writes the result, and keeps the author's edits. `report`: prints it.

mod report;
mod walk;
mod write;

use std::path::{Path, PathBuf};

use labkit_draft::workshop::{LessonReport, Output, Source, Workshop};
use labkit_files::Files;
use labkit_local::course_files::FolderFiles;
use labkit_replay::Forks;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_read};
use labkit_text::{Language, Text, text};
use serde::Serialize;

use super::{course, new_folder, steps};
use crate::commands::course_file::{Withheld, add_to_its_course};
use crate::commands::schema::nearest;
use crate::parallel;
use crate::progress_bar::Progress;
use write::{Record, Target};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ImportJson<'a> {
    folder: &'a Path,
    lessons: &'a [LessonReport],
    left_out: &'a [String],
    warnings: &'a [Text],
}

/// Whether `--from` names a page instead of a lab.
pub(super) fn is_page(from: &str) -> bool {
    let ending = Path::new(from).extension().unwrap_or_default();
    ["md", "markdown"].iter().any(|page| ending.eq_ignore_ascii_case(page))
}

pub(super) fn import_course(screen: &Screen, name: &str, dir: Option<&Path>, from: &Path) -> Outcome {
    let (folder, record) = folder_for("course", name, dir)?;
    let root = from.canonicalize().map_err(|error| cannot_read(from, &error))?;
    if !root.is_dir() {
        let message = text!("{shown} is not a folder", shown = from.display());
        return Err(
            Failure::usage(message).next(text!("for one page, run labkit new lab NAME --from PAGE.md"))
        );
    }
    refuse_folder_inside(&folder, &root)?;
    let files = FolderFiles::new(&root);
    let source = source_at(&root, &files)?;
    let names = record.as_ref().map(|record| record.names.clone()).unwrap_or_default();
    let workshop = Workshop::read(&source, &names).map_err(Failure::usage)?;
    let id = record.as_ref().and_then(|record| record.id.clone()).unwrap_or_else(|| course::new_id(name));
    let progress = Progress::of_steps(screen, workshop.lesson_count() as u64).without_thread();
    progress.set_message(text!("trying the lessons in the simulation"));
    let report = |done: usize, count: usize| {
        progress.set_position(done as u64);
        progress.set_detail(text!("{done} of {count} lessons tried"));
    };
    let output = workshop.course(&id, name, Forks { count: parallel::cores(), progress: &report });
    drop(progress);

    let schemas = course::schemas_of(&folder)?;
    let mut scaffolding = Files::new();
    if record.is_none() {
        scaffolding = course::scaffolding(name, &id, &folder, Language::En)?;
        scaffolding.retain(|path, _| !["README.md", "course.yaml"].iter().any(|own| path == Path::new(own)));
    }
    let target = Target {
        folder: &folder,
        schemas: &schemas,
        record: Record { id: Some(id), ..record.unwrap_or_default() },
    };
    let warnings = target.write(&output, &files, scaffolding)?;
    if print(screen, &folder, from, &output, &warnings) {
        print_next_steps_of_course(screen, &folder, &output);
    }
    Ok(Exit::Passed)
}

pub(super) fn import_lab(screen: &Screen, name: &str, dir: Option<&Path>, page: &Path) -> Outcome {
    let (folder, record) = folder_for("lab", name, dir)?;
    let whole = page.canonicalize().map_err(|error| cannot_read(page, &error))?;
    let root = whole.parent().unwrap_or(&whole);
    let files = FolderFiles::new(root);
    let source = source_at(root, &files)?;
    let file = whole.file_name().unwrap_or_default().to_string_lossy();
    let workshop = Workshop::of_page(&source, &file, name).map_err(Failure::usage)?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("trying the lesson in the simulation"));
    let output = workshop.lab();
    drop(progress);

    let from = page.parent().unwrap_or(page);
    if !output.lessons.iter().any(LessonReport::is_lab) {
        print(screen, &folder, from, &output, &[]);
        let message = text!("{shown} gives no task, so no lab was written", shown = page.display());
        return Err(
            Failure::failed(message).next(text!("a task needs a command that works and changes the cluster"))
        );
    }
    let is_new = record.is_none();
    let schemas = nearest(absolute(&folder)?.parent().unwrap_or(&folder));
    let target = Target { folder: &folder, schemas: &schemas, record: record.unwrap_or_default() };
    let warnings = target.write(&output, &files, Files::new())?;
    let session = if is_new { add_to_its_course(&folder) } else { None };
    if print(screen, &folder, from, &output, &warnings) {
        let path = Path::new(".").join(folder.strip_prefix(".").unwrap_or(&folder));
        screen.print_prose(text!("Wrote {shown}.", shown = folder.display()));
        let start = (format!("labkit shell {}", path.display()), text!("starts it"));
        steps(screen, &[start, (format!("labkit lint {}", folder.display()), text!("tests the lab"))]);
        if session.is_some() {
            screen.print_prose(Withheld::UntilReleased.explain());
        }
    }
    Ok(Exit::Passed)
}

/// Returns the folder to write, with the record of the last import into it. Any other folder must be new.
fn folder_for(what: &str, name: &str, dir: Option<&Path>) -> Result<(PathBuf, Option<Record>), Failure> {
    let folder = dir.map_or_else(|| PathBuf::from(name), |dir| dir.join(name));
    match Record::read(&folder)?.filter(|record| record.id.is_some() == (what == "course")) {
        Some(record) => Ok((folder, Some(record))),
        None => Ok((new_folder(what, name, dir)?, None)),
    }
}

fn refuse_folder_inside(folder: &Path, root: &Path) -> Result<(), Failure> {
    let whole = absolute(folder)?;
    let existing = whole.ancestors().find_map(|ancestor| ancestor.canonicalize().ok());
    if existing.is_some_and(|existing| existing.starts_with(root)) {
        let message = text!("the course would be inside the workshop, where labkit writes nothing");
        return Err(Failure::usage(message).next(text!("choose a folder outside it, such as --dir ..")));
    }
    Ok(())
}

fn absolute(path: &Path) -> Result<PathBuf, Failure> {
    std::path::absolute(path).map_err(|error| cannot_read(path, &error))
}

fn source_at<'a>(root: &Path, files: &'a FolderFiles) -> Result<Source<'a>, Failure> {
    let name = root.file_name().unwrap_or_default().to_string_lossy().into_owned();
    Ok(Source { name, files, paths: walk::files_below(root)? })
}

/// Returns whether the output is for a person.
fn print(screen: &Screen, folder: &Path, from: &Path, output: &Output, warnings: &[Text]) -> bool {
    if screen.json {
        screen.print_json(&ImportJson {
            folder,
            lessons: &output.lessons,
            left_out: &output.left_out,
            warnings,
        });
    } else {
        report::print(screen, from, output);
        warnings.iter().for_each(|warning| screen.warn(warning));
    }
    !screen.json
}

fn print_next_steps_of_course(screen: &Screen, folder: &Path, output: &Output) {
    let shown = folder.display();
    let count = output.lessons.iter().filter(|lesson| lesson.is_lab()).count();
    let labs = text!("{count} lab" | "{count} labs");
    let pages = text!("{count} page to read" | "{count} pages to read", count = output.lessons.len() - count);
    screen.print_prose(text!(
        "Wrote {shown}: {labs} and {pages}. After you edit a lesson, run the same command again."
    ));
    screen.print("");
    steps(
        screen,
        &[
            (format!("cd {shown}"), text!("the following commands then use this course")),
            ("labkit book serve".to_owned(), text!("shows the course in your browser")),
            ("labkit lint".to_owned(), text!("tests its labs")),
        ],
    );
}
