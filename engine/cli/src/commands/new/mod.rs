//! `labkit new`: creates a working lab or course from a template.

mod copy;
mod course;
mod scenario;
mod template;
mod translation;
mod workshop;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use include_dir::{Dir, include_dir};
use labkit_cluster::programs::TYPES;
use labkit_commands::help::examples;
use labkit_course::load_languages;
use labkit_draft::template::TemplateValues;
use labkit_draft::{is_name, suggested_name};
use labkit_files::Files;
use labkit_local::course_files::{course_above, course_files};
use labkit_local::storage::files::create_files;
use labkit_notation::document::to_flow_yaml;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_read};
use labkit_text::{Language, Text, text};
use serde::Serialize;
use serde_json::json;
use template::fill;

use super::course_file::{Withheld, add_to_course};
use super::draft::{self, DraftArguments};
use super::schema::{nearest, schema};
use crate::arguments::Global;
use crate::demonstration::Stage;

pub use course::course;
pub use translation::translation;

static LAB: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/new-lab");
static PROGRAM_LAB: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/new-program-lab");

#[derive(Debug, Subcommand)]
pub enum NewCommand {
    /// Create a lab: from a lesson in Markdown, a demonstration, a model solution, or an example.
    ///
    /// With --from PAGE.md, --demonstrate or --solution, labkit writes the checks and a page. Otherwise, it creates a small
    /// working lab, in which you can change one thing at a time. Inside a course, the lab is added to course.yaml,
    /// and withheld from students until you release it.
    #[command(after_help = examples(&[
        "labkit new lab services --from notes/services.md",
        "labkit new lab wrong-port --demonstrate",
        "labkit new lab guestbook --solution model/ --instructions assignment.md",
        "labkit new lab rollback --scenario killercoda/rollback",
        "labkit new lab lease-expires --dir labs/session-2",
        "labkit new lab my-controller --program",
        "labkit new lab my-leader --from kill-the-leader",
    ]))]
    Lab(NewLabArguments),
    /// Create a course: from your lessons in Markdown, or with one example lab.
    ///
    /// With --from, labkit tries the commands of each lesson in the simulation, and writes checks for what they change.
    /// Run the same command again after you edit a lesson. Without --from, the course has one working lab, in the language
    /// selected by --lang. Run `labkit lint` to test a course and `labkit book build` to build its book.
    #[command(after_help = examples(&["labkit new course cloud --from ../my-workshop", "labkit new course storage-class --lang ko"]))]
    Course(course::NewCourseArguments),
    /// Create an empty catalogue for translating labkit's messages.
    ///
    /// Writes locales/LANGUAGE.po into the course, in gettext's format. The course then uses its translations in commands,
    /// reports and the book.
    #[command(after_help = examples(&["labkit new translation ja"]))]
    Translation {
        /// The language of the translation, such as ja or pt-BR.
        #[arg(value_name = "LANGUAGE", value_parser = labkit_commands::arguments::language)]
        new_language: Language,
    },
}

#[derive(Debug, Args)]
pub struct NewLabArguments {
    /// Name of the lab. May contain lowercase letters, digits and dashes.
    #[arg(value_name = "NAME")]
    pub new_name: String,
    /// Parent folder for the new lab [default: the current folder].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Create a lab in which students write a controller.
    #[arg(long)]
    pub program: bool,
    /// Import this lesson in Markdown, or copy this lab, which can be built in, in your course, or a folder.
    #[arg(long, value_name = "PAGE.md|LAB", conflicts_with_all = ["program", "cluster"])]
    pub from: Option<String>,
    /// Import this killercoda or Katacoda scenario: the folder with its index.json.
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["program", "from", "demonstrate", "solution", "cluster"])]
    pub scenario: Option<PathBuf>,
    #[command(flatten)]
    pub draft: DraftArguments,
}

/// A lab's place in the course whose folder contains it.
struct PlaceInCourse {
    course_file: PathBuf,
    /// The lab's folder, relative to the course.
    path: PathBuf,
    /// `None` if the lab could not be added to a session.
    session: Option<String>,
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    lab: &'a str,
    folder: &'a Path,
    files: &'a [PathBuf],
    session: Option<&'a str>,
}

/// Begins or continues the demonstration of a lab.
pub fn demonstration(screen: &Screen, arguments: &NewLabArguments) -> Result<Stage, Failure> {
    let name = &arguments.new_name;
    let folder = arguments.dir.as_deref().unwrap_or(Path::new(".")).join(name);
    arguments.draft.require_solution_for_its_options()?;
    if Stage::of_target(name, &folder).is_none() {
        new_folder("lab", name, arguments.dir.as_deref())?;
    }
    Stage::open_or_create(screen, name, &folder, arguments.draft.cluster.clone())
}

/// Creates a lab from a lesson, a scenario, a model solution, another lab or a template.
pub fn lab(screen: &Screen, global: &Global, arguments: &NewLabArguments) -> Outcome {
    let name = &arguments.new_name;
    arguments.draft.require_solution_for_its_options()?;
    if let Some(page) = arguments.from.as_ref().filter(|from| workshop::is_page(from)) {
        return workshop::import_lab(screen, name, arguments.dir.as_deref(), Path::new(page));
    }
    let folder = new_folder("lab", name, arguments.dir.as_deref())?;
    if let Some(scenario) = &arguments.scenario {
        return scenario::import(screen, name, &folder, scenario);
    }
    if let Some(solution) = &arguments.draft.solution {
        return draft::of_solution(screen, name, &folder, solution, &arguments.draft);
    }
    if arguments.draft.cluster.is_some() {
        return Err(Failure::usage(text!("--cluster needs --demonstrate or --solution")));
    }
    let is_exam = arguments.from.as_ref().is_some_and(|original| copy::is_exam(global, original));
    if is_exam {
        copy::refuse_entry_for_practice(&folder, name)?;
    }
    let written = write_lab(global, arguments, &folder)?;
    let withheld = if is_exam { Withheld::AsExam } else { Withheld::UntilReleased };
    let place = add_to_enclosing_course(&folder, withheld)?;
    if screen.json {
        let session = place.as_ref().and_then(|place| place.session.as_deref());
        screen.print_json(&JsonOutput { lab: name, folder: &folder, files: &written, session });
        return Ok(Exit::Passed);
    }
    print_next_steps(screen, &folder, &written);
    screen.print("");
    screen.print_prose(describe_place(place.as_ref(), name, withheld));
    if place.is_some_and(|place| place.session.is_some()) {
        screen.print_prose(withheld.explain());
    }
    if schema("lab", &folder.join("lab.yaml")).is_none() {
        screen.print_prose(text!(
            "Run labkit schema to generate the schemas for autocompletion in your editor."
        ));
    }
    Ok(Exit::Passed)
}

/// Copies another lab or a template into `folder`. Returns the paths of the new files.
fn write_lab(global: &Global, arguments: &NewLabArguments, folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let name = &arguments.new_name;
    let parent = arguments.dir.as_deref().unwrap_or(Path::new("."));
    let parent = std::path::absolute(parent).map_err(|error| cannot_read(parent, &error))?;
    let course = course_above(&parent);
    let values = TemplateValues {
        names: &[("@@NAME@@", name)],
        languages: &languages(course.as_deref()),
        schemas: &nearest(&parent),
    };
    let mut files = match &arguments.from {
        Some(lab) => {
            let inside = course.as_deref().and_then(|course| parent.strip_prefix(course).ok());
            copy::files(global, lab, folder, &inside.unwrap_or(Path::new("")).join(name), values.schemas)?
        }
        None => fill(if arguments.program { &PROGRAM_LAB } else { &LAB }, folder, &values),
    };
    if files.keys().any(|path| path.extension().is_some_and(|ending| ending == "js")) {
        files.entry("labkit.d.ts".into()).or_insert_with(|| TYPES.into());
    }
    write(folder, &files)
}

/// Creates a folder with these files, and returns their paths.
fn write(folder: &Path, files: &Files) -> Result<Vec<PathBuf>, Failure> {
    create_files(folder, files)?;
    Ok(files.keys().map(|name| folder.join(name)).collect())
}

/// Adds a lab to `course.yaml`, if its folder is inside a course.
fn add_to_enclosing_course(folder: &Path, withheld: Withheld) -> Result<Option<PlaceInCourse>, Failure> {
    let lab = folder.canonicalize().map_err(|error| cannot_read(folder, &error))?;
    let Some(course) = course_above(&lab) else { return Ok(None) };
    let Ok(path) = lab.strip_prefix(&course) else { return Ok(None) };
    let course_file = course.join("course.yaml");
    let session = add_to_course(&course_file, path, withheld);
    Ok(Some(PlaceInCourse { course_file, path: path.to_owned(), session }))
}

/// Returns the path of a new folder. Fails if the name is invalid or the folder exists.
fn new_folder(what: &str, name: &str, dir: Option<&Path>) -> Result<PathBuf, Failure> {
    if !is_name(name) {
        let suggested = suggested_name(name, what);
        let message = match what {
            "lab" => text!("`{name}` is not a valid lab name"),
            _ => text!("`{name}` is not a valid course name"),
        };
        let next = text!("use lowercase letters, digits and dashes: labkit new {what} {suggested}");
        return Err(Failure::usage(message).next(next));
    }
    let folder = dir.map_or_else(|| PathBuf::from(name), |dir| dir.join(name));
    if folder.symlink_metadata().is_ok() {
        let shown = folder.display();
        let message = text!("{shown} already exists");
        let next = text!("choose another name, or another folder with --dir");
        return Err(Failure::usage(message).next(next));
    }
    Ok(folder)
}

/// Returns the languages of the course, or the built-in ones if there is no readable course with a page.
fn languages(course: Option<&Path>) -> Vec<Language> {
    match course.map(|folder| load_languages(course_files(Some(folder)).as_ref())) {
        Some(Ok(languages)) if !languages.is_empty() => languages,
        _ => Language::built_in().collect(),
    }
}

fn print_next_steps(screen: &Screen, folder: &Path, written: &[PathBuf]) {
    let shown = folder.display();
    let count = written.len();
    screen.print_prose(text!("Wrote {shown}: a working lab with {count} files."));
    for path in written {
        screen.print(screen.paint(Style::Dim, format!("  {}", path.display())));
    }
    screen.print("");
    let path = shown.to_string();
    let start_command = format!("labkit shell ./{}", path.trim_start_matches("./"));
    steps(
        screen,
        &[
            (format!("labkit lint {shown}"), text!("tests the lab")),
            (start_command, text!("starts it")),
            (format!("labkit run {shown}/ --solution"), text!("grades its solution")),
        ],
    );
}

/// Prints commands with their purpose.
fn steps(screen: &Screen, steps: &[(String, Text)]) {
    for (command, why) in steps {
        screen.print(format!("  {}", screen.paint(Style::Cyan, command)));
        screen.print_indented("      ", why);
    }
}

/// Reports the lab's place in its course, or explains how to add it to one.
fn describe_place(place: Option<&PlaceInCourse>, name: &str, withheld: Withheld) -> Text {
    let entry = |folder: &str| to_flow_yaml(&json!(withheld.entry(folder)));
    let Some(PlaceInCourse { course_file, path, session }) = place else {
        return text!(
            "To make it part of a course, move it there, and add `{entry}` to the `labs:` of a session in course.yaml.",
            entry = entry(name)
        );
    };
    let file = course_file.display();
    let path = path.display();
    match session {
        Some(session) => text!("Added `{path}` to the session `{session}` in {file}."),
        None => text!(
            "{file} was not changed: it is invalid, cannot be written, or already has a lab of this name. If necessary, add `{entry}` to the `labs:` of a session.",
            entry = entry(&path.to_string())
        ),
    }
}
