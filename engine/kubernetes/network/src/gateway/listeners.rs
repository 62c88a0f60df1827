//! The listeners of a Gateway: whether they are valid, and which routes they allow.

use labkit_api::json::Json;
use labkit_api::{LabelSelector, Object, ObjectKey, Time};
use serde_json::{Value, json};

use super::conditions::{Condition, Problem, written};
use super::{GATEWAY, GROUP, HTTP_ROUTE, NAMESPACE, grants};
use crate::router::{Host, Identity};
use crate::watched::{SECRET, Watched, part, port_number};

pub(super) struct Listener<'a> {
    gateway: &'a Object,
    pub spec: &'a Value,
    pub port: u16,
    pub host: Host,
    /// `None` for HTTP.
    pub certificates: Result<Option<Identity>, Problem>,
    /// Why the controller does not accept it.
    pub refusal: Option<Problem>,
}

pub(super) fn is_supported(listener: &Value) -> bool {
    matches!(listener["protocol"].text(), "HTTP" | "HTTPS")
}

pub(super) fn listeners<'a>(gateway: &'a Object, watched: &Watched) -> Vec<Listener<'a>> {
    let all = part(gateway, "spec")["listeners"].items();
    let listener = |spec: &'a Value| Listener {
        gateway,
        spec,
        port: port_number(&spec["port"]).unwrap_or_default(),
        host: Host::parse(spec["hostname"].text(), Host::AnyBelow),
        certificates: certificates(gateway, spec, watched),
        refusal: refusal(spec, all),
    };
    all.iter().map(listener).collect()
}

fn refusal(listener: &Value, all: &[Value]) -> Option<Problem> {
    let protocol = listener["protocol"].text();
    if !is_supported(listener) {
        let message = format!("labkit: the protocol {protocol} is not simulated, only HTTP and HTTPS");
        return Some(Problem::new("UnsupportedProtocol", message));
    }
    let port = &listener["port"];
    let mut others = all.iter().filter(|other| is_supported(other) && other["protocol"] != protocol);
    let message = format!("The port {port} cannot serve both HTTP and HTTPS");
    others.any(|other| other["port"] == *port).then(|| Problem::new("ProtocolConflict", message))
}

fn certificates(gateway: &Object, listener: &Value, watched: &Watched) -> Result<Option<Identity>, Problem> {
    if listener["protocol"] != "HTTPS" {
        return Ok(None);
    }
    let invalid = |message: String| Problem::new("InvalidCertificateRef", message);
    let reference = &listener["tls"]["certificateRefs"][0];
    if reference.is_null() || !grants::refers_to(reference, SECRET) {
        return Err(invalid("An HTTPS listener needs a Secret in tls.certificateRefs".to_owned()));
    }
    let secret = grants::target(reference, gateway);
    grants::check((GATEWAY, gateway), (SECRET, &secret), watched)?;
    Ok(Some(Identity::Certificates(watched.certificates(&secret).map_err(invalid)?.pem)))
}

impl Listener<'_> {
    pub fn name(&self) -> &str {
        self.spec["name"].text()
    }

    /// Returns why the proxy does not serve it.
    pub fn problem(&self) -> Option<&Problem> {
        self.refusal.as_ref().or(self.certificates.as_ref().err())
    }

    fn kinds(&self) -> &[Value] {
        self.spec["allowedRoutes"]["kinds"].items()
    }

    fn takes_http_routes(&self) -> bool {
        is_supported(self.spec) && (self.kinds().is_empty() || self.kinds().iter().any(is_http_route))
    }

    /// Whether an HTTPRoute in this namespace may attach to it.
    pub fn allows(&self, namespace: &str, watched: &Watched) -> bool {
        let allowed = &self.spec["allowedRoutes"]["namespaces"];
        let is_selected = || {
            let namespace = watched.get(NAMESPACE, &ObjectKey::new("", namespace))?;
            let selector = LabelSelector::from_value(allowed.get("selector")?).ok()?;
            Some(selector.matches(&namespace.metadata.labels))
        };
        self.takes_http_routes()
            && match allowed["from"].text() {
                "All" => true,
                "Selector" => is_selected() == Some(true),
                _ => namespace == self.gateway.metadata.namespace,
            }
    }

    /// Returns its entry in the Gateway's status. `of_proxy` is why the proxy does not run.
    pub fn status(&self, attached_routes: usize, of_proxy: Option<&Problem>, now: Time) -> Value {
        let other_kind = self.kinds().iter().find(|kind| !is_http_route(kind)).map(|kind| {
            Problem::new(
                "InvalidRouteKinds",
                format!("This controller does not serve the kind {}", kind["kind"]),
            )
        });
        let unresolved = self.certificates.as_ref().err().or(other_kind.as_ref());
        let invalid = self.problem().map(|problem| Problem::new("Invalid", &problem.message));
        let conflict = self.refusal.as_ref().filter(|problem| problem.reason == "ProtocolConflict");
        let conditions = [
            Condition::unless(self.refusal.as_ref(), "Accepted", "The listener is accepted"),
            Condition::unless(invalid.as_ref().or(of_proxy), "Programmed", "The proxy serves the listener"),
            Condition::unless(unresolved, "ResolvedRefs", "All references are resolved"),
            Condition {
                name: "Conflicted",
                holds: conflict.is_some(),
                reason: conflict.map_or("NoConflicts", |problem| problem.reason),
                message: conflict
                    .map_or("No other listener conflicts with it", |problem| &problem.message)
                    .to_owned(),
            },
        ];
        let mut entries = part(self.gateway, "status")["listeners"].items().iter();
        let before = entries.find(|entry| entry["name"] == self.name()).unwrap_or(&Value::Null);
        let kinds = Vec::from_iter(
            self.takes_http_routes().then(|| json!({"group": GROUP, "kind": HTTP_ROUTE.name})),
        );
        json!({
            "name": self.name(), "attachedRoutes": attached_routes, "supportedKinds": kinds,
            "conditions": written(&conditions, self.gateway, &before["conditions"], now),
        })
    }
}

fn is_http_route(kind: &Value) -> bool {
    kind["kind"] == HTTP_ROUTE.name && kind["group"].as_str().is_none_or(|group| group == GROUP)
}
