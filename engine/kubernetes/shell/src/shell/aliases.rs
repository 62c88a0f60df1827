//! Replaces an alias at the start of a command. This happens when the command runs, because a script is parsed as a whole.

use super::{Flow, Shell};
use crate::streams::Io;
use crate::syntax::{Word, plain, single_quoted};

impl Shell {
    /// Returns the name and the text of the alias that a word is.
    pub(super) fn alias_of(&self, word: Option<&Word>) -> Option<(String, String)> {
        let (name, text) = self.aliases.get_key_value(plain(word?)?)?;
        (!self.running_aliases.contains(name)).then(|| (name.clone(), text.clone()))
    }

    /// Runs a command whose first word is an alias.
    pub(super) async fn run_alias(&mut self, assignments: &[(String, Word)], words: &[Word], io: Io) -> Flow {
        let (mut text, mut names) = (String::new(), Vec::new());
        while let Some((name, replacement)) = self.alias_of(words.get(names.len())) {
            names.push(name);
            text.push_str(&replacement);
            // After `alias sudo='sudo '`, the next word can be an alias, too.
            if !replacement.ends_with(' ') {
                break;
            }
        }
        let arguments = self.fields(&words[names.len()..], &io).await;
        let values = self.values(assignments, false, &io).await;
        let (arguments, values) = match (arguments, values) {
            (Ok(arguments), Ok(values)) => (arguments, values),
            (Err(message), _) | (_, Err(message)) => return self.failed(&message, &io).await,
        };
        let values = values.iter().map(|(name, value)| format!("{name}={}", single_quoted(value)));
        let arguments = arguments.iter().map(|argument| single_quoted(argument));
        let command = Vec::from_iter(values.chain([text]).chain(arguments)).join(" ");
        let before = self.running_aliases.len();
        self.running_aliases.extend(names);
        let flow = self.evaluate(&command, &io).await;
        self.running_aliases.truncate(before);
        flow
    }
}
