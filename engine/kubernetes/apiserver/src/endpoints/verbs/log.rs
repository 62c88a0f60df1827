//! Container logs, read from the kubelet of the pod's node. Counterpart: `pkg/registry/core/pod/rest/log.go`.

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_api::{GroupVersionKind, Status, StatusCause};
use labkit_client::{Pipe, Response};
use labkit_kinds::groups::core::pods;
use labkit_kinds::validation::field;

use super::connect;
use crate::endpoints::resource_request::ResourceRequest;
use crate::endpoints::streams::{body, upgrade};
use crate::outbound::kubelets::LogRequest;

pub(super) fn log(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let mut options = LogRequest {
            namespace: namespace.clone(),
            pod: name.clone(),
            container: String::new(),
            follow: request.query.is_true("follow"),
            previous: request.query.is_true("previous"),
            tail_lines: request.query.number("tailLines")?,
            since_seconds: request.query.number("sinceSeconds")?,
            since_time: since_time(request.query.get("sinceTime"))?,
            limit_bytes: request.query.number("limitBytes")?,
            timestamps: request.query.is_true("timestamps"),
        };
        let problems = validate_log_options(&options);
        if !problems.is_empty() {
            let gvk = GroupVersionKind::new("", "v1", "PodLogOptions");
            return Err(Status::invalid(&gvk, name, problems));
        }
        let pod = request.registry().get(&pods::KIND, namespace, name, -1).await?.object();
        options.container = connect::container(&pod, request.query.get("container"))?;
        let node = pod.str_at(&["spec", "nodeName"]).unwrap_or_default();
        if node.is_empty() {
            // Upstream returns an empty response for a pod that is not scheduled.
            return Ok(crate::codec::respond::full_response(
                http::StatusCode::NO_CONTENT,
                "text/plain",
                bytes::Bytes::new(),
            ));
        }
        let warnings = request.server.kubelets.log_warnings(node, &options);
        let body = request.server.kubelets.container_logs(node, options).await?;
        if upgrade::is_requested(request.http.headers()) {
            let protocol = upgrade::negotiate(request.http.headers(), body::PROTOCOLS)?;
            let (client, own) = Pipe::pair();
            labkit_sim::spawn(body::send(own, body));
            return Ok(upgrade::switch(protocol, client));
        }
        let response = http::Response::builder().header(http::header::CONTENT_TYPE, "text/plain");
        Ok(crate::codec::respond::add_warnings(response.body(body).expect("the header is valid"), &warnings))
    })
}

fn since_time(text: &str) -> Result<Option<Timestamp>, Status> {
    if text.is_empty() {
        return Ok(None);
    }
    let message = || {
        format!("parsing time {text:?} as \"2006-01-02T15:04:05Z07:00\": cannot parse {text:?} as \"2006\"")
    };
    text.parse().map(Some).map_err(|_| Status::bad_request(message()))
}

fn validate_log_options(options: &LogRequest) -> Vec<StatusCause> {
    let mut problems = Vec::new();
    let mut check = |name: &str, value: Option<i64>, least: i64| {
        if let Some(value) = value.filter(|value| *value < least) {
            let detail =
                if least == 0 { "must be greater than or equal to 0" } else { "must be greater than 0" };
            problems.push(field::invalid(name, value, detail));
        }
    };
    check("tailLines", options.tail_lines, 0);
    check("limitBytes", options.limit_bytes, 1);
    check("sinceSeconds", options.since_seconds, 1);
    if options.since_seconds.is_some() && options.since_time.is_some() {
        let detail = "at most one of `sinceTime` or `sinceSeconds` may be specified";
        problems.push(field::forbidden("", detail));
    }
    problems
}
