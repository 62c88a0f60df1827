//! The log of a program, and the trace records of what happens within it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use jiff::Timestamp;
use labkit_sim::{Component, Payload};
use labkit_text::{Text, text};
use parking_lot::{Mutex, MutexGuard};
use serde_json::{Value, json};

use crate::diagnosis::printable;

const LINES_MAX: usize = 1000;

/// An error counts as lasting if this many calls in a row have thrown it.
const LASTING_CALLS_MIN: u32 = 3;

/// An entry of a program's log. Its text may have several lines, but no other control characters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    /// Counts the entries of the program, from 1.
    pub number: u64,
    pub date: Timestamp,
    pub replica: String,
    pub is_error: bool,
    pub text: Text,
}

/// The trace record of an event within a component, such as `Call`, `Log`, `Error` or `Fault`.
#[derive(Debug, Clone)]
pub struct Note {
    pub kind: &'static str,
    pub text: Text,
}

impl Payload for Note {
    fn kind(&self) -> &str {
        self.kind
    }

    fn fields(&self) -> Value {
        match self.text.languages().next() {
            Some(_) => json!({"text": self.text.en, "localizedText": self.text}),
            None => json!({"text": self.text.en}),
        }
    }
}

/// The log of all replicas and versions of a program. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Log(Arc<Mutex<Entries>>);

#[derive(Debug, Default)]
pub(crate) struct Entries {
    pub lines: VecDeque<LogLine>,
    /// The last error of the current version, unless a retry has succeeded.
    pub last_error: Option<Text>,
    /// What the call with that error was about.
    failed_subject: Option<String>,
    /// The last error of each call that has not succeeded since, and how often in a row it was thrown.
    pub streaks: BTreeMap<String, (Text, u32)>,
    /// Why the current version was stopped.
    pub end: Option<Text>,
}

impl Entries {
    pub fn lasting_error(&self) -> Option<Text> {
        let (call, (error, times)) = self.streaks.iter().max_by_key(|(_, (_, times))| *times)?;
        let (call, error, times) = (printable(call), error.clone(), *times);
        (times >= LASTING_CALLS_MIN)
            .then(|| text!("The last {times} calls of {call} all threw this error: {error}"))
    }
}

impl Log {
    pub fn print(&self, replica: &Component, text: String) {
        self.add(replica, false, Text::plain(text));
    }

    /// An error that repeats after each back-off is logged once. The trace has it each time.
    pub fn error(&self, replica: &Component, text: Text) {
        if self.locked().last_error.replace(text.clone()).as_ref() != Some(&text) {
            self.add(replica, true, text);
        } else {
            record(replica, "Error", &text);
        }
    }

    /// Counts how often in a row a call, such as `reconcile default/shop`, has thrown the same error.
    pub fn note_streak(&self, call: &str, error: Option<&Text>) {
        let streaks = &mut self.locked().streaks;
        let earlier =
            streaks.remove(call).filter(|(last, _)| Some(last) == error).map_or(0, |(_, times)| times);
        streaks.extend(error.map(|error| (call.to_owned(), (error.clone(), earlier + 1))));
    }

    /// Notes whether a call has succeeded, after its error was logged.
    pub fn note_outcome(&self, subject: &str, has_succeeded: bool) {
        let mut entries = self.locked();
        if !has_succeeded {
            entries.failed_subject = Some(subject.to_owned());
        } else if entries.failed_subject.take_if(|failed| failed == subject).is_some() {
            entries.last_error = None;
        }
    }

    fn add(&self, replica: &Component, is_error: bool, text: Text) {
        let (world, name) = (replica.world(), replica.name());
        record(replica, if is_error { "Error" } else { "Log" }, &text);
        let lines = &mut self.locked().lines;
        let number = lines.back().map_or(1, |last| last.number + 1);
        if lines.len() == LINES_MAX {
            lines.pop_front();
        }
        let replica = name.trim_start_matches("program/").to_owned();
        lines.push_back(LogLine { number, date: world.clock().now(), replica, is_error, text });
    }

    pub fn locked(&self) -> MutexGuard<'_, Entries> {
        self.0.lock()
    }
}

fn record(replica: &Component, kind: &'static str, text: &Text) {
    let (name, text) = (replica.name(), text.map(|text| text.lines().next().unwrap_or_default().to_owned()));
    replica.world().trace().record(name, name, Note { kind, text });
}
