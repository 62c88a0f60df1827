//! Hides from clients that a [sleeping world](labkit_sim::sleep) skips the renewals of Leases.

use labkit_api::Verb;
use labkit_sim::KeepAwake;

use super::resource_request::ResourceRequest;

/// Its node lifecycle controller knows of skipped renewals, so its watch does not need them.
const CONTROLLER_MANAGER: &str = "system:kube-controller-manager";

impl ResourceRequest {
    /// Stores the skipped renewals if the response would show them: in a Lease, or in the resource version of a list that
    /// does not go to a component.
    pub async fn catch_up(&self) {
        let world = &self.registry().world;
        let is_from_component = || {
            let agent = self.http.headers().get(http::header::USER_AGENT);
            let name = agent.and_then(|agent| agent.to_str().ok()?.split('/').next());
            name.is_some_and(|name| world.find(name).is_some())
        };
        if self.is_for_leases() || (self.info.verb == Verb::List && !is_from_component()) {
            world.sleep().catch_up().await;
        }
    }

    /// Keeps the world awake for a watch that must see every renewal.
    pub fn keep_awake(&self) -> Option<KeepAwake> {
        let sees_renewals = self.is_for_leases() && self.user.name != CONTROLLER_MANAGER;
        sees_renewals.then(|| self.registry().world.sleep().keep_awake())
    }

    pub fn is_from_control_plane(&self) -> bool {
        const USERS: [&str; 3] = ["system:kube-", "system:node:", "system:serviceaccount:kube-system:"];
        USERS.iter().any(|prefix| self.user.name.starts_with(prefix))
    }

    fn is_for_leases(&self) -> bool {
        self.http.uri().path().starts_with("/apis/coordination.k8s.io/")
    }
}
