//! Finds the names of the files whose content a lesson may show in its listings.

use std::sync::LazyLock;

use labkit_notation::shell_words::shell_quoted;
use regex::Regex;

use super::{Lesson, Piece, Role};
use crate::markup::code::with_input;
use crate::markup::pattern;
use crate::workshop::source::{folder_of, name_of};

/// How many lines of text before and after a block can name it.
const LINES_BEFORE: usize = 3;
const LINES_AFTER: usize = 1;

static FILE_NAME: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"[A-Za-z0-9_][A-Za-z0-9_.-]*\.[a-z]{2,10}(?-u:\b)"));

/// A name counts only if a command uses that file, so one too many does no harm. The nearest ones come first.
pub(super) fn name(lesson: &mut Lesson) {
    for (position, piece) in lesson.pieces.iter().enumerate() {
        let Piece::Code { code, snippets } = piece else { continue };
        let mut around: Vec<&str> = vec![&code.attributes];
        around.extend(code.text.lines().take(2).filter(|line| line.starts_with('#')));
        around.extend(nearest_text(lesson.pieces[..position].iter().rev(), LINES_BEFORE));
        let mut names = names_in(&around);
        if names.is_empty() {
            names = names_in(&nearest_text(lesson.pieces[position + 1..].iter(), LINES_AFTER));
        }
        let is_whole_block = snippets.len() == 1;
        for index in snippets.clone() {
            // A command such as `cat pod.yaml` or `vi pod.yaml` comes right before the content.
            let before = lesson.snippets[..index].iter().rfind(|snippet| snippet.role != Role::Comment);
            let words: Vec<&str> = before
                .iter()
                .filter(|snippet| snippet.is_command())
                .flat_map(|snippet| snippet.text.split_whitespace())
                .collect();
            let mut own = match words[..] {
                [_, file] | ["sudo", _, file] => vec![name_of(file).to_owned()],
                _ => Vec::new(),
            };
            if is_whole_block {
                own.extend(names.iter().cloned());
            }
            if let Role::Listing { names } = &mut lesson.snippets[index].role {
                *names = own;
            }
        }
    }
}

/// The first lines of text, up to a code block. A heading is the last one.
fn nearest_text<'a>(pieces: impl Iterator<Item = &'a Piece>, count: usize) -> Vec<&'a str> {
    let mut lines = Vec::new();
    for piece in pieces {
        match piece {
            Piece::Text { text, .. } if text.trim().is_empty() => {}
            Piece::Text { text, .. }
            | Piece::DetailsStart { summary: text }
            | Piece::Heading { text, .. } => lines.push(text.as_str()),
            Piece::DetailsEnd => {}
            Piece::Code { .. } => break,
        }
        if lines.len() == count || matches!(piece, Piece::Heading { .. }) {
            break;
        }
    }
    lines
}

fn names_in(lines: &[&str]) -> Vec<String> {
    let names = lines.iter().flat_map(|line| FILE_NAME.find_iter(line));
    names.map(|name| name.as_str().to_owned()).collect()
}

/// Returns the commands that write a file.
pub(in crate::workshop) fn writing(path: &str, content: &str) -> String {
    let quoted = |path: &str| {
        path.strip_prefix("~/")
            .map_or_else(|| shell_quoted(path), |inside| format!("~/{}", shell_quoted(inside)))
    };
    let write = with_input(&format!("cat > {}", quoted(path)), content);
    match folder_of(path) {
        "" | "." | "~" => write,
        folder => format!("mkdir -p {}\n{write}", quoted(folder)),
    }
}
