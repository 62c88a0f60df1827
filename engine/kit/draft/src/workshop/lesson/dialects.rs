//! Converts other ways to write headings, code and notes to those that the scanner knows. Each line keeps its number.

use std::sync::LazyLock;

use labkit_course::page::MARKDOWN_OPTIONS;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use regex::Regex;

use crate::markup::pattern;

/// A line, with its number in the lesson's file.
pub(super) type Line = (usize, String);

static FENCE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^[ \t>]*(`{3,}|~{3,})([^`]*)$"));
static FENCE_IN_ITEM: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(\s*(?:[-*+]|\d+[.)])\s+)(```[^`]*)$"));

/// Matches a line that has nothing but code in backticks.
static SPAN_ALONE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(\s*)(?:```([^`]+)```|`([^`]+)`)\s*$"));

/// Matches the start of a note or a tab of mkdocs: `!!! tip "Title"`.
static ADMONITION: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"^(\s*)(?:!!!|\?\?\?\+?|===) +(\w[\w ]*)?(?:"(.*)")?\s*$"#));

/// Matches a line of HTML that only styles the author's site.
static STYLING: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?i)^\s*(?:</?br\s*/?>\s*|<(?:link|meta)\s[^>]*>\s*)+$"));

/// The indentation of the content of a note.
const NOTE_INDENT: usize = 4;

/// `first_number` is that of the text's first line.
pub(super) fn plain_lines(text: &str, first_number: usize) -> Vec<Line> {
    let lines = (first_number..).zip(text.lines().map(str::to_owned)).collect();
    let mut plain = Vec::new();
    let mut fences = Fences::default();
    for (number, line) in with_marked_blocks(without_notes(lines)) {
        let was_inside = fences.is_inside();
        let new = if was_inside {
            vec![line]
        } else if let Some(item) = FENCE_IN_ITEM.captures(&line) {
            vec![item[1].to_owned(), " ".repeat(item[1].len()) + &item[2]]
        } else if let Some(span) = SPAN_ALONE.captures(&line)
            && let Some(code) = span.get(2).or(span.get(3)).filter(|code| code.as_str().trim().contains(' '))
        {
            ["```", code.as_str().trim(), "```"].map(|line| format!("{}{line}", &span[1])).into()
        } else {
            vec![STYLING.replace(&line, "").into_owned()]
        };
        // An added fence has the number of the line before its code.
        let first = number - usize::from(new.len() == 3);
        for (number, line) in [first, number, number].into_iter().zip(new) {
            fences.pass(&line);
            plain.push((number, line));
        }
    }
    plain
}

/// Follows the fences of code blocks.
#[derive(Default)]
pub(super) struct Fences {
    open: Option<String>,
}

impl Fences {
    pub fn is_inside(&self) -> bool {
        self.open.is_some()
    }

    pub fn pass(&mut self, line: &str) {
        let Some(fence) = FENCE.captures(line) else { return };
        match &self.open {
            None => self.open = Some(fence[1].to_owned()),
            Some(open) if fence[1].starts_with(open) && fence[2].trim().is_empty() => self.open = None,
            Some(_) => {}
        }
    }
}

/// Turns each note into a bold line, and takes the indentation from its content.
fn without_notes(lines: Vec<Line>) -> Vec<Line> {
    let mut plain = Vec::new();
    let mut fences = Fences::default();
    // The indentation of the content of each open note.
    let mut notes: Vec<usize> = Vec::new();
    for (number, line) in lines {
        let line = if notes.is_empty() {
            line
        } else {
            line.replacen('\t', "    ", usize::from(line.starts_with('\t')))
        };
        let indent = line.len() - line.trim_start_matches(' ').len();
        if !line.trim().is_empty() && !fences.is_inside() {
            notes.retain(|content| *content <= indent);
        }
        let line = &line[indent.min(notes.len() * NOTE_INDENT)..];
        match ADMONITION.captures(line).filter(|_| !fences.is_inside()) {
            Some(note) if let Some(title) = note.get(3).filter(|title| !title.is_empty()).or(note.get(2)) => {
                notes.push(indent + NOTE_INDENT);
                let title = crate::names::title_of_name(title.as_str().trim());
                plain.extend(
                    [String::new(), format!("{}**{title}**", &note[1]), String::new()]
                        .map(|line| (number, line)),
                );
            }
            _ => {
                fences.pass(line);
                plain.push((number, line.to_owned()));
            }
        }
    }
    plain
}

/// Gives underlined headings their `#`, and indented code its fences.
fn with_marked_blocks(lines: Vec<Line>) -> Vec<Line> {
    let text: String = lines.iter().flat_map(|(_, line)| [line, "\n"]).collect();
    let starts: Vec<usize> = text.match_indices('\n').map(|(end, _)| end + 1).collect();
    let index_at = |offset: usize| starts.partition_point(|start| *start <= offset);
    let mut marked: Vec<Vec<Line>> = lines.iter().map(|line| vec![line.clone()]).collect();
    for (event, range) in Parser::new_ext(&text, MARKDOWN_OPTIONS).into_offset_iter() {
        let Event::Start(tag) = event else { continue };
        let first = index_at(range.start);
        let last = index_at(range.end.saturating_sub(1));
        let (number, line) = &lines[first];
        match tag {
            Tag::Heading { level, .. } if last == first + 1 && !line.starts_with([' ', '>', '`']) => {
                marked[first] = vec![(*number, format!("{} {line}", "#".repeat(level as usize)))];
                marked[last].clear();
            }
            // Fences and HTML are indented like this in notes and in `<details>`.
            Tag::CodeBlock(CodeBlockKind::Indented)
                if !text[range].contains("```") && !line.trim_start().starts_with(['<', '>']) =>
            {
                let fence = format!("{}```", &line[..line.len() - line.trim_start().len()]);
                marked[first].insert(0, (number - 1, fence.clone()));
                marked[last].push((lines[last].0, fence));
            }
            _ => {}
        }
    }
    marked.concat()
}
