//! Finds and describes labs that have ended and can continue.

use jiff::Timestamp;
use labkit_commands::arguments::LabSelector;
use labkit_text::{Text, text};
use labkit_work::EndReason;

use crate::storage::current_student;
use crate::storage::environment::variable;
use crate::storage::real_time;
use crate::storage::saved::SavedWork;
use crate::storage::saved::summary::Summary;
use crate::storage::state::{LAB_VARIABLE, State};

/// Returns the labs that have saved work and do not run, the latest first. The work of other students is left out.
pub fn ended(state: &State) -> Vec<(SavedWork, Summary)> {
    let mut labs = Vec::new();
    for saved in SavedWork::all(state).into_iter().filter(|saved| !state.lab(&saved.lab).is_running()) {
        let student = saved.course().and_then(|course| current_student::id(&course));
        if student.is_some_and(|id| saved.is_of_other_student(&id)) {
            continue;
        }
        // Work that cannot be read is reported when its lab starts.
        if let Some(latest) = saved.read().ok().and_then(|loaded| loaded.latest()) {
            labs.push((saved, latest));
        }
    }
    labs.sort_by_key(|(_, latest)| std::cmp::Reverse(latest.at));
    labs
}

/// Selects the named lab, else the lab of this terminal, else the one that has ended last if none is running.
pub fn select_ended(state: &State, selector: &LabSelector) -> Option<(SavedWork, Summary)> {
    let wanted = selector.name.clone().or_else(|| variable(LAB_VARIABLE));
    let is_wanted = |name: &str| wanted.as_deref().is_none_or(|wanted| wanted == name);
    if state.running().iter().any(|lab| is_wanted(&lab.name)) {
        return None;
    }
    ended(state).into_iter().find(|(saved, _)| is_wanted(&saved.lab))
}

/// `kill-the-leader was interrupted 3 hours ago (task 2, 5 steps)`
pub fn describe_end(name: &str, found: &Summary) -> Text {
    let ago = ago(found.at);
    let place = describe_progress(found);
    match found.end {
        None => text!("{name} was interrupted {ago} ({place})"),
        Some(EndReason::Signal) => text!("{name} was terminated by the system {ago} ({place})"),
        Some(EndReason::Idle) => {
            text!("{name} stopped automatically {ago}, after 12 hours of inactivity ({place})")
        }
        Some(EndReason::Stopped) => text!("{name} was stopped {ago} ({place})"),
    }
}

/// `task 2, 5 steps, 1 answer`
pub fn describe_progress(found: &Summary) -> Text {
    let parts = [
        Some(text!("task {task}", task = found.task)),
        (found.steps > 0).then(|| {
            text!("{count} step" | "{count} steps", context = "in a running lab", count = found.steps)
        }),
        (found.answers > 0).then(|| text!("{count} answer" | "{count} answers", count = found.answers)),
    ];
    Text::joined(parts.iter().flatten(), ", ")
}

/// `3 hours ago`
fn ago(at: Timestamp) -> Text {
    since(real_time::date().duration_since(at).as_secs())
}

fn since(seconds: i64) -> Text {
    match seconds {
        ..60 => text!("a moment ago"),
        60..3_600 => text!("{count} minute ago" | "{count} minutes ago", count = seconds / 60),
        3_600..86_400 => text!("{count} hour ago" | "{count} hours ago", count = seconds / 3_600),
        _ => text!("{count} day ago" | "{count} days ago", count = seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elapsed_time_is_printed_in_one_unit() {
        // The clock may have been set back.
        let texts = [-5, 61, 7_300, 8 * 86_400].map(since);
        let in_language = |language| texts.each_ref().map(|text| text.for_language(language));
        assert_eq!(
            in_language(labkit_text::Language::En),
            ["a moment ago", "1 minute ago", "2 hours ago", "8 days ago"]
        );
        assert_eq!(in_language(labkit_text::Language::Ko), ["방금", "1분 전에", "2시간 전에", "8일 전에"]);
    }
}
