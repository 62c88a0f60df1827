//! The value of each kind of fault in a lab file, and the [`Fault`] that it stands for.

use jiff::SignedDuration;
use labkit_cluster::{Fault, WriteEffect, WriteFault};
use labkit_notation::duration::{LabDuration, Offset};
use labkit_notation::template::plain_text;
use labkit_run::text_verb;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::fault_verb::FaultVerb;

/// Generates faults whose value is only a target, as in `kill: etcd/leader`. Each has the name of its [`Fault`].
macro_rules! with_target {
    ($($Name:ident),* $(,)?) => {$(
        text_verb! { $Name, {"type": "string", "minLength": 1} }

        impl FaultVerb for $Name {
            fn fault(&self) -> Fault {
                Fault::$Name(self.0.clone())
            }
        }
    )*};
}

with_target! {
    CorruptByte, ExpireCertificate, FullDisk, FullMemory, Kill, Partition, Pause, PowerLoss,
    PowerOff, ShutDown, SwapAuthority, WipeDisk, WrongNames,
}

/// `delay: {link: "etcd1 | etcd2, etcd3", by: 200ms}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Delay {
    /// The groups between which messages are delayed: etcd1 | etcd2, etcd3.
    pub link: String,
    /// The additional delay.
    pub by: LabDuration,
}

impl FaultVerb for Delay {
    fn fault(&self) -> Fault {
        Fault::Delay { link: self.link.clone(), by: self.by.0 }
    }
}

/// `drop: {link: "etcd1 | etcd2, etcd3", probability: 0.2}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Drop {
    /// The groups between which messages are dropped: etcd1 | etcd2, etcd3.
    pub link: String,
    /// The probability of dropping a message, from 0 to 1.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub probability: f64,
}

impl FaultVerb for Drop {
    fn fault(&self) -> Fault {
        Fault::Drop { link: self.link.clone(), probability: self.probability }
    }
}

/// `api: {target: controllerManager, effect: serverError, resource: pods, probability: 0.5}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Api {
    /// The component that writes, such as controllerManager, kubelet/worker1 or program/websites.
    pub target: String,
    /// What happens to a write.
    pub effect: WriteEffect,
    /// Only writes to this resource, such as pods. By default, the events and leases of built-in components are spared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// Only this write, counted from 1 since the fault was injected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub write: Option<u32>,
    /// The probability that a write is affected, from 0 to 1. The default is 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0.0, max = 1.0))]
    pub probability: Option<f64>,
    /// The duration of a delay or a pause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<LabDuration>,
}

impl FaultVerb for Api {
    fn arguments(&self) -> Option<String> {
        let effect = plain_text(&json!(self.effect));
        let flags = flags(json!(self), &["effect", "target"]);
        Some(format!("api {effect} {}{flags}", self.target))
    }

    fn fault(&self) -> Fault {
        let Api { target, effect, resource, write, probability, by } = self.clone();
        Fault::Api(WriteFault { target, effect, resource, number: write, probability, by: by.map(|by| by.0) })
    }
}

/// `staleCache: {target: scheduler, by: 5s}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct StaleCache {
    /// The component that watches, such as scheduler or program/websites.
    pub target: String,
    /// How late the events arrive.
    pub by: LabDuration,
    /// Only the events of this resource, such as pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
}

impl FaultVerb for StaleCache {
    fn arguments(&self) -> Option<String> {
        Some(format!("stale-cache {} {}{}", self.target, self.by, flags(json!(self), &["target", "by"])))
    }

    fn fault(&self) -> Fault {
        Fault::StaleCache { target: self.target.clone(), resource: self.resource.clone(), by: self.by.0 }
    }
}

/// Writes the fields of a fault as flags, apart from those that are positional arguments.
fn flags(fields: Value, positional: &[&str]) -> String {
    let fields =
        fields.as_object().into_iter().flatten().filter(|(name, _)| !positional.contains(&name.as_str()));
    fields.map(|(name, value)| format!(" --{name} {}", plain_text(value))).collect()
}

/// `slowDisk: {target: etcd/leader, by: 500ms}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct SlowDisk {
    /// The member with the slow disk.
    pub target: String,
    /// The duration of each sync.
    pub by: LabDuration,
}

impl FaultVerb for SlowDisk {
    fn fault(&self) -> Fault {
        Fault::SlowDisk { target: self.target.clone(), by: self.by.0 }
    }
}

/// `clockSkew: {target: etcd/etcd2, by: 10m}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ClockSkew {
    /// The component or machine.
    pub target: String,
    /// The difference from the correct time: 10m is ahead, -30s is behind.
    pub by: Offset,
}

impl FaultVerb for ClockSkew {
    fn fault(&self) -> Fault {
        let by = SignedDuration::try_from(self.by.by.0).expect("lab durations are limited to hours");
        Fault::ClockSkew { target: self.target.clone(), by: if self.by.is_back { -by } else { by } }
    }
}
