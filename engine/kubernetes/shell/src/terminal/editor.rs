//! Applies keys to the text of a command. Pure. Counterpart: readline.

use std::sync::Arc;

use unicode_width::UnicodeWidthChar;

use super::keys::{Key, Motion};

/// Maximum number of characters.
pub(crate) const TEXT_MAX: usize = 256 * 1024;

/// The command that is being typed. Pasted text can have several lines.
#[derive(Debug, Default)]
pub(crate) struct Editor {
    text: Vec<char>,
    cursor: usize,
    /// The text for Ctrl-Y.
    deleted: Vec<char>,
    /// The history, followed by the new command.
    entries: Vec<Arc<str>>,
    /// Index of the entry that is being edited.
    entry: usize,
    search: Option<Search>,
    is_pasting: bool,
    /// Whether characters were discarded because of [`TEXT_MAX`].
    pub has_overflowed: bool,
}

/// A search backwards through the history.
#[derive(Debug)]
struct Search {
    query: String,
    has_failed: bool,
    /// The entry at which the search began.
    start: usize,
}

/// A key that needs the shell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Enter,
    Interrupt,
    End,
    Complete,
    ClearScreen,
}

impl Editor {
    pub fn new(mut history: Vec<Arc<str>>) -> Editor {
        let entry = history.len();
        history.push("".into());
        Editor { entries: history, entry, ..Editor::default() }
    }

    pub fn text(&self) -> String {
        self.text.iter().collect()
    }

    pub fn before_cursor(&self) -> String {
        self.text[..self.cursor].iter().collect()
    }

    /// Returns the characters to show, and the index of the cursor among them.
    pub fn view(&self, prompt: &str) -> (Vec<char>, usize) {
        let mut shown: Vec<char> = match &self.search {
            None => prompt.chars().collect(),
            Some(Search { query, has_failed, .. }) => {
                let failed = if *has_failed { "failed " } else { "" };
                format!("({failed}reverse-i-search)`{query}': ").chars().collect()
            }
        };
        let cursor = shown.len() + self.cursor;
        shown.extend(&self.text);
        (shown, cursor)
    }

    pub fn press(&mut self, key: Key) -> Option<Action> {
        if self.search.is_some() && self.press_in_search(key) {
            return None;
        }
        match key {
            Key::Character(character) => self.insert(&[character]),
            Key::Enter if self.is_pasting => self.insert(&['\n']),
            // A tab at the start of a line is indentation.
            Key::Tab if self.is_pasting || self.text[..self.cursor].iter().all(|before| *before == '\t') => {
                self.insert(&['\t']);
            }
            Key::Interrupt => return Some(Action::Interrupt),
            Key::PasteStart | Key::PasteEnd => self.is_pasting = key == Key::PasteStart,
            _ if self.is_pasting => {}
            Key::Enter => return Some(Action::Enter),
            Key::Tab => return Some(Action::Complete),
            Key::ClearScreen => return Some(Action::ClearScreen),
            Key::End if self.text.is_empty() => return Some(Action::End),
            Key::End => self.delete(Motion::Right),
            Key::Move(motion) => self.cursor = self.target(motion),
            Key::Delete(motion) => self.delete(motion),
            Key::Yank => self.insert(&self.deleted.clone()),
            Key::Older => self.show_entry(self.entry.saturating_sub(1)),
            Key::Newer => self.show_entry((self.entry + 1).min(self.entries.len() - 1)),
            Key::Search => {
                self.search = Some(Search { query: String::new(), has_failed: false, start: self.entry });
            }
            Key::Cancel | Key::PageUp | Key::PageDown | Key::Unbound => {}
        }
        None
    }

    pub fn insert(&mut self, characters: &[char]) {
        if self.text.len() + characters.len() > TEXT_MAX {
            self.has_overflowed = true;
            return;
        }
        self.text.splice(self.cursor..self.cursor, characters.iter().copied());
        self.cursor += characters.len();
    }

    fn delete(&mut self, motion: Motion) {
        let target = self.target(motion);
        let range = self.cursor.min(target)..self.cursor.max(target);
        self.cursor = range.start;
        let deleted: Vec<char> = self.text.drain(range).collect();
        if !deleted.is_empty() && !matches!(motion, Motion::Left | Motion::Right) {
            self.deleted = deleted;
        }
    }

    /// Returns the position at which a motion ends. A combining character moves with the character before it.
    fn target(&self, motion: Motion) -> usize {
        let back = |from: usize, skips: fn(char) -> bool| {
            from - self.text[..from].iter().rev().take_while(|character| skips(**character)).count()
        };
        let forward = |from: usize, skips: fn(char) -> bool| {
            from + self.text[from..].iter().take_while(|character| skips(**character)).count()
        };
        let is_combining = |character: char| character.width() == Some(0);
        let is_separator = |character: char| !character.is_alphanumeric();
        match motion {
            Motion::Left => back(self.cursor, is_combining).saturating_sub(1),
            Motion::Right => forward((self.cursor + 1).min(self.text.len()), is_combining),
            Motion::WordLeft => back(back(self.cursor, is_separator), char::is_alphanumeric),
            Motion::WordRight => forward(forward(self.cursor, is_separator), char::is_alphanumeric),
            Motion::ArgumentLeft => {
                back(back(self.cursor, char::is_whitespace), |character| !character.is_whitespace())
            }
            Motion::Start => 0,
            Motion::End => self.text.len(),
        }
    }

    /// Switches to another entry. The changes of the current one are kept until the command is entered.
    fn show_entry(&mut self, entry: usize) {
        self.entries[self.entry] = self.text().into();
        self.text = self.entries[entry].chars().collect();
        (self.entry, self.cursor) = (entry, self.text.len());
    }

    /// Applies a key to the search. Returns false if the key ends the search and has its usual effect.
    fn press_in_search(&mut self, key: Key) -> bool {
        let Some(mut search) = self.search.take() else { return false };
        // The entries before this index are searched.
        let end = match key {
            Key::Character(character) => {
                search.query.push(character);
                self.entry + 1
            }
            Key::Delete(Motion::Left) => {
                search.query.pop();
                search.start + 1
            }
            Key::Search => self.entry,
            Key::Cancel => {
                self.show_entry(search.start);
                return true;
            }
            _ => return false,
        };
        let found = self.entries[..end].iter().rposition(|entry| entry.contains(&search.query));
        search.has_failed = found.is_none();
        if let Some(entry) = found {
            self.show_entry(entry);
            let text = self.text();
            self.cursor = text[..text.rfind(&search.query).unwrap_or_default()].chars().count();
        }
        self.search = Some(search);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `expected` has a `|` at the cursor.
    #[track_caller]
    fn check(typed: &str, expected: &str) {
        let mut editor = Editor::new(["ls /etc", "cat 메모", "ls /tmp"].map(Arc::from).into());
        let mut bytes = typed.as_bytes();
        while let Some((key, length)) = Key::parse(bytes) {
            assert_eq!(editor.press(key), None, "{typed:?}");
            bytes = &bytes[length..];
        }
        let (mut shown, cursor) = editor.view("");
        shown.insert(cursor, '|');
        assert_eq!(shown.into_iter().collect::<String>(), expected, "{typed:?}");
    }

    #[test]
    fn keys_move_the_cursor() {
        check("ac\x1b[Db", "ab|c");
        check("bc\x01a\x05d", "abcd|");
        check("bc\x1b[Ha\x1bOFd\x1b[C", "abcd|");
        check("cat /etc/hosts\x1bb\x1bb", "cat /|etc/hosts");
        check("cat /etc/hosts\x01\x1bf\x1b[1;5C", "cat /etc|/hosts");
        check("\x1b[D\x1b[15~\x1bz", "|");
    }

    #[test]
    fn keys_delete_and_restore_text() {
        check("cat /etc/hosts \x17", "cat |");
        check("cat /etc/hosts\x1b\x7f", "cat /etc/|");
        check("rm a\x15sudo \x19", "sudo rm a|");
        check("rm a b\x02\x02\x0b", "rm a|");
        check("abc\x01\x04\x1b[3~", "|c");
        check("한글\x7f", "한|");
        check("a\u{1112}\u{1161}\u{11ab}\x7f", "a|");
    }

    #[test]
    fn the_history_keeps_the_unfinished_command() {
        check("\x1b[A\x1b[A", "cat 메모|");
        check("new\x10\x10\x10\x10", "ls /etc|");
        check("new\x1b[A\x1b[B\x1b[B", "new|");
    }

    #[test]
    fn the_search_goes_backwards() {
        check("\x12ls", "(reverse-i-search)`ls': |ls /tmp");
        check("\x12ls\x12\x05 -l", "ls /etc -l|");
        check("\x12메x", "(failed reverse-i-search)`메x': cat |메모");
        check("\x12메x\x7f", "(reverse-i-search)`메': cat |메모");
        check("new\x12cat\x07", "new|");
    }

    #[test]
    fn pasted_text_is_not_interpreted() {
        check("\x1b[200~a\tb\r\nc\x15\r\x1b[201~", "a\tb\nc\n|");
        check("\t\ta", "\t\ta|");
    }
}
