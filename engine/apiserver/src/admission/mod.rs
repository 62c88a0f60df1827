//! Admission: plugins that change or refuse a request before it takes effect. Counterparts:
//! `k8s.io/apiserver/pkg/admission`, `pkg/kubeapiserver/options/plugins.go`.
//!
//! Every create, update, patch, delete and connect passes [`Admission::admit`], where plugins may change the object,
//! and then [`Validation`](validation::Validation), which sees the object as it will be stored. A plugin is a file here
//! and a line in [`PLUGINS`]. It reads what it needs from the request's registry. It may run more than once for a
//! request: an update runs again when another write came first.

mod always_pull_images;
mod certificate_subject_restriction;
mod default_ingress_class;
mod default_storage_class;
mod default_toleration_seconds;
mod deny_service_external_ips;
pub(crate) mod devices;
mod event_rate_limit;
mod limit_ranger;
mod namespace_lifecycle;
mod node_restriction;
mod persistent_volume_claim_resize;
pub(crate) mod plugin;
mod pod_node_selector;
mod pod_security;
mod pod_topology_labels;
mod policies;
mod priority;
pub(crate) mod reinvocation;
mod resource_quota;
mod runtime_class;
mod service_account;
pub(crate) mod settings;
mod signer_permission;
mod storage_object_in_use_protection;
mod taint_nodes_by_condition;
pub(crate) mod validation;
mod webhooks;

use plugin::{Admission, Plugin};
use settings::PluginSettings;

/// Every plugin in upstream's order.
const PLUGINS: &[fn() -> Box<dyn Plugin>] = &[
    || Box::new(namespace_lifecycle::NamespaceLifecycle),
    || Box::new(limit_ranger::LimitRanger),
    || Box::new(service_account::ServiceAccount),
    || Box::new(node_restriction::NodeRestriction),
    || Box::new(taint_nodes_by_condition::TaintNodesByCondition),
    || Box::new(always_pull_images::AlwaysPullImages),
    || Box::<pod_security::PodSecurity>::default(),
    || Box::<pod_node_selector::PodNodeSelector>::default(),
    || Box::new(priority::Priority),
    || Box::new(default_toleration_seconds::DefaultTolerationSeconds),
    || Box::<event_rate_limit::EventRateLimit>::default(),
    || Box::new(default_storage_class::DefaultStorageClass),
    || Box::new(storage_object_in_use_protection::StorageObjectInUseProtection),
    || Box::new(persistent_volume_claim_resize::PersistentVolumeClaimResize),
    || Box::new(runtime_class::RuntimeClass),
    || Box::new(signer_permission::APPROVAL),
    || Box::new(signer_permission::SIGNING),
    || Box::new(certificate_subject_restriction::CertificateSubjectRestriction),
    || Box::new(default_ingress_class::DefaultIngressClass),
    || Box::new(deny_service_external_ips::DenyServiceExternalIPs),
    || Box::new(pod_topology_labels::PodTopologyLabels),
    || Box::new(policies::MutatingAdmissionPolicy::default()),
    || Box::new(webhooks::MutatingAdmissionWebhook::default()),
    || Box::new(policies::ValidatingAdmissionPolicy::default()),
    || Box::new(webhooks::ValidatingAdmissionWebhook::default()),
    || Box::<resource_quota::ResourceQuota>::default(),
];

/// The plugins that run on a server with these settings.
pub(crate) fn admission(settings: &PluginSettings) -> Admission {
    Admission::new(PLUGINS.iter().map(|plugin| plugin()), settings).expect("the settings were checked")
}

/// Parses and checks the flags `--enable-admission-plugins`, `--disable-admission-plugins` and
/// `--admission-control-config-file`.
pub(crate) fn parse_settings(enable: &str, disable: &str, file: &str) -> Result<PluginSettings, String> {
    let names: Vec<&str> = PLUGINS.iter().map(|plugin| plugin().name()).collect();
    let mut settings = PluginSettings::parse(enable, disable, &names)?;
    settings.read_file(file, &names).map_err(|why| format!("failed to read plugin config: {why}"))?;
    Admission::new(PLUGINS.iter().map(|plugin| plugin()), &settings)?;
    Ok(settings)
}
