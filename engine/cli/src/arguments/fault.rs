//! The command line of `labkit fault`.

use clap::{Args, Subcommand};

use super::LabSelector;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct FaultArguments {
    #[command(subcommand)]
    pub verb: Option<FaultVerb>,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// The faults have the names of lab files, in kebab case.
#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum FaultVerb {
    /// Kill a process immediately, like SIGKILL. Its disk is preserved.
    Kill {
        /// A component: etcd/leader, etcd/etcd1, apiServer, scheduler, kubelet/worker1.
        target: String,
    },
    /// Freeze a process, like SIGSTOP.
    Pause {
        /// A component: etcd/leader, etcd/etcd1, apiServer, scheduler, kubelet/worker1.
        target: String,
    },
    /// Cut a machine's power: node/worker2.
    PowerOff {
        /// A machine: node/worker1.
        target: String,
    },
    /// Shut a machine down, after its kubelet has terminated the pods.
    ShutDown {
        /// A machine: node/worker1.
        target: String,
    },
    /// Kill an etcd member and lose everything that it had not synced to its disk.
    PowerLoss {
        /// An etcd member: etcd/leader, etcd/etcd1.
        target: String,
    },
    /// Drop all messages between groups: "etcd1 | etcd2, etcd3".
    Partition {
        /// Two or more groups: "etcd1 | etcd2, etcd3".
        link: String,
    },
    /// Delay the messages between groups.
    Delay {
        /// Two or more groups: "etcd1 | etcd2, etcd3".
        link: String,
        /// A duration: 200ms, 1s.
        by: String,
    },
    /// Drop the messages between groups with a probability from 0 to 1.
    Drop {
        /// Two or more groups: "etcd1 | etcd2, etcd3".
        link: String,
        /// The probability that a message is lost: 0.3.
        probability: f64,
    },
    /// Delay each sync of an etcd member's disk.
    SlowDisk {
        /// An etcd member: etcd/leader, etcd/etcd1.
        target: String,
        /// A duration: 200ms, 1s.
        by: String,
    },
    /// Fill an etcd member's disk, so that its writes fail, or a machine's, so that pods are evicted.
    FullDisk {
        /// An etcd member or a machine: etcd/leader, node/worker1.
        target: String,
    },
    /// Fill a machine's memory, so that pods are evicted.
    FullMemory {
        /// A machine: node/worker1.
        target: String,
    },
    /// Flip a byte in an etcd member's log. The member notices it at its next start.
    CorruptByte {
        /// An etcd member: etcd/leader, etcd/etcd1.
        target: String,
    },
    /// Kill an etcd member and erase its disk. The member must then be removed and added again.
    WipeDisk {
        /// An etcd member: etcd/leader, etcd/etcd1.
        target: String,
    },
    /// Set a component's clock ahead or behind. Its dates become wrong; its timers do not change.
    ClockSkew {
        /// A component: etcd/leader, etcd/etcd1, apiServer, scheduler, kubelet/worker1.
        target: String,
        /// The offset: 10m, -30s.
        #[arg(allow_hyphen_values = true)]
        by: String,
    },
    /// Replace a certificate of the control plane with one that has expired.
    ExpireCertificate {
        /// A certificate: apiserver, apiserver-etcd-client, apiserver-kubelet-client, etcd-server, etcd-peer,
        /// controller-manager.conf, scheduler.conf.
        certificate: String,
    },
    /// Replace a certificate authority of the control plane with another one of the same name.
    SwapAuthority {
        /// A certificate authority: ca, etcd-ca.
        certificate: String,
    },
    /// Replace a server's certificate with one that was issued for other names.
    WrongNames {
        /// A certificate: apiserver, etcd-server, etcd-peer.
        certificate: String,
    },
    /// Heal one fault by its ID, or all.
    Heal {
        /// The ID from `labkit fault` [default: all].
        id: Option<String>,
    },
    /// Stop a component gracefully, until `fault start`.
    Stop {
        /// A component: etcd/leader, etcd/etcd1, apiServer, scheduler, kubelet/worker1.
        target: String,
    },
    /// Start a component that was stopped or killed.
    Start {
        /// A component: etcd/leader, etcd/etcd1, apiServer, scheduler, kubelet/worker1.
        target: String,
    },
}
