//! Which files of an image are known. An image that a lab declares has no others, so it needs no layout.

use labkit_shell::{Layout, SYSTEM_TREES};

const KERNEL: &[&str] = &["/proc", "/sys"];

pub(crate) const BUILT_IN: Layout = Layout {
    partial: SYSTEM_TREES,
    complete: &[
        "/dev/shm",
        "/etc/nginx/conf.d",
        "/run/secrets",
        "/usr/local/apache2/htdocs",
        "/usr/share/nginx/html",
        "/var/run/secrets",
        "/var/tmp",
    ],
    settings: KERNEL,
    read: &[],
};

pub(crate) const UNKNOWN: Layout = Layout {
    partial: &["/"],
    complete: &["/dev/shm", "/tmp", "/var/run/secrets"],
    settings: KERNEL,
    read: &[],
};
