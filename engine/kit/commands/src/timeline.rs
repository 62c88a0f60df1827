//! `labkit timeline`: shows the messages and faults of a run, or the store at a revision.

use clap::{Args, ValueEnum};
use labkit_cluster::TimelineEntry;
use labkit_live::protocol::{Client, requests};
use labkit_reports::query::{ObjectOrKey, Query};
use labkit_reports::report::{FaultReport, Report, StepReport, TimelineGap};
use labkit_reports::store_history::StoreAtRevision;
use labkit_screen::layout::{pad, truncate};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::arguments::LabSelector;

/// Default number of messages on a terminal.
const MESSAGES_ON_TERMINAL: usize = 60;

/// Minimum width at which a message takes one line.
const WIDE_MIN: usize = 70;

/// Width of the time at the start of a line, without and with the space after it.
const TIME_WIDTH: usize = 9;
const MARGIN_WIDTH: usize = TIME_WIDTH + 1;

/// Longer names of components are not aligned.
const NAME_WIDTH_MAX: usize = 20;

/// The lowest HTTP status that reports an error.
const ERROR_CODE_MIN: u64 = 400;

#[derive(Debug, Args)]
pub struct TimelineArguments {
    /// Same as --object.
    #[arg(value_name = "KIND/NAME", conflicts_with = "object")]
    pub operand: Option<String>,
    /// Show only messages about this object, such as pod/web. Use key/NAME for an etcd key.
    #[arg(long, value_name = "KIND/NAME")]
    pub object: Option<String>,
    /// Show only messages to or from this component, such as scheduler, etcd1 or worker1.
    #[arg(long, value_name = "NAME")]
    pub component: Option<String>,
    /// Show the store, or the object given by --object, at this revision. Use 0 for the current revision.
    #[arg(long, value_name = "REV", allow_negative_numbers = true, conflicts_with_all = ["component", "format", "limit"])]
    pub at: Option<i64>,
    /// The output format.
    #[arg(long, value_enum)]
    pub format: Option<TimelineFormat>,
    /// Show only the last N messages [default: 60 in a terminal, otherwise all].
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    /// Show the last run, even while a lab is running.
    #[arg(long, conflicts_with = "name")]
    pub last: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum TimelineFormat {
    Text,
    Json,
    Mermaid,
    Html,
}

/// The parts of a report that `--json` prints.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    lab: &'a str,
    submission: &'a str,
    faults: &'a [FaultReport],
    steps: &'a [StepReport],
    timeline: &'a [TimelineEntry],
    left_out: &'a [TimelineGap],
    warnings: &'a [Text],
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &TimelineArguments) -> Outcome {
    if let Some(revision) = arguments.at {
        return print_revision(screen, lab, revision, arguments.object()).await;
    }
    let json = match arguments.format {
        None => screen.json,
        Some(TimelineFormat::Text) => false,
        Some(TimelineFormat::Json) => true,
        Some(TimelineFormat::Mermaid | TimelineFormat::Html) => {
            let message = text!("diagrams are not available here");
            return Err(Failure::usage(message).next("labkit timeline --format text"));
        }
    };
    let (report, left_out) = report(screen, lab, arguments).await?;
    if json {
        screen.print_json(&JsonOutput {
            lab: &report.lab,
            submission: &report.submission,
            faults: &report.faults,
            steps: &report.steps,
            timeline: &report.timeline,
            left_out: &report.left_out,
            warnings: &report.warnings,
        });
    } else {
        print_text(screen, &report, &arguments.message_filter(screen, lab).await?, left_out);
    }
    Ok(Exit::Passed)
}

/// Returns the report with the selected messages, and the number of earlier messages that exceed the limit.
pub async fn report(
    screen: &Screen,
    lab: &dyn Client,
    arguments: &TimelineArguments,
) -> Result<(Report, usize), Failure> {
    let filter = arguments.message_filter(screen, lab).await?;
    let mut report = lab.ask(requests::Timeline { query: filter.query.clone() }).await?;
    let left_out = filter.cut(&mut report.timeline);
    Ok((report, left_out))
}

impl TimelineArguments {
    fn object(&self) -> Option<&str> {
        self.object.as_deref().or(self.operand.as_deref())
    }

    async fn message_filter(&self, screen: &Screen, lab: &dyn Client) -> Result<MessageFilter, Failure> {
        MessageFilter::parse(screen, lab, self.object(), self.component.as_deref(), self.limit).await
    }
}

/// The options --object, --component and --limit.
pub(super) struct MessageFilter {
    pub query: Query,
    limit: usize,
}

impl MessageFilter {
    pub async fn parse(
        screen: &Screen,
        lab: &dyn Client,
        object: Option<&str>,
        component: Option<&str>,
        limit: Option<usize>,
    ) -> Result<MessageFilter, Failure> {
        let query =
            Query { object: parse_object(lab, object).await?, component: component.map(str::to_owned) };
        let limit = limit.unwrap_or(if screen.is_terminal { MESSAGES_ON_TERMINAL } else { usize::MAX });
        Ok(MessageFilter { query, limit })
    }

    /// Removes the earlier messages that exceed the limit, and returns their number.
    pub fn cut(&self, timeline: &mut Vec<TimelineEntry>) -> usize {
        let left_out = timeline.len().saturating_sub(self.limit);
        timeline.drain(..left_out);
        left_out
    }
}

async fn parse_object(lab: &dyn Client, text: Option<&str>) -> Result<Option<ObjectOrKey>, Failure> {
    let Some(text) = text else { return Ok(None) };
    let custom_kinds = lab.ask(requests::CustomKinds {}).await?;
    ObjectOrKey::parse(text, &custom_kinds).map(Some).map_err(|message| {
        let next = text!("specify an object as in --object pod/web, or an etcd key as in --object key/NAME");
        Failure::usage(message).next(next)
    })
}

/// An entry of the printed timeline.
enum Line<'a> {
    FaultInjected(&'a FaultReport),
    FaultHealed(&'a FaultReport),
    Step(&'a StepReport),
    Message(&'a TimelineEntry),
    /// Number of messages that a long run's report has dropped. In a stored report, they need not match the filter.
    Gap(usize),
}

struct TimedLine<'a> {
    at_ms: u64,
    /// Orders the lines of the same time: the id of the message, or of the last message before the event.
    message_id: u64,
    line: Line<'a>,
}

fn print_text(screen: &Screen, report: &Report, filter: &MessageFilter, left_out: usize) {
    let print_warnings =
        || report.warnings.iter().for_each(|warning| screen.print_prose(screen.paint(Style::Dim, warning)));
    if report.timeline.is_empty() {
        print_warnings();
        let text = text!(
            "No messages match. Run labkit timeline without a filter to see all messages, or labkit status to list the component names."
        );
        screen.print_prose(&text);
        return;
    }
    let lab = &report.lab;
    let submission = &report.submission;
    screen.print_prose(screen.paint(Style::Bold, format!("{lab} ({submission})")));
    print_messages(screen, report, filter, left_out);
    screen.print("");
    print_warnings();
    let next =
        text!("Filter with --object pod/web or --component scheduler, or view a revision with --at REV.");
    screen.print_prose(screen.paint(Style::Dim, &next));
}

/// Prints the messages, faults and steps of a report. `left_out` is the number of earlier messages.
pub(super) fn print_messages(screen: &Screen, report: &Report, filter: &MessageFilter, left_out: usize) {
    if left_out > 0 {
        let text = text!("… {left_out} earlier messages (use --limit N to show more)");
        screen.print_prose(screen.paint(Style::Dim, &text));
    }
    let names = report.timeline.iter().flat_map(|entry| [&entry.from, &entry.to]);
    let name_width = names.map(String::len).max().unwrap_or(0).min(NAME_WIDTH_MAX);
    let mut lines = lines_in_order(report, filter);
    if left_out > 0 {
        // The faults and steps from the time of the omitted messages are omitted, too.
        let first_ms = report.timeline.first().map_or(0, |entry| entry.at_ms);
        lines.retain(|line| line.at_ms >= first_ms);
    }
    for timed in lines {
        print_line(screen, timed.at_ms, &timed.line, name_width);
    }
}

/// Merges the messages, faults and steps of a report in order of time. A filter hides the steps.
fn lines_in_order<'a>(report: &'a Report, filter: &MessageFilter) -> Vec<TimedLine<'a>> {
    let mut lines = Vec::new();
    let mut add = |at_ms, message_id, line| lines.push(TimedLine { at_ms, message_id, line });
    for entry in &report.timeline {
        add(entry.at_ms, entry.id, Line::Message(entry));
    }
    if filter.query == Query::default() {
        for step in &report.steps {
            add(step.at_ms, step.after, Line::Step(step));
        }
    }
    for fault in report.faults.iter().filter(|fault| fault.error.is_none()) {
        add(fault.at_ms, fault.after, Line::FaultInjected(fault));
        if let Some(healed_ms) = fault.healed_ms {
            add(healed_ms, fault.healed_after, Line::FaultHealed(fault));
        }
    }
    for gap in &report.left_out {
        add(gap.from_ms, u64::MAX, Line::Gap(gap.count));
    }
    // The sort is stable, so a message comes before its steps, and those before its faults.
    lines.sort_by_key(|line| (line.at_ms, line.message_id));
    lines
}

fn print_line(screen: &Screen, at_ms: u64, line: &Line<'_>, name_width: usize) {
    let time = screen.paint(Style::Dim, format!("{:>TIME_WIDTH$}", format_time(at_ms)));
    let print_event = |style: Style, text: &str| {
        let room = screen.width.saturating_sub(MARGIN_WIDTH);
        let text = if screen.is_terminal { truncate(text, room) } else { text.to_owned() };
        screen.print(format!("{time} {}", screen.paint(style, &text)));
    };
    match line {
        Line::FaultInjected(fault) => {
            print_event(Style::Red, &format!("⚡ {} {} ({})", fault.verb, fault.target, fault.id))
        }
        Line::FaultHealed(fault) => {
            let word = screen.localize(text!("healed"));
            print_event(Style::Green, &format!("⚡ {word} {} ({})", fault.target, fault.id));
        }
        Line::Step(step) => {
            let first = step.command.lines().next().unwrap_or_default();
            print_event(if step.error.is_some() { Style::Red } else { Style::Cyan }, &format!("$ {first}"));
        }
        Line::Message(entry) => print_message(screen, &time, entry, name_width),
        Line::Gap(count) => print_event(Style::Dim, &screen.localize(text!("… {count} messages omitted"))),
    }
}

/// Prints a message with its sender and receiver: on one line, or on two in a narrow terminal.
fn print_message(screen: &Screen, time: &str, entry: &TimelineEntry, name_width: usize) {
    const ARROW: &str = " → ";
    const INDENT: &str = "    ";
    const GAP: &str = "  ";
    // What a program has logged is printed in full, because no other command shows the log of a trial.
    let is_truncated = screen.is_terminal && !is_program_log(entry);
    let fit = |text: &str, used_width: usize| {
        let room = if is_truncated { screen.width.saturating_sub(used_width) } else { usize::MAX };
        truncate(text, room)
    };
    let route = |sender: &str| {
        if entry.from == entry.to { entry.from.clone() } else { format!("{sender}{ARROW}{}", entry.to) }
    };
    let text = message_text(screen, entry);
    // A program that reads the output needs each message on one line.
    if screen.is_terminal && screen.width < WIDE_MIN {
        let style = if is_failure(entry) { Style::Red } else { Style::Dim };
        screen.print(format!("{time} {}", fit(&route(&entry.from), MARGIN_WIDTH)));
        screen.print(format!("{INDENT}{}", screen.paint(style, fit(&text, INDENT.len()))));
        return;
    }
    let route_width = 2 * name_width + ARROW.chars().count();
    let route = pad(&route(&pad(&entry.from, name_width)), route_width);
    let text = fit(&text, MARGIN_WIDTH + route_width + GAP.len());
    let text = if is_failure(entry) { screen.paint(Style::Red, &text) } else { text };
    screen.print(format!("{time} {route}{GAP}{text}"));
}

/// Returns the text of a message, translated if the message has a readable translation.
fn message_text(screen: &Screen, entry: &TimelineEntry) -> String {
    match entry.fields.get("localizedText").cloned().map(serde_json::from_value::<Text>) {
        Some(Ok(text)) => format!("{} {}", entry.kind, screen.localize(text)),
        Some(Err(_)) | None => entry.text.clone(),
    }
}

/// Whether an entry is from the log of the student's program.
fn is_program_log(entry: &TimelineEntry) -> bool {
    entry.from.starts_with("program/") && matches!(entry.kind.as_str(), "Log" | "Error" | "Fault")
}

/// Whether a message reports an error or was lost.
fn is_failure(entry: &TimelineEntry) -> bool {
    let code = entry.fields.get("code").and_then(serde_json::Value::as_u64);
    let has_error_code = code.is_some_and(|code| code >= ERROR_CODE_MIN);
    let has_error = entry.fields.get("error").is_some_and(|error| !error.is_null());
    let is_program_error = is_program_log(entry) && entry.kind != "Log";
    has_error_code || has_error || is_program_error
}

/// Formats a time since the start of the run, such as `1:02.345`.
fn format_time(at_ms: u64) -> String {
    format!("{}:{:02}.{:03}", at_ms / 60_000, at_ms / 1_000 % 60, at_ms % 1_000)
}

/// Shows the store, or one object, at a revision.
pub async fn print_revision(screen: &Screen, lab: &dyn Client, revision: i64, name: Option<&str>) -> Outcome {
    let object = parse_object(lab, name).await?;
    if revision < 0 {
        let message = text!("a revision cannot be negative");
        let next =
            text!("specify a revision, as in labkit timeline --at 42, or use 0 for the current revision");
        return Err(Failure::usage(message).next(next));
    }
    let past = lab.ask(requests::Past { revision, object }).await?;
    if screen.json {
        screen.print_json(&past);
        return Ok(Exit::Passed);
    }
    match name {
        Some(name) => print_object(screen, name, &past),
        None => print_store(screen, &past),
    }
    Ok(if name.is_some() && past.keys.is_empty() { Exit::Failed } else { Exit::Passed })
}

fn print_object(screen: &Screen, name: &str, past: &StoreAtRevision) {
    let revision = past.revision;
    let present = past.present;
    let written = past.written_at.iter().map(i64::to_string).collect::<Vec<_>>().join(", ");
    if past.keys.is_empty() {
        screen.print_prose(text!(
            "At revision {revision} there was no {name}. The current revision is {present}."
        ));
    }
    for key in &past.keys {
        let created = key.create_revision;
        let last = key.mod_revision;
        let version = key.version;
        screen.print_prose(screen.paint(Style::Bold, &key.key));
        screen.print_prose(text!("at revision {revision} of {present}: created at {created}, last written at {last}, version {version}"));
        let value = key.value.as_ref().map(|value| match value.as_str() {
            Some(text) => text.to_owned(),
            None => serde_yaml::to_string(value).unwrap_or_else(|_| value.to_string()),
        });
        screen.print(format!("\n{}", value.unwrap_or_default().trim_end()));
        screen.print("");
    }
    if !written.is_empty() {
        let text = text!("This key was written at revisions {written}");
        screen.print_prose(screen.paint(Style::Dim, &text));
    }
}

fn print_store(screen: &Screen, past: &StoreAtRevision) {
    let revision = past.revision;
    let present = past.present;
    let count = past.count;
    screen.print_prose(text!("The store at revision {revision} of {present}: {count} keys"));
    let header = [text!("written"), text!("version"), text!("key")];
    let rows = past
        .keys
        .iter()
        .map(|key| vec![key.mod_revision.to_string(), key.version.to_string(), key.key.clone()]);
    screen.print_table("", &header, rows.collect(), header.len());
    let listed = past.keys.len();
    if i64::try_from(listed).is_ok_and(|listed| listed < count) {
        screen.print(text!("… showing the first {listed}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_printed_with_milliseconds() {
        assert_eq!(format_time(62_345), "1:02.345");
        assert_eq!(format_time(7), "0:00.007");
    }
}
