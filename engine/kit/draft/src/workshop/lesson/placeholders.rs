//! Finds the places in a command that its reader has to fill in, such as `<pod-name>`.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use crate::markup::pattern;

/// Matches quoted text and variables, so that they hide their content, or else a placeholder in the group.
static PLACEHOLDER: LazyLock<Regex> = LazyLock::new(|| {
    let words = r"\p{L}(?:[\p{L}\p{N} _./-]*[\p{L}\p{N}])?";
    pattern(&format!(
        r#"'[^']*'|"[^"]*"|\$\{{[^}}]*\}}|[\w.]\[|\s#.*|(<{words}>|\[{words}\]|\{{\{{[%< ].*?\}}\}}|\{{{words}\}})"#
    ))
});

/// Whether a command has a place for the reader to fill in.
pub(super) fn has_placeholder(command: &str) -> bool {
    placeholders(head(command)).next().is_some()
}

/// A command up to the content of its here-document.
pub(in crate::workshop) fn head(command: &str) -> &str {
    let end = command.find("<<").and_then(|start| Some(start + command[start..].find('\n')?));
    &command[..end.unwrap_or(command.len())]
}

pub(in crate::workshop) fn placeholders(command: &str) -> impl Iterator<Item = Range<usize>> {
    PLACEHOLDER.captures_iter(command).filter_map(|found| Some(found.get(1)?.range()))
}
