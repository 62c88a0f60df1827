//! Finds the watches that select a key, without a test of each watch. Counterpart of `watcher_group.go`.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use labkit_sim::LookupMap;

use super::range::Keys;
use super::watchers::WatchId;

#[derive(Debug, Default)]
pub(super) struct WatchIndex {
    by_key: BTreeMap<Bytes, BTreeSet<WatchId>>,
    /// Watches of ranges, by the prefix that all keys of the range have.
    by_prefix: LookupMap<Bytes, BTreeMap<WatchId, Keys>>,
    /// The number of these watches for each length and last byte of a prefix.
    prefix_ends: BTreeMap<(usize, Option<u8>), usize>,
}

impl WatchIndex {
    pub fn insert(&mut self, id: WatchId, keys: &Keys) {
        match keys {
            Keys::One(key) => drop(self.by_key.entry(key.clone()).or_default().insert(id)),
            _ => {
                let prefix = prefix_of(keys);
                *self.prefix_ends.entry(end_of(&prefix)).or_default() += 1;
                self.by_prefix.entry(prefix).or_default().insert(id, keys.clone());
            }
        }
    }

    pub fn remove(&mut self, id: WatchId, keys: &Keys) {
        let prefix = prefix_of(keys);
        if self.by_key.get_mut(&prefix).is_some_and(|ids| ids.remove(&id) && ids.is_empty()) {
            self.by_key.remove(&prefix);
        }
        if self.by_prefix.get_mut(&prefix).and_then(|ids| ids.remove(&id)).is_some() {
            if self.by_prefix[&prefix].is_empty() {
                self.by_prefix.swap_remove(&prefix);
            }
            let end = end_of(&prefix);
            if *self.prefix_ends.entry(end).and_modify(|count| *count -= 1).or_default() == 0 {
                self.prefix_ends.remove(&end);
            }
        }
    }

    /// Calls `found` for each watch that selects the key.
    pub fn find(&self, key: &[u8], mut found: impl FnMut(WatchId)) {
        self.by_key.get(key).into_iter().flatten().for_each(|id| found(*id));
        for end in self.prefix_ends.keys() {
            let Some(prefix) = key.get(..end.0) else { break };
            if end_of(prefix) == *end
                && let Some(watches) = self.by_prefix.get(prefix)
            {
                watches.iter().filter(|(_, keys)| keys.contains(key)).for_each(|(id, _)| found(*id));
            }
        }
    }
}

fn end_of(prefix: &[u8]) -> (usize, Option<u8>) {
    (prefix.len(), prefix.last().copied())
}

/// Returns a prefix of all the keys: `a/` for the range from `a/` to `a0`.
fn prefix_of(keys: &Keys) -> Bytes {
    match keys {
        Keys::One(key) => key.clone(),
        Keys::From(_) => Bytes::new(),
        Keys::Between(from, to) => {
            let common = common_length(from, to);
            let is_next = |byte: &u8| to[common..] == [byte.wrapping_add(1)];
            from.slice(..common + usize::from(from.get(common).is_some_and(is_next)))
        }
    }
}

fn common_length(left: &[u8], right: &[u8]) -> usize {
    left.iter().zip(right).take_while(|(left, right)| left == right).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_index_agrees_with_a_test_of_each_watch() {
        let letters = ["", "\0", "a", "b", "c"];
        let words: Vec<Bytes> = (0..125)
            .map(|number| [number % 5, number / 5 % 5, number / 25].map(|at| letters[at]).concat().into())
            .collect();
        let all: Vec<Keys> =
            words.iter().flat_map(|key| words.iter().map(move |end| Keys::new(key, end))).collect();
        let mut index = WatchIndex::default();
        (0..).zip(&all).for_each(|(id, keys)| index.insert(id, keys));
        for key in &words {
            let mut found = Vec::new();
            index.find(key, |id| found.push(id));
            found.sort_unstable();
            let selecting = (0..).zip(&all).filter(|(_, keys)| keys.contains(key));
            assert_eq!(found, selecting.map(|(id, _)| id).collect::<Vec<WatchId>>(), "{key:?}");
        }
        (0..).zip(&all).for_each(|(id, keys)| index.remove(id, keys));
        assert!(index.by_key.is_empty() && index.by_prefix.is_empty());
    }
}
