//! Reads a YAML file into its Rust type: decodes, parses, fills in variants, converts earlier formats, validates
//! against the schema and deserializes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Fields, Part, add_quote_help, with_plain_spaces};
use labkit_notation::schema::SchemaValidator;
use labkit_notation::template::{self, Pass};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::{aliases, earlier, scalars};
use crate::schema;
use crate::source::Files;
use crate::variants::template_values;

/// Type of a file. It selects the schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FileKind {
    Cause,
    Course,
    DrillExam,
    Images,
    Lab,
    Policy,
    Submission,
}

/// A file that is valid according to its schema.
pub(super) struct LoadedFile<T> {
    pub document: Document,
    /// Content of the file, before templates are filled in and earlier formats are converted.
    pub value: Value,
    pub typed: T,
}

static CAUSE: LazyLock<SchemaValidator> = LazyLock::new(|| SchemaValidator::new(schema::cause));
static COURSE: LazyLock<SchemaValidator> = LazyLock::new(|| SchemaValidator::new(schema::course));
static LAB: LazyLock<SchemaValidator> = LazyLock::new(|| SchemaValidator::new(schema::lab));
static POLICY: LazyLock<SchemaValidator> = LazyLock::new(|| SchemaValidator::new(schema::policy));
static SUBMISSION: LazyLock<SchemaValidator> = LazyLock::new(|| SchemaValidator::new(schema::submission));

impl FileKind {
    /// Validates a document. The schemas of files that a process reads only once are not kept.
    fn violations(self, document: &Document, content: &Value) -> Vec<Diagnostic> {
        match self {
            FileKind::Cause => CAUSE.check(document, content),
            FileKind::Course => COURSE.check(document, content),
            FileKind::DrillExam => SchemaValidator::new(schema::drill_exam).check(document, content),
            FileKind::Images => SchemaValidator::new(schema::images).check(document, content),
            FileKind::Lab => LAB.check(document, content),
            FileKind::Policy => POLICY.check(document, content),
            FileKind::Submission => SUBMISSION.check(document, content),
        }
    }
}

/// Reads a file and fills in the given variant values.
pub(super) fn read<T: DeserializeOwned>(
    files: &dyn Files,
    path: &str,
    kind: FileKind,
    variants: &BTreeMap<String, Value>,
) -> Result<LoadedFile<T>, Vec<Diagnostic>> {
    read_with(files, path, kind, |_, _| Ok(variants.clone()))
}

/// Reads a file. `prepare` can add to the parsed content, and returns the values of its variants.
pub(super) fn read_with<T: DeserializeOwned>(
    files: &dyn Files,
    path: &str,
    kind: FileKind,
    mut prepare: impl FnMut(&Document, &mut Value) -> Result<BTreeMap<String, Value>, Vec<Diagnostic>>,
) -> Result<LoadedFile<T>, Vec<Diagnostic>> {
    let bytes = files.read(path).map_err(|error| vec![Diagnostic::unreadable(path, &error)])?;
    let text = Document::text(path, &bytes).map_err(|problem| vec![problem])?;
    let schema = (!is_validated(files, path, kind)).then_some(kind);
    let mut loaded = read_text(path, &text, schema, &mut prepare);
    if loaded.is_err()
        && let Some(plain) = with_plain_spaces(&text)
    {
        loaded = read_text(path, &plain, schema, &mut prepare);
    }
    loaded.map_err(|problems| problems.into_iter().map(add_quote_help).collect())
}

/// Reads some fields of a file as they are written, without validating it. To learn why that fails, use [`read`].
pub(crate) fn read_fields<T: DeserializeOwned>(files: &dyn Files, path: &str, fields: Fields) -> Option<T> {
    let text = Document::text(path, &files.read(path).ok()?).ok()?;
    serde_json::from_value(Document::parse_fields(&text, fields)?).ok()
}

/// Whether a file is known to be valid, so that its schema can be skipped.
///
/// A browser gets only labs that the book's build has validated, and compiling a schema would delay their start.
pub(super) fn is_validated(files: &dyn Files, path: &str, kind: FileKind) -> bool {
    files.are_validated()
        || files.is_built_in(path)
        || (cfg!(target_family = "wasm")
            && matches!(kind, FileKind::Cause | FileKind::Course | FileKind::Lab))
}

fn read_text<T: DeserializeOwned>(
    path: &str,
    text: &str,
    schema: Option<FileKind>,
    prepare: &mut impl FnMut(&Document, &mut Value) -> Result<BTreeMap<String, Value>, Vec<Diagnostic>>,
) -> Result<LoadedFile<T>, Vec<Diagnostic>> {
    let mut document = Document::parse(path, text)?;
    // A check may write the fields of its `cel` next to it.
    let checks = scalars::check_pointers(&document.value());
    let paths: BTreeSet<Vec<&str>> = checks.iter().map(|pointer| without_indexes(pointer)).collect();
    for path in paths {
        document.nest(&path, "cel", &schema::BESIDE_CEL);
    }
    let mut value = scalars::content(&document);
    earlier::keep_positions(&mut document, &value);
    let variants = prepare(&document, &mut value)?;
    let typed = deserialize(&document, &value, schema, &variants)?;
    Ok(LoadedFile { document, value, typed })
}

fn without_indexes(pointer: &str) -> Vec<&str> {
    pointer.split('/').skip(1).filter(|segment| segment.parse::<usize>().is_err()).collect()
}

/// Fills variant values into the content of a file, and validates the result.
pub(super) fn deserialize<T: DeserializeOwned>(
    document: &Document,
    value: &Value,
    schema: Option<FileKind>,
    variants: &BTreeMap<String, Value>,
) -> Result<T, Vec<Diagnostic>> {
    let mut content = value.clone();
    aliases::fill_in_samples(&mut content);
    template::substitute(&mut content, &template_values(variants), Pass::First);
    let internal = earlier::convert(&mut content);
    let problems = schema.map_or_else(Vec::new, |kind| kind.violations(document, &content));
    if !problems.is_empty() {
        return Err(problems);
    }
    internal.deserialize(content).map_err(|error| vec![document.problem("", Part::Value, error.to_string())])
}
