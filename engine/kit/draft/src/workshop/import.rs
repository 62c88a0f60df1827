//! Imports the lessons of a workshop, each in its own simulation.

use std::collections::{BTreeMap, BTreeSet};

use labkit_replay::Forks;
use labkit_text::{Language, Text, text};
use serde::{Deserialize, Serialize};

use super::course::{self, Names};
use super::goals::{self, Task};
use super::lab::Definition;
use super::lesson::{Lesson, Variables};
use super::outline::{Group, Outline};
use super::page::links::{Linked, linked_page, relink};
use super::page::{self, Usage};
use super::report::{Finding, LESSONS, LessonReport};
use super::source::Source;
use super::trial::{Legacy, Trial};
use crate::LabFiles;
use crate::cluster::unknown_images;
use crate::names::title_of_name;

const PAGES_MAX: usize = 500;
const PAGE_BYTES_MAX: usize = 512 << 10;

/// A lesson with more commands is not tried.
const COMMANDS_MAX: usize = 300;

/// The lessons of a workshop, before they are tried.
pub struct Workshop<'a> {
    source: &'a Source<'a>,
    outline: Outline,
    home: Option<Lesson>,
    lessons: Vec<Lesson>,
    names: Names,
    language: Language,
}

/// The files of a course or a lab.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Output {
    pub files: LabFiles,
    /// The path in the workshop of each file to copy.
    pub copies: BTreeMap<String, String>,
    pub lessons: Vec<LessonReport>,
    /// The pages of the workshop that the course does not have.
    pub left_out: Vec<String>,
}

/// A lesson that was tried.
#[derive(Default, Serialize, Deserialize)]
struct Imported {
    files: LabFiles,
    copies: BTreeMap<String, String>,
    report: LessonReport,
    legacy: Legacy,
    /// The messages of the commands that have failed.
    errors: Vec<String>,
}

impl<'a> Workshop<'a> {
    /// Reads all lessons of a folder. `earlier` are the names that the last import has given them.
    pub fn read(source: &'a Source<'a>, earlier: &Names) -> Result<Workshop<'a>, Text> {
        let count = source.paths.iter().filter(|path| super::source::is_page(path)).count();
        if count > PAGES_MAX {
            return Err(text!(
                "the folder has {count} pages, and a course can have {PAGES_MAX}. Name the folder that has the lessons"
            ));
        }
        let mut outline = Outline::of(source);
        let variables = Variables::of(source);
        let mut home = outline.home.as_ref().and_then(|path| read_lesson(source, &variables, path).ok());
        let mut lessons = Vec::new();
        let is_only_page = outline.groups.is_empty();
        if let Some(lesson) =
            home.take_if(|home| is_only_page || (!outline.home_is_index && home.mentions("kubectl ")))
        {
            outline.groups.insert(0, Group { title: None, pages: vec![lesson.path.clone()] });
            lessons.push(lesson);
        }
        for path in outline.groups.iter().flat_map(|group| &group.pages).skip(lessons.len()) {
            match read_lesson(source, &variables, path) {
                Ok(lesson) => lessons.push(lesson),
                Err(_) => outline.left_out.push(path.clone()),
            }
        }
        if lessons.is_empty() {
            return Err(text!("the folder has no lesson in Markdown"));
        }
        let paths: Vec<&str> = lessons.iter().map(|lesson| lesson.path.as_str()).collect();
        let names = course::names(&paths, earlier);
        Ok(Workshop { source, outline, home, language: language_of(&lessons), lessons, names })
    }

    /// Reads one page, for a lab with this name.
    pub fn of_page(source: &'a Source<'a>, path: &str, name: &str) -> Result<Workshop<'a>, Text> {
        let lessons = vec![read_lesson(source, &Variables::of(source), path)?];
        let names = BTreeMap::from([(path.to_owned(), name.to_owned())]);
        Ok(Workshop {
            source,
            outline: Outline::default(),
            home: None,
            language: language_of(&lessons),
            lessons,
            names,
        })
    }

    pub fn lesson_count(&self) -> usize {
        self.lessons.len()
    }

    /// Writes the first lesson into a folder of its own. Like [`Workshop::course`], it starts its own async runtime.
    pub fn lab(&self) -> Output {
        let Imported { files, copies, report, .. } = self.import(&self.lessons[0], &Legacy::default());
        Output { files, copies, lessons: vec![report], left_out: Vec::new() }
    }

    /// Writes a course with this id. `name` is its title, unless the workshop has one.
    pub fn course(&self, id: &str, name: &str, forks: Forks<'_>) -> Output {
        let mut imported = forks.map(&self.lessons, |lesson| self.import(lesson, &Legacy::default()));
        for index in 0..imported.len() {
            self.continue_earlier(&mut imported, index);
        }
        let title = self.outline.title.as_ref().or(self.home.as_ref().map(|home| &home.title));
        let title = title.cloned().unwrap_or_else(|| title_of_name(name));
        let mut output = self.home_page(&title);
        for Imported { files, copies, report, .. } in imported {
            let inside = |path: String| format!("{}/{path}", report.folder());
            output.files.extend(files.into_iter().map(|(path, content)| (inside(path), content)));
            output.copies.extend(copies.into_iter().map(|(path, original)| (inside(path), original)));
            output.lessons.push(report);
        }
        let course = course::file(id, &title, self.language, &self.outline.groups, &output.lessons);
        output.files.insert("course.yaml".to_owned(), course.into());
        Output { left_out: self.outline.left_out.clone(), ..output }
    }

    fn home_page(&self, title: &str) -> Output {
        let blank = Lesson { title: title.to_owned(), ..Lesson::default() };
        let home = self.home.as_ref().unwrap_or(&blank);
        let linked = self.page(home, &Trial::default(), Usage::Reading, &format!("{LESSONS}/"));
        let page = format!("{}\n\n{{{{course}}}}\n", linked.markdown.trim_end());
        let files = LabFiles::from([(self.language.markdown_file("README"), page.into())]);
        Output { files, copies: linked.copies, ..Output::default() }
    }

    /// Imports a lesson again from the end of an earlier one, if it says so, or if that mends its failures.
    fn continue_earlier(&self, imported: &mut [Imported], index: usize) {
        let lesson = &self.lessons[index];
        let earlier = &imported[..index];
        let position = match &lesson.settings.continues {
            Some(continuation) => {
                let position = match &continuation.page {
                    Some(link) => {
                        let page = linked_page(self.source, &lesson.path, link);
                        earlier.iter().position(|other| Some(&other.report.file) == page.as_ref())
                    }
                    None => earlier.iter().rposition(|other| !other.legacy.objects.is_empty()),
                };
                if position.is_none() {
                    let text = text!("the annotation `continues` finds no earlier lesson");
                    imported[index].report.notes.push(Finding { line: continuation.line, text });
                }
                position
            }
            None => imported[index]
                .errors
                .iter()
                .find_map(|error| earlier.iter().rposition(|other| other.legacy.explains(error))),
        };
        let Some(position) = position else { return };
        let mut continued = self.import(lesson, &imported[position].legacy);
        continued.report.continues = Some(imported[position].report.file.clone());
        if lesson.settings.continues.is_some() || continued.report.failures < imported[index].report.failures
        {
            imported[index] = continued;
        }
    }

    fn import(&self, lesson: &Lesson, inherited: &Legacy) -> Imported {
        let name = &self.names[&lesson.path];
        let commands = lesson.commands().count();
        let tried = match commands {
            0 => Ok(Trial::default()),
            1..=COMMANDS_MAX => Trial::run(self.source, lesson, self.language, inherited),
            _ => Err(text!(
                "the lesson has {commands} commands, and labkit tries {COMMANDS_MAX}. Split it into several pages"
            )),
        };
        let (trial, mut refusal) = match tried {
            Ok(trial) => (trial, None),
            Err(refusal) => (Trial::default(), Some(refusal)),
        };
        // A lesson of which most commands fail would only seem to be a lab.
        let tasks =
            if trial.causes.failures > trial.successes { Vec::new() } else { goals::tasks(lesson, &trial) };
        let mut lab = Definition { name, language: self.language, lesson, trial: &trial, inherited, tasks };
        let mut dropped = Vec::new();
        let verified = lab.verified(|tasks| self.page_for_test(lesson, &trial, tasks), &mut dropped);
        let mut files = verified.unwrap_or_else(|problem| {
            refusal = Some(text!("the lab cannot be written: {problem}"));
            LabFiles::new()
        });
        let (usage, tasks) = match trial.successes {
            _ if !files.is_empty() => (Usage::Lab(&lab.tasks), &lab.tasks[..]),
            // A playground has no files.
            1.. if trial.handed_out.is_empty() => (Usage::Playground, &[][..]),
            _ => (Usage::Reading, &[][..]),
        };
        let Linked { markdown, copies, notes } = self.page(lesson, &trial, usage, "../");
        let origin = text!(
            "labkit wrote this page from {file}. Edit that file, and import it again.",
            file = lesson.path.replace("--", "-")
        );
        let page = format!("{markdown}\n<!-- {} -->\n", origin.in_language(self.language));
        files.insert(self.language.markdown_file("README"), page.into());
        let changes = trial.steps.iter().flat_map(|step| &step.effect.changes);
        let stand_ins: BTreeSet<String> = changes.flat_map(|change| unknown_images(&change.after)).collect();
        let report = LessonReport {
            file: lesson.path.clone(),
            name: name.clone(),
            title: lesson.title.clone(),
            tasks: tasks.len(),
            checks: tasks.iter().map(|task| task.goals.len()).sum(),
            commands,
            failures: trial.causes.failures,
            causes: refusal
                .map(|text| Finding { line: 1, text })
                .into_iter()
                .chain(trial.causes.findings.clone())
                .collect(),
            notes: [lesson.notes.clone(), goals::stalled_workloads(&trial), dropped, notes].concat(),
            stand_ins: stand_ins.into_iter().collect(),
            continues: None,
        };
        Imported { files, copies, report, legacy: trial.legacy, errors: trial.causes.errors }
    }

    /// `lessons` is the path from the page's folder to that of all lessons.
    fn page(&self, lesson: &Lesson, trial: &Trial, usage: Usage<'_>, lessons: &str) -> Linked {
        let file = self.language.markdown_file("README");
        let address_of = |page: &str| match self.names.get(page) {
            Some(_) if page == lesson.path => Some(file.clone()),
            name => Some(format!("{lessons}{}/{file}", name?)),
        };
        relink(self.source, lesson, &page::write(lesson, trial, usage), address_of)
    }

    /// The page of a lab, with empty files for its links.
    fn page_for_test(&self, lesson: &Lesson, trial: &Trial, tasks: &[Task]) -> LabFiles {
        let linked = self.page(lesson, trial, Usage::Lab(tasks), "../");
        let copies = linked.copies.into_keys().map(|path| (path, Vec::new()));
        copies.chain([(self.language.markdown_file("README"), linked.markdown.into())]).collect()
    }
}

fn read_lesson(source: &Source<'_>, variables: &Variables, path: &str) -> Result<Lesson, Text> {
    let text = source.text(path).filter(|text| text.len() <= PAGE_BYTES_MAX);
    let limit = PAGE_BYTES_MAX >> 10;
    let text = text.ok_or_else(|| text!("{path} cannot be read, or is larger than {limit} KiB"))?;
    Ok(Lesson::read(source, variables, path, &text))
}

/// Korean lessons have many English words, so a tenth of the letters is enough.
fn language_of(lessons: &[Lesson]) -> Language {
    let prose = lessons.iter().flat_map(|lesson| &lesson.pieces).filter_map(super::lesson::Piece::text);
    let texts = prose.chain(lessons.iter().map(|lesson| lesson.title.as_str()));
    let letters = texts.flat_map(str::chars).filter(|letter| letter.is_alphabetic());
    let (korean, all) = letters.fold((0, 0), |(korean, all), letter| {
        (korean + usize::from(('가'..='힣').contains(&letter)), all + 1)
    });
    if 10 * korean > all { Language::Ko } else { Language::En }
}
