//! The graph of the applications in a cluster, which `book/theme/picture/application` draws.
//!
//! - `inventory`: the objects that have a card, and the pods in each.
//! - `cards`: the facts that the graph shows of an object.
//! - `containers`: the containers and volumes of a workload's pod.
//! - `traffic`: links Ingresses to Services, and Services to the pods that they select.
//! - `references`: links workloads to their ConfigMaps, Secrets and claims.
//! - `calls`: links workloads to the Services and pods that they have called.
//!
//! Invariants: all of this is pure, and independent of the language. The graph states only facts that `kubectl get`
//! shows or that a caller has seen, and never their causes. It contains no value of a Secret or a ConfigMap.

mod calls;
mod cards;
mod containers;
mod inventory;
mod references;
mod traffic;

use std::collections::{BTreeMap, BTreeSet};

use labkit_objects::{Object, Objects};
use schemars::JsonSchema;
use serde::Serialize;

pub use calls::{Callee, PodCall};
pub use containers::PodContents;
use inventory::{Inventory, card_id, is_workload};

/// Further objects are only counted.
const CARDS_MAX: usize = 300;

#[derive(Debug, Clone, Default, PartialEq, Serialize, JsonSchema)]
pub struct ApplicationGraph {
    pub cards: Vec<Card>,
    pub relations: Vec<Relation>,
    /// Number of cards that were left out for lack of room.
    pub omitted: usize,
}

/// An object, or the place of one that is missing.
#[derive(Debug, Clone, Default, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Card {
    /// `NAMESPACE/KIND/NAME`.
    pub id: String,
    pub namespace: String,
    /// A kind of the API, or `DNS` for a name that did not resolve.
    pub kind: String,
    /// Missing pods are named by their selector.
    pub name: String,
    pub is_missing: bool,
    /// The ready and the desired replicas, the ports of a Service, or the phase of a claim.
    pub summary: String,
    /// Fields of the object, such as `selector` and `image`.
    pub fields: BTreeMap<&'static str, String>,
    /// The pods of a workload. A pod without an owner is its own workload.
    pub pods: Vec<CardPod>,
    /// Includes the pods that were left out for lack of room.
    pub pod_count: usize,
    /// The containers and volumes of one pod of a workload.
    pub contents: Option<PodContents>,
}

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct CardPod {
    pub name: String,
    pub status: String,
    pub node: String,
    /// The owner between the pod and its workload, such as `ReplicaSet web-5d9c7b`.
    pub owner: Option<String>,
}

/// A link between two cards.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct Relation {
    pub from: String,
    pub to: String,
    pub kind: RelationKind,
    /// The paths of a route, the pods that are selected, or the pods that have called.
    pub items: BTreeSet<String>,
    pub problem: Option<Breakage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum RelationKind {
    Routes,
    Selects,
    Uses,
    Owns,
    Calls,
}

/// How a link is broken.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(tag = "type", rename_all = "camelCase")]
pub enum Breakage {
    NotFound,
    NoKey { key: String },
    NoPort { port: String },
    NoPod,
    NoReadyPod,
    Unresolved,
    Refused { port: u16 },
    Reset { port: u16 },
    NoAnswer { port: u16 },
    Http { status: u16 },
}

impl ApplicationGraph {
    /// `calls` has the recent calls of each pod, oldest first.
    pub fn new(objects: &Objects, calls: &[PodCall]) -> ApplicationGraph {
        let inventory = Inventory::new(objects);
        let mut draft = Draft::default();
        for object in &inventory.drawn {
            let card = cards::describe(object, &inventory);
            draft.cards.insert(card.id.clone(), card);
        }
        link_owners(&inventory, &mut draft);
        traffic::link(&inventory, &mut draft);
        references::link(&inventory, &mut draft);
        calls::link(calls, &inventory, &mut draft);
        draft.finish()
    }

    /// Keeps the objects that exist, and does not say which of their links are broken.
    pub fn remove_diagnosis(&mut self) {
        self.cards.retain(|card| !card.is_missing);
        self.remove_dangling_relations();
        for relation in &mut self.relations {
            relation.problem = None;
        }
        self.relations.dedup_by(|next, kept| {
            let is_same = next.from == kept.from && next.to == kept.to && next.kind == kept.kind;
            if is_same {
                kept.items.append(&mut next.items);
            }
            is_same
        });
    }

    fn remove_dangling_relations(&mut self) {
        let ids: BTreeSet<&String> = self.cards.iter().map(|card| &card.id).collect();
        self.relations.retain(|relation| ids.contains(&relation.from) && ids.contains(&relation.to));
    }
}

impl Card {
    fn of(object: &Object) -> Card {
        Card::new(&object.id.namespace, &object.id.kind, &object.id.name)
    }

    fn new(namespace: &str, kind: &str, name: &str) -> Card {
        Card {
            id: format!("{namespace}/{kind}/{name}"),
            namespace: namespace.to_owned(),
            kind: kind.to_owned(),
            name: name.to_owned(),
            ..Card::default()
        }
    }
}

/// A relation without its items. The order of the fields is that of the relations in a graph.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RelationKey {
    from: String,
    to: String,
    kind: RelationKind,
    problem: Option<Breakage>,
}

/// A graph under construction.
#[derive(Default)]
struct Draft {
    cards: BTreeMap<String, Card>,
    relations: BTreeMap<RelationKey, BTreeSet<String>>,
}

impl Draft {
    /// Returns the id of a card. If no object has it, adds the card of a missing one.
    fn require(&mut self, namespace: &str, kind: &str, name: &str) -> String {
        let missing = Card { is_missing: true, ..Card::new(namespace, kind, name) };
        self.cards.entry(missing.id.clone()).or_insert(missing).id.clone()
    }

    /// Adds a relation unless it exists, and returns its items.
    fn relate(
        &mut self,
        from: String,
        kind: RelationKind,
        to: String,
        problem: Option<Breakage>,
    ) -> &mut BTreeSet<String> {
        self.relations.entry(RelationKey { from, to, kind, problem }).or_default()
    }

    fn finish(self) -> ApplicationGraph {
        let mut relations = Vec::new();
        for (RelationKey { from, to, kind, problem }, items) in self.relations {
            relations.push(Relation { from, to, kind, items, problem });
        }
        let mut cards: Vec<Card> = self.cards.into_values().collect();
        let omitted = cards.len().saturating_sub(CARDS_MAX);
        if omitted > 0 {
            // Cards with links are kept first, and then those with pods.
            let linked: BTreeSet<&String> =
                relations.iter().flat_map(|relation| [&relation.from, &relation.to]).collect();
            cards.sort_by_key(|card| (!linked.contains(&card.id), card.pods.is_empty()));
            cards.truncate(CARDS_MAX);
        }
        let mut graph = ApplicationGraph { cards, relations, omitted };
        graph.remove_dangling_relations();
        graph
    }
}

/// Links the owners that do not contain their objects in the picture, such as the custom resource of an operator.
fn link_owners(inventory: &Inventory<'_>, draft: &mut Draft) {
    for object in &inventory.drawn {
        let Some(owner) = object.metadata.controller() else { continue };
        let card = Card::new(&object.id.namespace, &owner.kind, &owner.name);
        // A deleted workload is still named by its pods until they have terminated.
        if is_workload(&owner.kind) && !draft.cards.contains_key(&card.id) {
            continue;
        }
        draft.relate(card.id.clone(), RelationKind::Owns, card_id(object), None);
        draft.cards.entry(card.id.clone()).or_insert(card);
    }
}
