//! The server and its request chain.

use std::convert::Infallible;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, LazyLock, Once};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::{Resource, Status, UserInfo, Verb};
use labkit_client::{ReadInServer, Request, Response, Transport};
use labkit_kinds::flow_control::schema::RequestDigest;
use labkit_kinds::groups::KINDS;
use labkit_kinds::groups::admissionregistration::{
    mutating_admission_policy_bindings, mutating_webhook_configurations,
    validating_admission_policy_bindings, validating_webhook_configurations,
};
use labkit_kinds::groups::core::namespaces;
use labkit_sim::World;

use crate::admission;
use crate::admission::plugin::Admission;
use crate::audit::{Audit, AuditConfig, Auditor, Target};
use crate::auth::access_control::AccessControl;
use crate::auth::authn::impersonation::impersonate;
use crate::auth::authz::Attributes;
use crate::codec::response_options::ResponseOptions;
use crate::codec::{negotiate, respond};
use crate::config::access_options::AccessOptions;
use crate::controllers::deferred_defaults::DeferredDefaults;
use crate::controllers::endpoint_lease::EndpointLease;
use crate::controllers::{bootstrap, cluster_ips, compaction};
use crate::endpoints::non_resource_paths::{self, Observed};
use crate::endpoints::query::Query;
use crate::endpoints::request_info::{self, RequestTarget};
use crate::endpoints::request_log::LoggedRequest;
use crate::endpoints::resource_request::{ResourceRequest, Warnings};
use crate::endpoints::verbs;
use crate::extensions::{Extensions, aggregation};
use crate::flow_control::controller::Controller;
use crate::flow_control::digest;
use crate::flow_control::filter::UidHeaders;
use crate::metrics::admission::WebhookTime;
use crate::metrics::requests::{FailedHandshake, RequestLabels, RequestMetrics};
use crate::outbound::backends::Backends;
use crate::outbound::kubelets::Kubelets;
use crate::registry::Registry;
use crate::registry::address_range::AddressRange;
use crate::registry::service_allocator::ServiceAllocator;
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

/// Address of a single API server.
const SINGLE_SERVER_ADDRESS: (IpAddr, u16) = (IpAddr::V4(Ipv4Addr::new(10, 0, 0, 1)), 6443);

/// An API server. Clones share its state.
#[derive(Clone, Debug)]
pub struct Server {
    pub(crate) registry: Arc<Registry>,
    access_control: Arc<AccessControl>,
    admission: Arc<Admission>,
    auditor: Arc<Auditor>,
    kubelets: Arc<dyn Kubelets>,
    extensions: Arc<Extensions>,
    metrics: Arc<RequestMetrics>,
    defaults: Arc<DeferredDefaults>,
    service_range: AddressRange,
    /// Starts [`cluster_ips::run_repairs`] at the first request to a resource.
    repairs_started: Arc<Once>,
    policy_status_started: Arc<Once>,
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
            let store = Store::new(config.etcd.with_deadline(REQUEST_TIMEOUT));
            let leases = LeaseManager::new(config.event_ttl);
            let allocator = ServiceAllocator::new(range.clone());
            let (backends, allocators) = (config.backends.clone(), vec![Box::new(allocator) as _]);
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
            let (_, port) = config.public_address.unwrap_or(SINGLE_SERVER_ADDRESS);
            let made = async {
                bootstrap::create_default_objects(&registry, &range, port).await?;
                bootstrap::publish_front_proxy(&registry, &config.access).await?;
                let Some(address) = config.public_address else {
                    return bootstrap::create_endpoints(&registry, SINGLE_SERVER_ADDRESS).await;
                };
                let mut lease = EndpointLease::new(registry.clone(), address);
                lease.reconcile().await?;
                registry.component.spawn(lease.run());
                Ok(())
            };
            made.await.map_err(StartError::DefaultObjects)?;
            let admission = Arc::new(admission::admission(&config.access.plugins));
            let access_control =
                Arc::new(AccessControl::new(config.access, registry.clone(), auditor.counters.clone()));
            if access_control.has_rbac() {
                bootstrap::create_default_roles(&registry).await.map_err(StartError::DefaultObjects)?;
            }
            if !config.etcd_compaction_interval.is_zero() {
                let compaction = compaction::run(registry.store.clone(), config.etcd_compaction_interval);
                registry.component.spawn(compaction);
            }
            Ok(Server {
                extensions: Arc::new(Extensions::new(registry.clone(), config.backends)),
                registry,
                access_control,
                admission,
                auditor,
                kubelets: config.kubelets,
                metrics: Arc::new(RequestMetrics::new(world.clock().now())),
                defaults: Arc::new(DeferredDefaults::new(flow_controller)),
                service_range: range,
                policy_status_started: Arc::new(Once::new()),
                repairs_started: Arc::new(Once::new()),
            })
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
    pub fn handle(&self, mut request: Request) -> BoxFuture<'_, Response> {
        Box::pin(async move {
            if request.extensions().get::<FailedHandshake>().is_some() {
                self.metrics.record_failed_handshake();
                return respond::page_not_found();
            }
            let options = ResponseOptions::from_request(&request);
            let accepted = request.headers().get(http::header::ACCEPT).cloned();
            let logged = LoggedRequest::start(&request);
            let user = self.access_control.authenticate(&mut request).await;
            let audit = self.auditor.begin(&mut request, &user);
            let mut uids = UidHeaders::default();
            let answer = match audit.wait_for_first_event().await.and(user) {
                Ok(user) => self.run_handler_chain(request, user, &audit, &mut uids).await,
                Err(status) => Err(status),
            };
            let response = answer.unwrap_or_else(|status| {
                audit.set_response_status(&status);
                let headers = accepted.map(|accepted| (http::header::ACCEPT, accepted)).into_iter().collect();
                respond::status(negotiate::status_encoding(&headers), &status)
            });
            let response = options.apply(audit.end(uids.add_to(response)).await);
            if let Some(logged) = logged {
                logged.end(response.status().as_u16());
            }
            response
        })
    }

    async fn run_handler_chain(
        &self,
        mut request: Request,
        user: UserInfo,
        audit: &Audit,
        uids: &mut UidHeaders,
    ) -> Result<Response, Status> {
        self.metrics.record_user(&user.name);
        let flow_control = &self.defaults.controller.flow_control;
        let reject = |series, response| {
            self.metrics.record_rejection(series);
            Ok(response)
        };
        let user = impersonate(&self.access_control, request.headers_mut(), user, audit).await?;
        let query = Query::parse(request.uri().query());
        let served = self.extensions.served_kinds(request.uri().path()).await;
        if let Some(api) = served.aggregated_api_at(request.uri().path()) {
            let target = Target::of(request.method(), request.uri().path(), &query);
            let _seat = match flow_control
                .admit(&digest::of_target(&user, &target), &query, audit, uids)
                .await
            {
                Ok(seat) => seat,
                Err(busy) => return reject(RequestLabels::from_method(request.method()), busy.response()),
            };
            let (access, request) = (&self.access_control, (request, user));
            return aggregation::proxy::forward(access, &self.extensions, api, request, &query, audit).await;
        }
        crate::controllers::policy_status::start_for(&request, &self.extensions, &self.policy_status_started);
        let target = request_info::parse(request.method(), request.uri().path(), &query, &served)?;
        let (parts, body) = request.into_parts();
        match target {
            RequestTarget::Path(path) => {
                let verb = parts.method.as_str().to_lowercase();
                let digest =
                    RequestDigest { user: &user, verb: &verb, path: parts.uri.path(), resource: None };
                let _seat = match flow_control.admit(&digest, &query, audit, uids).await {
                    Ok(seat) => seat,
                    Err(busy) => return reject(RequestLabels::from_method(&parts.method), busy.response()),
                };
                let attributes = || Attributes::of_path(&user, &parts.method, parts.uri.path());
                self.access_control.authorize_request(audit, attributes).await?;
                let observed =
                    Observed { requests: &self.metrics, admission: &self.admission.metrics, flow_control };
                non_resource_paths::serve(&self.access_control, observed, &served, &parts, &path, &query)
                    .await
            }
            RequestTarget::Resource(info) => {
                let mut query = query;
                if info.verb == Verb::Watch && !info.name.is_empty() {
                    query.add_name_selector(&info.name);
                }
                let clock = self.registry.world.clock();
                let (series, began) =
                    (RequestLabels::from_request(&info, &parts.headers, &query), clock.elapsed());
                let digest = digest::of_resource(&user, &info, parts.uri.path());
                let _seat = match flow_control.admit(&digest, &query, audit, uids).await {
                    Ok(seat) => seat,
                    Err(busy) => return reject(series, busy.response()),
                };
                let queued = clock.elapsed().saturating_sub(began);
                let attributes = || Attributes::of_resource(&user, &info, &query);
                self.access_control.authorize_request(audit, attributes).await?;
                if info.verb == Verb::Create && served.is_terminating(info.kind) {
                    let why = "create not allowed while custom resource definition is terminating";
                    return Err(Status::failure(405, "MethodNotAllowed", why));
                }
                if DeferredDefaults::are_needed_by(&info, &user, &body) {
                    let stored = self.defaults.store(&self.registry, &info).await;
                    // Reads work even if etcd accepts no writes. The next request tries again.
                    if !matches!(info.verb, Verb::Get | Verb::List | Verb::Watch) {
                        stored?;
                    }
                }
                let webhook_time = WebhookTime::default();
                let warning = info.kind.deprecation.map(str::to_owned);
                let (registry, kubelets) = (self.registry.clone(), self.kubelets.clone());
                let request = ResourceRequest {
                    registry,
                    kubelets,
                    backends: self.extensions.aggregation.backends.clone(),
                    access_control: self.access_control.clone(),
                    admission: self.admission.clone(),
                    info: *info,
                    uri: parts.uri,
                    query,
                    headers: parts.headers,
                    body,
                    user,
                    served,
                    extensions: self.extensions.clone(),
                    warnings: Warnings::default(),
                    webhook_time: webhook_time.clone(),
                    audit: audit.clone(),
                    is_read_in_server: parts.extensions.get::<ReadInServer>().is_some(),
                };
                let under_way = self.metrics.track_in_flight(request.info.verb);
                self.repairs_started.call_once(|| {
                    let run = cluster_ips::run_repairs(self.registry.clone(), self.service_range.clone());
                    drop(self.registry.component.spawn(run));
                });
                let (warnings, encoding) = (request.warnings.clone(), request.encoding());
                let answer = verbs::dispatch(request).await;
                drop(under_way);
                let warnings: Vec<String> = warning.into_iter().chain(warnings.take()).collect();
                let response = answer.unwrap_or_else(|status| {
                    audit.set_response_status(&status);
                    respond::status(encoding, &status)
                });
                let (took, waited) = (clock.elapsed().saturating_sub(began), queued + webhook_time.get());
                Ok(respond::add_warnings(self.metrics.record(series, response, took, waited), &warnings))
            }
        }
    }
}

/// Returns the resources of all stored built-in kinds.
pub fn resources() -> &'static [Resource] {
    static RESOURCES: LazyLock<Vec<Resource>> =
        LazyLock::new(|| KINDS.iter().filter(|kind| kind.is_stored()).map(|kind| kind.resource()).collect());
    &RESOURCES
}
