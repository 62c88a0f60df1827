//! Resource usage of containers, as their kubelet reports it. Counterpart: the kubelet's `/metrics/resource`.

use std::collections::BTreeMap;
use std::fmt;

use jiff::Timestamp;
use labkit_api::{ObjectKey, Quantity};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// `{cpu: 250m, memory: 64Mi}`: the usage of a running container.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Uses {
    /// CPUs, as a Kubernetes quantity.
    pub cpu: Amount,
    /// Bytes of memory, as a Kubernetes quantity.
    pub memory: Amount,
    /// CPUs that all replicas use together, like the work for their clients: with more replicas, each uses less. An
    /// autoscaler needs such a load to find the right number. Replicas are the running containers with the same name in a
    /// namespace.
    #[serde(skip_serializing_if = "Amount::is_zero")]
    pub shared_cpu: Amount,
}

/// A Kubernetes quantity that is not negative.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Amount(Quantity);

/// Resource usage of a node and its containers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResourceMetrics {
    pub at: Timestamp,
    pub node: Usage,
    /// The running containers, sorted by namespace, pod and name.
    pub containers: Vec<ContainerUsage>,
}

/// Resource usage since a start time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub started: Timestamp,
    /// CPU time since `started`, in nanoseconds.
    pub cpu_nanoseconds: i128,
    pub memory_bytes: i128,
    /// The load that all replicas share, in thousandths of a CPU. It is not part of `cpu_nanoseconds`.
    pub shared_cpu_milli: i128,
}

/// Resource usage of one container.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContainerUsage {
    pub namespace: String,
    pub pod: String,
    pub container: String,
    pub usage: Usage,
}

/// Usage of a node's disk, in bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DiskUsage {
    pub capacity: i128,
    pub available: i128,
    pub images: i128,
    /// The pods that have a sandbox.
    pub pods: Vec<PodDiskUsage>,
}

/// The ephemeral storage that a pod uses, in bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PodDiskUsage {
    pub uid: String,
    pub key: ObjectKey,
    /// Files and logs of each container.
    pub containers: BTreeMap<String, (i128, i128)>,
    /// Each `emptyDir` that is not in memory.
    pub volumes: BTreeMap<String, i128>,
}

impl PodDiskUsage {
    pub fn total(&self) -> i128 {
        self.containers.values().map(|(files, logs)| files + logs).chain(self.volumes.values().copied()).sum()
    }
}

impl Uses {
    /// Creates a constant usage from millicores and bytes.
    pub fn new(cpu_milli: i64, memory_bytes: i64) -> Uses {
        Uses {
            cpu: Amount(Quantity::from_milli(cpu_milli)),
            memory: Amount(Quantity::new(memory_bytes)),
            shared_cpu: Amount(Quantity::default()),
        }
    }

    pub(crate) fn cpu_milli(&self) -> i128 {
        self.cpu.0.milli()
    }

    pub(crate) fn memory_bytes(&self) -> i128 {
        self.memory.0.value()
    }

    pub(crate) fn usage(&self, started: Timestamp, until: Timestamp) -> Usage {
        let cpu_nanoseconds = cpu_nanoseconds_used(self.cpu.0.milli(), started, until);
        let (memory_bytes, shared_cpu_milli) = (self.memory_bytes(), self.shared_cpu.0.milli());
        Usage { started, cpu_nanoseconds, memory_bytes, shared_cpu_milli }
    }
}

impl Amount {
    fn is_zero(&self) -> bool {
        self.0.is_zero()
    }
}

impl Default for Uses {
    fn default() -> Uses {
        Uses::new(1, 8 << 20)
    }
}

pub(crate) fn cpu_nanoseconds_used(cpu_milli: i128, from: Timestamp, until: Timestamp) -> i128 {
    until.duration_since(from).as_nanos().max(0) * cpu_milli / 1000
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Serialize for Amount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Amount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Amount, D::Error> {
        let text = String::deserialize(deserializer)?;
        let amount = Quantity::parse(&text).map_err(serde::de::Error::custom)?;
        if amount < Quantity::default() {
            return Err(serde::de::Error::custom(format!("{text:?} is less than nothing")));
        }
        Ok(Amount(amount))
    }
}

impl JsonSchema for Amount {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Amount".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "type": "string",
            "description": "A Kubernetes quantity: `250m`, `2`, `64Mi`, `1.5Gi`.",
            "pattern": "^\\+?[0-9.]+([eE][-+]?[0-9]+|[numkKMGTPE]i?)?$",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_time_grows_with_elapsed_time() {
        let at = |second: i64| Timestamp::from_second(second).unwrap();
        let usage = Uses::new(250, 64 << 20).usage(at(10), at(14));
        assert_eq!((usage.cpu_nanoseconds, usage.memory_bytes), (1_000_000_000, 64 << 20));
    }

    #[test]
    fn a_negative_quantity_is_rejected() {
        let parse = |text: &str| serde_json::from_value::<Uses>(serde_json::json!({"cpu": text}));
        assert_eq!(parse("250m").unwrap().cpu.to_string(), "250m");
        assert!(parse("-1").unwrap_err().to_string().contains("less than nothing"));
        assert!(parse("much").is_err());
    }
}
