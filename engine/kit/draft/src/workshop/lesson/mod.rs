//! Reads a lesson: its text, its sections, and the commands and listings in its code blocks.
//!
//! - `dialects`: converts the markup of site generators. `templates`: their tags and variables.
//! - `annotations`: the author's comments for labkit. `blocks`: tells commands from their output.
//! - `listings`: the names under which a lesson shows files. `placeholders`: what a reader has to fill in.

mod annotations;
mod blocks;
mod dialects;
mod listings;
mod placeholders;
mod templates;

use std::ops::Range;
use std::sync::LazyLock;

use labkit_api::json::Json;
use labkit_course::page::{split_front_matter, without_markup};
use labkit_text::text;
use regex::Regex;
use serde_json::Value;

use super::report::Finding;
use super::source::{Source, folder_of, is_index, name_of, stem_of};
use crate::markup::code::Code;
use crate::markup::pattern;
use crate::markup::scan::{self, Part};
use crate::names::title_of_name;
use annotations::Annotations;
pub(super) use annotations::Settings;
pub(super) use blocks::{SHELLS, commands_of_script};
pub(super) use listings::writing;
pub(super) use placeholders::{head, placeholders};
pub(super) use templates::Variables;

static HEADING: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^ {0,3}(#{1,6})[ \t]+(.*?)(?:\s+#+|\s*\{[#:][^{}]*\})?\s*$"));

/// A lesson with its lines, before its commands are tried.
#[derive(Debug, Default)]
pub(super) struct Lesson {
    pub path: String,
    pub title: String,
    pub pieces: Vec<Piece>,
    /// The content of all code blocks, in the order of the page.
    pub snippets: Vec<Snippet>,
    /// The first one has the text before the first heading.
    pub sections: Vec<Section>,
    pub settings: Settings,
    pub notes: Vec<Finding>,
}

#[derive(Debug)]
pub(super) enum Piece {
    Text { line: usize, text: String },
    Heading { level: usize, text: String, section: usize },
    Code { code: Code, snippets: Range<usize> },
    DetailsStart { summary: String },
    DetailsEnd,
}

#[derive(Debug, Default)]
pub(super) struct Section {
    pub title: String,
    /// With its code blocks.
    pub text: String,
}

/// A part of a code block.
#[derive(Debug, Clone)]
pub(super) struct Snippet {
    pub line: usize,
    pub section: usize,
    /// Without a prompt, and without a line feed at the end.
    pub text: String,
    pub role: Role,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Role {
    Command {
        may_fail: bool,
    },
    Comment,
    /// Output, or the content of a file. `names` are the files that the page mentions around it.
    Listing {
        names: Vec<String>,
    },
}

/// Collects the parts of a page.
struct Reader {
    lesson: Lesson,
    annotations: Annotations,
    title_level: usize,
    /// The number of open `<details>`.
    depth: usize,
}

impl Lesson {
    pub fn read(source: &Source<'_>, variables: &Variables, path: &str, text: &str) -> Lesson {
        let (fields, body) = front_matter(text);
        let first_line = text[..text.len() - body.len()].matches('\n').count() + 1;
        let title = fields["title"].text().trim().to_owned();
        let lesson =
            Lesson { path: path.to_owned(), title, sections: vec![Section::default()], ..Lesson::default() };
        let lines = dialects::plain_lines(&variables.fill(body), first_line);
        let parts = scan::parts(templates::without_tags(source, path, lines));
        let mut reader = Reader {
            lesson,
            annotations: Annotations::default(),
            title_level: title_level(&parts),
            depth: 0,
        };
        for (line, part) in parts {
            reader.add(line, part);
        }
        let Reader { mut lesson, annotations, .. } = reader;
        (lesson.settings, lesson.notes) = annotations.finish();
        if lesson.title.is_empty() {
            let name = if is_index(path) { name_of(folder_of(path)) } else { stem_of(path) };
            let name = if name.is_empty() { &source.name } else { name };
            lesson.title = title_of_name(&name.replace('_', " "));
        }
        lesson.sections[0].title = lesson.title.clone();
        listings::name(&mut lesson);
        blocks::run_twins_once(&mut lesson);
        blocks::skip_usage_lines(&mut lesson);
        if lesson.commands().next().is_none() {
            lesson.notes.extend(lesson.pieces.iter().find_map(Piece::command_outside_of_code));
        }
        lesson
    }

    pub fn commands(&self) -> impl Iterator<Item = &Snippet> {
        self.snippets.iter().filter(|snippet| snippet.is_command())
    }

    /// Whether a code block contains a text.
    pub fn mentions(&self, text: &str) -> bool {
        self.snippets.iter().any(|snippet| snippet.text.contains(text))
    }
}

impl Piece {
    fn command_outside_of_code(&self) -> Option<Finding> {
        let Piece::Text { line, text } = self else { return None };
        let is_command = text.trim_start_matches(['$', ' ']).starts_with("kubectl ") && text.is_ascii();
        is_command.then(|| Finding {
            line: *line,
            text: text!("this command is not in a code block, so it cannot be run"),
        })
    }

    pub fn text(&self) -> Option<&str> {
        if let Piece::Text { text, .. } | Piece::Heading { text, .. } = self { Some(text) } else { None }
    }
}

impl Snippet {
    pub fn is_command(&self) -> bool {
        matches!(self.role, Role::Command { .. })
    }
}

impl Reader {
    fn add(&mut self, line: usize, part: Part) {
        match part {
            Part::Line(text) => match HEADING.captures(&text).filter(|_| self.depth == 0) {
                Some(heading) => self.add_heading(heading[1].len(), &heading[2]),
                None => {
                    self.add_to_section(&text);
                    self.lesson.pieces.push(Piece::Text { line, text });
                }
            },
            Part::Code(code) => self.add_code(line + 1, code),
            Part::Comment(comment) => {
                for commands in self.annotations.read(line, &comment) {
                    self.add_block(line, commands.clone(), commands_of_script(&commands.text), false);
                }
            }
            Part::DetailsStart { summary } => {
                self.depth += 1;
                self.lesson.pieces.push(Piece::DetailsStart { summary });
            }
            Part::DetailsEnd if self.depth > 0 => {
                self.depth -= 1;
                self.lesson.pieces.push(Piece::DetailsEnd);
            }
            Part::DetailsEnd => {}
        }
    }

    /// The first heading is the title, unless commands or another title come before it.
    fn add_heading(&mut self, level: usize, text: &str) {
        let title = without_markup(text, |_| String::new()).trim().to_owned();
        self.annotations.begin_section(level);
        let is_first =
            level == self.title_level && self.lesson.sections.len() == 1 && self.lesson.snippets.is_empty();
        if is_first && (self.lesson.title.is_empty() || self.lesson.title == title) {
            self.lesson.title = title;
            return;
        }
        let section = self.lesson.sections.len();
        self.lesson.pieces.push(Piece::Heading { level: level.max(2), text: text.to_owned(), section });
        self.lesson.sections.push(Section { title, text: String::new() });
    }

    fn add_code(&mut self, line: usize, mut code: Code) {
        let marks = self.annotations.of_block(&mut code);
        self.add_to_section(&code.text);
        let parts = if marks.is_skipped { blocks::of_listing(&code.text) } else { blocks::split(&code) };
        let is_listing = parts.iter().all(|part| matches!(part.role, Role::Listing { .. }));
        if let Some(file) = marks.file.filter(|_| is_listing) {
            let script = writing(&file, &code.text);
            return self.add_block(line, code, commands_of_script(&script), false);
        }
        if marks.is_applied {
            let script = crate::markup::code::with_input("kubectl apply -f -", &code.text);
            return self.add_block(line, code, commands_of_script(&script), marks.may_fail);
        }
        self.add_block(line, code, parts, marks.may_fail);
    }

    /// The lines of `parts` count from the block's first one, which is `line` in the page.
    fn add_block(&mut self, line: usize, code: Code, parts: Vec<Snippet>, may_fail: bool) {
        let start = self.lesson.snippets.len();
        for part in parts {
            let role = if part.is_command() { Role::Command { may_fail } } else { part.role };
            let section = self.lesson.sections.len() - 1;
            self.lesson.snippets.push(Snippet { line: line + part.line, section, text: part.text, role });
        }
        self.lesson.pieces.push(Piece::Code { code, snippets: start..self.lesson.snippets.len() });
    }

    fn add_to_section(&mut self, text: &str) {
        self.lesson.sections.last_mut().expect("there is a section").text.extend([text, "\n"]);
    }
}

/// The level of a heading that can be the page's title. Below the top level, it must be the only one of its rank.
fn title_level(parts: &[(usize, Part)]) -> usize {
    let mut levels = parts.iter().filter_map(|(_, part)| match part {
        Part::Line(line) => Some(HEADING.captures(line)?[1].len()),
        _ => None,
    });
    levels.next().filter(|first| levels.all(|level| level > *first)).unwrap_or(1)
}

/// Returns the fields in YAML or TOML that a page begins with, and the text after them.
pub(super) fn front_matter(text: &str) -> (Value, &str) {
    let of_toml = || {
        let (fields, body) = text.strip_prefix("+++")?.split_once("\n+++")?;
        Some((toml::from_str(fields.trim()).ok()?, body))
    };
    split_front_matter(text).or_else(of_toml).unwrap_or((Value::Null, text))
}
