//! Completes the word before the cursor: a command, a path, or an argument that the command's program suggests.

use std::collections::BTreeSet;
use std::time::Duration;

use super::Shell;
use crate::columns;
use crate::commands::{self, Lookup};

/// Time that a program has for its suggestions.
const SUGGESTIONS_TIMEOUT: Duration = Duration::from_secs(2);
/// Maximum number of names in a list.
const LISTED_MAX: usize = 200;

/// Words after which a command begins.
const PREFIXES: [&str; 14] = [
    "!", "{", "command", "do", "elif", "else", "exec", "if", "sudo", "then", "until", "watch", "while",
    "xargs",
];
/// Characters that need a backslash outside of quotes.
const SPECIAL: &str = " \"#$&'()*;<>?[\\`|";

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Completion {
    Insert(String),
    /// The candidates, which have no further characters in common.
    List(Vec<String>),
}

/// The last command of an unfinished text.
#[derive(Debug, Default)]
struct Unfinished {
    /// The finished words, without quotes, redirections and [`PREFIXES`].
    words: Vec<String>,
    partial: String,
    open_quote: Option<char>,
    /// Whether `partial` is the file of a redirection.
    is_redirected: bool,
}

impl Unfinished {
    fn parse(text: &str) -> Unfinished {
        let (mut command, mut characters) = (Unfinished::default(), text.chars());
        while let Some(character) = characters.next() {
            match (command.open_quote, character) {
                (Some(quote), _) if quote == character => command.open_quote = None,
                (None, '\'' | '"') => command.open_quote = Some(character),
                (None, '\\') => command.partial.extend(characters.next()),
                (None, '|' | ';' | '&' | '(' | '`' | '\n') => command = Unfinished::default(),
                (None, ' ' | '\t' | '<' | '>') => {
                    command.finish_word();
                    command.is_redirected |= matches!(character, '<' | '>');
                }
                _ => command.partial.push(character),
            }
        }
        command
    }

    fn finish_word(&mut self) {
        let word = std::mem::take(&mut self.partial);
        let is_prefix = self.words.is_empty() && (PREFIXES.contains(&word.as_str()) || word.contains('='));
        if !word.is_empty() && !std::mem::take(&mut self.is_redirected) && !is_prefix {
            self.words.push(word);
        }
    }

    /// Returns the completion for candidates that start with the partial word.
    fn completion(&self, candidates: &BTreeSet<String>) -> Completion {
        let (Some(first), Some(last)) = (candidates.first(), candidates.last()) else {
            return Completion::Insert(String::new());
        };
        let common = first.chars().zip(last.chars()).take_while(|(one, other)| one == other);
        let mut added = String::new();
        for (character, _) in common.skip(self.partial.chars().count()) {
            added.extend((self.open_quote.is_none() && SPECIAL.contains(character)).then_some('\\'));
            added.push(character);
        }
        if candidates.len() == 1 && !first.ends_with(['/', '=']) {
            added.extend(self.open_quote.into_iter().chain([' ']));
        }
        if !added.is_empty() || candidates.len() == 1 {
            return Completion::Insert(added);
        }
        let directory = self.partial.rfind('/').map_or(0, |slash| slash + 1);
        Completion::List(candidates.iter().map(|candidate| candidate[directory..].to_owned()).collect())
    }
}

impl Shell {
    /// Completes the last word of a text.
    pub(super) async fn complete(&self, text: &str) -> Completion {
        let command = Unfinished::parse(text);
        let partial = &command.partial;
        let matching = |candidates: Vec<String>| -> BTreeSet<String> {
            let fits = |own: &String| own.starts_with(partial) && !own.contains(char::is_control);
            candidates.into_iter().filter(fits).collect()
        };
        let candidates = match command.words.first().map(String::as_str) {
            _ if command.is_redirected => matching(self.paths(partial)),
            None if !partial.contains('/') => matching(self.command_names()),
            Some("cd") => {
                matching(self.paths(partial).into_iter().filter(|path| path.ends_with('/')).collect())
            }
            _ => Some(matching(self.suggestions(&command).await))
                .filter(|suggested| !suggested.is_empty())
                .unwrap_or_else(|| matching(self.paths(partial))),
        };
        command.completion(&candidates)
    }

    fn command_names(&self) -> Vec<String> {
        let scripts = self.context.search_path().filter_map(|place| self.context.files.list(place).ok());
        let own = self.functions.keys().chain(self.aliases.keys()).cloned();
        commands::names(&self.context).map(str::to_owned).chain(scripts.flatten()).chain(own).collect()
    }

    /// Returns the entries of a partial path's directory. Those of directories end with a slash.
    fn paths(&self, partial: &str) -> Vec<String> {
        let (directory, name) = partial.split_at(partial.rfind('/').map_or(0, |slash| slash + 1));
        let place = match (directory.strip_prefix("~/"), self.value("HOME")) {
            (Some(rest), Some(home)) => self.context.path(&format!("{home}/{rest}")),
            _ => self.context.path(directory),
        };
        let files = &self.context.files;
        let entries = files.list(&place).unwrap_or_default().into_iter();
        let shown = entries.filter(|entry| name.starts_with('.') || !entry.starts_with('.'));
        let path = |entry: String| {
            let is_directory = files.is_directory(&crate::absolute(&place, &entry)) == Some(true);
            format!("{directory}{entry}{}", if is_directory { "/" } else { "" })
        };
        shown.map(path).collect()
    }

    async fn suggestions(&self, command: &Unfinished) -> Vec<String> {
        let mut words = command.words.clone();
        if let Some(text) = words.first().and_then(|name| self.aliases.get(name)) {
            words.splice(..1, Unfinished::parse(&format!("{text} ")).words);
        }
        if let Some(name) = words.first_mut().filter(|name| self.like_kubectl.contains(name.as_str())) {
            "kubectl".clone_into(name);
        }
        let Some(Lookup::Installed(_, program)) =
            words.first().map(|name| commands::look_up(&self.context, name))
        else {
            return Vec::new();
        };
        words.push(command.partial.clone());
        let suggested = program.complete(&words[1..], &self.context);
        tokio::time::timeout(SUGGESTIONS_TIMEOUT, suggested).await.unwrap_or_default()
    }
}

/// Arranges names in as many columns as the screen has space for.
pub(super) fn in_columns(names: &[String], width: usize) -> String {
    let listed = &names[..names.len().min(LISTED_MAX)];
    let more = (names.len() > LISTED_MAX).then(|| format!("and {} more\n", names.len() - LISTED_MAX));
    columns::in_columns(listed, width) + &more.unwrap_or_default()
}
