//! `partition`, `delay` and `drop`: faults of links, written as `etcd1 | etcd2, etcd3`. Healing removes the network
//! rules.

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_sim::Rule;

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::target::Target;

/// One side of a link.
#[derive(Default)]
struct Group {
    /// Names for the report.
    names: BTreeSet<String>,
    components: BTreeSet<String>,
}

pub(super) fn inject_partition(cluster: &Cluster, link: &str) -> Result<(String, Remedy), FaultError> {
    let groups = groups(cluster, link)?;
    let text = text(&groups);
    let groups = groups.into_iter().map(|group| group.components).collect();
    let rule = cluster.world().network().add(Rule::Partition { groups });
    Ok((text, Remedy::RemoveRules(vec![rule])))
}

pub(super) fn inject_delay(
    cluster: &Cluster,
    link: &str,
    by: Duration,
) -> Result<(String, Remedy), FaultError> {
    add_rule_for_each_pair(cluster, link, |from, to| Rule::Delay { from: Some(from), to: Some(to), by })
}

pub(super) fn inject_drop(
    cluster: &Cluster,
    link: &str,
    probability: f64,
) -> Result<(String, Remedy), FaultError> {
    if !(0.0..=1.0).contains(&probability) {
        return Err(FaultError::BadProbability(probability));
    }
    add_rule_for_each_pair(cluster, link, |from, to| Rule::Drop {
        from: Some(from),
        to: Some(to),
        probability,
    })
}

fn add_rule_for_each_pair(
    cluster: &Cluster,
    link: &str,
    rule: impl Fn(String, String) -> Rule,
) -> Result<(String, Remedy), FaultError> {
    let groups = groups(cluster, link)?;
    let mut rules = Vec::new();
    for (index, group) in groups.iter().enumerate() {
        let others = groups
            .iter()
            .enumerate()
            .filter(|(other, _)| *other != index)
            .flat_map(|(_, group)| &group.components);
        for to in others {
            for from in &group.components {
                rules.push(cluster.world().network().add(rule(from.clone(), to.clone())));
            }
        }
    }
    Ok((text(&groups), Remedy::RemoveRules(rules)))
}

fn groups(cluster: &Cluster, link: &str) -> Result<Vec<Group>, FaultError> {
    let groups: Vec<Group> =
        link.split('|').map(|group| members(cluster, group)).collect::<Result<_, _>>()?;
    if groups.len() < 2 || groups.iter().any(|group| group.names.is_empty()) {
        return Err(FaultError::BadLink(link.to_owned()));
    }
    Ok(groups)
}

fn members(cluster: &Cluster, group: &str) -> Result<Group, FaultError> {
    let mut members = Group::default();
    for name in group.split(',').map(str::trim).filter(|name| !name.is_empty()) {
        match cluster.resolve(name)? {
            // A fault on a machine's link also affects its processes and containers.
            Target::Node(node) => {
                let kubelet = Target::Kubelet(node.clone()).component();
                members.names.insert(kubelet.clone());
                let others = [Target::KubeProxy(node.clone()), Target::Node(node)];
                members.components.extend(others.iter().map(Target::component).chain([kubelet]));
            }
            target @ Target::Plugin(..) => return Err(FaultError::NotOnNetwork(target)),
            target => {
                members.names.insert(target.component());
                members.components.insert(target.component());
            }
        }
    }
    Ok(members)
}

fn text(groups: &[Group]) -> String {
    let group = |group: &Group| group.names.iter().cloned().collect::<Vec<_>>().join(", ");
    groups.iter().map(group).collect::<Vec<_>>().join(" | ")
}
