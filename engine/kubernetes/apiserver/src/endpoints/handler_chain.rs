//! The steps that every request passes: authentication, audit, impersonation, routing, flow control, authorization, and
//! then its handler. Counterpart: `DefaultBuildHandlerChain` in `k8s.io/apiserver/pkg/server/config.go`.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::{Status, UserInfo, Verb};
use labkit_client::{Caller, Request, Response};
use labkit_kinds::flow_control::schema::RequestDigest;

use super::non_resource_paths::{self, Observed};
use super::query::Query;
use super::request_info::{self, RequestInfo, RequestTarget};
use super::request_log::LoggedRequest;
use super::resource_request::{ResourceRequest, Warnings};
use super::shared::Shared;
use super::verbs;
use crate::audit::{Audit, Auditor, Target};
use crate::auth::authn::impersonation::impersonate;
use crate::auth::authz::Attributes;
use crate::codec::response_options::ResponseOptions;
use crate::codec::{negotiate, respond};
use crate::controllers::on_demand::OnDemand;
use crate::extensions::aggregation::{AggregatedApi, proxy};
use crate::extensions::served_kinds::ServedKinds;
use crate::flow_control::controller::Controller;
use crate::flow_control::digest;
use crate::flow_control::filter::UidHeaders;
use crate::metrics::admission::WebhookTime;
use crate::metrics::requests::{FailedHandshake, RequestLabels, RequestMetrics};

#[derive(Debug)]
pub(crate) struct HandlerChain {
    pub server: Arc<Shared>,
    pub auditor: Arc<Auditor>,
    pub flow_controller: Arc<Controller>,
    pub on_demand: OnDemand,
    pub metrics: Arc<RequestMetrics>,
}

impl HandlerChain {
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
            let user = self.server.access_control.authenticate(&mut request).await;
            let audit = self.auditor.begin(&mut request, &user);
            let mut uids = UidHeaders::default();
            let answer = match audit.wait_for_first_event().await.and(user) {
                Ok(user) => self.handle_authenticated(request, user, &audit, &mut uids).await,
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

    async fn handle_authenticated(
        &self,
        mut request: Request,
        user: UserInfo,
        audit: &Audit,
        uids: &mut UidHeaders,
    ) -> Result<Response, Status> {
        let Shared { registry, access_control, admission, extensions, .. } = &*self.server;
        self.metrics.record_user(&user.name);
        let user = impersonate(access_control, request.headers_mut(), user, audit).await?;
        if let Some(caller) = request.extensions().get::<Caller>() {
            caller.set_acting_user(&user);
        }
        let mut query = Query::parse(request.uri().query());
        let timeout = query.get("timeout");
        if !timeout.is_empty() {
            let invalid =
                |why| Status::bad_request(format!("invalid timeout specified in the request URL - {why}"));
            labkit_api::duration::parse_duration(timeout).map_err(invalid)?;
        }
        let served = extensions.served_kinds(request.uri().path()).await;
        self.on_demand.before_routing(&request, extensions);
        let route = Route::find(&request, &mut query, &served)?;

        let (flow_control, clock) = (&self.flow_controller.flow_control, registry.world.clock());
        let (labels, began) = (route.labels(&request, &query), clock.elapsed());
        let _seat = match flow_control.admit(&route.digest(&request, &user), &query, audit, uids).await {
            Ok(seat) => seat,
            Err(busy) => {
                self.metrics.record_rejection(labels);
                return Ok(busy.response());
            }
        };
        let queued = clock.elapsed().saturating_sub(began);
        let attributes = || route.attributes(&request, &user, &query);
        if let Err(denial) = access_control.authorize_request(audit, attributes).await {
            self.server.refusals.note_denial(clock.elapsed(), attributes());
            return Err(denial);
        }

        match route {
            Route::Aggregated(api, _) => proxy::forward(registry, api, request, user).await,
            Route::Path { segments, .. } => {
                let observed =
                    Observed { requests: &self.metrics, admission: &admission.metrics, flow_control };
                non_resource_paths::serve(
                    access_control,
                    observed,
                    &served,
                    request.headers(),
                    &segments,
                    &query,
                    &self.server.version,
                )
                .await
            }
            Route::Resource(info) => {
                let request = ResourceRequest {
                    server: self.server.clone(),
                    served,
                    http: request,
                    info: *info,
                    query,
                    user,
                    audit: audit.clone(),
                    warnings: Warnings::default(),
                    webhook_time: WebhookTime::default(),
                    refusal: Default::default(),
                };
                request.catch_up().await;
                self.serve_resource(request, labels, began, queued).await
            }
        }
    }

    /// Runs the handler of the request's verb, and records its metrics. The request waited for a seat for `queued`.
    async fn serve_resource(
        &self,
        request: ResourceRequest,
        labels: RequestLabels,
        began: Duration,
        queued: Duration,
    ) -> Result<Response, Status> {
        let RequestInfo { verb, kind, .. } = request.info;
        if verb == Verb::Create && request.served.is_terminating(kind) {
            let why = "create not allowed while custom resource definition is terminating";
            return Err(Status::failure(405, "MethodNotAllowed", why));
        }
        self.on_demand.before_handler(&request).await?;
        let (audit, encoding) = (request.audit.clone(), request.encoding());
        let (warnings, webhook_time) = (request.warnings.clone(), request.webhook_time.clone());
        let in_flight = self.metrics.track_in_flight(verb);
        let encrypted = self.server.registry.store.encrypted.as_ref().filter(|_| verb != Verb::Create);
        let key = encrypted.map(|_| (request.info.namespace.clone(), request.info.name.clone()));
        let mut answer = verbs::dispatch(request).await;
        if let Some((encrypted, (namespace, name))) = encrypted.zip(key) {
            answer = encrypted.check_readable(kind, &namespace, &name).and(answer);
        }
        drop(in_flight);
        let response = answer.unwrap_or_else(|status| {
            audit.set_response_status(&status);
            respond::status(encoding, &status)
        });
        let took = self.server.registry.world.clock().elapsed().saturating_sub(began);
        let response = self.metrics.record(labels, response, took, queued + webhook_time.get());
        let warnings: Vec<String> =
            kind.deprecation.map(str::to_owned).into_iter().chain(warnings.take()).collect();
        Ok(respond::add_warnings(response, &warnings))
    }
}

/// The handler that a request goes to.
enum Route<'a> {
    /// Another server, whose kinds are unknown here.
    Aggregated(&'a AggregatedApi, Box<Target>),
    /// A non-resource path. Its verb is the HTTP method in lower case.
    Path {
        verb: String,
        segments: Vec<String>,
    },
    Resource(Box<RequestInfo>),
}

impl<'a> Route<'a> {
    /// For a watch of one object, this adds its name to the field selector of the query.
    fn find(request: &Request, query: &mut Query, served: &'a ServedKinds) -> Result<Route<'a>, Status> {
        let (method, path) = (request.method(), request.uri().path());
        if let Some(api) = served.aggregated_api_at(path) {
            return Ok(Route::Aggregated(api, Box::new(Target::of(method, path, query))));
        }
        Ok(match request_info::parse(method, path, query, served)? {
            RequestTarget::Path(segments) => Route::Path { verb: method.as_str().to_lowercase(), segments },
            RequestTarget::Resource(info) => {
                if info.verb == Verb::Watch && !info.name.is_empty() {
                    query.add_name_selector(&info.name);
                }
                Route::Resource(info)
            }
        })
    }

    /// Describes the request for metrics.
    fn labels(&self, request: &Request, query: &Query) -> RequestLabels {
        match self {
            Route::Resource(info) => RequestLabels::from_request(info, request.headers(), query),
            Route::Aggregated(..) | Route::Path { .. } => RequestLabels::from_method(request.method()),
        }
    }

    /// Describes the request for flow control.
    fn digest<'b>(&'b self, request: &'b Request, user: &'b UserInfo) -> RequestDigest<'b> {
        let path = request.uri().path();
        match self {
            Route::Aggregated(_, target) => digest::of_target(user, target),
            Route::Path { verb, .. } => RequestDigest { user, verb, path, resource: None },
            Route::Resource(info) => digest::of_resource(user, info, path),
        }
    }

    /// Describes the request for authorization.
    fn attributes(&self, request: &Request, user: &UserInfo, query: &Query) -> Attributes {
        match self {
            Route::Aggregated(..) => proxy::attributes(user, request, query),
            Route::Path { .. } => Attributes::of_path(user, request.method(), request.uri().path()),
            Route::Resource(info) => Attributes::of_resource(user, info, query),
        }
    }
}
