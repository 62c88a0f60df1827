//! The resources that the containers of an image use.

use std::fmt;

use labkit_api::Quantity;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::catalogue::TextDuration;

/// `{cpu: 250m, memory: 64Mi}`: the usage of a running container.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct Uses {
    /// CPUs, as a Kubernetes quantity.
    pub cpu: Amount,
    /// Bytes of memory, as a Kubernetes quantity.
    pub memory: Amount,
    /// CPU usage that is shared among all replicas, like client load: with more replicas, each uses less. An autoscaler
    /// needs such a load to converge. Replicas are the running containers with the same name in a namespace.
    #[serde(skip_serializing_if = "Amount::is_zero")]
    pub shared_cpu: Amount,
    /// CPU time that each HTTP request takes, except for probes. The response waits for it, and longer if the CPU limit is less than one.
    #[serde(skip_serializing_if = "TextDuration::is_zero")]
    pub cpu_per_request: TextDuration,
}

/// A Kubernetes quantity that is not negative.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Amount(Quantity);

impl Uses {
    /// Creates a constant usage from millicores and bytes.
    pub fn new(cpu_milli: i64, memory_bytes: i64) -> Uses {
        Uses {
            cpu: Amount(Quantity::from_milli(cpu_milli)),
            memory: Amount(Quantity::new(memory_bytes)),
            shared_cpu: Amount(Quantity::default()),
            cpu_per_request: TextDuration::default(),
        }
    }

    pub fn cpu_milli(&self) -> i128 {
        self.cpu.0.milli()
    }

    pub fn memory_bytes(&self) -> i128 {
        self.memory.0.value()
    }

    pub fn shared_cpu_milli(&self) -> i128 {
        self.shared_cpu.0.milli()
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
    fn a_negative_quantity_is_rejected() {
        let parse = |text: &str| serde_json::from_value::<Uses>(serde_json::json!({"cpu": text}));
        assert_eq!(parse("250m").unwrap().cpu.to_string(), "250m");
        assert!(parse("-1").unwrap_err().to_string().contains("less than nothing"));
        assert!(parse("much").is_err());
    }
}
