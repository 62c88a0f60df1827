//! `labkit timeline`: shows the messages and faults of a run, or the store at a revision.

use labkit_cluster::TimelineEntry;
use labkit_lab::{FaultReport, ObjectOrKey, Query, Report, StepReport, StoreAtRevision};
use serde_json::json;

use crate::arguments::{TimelineArguments, TimelineFormat};
use crate::commands::live::ask;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Failure, Outcome};
use crate::last_run;
use crate::screen::{Screen, Style, localized, pad, truncate};
use crate::state::State;

/// Default number of messages on a terminal.
const MESSAGES_ON_TERMINAL: usize = 60;

/// Minimum width at which a message takes one line.
const WIDE_MIN: usize = 70;

pub fn run(screen: &Screen, arguments: &TimelineArguments) -> Outcome {
    let object = arguments.object.as_deref().map(|text| parse_object(screen, text)).transpose()?;
    if let Some(revision) = arguments.at {
        return at(screen, arguments, revision, object);
    }
    let query = Query { object, component: arguments.component.clone() };
    let mut report = report(screen, arguments, &query)?;
    let limit = arguments.limit.unwrap_or(if screen.is_terminal { MESSAGES_ON_TERMINAL } else { usize::MAX });
    let left_out = report.timeline.len().saturating_sub(limit);
    report.timeline.drain(..left_out);
    match arguments.format {
        Some(TimelineFormat::Json) => print_json(screen, &report),
        None if screen.json => print_json(screen, &report),
        Some(TimelineFormat::Text) | None => print_text(screen, &report, &query, left_out),
        #[cfg(feature = "book")]
        Some(TimelineFormat::Mermaid) => {
            screen.print(&labkit_book::diagram_of_run(&report, book_language(screen)))
        }
        #[cfg(feature = "book")]
        Some(TimelineFormat::Html) => {
            screen.print(&labkit_book::page_of_run(&report, book_language(screen), super::book::mermaid()));
        }
    }
    Ok(Exit::Passed)
}

fn parse_object(screen: &Screen, text: &str) -> Result<ObjectOrKey, Failure> {
    ObjectOrKey::parse(text).map_err(|message| {
        let message = message.for_language(screen.language);
        let next = localized!(
            screen.language,
            "labkit timeline --object pod/web, or key/NAME for a key of etcd",
            "labkit timeline --object pod/web처럼 쓰세요. etcd의 키는 key/NAME입니다"
        );
        Failure::usage(message).next(next)
    })
}

#[cfg(feature = "book")]
fn book_language(screen: &Screen) -> labkit_book::Language {
    match screen.language {
        labkit_lab::Language::En => labkit_book::Language::En,
        labkit_lab::Language::Ko => labkit_book::Language::Ko,
    }
}

/// Returns the report of the running lab, else of the last run.
fn report(screen: &Screen, arguments: &TimelineArguments, query: &Query) -> Result<Report, Failure> {
    if !shows_last_run(arguments)? {
        let lab = select_lab(screen, arguments.selector.name.as_deref())?;
        return ask(screen, &lab, &Request::Timeline { query: query.clone() });
    }
    let mut report = last_run::read()?.ok_or_else(|| {
        let message = localized!(
            screen.language,
            "no lab is running, and none has run",
            "실행 중인 실습도, 전에 실행한 실습도 없습니다"
        );
        Failure::usage(message).next("labkit start LAB, or labkit run LAB --solution")
    })?;
    report.timeline = query.filter(std::mem::take(&mut report.timeline));
    Ok(report)
}

fn print_json(screen: &Screen, report: &Report) {
    screen.print_json(&json!({
        "lab": report.lab, "submission": report.submission, "faults": report.faults, "steps": report.steps,
        "timeline": report.timeline,
    }));
}

/// An entry of the printed timeline.
enum Line<'a> {
    FaultInjected(&'a FaultReport),
    FaultHealed(&'a FaultReport),
    Step(&'a StepReport),
    Message(&'a TimelineEntry),
    /// Number of messages that a long run's report has dropped.
    Gap(usize),
}

fn print_text(screen: &Screen, report: &Report, query: &Query, left_out: usize) {
    let language = screen.language;
    if report.timeline.is_empty() {
        let text = localized!(
            language,
            "No message matches. labkit timeline without a filter shows all of them; labkit status shows the names.",
            "해당하는 메시지가 없습니다. 필터 없이 labkit timeline을 실행하면 모두 보여 줍니다. 이름은 labkit status에 있습니다."
        );
        screen.print_prose("", &text);
        return;
    }
    let (lab, submission) = (&report.lab, &report.submission);
    screen.print_prose("", &screen.paint(Style::Bold, &format!("{lab} ({submission})")));
    if left_out > 0 {
        let text = localized!(
            language,
            "… {left_out} earlier messages: --limit N shows more",
            "… 앞의 메시지 {left_out}개: --limit N으로 더 보기"
        );
        screen.print_prose("", &screen.paint(Style::Dim, &text));
    }
    let names = report.timeline.iter().flat_map(|entry| [&entry.from, &entry.to]);
    let columns = names.map(|name| name.len()).max().unwrap_or(0).min(20);
    for (at_ms, line) in &lines(report, query, left_out > 0) {
        print_line(screen, *at_ms, line, columns);
    }
    screen.print("");
    let next = localized!(
        language,
        "One object: --object pod/web. One component: --component scheduler. A revision: --at REV.",
        "오브젝트 하나: --object pod/web. 컴포넌트 하나: --component scheduler. 리비전: --at REV."
    );
    screen.print_prose("", &screen.paint(Style::Dim, &next));
}

/// Returns messages, faults and steps in order of time. If earlier messages are cut off, earlier faults and steps are
/// omitted, too.
fn lines<'a>(report: &'a Report, query: &Query, from_first_message: bool) -> Vec<(u64, Line<'a>)> {
    // The order of events at the same time: the id of the message, or of the last message before the event.
    let mut lines: Vec<((u64, u64, u8), Line<'a>)> = Vec::new();
    lines.extend(report.timeline.iter().map(|entry| ((entry.at_ms, entry.id, 0), Line::Message(entry))));
    let first = report.timeline.first().map_or(0, |entry| entry.at_ms);
    for fault in report.faults.iter().filter(|fault| fault.error.is_none()) {
        lines.push(((fault.at_ms, fault.after, 2), Line::FaultInjected(fault)));
        let healed = fault.healed_ms.map(|healed| (healed, fault.healed_after, 2));
        lines.extend(healed.map(|healed| (healed, Line::FaultHealed(fault))));
    }
    if *query == Query::default() {
        lines.extend(report.steps.iter().map(|step| ((step.at_ms, step.after, 1), Line::Step(step))));
        // The gaps count all messages, not only those that match the filter.
        let gaps = report.left_out.iter();
        lines.extend(gaps.map(|gap| ((gap.from_ms, u64::MAX, 0), Line::Gap(gap.count))));
    }
    if from_first_message {
        lines.retain(|((at_ms, ..), _)| *at_ms >= first);
    }
    lines.sort_by_key(|(order, _)| *order);
    lines.into_iter().map(|((at_ms, ..), line)| (at_ms, line)).collect()
}

fn print_line(screen: &Screen, at_ms: u64, line: &Line<'_>, columns: usize) {
    let time = screen.paint(Style::Dim, &format!("{:>9}", clock(at_ms)));
    let whole = |style: Style, text: &str| {
        let room = screen.width.saturating_sub(10);
        let text = if screen.is_terminal { truncate(text, room) } else { text.to_owned() };
        screen.print(&format!("{time} {}", screen.paint(style, &text)));
    };
    match line {
        Line::FaultInjected(fault) => {
            whole(Style::Red, &format!("⚡ {} {} ({})", fault.verb, fault.target, fault.id))
        }
        Line::FaultHealed(fault) => {
            let word = localized!(screen.language, "healed", "복구");
            whole(Style::Green, &format!("⚡ {word} {} ({})", fault.target, fault.id));
        }
        Line::Step(step) => {
            let first = step.command.lines().next().unwrap_or_default();
            whole(if step.error.is_some() { Style::Red } else { Style::Cyan }, &format!("$ {first}"));
        }
        Line::Message(entry) => message(screen, &time, entry, columns),
        Line::Gap(count) => whole(
            Style::Dim,
            &localized!(screen.language, "… {count} messages are not kept", "… 생략한 메시지 {count}개"),
        ),
    }
}

fn message(screen: &Screen, time: &str, entry: &TimelineEntry, columns: usize) {
    let room = |used: usize| if screen.is_terminal { screen.width.saturating_sub(used) } else { usize::MAX };
    let ends = if entry.from == entry.to {
        entry.from.clone()
    } else if screen.width >= WIDE_MIN {
        format!("{} → {}", pad(&entry.from, columns), entry.to)
    } else {
        format!("{} → {}", entry.from, entry.to)
    };
    let style = if is_refusal(entry) { Style::Red } else { Style::Dim };
    if screen.width < WIDE_MIN {
        screen.print(&format!("{time} {}", truncate(&ends, room(10))));
        screen.print(&format!("    {}", screen.paint(style, &truncate(&entry.text, room(4)))));
        return;
    }
    let ends = pad(&ends, columns * 2 + 3);
    let text = truncate(&entry.text, room(10 + columns * 2 + 3 + 2));
    screen.print(&format!(
        "{time} {ends}  {}",
        if style == Style::Red { screen.paint(style, &text) } else { text }
    ));
}

/// Whether a message reports an error or was lost.
fn is_refusal(entry: &TimelineEntry) -> bool {
    let code = entry.fields.get("code").and_then(serde_json::Value::as_u64);
    code.is_some_and(|code| code >= 400) || entry.fields.get("error").is_some_and(|error| !error.is_null())
}

/// Formats a time since the start of the run, such as `1:02.345`.
fn clock(at_ms: u64) -> String {
    format!("{}:{:02}.{:03}", at_ms / 60_000, at_ms / 1_000 % 60, at_ms % 1_000)
}

fn at(screen: &Screen, arguments: &TimelineArguments, revision: i64, object: Option<ObjectOrKey>) -> Outcome {
    if revision < 0 {
        let message = localized!(
            screen.language,
            "a revision is a number from 1 on",
            "리비전은 1부터 시작하는 수입니다"
        );
        let next = localized!(
            screen.language,
            "labkit timeline --at 42; 0 is now",
            "labkit timeline --at 42처럼 쓰세요. 0은 현재 리비전입니다"
        );
        return Err(Failure::usage(message).next(next));
    }
    let past = match shows_last_run(arguments)? {
        true => store_of_last_run(screen, revision, object.as_ref())?,
        false => {
            let lab = select_lab(screen, arguments.selector.name.as_deref())?;
            ask(screen, &lab, &Request::Past { revision, object })?
        }
    };
    if screen.json {
        screen.print_json(&past);
        return Ok(Exit::Passed);
    }
    match &arguments.object {
        Some(name) => print_object(screen, name, &past),
        None => print_store(screen, &past),
    }
    Ok(if arguments.object.is_some() && past.keys.is_empty() { Exit::Failed } else { Exit::Passed })
}

/// Whether to show the last run: with `--last`, or if no lab is running.
fn shows_last_run(arguments: &TimelineArguments) -> Result<bool, Failure> {
    Ok(arguments.last || (arguments.selector.name.is_none() && State::open()?.running().is_empty()))
}

fn store_of_last_run(
    screen: &Screen,
    revision: i64,
    object: Option<&ObjectOrKey>,
) -> Result<StoreAtRevision, Failure> {
    let history = last_run::history()?.ok_or_else(|| {
        let message = localized!(
            screen.language,
            "no lab is running, and the last run left no store to look at",
            "실행 중인 실습이 없고, 마지막 실행의 저장소도 남아 있지 않습니다"
        );
        Failure::usage(message).next("labkit start LAB, or labkit run LAB --solution")
    })?;
    let past = history.at_revision(revision, object);
    past.map_err(|error| Failure::usage(error).next("labkit timeline --last"))
}

fn print_object(screen: &Screen, name: &str, past: &StoreAtRevision) {
    let language = screen.language;
    let (revision, present) = (past.revision, past.present);
    let written = past.written_at.iter().map(i64::to_string).collect::<Vec<_>>().join(", ");
    if past.keys.is_empty() {
        screen.print_prose(
            "",
            &localized!(
                language,
                "At revision {revision} there was no {name}. The store is at {present} now.",
                "리비전 {revision}에는 {name}이(가) 없었습니다. 저장소의 현재 리비전은 {present}입니다."
            ),
        );
    }
    for key in &past.keys {
        let (created, last, version) = (key.create_revision, key.mod_revision, key.version);
        screen.print_prose("", &screen.paint(Style::Bold, &key.key));
        screen.print_prose(
            "",
            &localized!(
                language,
                "at revision {revision} of {present}: created at {created}, last written at {last}, version {version}",
                "리비전 {revision} / {present}: {created}에 생성, {last}에 마지막으로 씀, 버전 {version}"
            ),
        );
        let value = key.value.as_ref().map(|value| match value.as_str() {
            Some(text) => text.to_owned(),
            None => serde_yaml::to_string(value).unwrap_or_else(|_| value.to_string()),
        });
        screen.print(&format!("\n{}", value.unwrap_or_default().trim_end()));
        screen.print("");
    }
    if !written.is_empty() {
        let text = localized!(language, "It was written at: {written}", "쓴 리비전: {written}");
        screen.print_prose("", &screen.paint(Style::Dim, &text));
    }
}

fn print_store(screen: &Screen, past: &StoreAtRevision) {
    let language = screen.language;
    let (revision, present, count) = (past.revision, past.present, past.count);
    screen.print_prose(
        "",
        &localized!(
            language,
            "The store at revision {revision} of {present}: {count} keys",
            "리비전 {revision} / {present}의 저장소: 키 {count}개"
        ),
    );
    let head = localized!(language, "written  version  key", "쓴 리비전  버전  키");
    screen.print(&screen.paint(Style::Dim, &head));
    for key in &past.keys {
        screen.print(&format!("{:>7}  {:>7}  {}", key.mod_revision, key.version, key.key));
    }
    let listed = past.keys.len();
    if i64::try_from(listed).is_ok_and(|listed| listed < count) {
        screen.print(&localized!(language, "… the first {listed}", "… 앞의 {listed}개"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_printed_with_milliseconds() {
        assert_eq!(clock(62_345), "1:02.345");
        assert_eq!(clock(7), "0:00.007");
    }
}
