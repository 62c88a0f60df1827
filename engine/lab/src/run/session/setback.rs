//! Notices that the student has made the current task harder than its hints assume: a rule is broken, or an object that
//! the task needs is gone. A task needs the objects that its text or its checks name, unless the lab asks for their
//! deletion. If that is in doubt, labkit says nothing.

use std::time::Duration;

use labkit_results::report::{CheckReport, Verdict};
use labkit_syntax::duration::millis;
use labkit_syntax::objects::{ObjectRef, built_in_kind};
use labkit_why::Deletion;
use serde_json::{Value, json};

use super::Session;
use crate::run::checks::Check;
use crate::text::{Text, text};

const VERBS_OF_DELETION: [&str; 4] = ["delete", "remove", "replace", "recreate"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setback {
    pub text: Text,
    /// The time of the mistake, as a snapshot counts it, if it is known.
    pub at_ms: Option<u64>,
}

impl Session {
    /// `checks` are the results of the current task.
    pub fn setback(&self, checks: &[CheckReport]) -> Option<Setback> {
        if self.has_task_ended() || !self.mode().shows_results() {
            return None;
        }
        self.missing_object(checks).or_else(|| self.broken_rule(checks))
    }

    fn broken_rule(&self, checks: &[CheckReport]) -> Option<Setback> {
        // A rule that waits for another check is already lost if its watch has seen a violation.
        let violated_at = |check: &Check| {
            let judged = self.inner.state.lock().watches.get(&check.id)?.final_verdict()?;
            (!judged.passed).then_some(judged.at)
        };
        let mut judged = self.task().checks.iter().zip(checks);
        let (rule, _) = judged.find(|(check, report)| {
            let has_failed = report.verdict == Verdict::Failed && report.error.is_none();
            check.is_rule()
                && (has_failed || report.verdict == Verdict::Skipped && violated_at(check).is_some())
        })?;
        let text = text!("A rule of this task is broken: “{title}”.", title = rule.title);
        let broken_at = rule.verb().1.broken_at(&self.inner.run).or_else(|| violated_at(rule));
        self.was_attempted().then(|| Setback { text, at_ms: broken_at.map(|at| self.snapshot_time_ms(at)) })
    }

    fn snapshot_time_ms(&self, at: Duration) -> u64 {
        millis(at.saturating_sub(self.inner.recorder.start()))
    }

    /// Reports the earliest deletion, because undoing it brings the later ones back, too.
    pub(super) fn missing_object(&self, checks: &[CheckReport]) -> Option<Setback> {
        let run = &self.inner.run;
        let mut deletions = self.inner.changes.as_ref()?.deleted_by_users();
        // An owner replaces its objects.
        deletions.retain(|Deletion { record, object, .. }| {
            *record > run.picture_start()
                && !run.is_of_setup(*record)
                && object["metadata"]["ownerReferences"].is_null()
        });
        deletions.sort_by_key(|deletion| deletion.record);
        let judged = self.task().checks.iter().zip(checks);
        let open: Vec<&Check> =
            judged.filter(|(_, report)| !report.verdict.is_good()).map(|(check, _)| check).collect();
        deletions.iter().find_map(|Deletion { object, at, .. }| {
            let kind = object["kind"].as_str()?;
            let name = object["metadata"]["name"].as_str()?;
            let is_named = words(&self.inner.instructions[self.task_index()]).any(|word| word == name)
                || open.iter().any(|check| reads(check, object));
            let is_expected = self.expects_deletion(kind, name)
                || self.task().checks.iter().any(|check| wants_gone(check, object));
            (is_named && !is_expected).then(|| Setback {
                text: text!("You have deleted the {kind} {name}, which this task refers to."),
                at_ms: Some(self.snapshot_time_ms(*at)),
            })
        })
    }

    /// A puzzle does not name the object, and may leave even the kind to its hints.
    fn expects_deletion(&self, kind: &str, name: &str) -> bool {
        let (earlier, rest) = self.inner.instructions.split_at(self.task_index());
        let hints: Vec<String> = self.task().hints.iter().map(|hint| hint.text().en).collect();
        let mut current = rest.iter().take(1).chain(&hints);
        let mut of_earlier_tasks = earlier.iter().flat_map(|text| sentences_that_delete(text, kind));
        current.any(|text| sentences_that_delete(text, kind).next().is_some())
            || of_earlier_tasks.any(|sentence| words(sentence).any(|word| word == name))
    }
}

/// Whether a check reads this object by its name.
fn reads(check: &Check, object: &Value) -> bool {
    if !check.parts().is_empty() {
        return check.parts().iter().any(|part| reads(part, object));
    }
    let objects = if check.gone.is_some() { Vec::new() } else { check.objects() };
    objects.iter().any(|wanted| is_named_by(wanted, object))
}

fn wants_gone(check: &Check, object: &Value) -> bool {
    check.gone.as_ref().is_some_and(|gone| is_named_by(&gone.0, object))
        || check.parts().iter().any(|part| wants_gone(part, object))
}

fn is_named_by(wanted: &ObjectRef, object: &Value) -> bool {
    object["kind"] == wanted.kind && object["metadata"]["name"] == json!(wanted.name)
}

/// Returns the sentences and commands in which the kind follows a verb such as "delete".
fn sentences_that_delete<'a>(text: &'a str, kind: &'a str) -> impl Iterator<Item = &'a str> {
    let is_verb = |word: &str| VERBS_OF_DELETION.iter().any(|verb| verb.eq_ignore_ascii_case(word));
    let sentences = text.lines().flat_map(|line| line.split(". "));
    sentences.filter(move |sentence| {
        let rest = words(sentence).skip_while(|word| !is_verb(word));
        rest.take_while(|word| *word != "not").any(|word| names_kind(word, kind))
    })
}

fn names_kind(word: &str, kind: &str) -> bool {
    word.trim_end_matches('s').eq_ignore_ascii_case(kind)
        || built_in_kind(&word.to_lowercase()).is_some_and(|named| named.kind == kind)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_in_name = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '.');
    text.split(move |letter| !is_in_name(letter)).map(|word| word.trim_matches('.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deletion_names_the_kind_after_its_verb() {
        for line in ["kubectl delete po web", "curl -X DELETE $API/pods/web", "Replace it with a Pod."] {
            assert_eq!(sentences_that_delete(line, "Pod").count(), 1, "{line}");
        }
        for line in ["Delete the Job, not the pod.", "Delete it. A pod stays.", "delete svc db\nget pod web"]
        {
            assert_eq!(sentences_that_delete(line, "Pod").count(), 0, "{line}");
        }
    }
}
