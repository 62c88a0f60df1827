//! What a course teaches, and on which page: its sessions, labs, tasks and quizzes, and the questions of its practice exam.
//! A student's record refers to these, and a book contains them as JSON.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_notation::document::{Fields, decode};
use labkit_text::{Language, Text};
use regex::{Captures, Regex};
use serde::{Deserialize, Serialize};

use crate::course::{Course, CourseSession};
use crate::drills::{QUESTIONS, question_folder};
use crate::load::read_fields;
use crate::page::{Kind, Page, PlacedQuiz, QuizId, without_markup, without_mentions};
use crate::source::{Files, join};
use crate::summary::LabSummary;
use crate::translations::{choose, possible_languages};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Syllabus {
    pub sessions: Vec<Session>,
    /// The labs in `drills/questions/`, by name.
    pub questions: BTreeMap<String, Question>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Session {
    pub id: String,
    pub title: Text,
    /// Its chapter, if it has one, and then its labs.
    pub lessons: Vec<Lesson>,
}

/// The page of a lab, or the chapter of a session.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Lesson {
    /// The name of the lab, or the id of the session.
    pub name: String,
    /// Relative to the course.
    pub folder: String,
    /// Only a lab has one.
    pub number: Option<String>,
    pub title: Text,
    /// The ids of the tasks.
    pub tasks: Vec<String>,
    /// The quizzes with options. An open question has no wrong answer.
    pub quizzes: Vec<LessonQuiz>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct LessonQuiz {
    pub id: QuizId,
    /// The task that it is part of.
    pub task: Option<String>,
    /// The last paragraph of its question, as plain text.
    pub question: Text,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Question {
    pub title: Text,
    pub minutes: u32,
}

impl Syllabus {
    /// Builds the syllabus of a course. `find_lab` returns the lab in a folder.
    ///
    /// Exam handouts are left out, and so are files that cannot be read: the commands that use them report why.
    pub fn of<L: Into<LabSummary>>(
        files: &dyn Files,
        course: &Course,
        find_lab: impl Fn(&str) -> Option<L>,
    ) -> Syllabus {
        let for_lists = files.for_lists();
        let files = for_lists.as_deref().unwrap_or(files);
        let find_lab = |folder: &str| -> Option<LabSummary> { find_lab(folder).map(Into::into) };
        let numbers = course.numbers(|folder| find_lab(folder)?.metadata.number);
        let mut sessions = Vec::new();
        for session in &course.sessions {
            let mut lessons = Vec::new();
            // If the folder of a session is a lab, its README belongs to the lab.
            if find_lab(&session.id).is_none() {
                lessons.extend(Lesson::of_chapter(files, session));
            }
            for entry in &session.labs {
                if let Some(lab) = find_lab(&entry.lab)
                    && lab.mode().shows_results()
                {
                    lessons.push(Lesson::of_lab(files, &entry.lab, &numbers[&entry.lab], &lab));
                }
            }
            sessions.push(Session { id: session.id.clone(), title: session.title.clone(), lessons });
        }
        let mut questions = BTreeMap::new();
        for name in files.list(QUESTIONS) {
            if let Some(question) = read_question(files, &name) {
                questions.insert(name, question);
            }
        }
        Syllabus { sessions, questions }
    }

    pub fn lessons(&self) -> impl Iterator<Item = &Lesson> {
        self.sessions.iter().flat_map(|session| &session.lessons)
    }

    pub fn lab(&self, name: &str) -> Option<&Lesson> {
        self.lessons().find(|lesson| lesson.is_lab() && lesson.name == name)
    }

    /// Finds a quiz although its author has moved it or edited its question. After both, it counts as removed.
    pub fn find_quiz(&self, wanted: &QuizId) -> Option<(&Lesson, &LessonQuiz)> {
        let mut best = None;
        let mut best_likeness = Likeness::default();
        for lesson in self.lessons() {
            for quiz in &lesson.quizzes {
                let likeness = Likeness::between(&quiz.id, wanted);
                if (likeness.same_question || likeness.same_place) && likeness > best_likeness {
                    best = Some((lesson, quiz));
                    best_likeness = likeness;
                }
            }
        }
        best
    }
}

/// How much two quizzes have in common. An earlier field outweighs the later ones.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    same_question: bool,
    same_place: bool,
    same_page: bool,
}

impl Likeness {
    fn between(one: &QuizId, other: &QuizId) -> Likeness {
        let same_page = one.page == other.page;
        Likeness {
            same_question: one.digest == other.digest,
            same_place: same_page && one.position == other.position,
            same_page,
        }
    }
}

impl Lesson {
    fn of_lab(files: &dyn Files, folder: &str, number: &str, lab: &LabSummary) -> Lesson {
        let name = &lab.metadata.name;
        Lesson {
            name: name.clone(),
            folder: folder.to_owned(),
            number: Some(number.to_owned()),
            title: lab.title.clone(),
            tasks: lab.tasks.iter().map(|task| task.id.clone()).collect(),
            quizzes: quizzes_of(name, &read_pages(files, folder)),
        }
    }

    fn of_chapter(files: &dyn Files, session: &CourseSession) -> Option<Lesson> {
        let pages = read_pages(files, &session.id);
        if pages.is_empty() {
            return None;
        }
        Some(Lesson {
            name: session.id.clone(),
            folder: session.id.clone(),
            number: None,
            title: session.title.clone(),
            tasks: Vec::new(),
            quizzes: quizzes_of(&session.id, &pages),
        })
    }

    pub fn is_lab(&self) -> bool {
        self.number.is_some()
    }

    /// Its address, relative to the book in one language.
    pub fn href(&self) -> String {
        format!("labs/{}/index.html", self.folder)
    }
}

/// Returns the quizzes with options of the lesson `name`. They have the same IDs in all languages of its page.
pub fn quizzes_of(name: &str, pages: &BTreeMap<Language, String>) -> Vec<LessonQuiz> {
    let parsed: BTreeMap<Language, Vec<PlacedQuiz<'_>>> =
        pages.iter().map(|(language, markdown)| (*language, Page::parse_quizzes(markdown))).collect();
    let Some((_, original)) = choose(&parsed, Language::En) else { return Vec::new() };
    let mut quizzes = Vec::new();
    for placed in original.iter().filter(|placed| !placed.quiz.options.is_empty()) {
        let translations = parsed.iter().filter_map(|(language, of_page)| {
            let translated = of_page.iter().find(|other| other.position == placed.position)?;
            Some((*language, last_paragraph(&translated.quiz.question)))
        });
        quizzes.push(LessonQuiz {
            id: QuizId::new(name, placed.position, &placed.quiz),
            task: placed.task.map(str::to_owned),
            question: Text::from_languages(translations).expect("the original is among the pages"),
        });
    }
    quizzes
}

/// Returns the last paragraph as plain text. As in the book, the variant `port` appears as `PORT`.
fn last_paragraph(markdown: &str) -> String {
    static VARIANT: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\$\{(\w+)\}").expect("the pattern is valid"));
    let page = Page::parse(markdown);
    let mut paragraphs = page.blocks.split(|block| block.kind != Kind::Prose);
    let lines = paragraphs.rfind(|lines| !lines.is_empty()).unwrap_or_default();
    let paragraph = lines.iter().map(|line| line.source.trim()).collect::<Vec<_>>().join(" ");
    let plain = without_markup(&without_mentions(&paragraph), |_| String::new());
    VARIANT.replace_all(&plain, |variant: &Captures<'_>| variant[1].to_uppercase()).into_owned()
}

/// Reads the README of a folder in each of its languages.
pub fn read_pages(files: &dyn Files, folder: &str) -> BTreeMap<Language, String> {
    let mut pages = BTreeMap::new();
    for language in possible_languages(files, folder) {
        if let Some(page) = read_text(files, &join(folder, &language.markdown_file("README"))) {
            pages.insert(language, page);
        }
    }
    pages
}

fn read_question(files: &dyn Files, name: &str) -> Option<Question> {
    const FIELDS: Fields = Fields::Keys(&[("title", Fields::All), ("minutes", Fields::All)]);
    read_fields(files, &join(&question_folder(name), "lab.yaml"), FIELDS)
}

fn read_text(files: &dyn Files, path: &str) -> Option<String> {
    decode(path, &files.read(path).ok()?).ok()
}
