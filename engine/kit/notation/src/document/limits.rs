//! Limits the depth of a manifest and the expansion of its aliases, before a parser builds its values.

use std::collections::BTreeMap;

use labkit_api::yaml_events;
use labkit_text::{Text, text};
use saphyr_parser::Event;

use super::scalars::anchor_id;
use super::tree::scalar_weight;

/// Maximum nesting depth of a manifest.
const MANIFEST_DEPTH_MAX: usize = 96;
/// Maximum number of values in a manifest after alias expansion.
const MANIFEST_VALUES_MAX: usize = 200_000;

/// Checks the limits for a manifest of one or more YAML documents. Returns a message if a limit is exceeded. Syntax
/// errors are ignored here; the code that reads the manifest reports them.
pub(super) fn exceeded_limit(text: &str) -> Option<Text> {
    let too_deep = || text!("nested more than {MANIFEST_DEPTH_MAX} levels deep");
    let mut counter = ValueCounter::default();
    for event in yaml_events(text) {
        match event {
            Ok((event, _)) => counter.count(&event),
            // The scanner reads ahead, so it may reach its own recursion limit before this loop reaches the maximum
            // depth.
            Err(error) if error.info().contains("recursion limit") => return Some(too_deep()),
            Err(_) => return None,
        }
        if counter.open.len() > MANIFEST_DEPTH_MAX {
            return Some(too_deep());
        }
        if counter.total > MANIFEST_VALUES_MAX {
            return Some(text!("more than {MANIFEST_VALUES_MAX} values once aliases are expanded"));
        }
    }
    None
}

/// Counts the values that a text has once its aliases are expanded.
#[derive(Default)]
struct ValueCounter {
    total: usize,
    /// The number of values behind each anchor.
    anchors: BTreeMap<usize, usize>,
    /// The collections that have not ended yet, the innermost last.
    open: Vec<OpenCollection>,
}

struct OpenCollection {
    anchor: Option<usize>,
    /// The number of its values so far, including itself.
    value_count: usize,
}

impl ValueCounter {
    fn count(&mut self, event: &Event<'_>) {
        match event {
            Event::Scalar(text, _, anchor, _) => {
                let value_count = scalar_weight(text);
                self.total += value_count;
                self.end_node(anchor_id(*anchor), value_count);
            }
            Event::Alias(anchor) => {
                let value_count = self.anchors.get(anchor).copied().unwrap_or(1);
                self.total += value_count;
                self.end_node(None, value_count);
            }
            Event::SequenceStart(anchor, _) | Event::MappingStart(anchor, _) => {
                self.total += 1;
                self.open.push(OpenCollection { anchor: anchor_id(*anchor), value_count: 1 });
            }
            Event::SequenceEnd | Event::MappingEnd => {
                if let Some(collection) = self.open.pop() {
                    self.end_node(collection.anchor, collection.value_count);
                }
            }
            _ => {}
        }
    }

    /// Adds the values of a complete node to its anchor and to its parent.
    fn end_node(&mut self, anchor: Option<usize>, value_count: usize) {
        if let Some(anchor) = anchor {
            self.anchors.insert(anchor, value_count);
        }
        if let Some(parent) = self.open.last_mut() {
            parent.value_count += value_count;
        }
    }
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
