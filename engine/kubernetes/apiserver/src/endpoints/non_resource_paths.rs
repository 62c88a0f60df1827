//! Non-resource paths: discovery, OpenAPI, version, health and metrics.

use futures::future::BoxFuture;
use http::{HeaderMap, StatusCode};
use labkit_api::{KUBERNETES_MINOR, Status};
use labkit_client::{Metrics, Response};
use serde_json::json;

use super::health;
use super::query::Query;
use crate::auth::access_control::AccessControl;
use crate::auth::authn::service_account;
use crate::codec::respond;
use crate::discovery::{api_groups, openapi_v2, openapi_v3};
use crate::extensions::served_kinds::ServedKinds;
use crate::flow_control::filter::FlowControl;
use crate::metrics::admission::AdmissionMetrics;
use crate::metrics::requests::RequestMetrics;
use crate::{flow_control, metrics};

/// The parts of a server that count its requests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Observed<'a> {
    pub requests: &'a RequestMetrics,
    pub admission: &'a AdmissionMetrics,
    pub flow_control: &'a FlowControl,
}

pub(crate) fn serve<'a>(
    access: &'a AccessControl,
    observed: Observed<'a>,
    served: &'a ServedKinds,
    headers: &'a HeaderMap,
    path: &'a [String],
    query: &'a Query,
    git_version: &'a str,
) -> BoxFuture<'a, Result<Response, Status>> {
    Box::pin(async move {
        let segments: Vec<&str> = path.iter().map(String::as_str).collect();
        match segments.as_slice() {
            [] => Ok(respond::indented(&json!({"paths": all_paths(access, served)}))),
            ["version"] => Ok(respond::indented(&version(git_version))),
            [endpoint @ ("healthz" | "livez" | "readyz"), rest @ ..] => {
                Ok(health::serve(access, endpoint, rest, query).await)
            }
            ["metrics"] => {
                let all = Metrics::enabled();
                metrics::storage::write(&all, &access.registry, served).await;
                observed.requests.write(&all);
                observed.flow_control.write_metrics(&all);
                let text = access.counters.text() + &observed.admission.text() + &all.text();
                Ok(respond::full_response(
                    StatusCode::OK,
                    "text/plain; version=0.0.4; charset=utf-8",
                    text.into(),
                ))
            }
            ["debug", "api_priority_and_fairness", table] => {
                Ok(flow_control::debug::serve(observed.flow_control, table, query))
            }
            [".well-known", "openid-configuration"] => {
                Ok(respond::value(StatusCode::OK, &openid_configuration()))
            }
            ["openid", "v1", "jwks"] => Ok(respond::value(StatusCode::OK, &service_account::key_set(access))),
            ["api" | "apis", ..] => Ok(api_groups::serve(served, headers, &segments)),
            ["openapi", "v2"] => Ok(openapi_v2::serve(served, headers)),
            ["openapi", "v3", rest @ ..] => Ok(openapi_v3::serve(served, headers, rest, query)),
            _ => Ok(respond::page_not_found()),
        }
    })
}

fn all_paths(access: &AccessControl, served: &ServedKinds) -> Vec<String> {
    let mut paths = vec!["/api".to_owned(), "/api/v1".to_owned(), "/apis".to_owned()];
    for (group, version) in served.group_versions() {
        if !group.is_empty() {
            paths.push(format!("/apis/{group}"));
            paths.push(format!("/apis/{group}/{version}"));
        }
    }
    for path in [
        "/.well-known/openid-configuration",
        "/healthz",
        "/livez",
        "/metrics",
        "/openapi/v2",
        "/openapi/v3",
        "/openid/v1/jwks",
        "/readyz",
        "/version",
    ] {
        paths.push(path.to_owned());
    }
    for endpoint in health::ENDPOINTS {
        paths.extend(health::checks(access, endpoint).iter().map(|check| format!("/{endpoint}/{check}")));
    }
    paths.sort();
    paths.dedup();
    paths
}

/// OpenID configuration for clients that verify service account tokens. This server serves the key set itself.
fn openid_configuration() -> serde_json::Value {
    json!({
        "issuer": service_account::ISSUER, "jwks_uri": format!("{}/openid/v1/jwks", service_account::ISSUER),
        "response_types_supported": ["id_token"], "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["ES256"],
    })
}

fn version(git_version: &str) -> serde_json::Value {
    let number =
        git_version.split('.').nth(1).and_then(|minor| minor.parse().ok()).unwrap_or(KUBERNETES_MINOR);
    let (minor, oldest) = (number.to_string(), number.saturating_sub(1).to_string());
    json!({
        "major": "1", "minor": minor, "emulationMajor": "1", "emulationMinor": minor,
        "minCompatibilityMajor": "1", "minCompatibilityMinor": oldest,
        "gitVersion": git_version, "gitCommit": "", "gitTreeState": "clean",
        "buildDate": "2026-08-11T12:00:00Z", "goVersion": "", "compiler": "rustc", "platform": "linux/amd64",
    })
}
