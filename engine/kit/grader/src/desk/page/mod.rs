//! The desk as a page. Its forms work without a script, which adds the keys and keeps the scroll positions.
//! `form` carries out what they ask for.
//!
//! Invariant: all text of a submission reaches the page through the template, which escapes it.

mod form;

use labkit_course::page::MARKDOWN_OPTIONS;
use labkit_gradebook::signed;
use labkit_reports::finding::{Finding, Subject};
use labkit_text::{Language, Text, text};
use pulldown_cmark::{Event, Parser};
use serde::Serialize;
use serde_json::{Value, json};

use super::{Desk, DifferenceView, ItemView, Leaving, Refusal, RubricView, Standing, SubmissionView};
pub use form::Form;

pub const STYLE: &str = include_str!("desk.css");
pub const SCRIPT: &str = include_str!("desk.js");
/// An empty page with the style and the script, for a frame whose parent sends the forms.
pub const FRAME: &str = include_str!("frame.html");
pub const SECURITY_POLICY: &str = "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; \
    form-action 'self'; frame-ancestors 'self'";

const TEMPLATES: [(&str, &str); 3] = [
    ("desk", include_str!("desk.hbs")),
    ("files", include_str!("files.hbs")),
    ("rubric", include_str!("rubric.hbs")),
];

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
    /// Whether that action can have changed a grade.
    pub has_changed: bool,
    pub leaving: Option<Leaving>,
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
        let is_closed = request.leaving.is_some();
        let student = if is_closed { None } else { request.student.as_deref().or_else(|| self.first()) };
        let view = student.and_then(|student| self.view(student));
        let group = view.as_ref().map(|view| self.group(view.student)).unwrap_or_default();
        let students = self.standings().map(|(id, standing)| {
            json!({
                "id": id,
                "standing": standing,
                "word": word(standing).in_language(language),
                "isShown": Some(id) == student,
                "isInGroup": group.len() > 1 && group.contains(&id),
            })
        });
        let rubrics = student.map(|student| self.rubrics(student)).unwrap_or_default();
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
            "next": student.and_then(|student| self.next(student)),
            "hasFacts": self.has_facts(),
            "hasUndecided": !self.pending().is_empty(),
            "group": (group.len() > 1).then_some(group.len()),
            "rubrics": Vec::from_iter(rubrics.iter().map(|view| rubric(view, language))),
            "last": self.last_example(),
            "notices": Vec::from_iter(request.notices.iter().map(|notice| notice.in_language(language))),
            "problem": problem.map(|problem| problem.in_language(language).replace('`', "")),
            "warning": self.warning().map(|warning| warning.in_language(language)),
            "other": other,
            "isClosed": is_closed,
            "work": view.map(|view| submission(self, &view, request.marked.as_deref())),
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
pub fn settles(desk: &Desk, view: &SubmissionView<'_>) -> Text {
    match view.standing {
        Standing::Open => text!(
            "Your decision settles {count} grade." | "Your decision settles {count} grades.",
            count = view.settles
        ),
        _ if desk.marks.needs_marks(view.student) => text!("The grade is pending until you have marked it."),
        Standing::Right if desk.marks.has_deduction(view.student) => {
            text!("Your marks make this submission wrong.")
        }
        Standing::Right if !desk.has_facts() => text!("It passes all checks."),
        Standing::Wrong if !desk.has_facts() => text!("It fails some checks."),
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

fn submission(desk: &Desk, view: &SubmissionView<'_>, marked: Option<&[String]>) -> Value {
    let language = desk.language;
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
        "isOpen": view.standing == Standing::Open,
        "settles": settles(desk, view).in_language(language),
        "removal": removal(view).map(|removal| removal.in_language(language)),
        "differences": differences,
        "accepted": accepted,
        "files": view.files,
        "pods": view.pods,
    })
}

fn rubric(view: &RubricView<'_>, language: Language) -> Value {
    let item = |ItemView { label, item, is_applied, is_applied_to_group, count }: &ItemView| {
        json!({
            "question": view.mark.question,
            "pointsMax": view.mark.points_max,
            "label": label.to_uppercase(),
            "hasKey": label.len() == 1,
            "name": item.name,
            "text": item.text,
            "points": item.points.to_string(),
            "signed": signed(item.points),
            "isDeduction": item.points < 0.0,
            "isApplied": is_applied,
            "isAppliedToGroup": is_applied_to_group,
            "count": count,
        })
    };
    let mark = view.mark;
    json!({
        "question": mark.question,
        "isOfSubmission": mark.is_of_submission(),
        "title": view.title.in_language(language).replace('`', ""),
        "answer": view.answer,
        "score": view.score(),
        "items": Vec::from_iter(view.items.iter().map(item)),
        "points": mark.points.map(|points| points.to_string()).unwrap_or_default(),
        "pointsMax": mark.points_max,
        "comment": mark.comment,
        "hasOwnFields": (!mark.is_of_submission() && view.items.is_empty()) || mark.points.is_some_and(|points| points != 0.0) || !mark.comment.is_empty(),
        "replaced": view.replaced.as_ref().map(|replaced| replaced.in_language(language)),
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
fn task_html(markdown: &str) -> String {
    let events = Parser::new_ext(markdown, MARKDOWN_OPTIONS).map(|event| match event {
        Event::Html(html) | Event::InlineHtml(html) => Event::Text(html),
        other => other,
    });
    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, events);
    html
}
