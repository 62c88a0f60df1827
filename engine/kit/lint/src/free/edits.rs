//! The edits to try in a changed object. They form a tree: what is inside a field is only tried if the field cannot be
//! left out, so a free field is one fact and costs one run.

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_objects::{FieldPath, Versions};
use serde_json::{Value, json};

use super::alternatives::{
    further_items, idle_command, is_command, made_up, other_images, other_object, referenced_value, shifted,
};
use super::validation::{is_valid_edit, supported_values};
use super::vocabulary::Vocabulary;
use super::{Freedom, Weight};
use crate::effect::workloads::{has_running_pod, pod_pointer};
use crate::effect::{Change, Effect, kind_of, without_defaults};

/// One modification of an object that the solution writes.
#[derive(Debug, Clone)]
pub(super) struct Edit {
    /// The index of the change in the task's effect.
    pub change: usize,
    /// With the empty path, the whole change is left out.
    pub place: FieldPath,
    /// Null removes the field or the item.
    pub value: Value,
    pub freedom: Freedom,
    pub example: Option<String>,
    pub weight: Weight,
    /// Whether it will probably cost points.
    pub is_suspect: bool,
    /// The edits to try if it does.
    pub otherwise: Vec<Edit>,
}

/// Builds the edits for one change of the solution.
struct Editor<'a> {
    /// The index of the change in the task's effect.
    index: usize,
    change: &'a Change,
    /// The changed object without the fields that have their default.
    stated: Value,
    stored: &'a [Value],
    vocabulary: &'a Vocabulary,
}

/// Leaves out a change. All other edits of its object are below this one.
pub(super) fn omission(effect: &Effect, index: usize, vocabulary: &Vocabulary) -> Edit {
    let change = &effect.changes[index];
    let stated = if change.is_creation() { change.after.clone() } else { without_defaults(&change.after) };
    let editor = Editor { index, change, stated, stored: &effect.after, vocabulary };
    let root = Versions::new(&change.before, &change.after);
    let mut otherwise = editor.edits_inside(&root, false);
    otherwise.extend(editor.unschedulable());
    Edit {
        change: index,
        place: FieldPath::default(),
        value: Value::Null,
        freedom: if change.is_creation() { Freedom::BeAbsent } else { Freedom::StayUnchanged },
        example: None,
        weight: Weight::Written,
        is_suspect: true,
        otherwise,
    }
}

/// Whether a value was already there before the task.
fn is_given(node: &Versions<'_>) -> bool {
    node.after == node.before
}

/// The fields, including those that the solution has removed, or the items.
fn children<'a>(node: &Versions<'a>) -> Vec<Versions<'a>> {
    let mut children = if node.after.is_object() { node.fields() } else { Vec::new() };
    // Sort the fields, so that the order in a manifest does not decide which edits are tried first.
    children.sort_by_key(|field| (field.after.is_null(), field.path.clone()));
    let earlier = node.before.items();
    for (index, item) in node.after.items().iter().enumerate() {
        let same = earlier.iter().find(|old| *old == item);
        let namesake = earlier.iter().find(|old| old.get("name").is_some() && old["name"] == item["name"]);
        let predecessor = earlier.get(index).filter(|old| !node.after.items().contains(old));
        let before = same.or(namesake).or(predecessor).unwrap_or(&Value::Null);
        // Show a string itself, because `verbs[get]` says more than `verbs[0]`.
        let path = match item.as_str() {
            Some(text) => node.path.labelled_item(index, text),
            None => node.path.item(index, item),
        };
        children.push(Versions { path, before, after: item });
    }
    children
}

impl Editor<'_> {
    /// Returns the edits of one value: its removal, then its earlier value, and then other values.
    ///
    /// `is_only_content` says that the parent has nothing else, and that leaving out the parent is tried first.
    fn edits_at(&self, node: &Versions<'_>, is_only_content: bool) -> Vec<Edit> {
        let is_default =
            (is_given(node) || node.before.is_null()) && node.path.value_in(&self.stated, 0).is_null();
        let is_identity =
            matches!(node.path.keys()[..], ["apiVersion" | "kind"] | ["metadata", "name" | "namespace"]);
        if is_default || is_identity {
            return Vec::new();
        }
        let is_stated = self.vocabulary.states(node.path.key(), node.after);
        let is_leaf =
            is_command(&node.path, node.after) || !(node.after.is_object() || node.after.is_array());
        // If the checks state a value, another value is the only edit that they could miss.
        let may_be_absent =
            !is_stated && !is_only_content && !matches!(node.path.keys()[..], ["metadata" | "spec"]);
        let removal = if may_be_absent { self.edit(node, Value::Null, Freedom::BeAbsent) } else { None };
        let mut edits = if !is_leaf {
            in_turn(self.written_out(node), self.edits_inside(node, removal.is_some()))
        } else if is_stated && is_given(node) {
            Vec::new()
        } else {
            self.other_values(node, is_stated)
        };
        let has_lost_items = node.after.items().len() < node.before.items().len();
        if (is_leaf || has_lost_items) && !is_stated && !node.before.is_null() {
            edits = in_turn(self.edit(node, node.before.clone(), Freedom::StayUnchanged), edits);
        }
        in_turn(removal, edits)
    }

    /// Returns the edits of the fields or the items of a value. `tries_removal` says that its removal is tried first.
    fn edits_inside(&self, node: &Versions<'_>, tries_removal: bool) -> Vec<Edit> {
        let children = children(node);
        let is_only_content = tries_removal && children.len() == 1;
        let mut edits: Vec<Edit> =
            children.iter().flat_map(|child| self.edits_at(child, is_only_content)).collect();
        edits.extend(self.further_item(node));
        edits
    }

    /// Returns the edits that replace a scalar or a command. `is_stated` says that the checks contain its value.
    fn other_values(&self, node: &Versions<'_>, is_stated: bool) -> Vec<Edit> {
        let differ = |value: Value| self.edit(node, value, Freedom::Differ);
        let manifest = &self.change.after;
        let mut edits: Vec<Edit> = Vec::new();
        match node.after {
            Value::Bool(flag) => edits.extend(differ(json!(!flag))),
            Value::Array(_) => {
                let edit = differ(idle_command(manifest, &node.path));
                edits.extend(edit.map(|edit| Edit { example: None, ..edit }));
            }
            Value::String(image) if node.path.key() == "image" => {
                let mut images = other_images(image);
                if is_stated {
                    images.drain(..images.len() - 1);
                }
                edits.extend(images.into_iter().filter_map(differ));
            }
            _ => edits.extend(self.other_scalars(node, is_stated)),
        }
        // Each edit is only tried if the one before it costs points.
        let mut chain = Vec::new();
        for edit in edits.into_iter().rev() {
            chain = in_turn(Some(edit), chain);
        }
        chain
    }

    /// Shifts a number or a quantity by one. Any other scalar is replaced as a text.
    fn other_scalars(&self, node: &Versions<'_>, is_stated: bool) -> Vec<Edit> {
        let mut edits = Vec::new();
        let is_base64 = node.after.is_string() && kind_of(&self.change.after) == "Secret";
        if !is_base64 {
            let neighbours = [1, -1].into_iter().filter_map(|step| shifted(node.after, step));
            edits.extend(neighbours.filter_map(|value| self.edit(node, value, Freedom::Differ)));
        }
        // A larger quantity may not fit, and a bound accepts one direction. Otherwise, one direction is enough.
        if !self.vocabulary.has_bounds() && (is_stated || node.after.is_number()) {
            edits.truncate(1);
        }
        if edits.is_empty() {
            edits.extend(self.other_text(node));
        }
        edits
    }

    /// Replaces a string with the name of another object, a made-up value, or another value that the API supports.
    fn other_text(&self, node: &Versions<'_>) -> Option<Edit> {
        let differ = |value: Value| self.edit(node, value, Freedom::Differ);
        let manifest = &self.change.after;
        let text = node.after.as_str()?;
        if let Some(name) = other_object(manifest, &node.path, text, self.stored) {
            return differ(name);
        }
        let made_up = made_up(manifest, &node.path, text);
        let constants = supported_values(self.change, &self.manifest_with(&node.path, &made_up));
        differ(made_up)
            .map(|edit| Edit { example: None, ..edit })
            .or_else(|| constants.into_iter().find_map(differ))
    }

    /// Gives a variable its value directly, instead of a reference to it.
    fn written_out(&self, variable: &Versions<'_>) -> Option<Edit> {
        if variable.path.key() != "env" {
            return None;
        }
        let value = referenced_value(variable.after, self.change.after.namespace(), self.stored)?;
        let edit =
            self.edit(variable, json!({"name": variable.after["name"], "value": value}), Freedom::Differ)?;
        Some(Edit { example: Some(format!("value: {value}")), ..edit })
    }

    /// Appends an item to a list.
    fn further_item(&self, list: &Versions<'_>) -> Option<Edit> {
        let items = list.after.items();
        let last = items.last()?;
        let end = Versions { path: list.path.end_of(items), ..*list };
        let mut candidates = further_items(last);
        if last.is_string() {
            candidates.extend(supported_values(self.change, &self.manifest_with(&end.path, &candidates[0])));
        }
        candidates.retain(|candidate| !items.contains(candidate));
        let mut edit =
            candidates.into_iter().find_map(|item| self.edit(&end, item, Freedom::HaveMoreItems))?;
        // One more rule changes the meaning of a policy. One more variable or volume leaves that of a pod as it is.
        if last.is_object() && pod_pointer(&self.change.after).is_some() {
            if is_given(list) {
                return None;
            }
            edit.weight = Weight::Incidental;
        }
        // A pattern accepts more items, unless it says otherwise.
        edit.is_suspect = false;
        Some(edit)
    }

    /// Keeps the pods of a new workload from being scheduled, if those of the solution run.
    fn unschedulable(&self) -> Option<Edit> {
        let workload = &self.change.after;
        if !(self.change.is_creation() || self.change.is_replaced) || !has_running_pod(workload, self.stored)
        {
            return None;
        }
        let place = FieldPath::of_pointer(pod_pointer(workload)?).field("spec").field("nodeSelector");
        let mut selector = place.value_in(workload, 0).clone();
        selector["no-node-has-this"] = json!("true");
        let node = Versions { path: place, before: &Value::Null, after: workload };
        let edit = self.edit(&node, selector, Freedom::NeverRun)?;
        Some(Edit { is_suspect: true, ..edit })
    }

    /// Returns the edit that puts a value in the place of a node.
    ///
    /// Returns `None` if the API server would refuse the value, or if the edit is the same as leaving out the change.
    fn edit(&self, node: &Versions<'_>, value: Value, freedom: Freedom) -> Option<Edit> {
        let manifest = self.manifest_with(&node.path, &value);
        if manifest == self.change.before || !is_valid_edit(self.change, &manifest) {
            return None;
        }
        Some(Edit {
            change: self.index,
            place: node.path.clone(),
            example: (freedom == Freedom::Differ).then(|| plain_text(&value)),
            value,
            freedom,
            weight: self.weight_of(node),
            is_suspect: self.vocabulary.mentions(node.path.key(), node.after),
            otherwise: Vec::new(),
        })
    }

    /// Returns the changed object with another value in one place.
    fn manifest_with(&self, place: &FieldPath, value: &Value) -> Value {
        let mut manifest = self.change.after.clone();
        place.set(&mut manifest, value);
        manifest
    }

    fn weight_of(&self, node: &Versions<'_>) -> Weight {
        let keys = node.path.keys();
        let is_item_name = node.path.key() == "name" && node.path.value_in(&self.change.after, 2).is_array();
        let is_naming = is_item_name || keys.contains(&"metadata");
        // A task that only labels an object is about that label.
        let is_repair = !self.change.is_creation() && !self.change.is_replaced && !is_given(node);
        if is_naming && !is_repair {
            Weight::Incidental
        } else if is_given(node) {
            Weight::Given
        } else {
            Weight::Written
        }
    }
}

/// Tries `first`, and the `later` edits only if it costs points.
fn in_turn(first: Option<Edit>, later: Vec<Edit>) -> Vec<Edit> {
    match first {
        Some(first) => vec![Edit { otherwise: later, ..first }],
        None => later,
    }
}
