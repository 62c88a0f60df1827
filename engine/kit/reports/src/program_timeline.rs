//! The timeline of a program's trial: its calls, log lines, faults and requests, and the errors that it has received.

use std::collections::{BTreeMap, BTreeSet};

use labkit_cluster::TimelineEntry;

use crate::message_fields::MessageFields;
use crate::report::TimelineGap;

/// Maximum number of lines in a timeline.
const LINES_MAX: usize = 100;

/// Maximum number of calls in a cycle that is folded.
const CYCLE_CALLS_MAX: usize = 4;

/// Fewer calls that succeed in the same way are not folded, because each may follow a step of its own.
const SUCCESSES_MIN: usize = 10;

/// The first line of a replica after this long a silence matters as much as a fault, because it may have been paused.
const SILENCE_MS: u64 = 8000;

/// Selects and shortens the messages of a program. Also returns the gaps between them.
pub fn program_timeline(mut messages: Vec<TimelineEntry>) -> (Vec<TimelineEntry>, Vec<TimelineGap>) {
    let calls: BTreeSet<u64> =
        messages.iter().filter(|message| message.kind == "Call").map(|call| call.id).collect();
    let is_program = |name: &str| name.starts_with("program/");
    messages.retain(|message| match message.kind.as_str() {
        _ if is_error(message) => is_program(&message.to),
        // The other reads are those of the cache.
        "GET" => message.cause.is_some_and(|cause| calls.contains(&cause)) && !is_discovery(message),
        _ => is_program(&message.from),
    });
    for message in &mut messages {
        message.noise = false;
    }
    around_faults(fold_cycles(messages))
}

fn is_error(message: &TimelineEntry) -> bool {
    message.fields.status_code().is_some_and(|code| code >= 400)
}

/// Whether a request asks for the API's groups or resources, as `/apis/apps/v1` does.
fn is_discovery(message: &TimelineEntry) -> bool {
    message.fields.target().is_some_and(|path| path.starts_with("/apis") && path.matches('/').count() <= 3)
}

/// Shows a cycle of calls that repeats only once, and counts it.
fn fold_cycles(messages: Vec<TimelineEntry>) -> Vec<TimelineEntry> {
    // Each call, with the lines that follow it.
    let calls: Vec<&[TimelineEntry]> = messages.chunk_by(|_, next| next.kind != "Call").collect();
    let mut lines = Vec::new();
    let mut rest = calls.as_slice();
    while !rest.is_empty() {
        let Cycle { length, count } = cycle_at_start(rest);
        for call in &rest[..length] {
            let first = lines.len();
            lines.extend_from_slice(call);
            if count > 1 {
                let has_thrown = call.iter().any(|line| line.kind == "Error");
                lines[first].text += &format!(" ×{count}{}", if has_thrown { " → Error" } else { "" });
            }
        }
        rest = &rest[length * count..];
    }
    lines
}

/// A sequence of `length` calls that occurs `count` times in a row.
struct Cycle {
    length: usize,
    count: usize,
}

/// Returns the shortest cycle that is worth folding, or else the first call alone.
fn cycle_at_start(calls: &[&[TimelineEntry]]) -> Cycle {
    for length in 1..=CYCLE_CALLS_MAX.min(calls.len()) {
        if let Some(count) = repeats(calls, length) {
            return Cycle { length, count };
        }
    }
    Cycle { length: 1, count: 1 }
}

/// Returns how often the first `length` calls occur in a row, if that is often enough to fold them.
fn repeats(calls: &[&[TimelineEntry]], length: usize) -> Option<usize> {
    let lines = || calls[..length].iter().copied().flatten();
    let is_same = |cycle: &&[&[TimelineEntry]]| {
        cycle.iter().copied().flatten().map(|line| &line.text).eq(lines().map(|line| &line.text))
    };
    let count = calls.chunks_exact(length).take_while(is_same).count();
    let has_failed = lines().any(|line| is_error(line) || line.kind == "Error");
    let count_min = if has_failed { 2 } else { SUCCESSES_MIN };
    (count >= count_min).then_some(count)
}

/// Keeps the lines that are nearest to the start, the end, a fault, or the end of a silence.
fn around_faults(lines: Vec<TimelineEntry>) -> (Vec<TimelineEntry>, Vec<TimelineGap>) {
    let mut last_at = BTreeMap::new();
    let mut anchors = vec![0, lines.len()];
    for (index, line) in lines.iter().enumerate().filter(|(_, line)| !is_error(line)) {
        let previous_ms = last_at.insert(&line.from, line.at_ms);
        let was_silent = previous_ms.is_none_or(|previous_ms| line.at_ms - previous_ms >= SILENCE_MS);
        if was_silent || line.kind == "Fault" {
            anchors.push(index);
        }
    }
    let mut ranked: Vec<usize> = (0..lines.len()).collect();
    ranked.sort_by_cached_key(|index| anchors.iter().map(|anchor| anchor.abs_diff(*index)).min());
    let shown: BTreeSet<usize> = ranked.into_iter().take(LINES_MAX).collect();

    let mut kept: Vec<TimelineEntry> = Vec::new();
    let mut gaps = Vec::new();
    for (index, line) in lines.into_iter().enumerate() {
        if shown.contains(&index) {
            kept.push(line);
        } else {
            let after = kept.last().map_or(0, |last| last.id);
            TimelineGap::add_message(&mut gaps, after, line.at_ms);
        }
    }
    (kept, gaps)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn texts(kinds: &[&str]) -> (Vec<String>, usize) {
        let entry = |(id, kind): (u64, &&str)| TimelineEntry {
            id,
            at_ms: id,
            from: "program/a".to_owned(),
            to: "program/a".to_owned(),
            kind: (*kind).to_owned(),
            text: (*kind).to_owned(),
            cause: None,
            fields: json!({"code": kind.parse::<u64>().ok()}),
            noise: false,
        };
        let (lines, gaps) = program_timeline((1..).zip(kinds).map(entry).collect());
        (lines.into_iter().map(|line| line.text).collect(), gaps.iter().map(|gap| gap.count).sum())
    }

    #[test]
    fn retries_are_counted_and_a_fault_in_the_middle_of_a_long_run_is_shown() {
        let retries =
            ["Call", "PUT", "409", "Error", "Call", "PUT", "409", "Error", "Call", "PUT", "Call", "PUT"];
        assert_eq!(
            texts(&retries).0,
            ["Call ×2 → Error", "PUT", "409", "Error", "Call", "PUT", "Call", "PUT"]
        );
        assert_eq!(texts(&["Call", "Error"].repeat(3)).0, ["Call ×3 → Error", "Error"]);
        let flood = ["Call", "POST", "Call", "PUT", "409"].repeat(30);
        assert_eq!(texts(&flood).0, ["Call ×30", "POST", "Call ×30", "PUT", "409"]);
        let (long, left_out) = texts(&[&["PUT"; 200][..], &["Fault"], &["PUT"; 200]].concat());
        assert_eq!((long.len(), left_out, long.iter().any(|text| text == "Fault")), (100, 301, true));
    }
}
