//! TaintToleration: rejects nodes with NoSchedule or NoExecute taints that the pod does not tolerate. Untolerated
//! PreferNoSchedule taints lower the score. Counterpart: `plugins/tainttoleration`.

use k8s_openapi::api::core::v1::{Pod, Taint};
use labkit_client::taints::{self, tolerates};

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{
    Cluster, ClusterEvent, Rejection, ScorePlugin, Scores, SimpleFilter, node_passes_now,
};
use crate::reason::Reason;

pub(super) struct TaintToleration;

impl SimpleFilter for TaintToleration {
    fn name(&self) -> &'static str {
        "TaintToleration"
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        match untolerated_taint(pod, node) {
            None => Ok(()),
            Some(taint) => Err(Rejection::unresolvable(Reason::Taint { taint: taints::notation(taint) })),
        }
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let tolerations = |pod: &Pod| pod.spec.as_ref().and_then(|spec| spec.tolerations.clone());
        match event {
            ClusterEvent::PodUpdated { old, new } => tolerations(old) != tolerations(new),
            _ => node_passes_now(self, pod, event),
        }
    }
}

impl ScorePlugin for TaintToleration {
    fn name(&self) -> &'static str {
        "TaintToleration"
    }

    /// Counts the PreferNoSchedule taints that the pod does not tolerate.
    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _cluster: &Cluster<'_>) -> Option<Scores> {
        let count = |node: &&NodeInfo| {
            let soft = node.taints().iter().filter(|taint| taint.effect == "PreferNoSchedule");
            soft.filter(|taint| !is_tolerated(pod, taint)).count() as i64
        };
        Some(Scores::scaled(feasible.iter().map(count), true))
    }
}

/// Returns the first taint that keeps the pod off the node.
pub(super) fn untolerated_taint<'a>(pod: &PodInfo, node: &'a NodeInfo) -> Option<&'a Taint> {
    let mut hard =
        node.taints().iter().filter(|taint| taint.effect == "NoSchedule" || taint.effect == "NoExecute");
    hard.find(|taint| !is_tolerated(pod, taint))
}

fn is_tolerated(pod: &PodInfo, taint: &Taint) -> bool {
    pod.tolerations().iter().any(|toleration| tolerates(toleration, taint))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{State, node, node_info, pod};
    use serde_json::{Value, json};
    use std::sync::Arc;

    #[track_caller]
    fn check(tolerations: Value, taint: Value, expected: Result<(), &str>) {
        let info = PodInfo::new(Arc::new(pod("a", json!({"containers": [], "tolerations": tolerations}))));
        let node = node_info(node("n1", json!({"spec": {"taints": [taint]}})), &[]);
        let got = TaintToleration.filter(&info, &node).map_err(|rejection| rejection.messages().join(", "));
        assert_eq!(got, expected.map_err(str::to_owned));
    }

    #[test]
    fn no_schedule_taints_need_a_toleration() {
        let gpu = || json!({"key": "gpu", "value": "true", "effect": "NoSchedule"});
        let unreachable = || json!({"key": "node.kubernetes.io/unreachable", "effect": "NoExecute"});
        check(json!([]), gpu(), Err("node(s) had untolerated taint(s)"));
        check(json!([]), unreachable(), Err("node(s) had untolerated taint(s)"));
        check(json!([{"key": "gpu", "value": "true"}]), gpu(), Ok(()));
        check(json!([{"key": "gpu", "value": "no"}]), gpu(), Err("node(s) had untolerated taint(s)"));
        check(json!([{"key": "gpu", "operator": "Exists", "effect": "NoSchedule"}]), gpu(), Ok(()));
        check(
            json!([{"key": "gpu", "operator": "Exists", "effect": "NoExecute"}]),
            gpu(),
            Err("node(s) had untolerated taint(s)"),
        );
        check(json!([{"operator": "Exists"}]), unreachable(), Ok(()));
        check(json!([]), json!({"key": "old", "effect": "PreferNoSchedule"}), Ok(()));
    }

    #[test]
    fn a_prefer_no_schedule_taint_lowers_the_score() {
        let info = PodInfo::new(Arc::new(pod("a", json!({"containers": []}))));
        let soft = json!({"spec": {"taints": [{"key": "old", "effect": "PreferNoSchedule"}]}});
        let nodes = [node_info(node("n1", soft), &[]), node_info(node("n2", json!({})), &[])];
        let scores = State::of(nodes).scores(&TaintToleration, &info).unwrap();
        assert_eq!(scores, Scores { raw: vec![1, 0], normalized: vec![0, 100] });
    }
}
