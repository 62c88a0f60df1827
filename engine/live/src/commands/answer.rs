//! `labkit answer`: answers a question of the running lab, or lists the open questions.

use serde_json::{Value, json};

use crate::arguments::AnswerArguments;
use crate::commands::check::questions;
use crate::commands::live::ask;
use crate::control::replies::{CheckResults, CheckUpdate};
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Failure, Outcome};
use crate::screen::{Screen, localized};
use crate::state::LabState;

pub fn run(screen: &Screen, arguments: AnswerArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let Some(id) = arguments.id else {
        return list(screen, ask(screen, &lab, &Request::Check {})?);
    };
    let (id, value) = question_and_answer(id, arguments.value, arguments.more);
    // The lab pages use `...` as a placeholder for the answer.
    if matches!(value.trim(), "" | "..." | "…") {
        return Err(Failure::usage(localized!(
            screen.language,
            "the answer is missing: labkit answer {id} VALUE",
            "답이 없습니다: labkit answer {id} 값"
        )));
    }
    let value = typed(&value);
    let request = Request::Answer { id: id.clone(), value: value.clone() };
    let is_task_done: Option<bool> = ask(screen, &lab, &request)?;
    if screen.json {
        screen.print_json(&json!({ "id": id, "value": value }));
        return Ok(Exit::Passed);
    }
    screen.print(&match is_task_done {
        Some(true) => localized!(
            screen.language,
            "{id} is {value}: that is right, and the task is done. Go on: labkit check",
            "{id} = {value}: 맞았고, 과제가 끝났습니다. 다음으로: labkit check"
        ),
        Some(false) if is_right(screen, &lab, &id) => localized!(
            screen.language,
            "{id} is {value}: that is right. The task is not done yet: labkit check shows what is missing.",
            "{id} = {value}: 맞았습니다. 과제는 아직 끝나지 않았습니다. 남은 것: labkit check"
        ),
        Some(false) => localized!(
            screen.language,
            "Noted: {id} is {value}. The task is not done yet: labkit check shows what is missing.",
            "답을 적었습니다: {id} = {value}. 과제는 아직 끝나지 않았습니다. 남은 것: labkit check"
        ),
        None => localized!(
            screen.language,
            "Noted: {id} is {value}. labkit check says whether it is right.",
            "답을 적었습니다: {id} = {value}. 맞는지는 labkit check로 확인하세요."
        ),
    });
    Ok(Exit::Passed)
}

/// Whether the answer to a question is known to be right.
fn is_right(screen: &Screen, lab: &LabState, id: &str) -> bool {
    // `Request::Check` would count as if the student had seen the current task.
    let update: Result<CheckUpdate, Failure> = ask(screen, lab, &Request::CheckOnChange { after: None });
    update.is_ok_and(|update| {
        update.checked.questions.iter().any(|question| question.id == id && question.is_right)
    })
}

/// Returns the question's id and the answer. Accepts `ID=VALUE` and answers of several words, such as `ID a, b`.
fn question_and_answer(id: String, value: Option<String>, more: Vec<String>) -> (String, String) {
    match (id.split_once('='), value) {
        (Some((id, value)), None) => (id.to_owned(), value.to_owned()),
        (_, value) => (id, value.into_iter().chain(more).collect::<Vec<_>>().join(" ")),
    }
}

fn list(screen: &Screen, checked: CheckResults) -> Outcome {
    if screen.json {
        screen.print_json(&checked.questions);
    } else if checked.questions.is_empty() {
        screen.print(&localized!(
            screen.language,
            "This lab asks no questions.",
            "이 실습에는 질문이 없습니다."
        ));
    } else if checked.questions.iter().all(|question| question.is_right) {
        screen.print(&localized!(screen.language, "Every question is answered.", "모든 질문에 답했습니다."));
    } else if checked.questions.iter().all(|question| question.is_right || question.is_over) {
        screen.print_prose(
            "",
            &localized!(
                screen.language,
                "There are no open questions. The answers to finished tasks are final.",
                "지금 답할 질문이 없습니다. 끝난 과제의 답은 바꿀 수 없습니다."
            ),
        );
    } else {
        questions(screen, &checked.questions).iter().for_each(|line| screen.print(line));
    }
    Ok(Exit::Passed)
}

/// Parses an answer: as JSON if possible, as a YAML list without quotes (`[a, b]`), else as plain text.
fn typed(text: &str) -> Value {
    let list = || text.trim_start().starts_with('[').then(|| serde_yaml::from_str(text).ok()).flatten();
    serde_json::from_str(text).ok().or_else(list).unwrap_or_else(|| Value::from(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_parsed_as_json_if_possible() {
        assert_eq!(typed("43"), json!(43));
        assert_eq!(typed("etcd2"), json!("etcd2"));
        assert_eq!(typed(r#"["a", "b"]"#), json!(["a", "b"]));
        assert_eq!(typed("[kubectl, 3]"), json!(["kubectl", 3]));
        assert_eq!(typed("[a, b"), json!("[a, b"));
    }

    #[track_caller]
    fn check(words: &[&str], expected: (&str, &str)) {
        let mut words = words.iter().map(|word| (*word).to_owned());
        let (id, value) = (words.next().unwrap(), words.next());
        let (id, value) = question_and_answer(id, value, words.collect());
        assert_eq!((id.as_str(), value.as_str()), expected);
    }

    #[test]
    fn an_answer_can_have_several_words() {
        check(&["leader", "etcd1"], ("leader", "etcd1"));
        check(&["leader=etcd1"], ("leader", "etcd1"));
        check(&["causes", "coredns,", "quota"], ("causes", "coredns, quota"));
        check(&["leader"], ("leader", ""));
    }
}
