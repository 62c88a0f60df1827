//! The words in which checks say what was wanted and what is there. A result is a sentence without a final period, in
//! the present tense: its label tells the reader whether it is expected or found.
//!
//! - `objects`: names objects and selections, and states their health. `pods`: the symptoms of pods.
//! - `fields`: names a field by its path, and states its value. `values`: formats values. `titles`: turns a
//!   sentence into a title.
//!
//! Invariant: every method masks the variants in the names and values that it gets as strings or JSON.

pub mod bounds;
mod fields;
mod objects;
mod pods;
mod titles;
mod values;

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::format_duration;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::secrets::Secrets;

pub use objects::{is_condition, is_event};
pub use titles::as_title;

/// Maximum number of facts, and of broken objects, that a result states.
pub const FACTS_MAX: usize = 4;
const BROKEN_MAX: usize = 2;

/// The context for the sentences of one check.
#[derive(Debug, Clone, Copy)]
pub struct Words<'a> {
    pub secrets: &'a Secrets,
    /// Times are stated from this date, so that they do not depend on the day of the run.
    pub task_began: Timestamp,
    /// The student's kubectl cannot reach the objects of a trial.
    pub is_in_trial: bool,
}

impl<'a> Words<'a> {
    /// The context for sentences that belong to no run, such as titles.
    pub fn without_run(secrets: &'a Secrets) -> Words<'a> {
        Words { secrets, task_began: Timestamp::UNIX_EPOCH, is_in_trial: false }
    }

    /// A text from the check, such as a name or a key.
    pub fn written(&self, text: &str) -> Text {
        self.secrets.in_words(self.secrets.written(text).into())
    }

    /// A text from the cluster.
    pub fn found(&self, text: &str) -> Text {
        self.secrets.in_words(self.secrets.found(text).into())
    }

    /// The seconds from the start of the task to a timestamp of an object.
    fn seconds_into_task(&self, timestamp: &Value) -> Option<i64> {
        let date: Timestamp = timestamp.as_str()?.parse().ok()?;
        Some(date.as_second() - self.task_began.as_second())
    }
}

/// Adds since when a sentence has been true, if that is known.
fn since(sentence: Text, seconds_into_task: Option<i64>) -> Text {
    match seconds_into_task {
        None => sentence,
        Some(..=0) => text!("{sentence} (since the task began)"),
        Some(seconds) => {
            text!("{sentence} (since {time} into the task)", time = duration(seconds.unsigned_abs()))
        }
    }
}

/// Says when a check that had to hold for some time was violated.
pub fn violated(after: Duration, is_in_trial: bool, found: &Text) -> Text {
    let time = duration(after.as_secs());
    if is_in_trial {
        text!("{time} into the trial: {found}")
    } else {
        text!("this failed {time} into the task. At that moment: {found}")
    }
}

fn duration(seconds: u64) -> String {
    format_duration(Duration::from_secs(seconds))
}

/// Joins sentences. Repetitions are left out.
pub fn sentences(all: impl IntoIterator<Item = Text>) -> Text {
    let mut distinct: Vec<Text> = Vec::new();
    for sentence in all {
        if !distinct.contains(&sentence) {
            distinct.push(sentence);
        }
    }
    distinct.into_iter().reduce(|sentence, next| text!("{sentence}; {next}")).unwrap_or_default()
}

/// Joins the first facts, and says that there are more.
pub fn first_facts(mut facts: Vec<Text>) -> Text {
    facts.dedup();
    if facts.len() > FACTS_MAX {
        facts.truncate(FACTS_MAX);
        facts.push(text!("the rest is not shown"));
    }
    sentences(facts)
}

/// States what is wrong with the first broken objects, and counts the others.
pub fn broken_first(broken: Vec<Text>, healthy: usize) -> Text {
    let more = broken.len().saturating_sub(BROKEN_MAX);
    let counts = [
        (more > 0).then(|| text!("{count} more has a problem" | "{count} more have a problem", count = more)),
        (healthy > 0).then(|| text!("{count} other is fine" | "{count} others are fine", count = healthy)),
    ];
    sentences(broken.into_iter().take(BROKEN_MAX).chain(counts.into_iter().flatten()))
}
