//! Loads the lab's own submissions and those of students.

use std::collections::BTreeMap;

use labkit_notation::cel::Condition;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_notation::manifests::has_manifest_ending;
use labkit_notation::template;
use labkit_text::text;
use serde_json::Value;

use super::edits::items;
use super::manifests::{Homework, manifest_files};
use super::names::known_names;
use super::program_edits::Originals;
use super::reader::{self, FileKind, LoadedFile};
use super::{earlier, inline, references, submitted_files};
use crate::lab::Lab;
use crate::source::{Files, is_absent, join};
use crate::submission::Submission;
use crate::variants::template_names;

/// Marks a folder in `right/` or `wrong/` whose programs a student has written.
pub const UNTRUSTED_FILE: &str = "UNTRUSTED";

/// Whether a path in a lab's folder belongs to its reference solution, or to its other right and wrong solutions.
pub fn is_of_solutions(path: &str) -> bool {
    matches!(path.split('/').next(), Some("solution" | "right" | "wrong"))
}

/// Whether to load a lab's `right/` and `wrong/`. They take much of the time, and only the lab's tests need them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Examples {
    Load,
    Skip,
}

/// Author of a submission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Author {
    Course,
    Student,
}

/// Loads a student's submission.yaml from `folder`. Templates are not evaluated, and fields for the course's own
/// submissions are ignored. Its programs can be derived from any of `lab_files`, so pass them only for a folder in a lab's
/// `right/` or `wrong/`.
pub fn load_student_submission(
    files: &dyn Files,
    folder: &str,
    lab: &Lab,
    lab_files: Option<&dyn Files>,
) -> Result<Submission, Vec<Diagnostic>> {
    let originals = lab_files.map(|files| Originals { files, folder: "" });
    load(files, folder, lab, Author::Student, originals).map(Submission::without_course_fields)
}

/// The submissions in a lab's folder. One that is missing or invalid is empty or left out.
pub(super) struct CourseSubmissions {
    pub start: Submission,
    pub solution: Submission,
    pub is_students_copy: bool,
    pub right: BTreeMap<String, Submission>,
    pub wrong: BTreeMap<String, Submission>,
    pub untrusted: Vec<String>,
    pub invalid: BTreeMap<String, Vec<Diagnostic>>,
}

/// Loads start/, solution/, right/* and wrong/*. start/ is optional, and the copy for students has no others.
pub(super) fn load_own(files: &dyn Files, folder: &str, lab: &Lab, examples: Examples) -> CourseSubmissions {
    let lacks = |name: &str| is_absent(files, &join(folder, &format!("{name}/submission.yaml")));
    let mut own = CourseSubmissions {
        start: Submission::new(&lab.metadata.name),
        solution: Submission::new(&lab.metadata.name),
        is_students_copy: lacks("solution") && manifest_files(files, folder, "solution").is_empty(),
        right: BTreeMap::new(),
        wrong: BTreeMap::new(),
        untrusted: Vec::new(),
        invalid: BTreeMap::new(),
    };
    let mut names = Vec::new();
    if !lacks("start") {
        names.push("start".to_owned());
    }
    if !own.is_students_copy {
        names.push("solution".to_owned());
    }
    if !own.is_students_copy && examples == Examples::Load {
        for group in ["right", "wrong"] {
            names.extend(files.list(&join(folder, group)).iter().map(|name| format!("{group}/{name}")));
        }
    }
    for name in names {
        if files.list(&join(folder, &name)).iter().any(|file| file == UNTRUSTED_FILE) {
            own.untrusted.push(name.clone());
        }
        match load_with_files(files, folder, &name, lab) {
            Ok(submission) => own.insert(&name, submission),
            Err(problems) => {
                own.invalid.insert(name, problems);
            }
        }
    }
    own
}

impl CourseSubmissions {
    /// Stores a submission under its name: `start`, `solution`, `right/NAME` or `wrong/NAME`.
    fn insert(&mut self, name: &str, submission: Submission) {
        if let Some(file) = name.strip_prefix("right/") {
            self.right.insert(without_ending(file).to_owned(), submission);
        } else if let Some(file) = name.strip_prefix("wrong/") {
            self.wrong.insert(without_ending(file).to_owned(), submission);
        } else if name == "start" {
            self.start = submission;
        } else {
            self.solution = submission;
        }
    }
}

/// The name of a solution that is one manifest or a ZIP file.
fn without_ending(name: &str) -> &str {
    let is_file = has_manifest_ending(name) || name.ends_with(".zip");
    match name.rsplit_once('.') {
        Some((stem, _)) if is_file => stem,
        _ => name,
    }
}

/// Loads a solution that consists of manifests. Only a wrong one may have a broken file.
fn load_manifests(
    files: &dyn Files,
    folder: &str,
    name: &str,
    lab: &Lab,
) -> Option<Result<Submission, Vec<Diagnostic>>> {
    let Homework { submission, mut problems, .. } =
        Homework::of_author(lab, &manifest_files(files, folder, name))?;
    if problems.is_empty() || name.starts_with("wrong/") {
        return Some(Ok(submission));
    }
    for problem in &mut problems {
        problem.file = join(folder, &problem.file);
    }
    Some(Err(problems))
}

/// Like [`load_one`], with the files that `file` checks read. Students do not submit `start/` as a folder.
fn load_with_files(
    files: &dyn Files,
    folder: &str,
    name: &str,
    lab: &Lab,
) -> Result<Submission, Vec<Diagnostic>> {
    let mut submission = load_one(files, folder, name, lab)?;
    if name != "start" {
        submission.files = submitted_files::load(files, &join(folder, name), lab)?;
    }
    Ok(submission)
}

/// Loads one of the lab's own submissions, from its submission.yaml or from its manifests.
fn load_one(files: &dyn Files, folder: &str, name: &str, lab: &Lab) -> Result<Submission, Vec<Diagnostic>> {
    let has_file = files.list(&join(folder, name)).iter().any(|file| file == "submission.yaml");
    if !has_file && let Some(loaded) = load_manifests(files, folder, name, lab) {
        return loaded;
    }
    let may_derive = name.starts_with("right/") || name.starts_with("wrong/");
    let originals = may_derive.then_some(Originals { files, folder });
    let mut submission = load(files, &join(folder, name), lab, Author::Course, originals)?;
    // A solution that consists of manifests needs the file only for its declarations.
    let has_declarations = !submission.equivalent.is_empty() || submission.expect.is_some();
    if submission.steps.is_empty()
        && has_declarations
        && let Some(of_manifests) = load_manifests(files, folder, name, lab)
    {
        submission.steps = of_manifests?.steps;
    }
    if name.starts_with("wrong/") && submission.expect.is_none() {
        let message = text!(
            "`expect` is missing: a wrong submission must list the checks that it fails, as in expect: {{fails: [task/check]}}"
        );
        return Err(vec![Diagnostic::of_file(&join(folder, &format!("{name}/submission.yaml")), message)]);
    }
    Ok(submission)
}

fn load(
    files: &dyn Files,
    folder: &str,
    lab: &Lab,
    author: Author,
    originals: Option<Originals<'_>>,
) -> Result<Submission, Vec<Diagnostic>> {
    let path = join(folder, "submission.yaml");
    let loaded: LoadedFile<Submission> =
        reader::read_with(files, &path, FileKind::Submission, |_, value| {
            cut_to_remaining_tasks(value, lab);
            Ok(BTreeMap::new())
        })?;
    let (value, of_files) = inline::embed_files(files, folder, originals, &loaded);
    let mut problems = references::check_submission(&loaded, &value, lab);
    if author == Author::Course {
        problems.extend(template_problems(&loaded, &value, lab));
    }
    problems.extend(script_problem(&loaded, author));
    problems.extend(of_files);
    if !problems.is_empty() {
        return Err(problems);
    }
    let submission =
        earlier::deserialize(value).expect("the submission was valid before its files were embedded");
    Ok(earlier::convert_submission(submission, lab))
}

/// Removes the recorded work on the last tasks and on the questions that the lab has lost since.
fn cut_to_remaining_tasks(submission: &mut Value, lab: &Lab) {
    if !submission["played"].is_object() {
        return;
    }
    let tasks = submission["played"]["tasks"].clone();
    cut_run(submission, &tasks, lab);
    for run in items(&mut submission["played"], "earlierRuns") {
        let tasks = run["tasks"].clone();
        cut_run(run, &tasks, lab);
    }
}

/// Cuts the `steps` and `answers` of a run in which the student has begun these tasks.
fn cut_run(run: &mut Value, begun_tasks: &Value, lab: &Lab) {
    let ids = begun_tasks.as_array().into_iter().flatten().map(|task| &task["id"]);
    let is_gone = |id: &&Value| id.as_str().is_some_and(|id| lab.task(id).is_none());
    let removed_ids: Vec<&Value> = ids.skip(lab.tasks.len()).filter(is_gone).collect();
    if let Some(Value::Array(steps)) = run.get_mut("steps")
        && let Some(first) = steps.iter().position(|step| removed_ids.contains(&&step["task"]))
    {
        steps.truncate(first);
    }
    if let Some(Value::Object(answers)) = run.get_mut("answers") {
        let questions = lab.answer_ids();
        answers.retain(|id, _| questions.contains(&id.as_str()));
    }
}

/// Reports an invalid script. Scripts cannot be combined with steps, and only students may use them: the course's own
/// submissions need steps, which can be replayed on any machine.
fn script_problem(loaded: &LoadedFile<Submission>, author: Author) -> Option<Diagnostic> {
    let submission = &loaded.typed;
    submission.script.as_ref()?;
    let problem = match author {
        Author::Course => {
            text!("a submission that is part of the course cannot use `script`; use `steps` instead")
        }
        Author::Student if !submission.steps.is_empty() => {
            text!("a submission can have `steps` or `script`, but not both")
        }
        Author::Student => return None,
    };
    Some(loaded.document.problem("/script", Part::Key, problem))
}

/// Reports the expressions in an author's submission that do not compile or use unknown names.
fn template_problems(loaded: &LoadedFile<Submission>, with_files: &Value, lab: &Lab) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    template::expressions(with_files, "", &mut found);
    let names = known_names(lab);
    found.retain(|(pointer, expression)| {
        !pointer.ends_with("/program/source")
            && !names.variants.iter().any(|name| template_names(name).contains(expression))
    });
    let fault_ids: Vec<String> =
        loaded.typed.steps.iter().filter_map(|step| Some(step.fault.as_ref()?.id.clone())).collect();
    let mut problems = Vec::new();
    for (pointer, expression) in found {
        if expression != references::COUNTER
            && let Some(message) = names.check_expression(&expression, &[], &fault_ids)
        {
            let problem = loaded.document.problem(&pointer, Part::Value, message);
            problems.push(template::with_escape_help(problem, &expression));
        }
    }
    for (id, answer) in &loaded.typed.answers {
        let Some(condition) = Condition::from_answer(answer) else { continue };
        if let Some(message) =
            names.check_expression(condition.cel.source(), &condition.bound_names(), &fault_ids)
        {
            let pointer = format!("/answers/{}/cel", template::escaped(id));
            problems.push(loaded.document.problem(&pointer, Part::Value, message));
        }
    }
    problems
}
