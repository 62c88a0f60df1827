//! Divides the load that an image declares with `sharedCpu` among its replicas. A kubelet knows only its own containers, so
//! this happens when the usage of all nodes is known.

use std::collections::BTreeMap;

use labkit_node::{ContainerUsage, ResourceMetrics};

/// Number of running containers by namespace and container name.
#[derive(Debug, Default)]
pub(super) struct Replicas(BTreeMap<(String, String), i128>);

impl Replicas {
    pub fn count(nodes: &BTreeMap<String, ResourceMetrics>) -> Replicas {
        let mut replicas = Replicas::default();
        let containers = nodes.values().flat_map(|metrics| &metrics.containers);
        for container in containers.filter(|container| container.usage.shared_cpu_milli > 0) {
            *replicas.0.entry(key(container)).or_default() += 1;
        }
        replicas
    }

    /// Returns the container's share in units of 10⁻⁹ CPUs.
    pub fn share_nano(&self, container: &ContainerUsage) -> i128 {
        match container.usage.shared_cpu_milli {
            0 => 0,
            milli => milli * 1_000_000 / self.0.get(&key(container)).copied().unwrap_or(1),
        }
    }
}

fn key(container: &ContainerUsage) -> (String, String) {
    (container.namespace.clone(), container.container.clone())
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use serde_json::json;

    use super::*;
    use labkit_images::Uses;
    use labkit_node::Usage;

    #[test]
    fn replicas_on_all_nodes_share_the_load() {
        let now = Timestamp::UNIX_EPOCH;
        let uses: Uses = serde_json::from_value(json!({"sharedCpu": "900m"})).unwrap();
        let container = |namespace: &str, pod: &str| ContainerUsage {
            namespace: namespace.to_owned(),
            pod: pod.to_owned(),
            container: "shop".to_owned(),
            usage: Usage::of(&uses, now, now),
        };
        let node = |containers: Vec<ContainerUsage>| ResourceMetrics {
            at: now,
            node: Usage::of(&Uses::new(0, 0), now, now),
            containers,
        };
        let nodes = BTreeMap::from([
            ("worker1".to_owned(), node(vec![container("default", "a"), container("test", "a")])),
            ("worker2".to_owned(), node(vec![container("default", "b"), container("default", "c")])),
        ]);
        let replicas = Replicas::count(&nodes);
        assert_eq!(replicas.share_nano(&container("default", "a")), 300_000_000);
        assert_eq!(replicas.share_nano(&container("test", "a")), 900_000_000);
    }
}
