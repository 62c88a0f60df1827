//! Fills in `{{TRAFFIC_HOST1_8080}}`, which killercoda replaces with the address of a port.

use std::sync::LazyLock;

use regex::{Captures, Regex};

use crate::markup::pattern;
use crate::scenario::backend::{CONTROL_PLANE, WORKER};

static TRAFFIC: LazyLock<Regex> = LazyLock::new(|| pattern(r"(\]\()?\{\{TRAFFIC_HOST([12])_(\d+)\}\}"));

/// The target of a link stays, because only the student's terminal reaches the address.
pub(super) fn filled(markdown: &str) -> String {
    let fill = |found: &Captures<'_>| {
        if found.get(1).is_some() {
            return found[0].to_owned();
        }
        format!("http://{}:{}", if &found[2] == "1" { CONTROL_PLANE } else { WORKER }, &found[3])
    };
    TRAFFIC.replace_all(markdown, fill).into_owned()
}
