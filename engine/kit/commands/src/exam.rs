//! The output of the commands during an exam: the tasks and the time that is left, instead of verdicts and points.

use std::cmp::Ordering;

use labkit_live::nothing_to_submit;
use labkit_live::protocol::replies::{CheckResults, ExamView, ExportedSubmission};
use labkit_screen::layout::format_duration;
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

/// The remaining time is highlighted in the last minutes.
const WARNING_SECONDS: u64 = 5 * 60;

/// Formats the remaining time, as in `Exam: 41m07s left`.
pub(super) fn time_left(screen: &Screen, exam: &ExamView) -> String {
    let left = format_duration(exam.seconds_left * 1000);
    let attempt = exam.attempt;
    let name = match attempt {
        1 => text!("Exam"),
        _ => text!("Exam, attempt {attempt}"),
    };
    if exam.seconds_left == 0 {
        return screen.paint(Style::Red, text!("{name}: the time is up"));
    }
    let style = if exam.seconds_left <= WARNING_SECONDS { Style::Yellow } else { Style::Cyan };
    screen.paint(style, text!("{name}: {left} left"))
}

/// Explains the exam when it starts.
pub fn print_rules(screen: &Screen, exam: &ExamView) {
    screen.print(format!("\n{}", time_left(screen, exam)));
    if exam.seconds_left == 0 {
        return screen.print_lines(time_is_up(screen, exam));
    }
    if exam.is_practice {
        screen.print_prose(text!("There are no checks or hints, and the time keeps running if you stop the lab. Each question has its own cluster, and `ssh NODE` opens a shell on one of its nodes."));
        return screen.print_lines(practice_commands(screen));
    }
    if exam.attempt > 1 && !screen.is_in_class {
        screen.print_prose(text!("The time of your previous attempt is up, and your instructor will see that this is a new one. To submit the previous attempt instead, run labkit restore previous, and then labkit submit."));
    }
    screen.print_prose(if screen.is_in_class {
        text!("There are no checks or hints, and the time keeps running if you pause, reset or stop the lab. `labkit check` shows the current task, and `labkit next` begins the next one. Your work goes to the class server as you go.")
    } else {
        text!("There are no checks or hints, and the time keeps running if you pause, reset or stop the lab. `labkit check` shows the current task, `labkit next` begins the next one, and `labkit submit` writes your submission.")
    });
    screen.print_prose(if exam.allows_undo {
        text!("`labkit undo` takes back a command. Only your last work is graded.")
    } else {
        text!("This exam has no undo. Only your last work is graded.")
    });
    if exam.any_order {
        screen.print_prose(text!(
            "You can do the tasks in any order: `labkit goto NUMBER` keeps your work in all of them."
        ));
    }
}

/// Returns one line for each task.
pub(super) fn tasks(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    // The heading has the number of the question.
    if checked.exam.is_some_and(|exam| exam.is_practice) && checked.tasks.len() == 1 {
        return Vec::new();
    }
    let lines = checked.tasks.iter().enumerate().flat_map(|(index, task)| {
        let number = index + 1;
        let title = task.title(screen.language);
        let (style, line) = match Some(index).cmp(&checked.current_task) {
            Ordering::Less if !checked.exam.is_some_and(|exam| exam.any_order) => {
                (Style::Dim, text!("Task {number} {title} (ended)"))
            }
            Ordering::Equal => (Style::Bold, text!("Task {number} {title}")),
            Ordering::Less | Ordering::Greater => (Style::Dim, text!("Task {number} {title}")),
        };
        screen.wrap("", line).into_iter().map(move |line| screen.paint(style, line))
    });
    lines.collect()
}

/// Returns the text of the current task, and the next command.
pub(super) fn next(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let Some(index) = checked.current_task else { return Vec::new() };
    if let Some(exam) = checked.exam.filter(|exam| exam.seconds_left == 0) {
        return time_is_up(screen, &exam);
    }
    // The text of a drill is so long that it would push the time out of view.
    if checked.exam.is_some_and(|exam| exam.is_practice) {
        if screen.is_workstation {
            return screen.wrap("", use_the_buttons());
        }
        return practice_commands(screen);
    }
    let is_in_any_order = checked.exam.is_some_and(|exam| exam.any_order);
    let next = if is_in_any_order && screen.is_in_class {
        text!("To open another task, run labkit goto NUMBER.")
    } else if is_in_any_order {
        text!(
            "To open another task, run labkit goto NUMBER. When you have finished all of them, run labkit submit."
        )
    } else if index + 1 < checked.tasks.len() {
        text!("When you have finished this task, run labkit next. To return to it, you have to reset it.")
    } else if screen.is_in_class {
        Text::joined(&[text!("This is the last task."), nothing_to_submit()], " ")
    } else {
        text!("This is the last task. When you have finished it, run labkit submit.")
    };
    let mut lines = screen.wrap("", &checked.tasks[index].text);
    if !lines.is_empty() {
        lines.push(String::new());
    }
    lines.extend(screen.wrap("", next));
    lines
}

/// Lists the commands of a practice exam.
fn practice_commands(screen: &Screen) -> Vec<String> {
    let commands = [
        ("labkit task", text!("read the question again")),
        ("labkit next", text!("open the next question")),
        ("labkit goto back", text!("open the previous one (or: goto NUMBER)")),
        ("labkit drill --exam --flag", text!("flag this question for later")),
        ("labkit drill --exam --list", text!("show the flags and the time")),
        ("labkit drill --exam --finish", text!("end the exam, and show the report")),
    ];
    let line = |(command, purpose): (&str, Text)| {
        format!("  {} {}", screen.paint(Style::Cyan, format!("{command:<29}")), screen.localize(purpose))
    };
    commands.into_iter().map(line).collect()
}

/// Tells a student in a browser how to leave a question of a practice exam. The commands cannot do that there.
pub(super) fn use_the_buttons() -> Text {
    text!("To open another question or to end the exam, use the buttons above the question.")
}

/// Explains what the student can still do after the end of an exam.
fn time_is_up(screen: &Screen, exam: &ExamView) -> Vec<String> {
    let text = if exam.is_practice && screen.is_workstation {
        text!("Your actions are no longer recorded. For your report, choose End the exam.")
    } else if exam.is_practice {
        text!("Your actions are no longer recorded. For your report, run labkit next.")
    } else if screen.is_in_class {
        text!(
            "Your actions are no longer recorded. The last work that reached the class server in time counts."
        )
    } else {
        text!(
            "Your actions are no longer recorded. To submit the work that you did in time, run labkit submit."
        )
    };
    screen.wrap("", text)
}

/// Describes a submission of an exam.
pub(super) fn print_submitted(screen: &Screen, exam: &ExamView, submitted: &ExportedSubmission) {
    let tasks_left = submitted.tasks_left;
    let unanswered = submitted.unanswered.join(", ");
    screen.print(time_left(screen, exam));
    if exam.seconds_left == 0 {
        screen.print_prose(text!("The submission contains only the work that you did in time."));
    } else if tasks_left > 0 {
        let text = text!(
            "You have not started {count} task. A task earns points only after you begin it with labkit next. To resubmit, add --force."
                | "You have not started {count} tasks. A task earns points only after you begin it with labkit next. To resubmit, add --force.",
            count = tasks_left
        );
        screen.print_prose(screen.paint(Style::Yellow, text));
    }
    if !unanswered.is_empty() {
        let text = text!("Questions without an answer: {unanswered}.");
        screen.print_prose(screen.paint(Style::Yellow, text));
    }
    if exam.is_practice {
        screen.print_prose(text!("A practice exam needs no submission. To go on, run labkit next."));
    }
}
