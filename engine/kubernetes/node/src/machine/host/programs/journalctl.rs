//! `journalctl`: prints the logs of the kubelet and of containerd.

use jiff::Timestamp;
use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec, Options, parse_time};
use regex::bytes::{Regex, RegexBuilder};

use super::super::journal::is_of_unit;
use super::outcome::{ProgramResult, failure, options};
use crate::machine::Machine;

const OPTIONS: &[OptionSpec] = &[
    ("S", "since", true),
    ("U", "until", true),
    ("b", "boot", false),
    ("e", "pager-end", false),
    ("f", "follow", false),
    ("g", "grep", true),
    ("n", "lines", true),
    ("o", "output", true),
    ("q", "quiet", false),
    ("r", "reverse", false),
    ("u", "unit", true),
    // These describe what always happens: lines are complete and in UTC, no message has a catalog entry, and no pager
    // starts.
    ("a", "all", false),
    ("l", "full", false),
    ("x", "catalog", false),
    ("", "no-pager", false),
    ("", "utc", false),
];

/// The entries to print.
struct Query<'a> {
    units: Vec<&'a str>,
    since: Option<Timestamp>,
    until: Option<Timestamp>,
    pattern: Option<Regex>,
    lines: Option<usize>,
    /// `-o cat` leaves out the time, the node and the program.
    is_bare: bool,
}

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let options = options(OPTIONS, call, 0)?;
    let mut query =
        Query::new(&options, call.now()).or_else(|why| failure(1, format!("journalctl: {why}")))?;
    query.since = query.since.max(options.has("b").then(|| machine.inner.state.lock().booted));
    let (journal, mut from) = (&machine.inner.journal, 0);
    loop {
        let mut changed = journal.changes();
        let (text, next) = journal.between(from, query.since, query.until);
        let mut lines: Vec<&str> = text.split_inclusive('\n').filter_map(|line| query.select(line)).collect();
        lines.drain(..query.lines.take().map_or(0, |last| lines.len().saturating_sub(last)));
        if options.has("r") {
            lines.reverse();
        }
        if lines.is_empty() && !options.has("f") && !options.has("q") {
            lines.push("-- No entries --\n");
        }
        call.print(lines.concat()).await?;
        if !options.has("f") || changed.changed().await.is_err() {
            return Ok(0);
        }
        from = next;
    }
}

impl<'a> Query<'a> {
    fn new(options: &'a Options, now: Timestamp) -> Result<Query<'a>, String> {
        if options.has("r") && options.has("f") {
            return Err("Please specify either --reverse or --follow, not both.".to_owned());
        }
        let time = |option: &str| {
            let parse = |text: &str| {
                let midnight = if matches!(text, "today" | "tomorrow" | "yesterday") { "00:00 " } else { "" };
                parse_time(&format!("{midnight}{text}"), now)
                    .ok_or(format!("Failed to parse timestamp: {text}"))
            };
            options.value(option).map(parse).transpose()
        };
        // A pattern in lower case matches any case.
        let pattern = options.value("g").map(|text| {
            let mut builder = RegexBuilder::new(text);
            builder.unicode(false).case_insensitive(!text.contains(char::is_uppercase));
            builder.build().map_err(|_| format!("Bad pattern \"{text}\""))
        });
        let lines = match options.value("n") {
            Some("all") => None,
            Some(lines) => Some(lines.parse().map_err(|_| format!("Failed to parse lines '{lines}'"))?),
            None if options.has("e") => Some(1000),
            None => (options.has("f") && !options.has("S")).then_some(10),
        };
        let is_bare = match options.value("o") {
            None | Some("short") => false,
            Some("cat") => true,
            Some(_) => return Err(Gap::only("journalctl -o", "short, cat").message()),
        };
        let units = options.values("u").map(|unit| unit.trim_end_matches(".service")).collect();
        Ok(Query {
            units,
            since: time("S")?,
            until: time("U")?,
            pattern: pattern.transpose()?,
            lines,
            is_bare,
        })
    }

    fn select<'line>(&self, line: &'line str) -> Option<&'line str> {
        let message = line.split_once("]: ").map_or(line, |(_, message)| message);
        let is_selected = (self.units.is_empty() || self.units.iter().any(|unit| is_of_unit(line, unit)))
            && self.pattern.as_ref().is_none_or(|pattern| pattern.is_match(message.trim_end().as_bytes()));
        is_selected.then_some(if self.is_bare { message } else { line })
    }
}
