//! Zones: their health, and the rate at which their nodes get NoExecute taints. Counterparts: `handleDisruption`,
//! `RateLimitedTimedQueue`.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use k8s_openapi::api::core::v1::Node;

use crate::config::ControllerManagerConfig;

/// Health of a zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ZoneState {
    Normal,
    /// At least three nodes are not ready, and their share reaches the threshold.
    PartialDisruption,
    /// No node is ready.
    FullDisruption,
}

/// Change of the overall state after a health check of all zones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Disruption {
    Unchanged,
    /// Every zone is fully disrupted. The control plane is probably cut off from the nodes, so all NoExecute taints are
    /// removed.
    Began,
    /// At least one zone has recovered. Every node gets a new grace period.
    Ended,
}

#[derive(Debug, Default)]
pub(super) struct Zones(BTreeMap<String, Zone>);

#[derive(Debug)]
struct Zone {
    state: Option<ZoneState>,
    limiter: RateLimiter,
    waiting: VecDeque<String>,
}

/// A token bucket with a capacity of one token. It starts full.
#[derive(Debug)]
struct RateLimiter {
    per_second: f64,
    next: Duration,
}

impl RateLimiter {
    fn try_accept(&mut self, now: Duration) -> bool {
        if self.per_second <= 0.0 || now < self.next {
            return false;
        }
        self.next = now + Duration::from_secs_f64(1.0 / self.per_second);
        true
    }

    /// Sets a new rate. If the bucket is empty, the wait for the next token restarts.
    fn set(&mut self, per_second: f64, now: Duration) {
        if self.per_second == per_second {
            return;
        }
        let waits = now < self.next;
        *self = RateLimiter { per_second, next: Duration::ZERO };
        if waits {
            self.try_accept(now);
        }
    }
}

/// Returns `region:zone`, or an empty key for nodes without these labels.
pub(super) fn key(node: &Node) -> String {
    let label =
        |name| node.metadata.labels.as_ref().and_then(|labels| labels.get(name)).map_or("", String::as_str);
    let (region, zone) = (label("topology.kubernetes.io/region"), label("topology.kubernetes.io/zone"));
    if region.is_empty() && zone.is_empty() { String::new() } else { format!("{region}:\0:{zone}") }
}

impl Zones {
    /// Queues a node for a NoExecute taint.
    pub fn add(&mut self, zone: String, node: &str, config: &ControllerManagerConfig) {
        let zone = self.zone(zone, config);
        if !zone.waiting.iter().any(|waiting| waiting == node) {
            zone.waiting.push_back(node.to_owned());
        }
    }

    pub fn remove(&mut self, node: &str) {
        for zone in self.0.values_mut() {
            zone.waiting.retain(|waiting| waiting != node);
        }
    }

    /// Removes and returns the nodes that may be tainted now.
    pub fn take(&mut self, now: Duration) -> Vec<String> {
        let mut taken = Vec::new();
        for zone in self.0.values_mut() {
            while !zone.waiting.is_empty() && zone.limiter.try_accept(now) {
                taken.extend(zone.waiting.pop_front());
            }
        }
        taken
    }

    /// Returns when the next queued node may be tainted. Zones with a rate of 0 do not count.
    pub fn next_turn(&self) -> Option<Duration> {
        let moving = self.0.values().filter(|zone| !zone.waiting.is_empty() && zone.limiter.per_second > 0.0);
        moving.map(|zone| zone.limiter.next).min()
    }

    /// Updates the state and rate of each zone from its numbers of ready and not ready nodes.
    pub fn update_states(
        &mut self,
        nodes: &BTreeMap<String, (usize, usize)>,
        config: &ControllerManagerConfig,
        now: Duration,
    ) -> Disruption {
        let full = Some(ZoneState::FullDisruption);
        for zone in nodes.keys() {
            self.zone(zone.clone(), config);
        }
        self.0.retain(|zone, _| nodes.contains_key(zone));
        let all_were_down = self.0.values().all(|zone| zone.state == full);
        let states: Vec<ZoneState> = nodes.values().map(|counts| state(*counts, config)).collect();
        let all_are_down = states.iter().all(|state| *state == ZoneState::FullDisruption);
        match (all_were_down, all_are_down) {
            (true, true) => Disruption::Unchanged,
            (false, true) => {
                for zone in self.0.values_mut() {
                    zone.limiter.set(0.0, now);
                    zone.state = full;
                }
                Disruption::Began
            }
            (before, false) => {
                for ((zone, counts), state) in self.0.values_mut().zip(nodes.values()).zip(states) {
                    // The rates were 0 while every zone was down, so they are all set again.
                    if before || zone.state != Some(state) {
                        zone.limiter.set(rate(state, counts.0 + counts.1, config), now);
                        zone.state = Some(state);
                    }
                }
                if before && !nodes.is_empty() { Disruption::Ended } else { Disruption::Unchanged }
            }
        }
    }

    fn zone(&mut self, zone: String, config: &ControllerManagerConfig) -> &mut Zone {
        self.0.entry(zone).or_insert_with(|| Zone {
            state: None,
            limiter: RateLimiter { per_second: config.node_eviction_rate, next: Duration::ZERO },
            waiting: VecDeque::new(),
        })
    }
}

fn state((ready, not_ready): (usize, usize), config: &ControllerManagerConfig) -> ZoneState {
    let share = not_ready as f64 / (ready + not_ready).max(1) as f64;
    if ready == 0 && not_ready > 0 {
        ZoneState::FullDisruption
    } else if not_ready > 2 && share >= config.unhealthy_zone_threshold {
        ZoneState::PartialDisruption
    } else {
        ZoneState::Normal
    }
}

fn rate(state: ZoneState, nodes: usize, config: &ControllerManagerConfig) -> f64 {
    match state {
        ZoneState::Normal | ZoneState::FullDisruption => config.node_eviction_rate,
        ZoneState::PartialDisruption if nodes > config.large_cluster_size_threshold => {
            config.secondary_node_eviction_rate
        }
        ZoneState::PartialDisruption => 0.0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn update_states(zones: &mut Zones, ready: usize, not_ready: usize) -> Disruption {
        let counts = BTreeMap::from([(String::new(), (ready, not_ready))]);
        zones.update_states(&counts, &ControllerManagerConfig::default(), Duration::ZERO)
    }

    #[test]
    fn nodes_are_tainted_ten_seconds_apart() {
        let config = ControllerManagerConfig::default();
        let mut zones = Zones::default();
        assert_eq!(update_states(&mut zones, 1, 2), Disruption::Unchanged);
        zones.add(String::new(), "worker1", &config);
        zones.add(String::new(), "worker1", &config);
        zones.add(String::new(), "worker2", &config);
        let at = Duration::from_secs;
        assert_eq!(zones.take(at(45)), ["worker1"]);
        assert!(zones.take(at(54)).is_empty());
        assert_eq!(zones.next_turn(), Some(at(55)));
        assert_eq!(zones.take(at(55)), ["worker2"]);
        assert_eq!(zones.next_turn(), None);
    }

    #[test]
    fn no_node_is_tainted_when_every_node_is_down() {
        let config = ControllerManagerConfig::default();
        let mut zones = Zones::default();
        update_states(&mut zones, 3, 0);
        assert_eq!(update_states(&mut zones, 0, 3), Disruption::Began);
        assert_eq!(update_states(&mut zones, 0, 3), Disruption::Unchanged);
        zones.add(String::new(), "worker1", &config);
        assert!(zones.take(Duration::from_secs(100)).is_empty());
        assert_eq!(update_states(&mut zones, 1, 2), Disruption::Ended);
        assert_eq!(zones.take(Duration::from_secs(100)), ["worker1"]);
    }

    #[test]
    fn a_zone_that_stays_down_is_tainted_when_another_recovers() {
        let config = ControllerManagerConfig::default();
        let mut zones = Zones::default();
        let update_states = |zones: &mut Zones, a: (usize, usize), b: (usize, usize)| {
            let counts = BTreeMap::from([("a".to_owned(), a), ("b".to_owned(), b)]);
            zones.update_states(&counts, &config, Duration::ZERO)
        };
        update_states(&mut zones, (1, 0), (1, 0));
        assert_eq!(update_states(&mut zones, (0, 1), (0, 1)), Disruption::Began);
        assert_eq!(update_states(&mut zones, (1, 0), (0, 1)), Disruption::Ended);
        zones.add("b".to_owned(), "worker2", &config);
        assert_eq!(zones.take(Duration::from_secs(100)), ["worker2"]);
    }

    #[test]
    fn a_small_unhealthy_zone_has_the_rate_zero() {
        let config = ControllerManagerConfig::default();
        assert_eq!(state((2, 3), &config), ZoneState::PartialDisruption);
        assert_eq!(state((1, 2), &config), ZoneState::Normal, "two are too few to judge by");
        assert_eq!(rate(ZoneState::PartialDisruption, 5, &config), 0.0);
        assert_eq!(rate(ZoneState::PartialDisruption, 51, &config), 0.01);
    }
}
