//! Loads the folder `drills/` of a course.

use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_text::text;

use super::earlier;
use super::reader::{self, FileKind, LoadedFile};
use super::{inline, read_lab, readme, references, renamed_copy};
use crate::drills::{
    APPLICATIONS, Catalogue, Cause, DrillExam, Drills, FOLDER, MAIN, folder_of, is_application_name,
    parse_name, parse_review_name, question_folder,
};
use crate::lab::Lab;
use crate::source::{Files, MemoryFiles, files_below, is_absent, join};

/// Loads a course's drills, if it has any.
pub fn load_drills(files: &dyn Files) -> Result<Option<Drills>, Vec<Diagnostic>> {
    load_drills_with(files, |application| load_catalogue(files, application))
}

/// Finds the applications, loads each of them, and adds the exam.
pub(super) fn load_drills_with(
    files: &dyn Files,
    load: impl Fn(&str) -> Result<Catalogue, Vec<Diagnostic>>,
) -> Result<Option<Drills>, Vec<Diagnostic>> {
    let mut drills = Drills { catalogues: Vec::new(), exam: None };
    let mut problems = Vec::new();
    let mut applications = vec![MAIN.to_owned()];
    for name in files.list(APPLICATIONS) {
        let folder = join(APPLICATIONS, &name);
        if is_application_name(&name) {
            applications.push(name);
        } else if has_causes(files, &folder) {
            let message = text!(
                "the name of an application must consist of lowercase letters, digits and `-`, and must not be `main`"
            );
            problems.push(Diagnostic::of_file(&folder, message));
        }
    }
    for application in applications.iter().filter(|name| has_causes(files, &folder_of(name))) {
        match load(application) {
            Ok(catalogue) => drills.catalogues.push(catalogue),
            Err(catalogue_problems) => problems.extend(catalogue_problems),
        }
    }
    if !problems.is_empty() {
        return Err(problems);
    }
    if drills.catalogues.is_empty() {
        return Ok(None);
    }
    let topics: Vec<&str> = drills.topics().into_iter().collect();
    drills.exam = load_exam(files, &topics)?;
    Ok(Some(drills))
}

/// Loads the lab, the README and the causes of one application.
pub(super) fn load_catalogue(files: &dyn Files, application: &str) -> Result<Catalogue, Vec<Diagnostic>> {
    let folder = folder_of(application);
    let path = join(&folder, "lab.yaml");
    let (loaded, part_problems) = read_lab(files, &folder)?;
    let (lab, mut problems) = with_manifests(files, &folder, &loaded);
    problems.extend(part_problems);
    // Each drill replaces the name of the lab, so it need not be that of the folder.
    problems.extend(references::check_lab(&loaded, &lab, &loaded.typed.metadata.name));
    if loaded.typed.tasks.len() > 1 {
        let message = text!("the lab of the drills must have one task");
        problems.push(Diagnostic::of_file(&path, message));
    }
    let (readme, readme_problems) = readme::load(files, &folder, &loaded.typed);
    problems.extend(readme_problems);
    let mut causes = BTreeMap::new();
    for (name, file) in cause_files(files, &folder) {
        match load_cause(files, &folder, &file, &loaded.typed) {
            Ok(cause) => {
                causes.insert(name, cause);
            }
            Err(cause_problems) => problems.extend(cause_problems),
        }
    }
    let application = application.to_owned();
    let title = loaded.typed.title;
    if problems.is_empty() {
        Ok(Catalogue { application, title, lab, readme: readme.pages, causes })
    } else {
        Err(problems)
    }
}

/// Loads `drills/exam.yaml`, if it exists. `topics` are those that the causes have.
fn load_exam(files: &dyn Files, topics: &[&str]) -> Result<Option<DrillExam>, Vec<Diagnostic>> {
    let path = join(FOLDER, "exam.yaml");
    if is_absent(files, &path) {
        return Ok(None);
    }
    let loaded: LoadedFile<DrillExam> = reader::read(files, &path, FileKind::DrillExam, &BTreeMap::new())?;
    let known = topics.join(", ");
    let mut problems = Vec::new();
    for (index, domain) in loaded.typed.domains.iter().enumerate() {
        let at = |field: &str, message| {
            loaded.document.problem(&format!("/domains/{index}{field}"), Part::Value, message)
        };
        if domain.topics.is_empty() && domain.questions.is_empty() {
            problems.push(at("", text!("a domain needs `topics` or `questions`")));
        }
        for folder in domain.questions.iter().map(|name| question_folder(name)) {
            if is_absent(files, &join(&folder, "lab.yaml")) {
                problems.push(at("/questions", text!("there is no lab in {folder}")));
            }
        }
        for topic in domain.topics.iter().filter(|topic| !topics.contains(&topic.as_str())) {
            let problem = at("/topics", text!("no drill has the topic {topic}"));
            problems.push(problem.with_help(text!("choose one of: {known}")));
        }
    }
    if problems.is_empty() { Ok(Some(loaded.typed)) } else { Err(problems) }
}

/// Returns the files of a lab such as `drill-42`, unless the course has a folder of that name, or no such drills.
pub fn drill_files(files: &dyn Files, folder: &str) -> Result<Option<MemoryFiles>, Vec<Diagnostic>> {
    let Some((application, number)) = parse_name(folder) else { return Ok(None) };
    if !is_drill(files, folder) {
        return Ok(None);
    }
    Ok(Some(load_catalogue(files, application)?.draw(number).files()))
}

/// Returns the files of a lab such as `review-2-q-new-user`: those of the question, under this name.
pub(super) fn review_files(files: &dyn Files, name: &str) -> Option<MemoryFiles> {
    let source = reviewed_folder(files, name)?;
    let MemoryFiles(copy) = renamed_copy(files_below(files, &source), &source, name, None);
    Some(MemoryFiles(copy.into_iter().map(|(path, bytes)| (join(name, &path), bytes)).collect()))
}

/// Returns the folder of the question that a review's lab is a copy of, unless the course has a lab of that name.
pub(super) fn reviewed_folder(files: &dyn Files, name: &str) -> Option<String> {
    let (_, question) = parse_review_name(name)?;
    let folder = question_folder(question);
    let has_lab = |folder: &str| !is_absent(files, &join(folder, "lab.yaml"));
    (has_lab(&folder) && !has_lab(name)).then_some(folder)
}

/// Whether a name such as `drill-42` is that of a drill, and not of a lab's folder.
pub(super) fn is_drill(files: &dyn Files, folder: &str) -> bool {
    parse_name(folder).is_some_and(|(application, _)| has_causes(files, &folder_of(application)))
        && is_absent(files, &join(folder, "lab.yaml"))
}

fn has_causes(files: &dyn Files, folder: &str) -> bool {
    !cause_files(files, folder).is_empty()
}

/// The name and the path of each cause.
pub(super) fn cause_files(files: &dyn Files, folder: &str) -> Vec<(String, String)> {
    let folder = join(folder, "causes");
    let named = |file: String| {
        let name = file.strip_suffix(".yaml").or(file.strip_suffix(".yml"))?;
        (!name.starts_with('.')).then(|| (name.to_owned(), join(&folder, &file)))
    };
    files.list(&folder).into_iter().filter_map(named).collect()
}

fn load_cause(files: &dyn Files, folder: &str, path: &str, lab: &Lab) -> Result<Cause, Vec<Diagnostic>> {
    let loaded: LoadedFile<Cause> = reader::read(files, path, FileKind::Cause, &BTreeMap::new())?;
    let (cause, mut problems) = with_manifests(files, folder, &loaded);
    problems.extend(references::check_cause(&loaded, &cause, lab));
    if !problems.is_empty() {
        return Err(problems);
    }
    Ok(earlier::deserialize(cause).expect("the cause was valid before its files were embedded"))
}

/// Replaces the file names in steps by manifests, because the folder of a drill has no other files.
fn with_manifests<T>(
    files: &dyn Files,
    folder: &str,
    loaded: &LoadedFile<T>,
) -> (serde_json::Value, Vec<Diagnostic>) {
    let (mut value, problems) = inline::embed_files(files, folder, None, loaded);
    inline::remove_from_embedded(&mut value, "file");
    (value, problems)
}
