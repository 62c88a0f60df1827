//! Compares lists. Each expected item needs an item of its own, in any place unless Kubernetes gives the place a meaning.

use labkit_notation::template::plain_text;
use serde_json::Value;

use super::fields::{has_place, has_variants};
use super::{Comparison, compare, matches_at};

/// The fields that identify an item: the merge keys of Kubernetes' lists, and the owner in managedFields.
const KEYS: [&str; 11] = [
    "name",
    "type",
    "containerPort",
    "port",
    "key",
    "ip",
    "uid",
    "mountPath",
    "devicePath",
    "topologyKey",
    "manager",
];

impl Comparison {
    pub(super) fn list(&mut self, path: &str, expected: &[Value], actual: &[Value]) {
        let item_path = format!("{path}[0]");
        let fits = |item: &Value, found: &Value| matches_at(&item_path, item, Some(found));
        let mut candidates: Vec<Vec<usize>> = Vec::new();
        for item in expected {
            candidates.push((0..actual.len()).filter(|place| fits(item, &actual[*place])).collect());
        }
        let partners = assign(&candidates, actual.len());
        let is_complete = partners.iter().flatten().count() == expected.len();

        let is_disordered = is_complete && !is_in_order(path, expected, actual);
        if is_disordered || (expected.is_empty() && !actual.is_empty()) {
            return self.add_difference(path, &expected.into(), Some(&actual.into()));
        }
        for (index, item) in expected.iter().enumerate() {
            let matched = partners.iter().position(|partner| *partner == Some(index));
            match matched.or_else(|| most_similar(path, item, actual, &partners)) {
                Some(place) => self.value(&path_of(path, &actual[place], place), item, Some(&actual[place])),
                None => self.add_difference(&path_of(path, item, index), item, Some(&actual.into())),
            }
        }
    }
}

/// Returns the index of the unassigned item that differs least from an expected item without a match.
fn most_similar(list: &str, expected: &Value, actual: &[Value], partners: &[Option<usize>]) -> Option<usize> {
    let free = (0..actual.len()).filter(|place| partners[*place].is_none());
    let counterparts = free.filter(|place| is_counterpart(list, expected, &actual[*place]));
    counterparts.min_by_key(|place| compare(expected, &actual[*place]).differences.len())
}

/// Returns the name and the value of the field that identifies an item.
fn key_of(item: &Value) -> Option<(&'static str, &Value)> {
    KEYS.into_iter().map(|key| (key, &item[key])).find(|(_, id)| id.is_string() || id.is_number())
}

/// Whether the expected items whose position matters form a subsequence of the actual list.
fn is_in_order(list: &str, expected: &[Value], actual: &[Value]) -> bool {
    let item_path = format!("{list}[0]");
    let mut rest = actual;
    for item in expected.iter().filter(|item| has_place(list, item)) {
        let Some(index) = rest.iter().position(|found| matches_at(&item_path, item, Some(found))) else {
            return false;
        };
        rest = &rest[index + 1..];
    }
    true
}

/// Whether the differences from this item explain why nothing matches.
fn is_counterpart(list: &str, expected: &Value, actual: &Value) -> bool {
    let (Some(fields), Some(found)) = (expected.as_object(), actual.as_object()) else { return false };
    match key_of(expected) {
        Some((key, id)) => actual[key] == *id,
        None => !has_variants(list) || fields.keys().any(|name| found.contains_key(name)),
    }
}

fn path_of(list: &str, item: &Value, index: usize) -> String {
    match key_of(item) {
        Some((key, id)) => format!("{list}[{key}={}]", plain_text(id)),
        None => format!("{list}[{index}]"),
    }
}

/// Gives as many expected items as possible one of their candidates. Returns the expected item of each actual one.
fn assign(candidates: &[Vec<usize>], length: usize) -> Vec<Option<usize>> {
    let mut partners = vec![None; length];
    for item in 0..candidates.len() {
        find_place(item, candidates, &mut partners, &mut vec![false; length]);
    }
    partners
}

/// Takes a place that is free, or whose item can move to another one. This is the augmenting path of a bipartite matching.
fn find_place(
    item: usize,
    candidates: &[Vec<usize>],
    partners: &mut [Option<usize>],
    tried: &mut [bool],
) -> bool {
    for &place in &candidates[item] {
        if tried[place] {
            continue;
        }
        tried[place] = true;
        let is_available = match partners[place] {
            Some(other) => find_place(other, candidates, partners, tried),
            None => true,
        };
        if is_available {
            partners[place] = Some(item);
            return true;
        }
    }
    false
}
