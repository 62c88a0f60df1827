//! Lays out text for a terminal: wrapping, columns and durations. Widths are in columns; a Korean character takes two.

use labkit_text::{Text, text};
use textwrap::{Options, WordSeparator, WordSplitter, WrapAlgorithm};

pub use textwrap::core::display_width as columns;

/// A non-breaking space. It is printed as an ordinary space.
pub const NO_BREAK: &str = "\u{a0}";

/// Text is wrapped to at least this many columns, however deep its indent is.
const TEXT_WIDTH_MIN: usize = 10;
/// The words with which a command begins in a message. `.` is the shell's command that reads a file.
const PROGRAMS: [&str; 6] = ["labkit", "kubectl", "etcdctl", "export", "cd", "."];

/// The words with which an English sentence continues after a command.
const AFTER_COMMAND: [&str; 21] = [
    "and", "are", "as", "at", "for", "from", "if", "in", "is", "lists", "not", "on", "or", "shows", "that",
    "the", "to", "was", "when", "which", "with",
];

/// Wraps paragraphs at blanks to lines of `width` columns, including `indent`.
///
/// Lines that begin with a blank are code and stay as they are, apart from the items of a nested list. Commands and
/// paths are never wrapped, even if they are wider, so that they can be copied.
pub fn wrap(text: &str, width: usize, indent: &str) -> Vec<String> {
    let text_width = width.saturating_sub(columns(indent)).max(TEXT_WIDTH_MIN);
    let lines = text.lines().flat_map(|line| wrap_line(line, text_width));
    let indented =
        |line: String| if line.is_empty() { line } else { format!("{indent}{line}").replace(NO_BREAK, " ") };
    lines.map(indented).collect()
}

/// Wraps one paragraph. The further lines of a quotation repeat its `>`, and those of an item align with its text.
fn wrap_line(line: &str, width: usize) -> Vec<String> {
    let item = line.strip_prefix("  ").unwrap_or(line);
    let nesting = line.len() - item.len();
    let item_indent = list_marker(item).map(|marker| nesting + marker.len());
    let is_code = line.starts_with(' ') && item_indent.is_none();
    if is_code || columns(line) <= width {
        return vec![line.to_owned()];
    }
    let hanging = if line.starts_with("> ") { "> ".to_owned() } else { " ".repeat(item_indent.unwrap_or(0)) };
    let options = Options::new(width)
        .subsequent_indent(&hanging)
        .break_words(false)
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation)
        .wrap_algorithm(WrapAlgorithm::FirstFit);
    textwrap::wrap(&protect_commands(line), options).into_iter().map(String::from).collect()
}

/// Returns the marker with which an item of a list begins, including its blank: `- `, `12. ` or `a) `.
pub fn list_marker(line: &str) -> Option<&str> {
    let (word, _) = line.split_once(' ')?;
    let is_number = word.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u8>().is_ok());
    let is_marker = is_number || matches!(word.as_bytes(), [b'-' | b'*' | b'+'] | [b'a'..=b'z', b')']);
    is_marker.then(|| &line[..=word.len()])
}

/// Replaces the blanks in commands, in paths and between backticks with [`NO_BREAK`].
pub fn protect_commands(text: &str) -> String {
    let mut protected = String::new();
    let mut rest = text;
    let mut in_command = false;
    loop {
        let quotes = if in_command { "`'\"" } else { "`" };
        let (word, after) = rest.split_at(word_length(rest, quotes));
        protected += &word.replace(' ', NO_BREAK);
        let Some(after) = after.strip_prefix(' ') else { return protected };
        let word = without_style(word);
        let next = after.split(' ').next().unwrap_or_default();
        // Korean attaches the next part of the sentence to the last word of a command.
        let ends_clause =
            word.ends_with(['.', ',', ';', ':', ')']) || !word.ends_with(|c: char| c.is_ascii());
        let is_argument =
            next.starts_with(|c: char| c.is_ascii() && c != '(') && !AFTER_COMMAND.contains(&next);
        let begins_command = PROGRAMS.contains(&word.trim_start_matches('('));
        let continues_command = in_command && !ends_clause;
        in_command = (begins_command || continues_command) && is_argument;
        let in_path = word.contains('/') && !ends_clause && next.find('/').is_some_and(|at| at > 0);
        protected += if in_command || in_path { NO_BREAK } else { " " };
        rest = after;
    }
}

/// Returns the length of the text up to the first blank that is not between a pair of `quotes`.
fn word_length(text: &str, quotes: &str) -> usize {
    let mut at = 0;
    while let Some(c) = text[at..].chars().next().filter(|c| *c != ' ') {
        let is_apostrophe = c == '\'' && text[..at].ends_with(char::is_alphanumeric);
        at += c.len_utf8();
        if quotes.contains(c) && !is_apostrophe {
            at += text[at..].find(c).map_or(0, |end| end + 1);
        }
    }
    at
}

/// Removes the escape sequence that begins a coloured word.
fn without_style(word: &str) -> &str {
    word.strip_prefix('\u{1b}').and_then(|rest| rest.split_once('m')).map_or(word, |(_, word)| word)
}

/// Pads a text with blanks to `width` columns.
pub fn pad(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(columns(text))))
}

/// Pads the cells of a table so that its columns are aligned. The first `text_columns` columns are aligned to the left, the
/// numbers after them to the right.
pub fn aligned(rows: &[Vec<String>], text_columns: usize) -> Vec<String> {
    let width = |column: usize| rows.iter().map(|row| columns(&row[column])).max().unwrap_or(0);
    let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(width).collect();
    let align = |(column, cell): (usize, &String)| {
        let blanks = " ".repeat(widths[column] - columns(cell));
        if column < text_columns { format!("{cell}{blanks}") } else { format!("{blanks}{cell}") }
    };
    let line = |row: &Vec<String>| row.iter().enumerate().map(align).collect::<Vec<_>>().join("  ");
    rows.iter().map(|row| line(row).trim_end().to_owned()).collect()
}

/// Shortens a text to `width` columns.
pub fn truncate(text: &str, width: usize) -> String {
    if columns(text) <= width {
        return text.to_owned();
    }
    let mut kept = String::new();
    let mut used = 0;
    for character in text.chars() {
        used += columns(character.encode_utf8(&mut [0; 4]));
        // The ellipsis needs the last column.
        if used >= width {
            break;
        }
        kept.push(character);
    }
    kept + "…"
}

/// Joins names as in `a or b`.
pub fn alternatives(names: &[impl AsRef<str>]) -> Text {
    let names: Vec<Text> = names.iter().map(|name| Text::plain(name.as_ref())).collect();
    Text::joined(&names, text!(" or ", context = "between suggestions"))
}

/// Describes the size of a student's work, as in `3 steps, 1 answer`.
pub fn steps_and_answers(steps: usize, answers: usize) -> Text {
    Text::joined(
        &[
            text!("{count} step" | "{count} steps", count = steps),
            text!("{count} answer" | "{count} answers", count = answers),
        ],
        ", ",
    )
}

/// Converts a duration to milliseconds.
pub fn millis(duration: std::time::Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Formats a lab time, such as `4m05s`.
pub fn format_duration(millis: u64) -> String {
    let seconds = millis / 1000;
    let days = seconds / (24 * 3600);
    if days > 0 {
        return format!("{days}d{:02}h{:02}m", seconds / 3600 % 24, seconds / 60 % 60);
    }
    match (seconds / 3600, seconds / 60 % 60, seconds % 60) {
        (0, 0, seconds) if millis < 10_000 => format!("{seconds}.{}s", millis % 1000 / 100),
        (0, 0, seconds) => format!("{seconds}s"),
        (0, minutes, seconds) => format!("{minutes}m{seconds:02}s"),
        (hours, minutes, seconds) => format!("{hours}h{minutes:02}m{seconds:02}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wrap(text: &str, width: usize, indent: &str) -> String {
        super::wrap(text, width, indent).join("\n") + "\n"
    }

    #[test]
    fn prose_is_wrapped_and_code_is_not() {
        let text = "one two three four\n  $ a line of code that is longer than the rest\n";
        let expected = "> one two\n> three four\n>   $ a line of code that is longer than the rest\n";
        assert_eq!(wrap(text, 14, "> "), expected);
        assert_eq!(wrap("- one two three", 9, ""), "- one two\n  three\n");
        assert_eq!(wrap("  - one two three", 11, ""), "  - one two\n    three\n");
        assert_eq!(wrap("a) one two three", 10, ""), "a) one two\n   three\n");
        assert_eq!(wrap("    - name: in YAML", 10, ""), "    - name: in YAML\n");
        assert_eq!(wrap("one two 0/2\u{a0}not\u{a0}yet", 14, ""), "one two\n0/2 not yet\n");
        assert_eq!(wrap("\u{1b}[1mone\u{1b}[0m two", 10, ""), "\u{1b}[1mone\u{1b}[0m two\n");
    }

    /// Checks that the parts of a text in brackets stay on one line at any width, and that all other blanks can break.
    #[track_caller]
    fn check_unbroken(marked: &str) {
        let text = marked.replace(['«', '»'], "");
        let parts = marked.split(['«', '»']).enumerate();
        let expected: String = parts
            .map(|(index, part)| part.replace(' ', if index % 2 == 0 { " " } else { NO_BREAK }))
            .collect();
        assert_eq!(protect_commands(&text), expected);
        let wrapped = wrap(&text, 10, "");
        assert!(marked.split(['«', '»']).skip(1).step_by(2).all(|part| wrapped.contains(part)), "{wrapped}");
    }

    #[test]
    fn commands_and_paths_are_never_wrapped() {
        check_unbroken("run «labkit stop --lab a-node-dies» to stop it, or «labkit status». Then look again");
        check_unbroken("Type this: «labkit fault partition \"a | b, c\"». Then look");
        check_unbroken("try «kubectl get pods -l 'app in (a, b)'» and «`crictl ps | grep web`» next");
        check_unbroken("type «. '/home/a b/lab/env'», or «export XDG_STATE_HOME=DIR»; then retry");
        check_unbroken("cannot read «/mnt/c/Users/First Last/My Labs/a-lab/lab.yaml»: no such file");
        check_unbroken("먼저 «labkit reset --task 2»를 실행한 뒤 «labkit submit --out DIR» 명령을 쓰세요");
        check_unbroken(
            "use kubectl and etcdctl with the lab's \"long quoted title\" («labkit start LAB») now",
        );
        check_unbroken("\u{1b}[2m«labkit check --json» shows it\u{1b}[0m");
    }

    #[test]
    fn korean_takes_two_columns() {
        assert_eq!(pad("리더", 6), "리더  ");
        assert_eq!(truncate("리더 선출", 6), "리더 …");
        assert_eq!(truncate("leader", 6), "leader");
    }
}
