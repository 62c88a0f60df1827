//! NodeName: a pod with `spec.nodeName` fits only that node. Counterpart: `plugins/nodename`.

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Rejection, SimpleFilter};
use crate::reason::Reason;

pub(super) struct NodeName;

impl SimpleFilter for NodeName {
    fn name(&self) -> &'static str {
        "NodeName"
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        let wanted = pod.pod.spec.as_ref().and_then(|spec| spec.node_name.as_deref()).unwrap_or_default();
        if wanted.is_empty() || wanted == &*node.name {
            return Ok(());
        }
        Err(Rejection::unresolvable(Reason::OtherName))
    }
}
