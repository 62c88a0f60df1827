//! Parses YAML into a tree with the position of every key and value. Limits on size, depth and alias expansion protect
//! against malicious files. Duplicate keys and tags are refused.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use labkit_api::yaml_events;
use labkit_text::{Text, text};
use saphyr::{Scalar, ScalarStyle, Tag};
use saphyr_parser::{Event, Span};
use serde_json::{Map, Value};

use super::decode::decode;
use super::fields::{Fields, Selection};
use super::lookalikes::{find_cause, invalid_yaml};
use super::scalars::{anchor_id, is_ambiguous};
use crate::FILE_BYTES_MAX;
use crate::diagnostic::Diagnostic;

/// Maximum nesting depth.
pub const DEPTH_MAX: usize = 100;
/// Maximum number of values in a document.
pub const VALUES_MAX: usize = 1_000_000;
/// Maximum number of values in a document with aliases, after they are expanded.
const EXPANDED_VALUES_MAX: usize = 50_000;
/// Number of bytes after which a long text counts as an additional value.
const TEXT_BYTES_PER_VALUE: usize = 256;
/// Maximum number of problems reported for one document.
pub const PROBLEMS_MAX: usize = 100;

/// A YAML document with its source text and positions.
#[derive(Debug, Clone)]
pub struct Document {
    pub file: String,
    pub source: Arc<str>,
    root: Node,
    /// JSON pointers, each with the one that is located in its place.
    redirects: Vec<(String, String)>,
}

#[derive(Debug, Clone)]
struct Node {
    /// Byte range in the source.
    span: Range<usize>,
    /// Number of values in this node, including itself.
    value_count: usize,
    kind: Kind,
}

#[derive(Debug, Clone)]
enum Kind {
    /// A value, and its source text if that is ambiguous.
    Scalar(Value, Option<String>),
    Sequence(Vec<Node>),
    Mapping(Vec<Entry>),
}

#[derive(Debug, Clone)]
struct Entry {
    key: String,
    key_span: Range<usize>,
    value: Node,
}

/// The key or the value of a mapping entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    Key,
    Value,
}

impl Document {
    /// Decodes the bytes of a file to the text that [`Document::parse`] takes. Fails if the file is too large or binary.
    pub fn text(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
        if bytes.len() <= FILE_BYTES_MAX {
            return decode(file, bytes);
        }
        let message = text!(
            "the file size of {size} KiB exceeds the limit of {most} KiB",
            size = bytes.len() / 1024,
            most = FILE_BYTES_MAX / 1024
        );
        Err(Diagnostic::of_file(file, message).with_help(text!("move unrelated data to another file")))
    }

    /// Parses a file with a single document. Reports all problems that can be found without a schema.
    pub fn parse(file: &str, text: &str) -> Result<Document, Vec<Diagnostic>> {
        Document::parse_selection(file, text, Fields::All)
    }

    /// Returns at least these fields of a document. Mistakes in the others may go unnoticed.
    pub fn parse_fields(text: &str, fields: Fields) -> Option<Value> {
        // An alias can have its anchor in a field that was skipped.
        let parsed = Document::parse_selection("", text, fields).or_else(|_| Document::parse("", text));
        Some(parsed.ok()?.value())
    }

    fn parse_selection(file: &str, text: &str, fields: Fields) -> Result<Document, Vec<Diagnostic>> {
        let source: Arc<str> = text.into();
        let mut reader = Reader::new(file, &source);
        let root = reader.read(fields);
        match root {
            Some(root) if reader.problems.is_empty() => {
                Ok(Document { file: file.to_owned(), source, root, redirects: Vec::new() })
            }
            _ => Err(reader.problems),
        }
    }

    /// Returns the content without its positions.
    pub fn value(&self) -> Value {
        self.root.to_value(|value, _| value.clone())
    }

    /// Returns a tree of the same shape, with the source text of the ambiguous scalars, and null for all others.
    pub fn spellings(&self) -> Value {
        self.root.to_value(|_, spelling| spelling.into())
    }

    /// Expands a shorthand: rewrites `{key: a, other: b}` as `{key: {key: a, other: b}}` if `a` is a scalar.
    ///
    /// This applies to each mapping at `path`, which has no indexes and passes through all items of a list. The entries
    /// keep their positions in the source.
    pub fn nest(&mut self, path: &[&str], key: &str, others: &[&str]) {
        self.root.nest(path, key, others);
    }

    /// Locates a JSON pointer, and those below it, at `target`. The first redirect that applies counts.
    pub fn redirect(&mut self, pointer: String, target: String) {
        self.redirects.push((pointer, target));
    }

    /// Returns the position of a JSON pointer, or of its nearest existing parent.
    pub fn locate(&self, pointer: &str, part: Part) -> Range<usize> {
        let redirected =
            self.redirects.iter().find_map(|(from, to)| Some(format!("{to}{}", pointer.strip_prefix(from)?)));
        let pointer = redirected.as_deref().unwrap_or(pointer);
        let mut node = &self.root;
        let mut span = first_line(&self.source, node.span.clone());
        for segment in pointer.split('/').skip(1) {
            let segment = segment.replace("~1", "/").replace("~0", "~");
            match &node.kind {
                Kind::Mapping(entries) => {
                    let Some(entry) = entries.iter().find(|entry| entry.key == segment) else { return span };
                    node = &entry.value;
                    span = match (part, &node.kind) {
                        (Part::Value, Kind::Scalar(value, _)) if !value.is_null() => node.span.clone(),
                        _ => entry.key_span.clone(),
                    };
                }
                Kind::Sequence(items) => {
                    let Some(item) = segment.parse::<usize>().ok().and_then(|index| items.get(index)) else {
                        return span;
                    };
                    node = item;
                    span = first_line(&self.source, node.span.clone());
                }
                Kind::Scalar(..) => return span,
            }
        }
        span
    }

    /// Creates a diagnostic for the key or the value at a JSON pointer.
    pub fn problem(&self, pointer: &str, part: Part, message: impl Into<Text>) -> Diagnostic {
        Diagnostic::new(&self.file, &self.source, self.locate(pointer, part), message)
    }
}

impl Node {
    fn nest(&mut self, path: &[&str], key: &str, others: &[&str]) {
        match (&mut self.kind, path) {
            (Kind::Scalar(..), _) => {}
            (Kind::Sequence(items), _) => {
                for item in items {
                    item.nest(path, key, others);
                }
            }
            (Kind::Mapping(entries), [first, rest @ ..]) => {
                for entry in entries.iter_mut().filter(|entry| entry.key == *first) {
                    entry.value.nest(rest, key, others);
                }
            }
            (Kind::Mapping(entries), []) => nest_entries(entries, key, others),
        }
    }

    fn to_value(&self, scalar: fn(&Value, Option<&str>) -> Value) -> Value {
        match &self.kind {
            Kind::Scalar(value, spelling) => scalar(value, spelling.as_deref()),
            Kind::Sequence(items) => Value::Array(items.iter().map(|item| item.to_value(scalar)).collect()),
            Kind::Mapping(entries) => Value::Object(
                entries
                    .iter()
                    .map(|entry| (entry.key.clone(), entry.value.to_value(scalar)))
                    .collect::<Map<_, _>>(),
            ),
        }
    }
}

/// Moves the entries named `others` into the value of `key`. See [`Document::nest`].
fn nest_entries(entries: &mut Vec<Entry>, key: &str, others: &[&str]) {
    let is_other = |entry: &Entry| others.contains(&entry.key.as_str());
    let moved: Vec<Entry> = entries.iter().filter(|entry| is_other(entry)).cloned().collect();
    let Some(outer) = entries.iter_mut().find(|entry| entry.key == key) else { return };
    if moved.is_empty() || !matches!(outer.value.kind, Kind::Scalar(..)) {
        return;
    }
    let mut nested = vec![outer.clone()];
    nested.extend(moved);
    outer.value.kind = Kind::Mapping(nested);
    entries.retain(|entry| !is_other(entry));
}

/// Shortens a span to its first line.
fn first_line(source: &str, span: Range<usize>) -> Range<usize> {
    let end = source[span.clone()].find('\n').map_or(span.end, |newline| span.start + newline);
    span.start..end
}

/// The number of values that a scalar counts as. A long one counts as several, because aliases copy it.
pub(super) fn scalar_weight(text: &str) -> usize {
    1 + text.len() / TEXT_BYTES_PER_VALUE
}

/// A collection whose end the parser has not reached.
struct OpenCollection {
    /// Byte offset in the source.
    start: usize,
    anchor: Option<usize>,
    value_count: usize,
    content: OpenContent,
}

enum OpenContent {
    Sequence(Vec<Node>),
    Mapping(OpenMapping),
}

#[derive(Default)]
struct OpenMapping {
    entries: Vec<Entry>,
    /// The key whose value comes next.
    pending_key: Option<Node>,
    /// The byte offset of each key, to report duplicates.
    key_offsets: BTreeMap<String, usize>,
}

impl OpenMapping {
    /// Takes a node as the next key. Fails if it is no string or a duplicate; its value is expected all the same.
    fn add_key(&mut self, node: Node, source: &str) -> Result<(), Text> {
        let key = key_text(&node);
        let offset = node.span.start;
        self.pending_key = Some(node);
        let Some(key) = key else { return Err(text!("a key must be a string")) };
        let Some(earlier) = self.key_offsets.insert(key.clone(), offset) else { return Ok(()) };
        let line = source[..earlier].matches('\n').count() + 1;
        Err(text!("duplicate key `{key}`; first defined on line {line}"))
    }
}

/// Builds the tree from the events of the parser.
struct Reader<'a> {
    file: &'a str,
    source: &'a Arc<str>,
    /// Byte offset of each character. Empty for ASCII text.
    char_offsets: Vec<usize>,
    anchors: BTreeMap<usize, Node>,
    /// The innermost collection is last.
    open: Vec<OpenCollection>,
    root: Option<Node>,
    value_count: usize,
    values_max: usize,
    problems: Vec<Diagnostic>,
}

impl<'a> Reader<'a> {
    fn new(file: &'a str, source: &'a Arc<str>) -> Reader<'a> {
        let char_offsets = if source.is_ascii() {
            Vec::new()
        } else {
            source.char_indices().map(|(offset, _)| offset).collect()
        };
        Reader {
            file,
            source,
            char_offsets,
            anchors: BTreeMap::new(),
            open: Vec::new(),
            root: None,
            value_count: 0,
            values_max: VALUES_MAX,
            problems: Vec::new(),
        }
    }

    /// Returns the root, or `None` after a problem that ends the reading.
    fn read(&mut self, fields: Fields) -> Option<Node> {
        let source = self.source;
        let mut selection = Selection::new(fields);
        let mut has_document = false;
        for event in yaml_events(source) {
            let (event, span) = match event {
                Ok(parsed) => parsed,
                Err(error) => {
                    self.syntax_error(error.marker().index(), error.info());
                    return None;
                }
            };
            if !selection.keeps(&event) {
                continue;
            }
            let span = self.byte_range(&span);
            if matches!(event, Event::DocumentStart(_)) {
                if has_document {
                    self.problem(span, text!("found a second YAML document; only one is allowed per file"));
                    return None;
                }
                has_document = true;
            }
            self.add_event(event, span.clone());
            if self.problems.len() >= PROBLEMS_MAX {
                return None;
            }
            if let Some(message) = self.exceeded_limit() {
                self.problem(span, message);
                return None;
            }
            if selection.is_complete() {
                self.end_collection(span.end);
                break;
            }
        }
        let is_empty = matches!(&self.root, None | Some(Node { kind: Kind::Scalar(Value::Null, _), .. }));
        if is_empty && self.problems.is_empty() {
            self.problem(0..0, text!("the file is empty"));
        }
        self.root.take()
    }

    fn add_event(&mut self, event: Event<'_>, span: Range<usize>) {
        match event {
            Event::Scalar(text, style, anchor, tag) => {
                let node = self.scalar(text, style, tag.as_deref(), span);
                self.add_node(node, anchor_id(anchor));
            }
            Event::SequenceStart(anchor, tag) => {
                self.refuse_tag(tag.as_deref(), &span);
                self.begin_collection(OpenContent::Sequence(Vec::new()), anchor_id(anchor), span.start);
            }
            Event::MappingStart(anchor, tag) => {
                self.refuse_tag(tag.as_deref(), &span);
                self.begin_collection(
                    OpenContent::Mapping(OpenMapping::default()),
                    anchor_id(anchor),
                    span.start,
                );
            }
            Event::SequenceEnd | Event::MappingEnd => self.end_collection(span.end),
            Event::Alias(anchor) => self.expand_alias(anchor, span),
            Event::Nothing
            | Event::StreamStart
            | Event::StreamEnd
            | Event::DocumentStart(_)
            | Event::DocumentEnd => {}
        }
    }

    fn exceeded_limit(&self) -> Option<Text> {
        let values_max = self.values_max;
        if self.value_count > values_max {
            Some(text!("more than {values_max} values once aliases are expanded"))
        } else if self.open.len() > DEPTH_MAX {
            Some(text!("nested more than {DEPTH_MAX} levels deep"))
        } else {
            None
        }
    }

    fn scalar(
        &mut self,
        text: Cow<'_, str>,
        style: ScalarStyle,
        tag: Option<&Tag>,
        span: Range<usize>,
    ) -> Node {
        self.refuse_tag(tag, &span);
        let value_count = scalar_weight(&text);
        self.value_count += value_count;
        let spelling = is_ambiguous(&text, style).then(|| text.to_string());
        let value = match Scalar::parse_from_cow_and_metadata(text.clone(), style, None) {
            Some(Scalar::Boolean(value)) => Value::Bool(value),
            // The parser would accept a second sign as part of the number.
            Some(Scalar::Integer(_)) if text.starts_with("++") || text.starts_with("+-") => {
                Value::from(text.into_owned())
            }
            Some(Scalar::Integer(value)) => Value::from(value),
            Some(Scalar::FloatingPoint(value)) if value.is_finite() => Value::from(value.into_inner()),
            // A number that is too large, such as the start of the hash 68e1234567, is text, as in serde_yaml and Go.
            Some(Scalar::FloatingPoint(_)) => Value::from(text.into_owned()),
            Some(Scalar::String(value)) => Value::from(value.into_owned()),
            Some(Scalar::Null) | None => Value::Null,
        };
        Node { span, value_count, kind: Kind::Scalar(value, spelling) }
    }

    fn begin_collection(&mut self, content: OpenContent, anchor: Option<usize>, start: usize) {
        self.value_count += 1;
        self.open.push(OpenCollection { start, anchor, value_count: 1, content });
    }

    fn end_collection(&mut self, end: usize) {
        let OpenCollection { start, anchor, value_count, content } =
            self.open.pop().expect("the parser closes what it opened");
        let kind = match content {
            OpenContent::Sequence(items) => Kind::Sequence(items),
            OpenContent::Mapping(mapping) => Kind::Mapping(mapping.entries),
        };
        self.add_node(Node { span: start..end.max(start), value_count, kind }, anchor);
    }

    fn expand_alias(&mut self, anchor: usize, span: Range<usize>) {
        self.values_max = EXPANDED_VALUES_MAX;
        let Some(original) = self.anchors.get(&anchor) else {
            self.problem(span.clone(), text!("an alias cannot be used inside its own anchor"));
            self.add_node(Node { span, value_count: 1, kind: Kind::Scalar(Value::Null, None) }, None);
            return;
        };
        self.value_count += original.value_count;
        // Beyond the limit, the reading ends with this event. The copy is skipped, because it could be huge.
        if self.value_count <= self.values_max {
            let copy = Node { span, ..original.clone() };
            self.add_node(copy, None);
        }
    }

    /// Adds a complete node to the innermost open collection, or makes it the root.
    fn add_node(&mut self, node: Node, anchor: Option<usize>) {
        if let Some(anchor) = anchor {
            self.anchors.insert(anchor, node.clone());
        }
        let Some(parent) = self.open.last_mut() else {
            self.root = Some(node);
            return;
        };
        let mapping = match &mut parent.content {
            OpenContent::Mapping(mapping) => mapping,
            OpenContent::Sequence(items) => {
                parent.value_count += node.value_count;
                items.push(node);
                return;
            }
        };
        let Some(key_node) = mapping.pending_key.take() else {
            let span = node.span.clone();
            if let Err(message) = mapping.add_key(node, self.source) {
                self.problem(span, message);
            }
            return;
        };
        parent.value_count += node.value_count;
        // A key that is no string has been reported.
        if let Some(key) = key_text(&key_node) {
            mapping.entries.push(Entry { key, key_span: key_node.span, value: node });
        }
    }

    fn refuse_tag(&mut self, tag: Option<&Tag>, span: &Range<usize>) {
        if let Some(tag) = tag {
            let tag = format!("{}{}", tag.handle, tag.suffix);
            let message = text!("YAML tags such as `{tag}` are not supported");
            self.problem(span.clone(), message);
        }
    }

    fn syntax_error(&mut self, char_index: usize, info: &str) {
        let offset = self.byte_offset(char_index);
        match find_cause(self.source, offset) {
            Some(cause) => self.problem(cause.span, cause.message),
            None => self.problem(offset..offset + 1, invalid_yaml(info)),
        }
    }

    fn problem(&mut self, span: Range<usize>, message: Text) {
        self.problems.push(Diagnostic::new(self.file, self.source, span, message));
    }

    /// Converts a span of the parser, which counts characters.
    fn byte_range(&self, span: &Span) -> Range<usize> {
        let start = self.byte_offset(span.start.index());
        start..self.byte_offset(span.end.index()).max(start)
    }

    fn byte_offset(&self, index: usize) -> usize {
        if self.char_offsets.is_empty() {
            index.min(self.source.len())
        } else {
            self.char_offsets.get(index).copied().unwrap_or(self.source.len())
        }
    }
}

fn key_text(node: &Node) -> Option<String> {
    match &node.kind {
        Kind::Scalar(Value::String(text), _) => Some(text.clone()),
        Kind::Scalar(value @ (Value::Number(_) | Value::Bool(_)), _) => Some(value.to_string()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_survive_a_round_trip_through_yaml() {
        let letters: Vec<char> = "019eE.+-_xobfna~N:".chars().collect();
        let longer = |texts: &[String]| -> Vec<String> {
            texts
                .iter()
                .flat_map(|text| letters.iter().map(move |letter| format!("{text}{letter}")))
                .collect()
        };
        let one = longer(&[String::new()]);
        let two = longer(&one);
        let three = longer(&two);
        let hashes = ["68e1234567890123", "1234567890123456", "-9e999", ".inf", ".nan"].map(str::to_owned);
        let texts: Vec<String> = [one, two, three, hashes.to_vec()].concat();
        let read = Document::parse("a.yaml", &serde_yaml::to_string(&texts).unwrap()).unwrap().value();
        let read = read.as_array().unwrap();
        let others: Vec<_> = texts.iter().zip(read).filter(|(text, read)| *read != text.as_str()).collect();
        assert!(others.is_empty() && read.len() == texts.len(), "{others:?}");
    }
}
