//! `labkit next`: ends the current task and begins the next one.

use crate::arguments::LiveArguments;
use crate::commands::check;
use crate::commands::live::ask;
use crate::control::replies::CheckResults;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Outcome};
use crate::screen::{Screen, Style, localized};

pub fn run(screen: &Screen, arguments: &LiveArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let checked: CheckResults = ask(screen, &lab, &Request::Next {})?;
    match screen.json {
        true => screen.print_json(&checked),
        false => {
            if let Some(left) = left(screen, &checked) {
                screen.print_prose("", &screen.paint(Style::Yellow, &left));
            }
            check::page(screen, &checked, check::Detail::CurrentTask)
                .iter()
                .for_each(|line| screen.print(line))
        }
    }
    Ok(Exit::Passed)
}

/// Returns a message if the previous task has ended without full marks.
fn left(screen: &Screen, checked: &CheckResults) -> Option<String> {
    let number = checked.current_task.filter(|index| *index > 0)?;
    let (points, max) = check::points_of(&checked.tasks[number - 1]);
    (points < max).then(|| {
        localized!(
            screen.language,
            "Task {number} is over with {points} of {max} points. Only labkit reset, which restarts the whole lab, lets you do it again.",
            "과제 {number}은(는) {max}점 중 {points}점으로 끝났습니다. 다시 하려면 labkit reset으로 실습 전체를 새로 시작해야 합니다."
        )
    })
}
