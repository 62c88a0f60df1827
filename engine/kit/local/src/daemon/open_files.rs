//! Raises the limit on open files. Each connection and each watch needs one.

use labkit_screen::Screen;
use labkit_text::text;
use nix::sys::resource::{Resource, getrlimit, setrlimit};

/// Enough for a class of clients with a few thousand watches.
const LIMIT_MIN: u64 = 16_384;

/// The highest limit that macOS accepts by default, although its hard limit is unlimited.
const LIMIT_MACOS: u64 = 10_240;

/// Raises the soft limit as far as the system allows, and returns it.
pub fn raise_limit() -> Option<u64> {
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).ok()?;
    for limit in [hard, LIMIT_MIN, LIMIT_MACOS] {
        if limit <= soft {
            continue;
        }
        // If the system refuses a limit, it may accept the next one.
        if setrlimit(Resource::RLIMIT_NOFILE, limit, hard).is_ok() {
            return Some(limit);
        }
    }
    Some(soft)
}

/// Raises the limit, and prints advice if it is still low for a cluster with many clients.
pub fn raise_limit_or_advise(screen: &Screen) {
    if let Some(limit) = raise_limit().filter(|limit| *limit < LIMIT_MIN) {
        screen.print_error(text!("the limit of {limit} open files restricts the number of clients and watches; to raise it, run ulimit -n {LIMIT_MIN} in this shell"));
    }
}
