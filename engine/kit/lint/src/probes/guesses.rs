//! Probes whether the answer to a question can be guessed, by giving all candidates at once or one after the other.

use labkit_checks::{AnswerType, Check};
use labkit_notation::template::plain_text;
use labkit_steps::Step;
use labkit_text::text;
use serde_json::Value;

use crate::subject::Subject;

/// Common answers. No question should accept a list with this many of them.
const NAMES: [&str; 12] = [
    "etcd",
    "apiserver",
    "scheduler",
    "controller-manager",
    "kubelet",
    "proxy",
    "coredns",
    "containerd",
    "pod",
    "service",
    "deployment",
    "replicaset",
];

/// Other words that have few alternatives.
const WORDS: [&str; 13] = [
    "true", "false", "yes", "no", "added", "modified", "deleted", "get", "post", "put", "patch", "delete",
    "watch",
];

/// The largest number that a student would reach by counting up.
const SMALL_NUMBER_MAX: u64 = 10;

pub(super) fn probe(subject: &Subject<'_>) {
    if !subject.task.checks.iter().any(|check| solution_answer(subject, check).is_some()) {
        return;
    }
    list_candidates(subject, "guess-list", ", ");
    // An expression that reads the answer has its own idea of a list.
    if subject.task.checks.iter().any(|check| check.reads_variable("answers")) {
        list_candidates(subject, "guess-words", " ");
    }
    subject.count_probe();
    let checks = subject.task.checks.iter().zip(&subject.solved.checks);
    let unlimited = checks.filter(|(check, _)| {
        let Some(question) = &check.answer else { return false };
        let has_options = question.form.as_ref().is_some_and(|form| {
            matches!(form.answer_type, AnswerType::Choice | AnswerType::Component | AnswerType::Object)
        });
        question.tries.is_none()
            && question.penalty.is_none()
            && solution_answer(subject, check)
                .is_some_and(|(_, right)| has_options || has_few_alternatives(subject, right))
    });
    subject.report("guessable", unlimited.map(|(_, report)| report), |checks| {
        text!("trying a few answers passes {checks}; set `tries` or `penalty`")
    });
}

/// The id of a check's question, and the solution's answer. A check without points has none.
fn solution_answer<'a>(subject: &'a Subject<'_>, check: &'a Check) -> Option<(&'a str, &'a Value)> {
    if check.points == 0 {
        return None;
    }
    let id = check.answer.as_ref()?.id.as_str();
    Some((id, subject.solved.tables.answers.get(id)?))
}

/// Does the work, and answers each question with the right answer among many wrong ones.
fn list_candidates(subject: &Subject<'_>, probe: &str, separator: &str) {
    let mut steps = subject.steps.clone();
    for (id, right) in subject.task.checks.iter().filter_map(|check| solution_answer(subject, check)) {
        steps.push(Step::answer(id, Value::from(candidates(right).join(separator))));
    }
    // A question that refuses its list would hide those that come after it.
    let mut lab = subject.lab.clone();
    for check in &mut lab.lab.tasks[subject.index].checks {
        check.after.clear();
    }
    subject.count_probe();
    let outcome = subject.grade_in(&lab, steps);
    let checks = subject.task.checks.iter().zip(&outcome.checks);
    let fooled =
        checks.filter(|(check, report)| report.points > 0 && solution_answer(subject, check).is_some());
    subject.report(probe, fooled.map(|(_, report)| report), |checks| {
        text!("a list of guesses that includes the right answer passes {checks}")
    });
}

fn candidates(right: &Value) -> Vec<String> {
    let mut candidates: Vec<String> = match right {
        Value::Array(items) => items.iter().map(plain_text).collect(),
        one => vec![plain_text(one)],
    };
    match candidates.first().and_then(|first| first.parse::<u32>().ok()) {
        Some(number) => {
            candidates.extend((1..=NAMES.len()).map(|more| (u64::from(number) + more as u64).to_string()))
        }
        None => candidates.extend(NAMES.map(str::to_owned)),
    }
    candidates
}

/// Whether an answer is a small number, one of a few words, or the name of a component or a node.
fn has_few_alternatives(subject: &Subject<'_>, right: &Value) -> bool {
    let normal = |name: &str| name.to_lowercase().trim_start_matches("kube-").replace(['-', ' '], "");
    let right = normal(&plain_text(right));
    if let Ok(number) = right.parse::<u64>() {
        return number <= SMALL_NUMBER_MAX;
    }
    let components = subject.solved.tables.components.iter().flat_map(|row| row.target.split('/'));
    NAMES.into_iter().chain(WORDS).chain(components).any(|name| normal(name) == right)
}
