//! Chooses the advice with which `labkit check` and `labkit hint` end.

use labkit_live::nothing_to_submit;
use labkit_live::protocol::replies::{CheckResults, TaskView};
use labkit_screen::Screen;
use labkit_text::{Text, text};

use crate::exam;

/// Returns the lines that name the student's next command.
pub fn next(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    if !checked.mode().shows_results() {
        return exam::next(screen, checked);
    }
    if checked.cluster.is_some() {
        return screen.wrap("", next_on_real_cluster(checked));
    }
    let index = checked.current_task.unwrap_or(checked.tasks.len().saturating_sub(1));
    if checked.tasks.get(index).is_some_and(TaskView::passes_visible_checks) {
        return after_visible_checks(screen, checked, index);
    }
    let Some(index) = checked.current_task else {
        let is_review = labkit_course::drills::parse_review_name(&checked.lab).is_some();
        return screen.wrap("", if is_review { review_done(screen) } else { all_done(screen) });
    };
    screen.wrap("", next_in_task(screen, checked, index))
}

fn after_visible_checks(screen: &Screen, checked: &CheckResults, index: usize) -> Vec<String> {
    let reminder = text!("The visible checks pass. Make sure that your work meets the whole task.");
    let is_last = index + 1 == checked.tasks.len();
    let next = if is_last { next_in_task(screen, checked, index) } else { text!("Next: labkit next") };
    [screen.wrap("", reminder), screen.wrap("", next)].concat()
}

fn next_in_task(screen: &Screen, checked: &CheckResults, index: usize) -> Text {
    let task = &checked.tasks[index];
    let is_stuck =
        !checked.can_earn_more(task) && task.checks.iter().any(|check| checked.is_out_of_tries(check));
    let is_last = index + 1 == checked.tasks.len();
    if !is_last && checked.is_waiting {
        task_done()
    } else if is_last && (is_stuck || checked.is_last_task_solved()) {
        match checked.task_to_retry() {
            Some(number) => retry_or_submit(screen, number),
            None if screen.is_in_class => nothing_to_submit(),
            None => text!("Next: labkit submit"),
        }
    } else if is_stuck {
        text!("Next: labkit next")
    } else if checked.is_attempted {
        text!("If you are stuck, run labkit hint. If a command has gone wrong, labkit undo takes it back.")
    } else if is_last && !screen.is_in_class {
        text!(
            "Run labkit task to read the task again, or labkit hint if you are stuck. You can run labkit submit even if some checks still fail."
        )
    } else {
        keep_working()
    }
}

fn next_on_real_cluster(checked: &CheckResults) -> Text {
    if let Some(pending) = checked.pending() {
        pending.clone()
    } else if checked.is_last_task_solved() {
        end_of_practice()
    } else if checked.is_waiting {
        task_done()
    } else {
        keep_working()
    }
}

fn keep_working() -> Text {
    text!(
        "Run labkit task to read the task again, or labkit hint if you are stuck. Check again after each step, or run labkit watch to check continuously."
    )
}

/// What to do when the lab waits after a task.
pub fn task_done() -> Text {
    text!("This task is done. To open the next one, run labkit next.")
}

/// What to do when the question of a review is solved. A page has a link back to the review.
fn review_done(screen: &Screen) -> Text {
    if screen.is_workstation {
        return text!("All done.");
    }
    text!("All done. To continue your review, run labkit review.")
}

/// What to do when every task is complete.
pub fn all_done(screen: &Screen) -> Text {
    if screen.is_in_class {
        return Text::joined(&[text!("All done."), nothing_to_submit()], " ");
    }
    if screen.is_workstation {
        return text!("All done. Next: labkit submit.");
    }
    text!("All done. Next: labkit submit. To go on to the next lab, run labkit next.")
}

/// What to do at the end of a lab on a real cluster.
pub fn end_of_practice() -> Text {
    text!(
        "The last task is done. These points are practice: if the lab is graded, submit your manifests. To remove the lab's objects, run labkit stop."
    )
}

/// What to do at the end of a lab in which the student has left a task unfinished.
pub fn retry_or_submit(screen: &Screen, number: usize) -> Text {
    if screen.is_in_class {
        return text!(
            "Task {number} is still unfinished. To retry it, run labkit reset --task {number}. Your work in the other tasks is kept."
        );
    }
    text!(
        "Task {number} is still unfinished. To retry it, run labkit reset --task {number}. Your work in the other tasks is kept. Otherwise, run labkit submit."
    )
}
