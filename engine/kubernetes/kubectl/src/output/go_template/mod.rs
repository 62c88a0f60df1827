//! Go's `text/template`, with Go's messages.
//!
//! - `parse`: reads a source. `run`: [`Run`], which executes it within limits.
//! - `data`: [`Data`], the values. `functions`: Go's own functions.
//!
//! kubectl has the part that people use with `-o go-template`, and refuses named templates, `break`, `continue` and a few
//! functions by name. A caller with a [`Library`] gets these statements, and adds its own functions.

mod data;
mod functions;
mod parse;
mod run;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use labkit_api::json_path::MissingKeys;
use serde_json::Value;

pub use self::data::{Data, Map, quote};
pub use self::run::{Frame, Limits, Run};

/// The functions that a caller adds to Go's own.
pub trait Library {
    /// Whether a function exists. A method has the name of its type in front: `Files.Get`.
    fn has(&self, name: &str) -> bool;

    /// Calls a function. A method's receiver is the first argument.
    fn call(&self, name: &str, arguments: &[Data], run: &mut Run<'_>) -> Result<Data, String>;

    /// Returns the error for a feature that only Go has.
    fn refuse(&self, feature: &str) -> String;
}

/// Templates that can call each other by name.
#[derive(Default)]
pub struct Templates(BTreeMap<String, Arc<Template>>);

/// The reason why a source is not a template.
#[derive(Debug)]
pub struct SyntaxError {
    pub line: usize,
    pub message: String,
}

impl Templates {
    /// Adds a source under its name, and the templates that it defines. They replace earlier ones, unless they are blank.
    pub fn add(&mut self, name: &str, text: &str, library: Option<&dyn Library>) -> Result<(), SyntaxError> {
        let source = Arc::new(Source { name: name.to_owned(), text: text.to_owned() });
        for (name, nodes) in parse::templates(name, text, library)? {
            let is_blank =
                nodes.iter().all(|node| matches!(node, Node::Text(text) if text.trim().is_empty()));
            if !is_blank || !self.0.contains_key(&name) {
                self.0.insert(name, Arc::new(Template { source: source.clone(), nodes }));
            }
        }
        Ok(())
    }
}

/// The template of `-o go-template`.
pub(super) struct GoTemplate(Templates);

impl GoTemplate {
    const NAME: &str = "output";

    pub(super) fn parse(source: &str) -> Result<GoTemplate, String> {
        let mut templates = Templates::default();
        match templates.add(Self::NAME, source, None) {
            Ok(()) => Ok(GoTemplate(templates)),
            Err(SyntaxError { line, message }) => Err(format!("template: output:{line}: {message}")),
        }
    }

    /// Appends the output to `out`, which after an error holds the output up to that point.
    pub(super) fn run(&self, object: &Value, missing: MissingKeys, out: &mut Vec<u8>) -> Result<(), String> {
        let mut run = Run::of_kubectl(&self.0, missing);
        let result = run.execute(Self::NAME, &Data::from(object));
        out.extend(run.take_output());
        result.map_err(|message| match run.frames().first() {
            Some(Frame { position, text, message, .. }) => {
                format!("template: {position}: executing \"output\" at <{text}>: {message}")
            }
            None => message,
        })
    }
}

/// Returns the error for a feature that only Go has.
fn refuse(library: Option<&dyn Library>, feature: &str) -> String {
    match library {
        Some(library) => library.refuse(feature),
        None => format!("labkit's built-in kubectl does not support {feature}"),
    }
}

struct Source {
    name: String,
    text: String,
}

struct Template {
    source: Arc<Source>,
    nodes: Vec<Node>,
}

enum Node {
    Text(String),
    Action(Pipeline),
    Block { keyword: Keyword, head: Pipeline, body: Vec<Node>, otherwise: Vec<Node> },
    Template { name: String, argument: Option<Pipeline>, place: Place },
    Break,
    Continue,
}

#[derive(Clone, Copy, PartialEq)]
enum Keyword {
    If,
    With,
    Range,
}

/// `$name := COMMAND | COMMAND`, where a command is a list of operands.
struct Pipeline {
    variables: Vec<String>,
    is_assignment: bool,
    commands: Vec<Vec<Operand>>,
}

/// A term and the fields that follow it: `$pod.metadata.name`.
struct Operand {
    term: Term,
    fields: Vec<String>,
    place: Place,
}

enum Term {
    Dot,
    Variable(String),
    Constant(Data),
    Function(String),
    Group(Pipeline),
}

/// The position and the part of the source that an error message shows.
#[derive(Clone, Default)]
struct Place {
    position: usize,
    text: Range<usize>,
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn run(source: &str) -> Result<String, String> {
        let (object, mut out) =
            (json!({"count": 3, "name": "web", "none": null, "list": ["a", "b"]}), Vec::new());
        GoTemplate::parse(source)?.run(&object, MissingKeys::Allow, &mut out)?;
        Ok(String::from_utf8_lossy(&out).into_owned())
    }

    #[test]
    fn templates_print_as_in_go() {
        for (source, expected) in [
            ("{{$last := 0}}{{range .list}}{{$last = .}}{{end}}{{$last}}", "b"),
            ("{{range .none}}x{{else}}empty{{end}} {{range 2}}{{.}}{{end}}", "empty 01"),
            ("{{with .none}}x{{else with .name}}{{.}}{{end}}", "web"),
            ("{{or .none .name (index .list 9)}} {{and .count 0}} {{not .list}}", "web 0 false"),
            ("{{print 1 2 `a\\n` 3}}{{println .none 'a'}}", "1 2a\\n3<nil> 97\n"),
            (r#"{{printf "%03d %s %s %v%%" 7 .count .list}}"#, "007 %!s(int64=3) [a b] %!v(MISSING)%"),
            ("{{eq .count 3}} {{ne .none .name}} {{le 0.00001 1.0}} {{0.00001}}", "true true true 1e-05"),
        ] {
            assert_eq!(run(source).as_deref(), Ok(expected), "{source}");
        }
    }

    #[test]
    fn errors_name_their_cause() {
        for (source, expected) in [
            ("\n{{.name", "output:2: unclosed action"),
            ("{{end}}", "output:1: unexpected {{end}}"),
            ("{{if 1}}{{$a := 1}}{{end}}{{$a}}", "undefined variable \"$a\""),
            (
                "{{range .name}}{{end}}",
                "output:1:8: executing \"output\" at <.name>: range can't iterate over web",
            ),
            ("{{eq .name 3}}", "incompatible types for comparison: string and int"),
            ("{{len}}", "wrong number of args for len: want 1 got 0"),
            ("{{define \"a\"}}{{end}}", "does not support \"define\""),
            ("{{printf \"%x\" 1}}", "does not support %x"),
            (&"{{if 1}}".repeat(60), "more than 50 nested blocks or parentheses"),
        ] {
            let error = run(source).unwrap_err();
            assert!(error.ends_with(expected), "{source}: {error}");
        }
    }
}
