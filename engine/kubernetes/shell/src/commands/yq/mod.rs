//! Mike Farah's `yq`, on the interpreter of `jq`. `expression` evaluates an expression, `pattern` matches regular
//! expressions, `read` parses YAML, and `write` prints it.
//!
//! The original edits a syntax tree, and this one edits values. It keeps the order of keys and the quotes of strings.
//! Comments and flow style are lost, which is reported as a gap.

mod expression;
mod pattern;
mod read;
mod write;

use std::sync::Arc;

use jaq_json::Val;
use labkit_gaps::Gap;
use labkit_text::text;

use self::expression::Expression;
use self::read::Source;
use self::write::{Format, Printer};
use super::text::content;
use crate::call::{Call, CommandResult};
use crate::options::{OptionSpec, Options};
use crate::program::{Program, program_fn};

const OPTIONS: &[OptionSpec] = &[
    ("I", "indent", true),
    ("M", "no-colors", false),
    ("N", "no-doc", false),
    ("P", "prettyPrint", false),
    ("e", "exit-status", false),
    ("i", "inplace", false),
    ("n", "null-input", false),
    ("o", "output-format", true),
    ("r", "unwrapScalar", false),
];

const STDIN: &str = "-";
const OUTPUT_MAX: usize = 64 << 20;

enum YqError {
    /// The original fails, too.
    Invalid(String),
    Unsupported(Gap),
}

/// What the command line asks for.
struct Request {
    expression: String,
    files: Vec<String>,
    format: Format,
    options: Options,
}

struct Input {
    name: String,
    text: String,
}

struct Output {
    text: String,
    /// Whether a result is neither false nor null.
    has_match: bool,
}

pub fn yq() -> Arc<dyn Program> {
    program_fn((), |(), call| Box::pin(run(call)))
}

async fn run(call: &Call<'_>) -> CommandResult {
    let mut output = Vec::new();
    let outcome = execute(call, &mut output).await;
    call.print(output).await?;
    match outcome {
        Ok(()) => Ok(0),
        Err(YqError::Invalid(message)) => call.fail(1, format!("Error: {message}\n")).await,
        Err(YqError::Unsupported(gap)) => call.refuse(gap).await,
    }
}

async fn execute(call: &Call<'_>, stdout: &mut Vec<u8>) -> Result<(), YqError> {
    let request = Request::parse(call)?;
    let mut inputs = Vec::new();
    for name in &request.files {
        let bytes = content(call, name).await.map_err(YqError::Invalid)?;
        let text = String::from_utf8(bytes).map_err(|error| bad_file(name, &error.to_string()))?;
        inputs.push(Input { name: name.clone(), text });
    }
    let output = request.evaluate(&inputs)?;
    let is_in_place = request.options.has("i");
    if !is_in_place {
        stdout.extend(output.text.as_bytes());
    }
    if request.options.has("e") && !output.has_match {
        return Err(YqError::Invalid("no matches found".to_owned()));
    }
    if is_in_place {
        let name = &request.files[0];
        let written = call.files().write(&call.path(name), output.text.as_bytes(), false, call.now());
        written.map_err(|error| YqError::Invalid(format!("open {name}: {error}")))?;
    }
    Ok(())
}

fn bad_file(name: &str, reason: &str) -> YqError {
    YqError::Invalid(format!("bad file '{name}': {reason}"))
}

fn unsupported(feature: &str) -> YqError {
    YqError::Unsupported(Gap::feature(format!("{feature} in yq")))
}

impl Request {
    fn parse(call: &Call<'_>) -> Result<Request, YqError> {
        let options = Options::parse("yq", OPTIONS, call.arguments());
        let options = options.map_err(|error| YqError::Invalid(error.getopt_message()))?;
        let mut operands = options.operands.as_slice();
        match operands.first().map(String::as_str) {
            Some("e" | "eval") => operands = &operands[1..],
            Some("ea" | "eval-all") => return Err(unsupported("`eval-all`")),
            _ => {}
        }
        let is_file =
            |name: &str| name == STDIN || call.files().is_directory(&call.path(name)) == Some(false);
        let (expression, files) = match operands.split_first() {
            Some((first, rest)) if !is_file(first) => (first.as_str(), rest),
            _ => (".", operands),
        };
        let mut files = files.to_vec();
        if files.is_empty() && !options.has("n") {
            if operands.is_empty() && call.io.stdin.is_terminal() {
                let usage = "yq [-NPeinr] [-o yaml|json] [-I INDENT] [EXPRESSION] [FILE]...";
                return Err(YqError::Unsupported(Gap::only("yq", usage)));
            }
            files.push(STDIN.to_owned());
        }
        if options.has("i") && files.first().is_none_or(|name| name == STDIN) {
            let message =
                "write in place flag only applicable when giving an expression and at least one file";
            return Err(YqError::Invalid(message.to_owned()));
        }
        let format = format_of(&options, &files)?;
        Ok(Request { expression: expression.to_owned(), files, format, options })
    }

    fn evaluate(&self, inputs: &[Input]) -> Result<Output, YqError> {
        let expression = Expression::compile(&self.expression)?;
        let mut source = Source::default();
        for input in inputs {
            source.add(input)?;
        }
        if source.documents.is_empty() {
            source.documents.push(Val::Null);
        }
        let is_yaml = self.format == Format::Yaml;
        let is_pretty = self.options.has("P");
        let printer = Printer {
            format: self.format,
            unwraps_strings: is_yaml || self.options.has("r"),
            quotes: if is_pretty { None } else { Some(&source.quotes) },
        };
        let mut output = Output { text: String::new(), has_match: false };
        let mut has_collection = false;
        for document in &source.documents {
            let results = expression.evaluate(document)?;
            if is_yaml && !results.is_empty() && !output.text.is_empty() && !self.options.has("N") {
                output.text.push_str("---\n");
            }
            for result in &results {
                output.has_match |= !matches!(result, Val::Null | Val::Bool(false));
                has_collection |= matches!(result, Val::Arr(_) | Val::Obj(_));
                output.text.push_str(&printer.print(result));
                if output.text.len() > OUTPUT_MAX {
                    return Err(unsupported("an output of more than 64 MiB"));
                }
            }
        }
        if is_yaml && has_collection && source.has_comments {
            Gap::Difference(text!(
                "the simulated yq drops the comments of its input. The real one keeps them"
            ))
            .report();
        }
        if is_yaml && has_collection && source.has_flow_style && !is_pretty {
            Gap::Difference(text!("the simulated yq writes one item on each line, as with -P. The real one keeps brackets and braces")).report();
        }
        Ok(output)
    }
}

/// Without `-o`, the name of the first file decides.
fn format_of(options: &Options, files: &[String]) -> Result<Format, YqError> {
    let value_of = |option| options.value(option).map(|value| value.trim_start_matches('='));
    let indent = value_of("I").unwrap_or("2");
    let is_json = match value_of("o") {
        Some("json" | "j") => true,
        Some("yaml" | "y" | "yml") => false,
        Some("auto" | "a") | None => files.first().is_some_and(|name| name.ends_with(".json")),
        Some(other) => return Err(unsupported(&format!("the output format {other}"))),
    };
    match indent.parse::<u8>() {
        Ok(indent) if is_json => Ok(Format::Json { indent }),
        Ok(2) => Ok(Format::Yaml),
        _ => Err(unsupported(&format!("the indent {indent}"))),
    }
}
