//! A student's text as one short line, for reports and messages.

/// Maximum length of a command, its result and an answer, in bytes.
const TEXT_MAX: usize = 120;

/// Joins the lines of a text and shortens it.
pub fn one_line(text: &str) -> String {
    let words = text.split(|c: char| c.is_whitespace() || c.is_control()).filter(|word| !word.is_empty());
    let mut line = words.collect::<Vec<_>>().join(" ");
    if line.len() > TEXT_MAX {
        line.truncate(line.floor_char_boundary(TEXT_MAX - '…'.len_utf8()));
        line.push('…');
    }
    line
}
