//! The queues of one priority level: shuffle sharding selects a queue, and fair queuing selects the next request.
//! Counterparts: `util/shufflesharding`, `util/flowcontrol/fairqueuing/queueset`.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use labkit_kinds::flow_control::level::Queuing;

/// What a queue is charged for a request until its real duration is known.
pub(super) const ESTIMATED_DURATION: Duration = Duration::from_millis(3);

/// Number of queues whose service time is remembered while they are idle.
const IDLE_MAX: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct Queues {
    /// The queues that were used, by index. A level can have ten million.
    pub used: BTreeMap<u64, Queue>,
    /// The service time of the queue that was served last. A queue that was idle continues from here, so that it saves
    /// no credit.
    progress: Duration,
}

#[derive(Debug, Default)]
pub(super) struct Queue {
    /// Tickets, oldest first.
    pub waiting: VecDeque<usize>,
    pub executing: u64,
    /// How long the requests of this queue have held seats. The queue with the lowest value is served next.
    pub service_time: Duration,
}

/// Returns the `number`-th card of a flow. Cards can repeat. The formula is that of SplitMix64.
pub(super) fn card(flow_hash: u64, number: u64, queuing: Queuing) -> u64 {
    let mut bits = flow_hash.wrapping_add(number.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    (bits ^ (bits >> 31)) % queuing.queues
}

/// Returns the queues that a flow can use.
fn hand(flow_hash: u64, queuing: Queuing) -> Vec<u64> {
    let (mut hand, mut number) = (Vec::new(), 0);
    while (hand.len() as u64) < queuing.hand_size {
        let card = card(flow_hash, number, queuing);
        if !hand.contains(&card) {
            hand.push(card);
        }
        number += 1;
    }
    hand
}

impl Queues {
    /// Returns the index and the length of the shortest queue that a flow can use.
    pub fn shortest(&self, flow_hash: u64, queuing: Queuing) -> (u64, usize) {
        let load = |index: u64| {
            let queue = self.used.get(&index);
            queue.map_or((0, Duration::ZERO, index), |queue| (queue.waiting.len(), queue.service_time, index))
        };
        let (length, _, index) =
            hand(flow_hash, queuing).into_iter().map(load).min().expect("a hand is not empty");
        (index, length)
    }

    pub fn push(&mut self, index: u64, ticket: usize) {
        self.used.entry(index).or_default().waiting.push_back(ticket);
    }

    /// Removes a request that no longer waits.
    pub fn remove(&mut self, index: u64, ticket: usize) {
        self.used.entry(index).or_default().waiting.retain(|waiting| *waiting != ticket);
        self.forget_if_idle(index);
    }

    /// Takes the oldest request of the queue that was served least.
    pub fn pop(&mut self) -> Option<usize> {
        let candidates = self.used.values_mut().filter(|queue| !queue.waiting.is_empty());
        candidates.min_by_key(|queue| queue.service_time)?.waiting.pop_front()
    }

    /// Charges a queue for a request that got a seat.
    pub fn start(&mut self, index: u64) {
        let queue = self.used.entry(index).or_default();
        self.progress = self.progress.max(queue.service_time);
        queue.service_time = self.progress + ESTIMATED_DURATION;
        queue.executing += 1;
    }

    /// Replaces the estimate by the real duration.
    pub fn finish(&mut self, index: u64, took: Duration) {
        let queue = self.used.entry(index).or_default();
        queue.service_time = (queue.service_time + took).saturating_sub(ESTIMATED_DURATION);
        queue.executing -= 1;
        self.forget_if_idle(index);
    }

    fn forget_if_idle(&mut self, index: u64) {
        let is_idle = |queue: &Queue| queue.waiting.is_empty() && queue.executing == 0;
        if self.used.len() > IDLE_MAX && self.used.get(&index).is_some_and(is_idle) {
            self.used.remove(&index);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn flows_have_different_hands_of_distinct_queues() {
        let queuing = Queuing { queues: 64, hand_size: 6, length_max: 50 };
        let hands: BTreeSet<BTreeSet<u64>> =
            (0..200).map(|flow| hand(flow, queuing).into_iter().collect()).collect();
        assert_eq!(hands.len(), 200);
        assert!(hands.iter().all(|hand| hand.len() == 6));
        assert_eq!(hands.into_iter().flatten().collect::<BTreeSet<_>>(), (0..64).collect());
    }

    #[test]
    fn queues_get_equal_time_not_equal_turns() {
        let mut queues = Queues::default();
        for _ in 0..10 {
            queues.push(0, 0);
            queues.push(1, 1);
        }
        let serve = |_| {
            let index = queues.pop().unwrap();
            queues.start(index as u64);
            queues.finish(index as u64, Duration::from_secs([3, 1][index]));
            index
        };
        assert_eq!((0..8).map(serve).collect::<Vec<_>>(), [0, 1, 1, 1, 0, 1, 1, 1]);
    }

    #[test]
    fn idle_queues_are_forgotten_beyond_a_limit() {
        let mut queues = Queues::default();
        for index in 0..5000 {
            queues.start(index);
            queues.finish(index, ESTIMATED_DURATION);
            queues.push(index + 5000, 0);
            queues.remove(index + 5000, 0);
        }
        assert_eq!(queues.used.len(), IDLE_MAX);
    }
}
