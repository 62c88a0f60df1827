//! The programs that a kubelet calls. Each is a component of its node, so faults can stop it.

/// A plugin of a node. Without `Cri`, the runtime is a part of the machine and never fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Plugin {
    /// The container runtime, containerd.
    Cri,
    /// The network plugin, which the runtime calls for each sandbox.
    Cni,
    /// The node service of the volume driver [`CSI_DRIVER`].
    Csi,
    /// The device plugin of `example.com/gpu`.
    Devices,
}

/// Name of the driver that [`Plugin::Csi`] serves.
pub const CSI_DRIVER: &str = "hostpath.csi.k8s.io";
/// The resource that [`Plugin::Devices`] offers, and the number of devices on each node.
pub(crate) const DEVICE_RESOURCE: &str = "example.com/gpu";
pub(crate) const DEVICES: usize = 2;

impl Plugin {
    pub const ALL: [Plugin; 4] = [Plugin::Cri, Plugin::Cni, Plugin::Csi, Plugin::Devices];

    /// Returns the name in lab files, which is also the first part of the component's name.
    pub fn name(self) -> &'static str {
        match self {
            Plugin::Cri => "cri",
            Plugin::Cni => "cni",
            Plugin::Csi => "csi",
            Plugin::Devices => "devicePlugin",
        }
    }

    pub fn parse(name: &str) -> Option<Plugin> {
        Plugin::ALL.into_iter().find(|plugin| plugin.name() == name)
    }

    /// Returns the name of a node's plugin in the trace.
    pub fn component(self, node: &str) -> String {
        format!("{}/{node}", self.name())
    }
}
