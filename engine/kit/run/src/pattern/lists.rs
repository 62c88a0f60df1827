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
        let candidates = |item| (0..actual.len()).filter(|place| fits(item, &actual[*place])).collect();
        let partners = assign(&Vec::from_iter(expected.iter().map(candidates)), actual.len());
        let mut rest = actual.iter();
        let mut placed = expected.iter().filter(|item| has_place(path, item));
        let is_complete = partners.iter().flatten().count() == expected.len();
        let is_disordered = is_complete && !placed.all(|item| rest.any(|found| fits(item, found)));
        if is_disordered || (expected.is_empty() && !actual.is_empty()) {
            return self.differs(path, &expected.into(), Some(&actual.into()));
        }
        for (index, item) in expected.iter().enumerate() {
            let free = (0..actual.len()).filter(|place| partners[*place].is_none());
            let meant = free.filter(|place| is_meant(path, item, &actual[*place]));
            let closest = || meant.min_by_key(|place| compare(item, &actual[*place]).0.len());
            match partners.iter().position(|partner| *partner == Some(index)).or_else(closest) {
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
fn is_meant(list: &str, expected: &Value, actual: &Value) -> bool {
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

/// Takes a place that is free, or whose item can move to another one.
fn find_place(
    item: usize,
    candidates: &[Vec<usize>],
    partners: &mut [Option<usize>],
    tried: &mut [bool],
) -> bool {
    for &place in &candidates[item] {
        if !std::mem::replace(&mut tried[place], true)
            && partners[place].is_none_or(|other| find_place(other, candidates, partners, tried))
        {
            partners[place] = Some(item);
            return true;
        }
    }
    false
}
