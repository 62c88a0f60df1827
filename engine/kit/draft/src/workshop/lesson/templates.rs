//! The tags and the variables of Hugo and Jekyll. labkit runs no template: it fills in the values that the site declares,
//! includes the files that a tag names, and drops the other tags.

use std::sync::LazyLock;

use labkit_api::patch::merge_patch;
use regex::{Captures, Regex};
use serde_json::{Value, json};

use super::dialects::{Fences, Line};
use crate::markup::code::fenced;
use crate::markup::pattern;
use crate::workshop::source::{Source, ending_of, folder_of, is_page, is_picture, name_of};

/// The files that declare variables, each with the JSON pointer to them.
const DECLARATIONS: [(&str, &str); 8] = [
    ("_config.yml", ""),
    ("config.toml", "/params"),
    ("config.yaml", "/params"),
    ("hugo.toml", "/params"),
    ("hugo.yaml", "/params"),
    ("config/_default/config.toml", "/params"),
    ("config/_default/hugo.toml", "/params"),
    ("config/_default/params.toml", ""),
];

/// Maximum size of an included file, in bytes.
const INCLUDED_MAX: usize = 64 << 10;

static VARIABLE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"\{\{[%<] *param +"?([\w.-]+)"? *[%>]\}\}|\{\{ *site\.([\w.-]+) *\}\}"#));
static TAG: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\{\{[%<].*?[%>]\}\}|\{%.*?%\}|^\s*--8<--.*|^\s*:::.*|^\{:.*\}$"));
static HIGHLIGHT: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(\s*)\{\{?[%<] *(/|end)?highlight *(\w*)"));

/// Matches a link of Hugo to another page.
static REFERENCE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"\{\{[%<] *(?:rel)?ref +"([^"]*)" *[%>]\}\}"#));
static PATH: LazyLock<Regex> = LazyLock::new(|| pattern(r"[\w./-]+\.\w+"));

/// The values in the settings of a site.
#[derive(Debug)]
pub(in crate::workshop) struct Variables(Value);

impl Variables {
    pub fn of(source: &Source<'_>) -> Variables {
        let mut values = json!({});
        for (file, pointer) in DECLARATIONS {
            let Some(text) = source.text(file) else { continue };
            let settings: Option<Value> = if file.ends_with(".toml") {
                toml::from_str(&text).ok()
            } else {
                serde_yaml::from_str(&text).ok()
            };
            if let Some(declared @ Value::Object(_)) =
                settings.as_ref().and_then(|settings| settings.pointer(pointer))
            {
                merge_patch(&mut values, declared);
            }
        }
        Variables(values)
    }

    pub(super) fn fill(&self, text: &str) -> String {
        let value_of = |found: &Captures<'_>| {
            let name = found.get(1).or(found.get(2)).map_or("", |name| name.as_str());
            match self.0.pointer(&format!("/{}", name.replace('.', "/"))) {
                Some(Value::String(value)) => value.replace('\n', " "),
                Some(Value::Number(value)) => value.to_string(),
                // Jekyll puts it before the paths of a site.
                _ if name == "baseurl" => String::new(),
                _ => found[0].to_owned(),
            }
        };
        REFERENCE.replace_all(&VARIABLE.replace_all(text, value_of), "$1").into_owned()
    }
}

/// Removes the tags outside of code. `page` is the path of the lesson.
pub(super) fn without_tags(source: &Source<'_>, page: &str, lines: Vec<Line>) -> Vec<Line> {
    let mut plain = Vec::new();
    let mut fences = Fences::default();
    for (number, line) in lines {
        let new = match (HIGHLIGHT.captures(&line), TAG.find(&line)) {
            (Some(tag), _) => format!("{}```{}", &tag[1], &tag[3]),
            (None, Some(tag)) if tag.as_str().trim() == line.trim() => {
                let Some(content) = included(source, page, &line, fences.is_inside()) else { continue };
                content
            }
            (None, Some(_)) if !fences.is_inside() && !line.contains('`') => {
                TAG.replace_all(&line, "").into_owned()
            }
            _ => line,
        };
        for line in new.split('\n') {
            fences.pass(line);
            plain.push((number, line.to_owned()));
        }
    }
    plain
}

/// Returns the Markdown that shows the file that a tag names.
fn included(source: &Source<'_>, page: &str, tag: &str, is_in_code: bool) -> Option<String> {
    let mut paths = PATH.find_iter(tag).map(|path| path.as_str());
    let (written, path) = paths.find_map(|written| {
        let relative = written.trim_start_matches('/');
        let path =
            source.find_from(folder_of(page), relative).or_else(|| source.find_by_ending(page, relative))?;
        (source.has(&path) && !is_page(&path)).then_some((written, path))
    })?;
    if is_picture(&path) {
        return Some(format!("![]({written})"));
    }
    let indent = &tag[..tag.len() - tag.trim_start().len()];
    let text = source.text(&path).filter(|text| text.len() <= INCLUDED_MAX && ending_of(&path) != "html")?;
    let lines: String =
        text.lines().map(|line| format!("{}{line}\n", if is_in_code { indent } else { "" })).collect();
    let block = if is_in_code {
        lines
    } else {
        fenced(indent, &format!("{} {}", ending_of(&path), name_of(&path)), &lines)
    };
    Some(block.trim_end().to_owned())
}
