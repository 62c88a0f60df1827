//! Decides whether a task needs an object, so that its deletion is a mistake. A task needs the objects that its text or its
//! checks name, unless the lab asks for their deletion. A student's copy of a lab has no solution, so only the text and the
//! checks can tell. If they leave a doubt, the task does not need the object.

use labkit_api::json::Json;
use labkit_checks::{Check, Task};
use labkit_course::LabFolder;
use labkit_notation::objects::{ObjectRef, built_in_kind};
use serde_json::Value;

const ENGLISH_VERBS: [&str; 4] = ["delete", "remove", "replace", "recreate"];
/// The stems of the Korean verbs for a deletion, which follow their object.
const KOREAN_VERBS: [&str; 7] = ["삭제", "제거", "지우", "지워", "지운", "교체", "다시 만"];

pub(super) struct Needs<'a> {
    pub task: &'a Task,
    /// The Markdown of the task.
    pub text: &'a str,
    /// The Markdown of the tasks before it.
    pub earlier_texts: &'a [String],
    /// The checks that have not passed.
    pub open: Vec<&'a Check>,
}

/// Whether a student who deletes an object at the start of a task is offered an undo. `lab` has its variants filled in.
pub fn task_needs(lab: &LabFolder, index: usize, object: &Value) -> bool {
    let texts = lab.instructions();
    let task = &lab.lab.tasks[index];
    let open = task.checks.iter().collect();
    Needs { task, text: &texts[index], earlier_texts: &texts[..index], open }.include(object)
}

impl Needs<'_> {
    pub fn include(&self, object: &Value) -> bool {
        let is_named = words(self.text).any(|word| word == object.name())
            || self.open.iter().any(|check| reads(check, object));
        is_named
            && !self.text_asks_to_delete(object)
            && !self.task.checks.iter().any(|check| wants_gone(check, object))
    }

    /// A puzzle does not name the object, and may leave even the kind to its hints.
    fn text_asks_to_delete(&self, object: &Value) -> bool {
        let hints = Vec::from_iter(self.task.hints.iter().map(|hint| hint.text().en));
        let mut of_task = hints.iter().map(String::as_str).chain([self.text]).flat_map(deleted_things);
        let mut of_earlier_tasks = self.earlier_texts.iter().flat_map(|text| deleted_things(text));
        let has_kind = |things: &[&str]| things.iter().any(|word| names_kind(word, object["kind"].text()));
        let has_name = |things: &[&str]| things.contains(&object.name());
        of_task.any(|things| has_kind(&things) || things.first() == Some(&object.name()))
            || of_earlier_tasks.any(|things| has_kind(&things) && has_name(&things))
    }
}

/// Whether a check reads this object by its name.
fn reads(check: &Check, object: &Value) -> bool {
    if !check.parts().is_empty() {
        return check.parts().iter().any(|part| reads(part, object));
    }
    check.gone.is_none() && check.objects().iter().any(|wanted| is_named_by(wanted, object))
}

fn wants_gone(check: &Check, object: &Value) -> bool {
    check.gone.as_ref().is_some_and(|gone| is_named_by(&gone.0, object))
        || check.parts().iter().any(|part| wants_gone(part, object))
}

fn is_named_by(wanted: &ObjectRef, object: &Value) -> bool {
    object["kind"] == wanted.kind && wanted.name.as_deref() == Some(object.name())
}

/// Returns, for each sentence or command about a deletion, the words that say what is deleted, the nearest to the verb first.
fn deleted_things(text: &str) -> impl Iterator<Item = Vec<&str>> {
    text.lines().flat_map(|line| line.split(". ")).map(|sentence| {
        if let Some(verb) = KOREAN_VERBS.iter().filter_map(|verb| sentence.rfind(verb)).max() {
            return words(&sentence[..verb]).rev().collect();
        }
        let is_verb = |word: &str| ENGLISH_VERBS.iter().any(|verb| verb.eq_ignore_ascii_case(word));
        let after_verb = words(sentence).skip_while(|word| !is_verb(word)).skip(1);
        after_verb.take_while(|word| *word != "not").collect()
    })
}

fn names_kind(word: &str, kind: &str) -> bool {
    word.trim_end_matches('s').eq_ignore_ascii_case(kind)
        || built_in_kind(&word.to_lowercase()).is_some_and(|named| named.kind == kind)
}

fn words(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    let is_in_name = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '.');
    let pieces = text.split(move |letter| !is_in_name(letter));
    pieces.map(|word| word.trim_matches('.')).filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn needs_pod(text: &str) -> bool {
        let task = serde_json::from_value(json!({"id": "one", "checks": []})).unwrap();
        let text = format!("Look at `web`.\n{text}");
        let needs = Needs { task: &task, text: &text, earlier_texts: &[], open: Vec::new() };
        needs.include(&json!({"kind": "Pod", "metadata": {"name": "web"}}))
    }

    #[test]
    fn a_text_asks_for_a_deletion_by_kind_or_by_name() {
        let commands = ["kubectl delete po web", "curl -X DELETE $API/pods/web"];
        let sentences = ["Replace it with a Pod.", "Delete `web`.", "Pod를 삭제하세요.", "`web`을 지우세요."];
        for text in commands.into_iter().chain(sentences) {
            assert!(!needs_pod(text), "{text}");
        }
    }

    #[test]
    fn the_deletion_of_something_else_does_not_count() {
        let english =
            ["Delete the Job, not the pod.", "Delete it. A pod stays.", "delete svc db\nget pod web"];
        for text in english.into_iter().chain(["kubectl delete svc web", "Job을 삭제하고 Pod를 보세요."])
        {
            assert!(needs_pod(text), "{text}");
        }
    }
}
