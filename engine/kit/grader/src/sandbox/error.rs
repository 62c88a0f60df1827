//! Explains why a sandbox cannot be created. bubblewrap exits with 1 for every failure, so the cause is derived from
//! its message and from the settings of the machine.

use std::path::Path;
use std::process::Output;
use std::{fs, io};

use labkit_text::{Text, text};

/// Exempts bubblewrap from AppArmor's restriction of user namespaces. The manual shows the same commands.
const APPARMOR_COMMANDS: &str = "  echo 'abi <abi/4.0>, profile bwrap /usr/bin/bwrap flags=(unconfined) { userns, }' \
    | sudo tee /etc/apparmor.d/bwrap\n  sudo apparmor_parser --replace /etc/apparmor.d/bwrap";

/// Why a sandbox cannot be created.
#[derive(Debug)]
pub struct SandboxError {
    cause: Cause,
    /// The message of bubblewrap or of the operating system.
    detail: Option<Text>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Cause {
    NotLinux,
    NotInstalled,
    /// bubblewrap lacks `--disable-userns` or `--size`, without which a script could evade the limits.
    TooOld,
    AppArmor,
    Disabled(Sysctl),
    Container,
    /// The sandbox's copy of the lab cannot be written.
    TemporaryFolder,
    Unknown,
}

/// A kernel parameter that disables user namespaces if it is 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Sysctl {
    name: &'static str,
    suggested_value: u32,
}

const MAX_USER_NAMESPACES: Sysctl = Sysctl { name: "user.max_user_namespaces", suggested_value: 15_000 };
const USERNS_CLONE: Sysctl = Sysctl { name: "kernel.unprivileged_userns_clone", suggested_value: 1 };

/// The settings that distinguish causes with the same message.
#[derive(Debug, Clone, Copy)]
struct Machine {
    disabled_by: Option<Sysctl>,
    is_restricted_by_apparmor: bool,
    is_container: bool,
}

impl Machine {
    fn read() -> Machine {
        let sysctls = [MAX_USER_NAMESPACES, USERNS_CLONE];
        // Docker and Podman create these files, and the kubelet sets the variable.
        let has_marker = ["/.dockerenv", "/run/.containerenv"].iter().any(|path| Path::new(path).exists());
        Machine {
            disabled_by: sysctls.into_iter().find(|sysctl| read_sysctl(sysctl.name) == Some(0)),
            is_restricted_by_apparmor: read_sysctl("kernel.apparmor_restrict_unprivileged_userns") == Some(1),
            is_container: has_marker || std::env::var_os("KUBERNETES_SERVICE_HOST").is_some(),
        }
    }
}

fn read_sysctl(name: &str) -> Option<u64> {
    let path = Path::new("/proc/sys").join(name.replace('.', "/"));
    fs::read_to_string(path).ok()?.trim().parse().ok()
}

impl Cause {
    /// Parses `bwrap: OPERATION: ERROR`. The message is in English, because bubblewrap runs without a locale.
    fn parse(message: &str, machine: Machine) -> Cause {
        let has = |phrases: &[&str]| phrases.iter().any(|phrase| message.contains(phrase));
        if has(&["Unknown option"]) {
            return Cause::TooOld;
        }
        // Ubuntu lets a program create the namespace, and then denies it all capabilities there.
        if has(&[
            "loopback: Failed RTM_NEWADDR: Operation not permitted",
            "loopback: Failed RTM_NEWLINK: Operation not permitted",
            "setting up uid map: Permission denied",
            "setting up gid map: Permission denied",
        ]) {
            return Cause::AppArmor;
        }
        if has(&["No permissions to creat", "Creating new namespace failed"]) {
            return match machine.disabled_by {
                Some(sysctl) => Cause::Disabled(sysctl),
                None if has(&["ENOSPC", "No space left on device"]) => Cause::Disabled(MAX_USER_NAMESPACES),
                None if machine.is_container => Cause::Container,
                None if machine.is_restricted_by_apparmor && has(&["Permission denied"]) => Cause::AppArmor,
                None => Cause::Unknown,
            };
        }
        if machine.is_container && has(&["Can't mount proc", "Failed to make / slave", "pivot_root"]) {
            return Cause::Container;
        }
        Cause::Unknown
    }
}

impl SandboxError {
    pub(super) fn not_started(error: &io::Error) -> SandboxError {
        if !cfg!(target_os = "linux") {
            SandboxError { cause: Cause::NotLinux, detail: None }
        } else if error.kind() == io::ErrorKind::NotFound {
            SandboxError { cause: Cause::NotInstalled, detail: None }
        } else {
            SandboxError { cause: Cause::Unknown, detail: Some(Text::of_io_error(error)) }
        }
    }

    pub(super) fn failed(output: &Output) -> SandboxError {
        let message = String::from_utf8_lossy(&output.stderr).trim().replace('\n', "; ");
        let cause = Cause::parse(&message, Machine::read());
        let detail = if message.is_empty() { output.status.to_string() } else { message };
        SandboxError { cause, detail: Some(detail.into()) }
    }

    pub(super) fn not_copied(error: &io::Error) -> SandboxError {
        SandboxError { cause: Cause::TemporaryFolder, detail: Some(Text::of_io_error(error)) }
    }

    /// The cause, in one line.
    pub fn message(&self) -> Text {
        let cause = match self.cause {
            Cause::NotLinux => text!("bubblewrap requires Linux"),
            Cause::NotInstalled => text!("bubblewrap (bwrap) is not installed"),
            Cause::TooOld => text!("the installed bubblewrap is too old"),
            Cause::AppArmor => text!("AppArmor restricts the user namespaces that bubblewrap needs"),
            Cause::Disabled(Sysctl { name, .. }) => {
                text!("the kernel parameter {name} prevents bubblewrap from creating a user namespace")
            }
            Cause::Container => {
                text!("labkit runs in a container that does not let bubblewrap set up namespaces")
            }
            Cause::TemporaryFolder => text!("cannot copy the lab to a temporary folder"),
            Cause::Unknown => text!("bubblewrap failed"),
        };
        match &self.detail {
            Some(detail) => text!("{cause} ({detail})"),
            None => cause,
        }
    }

    /// How to make the sandbox work. Commands are at the end, on lines of their own.
    pub fn remedy(&self) -> Text {
        match self.cause {
            Cause::NotLinux => text!("Grade on a Linux computer or virtual machine."),
            Cause::NotInstalled => {
                text!("Install bubblewrap. On Debian or Ubuntu, run:\n  sudo apt-get install bubblewrap")
            }
            Cause::TooOld => text!("Install bubblewrap 0.8 or later."),
            Cause::AppArmor => text!(
                "Ubuntu restricts user namespaces by default since 24.04. To exempt bubblewrap, add an AppArmor profile:\n{APPARMOR_COMMANDS}"
            ),
            Cause::Disabled(Sysctl { name, suggested_value }) => text!(
                "To allow user namespaces until the next reboot, run this on the host:\n  sudo sysctl -w {name}={suggested_value}"
            ),
            Cause::Container => text!("Grade outside the container."),
            Cause::TemporaryFolder => text!("Set TMPDIR to a writable folder with free space."),
            Cause::Unknown => {
                text!(
                    "To test bubblewrap without labkit, run:\n  bwrap --unshare-all --ro-bind / / --proc /proc true"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOST: Machine =
        Machine { disabled_by: None, is_restricted_by_apparmor: false, is_container: false };
    const UBUNTU: Machine = Machine { is_restricted_by_apparmor: true, ..HOST };
    const CONTAINER: Machine = Machine { is_container: true, ..UBUNTU };

    #[track_caller]
    fn check(message: &str, machine: Machine, expected: Cause) {
        assert_eq!(Cause::parse(&format!("bwrap: {message}"), machine), expected);
    }

    #[test]
    fn apparmor_is_recognized_by_several_messages() {
        check("loopback: Failed RTM_NEWADDR: Operation not permitted", UBUNTU, Cause::AppArmor);
        check("setting up uid map: Permission denied", UBUNTU, Cause::AppArmor);
        check("Creating new namespace failed: Permission denied", UBUNTU, Cause::AppArmor);
    }

    #[test]
    fn the_machine_explains_a_refused_namespace() {
        let refused = "No permissions to create a new namespace";
        check(refused, CONTAINER, Cause::Container);
        check(
            refused,
            Machine { disabled_by: Some(USERNS_CLONE), ..CONTAINER },
            Cause::Disabled(USERNS_CLONE),
        );
        check("Can't mount proc on /newroot/proc: Operation not permitted", CONTAINER, Cause::Container);
    }

    #[test]
    fn a_cause_without_evidence_is_unknown() {
        check("No permissions to create a new namespace", HOST, Cause::Unknown);
        check("Creating new namespace failed: Permission denied", HOST, Cause::Unknown);
        check("Can't mount proc on /newroot/proc: Operation not permitted", UBUNTU, Cause::Unknown);
        check("loopback: Failed RTM_NEWADDR: No child processes", CONTAINER, Cause::Unknown);
    }
}
