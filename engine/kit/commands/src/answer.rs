//! `labkit answer`: answers a question of the running lab, or lists the open questions.

use clap::Args;
use labkit_checks::{AnswerType, as_text_list};
use labkit_course::parse_answer;
use labkit_live::protocol::replies::{CheckResults, Question, QuestionOutline};
use labkit_live::protocol::{Client, requests};
use labkit_notation::document::did_you_mean;
use labkit_reports::report::Verdict;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::Value;

use super::check::questions;
use crate::arguments::LabSelector;

#[derive(Debug, Args)]
pub struct AnswerArguments {
    /// ID of the question, as shown by `labkit check`. You can leave it out if only one question is open.
    pub id: Option<String>,
    /// Your answer: a word, a number, or a JSON value.
    #[arg(allow_hyphen_values = true)]
    pub value: Option<String>,
    /// Remaining words of an unquoted answer, such as `a, b`.
    #[arg(hide = true)]
    pub more: Vec<String>,
    /// Print the IDs or the possible answers that complete the last word, as the Tab key does.
    #[arg(long)]
    pub complete: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// An answer as the student has typed it.
struct TypedAnswer {
    question_id: String,
    text: String,
}

impl TypedAnswer {
    /// Takes the first word for the question's ID. Accepts `ID=VALUE` and answers of several words, such as `ID a, b`.
    fn parse(first: &str, rest: &[String]) -> TypedAnswer {
        match first.split_once('=') {
            Some((id, text)) if rest.is_empty() => {
                TypedAnswer { question_id: id.to_owned(), text: text.to_owned() }
            }
            _ => TypedAnswer { question_id: first.to_owned(), text: rest.join(" ") },
        }
    }
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    id: &'a str,
    value: &'a Value,
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &AnswerArguments) -> Outcome {
    let words: Vec<String> =
        arguments.id.iter().chain(&arguments.value).chain(&arguments.more).cloned().collect();
    if arguments.complete {
        let found = completions(&lab.ask(requests::Questions {}).await?, &words);
        if screen.json {
            screen.print_json(&found);
        } else {
            screen.print_lines(found);
        }
        return Ok(Exit::Passed);
    }
    match words.split_first() {
        Some((first, rest)) => record_answer(screen, lab, first, rest).await,
        None => list(screen, lab).await,
    }
}

/// Answers a question. `first` is its id or the beginning of the answer, and `words` are the rest of the command line.
pub async fn record_answer(screen: &Screen, lab: &dyn Client, first: &str, words: &[String]) -> Outcome {
    let typed = select_question(screen, lab, first, words).await?;
    let id = typed.question_id.as_str();
    // The lab pages use `...` as a placeholder for the answer.
    if matches!(typed.text.trim(), "" | "..." | "…") {
        let failure = Failure::usage(text!("the answer is missing: labkit answer {id} VALUE"));
        let question = open_questions(lab).await.into_iter().find(|question| question.id == id);
        return Err(match question.and_then(|question| question.form) {
            Some(form) => failure.next(form.expects),
            None => failure,
        });
    }
    let value = parse_answer(&typed.text);
    let request = requests::Answer { id: id.to_owned(), value: value.clone() };
    let is_task_done = lab.ask(request).await?;
    // The lab notes a wrong answer when it is checked, so this is needed for JSON output, too.
    let checked = current_results(lab).await;
    if screen.json {
        screen.print_json(&JsonOutput { id, value: &value });
        return Ok(Exit::Passed);
    }
    screen.print_prose(describe_outcome(id, &value, is_task_done, checked.as_ref()));
    Ok(Exit::Passed)
}

/// Says what has become of an answer. `checked` are the results after it, if the lab could be checked.
fn describe_outcome(
    id: &str,
    value: &Value,
    is_task_done: Option<bool>,
    checked: Option<&CheckResults>,
) -> Text {
    let checks = checked.iter().flat_map(|checked| &checked.tasks).flat_map(|task| &task.checks);
    let checks: Vec<_> = checks.filter(|check| check.question.as_deref() == Some(id)).collect();
    if checks.iter().any(|check| check.instructor_points.is_some()) {
        return text!("Recorded. Your instructor grades this answer. To replace it, answer again.");
    }
    let question = checked.and_then(|checked| checked.questions.iter().find(|question| question.id == id));
    // A typed question shows how it has understood the answer.
    let value = match question {
        Some(Question { form: Some(_), answer: Some(recorded), .. }) => as_text_list(recorded),
        _ => value.to_string(),
    };
    let is_right = question.is_some_and(|question| question.is_right);
    let is_wrong = question.is_some_and(|question| question.is_wrong);
    if is_wrong && let Some(limit) = question.and_then(|question| question.limit.clone()) {
        return text!("{id} is {value}: not correct. {limit}");
    }
    if let Some(check) = checks.first()
        && check.verdict == Verdict::Skipped
    {
        let reason = check.finding.summary();
        return text!(
            "Recorded: {id} is {value}. It is not checked yet: {reason}. Run labkit check to see what is missing."
        );
    }
    if checked.is_some_and(|checked| !checked.mode().shows_results()) {
        return text!("Recorded: {id} is {value}.");
    }
    let has_steps_left = checked.is_some_and(|checked| !checked.missing_steps.is_empty());
    match is_task_done {
        Some(true) if has_steps_left => {
            text!("{id} is {value}: correct. To see what is left to do, run labkit check.")
        }
        Some(true) => text!("{id} is {value}: correct, and the task is done."),
        Some(false) if is_right => text!(
            "{id} is {value}: correct. The task is not done yet. Run labkit check to see what is missing."
        ),
        Some(false) if is_wrong => {
            text!("{id} is {value}: not correct. You can answer again. For details, run labkit check.")
        }
        Some(false) => text!(
            "Recorded: {id} is {value}. The task is not done yet. Run labkit check to see what is missing."
        ),
        None if is_right => text!("{id} is {value}: correct."),
        None => text!("Recorded: {id} is {value}. Run labkit check to see whether it is correct."),
    }
}

/// Returns the current results, if the lab can be checked now.
async fn current_results(lab: &dyn Client) -> Option<CheckResults> {
    // `requests::Check` would count as if the student had seen the current task.
    lab.ask(requests::CheckOnChange { after: None }).await.ok().map(|update| update.checked)
}

/// Returns the questions that still take an answer, without duplicates.
async fn open_questions(lab: &dyn Client) -> Vec<Question> {
    let mut questions = current_results(lab).await.map(|checked| checked.questions).unwrap_or_default();
    questions.retain(|question| !question.is_right && !question.is_over && question.tries_left != Some(0));
    questions.dedup_by(|one, other| one.id == other.id);
    questions
}

/// Decides which question a command line answers. If it names none, all its words answer the only open one.
async fn select_question(
    screen: &Screen,
    lab: &dyn Client,
    first: &str,
    words: &[String],
) -> Result<TypedAnswer, Failure> {
    let typed = TypedAnswer::parse(first, words);
    let all = lab.ask(requests::Questions {}).await?;
    let id = typed.question_id.as_str();
    let value = typed.text.as_str();
    let exact = all.iter().find(|question| question.id == id);
    if let Some(named) = exact.or_else(|| all.iter().find(|question| question.id.eq_ignore_ascii_case(id))) {
        return Ok(TypedAnswer { question_id: named.id.clone(), text: typed.text });
    }
    let open = open_questions(lab).await;
    if let [only] = open.as_slice()
        && begins_answer(only, id, value)
    {
        let text = format!("{first} {}", words.join(" "));
        return Ok(TypedAnswer { question_id: only.id.clone(), text: text.trim_end().to_owned() });
    }
    // A quiz is answered with its number and a letter.
    if id.parse::<u8>().is_ok() && value.len() == 1 {
        let failure = Failure::usage(text!("this lab has no question `{id}`"));
        return Err(failure.next(text!("to answer a quiz, run labkit quiz {id} {value}")));
    }
    if value.is_empty() {
        return Err(no_question_named(screen, lab, id, &open).await);
    }
    // The lab reports the unknown ID.
    Ok(typed)
}

/// Returns the error for a single word that is neither an ID nor an answer to the only open question.
async fn no_question_named(screen: &Screen, lab: &dyn Client, word: &str, open: &[Question]) -> Failure {
    if open.is_empty() {
        let advice = advice_for_quiz(screen, lab, word).await;
        let failure = Failure::usage(text!("no question can be answered now"));
        return failure.next(advice.unwrap_or_else(|| text!("labkit check shows your progress")));
    }
    let ids: Vec<&str> = open.iter().map(|question| question.id.as_str()).collect();
    let failure = Failure::usage(text!("name the question and your answer: labkit answer ID VALUE"));
    failure.next(text!("the open questions are: {ids}", ids = ids.join(", ")))
}

/// Suggests `labkit quiz` if `value` is an option of a quiz in the current task. A lab that cannot be asked gives no advice.
async fn advice_for_quiz(screen: &Screen, lab: &dyn Client, value: &str) -> Option<Text> {
    let request = requests::Quizzes { language: screen.language, answered: None, is_right: None };
    let quizzes = lab.ask(request).await.ok()?;
    let quiz = quizzes.iter().find(|quiz| {
        quiz.is_current && quiz.options.iter().any(|option| option.letter.eq_ignore_ascii_case(value))
    })?;
    Some(text!("to answer a quiz, run labkit quiz {id} {value}", id = quiz.number))
}

/// Whether a word can be taken as the beginning of the answer. A mistyped id must not cost a try.
fn begins_answer(question: &Question, word: &str, rest: &str) -> bool {
    let form = question.form.as_ref();
    if form.is_some_and(|form| form.options.iter().any(|option| option.eq_ignore_ascii_case(word))) {
        return true;
    }
    let refuses_stray_words =
        form.is_some_and(|form| !form.options.is_empty() || form.answer_type == AnswerType::Number);
    let resembles_id = word.starts_with("quiz") || did_you_mean(word, [question.id.as_str()]).is_some();
    !resembles_id && (rest.is_empty() || word.ends_with(',') || refuses_stray_words)
}

/// Completes the last of the words after `labkit answer`.
pub fn completions(questions: &[QuestionOutline], words: &[String]) -> Vec<String> {
    let current: Vec<&QuestionOutline> = questions.iter().filter(|question| question.is_current).collect();
    let partial = words.last().map_or("", String::as_str);
    if let [id, _, more @ ..] = words {
        let named =
            current.iter().find(|question| question.id == *id && (question.is_list || more.is_empty()));
        return named.map(|question| matching_options(question, partial)).unwrap_or_default();
    }
    let ids = current.iter().map(|question| question.id.clone());
    let ids: Vec<String> = ids.filter(|id| id.starts_with(partial)).collect();
    match current.as_slice() {
        [only] if ids.is_empty() => matching_options(only, partial),
        _ => ids,
    }
}

/// Returns the options of a question that complete a word. In a list, only the item after the last comma is completed.
fn matching_options(question: &QuestionOutline, partial: &str) -> Vec<String> {
    let earlier_items = match partial.rfind(',') {
        Some(comma) if question.is_list => &partial[..=comma],
        _ => "",
    };
    let words = question.options.iter().map(|option| format!("{earlier_items}{option}"));
    words.filter(|word| word.starts_with(partial)).collect()
}

/// Lists the open questions.
async fn list(screen: &Screen, lab: &dyn Client) -> Outcome {
    let checked = lab.ask(requests::Check {}).await?;
    if screen.json {
        screen.print_json(&checked.questions);
    } else if checked.questions.is_empty() {
        screen.print(text!("There are no questions so far."));
    } else if checked.questions.iter().all(|question| question.is_right) {
        screen.print(text!("You have answered all questions."));
    } else if checked.questions.iter().all(|question| question.is_right || question.is_over) {
        screen.print_prose(text!("There are no open questions. The answers to finished tasks are final."));
    } else {
        screen.print_lines(questions(screen, &checked.questions));
    }
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(words: &[&str], expected: (&str, &str)) {
        let rest: Vec<String> = words[1..].iter().map(ToString::to_string).collect();
        let typed = TypedAnswer::parse(words[0], &rest);
        assert_eq!((typed.question_id.as_str(), typed.text.as_str()), expected);
    }

    #[test]
    fn an_answer_can_have_several_words() {
        check(&["leader", "etcd1"], ("leader", "etcd1"));
        check(&["leader=etcd1"], ("leader", "etcd1"));
        check(&["causes", "coredns,", "quota"], ("causes", "coredns, quota"));
        check(&["leader"], ("leader", ""));
    }
}
