//! Validates README.md and README.ko.md: at least one must exist, directives must be known, every task must be
//! included, and links must lead to existing files.

use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::sync::{Arc, LazyLock};

use regex::Regex;

use crate::files::fold::block_length;
use crate::files::lab::Lab;
use crate::files::links::{self, Link};
use crate::files::quoted::Quoted;
use crate::files::solution::heading_level;
use crate::files::source::{Files, is_absent, join};
use crate::results::picture::{Figure, Selection};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::document::{decode, list_of, suggestion};
use crate::text::{Language, Text, text};

/// Directives without an argument.
const WITHOUT_ARGUMENT: [&str; 8] =
    ["afterwards", "fold", "notes", "objectives", "quiz", "results", "solution", "timeline"];
/// Directives with the options of a [`Selection`].
const WITH_SELECTION: [&str; 2] = ["diagram", "picture"];
/// Directives with a task id as argument.
const WITH_TASK: [&str; 2] = ["hints", "task"];

/// Matches a directive such as `{{task ID}}`. mdBook's own directives begin with `{{#` and are not matched.
static DIRECTIVE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\{\{\s*([A-Za-z]+)(?:\s+([^\s}]+|[[:word:]]+=[^}]*?))?\s*\}\}")
        .expect("the pattern is valid")
});

/// Languages in which a Markdown file exists.
pub(super) fn languages_of(files: &dyn Files, folder: &str, stem: &str) -> Vec<Language> {
    let is_there = |language: &Language| !is_absent(files, &join(folder, &language.markdown_file(stem)));
    Language::ALL.into_iter().filter(is_there).collect()
}

/// Loads the README files. At least one must exist.
pub(super) fn load(
    files: &dyn Files,
    folder: &str,
    lab: &Lab,
) -> (BTreeMap<Language, String>, Vec<Diagnostic>) {
    let mut prose = BTreeMap::new();
    let mut problems = Vec::new();
    let languages = languages_of(files, folder, "README");
    if languages.is_empty() {
        let missing = Text::new("there is no README.md", "README.md가 없습니다");
        problems.push(Diagnostic::of_file(&join(folder, "README.md"), missing).with_help(Text::new(
            "write the instructions in README.md (English), README.ko.md (Korean), or both",
            "실습의 본문은 README.md(영어)나 README.ko.md(한국어)에 씁니다. 둘 중 하나만 있어도 됩니다",
        )));
    }
    for language in languages {
        let path = join(folder, &language.markdown_file("README"));
        match files.read(&path).map(|bytes| decode(&path, &bytes)) {
            Err(error) => problems.push(Diagnostic::unreadable(&path, &error)),
            Ok(Err(problem)) => problems.push(problem),
            Ok(Ok(text)) => {
                problems.extend(check(&path, &text, lab));
                problems.extend(broken_links(files, folder, &path, &text));
                prose.insert(language, text);
            }
        }
    }
    (prose, problems)
}

fn check(path: &str, text: &str, lab: &Lab) -> Vec<Diagnostic> {
    let source: Arc<str> = text.into();
    let mut problems = Vec::new();
    let mut named = BTreeSet::new();
    let tasks = || lab.tasks.iter().map(|task| task.id.as_str());
    let mut section = 0;
    for (start, line) in links::prose_lines(text) {
        section = heading_level(line).unwrap_or(section);
        if !line.contains("{{") {
            continue;
        }
        for directive in DIRECTIVE.captures_iter(line) {
            let whole = directive.get(0).expect("group 0 is the match");
            let mut problem = |message: Text| {
                let problem =
                    Diagnostic::new(path, &source, start + whole.start()..start + whole.end(), message);
                problems.push(problem);
            };
            let (name, argument) = (&directive[1], directive.get(2).map(|argument| argument.as_str()));
            match argument {
                _ if line.trim() != whole.as_str() => problem(Text::new(
                    "a directive must be on its own line",
                    "지시어가 있는 줄에는 다른 내용을 쓸 수 없습니다",
                )),
                Some(task) if WITH_TASK.contains(&name) => {
                    if tasks().any(|id| id == task) {
                        named.extend((name == "task").then(|| task.to_owned()));
                    } else {
                        let help = suggestion(task, tasks());
                        problem(text!(
                            "the lab has no task `{task}`; {help}",
                            "실습에 과제 `{task}`이(가) 없습니다. {help}",
                            help
                        ));
                    }
                }
                _ if WITH_SELECTION.contains(&name) => {
                    check_selection(name, argument.unwrap_or_default(), lab).unwrap_or_else(problem);
                }
                None if WITH_TASK.contains(&name) => problem(text!(
                    "`{name}` requires a task id: {{{{{name} ID}}}}",
                    "`{name}`에는 과제의 id가 필요합니다: {{{{{name} ID}}}}"
                )),
                None if name == "solution" && section < 2 => problem(Text::new(
                    "the solution must be in its own section; add a `## ...` heading before it",
                    "풀이에는 별도의 절이 필요합니다. 앞에 제목 `## ...`을 넣으세요",
                )),
                None if matches!(name, "notes" | "quiz")
                    && Quoted::parse(text[start..].lines().skip(1)).is_none() =>
                {
                    problem(text!(
                        "`{name}` must be followed by a quotation: lines that start with `>`",
                        "`{name}` 뒤에는 `>`로 시작하는 인용문이 있어야 합니다"
                    ))
                }
                None if name == "fold" && block_length(text[start..].lines().skip(1)).is_none() => {
                    problem(Text::new(
                        "`fold` must be followed by a code block",
                        "`fold` 뒤에는 코드 블록이 있어야 합니다",
                    ))
                }
                None if WITHOUT_ARGUMENT.contains(&name) => {}
                Some(_) if WITHOUT_ARGUMENT.contains(&name) => {
                    problem(text!("`{name}` takes no argument", "`{name}`에는 인자를 쓰지 않습니다"))
                }
                _ => {
                    let known = list_of(WITH_TASK.into_iter().chain(WITH_SELECTION).chain(WITHOUT_ARGUMENT));
                    problem(text!(
                        "unknown directive `{name}`; available: {known}",
                        "지시어 `{name}`은(는) 없습니다. 있는 것: {known}",
                        known
                    ));
                }
            }
        }
    }
    for task in tasks().filter(|task| !named.contains(*task)) {
        let end = text.len();
        let message =
            text!("the README does not include the task `{task}`", "README에 과제 `{task}`이(가) 없습니다");
        problems.push(
            Diagnostic::new(path, &source, end..end, message)
                .with_help(text!("add a line {{{{task {task}}}}}", "{{{{task {task}}}}} 줄을 넣으세요")),
        );
    }
    problems
}

fn check_selection(directive: &str, options: &str, lab: &Lab) -> Result<(), Text> {
    let tasks: Vec<&str> = lab.tasks.iter().map(|task| task.id.as_str()).collect();
    let checks =
        lab.tasks.iter().flat_map(|task| &task.checks).filter(|check| !check.verb().1.patterns().is_empty());
    let Figure::Messages(selection) = Figure::parse(directive, options)? else { return Ok(()) };
    // An exam's handout has no checks.
    let check = selection.check.filter(|_| lab.mode().shows_results());
    Selection { check, ..selection }
        .validate(&tasks, &checks.map(|check| check.id.as_str()).collect::<Vec<_>>())
}

/// Reports links to missing files in the lab or in a neighbouring lab. URLs are not checked, because loading a lab uses
/// no network.
pub(super) fn broken_links(files: &dyn Files, folder: &str, path: &str, text: &str) -> Vec<Diagnostic> {
    let source: Arc<str> = text.into();
    let why = |link: &Link| {
        if link.target.is_empty() {
            return Some(Text::new("the link has no target", "링크에 주소가 없습니다"));
        }
        let file = links::within(folder, &link.file()?)?;
        match files.read(&file) {
            Ok(_) => None,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                Some(text!("the link target {file} does not exist", "링크가 가리키는 {file}이(가) 없습니다"))
            }
            Err(error) => Some(text!(
                "the link target {file} cannot be read: {error}",
                "링크가 가리키는 {file}을(를) 읽을 수 없습니다: {error}"
            )),
        }
    };
    let dead = links::links(text).into_iter().filter_map(|link| Some((why(&link)?, link.span)));
    dead.map(|(message, place)| Diagnostic::new(path, &source, place, message)).collect()
}

/// Commands in the code blocks of each task, without comments. Commands before the first task have an empty task id.
/// Diagrams do not count as commands.
pub(crate) fn commands_by_task(text: &str) -> BTreeMap<String, Vec<String>> {
    let mut commands: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let (mut task, mut fenced, mut is_diagram) = (String::new(), false, false);
    for line in text.lines().map(str::trim) {
        if let Some(language) = line.strip_prefix("```") {
            fenced = !fenced;
            is_diagram = fenced && language.trim() == "mermaid";
        } else if fenced && !is_diagram {
            let code = line.split(" #").next().unwrap_or_default().trim_end();
            if !code.is_empty() && !code.starts_with('#') {
                commands.entry(task.clone()).or_default().push(code.to_owned());
            }
        } else if let Some(id) = line.strip_prefix("{{task ").and_then(|rest| rest.strip_suffix("}}")) {
            task = id.trim().to_owned();
        }
    }
    commands
}
