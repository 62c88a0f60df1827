//! The picture of a cluster: a run as a sequence of frames, each with a message and the changes that followed it. The
//! book's player, its sequence diagrams, a live lab and the class report all show these frames.
//!
//! - `scene`: follows the state of components, nodes and pods.
//! - `excerpt`: extracts the messages, faults and changes from the trace and the store's history.
//! - `summary`: selects messages by their `tier`, groups them with `collapse`, and gives them a `label`.
//! - `selection`: the part of a run that an author wants to show.
//! - `frames`: turns an excerpt into a picture.
//! - `writes`: the content of the diagrams that are not sequences.
//!
//! Invariants: all of this is pure, and independent of the language. The size of a picture does not depend on the
//! length of the run or the size of the cluster.

mod collapse;
mod excerpt;
mod frames;
mod label;
mod scene;
mod selection;
mod summary;
mod tier;
mod writes;

use std::borrow::Cow;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use excerpt::{ComponentStates, Excerpt};
pub use excerpt::{Extractor, Sources};
pub use scene::{is_pictured_key, status_label};
pub use selection::{Figure, Selection};
pub use summary::{MessageGroup, Summary};
pub use writes::{Writer, Writes};

/// A run, or a part of it. `book/theme/picture/frames.js` reads its JSON.
#[derive(Debug, Clone, Default, PartialEq, Serialize, JsonSchema)]
pub struct Picture {
    /// The cluster before the first frame.
    pub scene: BTreeMap<String, Part>,
    pub frames: Vec<Frame>,
    /// Number of messages in the frames.
    pub shown: usize,
    /// Number of messages in this part of the run, without heartbeats.
    pub messages: usize,
}

/// One step of a picture.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Frame {
    pub at_ms: u64,
    pub kind: FrameKind,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub from: String,
    /// The receiver of a message, or the target of a fault.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    /// The program within the sender or the receiver, such as `deployment-controller`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub agent: String,
    /// The label of a message, the verb of a fault, or a command.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
    /// The error of a command.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub error: String,
    /// Number of further messages of the same form.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub repeats: usize,
    /// The parts that change with this frame. `None` removes a part.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub set: BTreeMap<String, Option<Part>>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum FrameKind {
    Request,
    Reply,
    /// An error response.
    Failure,
    /// A watch event. The sender expects no response.
    Notice,
    /// An event inside a component.
    Event,
    Fault,
    Healed,
    /// A step that sends no message, such as advancing the clock.
    Command,
    /// Only the scene changes.
    #[default]
    Change,
}

/// A component, a node, a pod or a fault. Its id is a component's name in the trace, `pod/NAMESPACE/NAME`, `fault/ID`,
/// or `more/node` and `more/pod` for those that do not fit into the picture.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Part {
    /// Of a process or a machine: `running`, `paused`, `down` or `hidden`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<Cow<'static, str>>,
    /// `leader`, `follower`, `preCandidate` or `candidate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Cow<'static, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub term: Option<u64>,
    /// The status of a pod or a node, or the verb of a fault.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub status: String,
    /// The node of a pod, or the target of a fault.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub on: String,
    #[serde(default, skip_serializing_if = "is_zero")]
    pub count: usize,
}

impl FrameKind {
    pub fn is_message(self) -> bool {
        use FrameKind::{Event, Failure, Notice, Reply, Request};
        matches!(self, Request | Reply | Failure | Notice | Event)
    }
}

/// Applies the changes of a frame to a scene.
pub fn apply(scene: &mut BTreeMap<String, Part>, set: BTreeMap<String, Option<Part>>) {
    for (id, part) in set {
        match part {
            Some(part) => scene.insert(id, part),
            None => scene.remove(&id),
        };
    }
}

fn is_zero(number: &usize) -> bool {
    *number == 0
}

/// Whether the name belongs to a plugin of a node, such as `cni/worker1`.
fn is_plugin(name: &str) -> bool {
    name.split_once('/').is_some_and(|(kind, _)| labkit_cluster::node::Plugin::parse(kind).is_some())
}

/// Whether a name in the trace belongs to a replica of a student's program.
fn is_program(name: &str) -> bool {
    name.starts_with("program/")
}

/// Whether a name in the trace belongs to an etcd member.
fn is_etcd(name: &str) -> bool {
    name.strip_prefix("etcd").is_some_and(|number| number.starts_with(|c: char| c.is_ascii_digit()))
}
