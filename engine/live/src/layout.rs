//! Lays out text for a terminal: wrapping, columns and durations. Widths are in columns; a Korean character takes two.

pub use textwrap::core::display_width as columns;
use textwrap::{Options, WordSeparator, WordSplitter, WrapAlgorithm};

/// A non-breaking space. It is printed as an ordinary space.
pub(crate) const NO_BREAK: &str = "\u{a0}";

/// Programs whose command lines are kept on one line when text is wrapped.
const PROGRAMS: [&str; 3] = ["labkit ", "kubectl ", "etcdctl "];

/// Wraps paragraphs at blanks to lines of at most `width` columns, including `indent`. Lines that begin with a blank
/// are code and stay as they are.
pub fn wrap(text: &str, width: usize, indent: &str) -> Vec<String> {
    let room = width.saturating_sub(columns(indent)).max(10);
    let mut lines = Vec::new();
    for line in text.lines() {
        if line.starts_with(' ') || columns(line) <= room {
            lines.push(line.to_owned());
            continue;
        }
        let hanging = if line.starts_with("- ") { "  " } else { "" };
        let options = Options::new(room)
            .subsequent_indent(hanging)
            .word_separator(WordSeparator::AsciiSpace)
            .word_splitter(WordSplitter::NoHyphenation)
            .wrap_algorithm(WrapAlgorithm::FirstFit);
        let line = join_commands(line, room - hanging.len());
        lines.extend(textwrap::wrap(&line, options).into_iter().map(String::from));
    }
    let indented =
        |line: String| if line.is_empty() { line } else { format!("{indent}{line}").replace(NO_BREAK, " ") };
    lines.into_iter().map(indented).collect()
}

/// Makes the blanks of commands non-breaking, so that they can be copied. A command follows a colon or is in
/// backticks, and must fit into `room`.
fn join_commands(line: &str, room: usize) -> String {
    let (mut joined, mut rest) = (String::new(), line);
    while !rest.is_empty() {
        // The shell's `. FILE` is one word.
        let from = if rest.starts_with(". ") { 2 } else { 0 };
        let word_end = rest[from..].find(' ').map_or(rest.len(), |end| from + end);
        let command_end =
            command_end(rest, joined.ends_with(": ")).filter(|end| columns(&rest[..*end]) <= room);
        let (word, after) = rest.split_at(command_end.unwrap_or(word_end));
        rest = after.trim_start_matches(' ');
        joined += &word.replace(' ', NO_BREAK);
        joined += &after[..after.len() - rest.len()];
    }
    joined
}

/// Returns the end of the command that the text begins with: at the first blank after the closing backtick, or after a
/// punctuation mark that is not in quotes.
fn command_end(text: &str, is_after_colon: bool) -> Option<usize> {
    let marked = text.strip_prefix('`').and_then(|inner| inner.find('`'));
    if marked.is_none() && !(is_after_colon && PROGRAMS.iter().any(|program| text.starts_with(program))) {
        return None;
    }
    let (mut is_quoted, mut last) = (false, ' ');
    for (at, c) in text.char_indices() {
        let is_end = match marked {
            Some(marked) => at > marked + 1,
            None => !is_quoted && matches!(last, '.' | ',' | ';' | ':' | ')'),
        };
        if c == ' ' && is_end {
            return Some(at);
        }
        is_quoted ^= c == '"';
        last = c;
    }
    Some(text.len())
}

/// Pads a text with blanks to `width` columns.
pub fn pad(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(columns(text))))
}

/// Pads the cells of a table so that its columns are aligned. The first `text_columns` columns are aligned to the left, the
/// numbers after them to the right.
pub(crate) fn aligned(rows: &[Vec<String>], text_columns: usize) -> Vec<String> {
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
    let mut used = 0;
    let kept = text.chars().take_while(|c| {
        used += columns(c.encode_utf8(&mut [0; 4]));
        used < width
    });
    format!("{}…", kept.collect::<String>())
}

/// `1 step`, `3 steps`
pub fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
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
        assert_eq!(wrap("one abcdefghijklmnop two", 10, ""), "one\nabcdefghij\nklmnop two\n");
        assert_eq!(wrap("가나다라마바사", 10, ""), "가나다라마\n바사\n");
        assert_eq!(wrap("type this: . /lab/env here", 13, ""), "type this:\n. /lab/env\nhere\n");
        assert_eq!(
            wrap("Type this: labkit fault partition \"a | b, c\". Then look again.", 36, ""),
            "Type this:\nlabkit fault partition \"a | b, c\".\nThen look again.\n"
        );
        assert_eq!(wrap("Type `labkit up` now", 12, ""), "Type\n`labkit up`\nnow\n");
        assert_eq!(wrap("one two 0/2\u{a0}not\u{a0}yet", 14, ""), "one two\n0/2 not yet\n");
        assert_eq!(wrap("\u{1b}[1mone\u{1b}[0m two", 10, ""), "\u{1b}[1mone\u{1b}[0m two\n");
    }

    #[test]
    fn korean_takes_two_columns() {
        assert_eq!(pad("리더", 6), "리더  ");
        assert_eq!(truncate("리더 선출", 6), "리더 …");
        assert_eq!(truncate("leader", 6), "leader");
    }
}
