//! The value of each kind of fault in a lab file, and the [`Fault`] that it stands for.

use jiff::SignedDuration;
use labkit_cluster::Fault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::verbs::{FaultVerb, text_verb};
use crate::syntax::duration::{LabDuration, Offset};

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
