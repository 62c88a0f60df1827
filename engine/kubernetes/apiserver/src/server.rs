//! The server: its configuration and its start.

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::Status;
use labkit_client::{Request, Response, Transport};
use labkit_kinds::groups::admissionregistration::{
    mutating_admission_policy_bindings, mutating_webhook_configurations,
    validating_admission_policy_bindings, validating_webhook_configurations,
};
use labkit_kinds::groups::core::namespaces;
use labkit_sim::World;

use crate::admission;
use crate::audit::{AuditConfig, Auditor};
use crate::auth::access_control::AccessControl;
use crate::config::access_options::AccessOptions;
use crate::controllers::deferred_defaults::DeferredDefaults;
use crate::controllers::endpoint_lease::EndpointLease;
use crate::controllers::on_demand::OnDemand;
use crate::controllers::{bootstrap, compaction};
use crate::endpoints::handler_chain::HandlerChain;
use crate::endpoints::shared::Shared;
use crate::extensions::Extensions;
use crate::flow_control::controller::Controller;
use crate::metrics::requests::RequestMetrics;
use crate::outbound::backends::Backends;
use crate::outbound::kubelets::Kubelets;
use crate::refusals::Refusals;
use crate::registry::Registry;
use crate::registry::address_range::AddressRange;
use crate::registry::service_allocator::ServiceAllocator;
use crate::storage::encryption::EncryptionConfig;
use crate::storage::lease::LeaseManager;
use crate::storage::{EtcdClient, Store};

/// Configuration of an API server.
#[derive(Debug, Clone)]
pub struct ServerConfig {
    /// The etcd client, which must belong to this server's component.
    pub etcd: Arc<dyn EtcdClient>,
    pub kubelets: Arc<dyn Kubelets>,
    pub backends: Arc<dyn Backends>,
    /// `--service-cluster-ip-range`. kubeadm's default is `10.96.0.0/12`.
    pub service_cluster_ip_range: String,
    /// `--event-ttl`. The default is 1 h.
    pub event_ttl: Duration,
    /// `--etcd-compaction-interval`. The default is 5 min; zero disables compaction.
    pub etcd_compaction_interval: Duration,
    /// Address for the endpoints of `default/kubernetes` in a cluster with several API servers. `None` for a single
    /// server, which uses 10.0.0.1:6443.
    pub public_address: Option<(IpAddr, u16)>,
    /// Settings for authentication, authorization and admission.
    pub access: AccessOptions,
    pub audit: AuditConfig,
    /// Receives the reasons for refused requests.
    pub refusals: Refusals,
    /// `--encryption-provider-config`. With `None`, the server skips encrypted values. With an empty configuration,
    /// requests for them fail.
    pub encryption: Option<EncryptionConfig>,
    /// The version that `/version` reports, such as `v1.35.4`. It changes nothing else.
    pub version: String,
}

/// Why the server could not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("invalid service cluster IP range {0:?}: want an IPv4 range such as 10.96.0.0/12")]
    ServiceClusterIpRange(String),
    #[error("unable to make the default objects: {0}")]
    DefaultObjects(Status),
    #[error("{0}")]
    AuditLog(String),
    #[error("{0}")]
    FrontProxy(String),
    #[error("a server starts within the scope of a component")]
    NoComponent,
}

/// `--request-timeout`: how long a request may wait for etcd.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);

/// An API server. Clones share its state.
#[derive(Clone, Debug)]
pub struct Server {
    pub(crate) chain: Arc<HandlerChain>,
}

impl Server {
    /// Starts an API server in the caller's component. Returns when the server is ready: the caches that every control
    /// plane needs are synced, and the default objects exist.
    pub fn start(world: &World, config: ServerConfig) -> BoxFuture<'_, Result<Server, StartError>> {
        Box::pin(async move {
            let component = labkit_sim::current_component().ok_or(StartError::NoComponent)?;
            config
                .access
                .check_client_authorities(&config.access.client_ca_pem)
                .map_err(StartError::FrontProxy)?;
            let auditor = Auditor::new(&component, config.audit).map_err(StartError::AuditLog)?;
            let range = config.service_cluster_ip_range;
            let range = AddressRange::parse(&range).ok_or(StartError::ServiceClusterIpRange(range))?;
            let store = Store::new(config.etcd.with_deadline(REQUEST_TIMEOUT), config.encryption);
            let leases = LeaseManager::new(config.event_ttl);
            let allocator = ServiceAllocator::new(range.clone());
            let (backends, allocators) = (config.backends, vec![Box::new(allocator) as _]);
            let registry = Arc::new(Registry::new(world, component, store, backends, allocators, leases));
            auditor.start_webhook(&registry);
            registry.start_eager_caches().await;
            let flow_controller = Controller::new(registry.clone(), config.access.flow_control);
            if config.public_address.is_some() || registry.cache(&namespaces::KIND).revision() > 1 {
                // Start these caches now if webhooks or policies may already exist, or if another server may create
                // them. Otherwise each cache starts when the first object of its kind is created.
                registry.start_cache(&mutating_admission_policy_bindings::KIND);
                registry.start_cache(&mutating_webhook_configurations::KIND);
                registry.start_cache(&validating_webhook_configurations::KIND);
                registry.start_cache(&validating_admission_policy_bindings::KIND);
                registry.component.spawn(flow_controller.clone().start_when_stored());
            }
            let created = create_default_objects(&registry, &range, &config.access, config.public_address);
            created.await.map_err(StartError::DefaultObjects)?;
            let admission = admission::admission(&config.access.plugins);
            let access_control =
                AccessControl::new(config.access, registry.clone(), auditor.counters.clone());
            if access_control.has_rbac() {
                bootstrap::create_default_roles(&registry).await.map_err(StartError::DefaultObjects)?;
            }
            if !config.etcd_compaction_interval.is_zero() {
                let compaction = compaction::run(registry.store.clone(), config.etcd_compaction_interval);
                registry.component.spawn(compaction);
            }
            let extensions = Arc::new(Extensions::new(registry.clone()));
            let chain = HandlerChain {
                server: Arc::new(Shared {
                    registry,
                    access_control,
                    admission,
                    extensions,
                    kubelets: config.kubelets,
                    refusals: config.refusals,
                    version: config.version,
                }),
                auditor,
                on_demand: OnDemand::new(
                    DeferredDefaults::new(flow_controller.clone()),
                    range,
                    config.public_address,
                ),
                flow_controller,
                metrics: Arc::new(RequestMetrics::new(world.clock().now())),
            };
            chain.server.refusals.add_server(&chain.server);
            Ok(Server { chain: Arc::new(chain) })
        })
    }

    /// Returns the server as a Tower service. Call it in the server's component.
    pub fn transport(&self) -> Transport {
        let server = self.clone();
        Transport::new(tower::service_fn(move |request: Request| {
            let server = server.clone();
            async move { Ok::<_, Infallible>(server.handle(request).await) }
        }))
    }

    /// Handles a request. Errors become responses with a Status.
    pub fn handle(&self, request: Request) -> BoxFuture<'_, Response> {
        self.chain.handle(request)
    }
}

/// Creates the default objects, and adds the server to the endpoints of `default/kubernetes`.
async fn create_default_objects(
    registry: &Arc<Registry>,
    range: &AddressRange,
    access: &AccessOptions,
    public_address: Option<(IpAddr, u16)>,
) -> Result<(), Status> {
    let (_, port) = public_address.unwrap_or(bootstrap::SINGLE_SERVER_ADDRESS);
    bootstrap::create_default_objects(registry, range, port).await?;
    bootstrap::publish_front_proxy(registry, access).await?;
    let Some(address) = public_address else {
        return bootstrap::create_endpoints(registry, bootstrap::SINGLE_SERVER_ADDRESS).await;
    };
    let mut lease = EndpointLease::new(registry.clone(), address);
    lease.reconcile().await?;
    registry.component.spawn(lease.run());
    Ok(())
}
