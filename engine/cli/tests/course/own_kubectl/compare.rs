//! Compares the calls of two runs of a script, after it has masked the text that may differ.

use jiff::{SignedDuration, Timestamp};
use labkit_test_host::masks::{Masks, kubectl_differences};

use super::cluster::AGE;
use super::script::Call;

/// Maximum number of lines that a report shows for one side of a call.
const LINES_SHOWN_MAX: usize = 8;
const LINE_LENGTH_MAX: usize = 400;

fn masks(script: &str, minor: u32, start: Timestamp) -> Masks {
    let day = |hours: i64| (start + AGE + SignedDuration::from_hours(hours)).strftime("%F").to_string();
    let common = include_str!("masks.txt").replace("TODAY", &format!("(?:{}|{})", day(0), day(24)));
    let own: Vec<&str> = script.lines().filter_map(|line| line.strip_prefix("# mask: ")).collect();
    Masks::parse(&[common, kubectl_differences(), own.join("\n")].join("\n"), minor)
}

/// Returns a report for each call that differs.
pub fn differences(script: &str, real: &[Call], own: &[Call], minor: u32, start: Timestamp) -> Vec<String> {
    let masks = masks(script, minor, start);
    let mut reports = Vec::new();
    for (real, own) in real.iter().zip(own).filter(|(call, _)| !call.has("differs")) {
        let parts = parts(real).into_iter().zip(parts(own)).filter(|(real, own)| real != own);
        let lines = |text: &str| lines(real, &masks.apply(text));
        let report: String =
            parts.map(|((name, real), (_, own))| diff(name, &lines(&real), &lines(&own))).collect();
        if !report.is_empty() {
            reports.push(format!("kubectl {}\n{report}", shortened(&real.arguments, 0)));
        }
    }
    if real.len() != own.len() {
        reports.push(format!(
            "the script made {} calls with the real kubectl, and {} with labkit's",
            real.len(),
            own.len()
        ));
    }
    reports
}

fn parts(call: &Call) -> [(&'static str, String); 6] {
    let requests =
        call.requests.iter().filter(|request| !(call.has("waiting") && request.starts_with("GET ")));
    // A process that the test had to stop never counts as equal.
    let is_stuck = call.code == "137" && call.lines_followed().is_none();
    [
        ("arguments", call.arguments.clone()),
        (
            "stdout",
            call.stdout.split_inclusive('\n').take(call.lines_followed().unwrap_or(usize::MAX)).collect(),
        ),
        ("stderr", call.stderr.clone()),
        ("exit", if is_stuck { format!("waits forever ({call:p})") } else { call.code.clone() }),
        ("request", requests.map(|request| format!("{request}\n")).collect()),
        ("afterwards", call.afterwards.clone()),
    ]
}

fn lines(call: &Call, text: &str) -> Vec<String> {
    let mut lines: Vec<String> = text.split_inclusive('\n').map(str::to_owned).collect();
    if call.has("unordered") {
        lines.sort();
    }
    if call.has("waiting") {
        lines.dedup();
    }
    lines
}

/// Lists the lines that only one side has or, if only their order differs, the lines from the first difference.
fn diff(name: &str, real: &[String], own: &[String]) -> String {
    let same = real.iter().zip(own).take_while(|(real, own)| real == own).count();
    let (real, own) = (&real[same..], &own[same..]);
    let only = |side: &[String], other: &[String]| {
        side.iter().filter(|line| !other.contains(line)).cloned().collect()
    };
    let mut sides: [Vec<String>; 2] = [only(real, own), only(own, real)];
    if sides.iter().all(Vec::is_empty) {
        sides = [real.to_vec(), own.to_vec()];
    }
    let mut report = String::new();
    for (sign, side, other) in [('-', &sides[0], &sides[1]), ('+', &sides[1], &sides[0])] {
        for (index, line) in side.iter().enumerate().take(LINES_SHOWN_MAX) {
            let other = other.get(index).map_or("", String::as_str);
            let common = line.chars().zip(other.chars()).take_while(|(one, other)| one == other).count();
            let line = line.strip_suffix('\n').map_or(format!("{line}∎"), str::to_owned);
            report += &format!("  {name} {sign} {}\n", shortened(&line, common));
        }
    }
    report
}

/// Returns the part of a long line around the character at `focus`.
fn shortened(line: &str, focus: usize) -> String {
    let skipped = focus.saturating_sub(LINE_LENGTH_MAX / 2);
    line.chars().skip(skipped).take(LINE_LENGTH_MAX).collect()
}
