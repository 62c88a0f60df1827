//! The state of `less` and `more`: applies keys, and draws the screen. Pure.

use regex::bytes::Regex;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::keys::{Key, Motion};

const HELP: &str = "q quit, Space and b page, j and k line, g and G ends, / search, n next";
/// Maximum length of a pattern.
const PATTERN_MAX: usize = 200;

/// Compiles a pattern. The second argument is set if case is ignored.
pub(crate) type Compile = fn(&str, bool) -> Option<Regex>;

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Settings {
    /// `-N`
    pub has_numbers: bool,
    /// `-S`: long lines are cut instead of wrapped.
    pub cuts_lines: bool,
    /// `-i`
    pub ignores_case: bool,
    /// Whether paging to the end quits, as in `more`.
    pub quits_at_end: bool,
}

pub(crate) struct Pager {
    settings: Settings,
    compile: Compile,
    lines: Vec<String>,
    /// The rows of the whole text: the index of the line, and the range of its bytes.
    rows: Vec<(usize, usize, usize)>,
    /// The width, and the number of rows above the status line.
    size: (usize, usize),
    top: usize,
    /// Number of columns that are hidden on the left, if lines are cut.
    left: usize,
    /// The digits before a command.
    count: Option<usize>,
    /// A search that is being typed, with its `/` or `?`.
    typed: Option<String>,
    /// The last pattern, and whether it was searched backwards.
    search: Option<(Regex, bool)>,
    /// The line of the last match, until the user scrolls.
    found: Option<usize>,
    message: Option<&'static str>,
}

impl Pager {
    pub fn new(text: &str, settings: Settings, compile: Compile) -> Pager {
        Pager {
            settings,
            compile,
            lines: text.lines().map(printable).collect(),
            rows: Vec::new(),
            size: (0, 0),
            top: 0,
            left: 0,
            count: None,
            typed: None,
            search: None,
            found: None,
            message: Some(HELP),
        }
    }

    pub fn resize(&mut self, (width, height): (u16, u16)) {
        let size = (usize::from(width), usize::from(height).max(2) - 1);
        if size != self.size {
            self.size = size;
            self.lay_out();
        }
    }

    /// Divides the lines into rows. The first line on the screen stays there.
    fn lay_out(&mut self) {
        let first = self.rows.get(self.top).map_or(0, |row| row.0);
        let width = self.size.0.saturating_sub(if self.settings.has_numbers { 8 } else { 0 }).max(4);
        self.rows.clear();
        for (index, line) in self.lines.iter().enumerate() {
            let mut start = if self.settings.cuts_lines { fitting(line, self.left) } else { 0 };
            loop {
                let end = start + fitting(&line[start..], width);
                self.rows.push((index, start, end));
                if self.settings.cuts_lines || end == line.len() {
                    break;
                }
                start = end;
            }
        }
        self.show_line(first);
    }

    pub fn is_at_end(&self) -> bool {
        self.top == self.last_top()
    }

    fn last_top(&self) -> usize {
        self.rows.len().saturating_sub(self.size.1)
    }

    fn show_line(&mut self, line: usize) {
        self.top = self.rows.partition_point(|row| row.0 < line).min(self.last_top());
    }

    /// Applies a key. Returns false if it ends the pager.
    pub fn press(&mut self, key: Key) -> bool {
        self.message = None;
        if let Some(typed) = self.typed.take() {
            self.press_in_search(key, typed);
            return true;
        }
        let (count, page, before) = (self.count.take(), self.size.1, self.top);
        let down = |rows: usize| before.saturating_add(count.unwrap_or(rows)).min(self.last_top());
        let up = |rows: usize| before.saturating_sub(count.unwrap_or(rows));
        match key {
            Key::Character('q' | 'Q') | Key::Interrupt => return false,
            Key::Character(' ') | Key::Enter if self.settings.quits_at_end && self.is_at_end() => {
                return false;
            }
            Key::Move(motion @ (Motion::Left | Motion::Right)) if self.settings.cuts_lines => {
                let half = self.size.0 / 2;
                self.left =
                    if motion == Motion::Left { self.left.saturating_sub(half) } else { self.left + half };
                self.lay_out();
            }
            Key::Character(' ' | 'f') | Key::PageDown | Key::Move(Motion::Right) => self.top = down(page),
            Key::Character('b') | Key::PageUp | Key::Move(Motion::Left) => self.top = up(page),
            Key::Character('d') | Key::End => self.top = down(page / 2),
            Key::Character('u') | Key::Delete(Motion::Start) => self.top = up(page / 2),
            Key::Character('j') | Key::Enter | Key::Newer => self.top = down(1),
            Key::Character('k') | Key::Older => self.top = up(1),
            Key::Character('g' | '<') | Key::Move(Motion::Start) => {
                self.show_line(count.unwrap_or(1).max(1) - 1)
            }
            Key::Character('G' | '>') | Key::Move(Motion::End) => {
                self.show_line(count.unwrap_or(usize::MAX).max(1) - 1);
            }
            Key::Character(digit @ '0'..='9') => {
                let digit = usize::from(digit as u8 - b'0');
                self.count = Some(count.unwrap_or(0).saturating_mul(10).saturating_add(digit));
            }
            Key::Character(sign @ ('/' | '?')) => self.typed = Some(sign.to_string()),
            Key::Character(next @ ('n' | 'N')) => {
                self.find(next == 'N');
                return true;
            }
            _ => self.message = Some(HELP),
        }
        self.found = self.found.filter(|_| self.top == before);
        true
    }

    fn press_in_search(&mut self, key: Key, mut typed: String) {
        match key {
            Key::Enter if typed.len() == 1 => return self.find(false),
            Key::Enter => {
                let Some(pattern) = (self.compile)(&typed[1..], self.settings.ignores_case) else {
                    self.message = Some("Invalid pattern");
                    return;
                };
                (self.search, self.found) = (Some((pattern, typed.starts_with('?'))), None);
                return self.find(false);
            }
            Key::Interrupt | Key::Cancel => typed.clear(),
            Key::Delete(Motion::Left) => typed.truncate(typed.char_indices().last().map_or(0, |(at, _)| at)),
            Key::Character(letter) if typed.len() < PATTERN_MAX => typed.push(letter),
            _ => {}
        }
        self.typed = Some(typed).filter(|typed| !typed.is_empty());
    }

    /// Shows the next line that matches the last pattern.
    fn find(&mut self, is_reversed: bool) {
        let Some((pattern, is_backwards)) = &self.search else {
            self.message = Some("No previous regular expression");
            return;
        };
        let first = self.rows.get(self.top).map_or(0, |row| row.0);
        let matches = |line: &usize| pattern.is_match(self.lines[*line].as_bytes());
        let found = if *is_backwards == is_reversed {
            (self.found.map_or(first, |line| line + 1)..self.lines.len()).find(matches)
        } else {
            (0..self.found.unwrap_or(first)).rev().find(matches)
        };
        match found {
            Some(line) => {
                self.found = found;
                self.show_line(line);
            }
            None => self.message = Some("Pattern not found"),
        }
    }

    /// Returns the rows of the screen, of which the last is the status line.
    pub fn screen(&self) -> Vec<String> {
        let mut screen: Vec<String> =
            (self.top..self.rows.len()).take(self.size.1).map(|at| self.row(at)).collect();
        screen.resize(self.size.1, "~".to_owned());
        let (status, is_marked) = match (&self.typed, self.message) {
            (Some(typed), _) => (typed.as_str(), false),
            (_, Some(message)) => (message, true),
            _ if self.is_at_end() => ("(END)", true),
            _ if self.settings.quits_at_end => ("--More--", true),
            _ => (":", false),
        };
        let status = &status[..fitting(status, self.size.0.saturating_sub(1))];
        screen.push(if is_marked { marked(status) } else { status.to_owned() });
        screen
    }

    fn row(&self, at: usize) -> String {
        let (line, start, end) = self.rows[at];
        let mut row = match self.settings.has_numbers {
            true if at > 0 && self.rows[at - 1].0 == line => " ".repeat(8),
            true => format!("{:>7} ", line + 1),
            false => String::new(),
        };
        let (text, mut done) = (&self.lines[line][start..end], 0);
        for found in self.search.iter().flat_map(|(pattern, _)| pattern.find_iter(text.as_bytes())) {
            // A pattern that ignores case can match a part of a character.
            if let Some(matched) = text.get(found.range()).filter(|matched| !matched.is_empty()) {
                row.extend([&text[done..found.start()], &marked(matched)]);
                done = found.end();
            }
        }
        row + &text[done..]
    }
}

/// Returns a text in reverse video.
pub(crate) fn marked(text: &str) -> String {
    format!("\x1b[7m{text}\x1b[27m")
}

/// Returns the length in bytes of the start of a line that fits into a width.
pub(crate) fn fitting(line: &str, width: usize) -> usize {
    let mut used = 0;
    let beyond = line.char_indices().find(|(_, letter)| {
        used += letter.width().unwrap_or(0);
        used > width
    });
    beyond.map_or(line.len(), |(at, _)| at)
}

/// Returns a line without colors, with spaces for tabs, and with `^X` for other control characters.
pub(crate) fn printable(line: &str) -> String {
    let (mut shown, mut letters, mut last_stop) = (String::new(), line.chars(), 0);
    while let Some(letter) = letters.next() {
        match letter {
            '\x1b' if letters.as_str().starts_with('[') => {
                letters.find(char::is_ascii_alphabetic);
            }
            '\t' => {
                shown.push_str(&" ".repeat(8 - shown[last_stop..].width() % 8));
                last_stop = shown.len();
            }
            _ if letter.is_ascii_control() => shown.extend(['^', char::from(letter as u8 ^ 0x40)]),
            _ if letter.is_control() => shown.push(char::REPLACEMENT_CHARACTER),
            _ => shown.push(letter),
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Types into a pager of 10 columns and 4 rows. In `expected`, brackets stand for reverse video.
    #[track_caller]
    fn check(text: &str, settings: Settings, keys: &str, expected: &str) {
        let mut pager = Pager::new(text, settings, |pattern, _| Regex::new(pattern).ok());
        pager.resize((10, 4));
        for key in keys.chars() {
            assert!(pager.press(if key == '\r' { Key::Enter } else { Key::Character(key) }));
        }
        assert_eq!(
            pager.screen().join("|").replace("\x1b[7m", "[").replace("\x1b[27m", "]"),
            expected,
            "{keys}"
        );
    }

    #[test]
    fn keys_scroll_and_search() {
        let check =
            |keys, expected| check("a\nb\nc1\nd\ne1\nf\ng\nh1\n", Settings::default(), keys, expected);
        check(" ", "d|e1|f|:");
        check("  bj", "d|e1|f|:");
        check("G", "f|g|h1|[(END)]");
        check("G2g", "b|c1|d|:");
        check("/1\r", "c[1]|d|e[1]|:");
        check("/1\rnnN", "e[1]|f|g|:");
        check("G?c\r", "[c]1|d|e1|:");
        check("/x\r", "a|b|c1|[Pattern n]");
    }

    #[test]
    fn long_lines_are_wrapped_or_cut() {
        let text = "a한글한글한글\n\x1b[31mx\ty\x07";
        check(text, Settings::default(), "k", "a한글한글|한글|x       y^|:");
        check(
            text,
            Settings { cuts_lines: true, ..Settings::default() },
            "k",
            "a한글한글|x       y^|~|[(END)]",
        );
    }
}
