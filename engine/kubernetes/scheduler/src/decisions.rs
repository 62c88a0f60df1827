//! The scheduler's decisions and their reasons, stored per pod and recorded in the trace.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use labkit_api::ObjectKey;
use labkit_sim::Payload;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::algorithm::Outcome;
use crate::reason::Reason;

/// Maximum number of nodes in all stored decisions. The oldest decisions are dropped first.
const NODE_RESULTS_MAX: usize = 500_000;

/// The last decision about each pod. Clones share the data.
#[derive(Debug, Clone, Default)]
pub struct Decisions {
    stored: Arc<Mutex<Stored>>,
}

#[derive(Debug, Default)]
struct Stored {
    last: BTreeMap<ObjectKey, StoredDecision>,
    /// Oldest first, also those that a newer one has replaced.
    all: VecDeque<StoredDecision>,
    node_results: usize,
}

/// A decision in the compact form in which it is stored and recorded.
#[derive(Debug, Clone)]
pub(crate) struct StoredDecision {
    pub at_ms: u64,
    pub pod: ObjectKey,
    pub outcome: Arc<Outcome>,
    pub message: String,
}

/// One attempt to schedule a pod.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Decision {
    /// Time since the start of the simulation.
    pub at_ms: u64,
    pub pod: ObjectKey,
    /// Results of the examined nodes, sorted by node name.
    pub nodes: Vec<NodeResult>,
    pub chosen: Option<String>,
    /// The event's message if no node was chosen, otherwise empty.
    pub message: String,
}

/// The plugins' results for one node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeResult {
    pub node: String,
    pub filtered_by: Option<FilteredBy>,
    /// Empty if the node was rejected, or if it was the only feasible one, which is not scored.
    pub scores: Vec<PluginScore>,
    /// Sum of the normalized scores, each multiplied by its weight.
    pub total: i64,
}

/// The plugin that rejected a node, and why.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilteredBy {
    pub plugin: String,
    /// Upstream's message. Several are separated by commas.
    pub reason: String,
    /// The same as types, which JSON does not have.
    #[serde(skip)]
    pub reasons: Vec<Reason>,
}

/// The score of one plugin for one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PluginScore {
    pub plugin: String,
    /// The plugin's score before normalization.
    pub raw: i64,
    /// The score scaled to the range from 0 to 100.
    pub normalized: i64,
    pub weight: i64,
}

impl StoredDecision {
    fn expand(&self) -> Decision {
        let mut feasible = 0..;
        let nodes = self.outcome.nodes.iter().map(|(node, rejected)| {
            let node = node.to_string();
            if let Some((plugin, rejection)) = rejected.as_deref() {
                let filter = FilteredBy {
                    plugin: (*plugin).to_owned(),
                    reason: rejection.messages().join(", "),
                    reasons: rejection.reasons.clone(),
                };
                return NodeResult { node, filtered_by: Some(filter), scores: Vec::new(), total: 0 };
            }
            let index = feasible.next().expect("the range has no end");
            let scores = self.outcome.scores.iter().map(|(plugin, weight, scores)| PluginScore {
                plugin: (*plugin).to_owned(),
                raw: scores.raw[index],
                normalized: scores.normalized[index],
                weight: *weight,
            });
            NodeResult { node, filtered_by: None, scores: scores.collect(), total: self.outcome.total(index) }
        });
        Decision {
            at_ms: self.at_ms,
            pod: self.pod.clone(),
            nodes: nodes.collect(),
            chosen: self.outcome.chosen.clone(),
            message: self.message.clone(),
        }
    }

    /// Returns its share of [`NODE_RESULTS_MAX`]. The rest of a decision is about as large as ten results.
    fn size(&self) -> usize {
        self.outcome.nodes.len() + 10
    }
}

impl Decisions {
    pub fn of(&self, pod: &ObjectKey) -> Option<Decision> {
        self.stored.lock().last.get(pod).map(StoredDecision::expand)
    }

    pub(crate) fn store(&self, decision: StoredDecision) {
        let Stored { last, all, node_results } = &mut *self.stored.lock();
        *node_results += decision.size();
        last.insert(decision.pod.clone(), decision.clone());
        all.push_back(decision);
        while *node_results > NODE_RESULTS_MAX {
            let oldest = all.pop_front().expect("the count is above zero, so a decision is stored");
            *node_results -= oldest.size();
            if last.get(&oldest.pod).is_some_and(|last| Arc::ptr_eq(&last.outcome, &oldest.outcome)) {
                last.remove(&oldest.pod);
            }
        }
    }
}

/// The record of a decision in the trace. The scheduler is both sender and recipient.
impl Payload for StoredDecision {
    fn kind(&self) -> &str {
        "Schedule"
    }

    fn fields(&self) -> Value {
        let Decision { nodes, chosen, .. } = self.expand();
        let filtered =
            nodes.iter().filter_map(|node| Some((node.node.clone(), json!(node.filtered_by.as_ref()?))));
        let scored = nodes.iter().filter(|node| !node.scores.is_empty());
        let scores =
            scored.map(|node| (node.node.clone(), json!({"plugins": node.scores, "total": node.total})));
        json!({
            "pod": self.pod.to_string(),
            "nodes": nodes.iter().map(|node| &node.node).collect::<Vec<_>>(),
            "filtered": filtered.collect::<serde_json::Map<_, _>>(),
            "scores": scores.collect::<serde_json::Map<_, _>>(),
            "chosen": chosen,
            "message": self.message,
        })
    }
}
