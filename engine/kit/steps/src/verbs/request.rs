//! `request`: sends an HTTP request to the API server. `labkit submit` uses it to record the student's requests,
//! whichever client sent them.

use std::sync::Arc;

use futures::future::BoxFuture;
use http::Method;
use labkit_cluster::client::Client;
use labkit_reports::clients::KUBECTL;
use labkit_run::state::Run;
use labkit_run::{StepFailure, StepResult};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// How often a request is sent again because a controller has just changed its object.
const RETRIES_MAX: usize = 5;

/// `request: {method: DELETE, path: /api/v1/namespaces/default/pods/web}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Request {
    /// The HTTP method.
    pub method: RequestMethod,
    /// The path and query, as shown by `kubectl -v 6`.
    #[schemars(regex(pattern = "^/"))]
    pub path: String,
    /// The type of the patch in a PATCH request.
    #[serde(default, rename = "type", skip_serializing_if = "Option::is_none")]
    pub patch_type: Option<RequestPatch>,
    /// The request body. A resourceVersion of `current` is replaced by the object's current version, and `stale` by an
    /// outdated one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "body_schema")]
    pub body: Option<Value>,
    /// The program that sends the request, such as curl. The default is kubectl.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[ -~]*$"))]
    pub user_agent: Option<String>,
}

/// An HTTP method.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "UPPERCASE")]
pub enum RequestMethod {
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

/// The type of a patch, which determines the content type of the request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum RequestPatch {
    /// Strategic merge patch: lists are merged by key.
    Strategic,
    /// JSON merge patch (RFC 7396): lists are replaced.
    Merge,
    /// JSON patch (RFC 6902): a list of operations.
    Json,
    /// Server-side apply.
    Apply,
}

fn body_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
    schemars::json_schema!({"type": ["object", "array"]})
}

impl RequestMethod {
    pub fn of(method: &Method) -> Option<RequestMethod> {
        Some(match method.as_str() {
            "GET" => RequestMethod::Get,
            "POST" => RequestMethod::Post,
            "PUT" => RequestMethod::Put,
            "PATCH" => RequestMethod::Patch,
            "DELETE" => RequestMethod::Delete,
            _ => return None,
        })
    }

    fn method(self) -> Method {
        match self {
            RequestMethod::Get => Method::GET,
            RequestMethod::Post => Method::POST,
            RequestMethod::Put => Method::PUT,
            RequestMethod::Patch => Method::PATCH,
            RequestMethod::Delete => Method::DELETE,
        }
    }
}

impl RequestPatch {
    pub fn of(content_type: &str) -> Option<RequestPatch> {
        Some(match content_type.split(';').next().unwrap_or_default().trim() {
            "application/strategic-merge-patch+json" => RequestPatch::Strategic,
            "application/merge-patch+json" => RequestPatch::Merge,
            "application/json-patch+json" => RequestPatch::Json,
            "application/apply-patch+yaml" => RequestPatch::Apply,
            _ => return None,
        })
    }

    fn content_type(self) -> &'static str {
        match self {
            RequestPatch::Strategic => "application/strategic-merge-patch+json",
            RequestPatch::Merge => "application/merge-patch+json",
            RequestPatch::Json => "application/json-patch+json",
            RequestPatch::Apply => "application/apply-patch+yaml",
        }
    }
}

impl Request {
    fn path_without_query(&self) -> &str {
        self.path.split('?').next().unwrap_or_default()
    }

    /// Sends the request, and returns the status code and the body of the response. A body that is not JSON, such as a log,
    /// is null. The request is repeated if a controller has changed the object since its version was read.
    async fn send(&self, run: &Run, client: &Client) -> Result<(u16, Value), StepFailure> {
        let content_type = self.patch_type.map_or("application/json", RequestPatch::content_type);
        let mut request = self.with_versions(run).await?;
        let mut retries = 0;
        loop {
            let body = request.body.clone();
            let (code, response) =
                client.raw_with_content_type(self.method.method(), &request.path, body, content_type).await?;
            if self.may_be_outdated(code) && retries < RETRIES_MAX {
                let newer = self.with_versions(run).await?;
                if newer != request {
                    request = newer;
                    retries += 1;
                    continue;
                }
            }
            return Ok((code, serde_json::from_slice(&response).unwrap_or_default()));
        }
    }
}

impl StepVerb for Request {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            if let Err(error) = self.path.parse::<http::Uri>() {
                return Err(format!("{}: {error}", self.path).into());
            }
            let client = step.client(run)?.with_managed_fields();
            let client = client.with_user_agent(self.user_agent.as_deref().unwrap_or(KUBECTL));
            let (code, response) = self.send(run, &client).await?;
            match code {
                200..300 => Ok(kubectl_output(self.method, &response)),
                _ => Err(response["message"].as_str().map_or_else(|| code.to_string(), str::to_owned).into()),
            }
        })
    }

    /// Requests are allowed together with the equivalent verb: a DELETE, for example, with `delete`. Reads are always
    /// allowed.
    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        let allows_any = |equivalents: &[&str]| equivalents.iter().any(|verb| verbs.contains(verb));
        match self.method {
            RequestMethod::Get => true,
            _ if allows_any(&["kubectl"]) => true,
            RequestMethod::Post if self.path_without_query().ends_with("/eviction") => {
                allows_any(&["delete", "create"])
            }
            RequestMethod::Post => allows_any(&["create", "apply"]),
            RequestMethod::Put | RequestMethod::Patch if self.path_without_query().ends_with("/scale") => {
                allows_any(&["scale", "patch", "apply", "replace"])
            }
            RequestMethod::Put | RequestMethod::Patch => allows_any(&["patch", "apply", "replace"]),
            RequestMethod::Delete => allows_any(&["delete"]),
        }
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }

    /// Equivalent `kubectl --raw` command. There is none for PATCH, so curl is used instead.
    fn command(&self) -> String {
        let path = &self.path;
        match self.method {
            RequestMethod::Get => format!("kubectl get --raw '{path}'"),
            RequestMethod::Post => format!("kubectl create --raw '{path}' -f -"),
            RequestMethod::Put => format!("kubectl replace --raw '{path}' -f -"),
            RequestMethod::Delete => format!("kubectl delete --raw '{path}'"),
            RequestMethod::Patch => format!("curl -X PATCH '{path}'"),
        }
    }
}

/// Result in the format of kubectl: `pod/web created`.
fn kubectl_output(method: RequestMethod, response: &Value) -> String {
    let kind = response["kind"].as_str();
    let name = response["metadata"]["name"].as_str();
    let (Some(kind), Some(name)) = (kind, name) else { return String::new() };
    let action = match method {
        RequestMethod::Get => return String::new(),
        RequestMethod::Post => "created",
        RequestMethod::Put => "replaced",
        RequestMethod::Patch => "patched",
        RequestMethod::Delete => "deleted",
    };
    format!("{}/{name} {action}", kind.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::verbs::Step;

    #[track_caller]
    fn check(method: RequestMethod, path: &str, allowed: &[&str], expected: bool) {
        let request =
            Request { method, path: path.to_owned(), patch_type: None, body: None, user_agent: None };
        let step = Step { request: Some(request), ..Step::default() };
        assert_eq!(step.is_allowed(allowed), expected, "{path} {allowed:?}");
    }

    #[test]
    fn a_request_is_allowed_if_its_equivalent_verb_is() {
        let pods = "/api/v1/namespaces/default/pods?fieldManager=kubectl-run";
        check(RequestMethod::Post, pods, &["create"], true);
        check(RequestMethod::Post, pods, &["apply"], true);
        check(RequestMethod::Post, pods, &["delete"], false);
        check(RequestMethod::Post, "/api/v1/namespaces/default/pods/web/eviction?x=1", &["delete"], true);
        check(RequestMethod::Patch, "/apis/apps/v1/namespaces/x/deployments/web/scale", &["scale"], true);
        check(RequestMethod::Patch, "/apis/apps/v1/namespaces/x/deployments/web", &["scale"], false);
        check(RequestMethod::Delete, pods, &["request"], true);
        check(RequestMethod::Delete, pods, &["kubectl"], true);
    }
}
