//! Loads a course and its labs. The problems of all files are reported together.

mod aliases;
mod built_in;
mod course_file;
mod defaults;
mod drills;
mod handout;
mod images;
mod inline;
mod inputs;
mod instructions;
mod manifests;
mod names;
mod pages;
mod parts;
mod policy;
mod program_edits;
mod programs;
mod reader;
mod readme;
mod references;
mod scalars;
mod scripts;
mod submissions;
mod task_references;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use labkit_api::json::list;
use labkit_cluster::ClusterSpec;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_notation::template::{self, Pass};
use labkit_sim::Seed;
use labkit_text::{Language, Text, text};
use serde_json::Value;

use crate::course::{BUILT_IN_FOLDER, Course, LabEntry};
use crate::lab::{Lab, Metadata};
use crate::source::{Files, join};
use crate::submission::Submission;
use crate::translations::choose;
use crate::variants;
use handout::{items, remove};
use reader::{FileKind, LoadedFile};
use submissions::CourseSubmissions;

pub use built_in::{BuiltInCourse, Lock, renamed_copy, with_built_in};
pub use course_file::add_lab_to_course;
pub use drills::{drill_files, load_drills};
pub use images::load_images;
pub use manifests::{Homework, manifest_files};
pub use pages::{CHAPTERS, Page, load_pages};
pub use parts::{LabLock, MergedDefinition, merged_definition};
pub use policy::PolicyFile;
pub use programs::decode_source;
pub use scalars::{parse_answer, parse_lab};
pub use submissions::{is_of_solutions, load_student_submission};

/// A lab with its README files and submissions.
#[derive(Debug, Clone)]
pub struct LabFolder {
    /// Path of the lab's folder, relative to the root of the files.
    pub dir: PathBuf,
    /// The lab, with the first sample value of each variant.
    pub lab: Lab,
    /// README text by language, without the hints and the other texts that it defines for the lab.
    pub readme: BTreeMap<Language, String>,
    /// The same pages before each `{{lab 2.4}}` has become its number.
    readme_with_mentions: BTreeMap<Language, String>,
    /// The lines of each README file that `readme` lacks, from 0 and in ascending order.
    removed_lines: BTreeMap<Language, Vec<usize>>,
    /// The sources from which students start, by the names of the programs.
    pub skeletons: BTreeMap<String, String>,
    /// The skeletons for the commands of programs, by the names of their files.
    pub command_files: BTreeMap<String, String>,
    /// Empty if the lab has no `start/`.
    pub start: Submission,
    /// Empty in the copy for students.
    pub solution: Submission,
    /// Whether the lab has no solution, as the copy for students and a draft do.
    pub is_students_copy: bool,
    /// Other correct solutions by folder name.
    pub right: BTreeMap<String, Submission>,
    /// Wrong submissions by folder name.
    pub wrong: BTreeMap<String, Submission>,
    /// The problems of the lab's own submissions, by names such as `solution` and `wrong/NAME`. Such a submission is
    /// empty or left out above. The lab runs without them, so that its author can record new ones.
    pub invalid: BTreeMap<String, Vec<Diagnostic>>,
    /// Content of `lab.yaml` with its parts and the files that it refers to, before variants are filled in.
    document: Value,
}

/// A course with all its labs.
#[derive(Debug, Clone)]
pub struct LoadedCourse {
    pub course: Course,
    /// Labs by their path in course.yaml.
    pub labs: BTreeMap<String, LabFolder>,
    /// Pages of the sessions that have any, by the session's id.
    pub sessions: BTreeMap<String, SessionPages>,
    /// The beginnings of the paths that [`LoadedCourse::withhold`] has taken out: `final/`, `week-9/README.`.
    pub withheld: Vec<String>,
}

/// A lab as a list shows it. Its pages and its lock file have not been read, so it cannot be run.
#[derive(Debug, Clone)]
pub struct LabOutline {
    /// Path of the lab's folder in course.yaml.
    pub path: String,
    pub lab: Lab,
}

impl LabOutline {
    pub fn name(&self) -> &str {
        &self.lab.metadata.name
    }
}

/// Pages in the folder that has the id of a session as its name.
#[derive(Debug, Clone, Default)]
pub struct SessionPages {
    /// `README.md`: the chapter that precedes the labs of the session.
    pub chapter: Option<Page>,
    /// `lecturer.md`: a plan for lecturers.
    pub lecturer: Option<Page>,
}

impl LoadedCourse {
    /// Languages of the labs. Some labs may lack one of them. Built-in labs count only if there are no others.
    pub fn languages(&self) -> Vec<Language> {
        let has_own = self.labs.values().any(|lab| !lab.is_referred());
        let labs = self.labs.values().filter(|lab| !has_own || !lab.is_referred());
        let languages: BTreeSet<Language> = labs.flat_map(|lab| lab.readme.keys()).copied().collect();
        languages.into_iter().collect()
    }

    /// Returns the number of each lab, by its path.
    pub fn numbers(&self) -> BTreeMap<String, String> {
        self.course.numbers(|path| self.labs.get(path)?.lab.metadata.number.clone())
    }

    /// Takes out the labs that students must not get yet, and the sessions that have no others. The remaining labs keep
    /// their numbers.
    pub fn withhold(&mut self, now: jiff::Timestamp) {
        let mut numbers = self.numbers();
        for session in &mut self.course.sessions {
            for entry in session.labs.extract_if(.., |entry| entry.is_withheld(now)) {
                self.labs.remove(&entry.lab);
                self.withheld.push(format!("{}/", crate::page::within("", &entry.lab).unwrap_or_default()));
            }
            session.labs.iter_mut().for_each(|entry| entry.number = numbers.remove(&entry.lab));
        }
        for session in self.course.sessions.extract_if(.., |session| session.labs.is_empty()) {
            self.sessions.remove(&session.id);
            self.withheld.push(format!("{}/{}.", session.id, pages::CHAPTER));
        }
    }
}

impl LabFolder {
    /// A lab that is only a cluster, as `labkit up` runs it.
    pub fn without_tasks(name: &str, cluster: ClusterSpec) -> LabFolder {
        let lab = Lab {
            api_version: Default::default(),
            kind: Default::default(),
            metadata: Metadata { name: name.to_owned(), number: None, version: None },
            title: text!("A cluster without tasks"),
            minutes: 0,
            objectives: Vec::new(),
            cluster,
            real_cluster: None,
            variants: BTreeMap::new(),
            inputs: BTreeMap::new(),
            submission: Default::default(),
            hides_faults: false,
            any_order: false,
            allow_undo: false,
            picture: None,
            terminal: None,
            setup: Vec::new(),
            tasks: Vec::new(),
            exam: None,
            is_playground: false,
        };
        LabFolder {
            dir: PathBuf::new(),
            lab,
            readme: BTreeMap::new(),
            readme_with_mentions: BTreeMap::new(),
            removed_lines: BTreeMap::new(),
            skeletons: BTreeMap::new(),
            command_files: BTreeMap::new(),
            start: Submission::new(name),
            solution: Submission::new(name),
            is_students_copy: false,
            right: BTreeMap::new(),
            wrong: BTreeMap::new(),
            invalid: BTreeMap::new(),
            document: Value::Null,
        }
    }

    pub fn name(&self) -> &str {
        &self.lab.metadata.name
    }

    /// Whether a course refers to this lab with `builtin:`.
    pub fn is_referred(&self) -> bool {
        self.dir.parent().is_some_and(|parent| parent.as_os_str() == BUILT_IN_FOLDER)
    }

    /// Fails if one of the lab's own submissions is invalid.
    pub fn with_valid_submissions(self) -> Result<LabFolder, Vec<Diagnostic>> {
        if self.invalid.is_empty() { Ok(self) } else { Err(self.invalid.into_values().flatten().collect()) }
    }

    /// The README for a reader of this language. It is in another one if there is no translation.
    pub fn readme_in(&self, language: Language) -> Option<&String> {
        choose(&self.readme, language).map(|(_, page)| page)
    }

    /// Like [`LabFolder::readme_in`], with blank lines in place of the lab's texts, so that lines have the numbers that
    /// they have in the file.
    pub fn readme_with_gaps(&self, language: Language) -> Option<String> {
        let (language, page) = choose(&self.readme, language)?;
        let mut lines = Vec::from_iter(page.split_inclusive('\n'));
        for &line in self.removed_lines.get(&language).into_iter().flatten() {
            if line < lines.len() {
                lines.insert(line, "\n");
            }
        }
        Some(lines.concat())
    }

    /// Draws the variants from a seed. Returns the lab as it is played, with the values filled in, and the values.
    pub fn draw_variants(&self, seed: Seed) -> (Lab, BTreeMap<String, Value>) {
        let values = variants::draw(&self.lab.variants, self.name(), seed);
        let readme = variants::fill_in(self.readme_in(Language::En).map_or("", String::as_str), &values);
        if values.is_empty() {
            return (instructions::with_folded_advice(self.lab.clone(), &readme), values);
        }
        let lab = with_variants(&self.document, &values);
        let mut lab: Lab = serde_json::from_value(lab).expect("the loader has validated every variant");
        lab.keep_steps_for(&values);
        let lab = lab.completed(&self.document, &values, &self.readme);
        (instructions::with_folded_advice(lab, &readme), values)
    }

    /// The lab, its README and its solution with the variants of one seed, whichever seed they are graded with.
    pub fn with_variants_of(&self, seed: u64) -> LabFolder {
        let (lab, values) = self.draw_variants(Seed(seed));
        let lab = Lab { variants: BTreeMap::new(), ..lab };
        let (readme, solution) = (self.readme_with(&values), self.solution.with_variants(&values));
        LabFolder { lab, readme, solution, ..self.clone() }
    }

    /// Returns what [`LabFolder::lab`] would be after an edit of `lab.yaml`, or `None` if that makes it invalid.
    pub fn edited_lab(&self, edit: impl FnOnce(&mut Value)) -> Option<Lab> {
        let mut document = self.document.clone();
        edit(&mut document);
        let low = variants::samples(&self.lab.variants).remove(0);
        let lab: Lab = serde_json::from_value(with_variants(&document, &low)).ok()?;
        Some(lab.completed(&document, &low, &self.readme))
    }

    /// The lab for the book, which turns the mentions of other labs into links.
    pub fn with_mentions(&self) -> LabFolder {
        LabFolder { readme: self.readme_with_mentions.clone(), ..self.clone() }
    }

    /// The lab for a page that all students read. In its texts, the variant `port` appears as `PORT`.
    pub fn with_placeholders(&self) -> LabFolder {
        let placeholder = |name: &String| {
            variants::template_names(name).map(|template| (template, Value::from(name.to_uppercase())))
        };
        let names: BTreeMap<String, Value> = self.lab.variants.keys().flat_map(placeholder).collect();
        let fill_in = |owner: &mut Value| {
            for field in ["title", "objectives", "hints"] {
                owner
                    .get_mut(field)
                    .into_iter()
                    .for_each(|text| template::substitute(text, &names, Pass::First));
            }
        };
        let mut document = self.document.clone();
        fill_in(&mut document);
        for task in document["tasks"].as_array_mut().into_iter().flatten() {
            fill_in(task);
            items(task, "checks").for_each(fill_in);
        }
        let lab = LabFolder { document, ..self.clone() }.draw_variants(Seed(1)).0;
        LabFolder { lab, readme: self.readme_with(&names), ..self.clone() }
    }

    fn readme_with(&self, values: &BTreeMap<String, Value>) -> BTreeMap<Language, String> {
        self.readme.iter().map(|(language, page)| (*language, variants::fill_in(page, values))).collect()
    }

    /// Hash of the lab and the files that it refers to. It changes whenever a grade could change.
    pub fn digest(&self) -> u64 {
        let mut document = self.document.clone();
        remove_presentation(&mut document);
        labkit_sim::seed::fnv1a(document.to_string().as_bytes())
    }

    /// Whether work that was saved with this [digest](Self::digest) can be continued.
    pub fn continues(&self, digest: u64) -> bool {
        let listed = &self.lab.submission.continues;
        digest == self.digest()
            || listed.contains(&digest.to_string())
            || listed.iter().any(|own| own == "any")
    }

    /// The checks that `lab.yaml` defines, as `TASK/CHECK`. The rule of `mayChange` is not among them.
    pub fn check_names(&self) -> Vec<String> {
        let mut names = Vec::new();
        for (task, written) in self.lab.tasks.iter().zip(list(&self.document, "tasks")) {
            let ids = list(written, "checks").iter().filter_map(|check| check["id"].as_str());
            names.extend(ids.map(|check| format!("{}/{check}", task.id)));
        }
        names
    }

    /// Identifies the lab's behaviour: the cluster, its faults and the checks. Texts, points and correct answers are
    /// left out, so the copy for students has the same version.
    pub fn version(&self) -> String {
        if let Some(exam) = &self.lab.exam {
            return exam.lab_version.clone();
        }
        if let Some(version) = &self.lab.metadata.version {
            return version.clone();
        }
        version_of(self.document.clone())
    }

    /// The lab without setup and faults: an empty cluster.
    pub fn without_setup(&self) -> LabFolder {
        let mut bare = self.clone();
        bare.lab.setup.clear();
        remove(Some(&mut bare.document), &["setup"]);
        for task in &mut bare.lab.tasks {
            task.faults.clear();
            task.setup.clear();
        }
        items(&mut bare.document, "tasks").for_each(|task| remove(Some(task), &["faults", "setup"]));
        bare
    }

    /// Returns a submission by name: `start`, `solution`, `right/NAME` or `wrong/NAME`.
    pub fn submission(&self, name: &str) -> Option<&Submission> {
        match name {
            "start" => Some(&self.start),
            "solution" => Some(&self.solution),
            other => match other.split_once('/')? {
                ("right", name) => self.right.get(name),
                ("wrong", name) => self.wrong.get(name),
                _ => None,
            },
        }
    }
}

/// Loads `course.yaml` and all its labs.
pub fn load_course(files: &dyn Files) -> Result<LoadedCourse, Vec<Diagnostic>> {
    let mut problems = Vec::new();
    let (course, labs) = load_labs_with(files, |folder| load_lab(files, folder), &mut problems)?;
    let labs = BTreeMap::from_iter(labs.into_iter().map(|lab| (lab.dir.to_string_lossy().into_owned(), lab)));
    let mut sessions = BTreeMap::new();
    // If the folder of a session is a lab, its README.md belongs to the lab.
    for id in course.sessions.iter().map(|session| &session.id).filter(|id| !labs.contains_key(*id)) {
        let mut page = |name: &str| pages::load_page(files, id, name, &mut problems);
        let pages = SessionPages { chapter: page(pages::CHAPTER), lecturer: page(pages::LECTURER) };
        sessions.insert(id.clone(), pages);
    }
    if problems.is_empty() {
        Ok(LoadedCourse { course, labs, sessions, withheld: Vec::new() })
    } else {
        Err(problems)
    }
}

/// Loads a course quickly, for a list of its labs.
pub fn load_outline(files: &dyn Files) -> Result<(Course, Vec<LabOutline>), Vec<Diagnostic>> {
    let outline = |folder: &str| {
        let lab = if drills::is_drill(files, folder) {
            load_lab(files, folder)?.lab
        } else {
            read_first_sample(files, folder, |_| {})?.typed
        };
        Ok(LabOutline { path: folder.to_owned(), lab })
    };
    let mut problems = Vec::new();
    let loaded = load_labs_with(files, outline, &mut problems)?;
    if problems.is_empty() { Ok(loaded) } else { Err(problems) }
}

/// Reads `course.yaml`, and loads each of its labs.
fn load_labs_with<L>(
    files: &dyn Files,
    load: impl Fn(&str) -> Result<L, Vec<Diagnostic>>,
    problems: &mut Vec<Diagnostic>,
) -> Result<(Course, Vec<L>), Vec<Diagnostic>> {
    let loaded: LoadedFile<Course> = reader::read(files, "course.yaml", FileKind::Course, &BTreeMap::new())?;
    problems.extend(references::check_course(&loaded));
    let mut labs = Vec::new();
    let paths = loaded.typed.sessions.iter().enumerate().flat_map(|(session, of)| {
        of.labs
            .iter()
            .enumerate()
            .map(move |(index, entry)| (format!("/sessions/{session}/labs/{index}/lab"), &entry.lab))
    });
    for (pointer, path) in paths {
        if let Some((message, help)) = missing_lab(files, path) {
            problems.push(loaded.document.problem(&pointer, Part::Value, message).with_help(help));
            continue;
        }
        match load(path) {
            Ok(lab) => labs.push(lab),
            Err(of_lab) => problems.extend(of_lab),
        }
    }
    Ok((loaded.typed, labs))
}

/// Returns the problem and the next step if a folder has no lab.
fn missing_lab(files: &dyn Files, path: &str) -> Option<(Text, Text)> {
    let error = files.read(&join(path, "lab.yaml")).err().filter(|_| !drills::is_drill(files, path))?;
    Some((text!("there is no lab in {path}: {error}"), text!("a lab is a folder that contains lab.yaml")))
}

/// Reads `course.yaml`, without its labs.
pub fn load_course_file(files: &dyn Files) -> Result<Course, Vec<Diagnostic>> {
    Ok(reader::read(files, "course.yaml", FileKind::Course, &BTreeMap::new())?.typed)
}

/// Returns the names of the course's labs, in their order, without loading the labs.
pub fn load_lab_names(files: &dyn Files) -> Result<Vec<String>, Vec<Diagnostic>> {
    let course = load_course_file(files)?;
    let names = course.entries().map(LabEntry::name);
    // Nothing has validated the names yet, and they end up in scripts.
    Ok(names
        .filter(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'))
        .map(str::to_owned)
        .collect())
}

/// Loads the course's lab, drill or question `name`, without the other labs. Returns `None` if the course has no such lab.
pub fn load_lab_by_name(
    files: &dyn Files,
    name: &str,
) -> Result<Option<(Course, LabFolder)>, Vec<Diagnostic>> {
    let course = load_course_file(files)?;
    let listed =
        course.entries().map(|entry| entry.lab.as_str()).find(|path| path.rsplit('/').next() == Some(name));
    let drill = || drills::is_drill(files, name).then_some(name);
    let question = crate::drills::question_folder(name);
    let has_lab = |path: &&str| missing_lab(files, path).is_none();
    let Some(path) =
        listed.filter(has_lab).or_else(drill).or_else(|| Some(question.as_str()).filter(has_lab))
    else {
        return Ok(None);
    };
    let lab = load_lab(files, path)?;
    Ok((lab.name() == name).then_some((course, lab)))
}

/// Loads a lab from a folder, or a drill by its name. The empty path is the root of the files.
pub fn load_lab(files: &dyn Files, folder: &str) -> Result<LabFolder, Vec<Diagnostic>> {
    if let Some(drill) = drill_files(files, folder)? {
        return load_lab(&drill, folder);
    }
    let (loaded, of_parts) = read_lab(files, folder)?;
    let (mut document, of_files) = inline::embed_files(files, folder, None, &loaded);
    let mut problems = references::check_lab(&loaded, &document, folder);
    problems.extend(of_files);
    let (readme, of_readme) = readme::load(files, folder, &loaded.typed);
    problems.extend(of_readme);
    problems.extend(of_parts);
    let skeletons = programs::skeletons(files, folder, (&loaded.document, &loaded.typed), &mut problems);
    let command_files =
        programs::command_files(files, folder, (&loaded.document, &loaded.typed), &mut problems);
    let low = variants::samples(&loaded.typed.variants).remove(0);
    let lab: Lab = serde_json::from_value(with_variants(&document, &low))
        .expect("the lab was valid before its files were embedded");
    if !problems.is_empty() {
        return Err(problems);
    }
    let lab = lab.completed(&document, &low, &readme.pages);
    let CourseSubmissions { start, solution, is_students_copy, right, wrong, invalid } =
        submissions::load_own(files, folder, &lab);
    document["metadata"]["name"] = Value::from(loaded.typed.metadata.name.clone());
    let dir = PathBuf::from(folder);
    Ok(LabFolder {
        dir,
        lab,
        readme: readme.pages,
        readme_with_mentions: readme.pages_with_mentions,
        removed_lines: readme.removed_lines,
        skeletons,
        command_files,
        start,
        solution,
        is_students_copy,
        right,
        wrong,
        invalid,
        document,
    })
}

/// Reads lab.yaml with its manifests. `merge` can add further parts.
fn read_first_sample(
    files: &dyn Files,
    folder: &str,
    mut merge: impl FnMut(&mut Value),
) -> Result<LoadedFile<Lab>, Vec<Diagnostic>> {
    let path = join(folder, "lab.yaml");
    let loaded: LoadedFile<Lab> = reader::read_with(files, &path, FileKind::Lab, |document, value| {
        parts::include_manifests(files, folder, document, value)?;
        merge(value);
        Ok(variants::samples(&variants::parse_valid(value)).remove(0))
    })?;
    Ok(LoadedFile { typed: loaded.typed.with_defaults(), ..loaded })
}

/// Reads lab.yaml with every sample of its variants, so that a later draw cannot fail. Also returns the problems of
/// the parts that could not be merged.
fn read_lab(files: &dyn Files, folder: &str) -> Result<(LoadedFile<Lab>, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut of_parts = Vec::new();
    let first = read_first_sample(files, folder, |lab| {
        of_parts = parts::merge_texts_and_lock(files, folder, lab);
        resolve_mentions(lab);
    })?;
    if reader::is_validated(files, &join(folder, "lab.yaml"), FileKind::Lab) {
        return Ok((first, of_parts));
    }
    for sample in variants::samples(&variants::parse_valid(&first.value)).into_iter().skip(1) {
        reader::deserialize::<Lab>(&first.document, &first.value, Some(FileKind::Lab), &sample)?;
    }
    Ok((first, of_parts))
}

/// Replaces each `{{lab 2.4}}` in the texts of a lab by its number.
fn resolve_mentions(value: &mut Value) {
    match value {
        Value::String(text) => *text = crate::page::without_mentions(text),
        Value::Array(items) => items.iter_mut().for_each(resolve_mentions),
        Value::Object(fields) => fields.values_mut().for_each(resolve_mentions),
        _ => {}
    }
}

/// Removes the fields of `lab.yaml` that only decide what labkit shows, so that saved work outlasts a change of them.
fn remove_presentation(lab: &mut Value) {
    remove(Some(lab), &["picture"]);
    for task in items(lab, "tasks") {
        remove(Some(task), &["deletes", "showsSetup"]);
    }
}

/// Computes [`LabFolder::version`] from the content of `lab.yaml`.
fn version_of(mut played: Value) -> String {
    remove_presentation(&mut played);
    remove(Some(&mut played), &["metadata", "title", "minutes", "objectives", "anyOrder", "allowUndo"]);
    for pointer in scalars::check_pointers(&played) {
        remove(played.pointer_mut(&pointer), &["hide"]);
    }
    for task in items(&mut played, "tasks") {
        for check in items(task, "checks") {
            remove(check.get_mut("answer"), &["equals", "oneOf", "measuredWhen", "form"]);
            remove(Some(check), &["title", "points", "says"]);
        }
        remove(Some(task), &["title", "hints", "explanation", "puzzle"]);
    }
    format!("{:016x}", labkit_sim::seed::fnv1a(played.to_string().as_bytes()))
}

/// Fills variant values and the first inputs into a lab or a task.
fn with_variants(document: &Value, values: &BTreeMap<String, Value>) -> Value {
    let mut value = document.clone();
    aliases::write_out(&mut value);
    if let Some(tasks) = value.get_mut("tasks").filter(|_| document["inputs"].is_object()) {
        let inputs = variants::draw_inputs(&variants::parse_field(document, "inputs"), 0);
        template::substitute(tasks, &variants::template_values(&inputs), Pass::First);
    }
    let templates = variants::template_values(values);
    for (name, field) in value.as_object_mut().into_iter().flatten() {
        match (name.as_str(), field) {
            // The expressions in a setup step are evaluated when the step runs.
            ("setup", steps) => template::substitute(steps, &templates, Pass::First),
            ("tasks", Value::Array(tasks)) => {
                tasks.iter_mut().for_each(|task| *task = with_variants(task, values))
            }
            ("checks", Value::Array(checks)) => {
                checks.iter_mut().for_each(|check| fill_in_check(check, &templates))
            }
            (_, field) => template::substitute(field, &templates, Pass::Only),
        }
    }
    value
}

/// Fills variant values into a check. Its steps keep their escapes, because their expressions are evaluated when they run.
fn fill_in_check(check: &mut Value, templates: &BTreeMap<String, Value>) {
    const STEPS: [&str; 3] = ["/when", "/trial/setup", "/trial/steps"];
    const PARTS: [&str; 2] = ["/all", "/any"];
    let lists = STEPS.into_iter().chain(PARTS);
    let taken = Vec::from_iter(lists.filter_map(|list| Some((list, check.pointer_mut(list)?.take()))));
    template::substitute(check, templates, Pass::Only);
    for (list, mut entries) in taken {
        for entry in entries.as_array_mut().into_iter().flatten() {
            if PARTS.contains(&list) {
                fill_in_check(entry, templates);
            } else {
                // A step that loads a program has no expressions.
                let pass = if entry.get("program").is_some() { Pass::Only } else { Pass::First };
                template::substitute(entry, templates, pass);
            }
        }
        *check.pointer_mut(list).expect("the list was taken from there") = entries;
    }
}
