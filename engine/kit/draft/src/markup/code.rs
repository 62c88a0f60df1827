//! A code block, with the action that follows it in a scenario, as in "```{{exec}}".

use std::sync::LazyLock;

use labkit_notation::document::parse_manifest;
use regex::Regex;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::pattern;

/// The editors of the workstation and of a node.
pub(crate) const EDITORS: [&str; 3] = ["nano", "vi", "vim"];

static YAML_LINE: LazyLock<Regex> = LazyLock::new(|| pattern(r#"^(---|\.\.\.|(- +)?[\w"][\w"./-]*:)(\s|$)"#));

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Code {
    /// The indentation of a list, or the `>` of a quotation.
    pub prefix: String,
    pub language: String,
    /// The rest of the opening line, such as `title="pod.yaml"`.
    pub attributes: String,
    /// Each line ends with a line feed.
    pub text: String,
    pub action: Action,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Action {
    #[default]
    None,
    Copy,
    Execute,
    /// Katacoda's `{{execute HOST2}}`.
    ExecuteOnWorker,
}

impl Action {
    /// Reads what is between the braces. Returns `None` for text that is no action.
    pub fn parse(marker: &str) -> Option<Action> {
        let words: Vec<&str> = marker.split_whitespace().collect();
        match words.as_slice() {
            [] | ["open"] | ["exec" | "execute", "ctrl-seq"] => Some(Action::None),
            ["copy"] => Some(Action::Copy),
            ["exec" | "execute", options @ ..] if options.contains(&"HOST2") => Some(Action::ExecuteOnWorker),
            ["exec" | "execute", ..] => Some(Action::Execute),
            _ => None,
        }
    }

    pub fn executes(self) -> bool {
        matches!(self, Action::Execute | Action::ExecuteOnWorker)
    }
}

/// The fields that make a YAML document a whole object.
#[derive(Deserialize)]
#[expect(dead_code, reason = "only the presence of the fields counts")]
struct Object {
    #[serde(rename = "apiVersion")]
    api_version: String,
    kind: String,
    metadata: Metadata,
}

#[derive(Deserialize)]
#[expect(dead_code, reason = "only the presence of the field counts")]
struct Metadata {
    name: IgnoredAny,
}

pub(crate) fn is_manifest(code: &str) -> bool {
    let Ok(documents) = parse_manifest(code) else { return false };
    !documents.is_empty() && documents.iter().all(|document| Object::deserialize(document).is_ok())
}

/// Whether code begins like YAML, which no command does.
pub(crate) fn is_yaml(code: &str) -> bool {
    let mut lines = code.lines().map(str::trim);
    lines
        .find(|line| !line.is_empty() && !line.starts_with('#'))
        .is_some_and(|first| YAML_LINE.is_match(first))
}

/// Formats a code block. Each line of `text` ends with a line feed.
pub(crate) fn fenced(prefix: &str, language: &str, text: &str) -> String {
    let mut fence = "```".to_owned();
    while text.contains(&fence) {
        fence.push('`');
    }
    let block = format!("{fence}{language}\n{text}{fence}");
    block.lines().map(|line| format!("{prefix}{line}\n")).collect()
}

/// Returns a command with a here-document.
pub(crate) fn with_input(command: &str, input: &str) -> String {
    let mut delimiter = "EOF".to_owned();
    while input.lines().any(|line| line.trim() == delimiter) {
        delimiter.push('_');
    }
    let input = input.strip_suffix('\n').unwrap_or(input);
    format!("{command} <<'{delimiter}'\n{input}\n{delimiter}\n")
}
