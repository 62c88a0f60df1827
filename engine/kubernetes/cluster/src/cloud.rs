//! `cloud: {}`: makes the nodes instances of a simulated cloud, and starts the cloud controller manager.

use labkit_api::UserInfo;
use labkit_client::Client;
use labkit_network::cloud::{self, Cloud, CloudClient, Instance};
use labkit_sim::Component;

use crate::cluster::{BootError, Cluster};
use crate::layout::{control_plane_nodes, node_configs};
use crate::spec::ClusterSpec;

/// The instances are in these zones, in turn.
const ZONES: [&str; 3] = ["lab-1a", "lab-1b", "lab-1c"];

/// Returns the cloud of a new cluster, if it has one.
pub(crate) fn create(spec: &ClusterSpec) -> Option<Cloud> {
    spec.cloud.as_ref()?;
    let (cloud, masters) = (Cloud::default(), control_plane_nodes(spec));
    for (node, zone) in node_configs(spec).zip(ZONES.into_iter().cycle()) {
        let is_backend = !masters.contains(&node.name);
        let instance = Instance { zone, address: node.internal_ip, is_running: true, is_backend };
        cloud.state().instances.insert(node.name, instance);
    }
    Some(cloud)
}

impl Cluster {
    pub(crate) fn start_cloud_controllers(&self, component: &Component) {
        let cloud = self.inner.cloud.as_ref().expect("targets are in the spec");
        let api = CloudClient::new(cloud, self.world(), component.name());
        let client = |account| self.cloud_controller_client(component, account);
        component.spawn(cloud::run_node_controller(client("node-controller"), api.clone()));
        component.spawn(cloud::run_route_controller(client("route-controller"), api.clone()));
        component.spawn(cloud::run_service_controller(client("service-controller"), api));
    }

    /// `loadBalancers: true` without a cloud: starts only the service controller, which faults cannot affect.
    pub(crate) fn start_load_balancers(&self) {
        let component = self.world().component("cloudControllerManager");
        let client = self.cloud_controller_client(&component, "service-controller");
        component.spawn(cloud::run_service_controller(client, CloudClient::default()));
    }

    fn cloud_controller_client(&self, component: &Component, account: &str) -> Client {
        let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system"];
        let user = UserInfo::new(&format!("system:serviceaccount:kube-system:{account}"), &groups);
        self.client_as(component.name(), user).with_user_agent("cloud-controller-manager")
    }

    /// Tells the cloud that a machine goes on or off. Fails if its instance was deleted.
    pub(crate) fn set_instance_running(&self, node: &str, is_running: bool) -> Result<(), BootError> {
        let Some(mut cloud) = self.inner.cloud.as_ref().map(Cloud::state) else { return Ok(()) };
        let instance = cloud.instances.get_mut(node);
        instance.ok_or_else(|| BootError::Refused(format!("the instance {node} was deleted")))?.is_running =
            is_running;
        Ok(())
    }
}
