//! Who a process is, and what Linux allows it to do with a file. Pure. Counterparts: `struct cred`, `generic_permission`.

use std::collections::BTreeSet;
use std::fmt;

pub(crate) const SETUID: u32 = 0o4000;
/// On a directory: new files get the directory's group.
pub(crate) const SETGID: u32 = 0o2000;
/// On a directory: only its owner can remove a file.
pub(crate) const STICKY: u32 = 0o1000;

pub(crate) const READ: u32 = 0o4;
pub(crate) const WRITE: u32 = 0o2;
/// For a directory, the permission to reach its files.
pub(crate) const EXECUTE: u32 = 0o1;

/// The capabilities of Linux, in the order of their bits.
const CAPABILITIES: &str = "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE \
    NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT \
    SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP \
    MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE";

/// The user and the group of a file or a process. The default is root.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Owner {
    pub user: i64,
    pub group: i64,
}

/// What decides about the access to a file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Permissions {
    pub owner: Owner,
    pub mode: u32,
    pub is_directory: bool,
}

/// A set of capabilities. The default is that of a container of containerd.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Capabilities(u64);

/// The identity of a process. The default is root in an ordinary container.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Credentials {
    pub owner: Owner,
    /// Supplemental groups.
    pub groups: BTreeSet<i64>,
    /// The bounding set. Only root has these capabilities.
    pub capabilities: Capabilities,
}

impl Default for Capabilities {
    fn default() -> Capabilities {
        Capabilities(0xa804_25fb)
    }
}

impl Capabilities {
    pub const NONE: Capabilities = Capabilities(0);
    pub const ALL: Capabilities = Capabilities((1 << 41) - 1);
    pub const CHOWN: Capabilities = Capabilities(1);
    pub const DAC_OVERRIDE: Capabilities = Capabilities(1 << 1);
    pub const DAC_READ_SEARCH: Capabilities = Capabilities(1 << 2);
    pub const FOWNER: Capabilities = Capabilities(1 << 3);
    pub const NET_RAW: Capabilities = Capabilities(1 << 13);
    pub const SYS_CHROOT: Capabilities = Capabilities(1 << 18);
    pub const SYS_PTRACE: Capabilities = Capabilities(1 << 19);

    /// Returns the capability with a name such as `NET_ADMIN`.
    pub fn named(name: &str) -> Option<Capabilities> {
        CAPABILITIES
            .split(' ')
            .position(|own| own.eq_ignore_ascii_case(name))
            .map(|bit| Capabilities(1 << bit))
    }

    /// Returns the set of a container, as containerd does: `ALL` applies before single names, and `drop` after `add`.
    /// Unknown names, which include those that begin with `CAP_`, have no effect.
    pub fn of_container(add: &[String], drop: &[String]) -> Capabilities {
        let has_all = |names: &[String]| names.iter().any(|name| name.eq_ignore_ascii_case("ALL"));
        let bits = |names: &[String]| {
            names.iter().filter_map(|name| Capabilities::named(name)).fold(0, |bits, one| bits | one.0)
        };
        let start = match (has_all(add), has_all(drop)) {
            (_, true) => Capabilities::NONE,
            (true, false) => Capabilities::ALL,
            (false, false) => Capabilities::default(),
        };
        Capabilities((start.0 | bits(add)) & !bits(drop))
    }

    pub fn contains(self, other: Capabilities) -> bool {
        self.0 & other.0 == other.0
    }
}

/// The format of `/proc/PID/status`.
impl fmt::Display for Capabilities {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl Credentials {
    /// Returns the capabilities that the process has.
    pub fn effective(&self) -> Capabilities {
        if self.owner.user == 0 { self.capabilities } else { Capabilities::NONE }
    }

    pub fn has(&self, capability: Capabilities) -> bool {
        self.effective().contains(capability)
    }

    fn is_in(&self, group: i64) -> bool {
        self.owner.group == group || self.groups.contains(&group)
    }

    /// Whether the process has all of `access`, a sum of [`READ`], [`WRITE`] and [`EXECUTE`].
    pub(crate) fn can(&self, access: u32, file: Permissions) -> bool {
        let shift = match file.owner {
            Owner { user, .. } if user == self.owner.user => 6,
            Owner { group, .. } if self.is_in(group) => 3,
            _ => 0,
        };
        let executes = access & EXECUTE != 0 && !file.is_directory;
        (file.mode >> shift) & access == access
            || (self.has(Capabilities::DAC_OVERRIDE) && (!executes || file.mode & 0o111 != 0))
            || (self.has(Capabilities::DAC_READ_SEARCH) && !executes && access & WRITE == 0)
    }

    /// Whether the process can do what only the owner of a file can.
    pub(crate) fn owns(&self, file: Permissions) -> bool {
        file.owner.user == self.owner.user || self.has(Capabilities::FOWNER)
    }

    /// Without `CHOWN`, only the owner can change the group, and only to one of its own.
    pub(crate) fn can_change_owner(&self, from: Owner, to: Owner) -> bool {
        let keeps_user = from.user == self.owner.user && to.user == from.user;
        self.has(Capabilities::CHOWN) || (keeps_user && (to.group == from.group || self.is_in(to.group)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(add: &str, drop: &str, expected: &str) {
        let names = |text: &str| Vec::from_iter(text.split_whitespace().map(str::to_owned));
        assert_eq!(Capabilities::of_container(&names(add), &names(drop)).to_string(), expected);
    }

    #[test]
    fn a_container_has_the_capabilities_that_containerd_gives_it() {
        check("", "", "00000000a80425fb");
        check("NET_ADMIN SYS_TIME", "", "00000000aa0435fb");
        check("NET_BIND_SERVICE", "all", "0000000000000400");
        check("ALL", "CHOWN CHECKPOINT_RESTORE", "000000fffffffffe");
        check("CAP_SYS_TIME", "", "00000000a80425fb");
    }
}
