//! The requests of a program to the API server. Counterpart: controller-runtime's client.

use std::collections::BTreeMap;
use std::time::Duration;

use http::Method;
use labkit_api::{Resource, Scope, Status};
use labkit_client::{Client, Error, discovery};
use parking_lot::Mutex;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::cache::with_kind;
use crate::diagnosis::printable;

/// The time after each response. The caches catch up in it, so that a stale cache is a fault and not a matter of luck.
/// It also lets time pass while a program keeps writing.
const LATENCY: Duration = Duration::from_millis(5);

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b':');

/// A function of `api`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Verb {
    Get,
    List,
    Create,
    Update,
    UpdateStatus,
    Patch,
    PatchStatus,
    Delete,
    Bind,
}

impl Verb {
    /// Describes a request as a program would call it: `updateStatus Website`.
    pub fn describe(self, kind: &str) -> String {
        let mut words = format!("{self:?} {kind}");
        words[..1].make_ascii_lowercase();
        printable(&words)
    }
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Request {
    pub verb: Verb,
    pub kind: String,
    api_version: Option<String>,
    namespace: Option<String>,
    pub name: Option<String>,
    #[serde(default)]
    pub labels: BTreeMap<String, String>,
    body: Option<Value>,
}

impl Request {
    /// Returns the namespace, which only a list may lack.
    pub fn namespace_in(&self, resource: &Resource) -> Result<&str, String> {
        match (resource.scope, self.namespace.as_deref().unwrap_or_default()) {
            (Scope::Cluster, _) => Ok(""),
            (_, "") if self.verb != Verb::List => Err(format!("the kind {} needs a namespace", self.kind)),
            (_, namespace) => Ok(namespace),
        }
    }

    /// Returns the node of a binding, which the request's record does not show.
    pub fn node(&self) -> Option<&str> {
        self.body.as_ref().filter(|_| self.verb == Verb::Bind)?["target"]["name"].as_str()
    }

    fn target(&self, resource: &Resource) -> Result<(Method, String), String> {
        let escaped = |text: &str| utf8_percent_encode(text, ESCAPED).to_string();
        let collection = resource.path(&escaped(self.namespace_in(resource)?), None);
        let (method, subresource) = match self.verb {
            Verb::Create => return Ok((Method::POST, collection)),
            Verb::List if self.labels.is_empty() => return Ok((Method::GET, collection)),
            Verb::List => {
                let labels =
                    Vec::from_iter(self.labels.iter().map(|(name, value)| format!("{name}={value}")));
                let target = format!("{collection}?labelSelector={}", escaped(&labels.join(",")));
                return Ok((Method::GET, target));
            }
            Verb::Get => (Method::GET, ""),
            Verb::Update => (Method::PUT, ""),
            Verb::UpdateStatus => (Method::PUT, "/status"),
            Verb::Patch => (Method::PATCH, ""),
            Verb::PatchStatus => (Method::PATCH, "/status"),
            Verb::Delete => (Method::DELETE, ""),
            Verb::Bind => (Method::POST, "/binding"),
        };
        let name =
            self.name.as_deref().filter(|name| !name.is_empty()).ok_or("resource name may not be empty")?;
        Ok((method, format!("{collection}/{}{subresource}", escaped(name))))
    }
}

/// A program's client, and the kinds that it has found.
pub(crate) struct Connection {
    pub client: Client,
    built_in: &'static [Resource],
    custom: Mutex<Vec<Resource>>,
}

impl Connection {
    pub fn new(client: Client, built_in: &'static [Resource]) -> Connection {
        Connection { client, built_in, custom: Mutex::default() }
    }

    pub async fn resource(&self, kind: &str, api_version: Option<&str>) -> Result<Resource, Error> {
        let is_meant = |resource: &&Resource| {
            resource.gvk.kind == kind
                && api_version.is_none_or(|version| resource.gvk.api_version() == version)
        };
        if let Some(known) = self.built_in.iter().chain(&*self.custom.lock()).find(is_meant) {
            return Ok(known.clone());
        }
        let mut versions = discovery::custom_versions(&self.client, self.built_in).await?;
        versions.retain(|version| api_version.is_none_or(|wanted| wanted == version));
        let found = discovery::find(&self.client, &versions, &|entry| entry["kind"] == kind).await?;
        let version = api_version.map(|version| format!(" in version {version:?}")).unwrap_or_default();
        let found = found.ok_or_else(|| refused(format!("no matches for kind {kind:?}{version}")))?;
        self.custom.lock().push(found.clone());
        Ok(found)
    }

    /// Sends a request. Returns `{value}` or `{error}`.
    pub async fn send(&self, request: Request) -> Value {
        let result = self.exchange(request).await;
        tokio::time::sleep(LATENCY).await;
        match result {
            Ok(value) => json!({"value": value}),
            Err(error) => {
                let (reason, code) =
                    error.status().map_or(("NoResponse", 0), |status| (&status.reason, status.code));
                json!({"error": {"reason": reason, "code": code, "message": error.to_string()}})
            }
        }
    }

    async fn exchange(&self, request: Request) -> Result<Value, Error> {
        let resource = self.resource(&request.kind, request.api_version.as_deref()).await?;
        let (method, target) = request.target(&resource).map_err(refused)?;
        if target.parse::<http::Uri>().is_err() {
            return Err(refused("the name or the labels are too long".to_owned()));
        }
        let (body, content_type) = match request.verb {
            Verb::Create | Verb::Update | Verb::UpdateStatus => {
                (request.body.map(|body| with_kind(body, &resource)), "application/json")
            }
            Verb::Patch | Verb::PatchStatus => (request.body, "application/merge-patch+json"),
            _ => (request.body, "application/json"),
        };
        let (code, bytes) = self.client.raw_with_content_type(method, &target, body, content_type).await?;
        let mut value: Value = serde_json::from_slice(&bytes).unwrap_or_default();
        match (code, request.verb) {
            (404, Verb::Get) | (..300, Verb::Delete | Verb::Bind) => Ok(Value::Null),
            (..300, Verb::List) => {
                let items = value["items"].as_array_mut().map(std::mem::take).unwrap_or_default();
                Ok(items.into_iter().map(|item| with_kind(item, &resource)).collect())
            }
            (..300, _) => Ok(value),
            _ => {
                let unknown = |_| Status::failure(code, "Unknown", String::from_utf8_lossy(&bytes));
                Err(Error::Api(Box::new(serde_json::from_value(value).unwrap_or_else(unknown))))
            }
        }
    }
}

/// An error about a request that was not sent.
fn refused(message: String) -> Error {
    Error::Api(Box::new(Status::bad_request(message)))
}
