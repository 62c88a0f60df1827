//! The filters of one decision. They are prepared once, and can account for pods that are added or removed for a trial.
//! Counterparts: `RunPreFilterPlugins`, `RunFilterPlugins`.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, FilterPlugin, NodeFilter, Rejection};
use crate::reason::Reason;

/// The name of the plugin that rejects nodes, and its reasons.
pub(crate) type Rejected = (&'static str, Rejection);

pub(crate) struct Filters<'a> {
    /// The plugins that allow only some nodes, each with the names of the allowed nodes.
    named: Vec<(&'static str, BTreeSet<String>)>,
    filters: Vec<(&'static str, Box<dyn NodeFilter + 'a>)>,
}

impl<'a> Filters<'a> {
    /// Prepares the plugins that may reject a node for this pod. The error rejects all nodes.
    pub fn prepare(
        plugins: &[&'a dyn FilterPlugin],
        pod: &'a PodInfo,
        cluster: &'a Cluster<'a>,
    ) -> Result<Filters<'a>, Rejected> {
        let named = plugins.iter().filter_map(|plugin| Some((plugin.name(), plugin.node_names(pod)?)));
        let named = named.collect();
        let mut filters = Vec::new();
        for plugin in plugins {
            match plugin.prepare(pod, cluster) {
                Ok(Some(filter)) => filters.push((plugin.name(), filter)),
                Ok(None) => {}
                Err(rejection) => return Err((plugin.name(), rejection)),
            }
        }
        Ok(Filters { named, filters })
    }

    /// Returns the first rejection.
    pub fn filter(&self, node: &NodeInfo) -> Result<(), Rejected> {
        if let Some((name, _)) = self.named.iter().find(|(_, names)| !names.contains(&*node.name)) {
            return Err((name, Rejection::unresolvable(Reason::NotNamed { plugin: name })));
        }
        let mut results = self.filters.iter().map(|(name, filter)| (name, filter.filter(node)));
        match results.find_map(|(name, result)| Some((*name, result.err()?))) {
            Some(rejected) => Err(rejected),
            None => Ok(()),
        }
    }

    /// Like [`Filters::filter`], but the node must pass both with and without the nominated pods `others`, because they
    /// may still be scheduled elsewhere. Counterpart: `RunFilterPluginsWithNominatedPods`.
    pub fn filter_with_nominated_pods(
        &mut self,
        node: &NodeInfo,
        others: &[Arc<PodInfo>],
    ) -> Result<(), Rejected> {
        if !others.is_empty() {
            let mut full = node.clone();
            others.iter().for_each(|other| self.add_pod(other, &mut full));
            let result = self.filter(&full);
            others.iter().for_each(|other| self.remove_pod(other, &mut full));
            result?;
        }
        self.filter(node)
    }

    /// Adds a pod to a copy of a node.
    pub fn add_pod(&mut self, pod: &Arc<PodInfo>, node: &mut NodeInfo) {
        node.add_pod(pod.clone());
        self.filters.iter_mut().for_each(|(_, filter)| filter.add_pod(pod, node));
    }

    /// Removes a pod from a copy of a node.
    pub fn remove_pod(&mut self, pod: &PodInfo, node: &mut NodeInfo) {
        node.remove_pod(&pod.key);
        self.filters.iter_mut().for_each(|(_, filter)| filter.remove_pod(pod, node));
    }
}
