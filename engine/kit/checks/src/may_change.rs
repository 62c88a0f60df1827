//! `mayChange`: the one rule of a task, which protects the lab's other objects.

use labkit_notation::object_name::ALL_KINDS;
use labkit_run::Secrets;
use labkit_run::words::Words;
use labkit_text::{Text, text};

use crate::check::Check;
use crate::task::Task;
use crate::verbs::selection::Selection;
use crate::verbs::unchanged::UnchangedCheck;

/// The id of the rule.
pub const MAY_CHANGE: &str = "may-change";

impl Task {
    /// Returns the rule for `mayChange`. Its title is the sentence that students read.
    pub fn rule_of_changes(&self, secrets: Secrets) -> Option<Check> {
        let allowed = self.may_change.clone()?;
        let rule = Check { id: MAY_CHANGE.to_owned(), secrets, title_states_goal: true, ..Check::default() };
        let names = Vec::from_iter(allowed.iter().map(|selection| describe(selection, rule.title_words())));
        let title = if names.is_empty() {
            text!("Do not change or delete the lab's objects")
        } else {
            text!("Of the lab's objects, change only {names}", names = Text::joined(&names, ", "))
        };
        let unchanged =
            UnchangedCheck { except: allowed, protects_given_only: true, ..UnchangedCheck::default() };
        Some(Check { title, unchanged: Some(unchanged), ..rule })
    }

    /// Makes the points of the task depend on the rule, apart from those for answers.
    pub fn add_rule(&mut self, rule: Check) {
        for check in self.checks.iter_mut().filter(|check| check.points > 0 && check.answer.is_none()) {
            check.after.push(rule.id.clone());
        }
        self.checks.insert(0, rule);
    }
}

fn describe(selection: &Selection, words: Words<'_>) -> Text {
    let kind = &selection.kind;
    let owner = match (&selection.name, &selection.namespace) {
        (Some(name), _) if words.secrets.written(name) != *name => {
            text!("the {kind} that this task is about")
        }
        (None, Some(name)) if kind == ALL_KINDS => {
            text!("those in the namespace {name}", name = words.written(name))
        }
        _ => words.selection(&selection.reference(), true),
    };
    let fields = Vec::from_iter(selection.fields.iter().map(|path| words.field(&owner, path)));
    if fields.is_empty() { owner } else { Text::joined(&fields, ", ") }
}
