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

        // The items whose position matters must form a subsequence of the actual list.
        let mut rest = actual.iter();
        let mut ordered = expected.iter().filter(|item| has_place(path, item));
        let is_disordered = is_complete && !ordered.all(|item| rest.any(|found| fits(item, found)));
        if is_disordered || (expected.is_empty() && !actual.is_empty()) {
            return self.differs(path, &expected.into(), Some(&actual.into()));
        }
        for (index, item) in expected.iter().enumerate() {
            // An item without a match is compared with the most similar item that is still free.
            let free = (0..actual.len()).filter(|place| partners[*place].is_none());
            let counterparts = free.filter(|place| is_counterpart(path, item, &actual[*place]));
            let closest =
                || counterparts.min_by_key(|place| compare(item, &actual[*place]).differences.len());
            let matched = partners.iter().position(|partner| *partner == Some(index));
            match matched.or_else(closest) {
                Some(place) => self.value(&path_of(path, &actual[place], place), item, Some(&actual[place])),
                None => self.differs(&path_of(path, item, index), item, Some(&actual.into())),
            }
        }
    }
}

fn key_of(item: &Value) -> Option<(&'static str, &Value)> {
    KEYS.into_iter().map(|key| (key, &item[key])).find(|(_, id)| id.is_string() || id.is_number())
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
        if partners[place].is_none_or(|other| find_place(other, candidates, partners, tried)) {
            partners[place] = Some(item);
            return true;
        }
    }
    false
}
