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
use super::lookalikes::{find_cause, invalid_yaml};
use super::scalars::is_ambiguous;
use crate::FILE_BYTES_MAX;
use crate::diagnostic::Diagnostic;

/// Maximum nesting depth.
pub const DEPTH_MAX: usize = 100;
/// Maximum number of values in a document.
pub const VALUES_MAX: usize = 1_000_000;
/// The same for a document with aliases, after they are expanded.
const EXPANDED_VALUES_MAX: usize = 50_000;
/// Number of bytes after which a long text counts as an additional value.
pub(super) const TEXT_BYTES_PER_VALUE: usize = 256;
/// Maximum number of problems reported for one document.
pub const PROBLEMS_MAX: usize = 100;

/// A YAML document with its source text and positions.
#[derive(Debug, Clone)]
pub struct Document {
    pub file: String,
    pub source: Arc<str>,
    root: Node,
}

#[derive(Debug, Clone)]
struct Node {
    /// Byte range in the source.
    span: Range<usize>,
    /// Number of values in this node, including itself.
    values: usize,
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
    /// Decodes a file. Fails if the file is too large or not valid text.
    pub fn text(file: &str, bytes: &[u8]) -> Result<String, Diagnostic> {
        if bytes.len() <= FILE_BYTES_MAX {
            return decode(file, bytes);
        }
        let size = bytes.len() >> 10;
        let most = FILE_BYTES_MAX >> 10;
        let size = text!("the file size of {size} KiB exceeds the limit of {most} KiB");
        let help = text!("move unrelated data to another file");
        Err(Diagnostic::of_file(file, size).with_help(help))
    }

    /// Parses a file with a single document. Reports all problems that can be found without a schema.
    pub fn parse(file: &str, text: &str) -> Result<Document, Vec<Diagnostic>> {
        let source: Arc<str> = text.into();
        let mut reader = Reader::new(file, &source);
        let root = reader.read(text);
        match root {
            Some(root) if reader.problems.is_empty() => Ok(Document { file: file.to_owned(), source, root }),
            _ => Err(reader.problems),
        }
    }

    pub fn value(&self) -> Value {
        self.root.to_value(|value, _| value.clone())
    }

    /// Returns a tree of the same shape, with the source text of the ambiguous scalars, and null for all others.
    pub fn spellings(&self) -> Value {
        self.root.to_value(|_, spelling| spelling.into())
    }

    /// Rewrites `{key: a, other: b}` as `{key: {key: a, other: b}}` in the mappings at a path, if `a` is a scalar. The
    /// path passes through all items of a list. Positions stay as they are.
    pub fn nest(&mut self, path: &[&str], key: &str, others: &[&str]) {
        self.root.nest(path, key, others);
    }

    /// Returns the position of a JSON pointer, or of its nearest existing parent.
    pub fn locate(&self, pointer: &str, part: Part) -> Range<usize> {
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
            (Kind::Mapping(entries), []) => {
                let is_other = |entry: &Entry| others.contains(&entry.key.as_str());
                let moved: Vec<Entry> = entries.iter().filter(|&entry| is_other(entry)).cloned().collect();
                if let Some(outer) = entries.iter_mut().find(|entry| entry.key == key)
                    && matches!(outer.value.kind, Kind::Scalar(..))
                    && !moved.is_empty()
                {
                    outer.value.kind = Kind::Mapping([vec![outer.clone()], moved].concat());
                    entries.retain(|entry| !is_other(entry));
                }
            }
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

fn first_line(source: &str, span: Range<usize>) -> Range<usize> {
    let end = source[span.clone()].find('\n').map_or(span.end, |newline| span.start + newline);
    span.start..end
}

/// A collection that is not yet closed.
struct OpenCollection {
    start: usize,
    anchor: usize,
    values: usize,
    kind: Kind,
    /// The key of a mapping entry whose value comes next.
    key: Option<(String, Range<usize>)>,
    /// Start position of each key in a mapping.
    keys: BTreeMap<String, usize>,
}

struct Reader<'a> {
    file: &'a str,
    source: &'a Arc<str>,
    /// Byte offset of each character. Empty for ASCII text.
    bytes_of_chars: Vec<usize>,
    anchors: BTreeMap<usize, Node>,
    open: Vec<OpenCollection>,
    root: Option<Node>,
    values: usize,
    values_max: usize,
    problems: Vec<Diagnostic>,
}

impl<'a> Reader<'a> {
    fn new(file: &'a str, source: &'a Arc<str>) -> Reader<'a> {
        let bytes_of_chars = if source.is_ascii() {
            Vec::new()
        } else {
            source.char_indices().map(|(byte, _)| byte).collect()
        };
        Reader {
            file,
            source,
            bytes_of_chars,
            anchors: BTreeMap::new(),
            open: Vec::new(),
            root: None,
            values: 0,
            values_max: VALUES_MAX,
            problems: Vec::new(),
        }
    }

    fn read(&mut self, text: &str) -> Option<Node> {
        let mut documents = 0;
        for event in yaml_events(text) {
            let (event, span) = match event {
                Ok(event) => event,
                Err(error) => {
                    self.syntax_error(error.marker().index(), error.info());
                    return None;
                }
            };
            let bytes = self.bytes(&span);
            match event {
                Event::DocumentStart(_) => {
                    documents += 1;
                    if documents > 1 {
                        self.problem(
                            bytes,
                            text!("found a second YAML document; only one is allowed per file"),
                        );
                        return None;
                    }
                }
                Event::Scalar(text, style, anchor, tag) => {
                    let node = self.scalar(text, style, tag.as_deref(), bytes);
                    self.complete(node, anchor);
                }
                Event::SequenceStart(anchor, tag) => {
                    self.begin(Kind::Sequence(Vec::new()), anchor, tag.as_deref(), bytes)
                }
                Event::MappingStart(anchor, tag) => {
                    self.begin(Kind::Mapping(Vec::new()), anchor, tag.as_deref(), bytes)
                }
                Event::SequenceEnd | Event::MappingEnd => self.end(bytes),
                Event::Alias(anchor) => self.alias(anchor, bytes),
                Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentEnd => {}
            }
            if self.problems.len() >= PROBLEMS_MAX {
                return None;
            }
            if self.open.len() > DEPTH_MAX || self.values > self.values_max {
                let values_max = self.values_max;
                let message = if self.values > values_max {
                    text!("more than {values_max} values once aliases are expanded")
                } else {
                    text!("nested more than {DEPTH_MAX} levels deep")
                };
                self.problem(self.bytes(&span), message);
                return None;
            }
        }
        let empty = matches!(&self.root, None | Some(Node { kind: Kind::Scalar(Value::Null, _), .. }));
        if empty && self.problems.is_empty() {
            self.problem(0..0, text!("the file is empty"));
        }
        self.root.take()
    }

    fn scalar(
        &mut self,
        text: Cow<'_, str>,
        style: ScalarStyle,
        tag: Option<&Tag>,
        span: Range<usize>,
    ) -> Node {
        self.refuse_tag(tag, &span);
        // A long text counts as several values, because aliases copy it.
        let values = 1 + text.len() / TEXT_BYTES_PER_VALUE;
        self.values += values;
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
        Node { span, values, kind: Kind::Scalar(value, spelling) }
    }

    fn begin(&mut self, kind: Kind, anchor: usize, tag: Option<&Tag>, span: Range<usize>) {
        self.refuse_tag(tag, &span);
        self.values += 1;
        self.open.push(OpenCollection {
            start: span.start,
            anchor,
            values: 1,
            kind,
            key: None,
            keys: BTreeMap::new(),
        });
    }

    fn end(&mut self, span: Range<usize>) {
        let open = self.open.pop().expect("the parser closes what it opened");
        let node = Node { span: open.start..span.end.max(open.start), values: open.values, kind: open.kind };
        self.complete(node, open.anchor);
    }

    fn alias(&mut self, anchor: usize, span: Range<usize>) {
        self.values_max = EXPANDED_VALUES_MAX;
        match self.anchors.get(&anchor) {
            None => {
                let message = text!("an alias cannot be used inside its own anchor");
                self.problem(span.clone(), message);
                self.complete(Node { span, values: 1, kind: Kind::Scalar(Value::Null, None) }, 0);
            }
            // The limit is checked before copying, so that nested aliases cannot grow without bound.
            Some(node) if self.values + node.values > self.values_max => self.values = self.values_max + 1,
            Some(node) => {
                let node = Node { span, ..node.clone() };
                self.values += node.values;
                self.complete(node, 0);
            }
        }
    }

    fn complete(&mut self, node: Node, anchor: usize) {
        if anchor != 0 {
            self.anchors.insert(anchor, node.clone());
        }
        let Some(open) = self.open.last_mut() else {
            self.root = Some(node);
            return;
        };
        match &mut open.kind {
            Kind::Sequence(items) => {
                open.values += node.values;
                items.push(node);
            }
            Kind::Mapping(entries) => match open.key.take() {
                None => self.begin_entry(node),
                Some((key, key_span)) => {
                    open.values += node.values;
                    entries.push(Entry { key, key_span, value: node });
                }
            },
            Kind::Scalar(..) => unreachable!("only collections are open"),
        }
    }

    /// Takes a node as the next key of the innermost mapping.
    fn begin_entry(&mut self, node: Node) {
        let mapping = self.open.last_mut().expect("a key is inside a mapping");
        let Some(key) = key_text(&node) else {
            mapping.key = Some((String::new(), node.span.clone()));
            return self.problem(node.span, text!("a key must be a string"));
        };
        mapping.key = Some((key.clone(), node.span.clone()));
        if let Some(earlier) = mapping.keys.insert(key.clone(), node.span.start) {
            let line = self.source[..earlier].matches('\n').count() + 1;
            self.problem(node.span, text!("duplicate key `{key}`; first defined on line {line}"));
        }
    }

    fn refuse_tag(&mut self, tag: Option<&Tag>, span: &Range<usize>) {
        if let Some(tag) = tag {
            let tag = format!("{}{}", tag.handle, tag.suffix);
            let message = text!("YAML tags such as `{tag}` are not supported");
            self.problem(span.clone(), message);
        }
    }

    fn syntax_error(&mut self, index: usize, info: &str) {
        let at = self.byte(index);
        if let Some((place, message)) = find_cause(self.source, at) {
            return self.problem(place, message);
        }
        self.problem(at..at + 1, invalid_yaml(info));
    }

    fn problem(&mut self, span: Range<usize>, message: Text) {
        self.problems.push(Diagnostic::new(self.file, self.source, span, message));
    }

    fn bytes(&self, span: &Span) -> Range<usize> {
        let start = self.byte(span.start.index());
        start..self.byte(span.end.index()).max(start)
    }

    fn byte(&self, index: usize) -> usize {
        if self.bytes_of_chars.is_empty() {
            index.min(self.source.len())
        } else {
            self.bytes_of_chars.get(index).copied().unwrap_or(self.source.len())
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
