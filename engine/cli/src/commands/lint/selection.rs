//! Loads the labs and the drills that `labkit lint` tests.

use std::path::{Path, PathBuf};

use labkit_course::drills::{self, Catalogue};
use labkit_course::{Examples, LabFolder, load_pages};
use labkit_lint::{DrillSelection, lint_languages, lint_numbers, misnamed_pages, unused_files};
use labkit_local::course_files::{CourseSource, SelectedLab, as_path, course_files, open_course};
use labkit_screen::{Failure, Screen};

use super::LintArguments;
use crate::arguments::Global;
use crate::{course, real_cluster};

/// Loads the named labs, or the whole course. Reports the problems of all files together.
pub fn labs(
    screen: &Screen,
    global: &Global,
    arguments: &LintArguments,
) -> Result<Vec<SelectedLab>, Failure> {
    if arguments.labs.is_empty() {
        return of_course(screen, global);
    }
    let mut labs = Vec::new();
    let mut problems = Vec::new();
    for path in arguments.labs.iter().filter(|path| in_catalogue(path).is_none()) {
        let read = if is_course(path) {
            of_course(screen, &Global { course: Some(path.clone()), ..global.clone() })
        } else {
            one_lab(screen, global, &path.to_string_lossy()).map(|lab| vec![lab])
        };
        match read {
            Ok(read) => labs.extend(read),
            Err(failure) if failure.diagnostics.is_empty() => return Err(failure),
            Err(failure) => problems.extend(failure.diagnostics),
        }
    }
    if problems.is_empty() { Ok(labs) } else { Err(Failure::diagnostics(problems)) }
}

/// Returns the options that select each course which is tested as a whole.
pub fn courses(global: &Global, arguments: &LintArguments) -> Vec<Global> {
    if arguments.labs.is_empty() {
        return vec![global.clone()];
    }
    let folders = arguments.labs.iter().filter(|path| is_course(path));
    folders.map(|path| Global { course: Some(path.clone()), ..global.clone() }).collect()
}

/// Loads a lab by its name, number or path, and warns about translations that are not read.
fn one_lab(screen: &Screen, global: &Global, word: &str) -> Result<SelectedLab, Failure> {
    let warn = |root: Option<&Path>, folder: &str| {
        for warning in misnamed_pages(course_files(root).as_ref(), folder) {
            screen.warn(warning);
        }
    };
    if let Some(path) = as_path(word) {
        // The warning may explain why the lab does not load.
        warn(Some(path.as_path()), "");
        return course::find(global, word);
    }
    let lab = course::find(global, word)?;
    warn(course::folder(global)?.as_deref(), &lab.folder.dir.to_string_lossy());
    Ok(lab)
}

/// The drills of one application.
pub struct SelectedDrills {
    pub catalogue: Catalogue,
    /// The only cause to test, if the arguments name one.
    pub cause: Option<String>,
}

/// The labs that can be compared with a real cluster.
pub struct PortableLabs {
    pub labs: Vec<SelectedLab>,
    /// The number of labs in the selected courses that need the simulation.
    pub skipped: usize,
}

/// Loads the drills that the arguments name.
pub fn catalogues(global: &Global, arguments: &LintArguments) -> Result<Vec<SelectedDrills>, Failure> {
    let mut selections = Vec::new();
    if arguments.labs.is_empty() {
        selections.push((global.course.clone(), DrillSelection::default()));
    }
    for path in &arguments.labs {
        if is_course(path) {
            selections.push((Some(path.clone()), DrillSelection::default()));
        } else if let Some((course, part)) = in_catalogue(path) {
            selections.push((Some(course), part));
        }
    }
    let mut catalogues = Vec::new();
    for (course, part) in selections {
        let global = Global { course, ..global.clone() };
        // labkit's own tests cover the drills that a course refers to.
        if course_files(course::folder(&global)?.as_deref()).is_built_in(drills::FOLDER) {
            continue;
        }
        let Some(drills) = course::drills(&global)? else { continue };
        let selected = match &part.application {
            Some(name) => vec![labkit_practice::find_application(&drills, name)?.clone()],
            None => drills.catalogues,
        };
        catalogues.extend(
            selected.into_iter().map(|catalogue| SelectedDrills { catalogue, cause: part.cause.clone() }),
        );
    }
    Ok(catalogues)
}

/// If a path is inside a course's drills, returns the course's folder and the drills that the path selects.
fn in_catalogue(path: &Path) -> Option<(PathBuf, DrillSelection)> {
    let path = path.canonicalize().ok()?;
    DrillSelection::of_path(&path, Path::is_dir).map(|(course, part)| (course.to_owned(), part))
}

/// Loads all labs of a course, and checks the pages beside them.
fn of_course(screen: &Screen, global: &Global) -> Result<Vec<SelectedLab>, Failure> {
    let source = CourseSource::find(global.course.as_deref())?;
    let course = open_course(&source, Examples::Load)?;
    if source.folder.is_some() {
        let pages = source.load(load_pages)?;
        let files = source.files.as_ref();
        for warning in
            [lint_languages(files, &course.loaded), unused_files(files, &course.loaded, &pages)].concat()
        {
            screen.warn(warning);
        }
    }
    for warning in lint_numbers(&course.loaded) {
        screen.warn(warning);
    }
    let key = course::key_of(global)?;
    let folders = course.labs().map(|(_, lab)| lab.clone()).chain(questions(global)?);
    Ok(folders.map(|folder| SelectedLab { folder, course: key.clone(), path: None }).collect())
}

/// Loads the questions of a course's own practice exam.
fn questions(global: &Global) -> Result<Vec<LabFolder>, Failure> {
    if course_files(course::folder(global)?.as_deref()).is_built_in(drills::FOLDER) {
        return Ok(Vec::new());
    }
    let exam = course::drills(global)?.and_then(|drills| drills.exam);
    let names: Vec<_> = exam.iter().flat_map(|exam| exam.questions()).cloned().collect();
    Ok(course::find_all(global, &names)?.into_iter().map(|found| found.folder).collect())
}

pub fn is_course(path: &Path) -> bool {
    path.join("course.yaml").is_file() || path.join("labs/course.yaml").is_file()
}

/// Returns the named labs, which must be portable, and the portable labs of the named courses.
pub fn portable_labs(global: &Global, arguments: &LintArguments) -> Result<PortableLabs, Failure> {
    let (courses, named): (Vec<&PathBuf>, Vec<&PathBuf>) =
        arguments.labs.iter().partition(|path| is_course(path));
    let named: Vec<_> = named.iter().map(|path| path.to_string_lossy().into_owned()).collect();
    let mut labs = course::find_all(global, &named)?;
    labs.iter().try_for_each(real_cluster::require_portable)?;
    let default_course = arguments.labs.is_empty().then(|| global.course.clone());
    let mut skipped = 0;
    for course in courses.into_iter().cloned().map(Some).chain(default_course) {
        let global = Global { course, ..global.clone() };
        let open = course::open(&global, Examples::Load)?;
        for folder in open.labs().map(|(_, lab)| lab.clone()).chain(questions(&global)?) {
            if labkit_real_cluster::obstacles_to_grading(&folder).is_empty() {
                labs.push(SelectedLab { folder, course: course::key_of(&global)?, path: None });
            } else {
                skipped += 1;
            }
        }
    }
    Ok(PortableLabs { labs, skipped })
}
