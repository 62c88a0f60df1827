//! Finds and describes labs that can continue because they were not stopped by the student.

use jiff::Timestamp;
use labkit_lab::{Text, text};
use labkit_live::journal::EndReason;
use labkit_live::layout::counted;

use crate::journal::{CurrentJournal, JournalSummary, Journals};
use crate::state::State;
use crate::{real_time, work_folder};

/// Returns the labs that ended without `labkit stop`, the latest first. `is_wanted` gets the name of each lab.
pub fn unfinished(
    state: &State,
    is_wanted: impl Fn(&str, &Journals, &JournalSummary) -> bool,
) -> Vec<(String, JournalSummary)> {
    let left = |(name, journals): (String, Journals)| match journals.current() {
        CurrentJournal::Readable(found) if is_unfinished(&found) && !state.lab(&name).is_running() => {
            is_wanted(&name, &journals, &found).then_some((name, found))
        }
        _ => None,
    };
    let mut found: Vec<(String, JournalSummary)> =
        work_folder::all(state).into_iter().filter_map(left).collect();
    found.sort_by_key(|(_, found)| std::cmp::Reverse(found.header.at));
    found
}

/// Whether a lab that does not run was ended by something other than `labkit stop`.
pub fn is_unfinished(found: &JournalSummary) -> bool {
    found.header.end != Some(EndReason::Stopped)
}

/// `kill-the-leader was interrupted 3 hours ago (task 2, 5 steps)`
pub fn describe_end(name: &str, found: &JournalSummary) -> Text {
    let (ago, place) = (ago(found.header.at), describe_progress(found));
    match found.header.end {
        None => text!(
            "{name} was interrupted {ago} ({place})",
            "{name} 실습이 {ago} 갑자기 중단되었습니다 ({place})",
            ago,
            place
        ),
        Some(EndReason::Signal) => text!(
            "{name} was terminated by the system {ago} ({place})",
            "{name} 실습을 {ago} 시스템이 종료했습니다 ({place})",
            ago,
            place
        ),
        Some(EndReason::Idle) => text!(
            "{name} stopped automatically {ago}, after 12 hours of inactivity ({place})",
            "{name} 실습을 12시간 동안 쓰지 않아 {ago} 저절로 끝났습니다 ({place})",
            ago,
            place
        ),
        Some(EndReason::Stopped) => {
            text!(
                "{name} was stopped {ago} ({place})",
                "{name} 실습을 {ago} 중지했습니다 ({place})",
                ago,
                place
            )
        }
    }
}

/// `task 2, 5 steps, 1 answer`
pub fn describe_progress(found: &JournalSummary) -> Text {
    let task = found.task;
    let mut text = text!("task {task}", "과제 {task}");
    for (count, english, korean) in [(found.steps, "step", "한 일"), (found.answers, "answer", "답")] {
        if count > 0 {
            let english = counted(count, english);
            text = text!("{text}, {english}", "{text}, {korean} {count}개", text);
        }
    }
    text
}

/// `3 hours ago`
fn ago(at: Timestamp) -> Text {
    since(real_time::date().duration_since(at).as_secs())
}

fn since(seconds: i64) -> Text {
    let (count, english, korean) = match seconds {
        ..60 => return text!("a moment ago", "방금"),
        60..3_600 => (seconds / 60, "minute", "분"),
        3_600..86_400 => (seconds / 3_600, "hour", "시간"),
        _ => (seconds / 86_400, "day", "일"),
    };
    let plural = if count == 1 { "" } else { "s" };
    text!("{count} {english}{plural} ago", "{count}{korean} 전에")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elapsed_time_is_printed_in_one_unit() {
        // The clock may have been set back.
        assert_eq!(since(-5), text!("a moment ago", "방금"));
        assert_eq!(since(61), text!("1 minute ago", "1분 전에"));
        assert_eq!(since(7_300), text!("2 hours ago", "2시간 전에"));
        assert_eq!(since(8 * 86_400), text!("8 days ago", "8일 전에"));
    }
}
