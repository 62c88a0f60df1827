//! The list of controllers: their names, which `--controllers` uses, and their entry points.

use futures::future::BoxFuture;

use crate::context::Context;

/// An entry of the list.
pub(crate) struct Controller {
    pub name: &'static str,
    /// Name of the service account in kube-system that the controller uses with `--use-service-account-credentials`. If
    /// it is empty, the controller always uses the identity of the process.
    pub account: &'static str,
    /// Runs the controller. Never returns.
    pub run: fn(Context) -> BoxFuture<'static, ()>,
}

macro_rules! controllers {
    ($($name:literal as $account:literal => $run:path,)*) => {
        &[$(Controller { name: $name, account: $account, run: |context| Box::pin($run(context)) },)*]
    };
}

pub(crate) const CONTROLLERS: &[Controller] = controllers! {
    "deployment-controller" as "deployment-controller" => crate::deployment::run,
    "replicaset-controller" as "replicaset-controller" => crate::replica_set::run,
    "namespace-controller" as "namespace-controller" => crate::namespace::run,
    "serviceaccount-controller" as "service-account-controller" => crate::service_account::run,
    "serviceaccount-token-controller" as "" => crate::service_account_token::run,
    "endpointslice-controller" as "endpointslice-controller" => crate::endpoint_slice::run,
    "endpointslice-mirroring-controller" as "endpointslicemirroring-controller" => crate::endpoint_slice::mirroring::run,
    "node-ipam-controller" as "node-controller" => crate::node_ipam::run,
    "node-lifecycle-controller" as "node-controller" => crate::node_lifecycle::run,
    "taint-eviction-controller" as "node-controller" => crate::taint_eviction::run,
    "pod-garbage-collector-controller" as "pod-garbage-collector" => crate::pod_garbage_collector::run,
    "certificatesigningrequest-signing-controller" as "certificate-controller" => crate::certificate_signing::run,
    "certificatesigningrequest-cleaner-controller" as "certificate-controller" => crate::certificate_cleaner::run,
    "clusterrole-aggregation-controller" as "clusterrole-aggregation-controller" => crate::cluster_role_aggregation::run,
    "root-ca-certificate-publisher-controller" as "root-ca-cert-publisher" => crate::root_certificate::run,
    "service-cidr-controller" as "service-cidrs-controller" => crate::service_cidrs::run,
    "job-controller" as "job-controller" => crate::job::run,
    "cronjob-controller" as "cronjob-controller" => crate::cron_job::run,
    "ttl-after-finished-controller" as "ttl-after-finished-controller" => crate::ttl_after_finished::run,
    "statefulset-controller" as "statefulset-controller" => crate::stateful_set::run,
    "daemonset-controller" as "daemon-set-controller" => crate::daemon_set::run,
    "replicationcontroller-controller" as "replication-controller" => crate::replication_controller::run,
    "endpoints-controller" as "endpoint-controller" => crate::endpoints::run,
    "disruption-controller" as "disruption-controller" => crate::disruption::run,
    "horizontal-pod-autoscaler-controller" as "horizontal-pod-autoscaler" => crate::horizontal_pod_autoscaler::run,
    "resourcequota-controller" as "resourcequota-controller" => crate::resource_quota::run,
    "persistentvolume-binder-controller" as "persistent-volume-binder" => crate::persistent_volume_binder::run,
    "persistentvolumeclaim-protection-controller" as "pvc-protection-controller" => crate::persistent_volume_claim_protection::run,
    "persistentvolume-protection-controller" as "pv-protection-controller" => crate::persistent_volume_protection::run,
    "persistentvolume-attach-detach-controller" as "attachdetach-controller" => crate::persistent_volume_attach_detach::run,
    "persistentvolume-expander-controller" as "expand-controller" => crate::persistent_volume_expander::run,
    "ephemeral-volume-controller" as "ephemeral-volume-controller" => crate::ephemeral_volume::run,
    "certificatesigningrequest-approving-controller" as "certificate-controller" => crate::certificate_approving::run,
    "bootstrap-signer-controller" as "bootstrap-signer" => crate::bootstrap_tokens::signer::run,
    "token-cleaner-controller" as "token-cleaner" => crate::bootstrap_tokens::cleaner::run,
    "garbage-collector-controller" as "generic-garbage-collector" => crate::garbage_collector::run,
};

/// The older names that `--controllers` also accepts, each with the controller's name.
const ALIASES: &[(&str, &str)] = &[
    ("attachdetach", "persistentvolume-attach-detach-controller"),
    ("bootstrapsigner", "bootstrap-signer-controller"),
    ("clusterrole-aggregation", "clusterrole-aggregation-controller"),
    ("cronjob", "cronjob-controller"),
    ("csrapproving", "certificatesigningrequest-approving-controller"),
    ("csrcleaner", "certificatesigningrequest-cleaner-controller"),
    ("csrsigning", "certificatesigningrequest-signing-controller"),
    ("daemonset", "daemonset-controller"),
    ("deployment", "deployment-controller"),
    ("disruption", "disruption-controller"),
    ("endpoint", "endpoints-controller"),
    ("endpointslice", "endpointslice-controller"),
    ("endpointslicemirroring", "endpointslice-mirroring-controller"),
    ("ephemeral-volume", "ephemeral-volume-controller"),
    ("garbagecollector", "garbage-collector-controller"),
    ("horizontalpodautoscaling", "horizontal-pod-autoscaler-controller"),
    ("job", "job-controller"),
    ("namespace", "namespace-controller"),
    ("nodeipam", "node-ipam-controller"),
    ("nodelifecycle", "node-lifecycle-controller"),
    ("persistentvolume-binder", "persistentvolume-binder-controller"),
    ("persistentvolume-expander", "persistentvolume-expander-controller"),
    ("podgc", "pod-garbage-collector-controller"),
    ("pv-protection", "persistentvolume-protection-controller"),
    ("pvc-protection", "persistentvolumeclaim-protection-controller"),
    ("replicaset", "replicaset-controller"),
    ("replicationcontroller", "replicationcontroller-controller"),
    ("resourcequota", "resourcequota-controller"),
    ("root-ca-cert-publisher", "root-ca-certificate-publisher-controller"),
    ("serviceaccount", "serviceaccount-controller"),
    ("serviceaccount-token", "serviceaccount-token-controller"),
    ("statefulset", "statefulset-controller"),
    ("tokencleaner", "token-cleaner-controller"),
    ("ttl-after-finished", "ttl-after-finished-controller"),
];

/// Returns the name of the controller that has this name or alias.
pub(crate) fn canonical_name(name: &str) -> Option<&'static str> {
    let name = ALIASES.iter().find(|(alias, _)| *alias == name).map_or(name, |(_, name)| name);
    CONTROLLERS.iter().map(|controller| controller.name).find(|own| *own == name)
}

/// Returns the names of all controllers.
pub fn controller_names() -> Vec<&'static str> {
    CONTROLLERS.iter().map(|controller| controller.name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_alias_names_a_controller() {
        for (alias, name) in ALIASES {
            assert_eq!(canonical_name(alias), Some(*name));
        }
    }
}
