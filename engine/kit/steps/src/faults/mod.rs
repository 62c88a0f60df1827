//! Faults in lab files. `labkit_cluster` implements them. Each verb has a type in `kinds` and one line in the list.

mod kinds;
pub mod schedule;

use labkit_cluster::EtcdMembers;
use labkit_notation::cel::Condition;
use labkit_notation::duration::LabDuration;
use labkit_notation::template::{contains_template, plain_text};
use labkit_run::{Validator, exclusive_fields, verbs};

use crate::fault_verb::FaultVerb;

verbs! {
    /// A fault has exactly one verb and a time or condition that triggers it. Faults that are still active at the end
    /// of a run are healed.
    pub struct FaultSpec ("fault") does FaultVerb {
        /// The name by which `heal` and expressions refer to the fault: `faults.crash.target`.
        #[schemars(regex(pattern = "^[a-z][a-z0-9-]*$"))]
        pub id: String,
        /// When to inject the fault, measured from the start of the task.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub at: Option<LabDuration>,
        /// The condition that triggers the injection.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub when: Option<Condition>,
        /// How long the fault lasts before it is healed.
        #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
        pub lasts: Option<LabDuration>,
        /// When to heal the fault, measured from the start of the task.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub heal_at: Option<LabDuration>,
    }
    verbs {
        /// Kills a process with SIGKILL. Its disk is kept. Healing the fault restarts the process.
        "kill" kill: kinds::Kill,
        /// Stops a process with SIGSTOP: its connections stay open but it does not respond.
        "pause" pause: kinds::Pause,
        /// Cuts a machine's power, which stops its kubelet and all containers.
        "powerOff" power_off: kinds::PowerOff,
        /// Shuts a machine down. Its kubelet first terminates the pods, within 30 seconds. Healing the fault powers the
        /// machine on again.
        "shutDown" shut_down: kinds::ShutDown,
        /// Kills an etcd member and discards the writes that it had not synced to disk.
        "powerLoss" power_loss: kinds::PowerLoss,
        /// Drops all messages between the groups: etcd1 | etcd2, etcd3.
        "partition" partition: kinds::Partition,
        /// Delays messages between the groups.
        "delay" delay: kinds::Delay,
        /// Drops messages between the groups with a given probability.
        "drop" drop: kinds::Drop,
        /// Disturbs the writes of a component to the API server: with errors, lost responses, delays or a crash.
        "api" api: kinds::Api,
        /// Delays the events of a component's watches, so that it works with an outdated cache.
        "staleCache" stale_cache: kinds::StaleCache,
        /// Slows down every disk sync of an etcd member.
        "slowDisk" slow_disk: kinds::SlowDisk,
        /// Fills an etcd member's disk, or fills a machine's disk to 95% so that its kubelet evicts pods.
        "fullDisk" full_disk: kinds::FullDisk,
        /// Consumes all but 50 MiB of a machine's available memory, so that its kubelet evicts pods.
        "fullMemory" full_memory: kinds::FullMemory,
        /// Flips a byte in the middle of a member's log on disk. The member detects the corruption on its next start
        /// and exits. Healing the fault restores the byte.
        "corruptByte" corrupt_byte: kinds::CorruptByte,
        /// Kills an etcd member and erases its disk. Healing does not restore the data. The member cannot start while
        /// the others still list it: remove it, add it again, then start it.
        "wipeDisk" wipe_disk: kinds::WipeDisk,
        /// Sets the clock of a component's machine ahead or behind. Timers are not affected, so leases and elections
        /// keep their timing: only the dates that the machine writes are wrong, and etcd members log a warning.
        "clockSkew" clock_skew: kinds::ClockSkew,
        /// Replaces a certificate with one that expired a day ago, and restarts the component that presents it:
        /// apiserver, apiserver-etcd-client, apiserver-kubelet-client, etcd-server, etcd-peer, controller-manager.conf or
        /// scheduler.conf. Only for clusters with `controlPlane`.
        "expireCertificate" expire_certificate: kinds::ExpireCertificate,
        /// Replaces a certificate authority of the control plane (ca or etcd-ca) with another one of the same name, and
        /// restarts the servers that use it. They then reject the certificates of their clients. Only for clusters with
        /// `controlPlane`.
        "swapAuthority" swap_authority: kinds::SwapAuthority,
        /// Replaces a server certificate (apiserver, etcd-server or etcd-peer) with one issued for other names, and
        /// restarts the server. Its clients then reject the certificate. Only for clusters with `controlPlane`.
        "wrongNames" wrong_names: kinds::WrongNames,
    }
}

impl FaultSpec {
    pub(crate) fn loss_of_node(node: &str) -> FaultSpec {
        let power_off = Some(kinds::PowerOff(format!("node/{node}")));
        FaultSpec { id: format!("lost-{node}"), power_off, ..FaultSpec::default() }
    }

    /// Reports conflicting times. `at` is the JSON pointer of the fault.
    pub fn validate_times(&self, at: &str, validator: &mut Validator<'_>) {
        if self.lasts.is_some() && self.heal_at.is_some() {
            validator.report(at, exclusive_fields("for", "healAt"));
        }
    }

    /// Reports a target that the lab's cluster does not have. A template has its value only when the lab runs.
    pub fn validate_target(&self, at: &str, members: EtcdMembers, validator: &mut Validator<'_>) {
        if !contains_template(&serde_json::json!(self)[self.verb_name()]) {
            validator.fault(&format!("{at}/{}", self.verb_name()), &self.as_verb().fault(), members);
        }
    }

    /// Description for messages, such as `kill etcd/leader`.
    pub fn description(&self) -> String {
        let verb = self.verb_name();
        let value = serde_json::to_value(self).expect("a fault is plain data");
        match &value[verb] {
            serde_json::Value::Object(fields) => {
                let fields: Vec<String> =
                    fields.iter().map(|(name, value)| format!("{name}={}", plain_text(value))).collect();
                format!("{verb} {}", fields.join(" "))
            }
            text => format!("{verb} {}", plain_text(text)),
        }
    }
}
