//! Prints the text of a lesson without starting its lab.

use labkit_course::page::QuizId;
use labkit_course::syllabus::{Lesson, read_pages};
use labkit_course::translations::choose;
use labkit_course::{LabFolder, load_lab};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_practice::today::Section;
use labkit_screen::{Failure, Screen, Style};
use labkit_text::{Language, text};
use serde_json::json;

use crate::today::study::Study;

/// Finds a section by a word such as `2.4`, `kill-the-leader/1` or `session-2`.
pub fn find<'a>(study: &'a Study, word: &str) -> Result<Section<'a>, Failure> {
    let (name, task) = word.split_once('/').unwrap_or((word, ""));
    let is_named = |lesson: &&Lesson| lesson.name == name || lesson.number.as_deref() == Some(name);
    let Some(lesson) = study.syllabus.lessons().find(is_named) else {
        study.course.lab(name)?;
        return Err(Failure::usage(text!("an exam shows no explanations")));
    };
    if task.is_empty() {
        return Ok(Section { lesson, task: None });
    }
    match task.parse::<usize>() {
        Ok(number) if (1..=lesson.tasks.len()).contains(&number) => {
            Ok(Section { lesson, task: Some(number - 1) })
        }
        _ => Err(Failure::usage(text!("this lab has no task `{wanted}`", wanted = task))
            .next(format!("labkit review --read {name}"))),
    }
}

/// Returns the command that prints a section.
pub(crate) fn command(section: &Section<'_>) -> String {
    let lesson = section.lesson.number.as_ref().unwrap_or(&section.lesson.name);
    match section.task {
        Some(index) => format!("labkit review --read {lesson}/{}", index + 1),
        None => format!("labkit review --read {lesson}"),
    }
}

pub fn print(screen: &Screen, study: &Study, section: &Section<'_>) -> Result<(), Failure> {
    let (folder, markdown) = load(study, section.lesson, screen.language)?;
    let readme = Readme::new(&folder.lab, &markdown, screen.language, Folds::Open).with_outcomes();
    let tasks = section.lesson.tasks.iter().map(|id| Part::Task(id));
    let parts: Vec<Part<'_>> = match section.task {
        Some(index) => tasks.skip(index).take(1).collect(),
        None => [Part::Introduction].into_iter().chain(tasks).chain([Part::Lesson]).collect(),
    };
    let mut texts: Vec<String> = parts.into_iter().map(|part| readme.text(part)).collect();
    texts.retain(|text| !text.is_empty());
    if screen.json {
        screen.print_json(&json!({"title": section.title(), "text": texts.join("\n\n")}));
        return Ok(());
    }
    screen.print_prose(screen.paint(Style::Bold, section.title()));
    screen.print("");
    screen.print_prose(texts.join("\n\n"));
    Ok(())
}

/// Prints the task that a quiz belongs to, and the text that leads up to it.
pub(crate) fn print_context(
    screen: &Screen,
    study: &Study,
    lesson: &Lesson,
    id: &QuizId,
) -> Result<(), Failure> {
    let quiz = lesson.quizzes.iter().find(|quiz| quiz.id == *id);
    let task_id = quiz.and_then(|quiz| quiz.task.as_ref());
    let section = Section { lesson, task: lesson.tasks.iter().position(|task| Some(task) == task_id) };
    screen.print_prose(screen.paint(Style::Dim, text!("From {section}:", section = section.title())));
    screen.print("");
    let (folder, markdown) = load(study, lesson, screen.language)?;
    let context =
        Readme::new(&folder.lab, &markdown, screen.language, Folds::Open).text_before_quiz(id.position);
    if !context.is_empty() {
        screen.print_prose(context);
        screen.print("");
    }
    Ok(())
}

/// Returns the lab of a lesson and its page, in which variants appear as they do in the book. A chapter has an empty lab.
pub(crate) fn load(
    study: &Study,
    lesson: &Lesson,
    language: Language,
) -> Result<(LabFolder, String), Failure> {
    let folder = if lesson.is_lab() {
        load_lab(study.files.as_ref(), &lesson.folder).map_err(Failure::diagnostics)?.with_placeholders()
    } else {
        let mut chapter = LabFolder::without_tasks(&lesson.name, Default::default());
        chapter.readme = read_pages(study.files.as_ref(), &lesson.folder);
        chapter
    };
    let markdown = choose(&folder.readme, language).map_or("", |(_, page)| page.as_str());
    let markdown = labkit_course::page::without_mentions(markdown);
    Ok((folder, markdown))
}
