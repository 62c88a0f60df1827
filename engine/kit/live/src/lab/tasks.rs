//! Finds a task by its number or id, and returns the parts of the lab's page: tasks, quizzes and the closing section.

use std::collections::BTreeMap;

use labkit_course::{drills, syllabus};
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};

use super::announcements::Position;
use super::checks::NewTask;
use super::{LiveLab, checks};
use crate::protocol::replies::{Lesson, QuizView, TaskText};
use crate::protocol::requests;
use crate::readme::{Folds, Part, Readme};

/// Returns the index of the task with this number or id. The default is the current task.
pub(super) fn find(live: &LiveLab, wanted: Option<&str>) -> Result<usize, Failure> {
    let tasks = &live.session.lab().tasks;
    let wanted = wanted.unwrap_or(&live.session.task().id);
    if let Some(index) = tasks.iter().position(|task| task.id == wanted) {
        return Ok(index);
    }
    if let Ok(number) = wanted.parse::<usize>()
        && (1..=tasks.len()).contains(&number)
    {
        return Ok(number - 1);
    }
    let known: Vec<String> =
        (1..).zip(tasks).map(|(number, task)| format!("{number} ({})", task.id)).collect();
    let known = known.join(", ");
    Err(Failure::usage(text!("this lab has no task `{wanted}`")).next(text!("available: {known}")))
}

pub(super) async fn text(live: &LiveLab, request: &requests::Task) -> Result<TaskText, Failure> {
    let folds = if request.commands { Folds::Open } else { Folds::Closed };
    // The student's last command may have completed the task.
    checks::points(live).await;
    live.session.wait_for_setup().await;
    let index = find(live, request.task.as_deref())?;
    let current = find(live, None)?;
    let tasks = &live.session.lab().tasks;
    let task = &tasks[index];
    if index == current && !request.title_only {
        mark_shown(live, current);
    }
    let missing_steps = checks::missing_steps_briefly(live).await.unwrap_or_default();
    let answered_quizzes = live.state().answered_quizzes.iter().copied().collect();
    Ok(TaskText {
        answered_quizzes,
        lab: live.options.lab.name().to_owned(),
        id: task.id.clone(),
        title: task.title.clone().unwrap_or_else(|| Text::plain(task.id.clone())),
        number: index + 1,
        current: current + 1,
        count: tasks.len(),
        is_waiting: live.session.is_waiting(),
        missing_steps,
        introduction: if index == 0 { from_page(live, folds, Part::Introduction) } else { Text::default() },
        text: from_page(live, folds, Part::Task(&task.id)),
    })
}

/// Notes that the student has seen the text of the current task, so that it is not announced again.
pub(super) fn mark_shown(live: &LiveLab, task_index: usize) {
    let mut state = live.state();
    state.shown_task = task_index;
    state.announced = Position::of(&live.session);
}

pub(super) fn runbook(live: &LiveLab) -> Result<Text, Failure> {
    let runbook = from_page(live, Folds::Closed, Part::Runbook);
    if runbook == Text::default() {
        return Err(
            Failure::usage(text!("this lab has no runbook")).next(text!("to read the task, run labkit task"))
        );
    }
    Ok(runbook)
}

/// Returns the student's value for each placeholder in the page. Leaves out the variants that the page does not show,
/// and those whose placeholder is also a word of its text.
pub(super) fn placeholders(live: &LiveLab) -> BTreeMap<String, String> {
    let lab = &live.options.lab;
    let is_in_page = |word: &str| lab.readme.values().any(|page| page.contains(word));
    // The page of a question has the references themselves.
    let is_question =
        drills::parse_review_name(lab.name()).is_some() || lab.dir.starts_with(drills::QUESTIONS);
    let mut values = BTreeMap::new();
    for name in lab.lab.variants.keys() {
        let reference = format!("${{{name}}}");
        if !is_in_page(&reference) {
            continue;
        }
        let value = live.session.fill_in_variants(&reference);
        let placeholder = name.to_uppercase();
        if is_question {
            values.insert(reference, value);
        } else if !is_in_page(&placeholder) {
            values.insert(placeholder, value);
        }
    }
    values
}

pub(super) async fn quizzes(live: &LiveLab, request: &requests::Quizzes) -> Vec<QuizView> {
    let language = request.language;
    live.state().answered_quizzes.extend(request.answered);
    checks::points(live).await;
    let mut current = vec![Part::Task(&live.session.task().id)];
    if live.task_number() == 1 {
        current.push(Part::Introduction);
    }
    let markdown = markdown(live, language);
    let readme = Readme::new(live.session.lab(), &markdown, language, Folds::Closed);
    if let Some(position) = request.answered.and_then(|number| readme.quiz_position(number))
        && let Some(is_right) = request.is_right
    {
        record_prediction(live, position, is_right);
    }
    readme.quizzes(&current)
}

fn record_prediction(live: &LiveLab, position: usize, is_right: bool) {
    let lab = &live.options.lab;
    let quizzes = syllabus::quizzes_of(lab.name(), &lab.readme);
    if let Some(quiz) = quizzes.into_iter().find(|quiz| quiz.id.position == position)
        && let Err(error) = live.host.record_prediction(quiz.id, is_right)
    {
        live.session.warn(error);
    }
}

/// Returns the closing section of the page. Unless the student wants it `now`, the last task must be solved.
pub(super) async fn lesson(live: &LiveLab, now: bool) -> Result<Lesson, Failure> {
    let text = from_page(live, Folds::Open, Part::Lesson);
    if now || text == Text::default() {
        return Ok(Lesson { text, is_new: false });
    }
    if !live.with_host_timeout(checks::check(live, NewTask::NotShown)).await?.is_last_task_solved() {
        let message =
            text!("the closing section contains answers, so it appears when you have solved the last task");
        return Err(Failure::failed(message).next(text!("to read it anyway, run labkit lesson --now")));
    }
    let was_shown = std::mem::replace(&mut live.state().has_shown_lesson, true);
    Ok(Lesson { text, is_new: !was_shown })
}

/// Returns a part of the page in each language.
pub(super) fn from_page(live: &LiveLab, folds: Folds, part: Part<'_>) -> Text {
    let lab = live.session.lab();
    let in_language = |language| Readme::new(lab, &markdown(live, language), language, folds).text(part);
    let text =
        Text::from_fn(Language::built_in().chain(live.options.lab.readme.keys().copied()), in_language);
    match lab.tasks.iter().find(|task| Part::Task(&task.id) == part) {
        Some(task) => task.with_limits(text, |question| live.session.wrong_answers(question)),
        None => text,
    }
}

/// Returns the page with the student's variants.
fn markdown(live: &LiveLab, language: Language) -> String {
    live.session.fill_in_variants(live.options.lab.readme_in(language).map_or("", String::as_str))
}
