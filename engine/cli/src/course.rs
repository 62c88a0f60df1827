//! Finds the course and the lab that a command is for.

use std::path::{Path, PathBuf};

use labkit_course::drills::{self, Drills};
use labkit_course::translations::install_catalogues;
use labkit_course::{
    BUILT_IN_PREFIX, BuiltInCourse, Course, CourseSession, Files, LabEntry, LabFolder, LabOutline,
    LoadedCourse, Submission, load_course, load_course_file, load_drills, load_lab, load_lab_by_name,
    load_lab_names, load_outline, with_built_in,
};
use labkit_grader::{FoundHomework, SubmissionFiles, find_command, find_sources};
use labkit_live::session::{load_submission, load_submission_in_lab};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::did_you_mean;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};

use crate::arguments::Global;
use crate::course_key::CourseKey;
use crate::files::{EmbeddedFiles, FolderFiles, cannot_read};
use crate::saved::owner::Owner;

/// Maximum number of labs that are suggested for an unknown name.
const SUGGESTIONS_MAX: usize = 4;

/// A loaded course with its numbered labs.
#[derive(Debug)]
pub struct OpenCourse {
    pub loaded: LoadedCourse,
    outline: Outline,
}

/// The sessions and the numbered labs of a course, for lists.
#[derive(Debug)]
pub struct Outline {
    pub course: Course,
    sessions: Vec<Session>,
    /// The folder of course.yaml. `None` for the built-in course.
    folder: Option<PathBuf>,
}

/// A session of the course. Each lab has a number such as `2.4`.
#[derive(Debug)]
pub struct Session {
    pub title: Text,
    pub labs: Vec<(String, LabOutline)>,
}

/// A lab that was selected on the command line.
#[derive(Debug)]
pub struct SelectedLab {
    pub folder: LabFolder,
    /// Identifies the lab's course in the record of best scores.
    pub course: CourseKey,
    /// The lab's folder, if it was selected by its path.
    pub path: Option<PathBuf>,
}

impl SelectedLab {
    /// The lab's folder, unless it is a built-in lab, a drill or an exam.
    pub fn authors_folder(&self) -> Option<PathBuf> {
        let in_course = || Some(self.course.folder.as_ref()?.join(&self.folder.dir));
        let is_own = self.folder.lab.mode().shows_results() && !self.folder.is_referred();
        self.path.clone().or_else(in_course).filter(|folder| is_own && folder.join("lab.yaml").is_file())
    }

    /// Identifies the lab's saved work. A lab that was selected by its path belongs to the course that lists it.
    /// Without one, it is a course of its own.
    pub fn owner(&self) -> Owner {
        let listed = |path: &Path| {
            let folder = course_above(path)?.canonicalize().ok()?;
            let (course, lab) = load_lab_by_name(&FolderFiles::new(&folder), self.folder.name()).ok()??;
            (folder.join(lab.dir).canonicalize().ok()? == path).then(|| key(&course, Some(folder)))
        };
        let alone = || CourseKey::new(None, format!("(lab) {}", self.folder.lab.title.en), self.path.clone());
        let course = self
            .path
            .as_deref()
            .map_or_else(|| self.course.clone(), |path| listed(path).unwrap_or_else(alone));
        Owner { course, mode: self.folder.lab.mode() }
    }
}

impl OpenCourse {
    fn new(loaded: LoadedCourse, folder: Option<PathBuf>) -> OpenCourse {
        let outline =
            |(path, lab): (&String, &LabFolder)| LabOutline { path: path.clone(), lab: lab.lab.clone() };
        let labs: Vec<_> = loaded.labs.iter().map(outline).collect();
        OpenCourse { outline: Outline::new(loaded.course.clone(), &labs, folder), loaded }
    }

    /// Returns every lab with its number, in the course's order.
    pub fn labs(&self) -> impl Iterator<Item = (&str, &LabFolder)> {
        self.outline.labs().map(|(number, lab)| (number, &self.loaded.labs[&lab.path]))
    }

    /// Finds a lab by its name or number.
    pub fn lab(&self, wanted: &str) -> Result<&LabFolder, Failure> {
        Ok(&self.loaded.labs[&self.outline.lab(wanted)?.path])
    }

    /// Adds the drills among these names, as a further session.
    pub fn with_drills(mut self, names: &[String]) -> Result<OpenCourse, Failure> {
        let mut labs = Vec::new();
        for name in names.iter().filter(|name| drills::number_of(name).is_some()) {
            if self.lab(name).is_err() && !labs.contains(&LabEntry::new(name)) {
                let lab = load_lab(files(self.outline.folder.as_deref()).as_ref(), name)
                    .map_err(Failure::diagnostics)?;
                self.loaded.labs.insert(name.clone(), lab);
                labs.push(LabEntry::new(name));
            }
        }
        let session = CourseSession { id: "drawn".to_owned(), title: text!("Drills"), chapter: None, labs };
        self.loaded.course.sessions.push(session);
        Ok(OpenCourse::new(self.loaded, self.outline.folder))
    }

    /// Takes out the exams and the labs that are not released yet, and returns their entries.
    pub fn for_students(mut self) -> Result<(OpenCourse, Vec<LabEntry>), Failure> {
        let now = crate::real_time::date();
        let withheld = self.loaded.course.entries().filter(|entry| entry.is_withheld(now)).cloned().collect();
        self.loaded.withhold(now);
        if self.loaded.labs.is_empty() {
            return Err(
                Failure::usage(text!("every lab is an exam or is not released yet")).next(how_to_include())
            );
        }
        Ok((OpenCourse::new(self.loaded, self.outline.folder), withheld))
    }
}

impl Outline {
    fn new(course: Course, labs: &[LabOutline], folder: Option<PathBuf>) -> Outline {
        let find = |path: &str| labs.iter().find(|lab| lab.path == path);
        let numbers = course.numbers(|path| find(path)?.lab.metadata.number.clone());
        let numbered = |entry: &LabEntry| Some((numbers[&entry.lab].clone(), find(&entry.lab)?.clone()));
        let sessions = course.sessions.iter().map(|session| Session {
            title: session.title.clone(),
            labs: session.labs.iter().filter_map(numbered).collect(),
        });
        let sessions = sessions.collect();
        Outline { course, sessions, folder }
    }

    /// Identifies the course in the record of best scores.
    pub fn key(&self) -> CourseKey {
        key(&self.course, self.folder.clone())
    }

    pub fn sessions(&self) -> &[Session] {
        &self.sessions
    }

    /// Returns every lab with its number, in the course's order.
    pub fn labs(&self) -> impl Iterator<Item = (&str, &LabOutline)> {
        self.sessions.iter().flat_map(|session| &session.labs).map(|(number, lab)| (number.as_str(), lab))
    }

    /// Finds a lab by its name or number.
    pub fn lab(&self, wanted: &str) -> Result<&LabOutline, Failure> {
        let found = self.labs().find(|(number, lab)| *number == wanted || lab.name() == wanted);
        found.map(|(_, lab)| lab).ok_or_else(|| {
            let message = text!("there is no lab {wanted} in this course");
            let update = text!("if your instructor has just released it, run labkit join --update");
            let is_of_class = self
                .folder
                .as_deref()
                .and_then(Path::parent)
                .is_some_and(crate::joined::handout::is_unpacked);
            let advice = [self.suggestion(wanted)].into_iter().chain(is_of_class.then_some(update));
            Failure::usage(message).next(Text::joined(&Vec::from_iter(advice), "; "))
        })
    }

    /// Suggests the labs of the session with this number, else those whose name contains the word, else the most
    /// similar name.
    fn suggestion(&self, wanted: &str) -> Text {
        let session = format!("{}.", wanted.split('.').next().unwrap_or(wanted));
        let of_session = self.labs().filter(|(number, _)| number.starts_with(&session));
        let lines: Vec<String> =
            of_session.map(|(number, lab)| format!("  {number:<4} {}", lab.name())).collect();
        if !lines.is_empty() {
            return text!("choose a lab of that session:\n{labs}", labs = lines.join("\n"));
        }
        let list = |is_listed: &dyn Fn(&str) -> bool| {
            let labs = self.labs().filter(|(_, lab)| is_listed(lab.name()));
            labs.map(|(number, lab)| format!("{} ({number})", lab.name())).collect::<Vec<_>>()
        };
        let part = wanted.trim_start_matches(BUILT_IN_PREFIX).to_lowercase().replace([' ', '_'], "-");
        let mut similar = list(&|name| name.contains(&part));
        if similar.is_empty() {
            let nearest = did_you_mean(&part, self.labs().map(|(_, lab)| lab.name()));
            similar = list(&|name| Some(name) == nearest);
        }
        if (1..=SUGGESTIONS_MAX).contains(&similar.len()) {
            let similar = labkit_screen::layout::alternatives(&similar);
            return text!("did you mean {similar}?");
        }
        text!("run labkit to list the labs, or pass the path to a lab folder")
    }
}

/// Says which labs [`OpenCourse::for_students`] has left out.
pub fn report_withheld(screen: &Screen, withheld: &[LabEntry]) {
    for entry in withheld {
        let name = entry.name();
        screen.print_prose(match entry.released.as_ref().and_then(|released| released.as_str()) {
            _ if entry.exam => text!("Left out {name}, which is an exam."),
            Some(time) => text!("Left out {name}, which is not released until {time}."),
            None => text!("Left out {name}, which is not released yet."),
        });
    }
    if !withheld.is_empty() {
        screen.print_prose(how_to_include());
    }
}

fn how_to_include() -> Text {
    text!(
        "To include a lab, remove `exam` or `released` from its entry in course.yaml. For a handout of that lab alone, pass its name to labkit pack."
    )
}

fn key(course: &Course, folder: Option<PathBuf>) -> CourseKey {
    CourseKey::new(course.id.clone(), course.title.en.clone(), folder)
}

/// Loads the course of `--course`, else the one in the nearest parent folder, else the built-in one.
pub fn open(global: &Global) -> Result<OpenCourse, Failure> {
    let (mut loaded, place) = load(global, load_course)?;
    for lab in loaded.labs.values_mut() {
        locate_problems(global, lab)?;
    }
    Ok(OpenCourse::new(loaded, place))
}

/// Like [`open`], but faster. The labs can only be listed.
pub fn outline(global: &Global) -> Result<Outline, Failure> {
    load(global, load_outline).map(|((course, labs), place)| Outline::new(course, &labs, place))
}

/// Returns the names of the labs in the course that [`open`] would load.
pub fn lab_names(global: &Global) -> Result<Vec<String>, Failure> {
    load(global, load_lab_names).map(|(names, _)| names)
}

/// Loads the drills of the course that [`open`] would load, if it has any.
pub fn drills(global: &Global) -> Result<Option<Drills>, Failure> {
    load(global, load_drills).map(|(drills, _)| drills)
}

/// Returns the key of the course that [`open`] would load.
pub fn key_of(global: &Global) -> Result<CourseKey, Failure> {
    load(global, load_course_file).map(|(course, place)| key(&course, place))
}

/// Installs the catalogues of the course that is named, else of the one around the working folder. Their problems are
/// left to the commands that load the course.
pub fn use_catalogues(named: Option<&Path>) {
    if let Some(folder) =
        named.map_or_else(std::env::current_dir, Path::canonicalize).ok().and_then(|here| course_above(&here))
    {
        let _ = install_catalogues(&FolderFiles::new(&folder));
    }
}

/// Loads something from the course's files. Returns it with the course's folder, if the course is not the built-in one.
fn load<T>(
    global: &Global,
    read: impl FnOnce(&dyn Files) -> Result<T, Vec<Diagnostic>>,
) -> Result<(T, Option<PathBuf>), Failure> {
    let folder = folder(global)?;
    let shown = folder.as_deref().unwrap_or(Path::new("(built-in course)"));
    let loaded = resolved_files(folder.as_deref())
        .and_then(|files| install_catalogues(files.as_ref()).and_then(|()| read(files.as_ref())));
    let loaded = loaded.map_err(|problems| with_folder(shown, problems));
    let place = folder.and_then(|folder| folder.canonicalize().ok());
    loaded.map(|loaded| (loaded, place)).map_err(Failure::diagnostics)
}

/// Returns the files of the course in a folder, with the built-in labs that it refers to, or those of the built-in
/// course. Problems are left to [`open`] and the other functions that load the course.
pub fn files(folder: Option<&Path>) -> Box<dyn Files> {
    resolved_files(folder).unwrap_or_else(|_| Box::new(FolderFiles::new(folder.unwrap_or(Path::new(".")))))
}

fn resolved_files(folder: Option<&Path>) -> Result<Box<dyn Files>, Vec<Diagnostic>> {
    match folder {
        Some(folder) => with_built_in(Box::new(FolderFiles::new(folder)), built_in()),
        None => Ok(Box::new(EmbeddedFiles::course())),
    }
}

pub fn built_in() -> BuiltInCourse {
    BuiltInCourse::new(Box::new(EmbeddedFiles::course()))
}

/// Returns the folder of course.yaml, or `None` for the built-in course.
pub fn folder(global: &Global) -> Result<Option<PathBuf>, Failure> {
    if let Some(named) = &global.course {
        let candidates = [named.clone(), named.join("labs")];
        let found = candidates.into_iter().find(|folder| folder.join("course.yaml").is_file());
        return found.map(Some).ok_or_else(|| {
            let shown = named.display();
            let message = text!("there is no course.yaml in {shown} or in its labs/");
            Failure::usage(message).next(text!("pass the folder that contains course.yaml, or omit --course"))
        });
    }
    let Ok(here) = std::env::current_dir() else { return Ok(None) };
    Ok(course_above(&here).map(|folder| relative(&here, folder)))
}

/// Returns the nearest folder at or above `folder` that has a course.yaml, itself or in its `labs/`.
pub fn course_above(folder: &Path) -> Option<PathBuf> {
    let upwards = folder.ancestors().flat_map(|folder| [folder.join("labs"), folder.to_owned()]);
    upwards.into_iter().find(|folder| folder.join("course.yaml").is_file())
}

/// Returns the folder relative to `here` if it lies below it.
fn relative(here: &Path, folder: PathBuf) -> PathBuf {
    match folder.strip_prefix(here) {
        Ok(rest) if rest.as_os_str().is_empty() => PathBuf::from("."),
        Ok(rest) => rest.to_owned(),
        Err(_) => folder,
    }
}

/// Loads a lab by its name, its number in the course, or its path.
pub fn find(global: &Global, lab: &str) -> Result<SelectedLab, Failure> {
    find_all(global, std::slice::from_ref(&lab.to_owned())).map(|mut found| found.remove(0))
}

/// Loads several labs. The outline of the course is loaded only if an argument is neither a path nor a name.
pub fn find_all(global: &Global, labs: &[String]) -> Result<Vec<SelectedLab>, Failure> {
    let mut course = None;
    let mut found = Vec::new();
    for lab in labs {
        if let Some(path) = as_path(lab) {
            let (folder, path) = (read_lab(&path)?, path.canonicalize().ok());
            found.push(SelectedLab { folder, course: CourseKey::of_labs_by_path(), path });
            continue;
        }
        let by_name = |files: &dyn Files| load_lab_by_name(files, lab);
        if course.is_none()
            && let (Some((own, mut folder)), place) = load(global, by_name)?
        {
            locate_problems(global, &mut folder)?;
            found.push(SelectedLab { folder, course: key(&own, place), path: None });
            continue;
        }
        let course: &Outline = match &course {
            Some(course) => course,
            None => course.insert(outline(global)?),
        };
        let path = &course.lab(lab)?.path;
        let (mut folder, _) = load(global, |files| load_lab(files, path))?;
        locate_problems(global, &mut folder)?;
        found.push(SelectedLab { folder, course: course.key(), path: None });
    }
    Ok(found)
}

/// An argument is a path if it contains a slash, names a folder with a lab.yaml, or is the path of a lab.yaml.
pub fn as_path(word: &str) -> Option<PathBuf> {
    let path = Path::new(word);
    let is_lab_file = path.file_name().is_some_and(|name| name == "lab.yaml");
    if is_lab_file {
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
        return Some(folder.unwrap_or(Path::new(".")).to_owned());
    }
    (word.contains('/') || word == "." || path.join("lab.yaml").is_file()).then(|| path.to_owned())
}

/// Loads a lab from its folder.
pub fn read_lab(path: &Path) -> Result<LabFolder, Failure> {
    let whole = path.canonicalize().map_err(|error| {
        cannot_read(path, &error).next(text!(
            "LAB is a name or number that identifies a lab in the course, or the path to a lab folder"
        ))
    })?;
    let shown = path.display();
    let (Some(root), Some(name)) = (whole.parent(), whole.file_name()) else {
        let message = text!("{shown} is not a lab folder");
        return Err(Failure::usage(message));
    };
    if !whole.join("lab.yaml").exists() {
        let message = text!("there is no lab.yaml in {shown}");
        return Err(Failure::usage(message).next(text!("a lab is a folder that contains lab.yaml")));
    }
    use_catalogues(Some(root));
    let name = name.to_string_lossy();
    let locate = |problem: &mut Diagnostic| {
        let inside = problem.file.strip_prefix(&format!("{name}/")).unwrap_or(&problem.file);
        problem.file = path.join(inside).display().to_string();
    };
    match load_lab(&FolderFiles::new(root), &name) {
        Ok(mut lab) => {
            lab.invalid.values_mut().flatten().for_each(locate);
            Ok(lab)
        }
        Err(mut problems) => {
            problems.iter_mut().for_each(locate);
            Err(Failure::diagnostics(problems))
        }
    }
}

/// Prefixes the files of a lab's invalid submissions with the folder of the course.
fn locate_problems(global: &Global, lab: &mut LabFolder) -> Result<(), Failure> {
    for problems in lab.invalid.values_mut() {
        *problems = with_folder(&folder(global)?.unwrap_or_default(), std::mem::take(problems));
    }
    Ok(())
}

/// Fails if one of the labs' own submissions is invalid and needed. Their names are `start`, `solution`, `right/NAME`
/// and `wrong/NAME`.
pub fn require_submissions<'a>(
    labs: impl IntoIterator<Item = &'a LabFolder>,
    is_needed: impl Fn(&str) -> bool,
) -> Result<(), Failure> {
    let invalid = labs.into_iter().flat_map(|lab| &lab.invalid).filter(|(name, _)| is_needed(name.as_str()));
    let problems: Vec<Diagnostic> = invalid.flat_map(|(_, problems)| problems.clone()).collect();
    if problems.is_empty() {
        return Ok(());
    }
    Err(Failure::diagnostics(problems).next(text!(
        "correct or delete these submissions; to replace a solution, work through the lab and run labkit record --force"
    )))
}

/// Fails for an exam handout, in which every submission would earn 0 points.
pub fn require_checks(lab: &LabFolder) -> Result<(), Failure> {
    if lab.lab.mode().shows_results() {
        return Ok(());
    }
    let name = lab.name();
    let message = text!("this copy of {name} is an exam handout, which has no checks");
    Err(Failure::usage(message).next(text!(
        "to take the exam, run labkit shell {name}; to grade it, pass the original course with --course"
    )))
}

/// Loads a student's submission from a folder, a ZIP file or a single file.
pub fn submission(screen: &Screen, path: &Path, found: &SelectedLab) -> Result<Submission, Failure> {
    let shown = path.display();
    let Ok(whole) = path.canonicalize() else {
        let message = text!("there is no folder {shown}");
        return Err(Failure::usage(message).next(submission_help()));
    };
    if let Some(Ok(controller)) = find_command(&whole, &[], &found.folder) {
        let (file, command) = (controller.command.file, controller.command.run.join(" "));
        let failure = Failure::usage(text!("{file} runs in real time, so it is not replayed"));
        return Err(failure.next(format!("labkit trial --lab {} -- {command}", found.folder.name())));
    }
    if let Some(sources) = find_sources(&whole, &[], &found.folder) {
        let (submission, notes) = sources.map_err(|problem| Failure::usage(text!("{shown}: {problem}")))?;
        notes.iter().for_each(|note| screen.print_error(note));
        return Ok(submission);
    }
    if let Some(found) = FoundHomework::find(&whole, &[], &found.folder) {
        found.notes().into_iter().for_each(|note| screen.warn(note));
        if found.homework.submission.steps.is_empty() {
            return Err(Failure::usage(text!("{shown} has no manifest that can be applied")));
        }
        return Ok(found.homework.submission);
    }
    let is_archive = whole.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"));
    let files = if whole.is_dir() || is_archive {
        SubmissionFiles::find(&whole, found.folder.name())
    } else {
        SubmissionFiles::file(&whole)
    };
    let files =
        files.map_err(|problem| Failure::usage(text!("{shown}: {problem}")).next(submission_help()))?;
    for note in &files.notes {
        screen.print_error(note);
    }
    let folder = if whole.is_dir() || is_archive { path } else { path.parent().unwrap_or(Path::new("")) };
    let read = match lab_around(&whole) {
        Some(lab_folder) => load_submission_in_lab(&files, &FolderFiles::new(lab_folder), &found.folder.lab),
        None => labkit_grader::counted_submission(&files, &found.folder)
            .unwrap_or_else(|| load_submission(&files, "", &found.folder.lab)),
    };
    read.map_err(|problems| Failure::diagnostics(with_folder(folder, files.with_found_paths(problems))))
}

/// Whether the submission at `path` is one of the lab's own, whose templates are filled in.
pub fn is_authors(path: &Path, submission: &Submission, lab: &LabFolder) -> bool {
    let is_in_a_lab = path.canonicalize().is_ok_and(|whole| lab_around(&whole).is_some());
    is_in_a_lab && lab.right.values().chain(lab.wrong.values()).any(|known| known == submission)
}

/// Returns `LAB` for the canonical path of `LAB/right/NAME`, `LAB/wrong/NAME` or a file in them. A student who imitates
/// this layout can refer only to their own files.
fn lab_around(submission: &Path) -> Option<&Path> {
    let folder = if submission.is_dir() { submission } else { submission.parent()? };
    let group = folder.parent().filter(|group| group.ends_with("right") || group.ends_with("wrong"))?;
    group.parent().filter(|lab| lab.join("lab.yaml").is_file())
}

fn submission_help() -> Text {
    text!(
        "a submission is a folder with manifests or with a submission.yaml, which labkit submit --out DIR writes"
    )
}

/// Prefixes the files of the problems with their folder.
pub fn with_folder(folder: &Path, mut problems: Vec<Diagnostic>) -> Vec<Diagnostic> {
    for problem in &mut problems {
        problem.file = folder.join(&problem.file).display().to_string();
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_with_a_slash_are_paths() {
        assert_eq!(as_path("kill-the-leader"), None);
        assert_eq!(as_path("2.4"), None);
        assert_eq!(as_path("./mine"), Some(PathBuf::from("./mine")));
        assert_eq!(as_path("labs/mine/lab.yaml"), Some(PathBuf::from("labs/mine")));
        assert_eq!(as_path("lab.yaml"), Some(PathBuf::from(".")));
    }
}
