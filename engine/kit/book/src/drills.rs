//! The data of the directive `{{drills}}`: the drills that a reader can draw, the text of each application, and the
//! practice exam.

use labkit_course::drills::{Catalogue, Drill, DrillExam, Drills, question_folder};
use labkit_course::page::{Kind, Page, Reader};
use labkit_course::translations::choose;
use labkit_course::{Files, LoadedCourse};
use labkit_notation::document::decode;
use pulldown_cmark::{Options, Parser};
use serde::Serialize;
use serde_json::{Value, json};

use crate::Language;

#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct DrillsPage {
    /// JSON: the list of `Application` in `drill-history.js`.
    applications: String,
    tickets: Vec<Ticket>,
    /// JSON: `Plan` in `practice-paper.js`, or `null`.
    exam: String,
}

/// The README of an application.
#[derive(Debug, Clone, PartialEq, Serialize)]
struct Ticket {
    application: String,
    text: String,
}

impl DrillsPage {
    pub(crate) fn new(
        drills: &Drills,
        course: &LoadedCourse,
        files: &dyn Files,
        language: Language,
    ) -> DrillsPage {
        let catalogues = || drills.catalogues.iter();
        DrillsPage {
            applications: Value::from_iter(catalogues().map(|catalogue| application(catalogue, language)))
                .to_string(),
            tickets: catalogues().map(|catalogue| ticket(catalogue, language)).collect(),
            exam: json!(drills.exam.as_ref().map(|exam| plan(exam, course, files, language))).to_string(),
        }
    }
}

fn application(catalogue: &Catalogue, language: Language) -> Value {
    let index = |name: &String| catalogue.causes.keys().take_while(|own| *own != name).count();
    let row = |drill: Drill<'_>| {
        Vec::from_iter([drill.level].into_iter().chain(drill.causes.iter().map(|(name, _)| index(name))))
    };
    json!({
        "name": catalogue.application,
        "title": catalogue.title.in_language(language),
        "topics": Vec::from_iter(catalogue.causes.values().map(|cause| &cause.topic)),
        "drills": Vec::from_iter(catalogue.pool().map(row)),
    })
}

fn plan(exam: &DrillExam, course: &LoadedCourse, files: &dyn Files, language: Language) -> Value {
    let domains = exam.domains.iter().map(|domain| domain.title.in_language(language));
    // A course can take the built-in drills without the labs that teach them.
    let numbers = course.numbers();
    let taught_in = exam.taught_in.iter().filter_map(|(subject, name)| {
        let (path, folder) = course.labs.iter().find(|(_, folder)| folder.name() == name)?;
        let title = format!("{} {}", numbers[path], folder.lab.title.in_language(language));
        Some((subject, json!({"title": title, "page": format!("labs/{path}/index.html")})))
    });
    json!({
        "count": exam.drills,
        "minutes": exam.minutes,
        "passPercent": exam.pass_percent,
        "domains": Vec::from_iter(domains),
        "taughtIn": Value::from_iter(taught_in),
        "texts": Value::from_iter(exam.questions().map(|name| (name, question(files, name, language)))),
    })
}

/// Returns the text of a question as HTML, so that the book's search does not find it.
fn question(files: &dyn Files, name: &str, language: Language) -> String {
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

fn ticket(catalogue: &Catalogue, language: Language) -> Ticket {
    let readme = choose(&catalogue.readme, language).map(|(_, readme)| readme);
    let blocks =
        Page::parse(readme.map_or("", String::as_str)).blocks_for(Reader::Terminal { commands: false });
    let text = blocks.into_iter().map(|block| match block.kind {
        // The title becomes the heading of a section.
        Kind::Heading { level: 1, text } => format!("## {text}\n"),
        Kind::Directive(_) => "\n".to_owned(),
        _ => block.source.into_owned(),
    });
    let mut text: String = text.collect();
    // The page replaces these placeholders with the values of the running drill.
    for name in catalogue.variants() {
        text = text.replace(&format!("${{{name}}}"), &name.to_uppercase());
    }
    Ticket { application: catalogue.application.clone(), text }
}
