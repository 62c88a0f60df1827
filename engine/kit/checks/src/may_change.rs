//! `mayChange`: the one rule of a task, which protects the lab's other objects.

use labkit_run::Secrets;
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
        let names: Vec<Text> = allowed.iter().map(|selection| describe(selection, &secrets)).collect();
        let title = if names.is_empty() {
            text!("Do not change or delete the lab's objects")
        } else {
            text!("Of the lab's objects, change only {names}", names = Text::joined(&names, ", "))
        };
        let unchanged =
            UnchangedCheck { except: allowed, protects_given_only: true, ..UnchangedCheck::default() };
        Some(Check {
            title,
            id: MAY_CHANGE.to_owned(),
            secrets,
            unchanged: Some(unchanged),
            ..Check::default()
        })
    }

    /// Makes the points of the task depend on the rule, apart from those for answers.
    pub fn add_rule(&mut self, rule: Check) {
        for check in self.checks.iter_mut().filter(|check| check.points > 0 && check.answer.is_none()) {
            check.after.push(rule.id.clone());
        }
        self.checks.insert(0, rule);
    }
}

/// Such as `deployment/web .spec.replicas`.
fn describe(selection: &Selection, secrets: &Secrets) -> Text {
    let fields: String = selection.fields.iter().map(|path| format!(" .{path}")).collect();
    let reference = selection.reference().to_string();
    let object = secrets.mask_check_text(&format!("`{reference}{fields}`"));
    if secrets.mask_check_text(&reference) == reference {
        return Text::plain(object);
    }
    text!("{object} (its name is for you to find)")
}
