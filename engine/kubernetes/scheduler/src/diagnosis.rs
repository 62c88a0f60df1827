//! Explains why a pod fits no node. Counterpart: `framework.FitError`.

use std::collections::BTreeMap;

use crate::algorithm::Outcome;
use crate::framework::Rejection;

pub(crate) const NO_NODES: &str = "no nodes available to schedule pods";

/// Returns the message of the event. `preemption` says why no pod is preempted.
pub(crate) fn message(outcome: &Outcome, preemption: Option<&str>) -> String {
    let all = outcome.nodes.len();
    let reasons: Vec<String> = outcome.rejections().flat_map(Rejection::messages).collect();
    let mut text = match outcome.rejections().next() {
        // The reason concerns the pod and not the nodes.
        Some(rejection) if outcome.rejects_all => {
            format!("0/{all} nodes are available: {}.", rejection.messages().join(", "))
        }
        _ => unavailable(all, reasons.iter().map(String::as_str)),
    };
    if let Some(preemption) = preemption {
        text.push_str(&format!(" preemption: {preemption}"));
    }
    text
}

/// Returns `0/3 nodes are available: 1 Insufficient cpu, 2 Too many pods.`
pub(crate) fn unavailable<'a>(all: usize, reasons: impl Iterator<Item = &'a str>) -> String {
    format!("0/{all} nodes are available: {}.", histogram(reasons))
}

/// Returns each reason with its count. Sorts the texts as strings, like upstream, so that `10 x` comes before `2 y`.
fn histogram<'a>(reasons: impl Iterator<Item = &'a str>) -> String {
    let mut counts = BTreeMap::new();
    for reason in reasons {
        *counts.entry(reason).or_insert(0) += 1;
    }
    let mut texts: Vec<String> =
        counts.into_iter().map(|(reason, count)| format!("{count} {reason}")).collect();
    texts.sort();
    texts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_are_counted_and_sorted_by_text() {
        let reasons = ["Insufficient cpu", "node(s) had untolerated taint(s)", "Insufficient cpu"];
        let expected = "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu.";
        assert_eq!(unavailable(3, reasons.into_iter()), expected);
    }
}
