//! Starts controllers and stores default objects at the first request that needs them, so that a server boots quickly.

use std::net::IpAddr;
use std::sync::{Arc, Once};

use labkit_api::{Status, Verb};
use labkit_client::Request;
use labkit_sim::effects;

use super::deferred_defaults::DeferredDefaults;
use super::{bootstrap, cluster_ips, policy_status};
use crate::endpoints::resource_request::ResourceRequest;
use crate::extensions::Extensions;
use crate::registry::address_range::AddressRange;

#[derive(Debug)]
pub(crate) struct OnDemand {
    defaults: DeferredDefaults,
    service_range: AddressRange,
    public_address: Option<(IpAddr, u16)>,
    repairs: Once,
    policy_status: Once,
}

impl OnDemand {
    pub fn new(
        defaults: DeferredDefaults,
        service_range: AddressRange,
        public_address: Option<(IpAddr, u16)>,
    ) -> OnDemand {
        OnDemand { defaults, service_range, public_address, repairs: Once::new(), policy_status: Once::new() }
    }

    /// Starts the controller of policies at the first request that writes a policy.
    pub fn before_routing(&self, request: &Request, extensions: &Arc<Extensions>) {
        if policy_status::is_needed_by(request) {
            let run = || effects::unobserved(policy_status::run(extensions.clone()));
            self.policy_status.call_once(|| drop(extensions.registry.component.spawn(run())));
        }
    }

    /// Stores the default objects that a request could miss. The first request also starts the repair of ClusterIPs.
    pub async fn before_handler(&self, request: &ResourceRequest) -> Result<(), Status> {
        let (registry, info) = (request.registry(), &request.info);
        if DeferredDefaults::are_needed_by(info, &request.user, request.http.body()) {
            let stored = effects::unobserved(self.defaults.store(registry, info)).await;
            // Reads work even if etcd accepts no writes. The next request tries again.
            if !matches!(info.verb, Verb::Get | Verb::List | Verb::Watch) {
                stored?;
            }
        }
        let is_deletion =
            matches!(info.verb, Verb::Delete | Verb::DeleteCollection) && info.kind.kind == "Service";
        if is_deletion
            && info.namespace == bootstrap::NAMESPACE
            && ["", bootstrap::NAME].contains(&&*info.name)
        {
            let range = self.service_range.clone();
            registry.component.spawn(bootstrap::restore_service(
                registry.clone(),
                range,
                self.public_address,
            ));
        }
        let run =
            || effects::unobserved(cluster_ips::run_repairs(registry.clone(), self.service_range.clone()));
        self.repairs.call_once(|| drop(registry.component.spawn(run())));
        Ok(())
    }
}
