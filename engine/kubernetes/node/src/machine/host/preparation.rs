//! What an administrator sets up before a machine can be a node: kernel parameters, kernel modules and swap.
//!
//! As on Linux, the state is in `/proc`, and each boot sets it again from the files in `/etc`. kubeadm reads IP forwarding
//! and swap, and the kubelet reads swap. Nothing else depends on them.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_shell::{Call, FileError, Files, Volume, parent};

use super::super::Machine;

pub(super) const IP_FORWARD: &str = "net.ipv4.ip_forward";
pub(super) const SWAPS: &str = "/proc/swaps";
/// The size of every swap area.
pub(super) const SWAP_KIBIBYTES: u64 = 2 * 1024 * 1024;

const PARAMETERS: &str = "/proc/sys";
const MODULES: &str = "/proc/modules";
const FSTAB: &str = "/etc/fstab";
const SYSCTL_CONF: &str = "/etc/sysctl.conf";

/// The parameters of the kernel itself, with their defaults.
const BUILT_IN: [(&str, &str); 3] =
    [(IP_FORWARD, "0"), ("net.ipv6.conf.all.forwarding", "0"), ("net.netfilter.nf_conntrack_max", "131072")];

/// The module that adds the parameters below [`BRIDGE`].
const BR_NETFILTER: &str = "br_netfilter";
const BRIDGE: &str = "net.bridge";
const BRIDGE_FILTERS: [&str; 3] = ["arptables", "ip6tables", "iptables"];

/// The modules that can be loaded, with their sizes.
pub(super) const KNOWN_MODULES: [(&str, u32); 2] = [(BR_NETFILTER, 32_768), ("overlay", 212_992)];

/// The files of a machine that has been prepared.
const PREPARED: [(&str, &str); 4] = [
    (FSTAB, "/dev/sda1 / ext4 defaults 0 1\n"),
    ("/etc/modules-load.d/k8s.conf", "overlay\nbr_netfilter\n"),
    (SYSCTL_CONF, "# See also /etc/sysctl.d.\n"),
    ("/etc/sysctl.d/k8s.conf", "net.ipv4.ip_forward = 1\n"),
];

/// The settings in the files of a machine, or in a copy of them.
pub(super) struct Preparation {
    files: Files,
    now: Timestamp,
}

impl Preparation {
    pub fn in_volume(root: Volume, now: Timestamp) -> Preparation {
        Preparation { files: Files::of(root, now), now }
    }

    /// The settings that a program sees. In a check, these are a copy.
    pub fn of(call: &Call<'_>) -> Preparation {
        Preparation::in_volume(call.files().root().clone(), call.now())
    }

    pub fn prepare(&self) -> Result<(), FileError> {
        PREPARED.iter().try_for_each(|(path, content)| self.write(path, content))?;
        self.boot()
    }

    /// Does what systemd does at the start of the machine.
    pub fn boot(&self) -> Result<(), FileError> {
        self.remove(PARAMETERS)?;
        self.write(MODULES, "")?;
        BUILT_IN.iter().try_for_each(|(name, value)| self.set_parameter(name, value))?;
        for path in self.configuration_in("/etc/modules-load.d").into_iter().chain(["/etc/modules".into()]) {
            self.lines_of(&path).iter().try_for_each(|module| self.set_loaded(module, true))?;
        }
        for path in self.parameter_files() {
            for (name, value) in self.lines_of(&path).iter().filter_map(|line| assignment(line)) {
                if self.parameter(name).is_some() {
                    self.set_parameter(name, value)?;
                }
            }
        }
        self.set_swap_areas(&self.configured_swap_areas())
    }

    pub fn parameter(&self, name: &str) -> Option<String> {
        Some(self.read(&path_of_parameter(name))?.trim_end().to_owned())
    }

    pub fn parameters(&self) -> BTreeMap<String, String> {
        let paths = self.files.tree(PARAMETERS).unwrap_or_default().into_iter().map(|(path, _)| path);
        let names = paths.filter_map(|path| Some(path.get(PARAMETERS.len() + 1..)?.replace('/', ".")));
        names.filter_map(|name| Some((name.clone(), self.parameter(&name)?))).collect()
    }

    pub fn set_parameter(&self, name: &str, value: &str) -> Result<(), FileError> {
        self.write(&path_of_parameter(name), &format!("{value}\n"))
    }

    /// Whether a parameter does not exist because its module is not loaded.
    pub fn lacks_module_for(&self, name: &str) -> bool {
        name.starts_with(BRIDGE) && !self.is_loaded(BR_NETFILTER)
    }

    /// The files that `sysctl --system` reads, in its order.
    pub fn parameter_files(&self) -> Vec<String> {
        let mut paths = self.configuration_in("/etc/sysctl.d");
        paths.extend(self.files.node(SYSCTL_CONF).map(|_| SYSCTL_CONF.to_owned()));
        paths
    }

    pub fn is_loaded(&self, module: &str) -> bool {
        self.lines_of(MODULES).iter().any(|line| line.split(' ').next() == Some(module))
    }

    pub fn set_loaded(&self, module: &str, is_loaded: bool) -> Result<(), FileError> {
        if self.is_loaded(module) == is_loaded {
            return Ok(());
        }
        let is_listed = |name: &str| if name == module { is_loaded } else { self.is_loaded(name) };
        let mut list = String::new();
        for (name, size) in KNOWN_MODULES.into_iter().filter(|(name, _)| is_listed(name)) {
            list += &format!("{name} {size} 0 - Live 0x0000000000000000\n");
        }
        self.write(MODULES, &list)?;
        match (module, is_loaded) {
            (BR_NETFILTER, true) => BRIDGE_FILTERS
                .iter()
                .try_for_each(|filter| self.set_parameter(&format!("{BRIDGE}.bridge-nf-call-{filter}"), "1")),
            (BR_NETFILTER, false) => self.remove(&path_of_parameter(BRIDGE)),
            _ => Ok(()),
        }
    }

    /// The files and devices that are in use as swap.
    pub fn swap_areas(&self) -> Vec<String> {
        let rows = self.lines_of(SWAPS).into_iter().skip(1);
        rows.filter_map(|row| row.split_whitespace().next().map(str::to_owned)).collect()
    }

    /// The swap areas that `/etc/fstab` turns on.
    pub fn configured_swap_areas(&self) -> Vec<String> {
        let area = |line: String| match Vec::from_iter(line.split_whitespace())[..] {
            [path, _, "swap", ..] if !line.contains("noauto") => Some(path.to_owned()),
            _ => None,
        };
        self.lines_of(FSTAB).into_iter().filter_map(area).collect()
    }

    pub fn set_swap_areas(&self, areas: &[String]) -> Result<(), FileError> {
        let mut table = "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n".to_owned();
        for area in areas {
            table += &format!("{area:<40}{}\t\t{SWAP_KIBIBYTES}\t\t0\t\t-2\n", type_of_area(area));
        }
        self.write(SWAPS, &table)
    }

    /// The lines of a file, without comments and empty ones.
    pub fn lines_of(&self, path: &str) -> Vec<String> {
        let text = self.read(path).unwrap_or_default();
        let lines =
            text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with(['#', ';']));
        lines.map(str::to_owned).collect()
    }

    fn configuration_in(&self, directory: &str) -> Vec<String> {
        let names = self.files.list(directory).unwrap_or_default().into_iter();
        names.filter(|name| name.ends_with(".conf")).map(|name| format!("{directory}/{name}")).collect()
    }

    fn read(&self, path: &str) -> Option<String> {
        Some(String::from_utf8_lossy(&self.files.read(path).ok()?).into_owned())
    }

    /// Unlike those that a program makes, these directories have more files on a real machine.
    fn write(&self, path: &str, content: &str) -> Result<(), FileError> {
        let root = self.files.root();
        root.make_directories(parent(path), self.now)?;
        root.write(path, content.as_bytes(), false, self.now)
    }

    fn remove(&self, path: &str) -> Result<(), FileError> {
        if self.files.node(path).is_some() { self.files.root().remove(path, true) } else { Ok(()) }
    }
}

/// Parses `NAME = VALUE`.
pub(super) fn assignment(line: &str) -> Option<(&str, &str)> {
    line.split_once('=').map(|(name, value)| (name.trim(), value.trim()))
}

/// Every dot becomes a slash, so a name cannot lead out of the directory.
pub(super) fn path_of_parameter(name: &str) -> String {
    format!("{PARAMETERS}/{}", name.replace('.', "/"))
}

pub(super) fn type_of_area(area: &str) -> &'static str {
    if area.starts_with("/dev/") { "partition" } else { "file" }
}

impl Machine {
    pub(in crate::machine) fn restore_kernel_settings(&self) {
        // Until someone has used the machine's files, they have their defaults.
        if self.inner.usual_files.is_completed() {
            // The disk may be full.
            let _ = self.preparation().boot();
        }
    }

    pub fn forwards_packets(&self) -> bool {
        self.preparation().parameter(IP_FORWARD).is_none_or(|value| value == "1")
    }

    pub fn has_swap(&self) -> bool {
        !self.preparation().swap_areas().is_empty()
    }

    fn preparation(&self) -> Preparation {
        let root = self.inner.state.lock().host_files.clone();
        Preparation::in_volume(root, self.world().clock().now())
    }
}
