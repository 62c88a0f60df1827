//! Finds the watches that a change concerns. Most watches of a large cluster are those of kubelets, which select the
//! pods of one node or one object by its name. Only these are woken, and not thousands of others. Counterpart: the
//! indexed watchers of `storage/cacher`.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::sync::Notify;

/// The objects that a watch can select at most.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Topic {
    /// The object with this key below the kind's prefix.
    Key(String),
    /// The pods of this node.
    Node(String),
}

/// The changes of one topic that a watch has not read yet.
#[derive(Debug)]
pub(crate) struct Subscription {
    /// Number of the first change that it covers. The watch reads earlier ones from the window.
    pub since: u64,
    numbers: Mutex<VecDeque<u64>>,
    pub changed: Notify,
}

type ByName = BTreeMap<String, Vec<Weak<Subscription>>>;

#[derive(Debug, Default)]
pub(crate) struct Subscriptions {
    by_key: ByName,
    by_node: ByName,
    /// Number of subscriptions until those of ended watches are removed.
    until_sweep: usize,
}

impl Subscription {
    /// Removes and returns the number of the oldest unread change.
    pub fn pop(&self) -> Option<u64> {
        self.numbers.lock().pop_front()
    }

    fn push(&self, number: u64, oldest: u64) {
        let mut numbers = self.numbers.lock();
        // A watch that has missed a change of the window ends there, so it needs no later ones.
        if numbers.front().is_none_or(|first| *first >= oldest) {
            numbers.push_back(number);
        }
        self.changed.notify_one();
    }
}

impl Subscriptions {
    /// Subscribes to the changes from the number `since` on, until the result is dropped.
    pub fn add(&mut self, topic: Topic, since: u64) -> Arc<Subscription> {
        self.until_sweep = self.until_sweep.checked_sub(1).unwrap_or_else(|| self.sweep());
        let subscription =
            Arc::new(Subscription { since, numbers: Mutex::default(), changed: Notify::new() });
        let (all, name) = match topic {
            Topic::Key(key) => (&mut self.by_key, key),
            Topic::Node(node) => (&mut self.by_node, node),
        };
        all.entry(name).or_default().push(Arc::downgrade(&subscription));
        subscription
    }

    /// Reports a change of the object with this key, which is or was on these nodes. `oldest` is the number of the
    /// oldest change in the window.
    pub fn publish(&self, key: &str, nodes: &[&str], number: u64, oldest: u64) {
        let of_nodes = nodes.iter().filter_map(|node| self.by_node.get(*node));
        for subscription in of_nodes.chain(self.by_key.get(key)).flatten().filter_map(Weak::upgrade) {
            subscription.push(number, oldest);
        }
    }

    pub fn wake_all(&self) {
        let all = self.by_key.values().chain(self.by_node.values()).flatten();
        all.filter_map(Weak::upgrade).for_each(|subscription| subscription.changed.notify_one());
    }

    /// Removes the subscriptions of ended watches. Returns the number of the others.
    fn sweep(&mut self) -> usize {
        let mut left = 0;
        for all in [&mut self.by_key, &mut self.by_node] {
            all.retain(|_, subscriptions| {
                subscriptions.retain(|subscription| subscription.strong_count() > 0);
                left += subscriptions.len();
                !subscriptions.is_empty()
            });
        }
        left
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unread(subscription: &Subscription) -> Vec<u64> {
        std::iter::from_fn(|| subscription.pop()).collect()
    }

    #[test]
    fn a_subscription_gets_only_the_changes_of_its_topic() {
        let mut all = Subscriptions::default();
        let node = all.add(Topic::Node("worker1".to_owned()), 0);
        let key = all.add(Topic::Key("default/a".to_owned()), 0);
        all.publish("default/a", &[], 0, 0);
        all.publish("default/b", &["worker1"], 1, 0);
        all.publish("default/a", &["worker2", "worker1"], 2, 0);
        all.publish("default/c", &["worker2"], 3, 0);
        assert_eq!((unread(&node), unread(&key)), (vec![1, 2], vec![0, 2]));
    }

    #[test]
    fn stalled_and_ended_watches_do_not_grow() {
        let mut all = Subscriptions::default();
        let stalled = all.add(Topic::Key("a".to_owned()), 0);
        for number in 0..1000_u64 {
            all.publish("a", &[], number, number.saturating_sub(3));
            all.add(Topic::Key(format!("ended-{number}")), number);
        }
        assert_eq!(unread(&stalled), [0, 1, 2, 3]);
        assert!(all.by_key.len() < 5);
    }
}
