//! Notices that the student has made the current task harder than its hints assume: a rule is broken, or an object that
//! the task needs is gone. A task needs the objects that its text or its checks name, unless the page has asked for their
//! deletion.

use serde_json::{Value, json};

use super::Session;
use crate::results::report::{CheckReport, Verdict};
use crate::run::checks::Check;
use crate::text::{Text, text};

impl Session {
    /// `checks` are the results of the current task. `texts` returns the instructions of all tasks up to it.
    pub fn setback(&self, checks: &[CheckReport], texts: impl FnOnce() -> Vec<String>) -> Option<Text> {
        if self.has_task_ended() || !self.mode().shows_results() {
            return None;
        }
        self.missing_object(checks, texts).or_else(|| self.broken_rule(checks))
    }

    fn broken_rule(&self, checks: &[CheckReport]) -> Option<Text> {
        let mut judged = self.task().checks.iter().zip(checks);
        let (rule, _) = judged.find(|(check, report)| {
            check.is_rule() && report.verdict == Verdict::Failed && report.error.is_none()
        })?;
        self.was_attempted().then(|| text!("A rule of this task is broken: “{title}”.", title = rule.title))
    }

    fn missing_object(&self, checks: &[CheckReport], texts: impl FnOnce() -> Vec<String>) -> Option<Text> {
        let run = &self.inner.run;
        let mut deleted = self.inner.changes.as_ref()?.deleted_by_users();
        // An owner replaces its objects.
        deleted.retain(|(record, object)| {
            *record > run.picture_start()
                && !run.is_of_setup(*record)
                && object["metadata"]["ownerReferences"].is_null()
        });
        if deleted.is_empty() {
            return None;
        }
        deleted.sort_by_key(|(record, _)| *record);
        let texts = texts();
        let judged = self.task().checks.iter().zip(checks);
        let open: Vec<&Check> =
            judged.filter(|(_, report)| !report.verdict.is_good()).map(|(check, _)| check).collect();
        deleted.iter().rev().find_map(|(_, object)| {
            let kind = object["kind"].as_str()?;
            let name = object["metadata"]["name"].as_str()?;
            let is_named = texts.last().is_some_and(|text| has_word(text, name))
                || open.iter().any(|check| reads(check, object));
            let is_needed = is_named && !texts.iter().any(|text| asks_to_delete(text, kind, name));
            is_needed.then(|| text!("You have deleted the {kind} {name}, which this task refers to."))
        })
    }
}

/// Whether a check reads this object by its name.
fn reads(check: &Check, object: &Value) -> bool {
    let objects = check.verb().1.objects();
    objects
        .iter()
        .any(|wanted| object["kind"] == wanted.kind && object["metadata"]["name"] == json!(wanted.name))
}

/// Whether a line of the instructions deletes the object, with kubectl, with a request, or in words.
fn asks_to_delete(text: &str, kind: &str, name: &str) -> bool {
    let kind = kind.to_lowercase();
    text.to_lowercase().lines().any(|line| {
        (has_word(line, "delete") || has_word(line, "remove")) && line.contains(&kind) && has_word(line, name)
    })
}

fn has_word(text: &str, word: &str) -> bool {
    let is_in_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
    text.match_indices(word)
        .any(|(at, _)| !text[..at].ends_with(is_in_name) && !text[at + word.len()..].starts_with(is_in_name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deletion_must_name_the_kind_and_the_whole_name() {
        for line in ["kubectl delete pod web", "curl -X DELETE $API/pods/web", "Remove the Pod `web`."] {
            assert!(asks_to_delete(line, "Pod", "web"), "{line}");
        }
        for line in ["kubectl delete pod web-2", "kubectl delete service web", "delete pod db\nget pod web"] {
            assert!(!asks_to_delete(line, "Pod", "web"), "{line}");
        }
    }
}
