//! The data of the directive `{{exam}}`: the rules of the practice exam, and the texts of its questions.

use std::collections::BTreeMap;

use labkit_course::drills::{DrillExam, question_folder};
use labkit_course::page::{Kind, Page, Reader};
use labkit_course::{Files, LoadedCourse};
use labkit_notation::document::decode;
use pulldown_cmark::{Options, Parser};
use serde::Serialize;

use crate::Language;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ExamPage {
    count: u16,
    minutes: u32,
    pass_percent: u32,
    domains: Vec<DomainShare>,
    /// An [`ExamPlan`] as JSON, for the page's script.
    plan: String,
}

/// The counterpart of `Plan` in `practice-paper.js`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ExamPlan<'a> {
    count: u16,
    minutes: u32,
    pass_percent: u32,
    /// The titles of the domains.
    domains: Vec<&'a String>,
    taught_in: BTreeMap<String, Lesson>,
    /// The HTML of each question, by its name.
    texts: BTreeMap<&'a String, String>,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
struct DomainShare {
    title: String,
    percent: u32,
}

/// The lab that teaches a question or a topic.
#[derive(Serialize)]
struct Lesson {
    title: String,
    page: String,
}

impl ExamPage {
    pub(crate) fn new(
        exam: &DrillExam,
        course: &LoadedCourse,
        files: &dyn Files,
        language: Language,
    ) -> ExamPage {
        let total: u32 = exam.domains.iter().map(|domain| u32::from(domain.weight)).sum();
        let domains = exam.domains.iter().map(|domain| DomainShare {
            title: domain.title.in_language(language),
            percent: (100 * u32::from(domain.weight) + total / 2) / total,
        });
        let domains: Vec<DomainShare> = domains.collect();
        let titles: Vec<&String> = domains.iter().map(|domain| &domain.title).collect();
        let texts: BTreeMap<&String, String> =
            exam.questions().map(|name| (name, question(files, name, language))).collect();
        let plan = ExamPlan {
            count: exam.drills,
            minutes: exam.minutes,
            pass_percent: exam.pass_percent,
            domains: titles,
            taught_in: lessons(exam, course, language),
            texts,
        };
        let plan = serde_json::to_string(&plan).expect("a plan is plain data");
        ExamPage { count: exam.drills, minutes: exam.minutes, pass_percent: exam.pass_percent, domains, plan }
    }
}

/// Returns the lab that teaches each question or topic. Some may have none, because a course can take the built-in
/// drills without their labs.
fn lessons(exam: &DrillExam, course: &LoadedCourse, language: Language) -> BTreeMap<String, Lesson> {
    let numbers = course.numbers();
    let lessons = exam.taught_in.iter().filter_map(|(subject, name)| {
        let (path, folder) = course.labs.iter().find(|(_, folder)| folder.name() == name)?;
        let title = format!("{} {}", numbers[path], folder.lab.title.in_language(language));
        Some((subject.clone(), Lesson { title, page: format!("labs/{path}/index.html") }))
    });
    lessons.collect()
}

/// Returns the text of a question as HTML, so that the book's search does not find it.
fn question(files: &dyn Files, name: &str, language: Language) -> String {
    // A README that cannot be read counts as missing, so that the English one takes its place.
    let readme = [language, Language::En].into_iter().find_map(|language| {
        let path = format!("{}/{}", question_folder(name), language.markdown_file("README"));
        decode(&path, &files.read(&path).ok()?).ok()
    });
    let readme = readme.unwrap_or_default();
    let blocks = Page::parse(&readme).blocks_for(Reader::Exam).into_iter();
    let text = blocks.map(|block| match block.kind {
        Kind::Heading { level: 1, .. } | Kind::Directive(_) => "\n".to_owned(),
        _ => block.source.into_owned(),
    });
    let mut html = String::new();
    let text: String = text.collect();
    pulldown_cmark::html::push_html(&mut html, Parser::new_ext(&text, Options::ENABLE_TABLES));
    html
}
