//! The lines of `/proc/PID/status` that show a container's security context.

use labkit_shell::{Capabilities, Owner};

use super::runtime::Settings;

pub(super) fn process_status(settings: &Settings) -> String {
    let credentials = &settings.credentials;
    let Owner { user, group } = credentials.owner;
    let mut groups = credentials.groups.clone();
    groups.insert(group);
    let groups = Vec::from_iter(groups.iter().map(i64::to_string)).join(" ");
    let (none, effective, bounding) = (Capabilities::NONE, credentials.effective(), credentials.capabilities);
    let (no_new_privileges, seccomp) =
        (u8::from(settings.has_no_new_privileges), 2 * u8::from(settings.has_seccomp));
    format!(
        "Uid:\t{user}\t{user}\t{user}\t{user}\nGid:\t{group}\t{group}\t{group}\t{group}\nGroups:\t{groups} \n\
         CapInh:\t{none}\nCapPrm:\t{effective}\nCapEff:\t{effective}\nCapBnd:\t{bounding}\nCapAmb:\t{none}\n\
         NoNewPrivs:\t{no_new_privileges}\nSeccomp:\t{seccomp}\n"
    )
}
