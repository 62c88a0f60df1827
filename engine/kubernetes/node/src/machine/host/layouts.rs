//! Which files of a node and of the workstation are complete, and which of their settings labkit reads.

use labkit_shell::Layout;

const PARTIAL: &[&str] = &[
    "/bin",
    "/boot",
    "/dev",
    "/etc",
    "/lib",
    "/lib32",
    "/lib64",
    "/opt/cni",
    "/opt/containerd",
    "/proc",
    "/run",
    "/sbin",
    "/sys",
    "/usr",
    "/var",
];

const SETTINGS: &[&str] = &[
    "/boot",
    "/etc",
    "/lib",
    "/opt/cni",
    "/proc",
    "/run/containerd",
    "/sys",
    "/usr/lib",
    "/var/lib/containerd",
    "/var/lib/kubelet",
];

/// The files of a node.
pub const NODE_LAYOUT: Layout = Layout {
    partial: PARTIAL,
    complete: &[
        "/etc/kubernetes",
        "/etc/systemd/system/kubelet.service.d",
        "/var/lib/etcd",
        "/var/lib/kubelet/claims",
        "/var/lib/kubelet/seccomp",
        "/var/log/containers",
        "/var/log/kubernetes",
        "/var/log/pods",
        "/var/tmp",
    ],
    settings: SETTINGS,
    read: &[
        "/etc/apt/sources.list.d",
        "/etc/crictl.yaml",
        "/etc/default/kubelet",
        "/etc/fstab",
        "/etc/hosts",
        "/etc/kubernetes",
        "/etc/modules",
        "/etc/modules-load.d",
        "/etc/sysctl.conf",
        "/etc/sysctl.d",
        "/etc/systemd/system/kubelet.service",
        "/etc/systemd/system/kubelet.service.d",
        "/proc/sys/net/ipv4/ip_forward",
        "/var/lib/kubelet/claims",
        "/var/lib/kubelet/config.yaml",
        "/var/lib/kubelet/kubeadm-flags.env",
        "/var/lib/kubelet/seccomp",
    ],
};

/// The workstation is no part of the cluster, so a real one would not have the files of Kubernetes either.
pub(super) const WORKSTATION_LAYOUT: Layout = Layout {
    partial: PARTIAL,
    complete: &["/etc/kubernetes", "/var/lib/etcd", "/var/lib/kubelet", "/var/tmp"],
    settings: SETTINGS,
    read: &["/etc/hosts"],
};
