//! Keeps the causes of a lesson's failures apart from the failures that may follow from them.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use labkit_text::{Text, text};
use labkit_workbench::Ending;
use regex::Regex;

use crate::markup::pattern;
use crate::workshop::lesson::Snippet;
use crate::workshop::report::Finding;

static UNKNOWN_KIND: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"no matches for kind "(\w+)" in version "([\w./-]+)""#));

/// Maximum length of a command in a finding, in characters.
const COMMAND_LENGTH_MAX: usize = 70;

#[derive(Debug, Default)]
pub(in crate::workshop) struct Causes {
    pub findings: Vec<Finding>,
    /// The number of commands that have failed, or could not be entered.
    pub failures: usize,
    /// The messages of all commands that have failed.
    pub errors: Vec<String>,
    /// What the findings are about. Each is reported once.
    subjects: BTreeSet<String>,
}

impl Causes {
    /// `text` is that of the command's section. Returns whether the command has worked.
    pub fn note(&mut self, snippet: &Snippet, command: &str, ending: &Ending, text: &str) -> bool {
        let shown = shortened(command);
        if *ending == Ending::Edited {
            let cause = text!(
                "`{shown}` opens an editor, and only the text says what to change. An annotation can replace it with a command"
            );
            self.add(snippet.line, Some(command), cause);
            return false;
        }
        let Some(error) = ending.obstacle(command, text) else { return true };
        self.errors.push(error.to_owned());
        if let Some(unknown) = UNKNOWN_KIND.captures(error)
            && labkit_notation::objects::built_in_kind(&unknown[1]).is_some()
        {
            let kind = &unknown[1];
            let version = &unknown[2];
            self.add(
                snippet.line,
                Some(&unknown[0]),
                text!("`{shown}` uses {version} for {kind}, which Kubernetes has removed"),
            );
        } else {
            let subject = matches!(ending, Ending::NotSimulated(_)).then_some(error);
            self.add(snippet.line, subject, text!("`{shown}` fails: {error}"));
        }
        false
    }

    /// Explains a missing file for which the workshop has several candidates.
    pub fn add_namesakes(&mut self, snippet: &Snippet, paths: &[&str]) {
        if let (Some(cause), [first, second, ..]) =
            (self.findings.last_mut().filter(|cause| cause.line == snippet.line), paths)
        {
            let advice = text!(
                "The workshop has several such files, such as {first} and {second}. The annotation `run cd FOLDER` chooses one"
            );
            cause.text = Text::joined([&cause.text, &advice], ". ");
        }
    }

    pub fn note_placeholder(&mut self, snippet: &Snippet, placeholder: &str) {
        let cause =
            text!("labkit cannot tell what `{placeholder}` stands for. The annotation `replace` can say it");
        self.add(snippet.line, None, cause);
    }

    /// A failure without a `subject` is a cause only if it is the first one.
    fn add(&mut self, line: usize, subject: Option<&str>, text: Text) {
        let is_cause = subject.map_or(self.failures == 0, |subject| self.subjects.insert(subject.to_owned()));
        self.failures += 1;
        if is_cause {
            self.findings.push(Finding { line, text });
        }
    }
}

fn shortened(command: &str) -> String {
    let line = command.lines().next().unwrap_or_default().replace(char::is_control, " ");
    match line.char_indices().nth(COMMAND_LENGTH_MAX) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}
