//! The gaps that belong to the objects of a cluster, and not to a session.

use labkit_api::{Object, ObjectKey};
use labkit_gaps::Gap;
use labkit_network::{gateway, ingress};
use labkit_text::{Text, text};

use crate::cluster::Cluster;

/// The kinds of the Gateway API, with their folders in etcd. The last four have definitions only from upstream.
const GATEWAY_KINDS: [(&str, &str); 7] = [
    ("GatewayClass", "gatewayclasses"),
    ("Gateway", "gateways"),
    ("HTTPRoute", "httproutes"),
    ("BackendTLSPolicy", "backendtlspolicies"),
    ("GRPCRoute", "grpcroutes"),
    ("ListenerSet", "listenersets"),
    ("TLSRoute", "tlsroutes"),
];

/// A gap of a pod, an Ingress or an object of the Gateway API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ObjectGap {
    pub kind: &'static str,
    pub object: ObjectKey,
    pub gap: Gap,
}

impl ObjectGap {
    pub fn text(&self) -> Text {
        text!("{kind} {name}: {gap}", kind = self.kind, name = self.object.name, gap = self.gap.text())
    }
}

impl Cluster {
    /// Returns the gaps of the objects that exist now. This sends no request.
    pub fn gaps(&self) -> Vec<ObjectGap> {
        let of_pods = self.inner.machines.values().flat_map(|machine| machine.pod_gaps());
        let mut gaps: Vec<ObjectGap> =
            of_pods.map(|(object, gap)| ObjectGap { kind: "Pod", object, gap }).collect();
        if self.has_deployment(ingress::NAMESPACE, ingress::NAME) {
            gaps.extend(self.gaps_in("Ingress", "ingress", ingress::gaps));
        }
        if self.has_deployment(gateway::NAME, gateway::NAME) {
            for (kind, plural) in GATEWAY_KINDS {
                let folder = format!("{}/{plural}", gateway::GROUP);
                gaps.extend(self.gaps_in(kind, &folder, |object| gateway::gaps(kind, object)));
            }
        }
        gaps
    }

    fn has_deployment(&self, namespace: &str, name: &str) -> bool {
        let key = format!("/registry/deployments/{namespace}/{name}");
        self.inner.etcd.as_ref().and_then(|etcd| etcd.peek(&key)).is_some_and(|found| !found.is_empty())
    }

    fn gaps_in(
        &self,
        kind: &'static str,
        folder: &str,
        gaps_of: impl Fn(&Object) -> Vec<Gap>,
    ) -> Vec<ObjectGap> {
        let stored = self.inner.etcd.as_ref().and_then(|etcd| etcd.peek(&format!("/registry/{folder}/")));
        let mut gaps = Vec::new();
        for stored in stored.unwrap_or_default() {
            let Ok(object) = serde_json::from_slice::<Object>(&stored.value) else { continue };
            gaps.extend(gaps_of(&object).into_iter().map(|gap| ObjectGap {
                kind,
                object: object.key(),
                gap,
            }));
        }
        gaps
    }
}
