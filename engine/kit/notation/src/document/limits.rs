//! Limits the depth of a manifest and the expansion of its aliases, before a parser builds its values.

use std::collections::BTreeMap;

use labkit_api::yaml_events;
use labkit_text::{Text, text};
use saphyr_parser::Event;

use super::tree::TEXT_BYTES_PER_VALUE;

/// Maximum nesting depth of a manifest.
const MANIFEST_DEPTH_MAX: usize = 96;
/// Maximum number of values in a manifest after alias expansion.
const MANIFEST_VALUES_MAX: usize = 200_000;

/// Checks the limits for a manifest of one or more YAML documents. Returns a message if a limit is exceeded. Syntax
/// errors are ignored here; the code that reads the manifest reports them.
pub(super) fn exceeded_limit(text: &str) -> Option<Text> {
    // The number of values behind each anchor.
    let mut anchors: BTreeMap<usize, usize> = BTreeMap::new();
    // The anchor of each open collection, and its number of values so far.
    let mut open: Vec<(usize, usize)> = Vec::new();
    let mut total = 0_usize;
    let too_deep = || text!("nested more than {MANIFEST_DEPTH_MAX} levels deep");
    for event in yaml_events(text) {
        let (event, _) = match event {
            Ok(event) => event,
            // The scanner reads ahead, so it may reach its own recursion limit before this loop reaches the maximum
            // depth.
            Err(error) if error.info().contains("recursion limit") => return Some(too_deep()),
            Err(_) => return None,
        };
        let complete = match event {
            Event::Scalar(text, _, anchor, _) => Some((anchor, 1 + text.len() / TEXT_BYTES_PER_VALUE)),
            Event::Alias(anchor) => Some((0, anchors.get(&anchor).copied().unwrap_or(1))),
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                open.push((anchor, 1));
                total += 1;
                None
            }
            Event::SequenceEnd | Event::MappingEnd => {
                // The parts of this collection have been counted already.
                let (anchor, values) = open.pop()?;
                total = total.saturating_sub(values);
                Some((anchor, values))
            }
            _ => None,
        };
        if let Some((anchor, values)) = complete {
            total = total.saturating_add(values);
            if anchor != 0 {
                anchors.insert(anchor, values);
            }
            if let Some((_, sum)) = open.last_mut() {
                *sum = sum.saturating_add(values);
            }
        }
        if open.len() > MANIFEST_DEPTH_MAX {
            return Some(too_deep());
        }
        if total > MANIFEST_VALUES_MAX {
            return Some(text!("more than {MANIFEST_VALUES_MAX} values once aliases are expanded"));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn manifests_have_limits_on_depth_and_alias_expansion() {
        let bomb = |levels: usize| {
            let level = |n: usize| format!("a{n}: &a{n} [{}]\n", vec![format!("*a{}", n - 1); 10].join(", "));
            format!("a0: &a0 [x, x]\n{}", (1..levels).map(level).collect::<String>())
        };
        assert_eq!(exceeded_limit(&bomb(4)), None);
        assert!(exceeded_limit(&bomb(12)).unwrap().en.contains("aliases"));
        assert!(exceeded_limit(&"{a: ".repeat(100_000)).unwrap().en.contains("levels deep"));
        let long = format!("a: &a {}\nb: [{}]", "x".repeat(1 << 18), "*a, ".repeat(1000));
        assert!(exceeded_limit(&long).unwrap().en.contains("aliases"));
        assert_eq!(exceeded_limit(&format!("---\n{}", "a: {b: [c, d]}\n---\n".repeat(1000))), None);
        assert_eq!(exceeded_limit("a: [b"), None, "no YAML");
    }
}
