//! The desk as a page. Its forms work without a script, which only adds the keys.
//!
//! Invariant: all text of a submission reaches the page through the template, which escapes it.

use labkit_course::page::{MARKDOWN_OPTIONS, Page, Reader, without_title};
use labkit_reports::finding::{Finding, Subject};
use labkit_text::{Language, Text, text};
use pulldown_cmark::{Event, Parser};
use serde::Serialize;
use serde_json::{Value, json};

use super::{Desk, DifferenceView, Refusal, Standing, SubmissionView};

pub const STYLE: &str = include_str!("desk.css");
pub const SCRIPT: &str = include_str!("desk.js");
pub const SECURITY_POLICY: &str =
    "default-src 'none'; style-src 'self'; script-src 'self'; form-action 'self'; frame-ancestors 'none'";

const TEMPLATES: [(&str, &str); 2] =
    [("desk", include_str!("desk.hbs")), ("files", include_str!("files.hbs"))];

/// What a page shows besides the state of the desk.
#[derive(Default)]
pub struct Request {
    /// By default, the first pending one.
    pub student: Option<String>,
    /// The differences that the instructor has marked, if not those that cost points.
    pub marked: Option<Vec<String>>,
    /// What the last action has changed.
    pub notices: Vec<Text>,
    pub refusal: Option<Refusal>,
    pub is_closed: bool,
}

/// A field, with the student's value and the solution's.
#[derive(Serialize)]
struct Row {
    label: String,
    found: String,
    wanted: Option<String>,
}

impl Desk {
    pub fn to_html(&self, request: &Request) -> String {
        let language = self.language;
        let pending = self.pending();
        let student =
            if request.is_closed { None } else { request.student.as_deref().or(pending.first().copied()) };
        let view = student.and_then(|student| self.view(student));
        let place = pending.iter().position(|other| Some(*other) == student);
        let next = pending
            .get(place.map_or(0, |place| (place + 1) % pending.len()))
            .filter(|next| Some(**next) != student);
        let students = self.standings().map(|(id, standing)| {
            json!({"id": id, "standing": standing, "word": word(standing).in_language(language), "isShown": Some(id) == student})
        });
        let (problem, other) = match &request.refusal {
            Some(Refusal::Other(problem)) => (Some(problem.clone()), None),
            Some(Refusal::Contradiction { example, difference }) => (
                Some(contradiction(self.name_of_example(example), difference)),
                Some(
                    json!({"example": example, "name": self.name_of_example(example), "files": self.files_of_example(example)}),
                ),
            ),
            None => (None, None),
        };
        let counts = self.counts();
        let data = json!({
            "language": language.code(),
            "title": self.title.for_language(language),
            "task": task_html(&self.task),
            "settled": counts.right + counts.wrong,
            "total": counts.right + counts.wrong + counts.open,
            "counts": counts,
            "students": Vec::from_iter(students),
            "next": next,
            "last": self.last_example(),
            "notices": Vec::from_iter(request.notices.iter().map(|notice| notice.in_language(language))),
            "problem": problem.map(|problem| problem.in_language(language).replace('`', "")),
            "warning": self.warning().map(|warning| warning.in_language(language)),
            "other": other,
            "isClosed": request.is_closed,
            "work": view.map(|view| submission(&view, request.marked.as_deref(), language)),
        });
        labkit_templates::templates(&TEMPLATES, language)
            .render("desk", &data)
            .expect("the templates are checked by a test")
    }
}

/// Says that a decision cannot stand beside an earlier one.
pub fn contradiction(example: &str, difference: &Text) -> Text {
    text!("This contradicts your decision about {example}. Both submissions differ in: {difference}")
}

pub fn word(standing: Standing) -> Text {
    match standing {
        Standing::Open => text!("undecided"),
        Standing::Right => text!("right", context = "of a submission"),
        Standing::Wrong => text!("wrong", context = "of a submission"),
    }
}

/// Says how many grades a decision makes final.
pub fn settles(view: &SubmissionView<'_>) -> Text {
    match view.standing {
        Standing::Open => text!(
            "Your decision settles {count} grade." | "Your decision settles {count} grades.",
            count = view.settles
        ),
        _ => text!("Your earlier decisions make this submission {word}.", word = word(view.standing)),
    }
}

/// Warns that calling a submission right would weaken the lab.
pub fn removal(view: &SubmissionView<'_>) -> Option<Text> {
    let is_removed =
        |difference: &DifferenceView<'_>| difference.is_marked && difference.standing == Standing::Open;
    view.differences
        .iter()
        .any(is_removed)
        .then(|| text!("If you call it right, labkit stops checking the marked items for all students."))
}

fn submission(view: &SubmissionView<'_>, marked: Option<&[String]>, language: Language) -> Value {
    let mut differences = Vec::new();
    let mut accepted = Vec::new();
    for (number, difference) in (1..).zip(&view.differences) {
        let Finding { subjects, context, notes, cause, .. } = difference.finding;
        let sentences =
            context.iter().chain(notes).chain(cause).map(|sentence| sentence.in_language(language));
        let list = if difference.standing == Standing::Right { &mut accepted } else { &mut differences };
        list.push(json!({
            "id": difference.id,
            "number": number,
            "title": difference.title.for_language(language),
            "rows": Vec::from_iter(subjects.iter().flat_map(|subject| rows(subject, language))),
            "sentences": Vec::from_iter(sentences),
            "isDecided": difference.standing == Standing::Wrong,
            "isMarked": marked.map_or(difference.is_marked, |marked| marked.iter().any(|id| id == difference.id)),
            "count": difference.count,
        }));
    }
    json!({
        "student": view.student,
        "settles": settles(view).in_language(language),
        "removal": removal(view).map(|removal| removal.in_language(language)),
        "differences": differences,
        "accepted": accepted,
        "files": view.files,
        "pods": view.pods,
    })
}

fn rows(subject: &Subject, language: Language) -> impl Iterator<Item = Row> {
    subject.facts.iter().map(move |fact| Row {
        label: if fact.label.en.is_empty() { &subject.name } else { &fact.label }.in_language(language),
        found: fact.found.text().in_language(language),
        wanted: fact.wanted.as_ref().map(|wanted| wanted.text().in_language(language)),
    })
}

/// HTML in the lab's page is shown as text.
fn task_html(page: &str) -> String {
    let blocks = Page::parse(page).blocks_for(Reader::Terminal { commands: true });
    let prose = without_title(&blocks).iter().filter(|block| block.directive().is_none());
    let markdown: String = prose.map(|block| &*block.source).collect();
    let events = Parser::new_ext(&markdown, MARKDOWN_OPTIONS).map(|event| match event {
        Event::Html(html) | Event::InlineHtml(html) => Event::Text(html),
        other => other,
    });
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events);
    html
}
