//! Network policies and Ingresses that let too much through.

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_text::text;
use serde_json::{Value, json};

use super::values::{Mistake, mistake, mistake_at, path};
use crate::demands::{Demands, Leaf, branches, leaves};
use crate::effect::{Part, title_of};

/// The fields in a rule of a network policy that narrow it.
const NARROWING: [&str; 6] = ["from", "to", "ports", "podSelector", "namespaceSelector", "except"];

/// Words that make a port a part of a network policy.
const POLICY_WORDS: [&str; 9] =
    ["only", "allow", "polic", "traffic", "connect", "accept", "ingress", "허용", "만"];

const DNS_PORT: u64 = 53;

/// Words with which a text rules out the hosts that it does not give.
const OTHER_HOSTS: [&str; 3] = ["other host", "other hosts", "다른 호스트"];

pub(super) fn mistakes(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    match part.change.kind() {
        "NetworkPolicy" => [wider_rules(part, demands), separated_selectors(part)].concat(),
        "Ingress" => Vec::from_iter(wildcard_host(part, demands)),
        _ => Vec::new(),
    }
}

fn wider_rules(part: &Part<'_>, demands: &Demands) -> Vec<Mistake> {
    let narrows = |branch: &Leaf<'_>| {
        let parent = part.after.at_pointer(branch.pointer.rsplit_once('/').map_or("", |(parent, _)| parent));
        let is_alone = branch.key.ends_with("Selector") && parent.entries().len() == 1;
        NARROWING.contains(&branch.key) && parent.is_object() && !is_alone && *branch.value != json!({})
    };
    // A text may give a port for the sake of a Service.
    let limits_port =
        |leaf: &Leaf<'_>| leaf.key == "port" && demands.mention_near(&plain_text(leaf.value), &POLICY_WORDS);
    let has_ports = leaves(part).iter().any(limits_port);
    // A text that only says "DNS" leaves it to the student how to select the name servers.
    let is_given = |branch: &Leaf<'_>| {
        let mut values = leaves(part).into_iter().filter(|leaf| leaf.pointer.starts_with(&branch.pointer));
        match branch.key {
            "ports" => has_ports,
            "to" => !is_for_dns(part, branch),
            key => !key.ends_with("Selector") || values.any(|leaf| demands.mention(&plain_text(leaf.value))),
        }
    };
    let without = |branch: Leaf<'_>| {
        let object = title_of(&part.change.after);
        let what = text!("{object} has no {name}", name = path(part, &branch.pointer));
        mistake_at(part, &branch.pointer, what, &Value::Null)
    };
    let inner = branches(part).into_iter().filter(|branch| !branch.pointer.is_empty());
    inner.filter(|branch| narrows(branch) && is_given(branch)).map(without).collect()
}

/// `field` is in a rule.
fn is_for_dns(part: &Part<'_>, field: &Leaf<'_>) -> bool {
    let rule = part.after.at_pointer(field.pointer.rsplit_once('/').map_or("", |(rule, _)| rule));
    rule["ports"].items().iter().any(|port| port["port"] == DNS_PORT)
}

/// With a dash too many, either selector is enough.
fn separated_selectors(part: &Part<'_>) -> Vec<Mistake> {
    let separated = |peers: &Leaf<'_>| {
        let selectors = peers.value.items().iter().flat_map(Json::entries);
        let apart = Value::from_iter(selectors.map(|(name, selector)| json!({name: selector})));
        let what = text!(
            "{object} has namespaceSelector and podSelector as separate items",
            object = title_of(&part.change.after)
        );
        (apart != *peers.value).then(|| mistake_at(part, &peers.pointer, what, &apart))
    };
    let is_list_of_peers = |branch: &&Leaf<'_>| {
        matches!(branch.key, "from" | "to") && branch.value.is_array() && !is_for_dns(part, branch)
    };
    branches(part).iter().filter(is_list_of_peers).filter_map(separated).collect()
}

fn wildcard_host(part: &Part<'_>, demands: &Demands) -> Option<Mistake> {
    if part.key() != "host" {
        return None;
    }
    let (first, domain) = part.after.as_str()?.split_once('.')?;
    let other = format!("*.{domain}");
    let what =
        text!("{object} has {other} as its {name}", object = title_of(&part.change.after), name = "host");
    (first != "*" && demands.mention_any(&OTHER_HOSTS)).then(|| mistake(part, what, &other.into()))
}
