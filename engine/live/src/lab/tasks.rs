//! Finds a task by its number or id, and its text in the lab's page.

use labkit_lab::{Language, Text, text};

use super::{LiveLab, checks};
use crate::failure::Failure;
use crate::protocol::replies::TaskText;
use crate::readme;

/// Returns the index of the task with this number or id. The default is the current task.
pub(super) fn find(live: &LiveLab, wanted: Option<&str>) -> Result<usize, Failure> {
    let (tasks, wanted) = (&live.session.lab().tasks, wanted.unwrap_or(&live.session.task().id));
    let by_number = || wanted.parse::<usize>().ok()?.checked_sub(1).filter(|index| *index < tasks.len());
    tasks.iter().position(|task| task.id == wanted).or_else(by_number).ok_or_else(|| {
        let known = tasks.iter().zip(1..).map(|(task, number): (_, usize)| format!("{number} ({})", task.id));
        let known = known.collect::<Vec<_>>().join(", ");
        let message = text!("this lab has no task `{wanted}`");
        Failure::usage(message).next(text!("available: {known}"))
    })
}

pub(super) async fn text(live: &LiveLab, wanted: Option<&str>, unfolds: bool) -> Result<TaskText, Failure> {
    // The student's last command may have completed the task.
    checks::points(live).await;
    live.session.wait_for_setup().await;
    let (index, current, tasks) = (find(live, wanted)?, find(live, None)?, &live.session.lab().tasks);
    let task = &tasks[index];
    Ok(TaskText {
        lab: live.options.lab.name().to_owned(),
        id: task.id.clone(),
        title: task.title.clone().unwrap_or_else(|| Text::plain(task.id.clone())),
        number: index + 1,
        current: current + 1,
        count: tasks.len(),
        introduction: if index == 0 { from_page(live, unfolds, None) } else { Text::default() },
        text: from_page(live, unfolds, Some(&task.id)),
    })
}

/// Returns the text of a task, or the introduction, in each language, with the student's variants.
pub(super) fn from_page(live: &LiveLab, unfolds: bool, task: Option<&str>) -> Text {
    let in_language = |language| {
        let page = live.options.lab.readme_in(language);
        let part = page.map(|page| readme::part(page, task, language, unfolds));
        live.session.fill_in_variants(&part.unwrap_or_default())
    };
    let text =
        Text::from_fn(Language::built_in().chain(live.options.lab.readme.keys().copied()), in_language);
    match task.and_then(|id| live.session.lab().task(id)) {
        Some(task) => task.with_answer_limits(text),
        None => text,
    }
}
