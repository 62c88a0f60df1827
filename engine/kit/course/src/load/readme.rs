//! Validates the README in each language: at least one must exist, directives must be known, every task must be
//! included, and links must lead to existing files.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::sync::Arc;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{decode, list_of, suggestion};
use labkit_reports::picture::{Figure, Selection};
use labkit_text::{Language, Text, text};

use crate::lab::Lab;
use crate::page::{Block, Directive, Kind, Link, Page, within, without_front_matter, without_mentions};
use crate::source::{Files, join};
use crate::translations::languages_of;

/// The README files of a lab, without the texts that they define for it.
#[derive(Debug, Default)]
pub(super) struct Readme {
    pub pages: BTreeMap<Language, String>,
    pub pages_with_mentions: BTreeMap<Language, String>,
    /// The lines of each file that its page lacks, from 0 and in ascending order.
    pub removed_lines: BTreeMap<Language, Vec<usize>>,
}

/// Loads the README files. At least one must exist.
pub(super) fn load(files: &dyn Files, folder: &str, lab: &Lab) -> (Readme, Vec<Diagnostic>) {
    let mut problems = Vec::new();
    let read = |path: &str, page: &Page<'_>| (page.without_lab_texts(), check(path, page, lab));
    let texts = load_translations(files, folder, "README", read, &mut problems);
    if texts.is_empty() && problems.is_empty() {
        let missing = text!("there is no README.md");
        problems.push(Diagnostic::of_file(&join(folder, "README.md"), missing).with_help(text!(
            "write the instructions in README.md for English, or in a file such as README.ko.md for another language"
        )));
    }
    let mut readme = Readme::default();
    for (language, instructions) in texts {
        readme.pages.insert(language, without_mentions(&instructions.text));
        readme.pages_with_mentions.insert(language, instructions.text);
        readme.removed_lines.insert(language, instructions.removed_lines);
    }
    (readme, problems)
}

/// Loads a page in each language in which it exists, and reports broken links. `read` returns the result for a page, and
/// its other problems.
pub(super) fn load_translations<T>(
    files: &dyn Files,
    folder: &str,
    name: &str,
    read: impl Fn(&str, &Page<'_>) -> (T, Vec<Diagnostic>),
    problems: &mut Vec<Diagnostic>,
) -> BTreeMap<Language, T> {
    let mut texts = BTreeMap::new();
    for language in languages_of(files, folder, name) {
        let path = join(folder, &language.markdown_file(name));
        match files.read(&path).map(|bytes| decode(&path, &bytes)) {
            Err(error) => problems.push(Diagnostic::unreadable(&path, &error)),
            Ok(Err(problem)) => problems.push(problem),
            Ok(Ok(text)) => {
                let text = without_front_matter(text);
                let page = Page::parse(&text);
                let (result, page_problems) = read(&path, &page);
                problems.extend(page_problems);
                problems.extend(broken_links(files, folder, &path, &page));
                texts.insert(language, result);
            }
        }
    }
    texts
}

/// Reports the invalid directives of a README, and the tasks that it lacks.
fn check(path: &str, page: &Page<'_>, lab: &Lab) -> Vec<Diagnostic> {
    let source: Arc<str> = page.text.into();
    let mut mistakes = page.misplaced.clone();
    let mut heading_level = 0;
    let mut current_task = None;
    for block in &page.blocks {
        if let Kind::Heading { level, .. } = block.kind {
            heading_level = level;
        }
        current_task = block.task().or(current_task);
        if let Err(message) = check_block(block, heading_level, current_task, lab) {
            mistakes.push((block.trimmed_span(), message));
        }
    }
    mistakes.sort_by_key(|(span, _)| span.start);
    let mut problems: Vec<_> =
        mistakes.into_iter().map(|(span, message)| Diagnostic::new(path, &source, span, message)).collect();
    let is_included = |id: &str| page.blocks.iter().any(|block| block.task() == Some(id));
    for task in lab.tasks.iter().map(|task| &task.id).filter(|id| !is_included(id)) {
        let end = source.len();
        let message = text!("the README does not include the task `{task}`");
        problems.push(
            Diagnostic::new(path, &source, end..end, message)
                .with_help(text!("add a line {{{{task {task}}}}}")),
        );
    }
    problems
}

/// `heading_level` is the level of the last heading, and `current_task` the id of the last task that has begun.
fn check_block(
    block: &Block<'_>,
    heading_level: usize,
    current_task: Option<&str>,
    lab: &Lab,
) -> Result<(), Text> {
    let directive = match &block.kind {
        Kind::Directive(directive) => *directive,
        Kind::Invalid(message) => return Err(message.clone()),
        Kind::Unknown(name) => {
            let known = list_of(Directive::IN_LABS);
            return Err(text!("unknown directive `{name}`; available: {known}"));
        }
        _ => return Ok(()),
    };
    let tasks = || lab.tasks.iter().map(|task| task.id.as_str());
    match directive {
        Directive::Task(task) | Directive::Hints(task) if !tasks().any(|id| id == task) => {
            let help = suggestion(task, tasks());
            Err(text!("the lab has no task `{task}`; {help}"))
        }
        // A single word is more likely an incomplete option than another lab, which only the book can check.
        Directive::Figure { name, lab: None, options }
        | Directive::Figure { name, lab: Some(options), options: "" } => check_selection(name, options, lab),
        Directive::Question(id) => check_question(id, current_task, lab),
        Directive::Solution if heading_level < 2 => {
            Err(text!("the solution must be in its own section; add a `## ...` heading before it"))
        }
        Directive::Begin
        | Directive::Commands
        | Directive::Course
        | Directive::Drills
        | Directive::Exam
        | Directive::Labs
        | Directive::Playground
        | Directive::Kubectl(_)
        | Directive::Schema(_) => Err(text!("this directive cannot be used in a lab's README")),
        _ => Ok(()),
    }
}

/// A question must be in the text of a task that asks it, because its form appears only during that task.
fn check_question(id: &str, current_task: Option<&str>, lab: &Lab) -> Result<(), Text> {
    let asking_tasks = lab.tasks.iter().filter(|task| lab.asks(task, id));
    let task_ids: Vec<&str> = asking_tasks.map(|task| task.id.as_str()).collect();
    let Some(&task) = task_ids.first() else {
        return Err(text!("no check of the lab has an `answer` with the id `{id}`"));
    };
    if current_task.is_some_and(|current| task_ids.contains(&current)) {
        return Ok(());
    }
    Err(text!("the question `{id}` belongs to the task `{task}`; move it there"))
}

/// Validates the options of a figure that shows messages of this lab.
fn check_selection(directive: &str, options: &str, lab: &Lab) -> Result<(), Text> {
    let tasks: Vec<&str> = lab.tasks.iter().map(|task| task.id.as_str()).collect();
    let checks = lab.checks().filter(|check| !check.as_verb().patterns().is_empty());
    let Figure::Messages(selection) = Figure::parse(directive, options)? else { return Ok(()) };
    // An exam's handout has no checks.
    let check = if lab.mode().shows_results() { selection.check } else { None };
    let check_ids: Vec<&str> = checks.map(|check| check.id.as_str()).collect();
    Selection { check, ..selection }.validate(&tasks, &check_ids)
}

/// Reports links to missing files in the lab or in a neighbouring lab. URLs are not checked, because loading a lab uses
/// no network.
fn broken_links(files: &dyn Files, folder: &str, path: &str, page: &Page<'_>) -> Vec<Diagnostic> {
    let source: Arc<str> = page.text.into();
    let mut problems = Vec::new();
    for link in &page.links {
        if let Some(message) = link_mistake(files, folder, link) {
            problems.push(Diagnostic::new(path, &source, link.span.clone(), message));
        }
    }
    problems
}

fn link_mistake(files: &dyn Files, folder: &str, link: &Link) -> Option<Text> {
    if link.target.is_empty() {
        return Some(text!("the link has no target"));
    }
    let file = within(folder, &link.file()?)?;
    match files.read(&file) {
        Ok(_) => None,
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Some(text!("the link target {file} does not exist"))
        }
        Err(error) => Some(text!("the link target {file} cannot be read: {error}")),
    }
}
