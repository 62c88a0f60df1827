//! The answer of `labkit why`: a chain of links, each one sentence, from an object to the cause of its state.

use std::time::Duration;

use bytes::Bytes;
use labkit_objects::Id;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// With the line for the command, an answer has at most eight steps, apart from its proof and its gaps.
pub(crate) const LINKS_MAX: usize = 7;
/// The most characters of a log line or a message that an answer quotes.
const QUOTE_MAX: usize = 240;
/// The most names that a sentence lists.
const NAMES_MAX: usize = 4;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Explanation {
    /// Such as `pod/web`.
    pub object: String,
    pub state: State,
    /// The object or component at which the chain of a stuck object ends, if labkit knows the cause.
    pub cause: Option<String>,
    /// The result of taking the suspected change back in a copy of the cluster, if labkit has tried that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Proof>,
    /// From the object to the cause.
    pub links: Vec<Link>,
    /// The command that shows the cause on a real cluster.
    pub command: Option<String>,
    /// The number of further links, which count as hints.
    pub withheld: usize,
    /// The writes to the object, oldest first, if the question asks for them.
    pub history: Vec<PastWrite>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ObjectState")]
pub enum State {
    Healthy,
    Stuck,
    /// It does not work yet, but is on its way, as a pod that starts.
    Progressing,
    Deleted,
    /// The question asks only for the history.
    Unexamined,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Proof {
    /// Without the change, the object works.
    Confirmed,
    /// Taking the change back is not enough.
    Insufficient,
}

/// One step of an explanation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Link {
    /// The object or the component that the step is about: `service/web`, `kubelet/worker1`.
    pub subject: String,
    pub text: Text,
    /// When it happened, in milliseconds since the cluster started. A step about the present has no time.
    pub at_ms: Option<u64>,
    /// The command that shows it on a real cluster.
    pub command: String,
    /// The latest of these made the difference.
    #[serde(skip)]
    pub(crate) origins: Vec<Origin>,
    /// The step says that labkit does not know what comes next.
    #[serde(skip)]
    pub(crate) is_open: bool,
    /// The step says only that labkit cannot look into a program.
    #[serde(skip)]
    pub(crate) is_unexplained: bool,
    /// The step only leads to the next one, and tells of no trouble by itself.
    #[serde(skip)]
    pub(crate) is_neutral: bool,
    /// A timer will end the state, and the step says when.
    #[serde(skip)]
    pub(crate) is_passing: bool,
    /// The step describes what a setting asks for, such as 0 replicas. It is a cause only if something else fails.
    #[serde(skip)]
    pub(crate) is_intended: bool,
    #[serde(skip)]
    pub(crate) suspect: Option<Suspect>,
    /// The workload as it was when it created the pod in question. Later changes are no cause.
    #[serde(skip)]
    pub(crate) template: Option<Version>,
}

/// An object at a time.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Version {
    pub key: String,
    pub at: Duration,
}

/// An action that can be taken back.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Suspect {
    /// `before` is missing for a creation.
    Write { id: Id, at: Duration, before: Option<Bytes> },
    /// A component or a machine that was stopped.
    Outage { target: String },
}

/// Where to look for the action that led to a link.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Origin {
    /// The last write to a key that changed a field with this name in its path.
    Write { key: String, field: &'static str },
    /// The same, unless that is the creation, which is not known to be the cause.
    Update { key: String, field: String },
    /// The last change to a file of a node.
    File { node: String, path: String },
    /// The write that deleted the object with this key, or began to.
    Deletion { key: String },
    /// A fault on one of these components.
    Fault { components: Vec<String> },
}

/// A write to an object.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PastWrite {
    pub at_ms: u64,
    pub revision: Option<i64>,
    /// Who did what.
    pub text: Text,
    pub fields: Vec<FieldChange>,
}

/// A field that a write changed. A missing value means that the field was added or removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FieldChange {
    pub path: String,
    pub before: Option<String>,
    pub after: Option<String>,
}

pub(crate) type Chain = Vec<Link>;

/// The links and origins that refer to an object.
pub(crate) trait Linked {
    fn link(&self, text: Text) -> Link;

    /// Returns a link about a field, which `kubectl describe` may not show. `field` is a part of its path.
    fn setting(&self, field: &'static str, text: Text) -> Link;

    /// Returns the last change to a field since the creation.
    fn update(&self, field: &str) -> Origin;
}

impl Linked for Id {
    fn link(&self, text: Text) -> Link {
        Link::new(self.reference(), text, self.kubectl("describe"))
    }

    fn setting(&self, field: &'static str, text: Text) -> Link {
        let link = self.link(text).command(format!("{} -o yaml", self.kubectl("get")));
        link.origin(Origin::Write { key: self.key.clone(), field })
    }

    fn update(&self, field: &str) -> Origin {
        Origin::Update { key: self.key.clone(), field: field.to_owned() }
    }
}

impl Explanation {
    /// Creates an explanation. A long chain is shortened in the middle, because its ends matter most.
    pub(crate) fn new(object: String, state: State, mut links: Chain) -> Explanation {
        links.dedup_by(|one, other| one.text == other.text);
        if links.len() > LINKS_MAX {
            links.drain(1..=links.len() - LINKS_MAX);
        }
        let command = command_of(&links);
        Explanation {
            object,
            state,
            cause: None,
            proof: None,
            links,
            command,
            withheld: 0,
            history: Vec::new(),
        }
    }

    /// Keeps only the first links.
    pub fn withhold_after(&mut self, count: usize) {
        self.withheld = self.links.drain(count..).count();
        if self.withheld > 0 {
            self.cause = None;
            self.proof = None;
        }
        self.command = command_of(&self.links);
    }
}

impl Link {
    pub(crate) fn new(subject: impl ToString, text: Text, command: impl Into<String>) -> Link {
        Link {
            subject: subject.to_string(),
            text: text.map(printable),
            at_ms: None,
            command: printable(&command.into()),
            origins: Vec::new(),
            is_open: false,
            is_unexplained: false,
            is_neutral: false,
            is_passing: false,
            is_intended: false,
            suspect: None,
            template: None,
        }
    }

    /// Adds a sentence.
    pub(crate) fn and(self, sentence: Text) -> Link {
        let text = self.text.map(|text| match text.strip_suffix('"') {
            Some(quoted) if !quoted.ends_with('.') => format!("{text}."),
            _ => text.to_owned(),
        });
        Link { text: Text::joined([&text, &sentence.map(printable)], " "), ..self }
    }

    pub(crate) fn and_maybe(self, sentence: Option<Text>) -> Link {
        match sentence {
            Some(sentence) => self.and(sentence),
            None => self,
        }
    }

    /// Marks a link that only leads to the next one.
    pub(crate) fn neutral(self) -> Link {
        Link { is_neutral: true, ..self }
    }

    /// Marks a state that a timer will end.
    pub(crate) fn passing(self) -> Link {
        Link { is_passing: true, is_open: true, ..self }
    }

    /// Marks a state that a setting asks for.
    pub(crate) fn intended(self) -> Link {
        Link { is_intended: true, ..self }
    }

    pub(crate) fn at(self, at: Duration) -> Link {
        Link { at_ms: Some(millis(at)), ..self }
    }

    pub(crate) fn command(self, command: String) -> Link {
        Link { command: printable(&command), ..self }
    }

    /// Adds a place in which to look for the action that led to this link.
    pub(crate) fn origin(self, origin: Origin) -> Link {
        self.origins([origin])
    }

    pub(crate) fn origins(mut self, origins: impl IntoIterator<Item = Origin>) -> Link {
        self.origins.extend(origins);
        self
    }

    /// Marks a link after which labkit does not know the cause.
    pub(crate) fn open(self) -> Link {
        Link { is_open: true, ..self }
    }
}

/// Chooses the command that shows the cause. The events behind a past write may have expired, so a command about the
/// present comes first.
fn command_of(links: &[Link]) -> Option<String> {
    let with_command = || links.iter().filter(|link| !link.command.is_empty());
    let latest_present = with_command().rfind(|link| link.at_ms.is_none());
    let link = latest_present.or_else(|| with_command().next())?;
    Some(link.command.clone())
}

pub(crate) fn chain(first: Link, rest: impl IntoIterator<Item = Link>) -> Chain {
    std::iter::once(first).chain(rest).collect()
}

/// Whether a timer will end the state that a chain describes.
pub(crate) fn is_passing(links: &[Link]) -> bool {
    links.last().is_some_and(|last| last.is_passing)
}

/// Whether a chain describes only what settings ask for.
pub(crate) fn is_intended(links: &[Link]) -> bool {
    !links.is_empty() && links.iter().all(|link| link.is_intended || link.is_neutral)
}

/// Whether a chain describes a failure that will last.
pub(crate) fn is_failure(links: &[Link]) -> bool {
    !links.is_empty() && !is_passing(links) && !is_intended(links)
}

/// Ends a chain at two things that do not fit together. Either may be wrong, so the one that changed last is blamed.
pub(crate) fn either_at_fault(demand: Link, lack: Link) -> Chain {
    let lack = lack.origins(demand.origins.clone()).open();
    vec![demand, lack]
}

pub(crate) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Shortens a text of the cluster to one line.
pub(crate) fn quote(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().take(QUOTE_MAX).collect();
    let line = printable(&words.join(" "));
    match line.char_indices().nth(QUOTE_MAX) {
        Some((end, _)) => format!("{}...", &line[..end]),
        None => line,
    }
}

/// Like [`quote`], for an error of the container runtime, in which the cause comes last.
pub(crate) fn quote_end(text: &str) -> String {
    let mut words = Vec::new();
    let mut length = 0;
    for word in text.split_whitespace().rev() {
        length += word.len() + 1;
        if length > QUOTE_MAX - "... ".len() && !words.is_empty() {
            words.push("...");
            break;
        }
        words.push(word);
    }
    words.reverse();
    quote(&words.join(" "))
}

/// Replaces control characters. Names and logs can contain a terminal's escape sequences.
fn printable(text: &str) -> String {
    text.replace(char::is_control, "\u{fffd}")
}

/// Lists the first few names.
pub(crate) fn some_of<T: AsRef<str>>(names: impl IntoIterator<Item = T>) -> String {
    let mut names: Vec<String> =
        names.into_iter().take(NAMES_MAX + 1).map(|name| name.as_ref().to_owned()).collect();
    if let Some(surplus) = names.get_mut(NAMES_MAX) {
        *surplus = "...".to_owned();
    }
    names.join(", ")
}
