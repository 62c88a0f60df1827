//! `labkit timeline`: shows the messages and faults of a run, or the store at a revision.

use clap::{Args, ValueEnum};
use labkit_cluster::TimelineEntry;
use labkit_live::protocol::{Client, requests};
use labkit_reports::query::{ObjectOrKey, Query};
use labkit_reports::report::{FaultReport, Report, StepReport};
use labkit_reports::store_history::StoreAtRevision;
use labkit_screen::layout::{pad, truncate};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde_json::json;

use crate::arguments::LabSelector;

/// Default number of messages on a terminal.
const MESSAGES_ON_TERMINAL: usize = 60;

/// Minimum width at which a message takes one line.
const WIDE_MIN: usize = 70;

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

pub async fn run(screen: &Screen, lab: &dyn Client, filter: &TimelineArguments) -> Outcome {
    if let Some(revision) = filter.at {
        return print_revision(screen, lab, revision, filter.object()).await;
    }
    let json = match filter.format {
        None => screen.json,
        Some(TimelineFormat::Text) => false,
        Some(TimelineFormat::Json) => true,
        Some(TimelineFormat::Mermaid | TimelineFormat::Html) => {
            let message = text!("diagrams are not available here");
            return Err(Failure::usage(message).next("labkit timeline --format text"));
        }
    };
    let (report, left_out) = report(screen, lab, filter).await?;
    if json {
        screen.print_json(&json!({
            "lab": report.lab,
            "submission": report.submission,
            "faults": report.faults,
            "steps": report.steps,
            "timeline": report.timeline,
            "leftOut": report.left_out,
            "warnings": report.warnings,
        }));
    } else {
        print_text(screen, &report, &filter.messages(screen, lab).await?, left_out);
    }
    Ok(Exit::Passed)
}

/// Returns the report with the selected messages, and the number of earlier messages that exceed the limit.
pub async fn report(
    screen: &Screen,
    lab: &dyn Client,
    filter: &TimelineArguments,
) -> Result<(Report, usize), Failure> {
    let filter = filter.messages(screen, lab).await?;
    let mut report = lab.ask(requests::Timeline { query: filter.query.clone() }).await?;
    let left_out = filter.cut(&mut report.timeline);
    Ok((report, left_out))
}

impl TimelineArguments {
    fn object(&self) -> Option<&str> {
        self.object.as_deref().or(self.operand.as_deref())
    }

    async fn messages(&self, screen: &Screen, lab: &dyn Client) -> Result<MessageFilter, Failure> {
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
    // A lab of an earlier release has no such request. The next request reports any other failure.
    let custom_kinds = lab.ask(requests::CustomKinds {}).await.unwrap_or_default();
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
    let columns = names.map(|name| name.len()).max().unwrap_or(0).min(20);
    for timed in lines(report, filter, left_out > 0) {
        print_line(screen, timed.at_ms, &timed.line, columns);
    }
}

/// Returns messages, faults and steps in order of time. If earlier messages are cut off, earlier faults and steps are
/// omitted, too.
fn lines<'a>(report: &'a Report, filter: &MessageFilter, from_first_message: bool) -> Vec<TimedLine<'a>> {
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
    if from_first_message {
        let first_ms = report.timeline.first().map_or(0, |entry| entry.at_ms);
        lines.retain(|line| line.at_ms >= first_ms);
    }
    // The sort is stable, so a message comes before its steps, and those before its faults.
    lines.sort_by_key(|line| (line.at_ms, line.message_id));
    lines
}

fn print_line(screen: &Screen, at_ms: u64, line: &Line<'_>, columns: usize) {
    let time = screen.paint(Style::Dim, format!("{:>9}", clock(at_ms)));
    let print_event = |style: Style, text: &str| {
        let room = screen.width.saturating_sub(10);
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
        Line::Message(entry) => print_message(screen, &time, entry, columns),
        Line::Gap(count) => print_event(Style::Dim, &screen.localize(text!("… {count} messages omitted"))),
    }
}

fn print_message(screen: &Screen, time: &str, entry: &TimelineEntry, columns: usize) {
    // What a program has logged is printed in full, because no other command shows the log of a trial.
    let is_log =
        entry.from.starts_with("program/") && matches!(entry.kind.as_str(), "Log" | "Error" | "Fault");
    let localized =
        entry.fields.get("localizedText").and_then(|text| serde_json::from_value::<Text>(text.clone()).ok());
    let line = match localized {
        Some(text) => format!("{} {}", entry.kind, screen.localize(text)),
        None => entry.text.clone(),
    };
    let is_cut = screen.is_terminal && !is_log;
    let room = |used: usize| if is_cut { screen.width.saturating_sub(used) } else { usize::MAX };
    // A program that reads the output needs each message on one line.
    let is_narrow = screen.is_terminal && screen.width < WIDE_MIN;
    let ends = if entry.from == entry.to {
        entry.from.clone()
    } else if !is_narrow {
        format!("{} → {}", pad(&entry.from, columns), entry.to)
    } else {
        format!("{} → {}", entry.from, entry.to)
    };
    let style = if is_refusal(entry) || (is_log && entry.kind != "Log") { Style::Red } else { Style::Dim };
    if is_narrow {
        screen.print(format!("{time} {}", truncate(&ends, room(10))));
        screen.print(format!("    {}", screen.paint(style, truncate(&line, room(4)))));
        return;
    }
    let ends = pad(&ends, columns * 2 + 3);
    let text = truncate(&line, room(10 + columns * 2 + 3 + 2));
    let text = if style == Style::Red { screen.paint(style, &text) } else { text };
    screen.print(format!("{time} {ends}  {text}"));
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
    screen.print_table("", &header, rows.collect(), 3);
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
        assert_eq!(clock(62_345), "1:02.345");
        assert_eq!(clock(7), "0:00.007");
    }
}
