//! `labkit new course`: creates a course with one working lab, in one language, and a workflow that publishes it.

use std::path::{Path, PathBuf};

use clap::Args;
use include_dir::{Dir, include_dir};
use labkit_draft::template::TemplateValues;
use labkit_files::Files;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_read};
use labkit_text::{Language, text};
use serde::Serialize;

use super::template::fill;
use super::{LAB, new_folder, steps, workshop, write};
use crate::commands::schema;
use crate::random::random_seed;

static COURSE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/new-course");

/// Name of the course's first lab.
const FIRST_LAB: &str = "two-replicas";

/// The number of endings that a course's id can have.
const ID_SUFFIXES: u64 = 1 << 24;

/// Where the course's workflow gets this release of labkit. Empty if `Cargo.toml` names no repository.
const SOURCE: &str = if env!("CARGO_PKG_REPOSITORY").is_empty() {
    ""
} else {
    concat!(env!("CARGO_PKG_REPOSITORY"), "#v", env!("CARGO_PKG_VERSION"))
};

#[derive(Debug, Args)]
pub struct NewCourseArguments {
    /// Name of the course. May contain lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// Parent folder for the new course [default: the current folder].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Import the lessons in this folder: plain Markdown, or a site of mkdocs, Jekyll or Hugo.
    #[arg(long, value_name = "DIR")]
    pub from: Option<PathBuf>,
}

#[derive(Serialize)]
struct CourseJson<'a> {
    course: &'a str,
    folder: &'a Path,
    lab: &'a str,
    files: &'a [PathBuf],
}

pub fn course(screen: &Screen, arguments: &NewCourseArguments) -> Outcome {
    let name = &arguments.new_name;
    if let Some(from) = &arguments.from {
        return workshop::import_course(screen, name, arguments.dir.as_deref(), from);
    }
    let language = screen.language.closest(Language::built_in()).unwrap_or_default();
    let folder = new_folder("course", name, arguments.dir.as_deref())?;
    let mut files = scaffolding(name, &new_id(name), &folder, language)?;
    let values = TemplateValues {
        names: &[
            ("@@NAME@@: two replicas", "Two replicas"),
            ("@@NAME@@: 레플리카 두 개", "레플리카 두 개"),
            ("@@NAME@@", FIRST_LAB),
        ],
        languages: &[language],
        schemas: &schemas_of(&folder)?,
    };
    let lab = fill(&LAB, &folder.join(FIRST_LAB), &values);
    files.extend(lab.into_iter().map(|(name, content)| (Path::new(FIRST_LAB).join(name), content)));
    let written = write(&folder, &files)?;
    if screen.json {
        screen.print_json(&CourseJson { course: name, folder: &folder, lab: FIRST_LAB, files: &written });
        return Ok(Exit::Passed);
    }
    print_next_steps(screen, &folder);
    Ok(Exit::Passed)
}

/// Students' work is stored under the id, so two courses of the same name must not share it.
pub(super) fn new_id(name: &str) -> String {
    format!("{name}-{:06x}", random_seed().0 % ID_SUFFIXES)
}

/// Returns the files of a new course, without its lab.
pub(super) fn scaffolding(name: &str, id: &str, folder: &Path, language: Language) -> Result<Files, Failure> {
    let values = TemplateValues {
        names: &[
            ("@@ID@@", id),
            ("@@LAB@@", FIRST_LAB),
            ("@@RELEASE@@", env!("CARGO_PKG_VERSION")),
            ("@@SOURCE@@", SOURCE),
            ("@@NAME@@", name),
        ],
        languages: &[language],
        schemas: &schemas_of(folder)?,
    };
    let mut files = fill(&COURSE, folder, &values);
    files.extend(schema::in_subfolder());
    Ok(files)
}

pub(super) fn schemas_of(folder: &Path) -> Result<PathBuf, Failure> {
    Ok(std::path::absolute(folder).map_err(|error| cannot_read(folder, &error))?.join("schemas"))
}

fn print_next_steps(screen: &Screen, folder: &Path) {
    let shown = folder.display();
    screen.print_prose(&text!("Wrote {shown}: a course with one working lab."));
    screen.print("");
    steps(
        screen,
        &[
            (format!("cd {shown}"), text!("the following commands then use this course")),
            ("labkit lint".to_owned(), text!("tests its labs")),
            (format!("labkit shell {FIRST_LAB}"), text!("starts the first lab")),
            ("labkit book build".to_owned(), text!("builds the course's book")),
            ("labkit new lab NAME".to_owned(), text!("creates another lab")),
        ],
    );
    screen.print("");
    screen.print_prose(&text!(
        "To publish the students' edition on GitHub Pages, check LABKIT_SOURCE in .github/workflows/publish.yml, and push the course to a private repository."
    ));
}
