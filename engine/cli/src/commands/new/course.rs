//! `labkit new course`: creates a course with one working lab, in one language, and a workflow that publishes it.

use std::path::{Path, PathBuf};

use clap::Args;
use include_dir::{Dir, include_dir};
use labkit_draft::template::TemplateValues;
use labkit_screen::{Exit, Outcome, Screen, cannot_read};
use labkit_text::{Language, text};
use serde::Serialize;

use super::template::fill;
use super::{LAB, new_folder, steps, write};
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
    let language = screen.language.closest(Language::built_in()).unwrap_or_default();
    let folder = new_folder("course", name, arguments.dir.as_deref())?;
    let absolute_folder = std::path::absolute(&folder).map_err(|error| cannot_read(&folder, &error))?;
    // Students' work is stored under the id, so two courses of the same name must not share it.
    let id = format!("{name}-{:06x}", random_seed().0 % ID_SUFFIXES);
    let values = TemplateValues {
        names: &[
            ("@@ID@@", &id),
            ("@@NAME@@: two replicas", "Two replicas"),
            ("@@NAME@@: 레플리카 두 개", "레플리카 두 개"),
            ("@@LAB@@", FIRST_LAB),
            ("@@RELEASE@@", env!("CARGO_PKG_VERSION")),
            ("@@SOURCE@@", SOURCE),
        ],
        languages: &[language],
        schemas: &absolute_folder.join("schemas"),
    };
    let lab_names = [values.names, &[("@@NAME@@", FIRST_LAB)]].concat();
    let course_names = [values.names, &[("@@NAME@@", name.as_str())]].concat();
    let mut files = fill(&COURSE, &folder, &TemplateValues { names: &course_names, ..values });
    let lab = fill(&LAB, &folder.join(FIRST_LAB), &TemplateValues { names: &lab_names, ..values });
    files.extend(lab.into_iter().map(|(name, content)| (Path::new(FIRST_LAB).join(name), content)));
    files.extend(schema::in_subfolder());
    let written = write(&folder, &files)?;
    if screen.json {
        screen.print_json(&CourseJson { course: name, folder: &folder, lab: FIRST_LAB, files: &written });
        return Ok(Exit::Passed);
    }
    print_next_steps(screen, &folder);
    Ok(Exit::Passed)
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
