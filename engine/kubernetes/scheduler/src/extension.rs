//! A plugin from outside this crate, which can come and go while the scheduler runs.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_sim::watch;

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, Rejection, ScorePlugin, Scores, SimpleFilter};
use crate::profile::Plugins;
use crate::reason::Reason;

/// The plugin's name in decisions.
pub(crate) const NAME: &str = "Program";

/// The built-in plugins that spread pods have the weight 4 together, so the extension can overrule them.
const WEIGHT: i64 = 10;

/// A filter and a score for all profiles. `pods` are those on the node, also the ones whose binding has not finished.
pub trait Extension: Send + Sync {
    fn filters(&self) -> bool;

    fn scores(&self) -> bool;

    /// Returns the reason if the pod must not run on the node.
    fn filter(&self, pod: &Pod, node: &Node, pods: &[&Pod]) -> Result<(), String>;

    /// Returns a score from 0 to 100.
    fn score(&self, pod: &Pod, node: &Node, pods: &[&Pod]) -> i64;

    /// Reports that the extension may now accept a pod that it has rejected.
    fn changes(&self) -> watch::Receiver<()>;
}

pub(crate) struct ExtensionPlugin(pub Arc<dyn Extension>);

impl ExtensionPlugin {
    /// Returns the plugins together with this one, or `None` if it takes no part.
    pub fn added_to<'a>(&'a self, plugins: &Plugins<'a>) -> Option<Plugins<'a>> {
        let (filters, scores) = (self.0.filters(), self.0.scores());
        let mut plugins = (filters || scores).then(|| plugins.clone())?;
        if filters {
            plugins.filters.push(self);
        }
        if scores {
            plugins.scores.push((self, WEIGHT));
        }
        Some(plugins)
    }
}

impl SimpleFilter for ExtensionPlugin {
    fn name(&self) -> &'static str {
        NAME
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        let Some(object) = &node.node else { return Ok(()) };
        self.0
            .filter(&pod.pod, object, &pods_on(node))
            .map_err(|reason| Rejection::resolvable(Reason::Extension(reason)))
    }
}

impl ScorePlugin for ExtensionPlugin {
    fn name(&self) -> &'static str {
        NAME
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _: &Cluster<'_>) -> Option<Scores> {
        let score = |node: &&NodeInfo| {
            node.node.as_ref().map_or(0, |object| self.0.score(&pod.pod, object, &pods_on(node)))
        };
        Some(Scores::normal(feasible.iter().map(score)))
    }
}

fn pods_on(node: &NodeInfo) -> Vec<&Pod> {
    node.pods.values().map(|info| &*info.pod).collect()
}
