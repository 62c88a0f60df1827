//! Merges the texts that a lab's pages define, such as the paragraph after `{{hint}}`, into the content of `lab.yaml`.
//!
//! The first page that has any such text is the original. Every other page has the same texts, or none, in which case its
//! readers get those of another language.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use labkit_api::json::list;
use labkit_checks::MAY_CHANGE;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{PROBLEMS_MAX, decode, suggestion};
use labkit_notation::template::{Piece, pieces, with_escape_help};
use labkit_text::{Language, Text, text};
use serde_json::{Map, Value, json};

use super::fields::{insert_after, item_by_id};
use crate::page::{Directive, LabText, Page};
use crate::source::{Files, join};
use crate::translations::languages_of;
use crate::variants::is_template_of;

/// A field of the lab, of a task or of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Field<'a> {
    task: Option<&'a str>,
    check: Option<&'a str>,
    kind: FieldKind,
}

/// The fields of `lab.yaml` that a page can define. They are merged in this order, which affects the lab's digest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FieldKind {
    Explanation,
    /// The `hint` of a check.
    Advice,
    Hints,
    Objectives,
    Title,
}

/// The text of one directive in one page.
#[derive(Debug)]
struct Paragraph<'a> {
    kind: LabText<'a>,
    /// The directive as it is written, and its bytes in the page.
    directive: &'a str,
    span: Range<usize>,
    text: String,
}

/// The texts of one page.
#[derive(Debug)]
struct PageTexts<'a> {
    language: Language,
    path: &'a str,
    source: Arc<str>,
    fields: BTreeMap<Field<'a>, Vec<Paragraph<'a>>>,
}

/// The README in one language.
pub(super) struct PageFile {
    pub language: Language,
    pub path: String,
    pub text: String,
}

/// Returns the pages that can be read. `readme` reports the others.
pub(super) fn read_pages(files: &dyn Files, folder: &str) -> Vec<PageFile> {
    let read = |language: Language| {
        let path = join(folder, &language.markdown_file("README"));
        let text = decode(&path, &files.read(&path).ok()?).ok()?;
        Some(PageFile { language, path, text })
    };
    languages_of(files, folder, "README").into_iter().filter_map(read).collect()
}

/// Adds the texts of a lab's pages to the content of its `lab.yaml`. Returns the problems of those that do not fit.
pub(super) fn merge(files: &dyn Files, folder: &str, lab: &mut Value) -> Vec<Diagnostic> {
    let sources = read_pages(files, folder);
    let mut problems = Vec::new();
    let mut pages = Vec::new();
    for PageFile { language, path, text } in &sources {
        let mut page =
            PageTexts { language: *language, path, source: text.as_str().into(), fields: BTreeMap::new() };
        page.collect(text, lab, &mut problems);
        if !page.fields.is_empty() {
            pages.push(page);
        }
    }
    let Some((original, translations)) = pages.split_first() else { return problems };
    // A text with a mistake has been left out, and would be reported again as missing.
    if problems.is_empty() {
        for translation in translations {
            problems.extend(original.missing_in(translation));
            problems.extend(translation.missing_in(original));
        }
    }
    problems.truncate(PROBLEMS_MAX);
    for (field, paragraphs) in &original.fields {
        let mut texts = Vec::new();
        for (index, paragraph) in paragraphs.iter().enumerate() {
            texts.push(in_all_languages(&pages, field, index, paragraph.kind));
        }
        let value = if field.is_list() { Some(Value::Array(texts)) } else { texts.into_iter().next() };
        if let (Some(owner), Some(value)) = (field.owner(lab), value) {
            let earlier = field.earlier_fields(owner);
            insert_after(owner, earlier, field.name(), value);
        }
    }
    problems
}

/// Returns a field's text with this index as `lab.yaml` would have it: a mapping with an entry for each language.
fn in_all_languages<'a>(
    pages: &[PageTexts<'a>],
    field: &Field<'a>,
    index: usize,
    kind: LabText<'_>,
) -> Value {
    let mut entries = conditions(kind);
    for page in pages {
        if let Some(paragraph) = page.paragraph(field, index) {
            entries.insert(page.language.code().to_owned(), json!(paragraph.text));
        }
    }
    Value::Object(entries)
}

/// Returns the fields of a hint that say when it is shown.
fn conditions(kind: LabText<'_>) -> Map<String, Value> {
    let LabText::Hint { after_failed, until_passed } = kind else { return Map::new() };
    let fields = [("afterFailed", after_failed), ("untilPassed", until_passed)].into_iter();
    fields.filter_map(|(name, check)| Some((name.to_owned(), json!(check?)))).collect()
}

impl<'a> Field<'a> {
    /// `task` is the task in whose section the text is.
    fn of(kind: LabText<'a>, task: Option<&'a str>) -> Result<Field<'a>, Text> {
        let (check, field_kind) = match kind {
            LabText::Objective => return Ok(Field { task: None, check: None, kind: FieldKind::Objectives }),
            LabText::Title { check } => (check, FieldKind::Title),
            LabText::Hint { .. } => (None, FieldKind::Hints),
            LabText::Advice { check } => (Some(check), FieldKind::Advice),
            LabText::Explanation => (None, FieldKind::Explanation),
        };
        if task.is_none() {
            return Err(text!("this text belongs to a task; move it below that task's {{{{task ID}}}}"));
        }
        Ok(Field { task, check, kind: field_kind })
    }

    /// The key in `lab.yaml`.
    fn name(self) -> &'static str {
        match self.kind {
            FieldKind::Explanation => "explanation",
            FieldKind::Advice => "hint",
            FieldKind::Hints => "hints",
            FieldKind::Objectives => "objectives",
            FieldKind::Title => "title",
        }
    }

    fn is_list(self) -> bool {
        matches!(self.kind, FieldKind::Objectives | FieldKind::Hints)
    }

    /// Returns the lab, the task or the check that has this field.
    fn owner(self, lab: &mut Value) -> Option<&mut Value> {
        let Some(task) = self.task else { return Some(lab) };
        let task = item_by_id(lab, "tasks", task)?;
        match self.check {
            Some(check) => item_by_id(task, "checks", check),
            None => Some(task),
        }
    }

    /// Returns the fields that usually precede this one in `lab.yaml`.
    fn earlier_fields(self, owner: &Value) -> &'static [&'static str] {
        let has_setup = owner.get("setup").is_some();
        match self.kind {
            FieldKind::Objectives => &["title", "minutes", "picture", "anyOrder"],
            FieldKind::Title => &["id"],
            FieldKind::Advice => &["id", "title", "points", "after"],
            // The explanation is merged first, so the hints precede it.
            FieldKind::Explanation | FieldKind::Hints if has_setup => &["setup", "hints"],
            FieldKind::Explanation | FieldKind::Hints => &["id", "title", "mayChange", "hints"],
        }
    }
}

impl<'a> PageTexts<'a> {
    /// Adds the texts of a page that fit the lab, and reports the others.
    fn collect(&mut self, text: &'a str, lab: &mut Value, problems: &mut Vec<Diagnostic>) {
        let page = Page::parse(text);
        let mut task = None;
        for block in &page.blocks {
            task = block.task().or(task);
            let Some(Directive::Text(kind)) = block.directive() else { continue };
            let span = block.trimmed_span();
            let paragraph =
                Paragraph { kind, directive: &text[span.clone()], span, text: page.paragraph_of(block) };
            if let Err(problem) = self.add(paragraph, task, lab)
                && problems.len() < PROBLEMS_MAX
            {
                problems.push(*problem);
            }
        }
    }

    fn add(
        &mut self,
        paragraph: Paragraph<'a>,
        task: Option<&'a str>,
        lab: &mut Value,
    ) -> Result<(), Box<Diagnostic>> {
        let problem = |message: Text| self.problem(&paragraph, message);
        let field = Field::of(paragraph.kind, task).map_err(problem)?;
        if let Some(id) = field.task {
            // `readme` reports an unknown task.
            let Some(task) = item_by_id(lab, "tasks", id) else { return Ok(()) };
            validate_checks(paragraph.kind, task).map_err(problem)?;
        }
        if field.owner(lab).is_some_and(|owner| owner.get(field.name()).is_some()) {
            let message = text!(
                "lab.yaml already has `{name}` here; keep it in one of the two files",
                name = field.name()
            );
            return Err(problem(message).into());
        }
        if !field.is_list()
            && let Some(first) = self.paragraph(&field, 0)
        {
            let line = self.problem(first, Text::default()).line;
            return Err(problem(text!("this text is already defined on line {line}")).into());
        }
        self.validate_templates(&paragraph, lab)?;
        self.fields.entry(field).or_default().push(paragraph);
        Ok(())
    }

    /// Fails if a paragraph has a template that is not one of the lab's variants.
    fn validate_templates(&self, paragraph: &Paragraph<'_>, lab: &Value) -> Result<(), Box<Diagnostic>> {
        let variants: Vec<_> =
            lab["variants"].as_object().into_iter().flat_map(Map::keys).map(String::as_str).collect();
        // A text with an unclosed `${` has no templates.
        for piece in pieces(&paragraph.text).unwrap_or_default() {
            if let Piece::Expression(expression) = piece
                && !variants.iter().any(|name| is_template_of(&expression, name))
            {
                let help = suggestion(&expression, variants.iter().copied());
                let problem = self.problem(paragraph, text!("unknown variant `{expression}`; {help}"));
                return Err(with_escape_help(problem, &expression).into());
            }
        }
        Ok(())
    }

    fn paragraph(&self, field: &Field<'a>, index: usize) -> Option<&Paragraph<'a>> {
        self.fields.get(field)?.get(index)
    }

    /// Reports the first text of each field that the other page does not have at the same position.
    fn missing_in(&self, other: &PageTexts<'a>) -> Vec<Diagnostic> {
        let file = other.language.markdown_file("README");
        let mut problems = Vec::new();
        for (field, paragraphs) in &self.fields {
            let kind_in_other = |index: usize| Some(other.paragraph(field, index)?.kind);
            let mut numbered = paragraphs.iter().enumerate();
            if let Some((_, paragraph)) =
                numbered.find(|(index, paragraph)| kind_in_other(*index) != Some(paragraph.kind))
            {
                let message =
                    text!("{file} has no `{directive}` at this position", directive = paragraph.directive);
                let help = text!("give every language the same texts, and its hints in the same order");
                problems.push(self.problem(paragraph, message).with_help(help));
            }
        }
        problems
    }

    fn problem(&self, paragraph: &Paragraph<'_>, message: Text) -> Diagnostic {
        Diagnostic::new(self.path, &self.source, paragraph.span.clone(), message)
    }
}

/// Fails if a directive names a check that its task does not have.
fn validate_checks(kind: LabText<'_>, task: &Value) -> Result<(), Text> {
    let mut known: Vec<_> = list(task, "checks").iter().filter_map(|check| check["id"].as_str()).collect();
    let named = match kind {
        LabText::Hint { after_failed, until_passed } => {
            known.extend(task.get("mayChange").map(|_| MAY_CHANGE));
            [after_failed, until_passed]
        }
        LabText::Title { check } => [check, None],
        LabText::Advice { check } => [Some(check), None],
        LabText::Objective | LabText::Explanation => [None, None],
    };
    let Some(check) = named.into_iter().flatten().find(|check| !known.contains(check)) else { return Ok(()) };
    let help = suggestion(check, known.iter().copied());
    Err(text!("this task has no check `{check}`; {help}"))
}
