//! The last two scrapes of each kubelet, and the rates between them. Pure. Counterpart: `metrics-server/pkg/storage`.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;

use super::shared_load::Replicas;
use labkit_node::{ResourceMetrics, Usage};

/// Minimum age of a new container for a rate since its start, which needs only one measurement.
const NEW_CONTAINER_AGE_MIN: Duration = Duration::from_secs(10);

/// A measurement. Counterpart: `MetricsPoint`.
#[derive(Debug, Clone, Copy)]
struct Point {
    at: Timestamp,
    usage: Usage,
}

/// The last two measurements of a node or a container.
#[derive(Debug, Clone, Copy)]
struct Points {
    last: Point,
    previous: Option<Point>,
    /// Share of the load that replicas divide among them, in units of 10⁻⁹ CPUs.
    shared_cpu_nano: i128,
}

/// Average usage between two measurements.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Rate {
    pub at: Timestamp,
    pub window: Duration,
    /// CPU usage in units of 10⁻⁹ CPUs.
    pub cpu_nano: i128,
    pub memory_bytes: i128,
}

#[derive(Debug)]
pub(super) struct Storage {
    resolution: Duration,
    nodes: BTreeMap<String, Points>,
    /// Measurements by namespace and pod, then by container.
    pods: BTreeMap<(String, String), BTreeMap<String, Points>>,
}

impl Storage {
    pub fn new(resolution: Duration) -> Storage {
        Storage { resolution, nodes: BTreeMap::new(), pods: BTreeMap::new() }
    }

    /// Stores a scrape. Nodes and containers that are not in it are removed.
    pub fn store(&mut self, answers: BTreeMap<String, ResourceMetrics>) {
        let (nodes, pods) = (std::mem::take(&mut self.nodes), std::mem::take(&mut self.pods));
        let replicas = Replicas::count(&answers);
        for (node, metrics) in answers {
            let mut of_node = 0;
            for own in metrics.containers {
                let share = replicas.share_nano(&own);
                of_node += share;
                let last = Point { at: metrics.at, usage: own.usage };
                let key = (own.namespace, own.pod);
                let before = pods.get(&key).and_then(|pod| pod.get(&own.container));
                let points = Points::new(last, before, share).or_since_start(self.resolution);
                self.pods.entry(key).or_default().insert(own.container, points);
            }
            let last = Point { at: metrics.at, usage: metrics.node };
            self.nodes.insert(node.clone(), Points::new(last, nodes.get(&node), of_node));
        }
    }

    /// Whether at least one node has a rate.
    pub fn is_ready(&self) -> bool {
        self.nodes.values().any(|points| points.previous.is_some())
    }

    pub fn node(&self, name: &str) -> Option<Rate> {
        self.nodes.get(name)?.rate()
    }

    /// Returns the rates of a pod's containers, or `None` unless all of them have one.
    pub fn pod(&self, namespace: &str, name: &str) -> Option<BTreeMap<&str, Rate>> {
        let containers = self.pods.get(&(namespace.to_owned(), name.to_owned()))?;
        containers.iter().map(|(name, points)| Some((name.as_str(), points.rate()?))).collect()
    }
}

impl Points {
    /// Uses the previous measurement only if the container has not restarted since.
    fn new(last: Point, before: Option<&Points>, shared_cpu_nano: i128) -> Points {
        let of_same_start = |point: &Point| point.usage.started == last.usage.started && point.at < last.at;
        let previous = before.map(|points| points.last).filter(of_same_start);
        Points { last, previous, shared_cpu_nano }
    }

    /// Uses the start as the previous measurement of a container that started after the last scrape.
    fn or_since_start(self, resolution: Duration) -> Points {
        let started = self.last.usage.started;
        let age = Duration::try_from(self.last.at.duration_since(started)).unwrap_or_default();
        if self.previous.is_some() || age < NEW_CONTAINER_AGE_MIN || age >= resolution {
            return self;
        }
        let usage = Usage { cpu_nanoseconds: 0, ..self.last.usage };
        Points { previous: Some(Point { at: started, usage }), ..self }
    }

    fn rate(&self) -> Option<Rate> {
        let (last, previous) = (self.last, self.previous?);
        let window = Duration::try_from(last.at.duration_since(previous.at))
            .ok()
            .filter(|window| !window.is_zero())?;
        let used = (last.usage.cpu_nanoseconds - previous.usage.cpu_nanoseconds).max(0);
        let nanoseconds = i128::try_from(window.as_nanos()).unwrap_or(i128::MAX);
        Some(Rate {
            at: last.at,
            window,
            cpu_nano: used * 1_000_000_000 / nanoseconds + self.shared_cpu_nano,
            memory_bytes: last.usage.memory_bytes,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_images::Uses;
    use labkit_node::ContainerUsage;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    /// A kubelet's response at the second `now`, with a container that started at `started`.
    fn answer(now: i64, started: i64) -> BTreeMap<String, ResourceMetrics> {
        let usage = Usage::of(&Uses::new(250, 64 << 20), at(started), at(now));
        let own = ["default", "web", "c"].map(str::to_owned);
        let [namespace, pod, container] = own;
        let containers = vec![ContainerUsage { namespace, pod, container, usage }];
        let node = Usage::of(&Uses::new(500, 1 << 30), at(0), at(now));
        BTreeMap::from([("worker1".to_owned(), ResourceMetrics { at: at(now), node, containers })])
    }

    #[track_caller]
    fn check(answers: &[(i64, i64)], node: Option<u64>, pod: Option<u64>) {
        let mut storage = Storage::new(Duration::from_secs(15));
        answers.iter().for_each(|(now, started)| storage.store(answer(*now, *started)));
        let window = |rate: Rate| rate.window.as_secs();
        assert_eq!(storage.node("worker1").map(window), node);
        let pod_rate = storage.pod("default", "web").and_then(|mut rates| rates.remove("c"));
        assert_eq!(pod_rate.clone().map(window), pod);
        if let Some(rate) = pod_rate {
            assert_eq!((rate.cpu_nano, rate.memory_bytes), (250_000_000, 64 << 20));
        }
    }

    #[test]
    fn a_rate_needs_two_measurements_or_a_recent_start() {
        check(&[], None, None);
        check(&[(100, 1)], None, None);
        check(&[(100, 1), (115, 1)], Some(15), Some(15));
        check(&[(100, 88)], None, Some(12));
        check(&[(100, 95)], None, None);
        check(&[(100, 95), (115, 95)], Some(15), Some(15));
        check(&[(100, 1), (115, 110)], Some(15), None);
    }

    #[test]
    fn a_node_without_a_response_is_removed() {
        let mut storage = Storage::new(Duration::from_secs(15));
        storage.store(answer(100, 1));
        storage.store(answer(115, 1));
        assert!(storage.is_ready());
        storage.store(BTreeMap::new());
        assert!(!storage.is_ready());
        assert_eq!(storage.node("worker1"), None);
    }
}
