//! The part of Go's `text/template` that people use with `-o go-template`, with Go's messages.
//! Named templates, `break`, `continue` and a few functions are refused by name.

mod data;
mod functions;
mod parse;

use std::ops::Range;

use labkit_api::json_path::MissingKeys;
use serde_json::Value;

use data::Data;

pub(super) struct GoTemplate {
    source: String,
    nodes: Vec<Node>,
}

enum Node {
    Text(String),
    Action(Pipeline),
    Block { keyword: Keyword, head: Pipeline, body: Vec<Node>, otherwise: Vec<Node> },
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

impl GoTemplate {
    pub(super) fn parse(source: &str) -> Result<GoTemplate, String> {
        Ok(GoTemplate { nodes: parse::template(source)?, source: source.to_owned() })
    }

    /// Appends the output to `out`, which after an error holds the output up to that point.
    pub(super) fn run(&self, object: &Value, missing: MissingKeys, out: &mut Vec<u8>) -> Result<(), String> {
        let root = Data::from(object);
        let mut run = Run { variables: vec![("$", root.clone())], missing, place: Place::default(), out };
        run.nodes(&self.nodes, &root).map_err(|message| {
            let before = &self.source[..run.place.position];
            let (line, column) = (before.split('\n').count(), before.rsplit('\n').next().map_or(0, str::len));
            let text = &self.source[run.place.text];
            format!("template: output:{line}:{column}: executing \"output\" at <{text}>: {message}")
        })
    }
}

struct Run<'a> {
    variables: Vec<(&'a str, Data)>,
    missing: MissingKeys,
    /// The operand or command that was evaluated last.
    place: Place,
    out: &'a mut Vec<u8>,
}

impl<'a> Run<'a> {
    fn nodes(&mut self, nodes: &'a [Node], dot: &Data) -> Result<(), String> {
        for node in nodes {
            match node {
                Node::Text(text) => self.out.extend_from_slice(text.as_bytes()),
                Node::Action(pipeline) => match self.pipeline(pipeline, dot)? {
                    _ if !pipeline.variables.is_empty() => {}
                    Data::Nil => self.out.extend_from_slice(b"<no value>"),
                    value => self.out.extend(value.bytes()),
                },
                Node::Block { keyword, head, body, otherwise } => {
                    let outer = self.variables.len();
                    let value = self.pipeline(head, dot)?;
                    let has_run = match keyword {
                        Keyword::Range => self.range(&value, &head.variables, body)?,
                        _ if !value.is_true() => false,
                        Keyword::If => self.nodes(body, dot).map(|()| true)?,
                        Keyword::With => self.nodes(body, &value).map(|()| true)?,
                    };
                    if !has_run {
                        self.nodes(otherwise, dot)?;
                    }
                    self.variables.truncate(outer);
                }
            }
        }
        Ok(())
    }

    /// Runs `body` for each element. Returns whether there were any.
    fn range(&mut self, value: &Data, variables: &[String], body: &'a [Node]) -> Result<bool, String> {
        let entries: Box<dyn Iterator<Item = (Data, Data)>> = match value {
            Data::Nil => return Ok(false),
            Data::Int(count, _) => Box::new((0..*count).map(|at| (Data::int(at), Data::int(at)))),
            Data::List(items) => Box::new((0..).map(Data::int).zip(items.iter().cloned())),
            Data::Map(fields) => Box::new(fields.iter().map(|(key, field)| (Data::text(key), field.clone()))),
            value => return Err(format!("range can't iterate over {value}")),
        };
        let (outer, mut has_run) = (self.variables.len(), false);
        for (key, element) in entries {
            for (name, value) in variables.iter().rev().zip([element.clone(), key]) {
                *self.variable(name)? = value;
            }
            self.nodes(body, &element)?;
            self.variables.truncate(outer);
            has_run = true;
        }
        Ok(has_run)
    }

    fn variable(&mut self, name: &str) -> Result<&mut Data, String> {
        let found = self.variables.iter_mut().rev().find(|(known, _)| *known == name);
        found.map(|(_, value)| value).ok_or_else(|| format!("undefined variable: {name}"))
    }

    fn pipeline(&mut self, pipeline: &'a Pipeline, dot: &Data) -> Result<Data, String> {
        let mut piped = None;
        for command in &pipeline.commands {
            piped = Some(self.command(command, piped, dot)?);
        }
        let value = piped.unwrap_or(Data::Nil);
        for name in &pipeline.variables {
            if pipeline.is_assignment {
                *self.variable(name)? = value.clone();
            } else {
                self.variables.push((name, value.clone()));
            }
        }
        Ok(value)
    }

    fn command(&mut self, command: &'a [Operand], piped: Option<Data>, dot: &Data) -> Result<Data, String> {
        let (first, arguments) = (&command[0], &command[1..]);
        self.place = first.place.clone();
        let value = match &first.term {
            Term::Function(name) => return self.call(name, command, piped, dot),
            _ if !arguments.is_empty() || piped.is_some() => {
                return Err(match first.fields.last() {
                    Some(name) => format!("{name} is not a method but has arguments"),
                    None => "can't give argument to non-function".to_owned(),
                });
            }
            Term::Dot => dot.clone(),
            Term::Variable(name) => self.variable(name)?.clone(),
            Term::Constant(value) => value.clone(),
            Term::Group(pipeline) => self.pipeline(pipeline, dot)?,
        };
        self.fields(value, &first.fields)
    }

    fn fields(&self, mut value: Data, names: &[String]) -> Result<Data, String> {
        for (at, name) in names.iter().enumerate() {
            let found = match &value {
                Data::Map(fields) => fields.get(name).cloned(),
                Data::Nil if at > 0 => return Err(format!("nil pointer evaluating interface {{}}.{name}")),
                Data::Nil => None,
                _ => return Err(format!("can't evaluate field {name} in type interface {{}}")),
            };
            value = match (found, self.missing) {
                (Some(found), _) => found,
                (None, MissingKeys::Allow) => return Ok(Data::Nil),
                (None, MissingKeys::Refuse) => return Err(format!("map has no entry for key \"{name}\"")),
            };
        }
        Ok(value)
    }

    fn call(
        &mut self,
        name: &str,
        command: &'a [Operand],
        piped: Option<Data>,
        dot: &Data,
    ) -> Result<Data, String> {
        functions::check_count(name, command.len() - 1 + usize::from(piped.is_some()))?;
        let mut values = Vec::new();
        for argument in command[1..].chunks(1) {
            let value = self.command(argument, None, dot)?;
            if name == (if value.is_true() { "or" } else { "and" }) {
                return Ok(value);
            }
            values.push(value);
        }
        values.extend(piped);
        functions::check_type(name, &values[..])?;
        self.place = command[0].place.clone();
        self.place.text.end = command[command.len() - 1].place.text.end;
        functions::call(name, &values).map_err(|message| format!("error calling {name}: {message}"))
    }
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
