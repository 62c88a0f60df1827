//! `reach`: checks that a pod or a node can reach a URL or a port, or that the connection is blocked.

use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::StatusCode;
use http::header::{HOST, HeaderValue};
use labkit_api::json::Json;
use labkit_cluster::network::{ConnectError, Message, Reply};
use labkit_cluster::{CallEnd, PreviewError, PreviewHost, Unreachable};
use labkit_notation::objects::ObjectRef;
use labkit_objects::kinds::Service;
use labkit_run::cluster::{Exchange, Replies};
use labkit_run::findings::{Datum, Fact, Finding, about, missing};
use labkit_run::state::{Addressee, Run, objects_of};
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::ingress_routes::Route;
use super::pod_or_node::PodOrNode;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input, Sort};

/// `reach: {from: {pod: client}, to: "http://web/healthz", code: 200}`. If the target is a Service, the check must hold
/// for each of its endpoints.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ReachCheck {
    /// The client. With a selector, the check must hold for every running pod, and there must be one.
    pub from: PodOrNode,
    /// A URL for a GET request, such as http://web.shop/healthz, a TCP port, such as db:5432, or all TCP ports of a
    /// Service, such as service/db.
    pub to: String,
    /// The header `Host` of the request, as an Ingress routes by it. The default is the host in the URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// Ingresses, such as ingresses -n shop. The request is tried with the host and the path of each of their routes, and
    /// one must pass. `host`, and a path in `to`, take precedence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<ObjectRef>,
    /// The pods at which the request must arrive, such as deployment/web. Without `code`, their response can have any
    /// status. If `to` is only a port, such as `:5432`, each of them is tried at its own address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<ObjectRef>,
    /// The status code of the response. By default, every code below 400 is accepted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 100, max = 599))]
    pub code: Option<u16>,
    /// Conditions on the body of the response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub body: Option<TextMatch>,
    /// The connection must be dropped, for example by a network policy. A refused connection or an unknown name does
    /// not count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub blocked: bool,
}

const DNS_PORT: u16 = 53;

/// A host and a port to connect to.
struct Target {
    host: String,
    port: u16,
}

/// A message, and the targets to which each client sends it.
struct Probe {
    targets: Vec<Target>,
    message: Message,
}

/// Whether a reply is what the check asks for, and the facts about it.
#[derive(Default)]
struct Assessment {
    holds: bool,
    facts: Vec<Fact>,
}

impl CheckVerb for ReachCheck {
    /// A real cluster does not tell where an Ingress has sent a request.
    fn is_portable(&self) -> bool {
        self.from.node.is_none() && (self.server.is_none() || (self.host.is_none() && self.through.is_none()))
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        let mut needed = self.selectors();
        if let Some((target, _)) = parse_target(&self.to) {
            // The name of a Service is the first label of its host, and its namespace is the second.
            let mut labels = target.host.split('.').map(str::to_owned);
            let name = labels.next();
            let namespace = labels.next().or(self.from.selector().namespace);
            needed.push(ObjectRef { kind: "Service".to_owned(), name, namespace, ..ObjectRef::default() });
        }
        needed
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            if let Some(service) = self.service() {
                return self.evaluate_ports(run, &service).await;
            }
            if let Some(ingresses) = &self.through {
                return self.evaluate_routes(run, ingresses).await;
            }
            self.evaluate_target(run).await
        })
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        [self.from.selector()].into_iter().chain(self.server.clone()).chain(self.service()).collect()
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        let host = match self.service().and_then(|service| service.name) {
            Some(name) => name,
            None => parse_target(&self.to).map(|(target, _)| target.host).unwrap_or_default(),
        };
        match manifest["kind"].text() {
            "Service" if !self.blocked && host.split('.').next() == Some(manifest.name()) => {
                Some("spec".to_owned())
            }
            "NetworkPolicy" => Some("spec".to_owned()),
            "Ingress" if self.server.is_some() && !host.is_empty() => Some("spec".to_owned()),
            _ => None,
        }
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.from.validate(&format!("{at}/from"), validator);
        if let Some(server) = &self.server {
            validator.workload(&format!("{at}/server"), server);
        }
        if let Some(ingresses) = &self.through {
            validator.one_of(&format!("{at}/through"), &text!("kind"), &ingresses.kind, &["Ingress"]);
        }
        self.validate_http_fields(at, validator);
        self.validate_host(&format!("{at}/to"), validator);
        if let Some(body) = &self.body {
            body.validate(&format!("{at}/body"), validator);
        }
    }
}

impl ReachCheck {
    /// Reports the fields that need an HTTP response in a check that gets none.
    fn validate_http_fields(&self, at: &str, validator: &mut Validator<'_>) {
        let only_connects =
            !self.names_host() || matches!(parse_target(&self.to), Some((_, Message::Connect)));
        let http_fields = [
            ("code", self.code.is_some()),
            ("body", self.body.is_some()),
            ("host", self.host.is_some()),
            ("through", self.through.is_some()),
        ];
        for (field, is_set) in http_fields {
            if is_set && self.blocked {
                validator.report(at, exclusive_fields("blocked", field));
            } else if is_set && only_connects {
                let message = text!("`{field}` requires a URL; write http://{to}", to = self.to);
                validator.report(&format!("{at}/to"), message);
            }
        }
    }

    /// Reports a URL or a `HOST:PORT` that is invalid. `at` is the JSON pointer of `to`.
    fn validate_host(&self, at: &str, validator: &mut Validator<'_>) {
        if !self.names_host() {
            return;
        }
        match parse_target(&self.to) {
            None => validator.report(at, invalid_target(&self.to)),
            Some((target, _)) if self.from.node.is_none() => validator.host_name(at, &target.host),
            Some(_) => {}
        }
    }

    /// Whether `to` has a host, unlike `:5432` and `service/db`.
    fn names_host(&self) -> bool {
        self.port_of_server().is_none() && self.service().is_none()
    }

    /// The Service, if the check connects to each of its ports.
    fn service(&self) -> Option<ObjectRef> {
        ObjectRef::parse(&self.to).ok().filter(|object| object.kind == "Service" && object.name.is_some())
    }

    /// Sends the request from each client.
    async fn evaluate_target(&self, run: &Run) -> CheckResult {
        let mut addresses: Vec<Ipv4Addr> = Vec::new();
        if let Some(server) = &self.server {
            let pods = run.pods(server).unwrap_or_default();
            addresses = pods.iter().filter_map(|pod| pod.status().pod_ip.as_ref()?.parse().ok()).collect();
            if addresses.is_empty() {
                let server = PodOrNode { of: Some(server.clone()), ..PodOrNode::default() };
                return CheckResult::unmet(server.not_running(run));
            }
        }
        let Probe { targets, message } = match self.probe(&addresses) {
            Ok(probe) => probe,
            Err(problem) => return CheckResult::failed(problem),
        };
        let preview = |host: &PreviewHost| {
            let send =
                |target: &Target| run.cluster.send(host, (target.host.clone(), target.port), message.clone());
            one_after_another(targets.iter().map(send).collect())
        };
        let judge = |received: Replies, from: &PodOrNode| self.judge_client(run, &received, from, &addresses);
        self.from.judge_each(run, preview, judge).await
    }

    /// Judges the replies that one client has received. `addresses` are those of the server's pods.
    fn judge_client(
        &self,
        run: &Run,
        received: &Replies,
        from: &PodOrNode,
        addresses: &[Ipv4Addr],
    ) -> CheckResult {
        let Assessment { mut holds, mut facts } = self.assess_endpoints(&received.replies);
        if holds && let Some(wrong_server) = self.wrong_server_fact(run, received, addresses) {
            holds = false;
            facts = vec![wrong_server];
        }
        let mut finding = Finding::about(format!("{} → {}", from.name(), self.destination()), facts);
        if !holds {
            finding = finding.and(explain_failure_at_service(run, received));
        }
        CheckResult::one(holds, finding)
    }

    /// Connects to each TCP port of a Service. All must pass.
    async fn evaluate_ports(&self, run: &Arc<Run>, service: &ObjectRef) -> CheckResult {
        let found = match run.workloads(service) {
            Ok(found) => found,
            Err(error) => return CheckResult::failed(error),
        };
        let Some(stored) = found.first() else { return CheckResult::unmet(missing(run, service)) };
        let ports = stored.object.typed::<Service>().map_or(&[][..], Service::ports);
        let mut results = Vec::new();
        for port in ports.iter().filter(|port| port.protocol.as_deref() == Some("TCP")) {
            let to = format!("{}.{}:{}", stored.object.id.name, stored.object.id.namespace, port.port);
            results.push(ReachCheck { to, ..self.clone() }.evaluate(run).await);
        }
        if results.is_empty() {
            let fact = Fact::new(".spec.ports", Datum::Nothing).wanting(Datum::plain("TCP"));
            return CheckResult::unmet(about(&stored.object.json, vec![fact]));
        }
        CheckResult::all(results)
    }

    /// Tries each route of some Ingresses until one passes. If none does, the finding has the result of each.
    async fn evaluate_routes(&self, run: &Arc<Run>, ingresses: &ObjectRef) -> CheckResult {
        let found = match run.read(ingresses).await {
            Ok(found) => found,
            Err(error) => return CheckResult::failed(error),
        };
        let has_path = self.to.split_once("://").is_some_and(|(_, rest)| rest.contains('/'));
        let mut finding = Finding::default();
        for route in objects_of(&found).iter().flat_map(Route::all_of) {
            let to = if has_path { self.to.clone() } else { format!("{}{}", self.to, route.path) };
            let host = self.host.clone().or(route.host);
            let result = ReachCheck { to, host, through: None, ..self.clone() }.evaluate(run).await;
            if result.holds() {
                return result;
            }
            finding = finding.and(result.finding);
        }
        CheckResult::unmet(if finding.is_empty() { missing(run, ingresses) } else { finding })
    }

    /// The port, if the check connects to the addresses of the server's pods.
    fn port_of_server(&self) -> Option<u16> {
        let port = self.to.strip_prefix(':')?.parse().ok()?;
        self.server.is_some().then_some(port)
    }

    /// Returns what to send where. `addresses` are those of the server's pods.
    fn probe(&self, addresses: &[Ipv4Addr]) -> Result<Probe, Text> {
        if let Some(port) = self.port_of_server() {
            let targets =
                addresses.iter().map(|address| Target { host: address.to_string(), port }).collect();
            return Ok(Probe { targets, message: Message::Connect });
        }
        let (target, mut message) = parse_target(&self.to).ok_or_else(|| invalid_target(&self.to))?;
        if let (Some(host), Message::Http { request, .. }) = (&self.host, &mut message) {
            let header = HeaderValue::from_str(host).map_err(|_| invalid_target(host))?;
            request.headers_mut().insert(HOST, header);
        }
        Ok(Probe { targets: vec![target], message })
    }

    /// Describes the target for a finding.
    fn destination(&self) -> String {
        match (&self.server, self.port_of_server(), &self.host) {
            (Some(server), Some(port), _) => format!("{server} :{port}"),
            (_, _, Some(host)) => format!("{} (Host: {host})", self.to),
            _ => self.to.clone(),
        }
    }

    /// Returns a fact if something other than the pods of `server`, which have these addresses, has answered.
    fn wrong_server_fact(&self, run: &Run, received: &Replies, addresses: &[Ipv4Addr]) -> Option<Fact> {
        let server = self.server.as_ref()?;
        let is_served = |call: &Exchange| {
            addresses.contains(call.routed_to.ip()) && !matches!(call.end, CallEnd::Failed(_) | CallEnd::Open)
        };
        if self.blocked || self.port_of_server().is_some() {
            return None;
        }
        // A Service gives one reply for each endpoint.
        let found = match received.exchanges.iter().filter(|call| is_served(call)).count() {
            0 => answering_pod(run, received).unwrap_or_else(|| text!("something else")),
            served if served < received.replies.len() => text!("other pods, too"),
            _ => return None,
        };
        let status = received.replies.iter().find_map(|reply| match reply {
            Ok(Reply::Http(response)) if !response.status().is_success() => Some(response.status()),
            _ => None,
        });
        let found = match status {
            Some(status) => text!("{found}, with the status {status}"),
            None => found,
        };
        Some(Fact::new(text!("answered by"), found).wanting(Datum::plain(server)))
    }

    /// Assesses the replies of all endpoints. The facts are about the last wrong reply, or else about the last one.
    fn assess_endpoints(&self, replies: &[Result<Reply, Unreachable>]) -> Assessment {
        let assessments = replies.iter().map(|reply| self.assess_reply(reply));
        let (mut right, mut wrong): (Vec<_>, Vec<_>) = assessments.partition(|assessment| assessment.holds);
        let failed = wrong.len();
        let all = replies.len();
        let mut assessment = wrong.pop().or_else(|| right.pop()).unwrap_or_default();
        if 0 < failed && failed < all {
            assessment.facts.push(Fact::new(text!("endpoints with this result"), text!("{failed} of {all}")));
        }
        assessment
    }

    fn assess_reply(&self, reply: &Result<Reply, Unreachable>) -> Assessment {
        let (holds, found) = match reply {
            Ok(Reply::Http(response)) if !self.blocked => {
                return self.assess_response(response.status(), response.body());
            }
            Ok(_) => (!self.blocked, accepted()),
            Err(why) => (self.blocked && *why == Unreachable::Blocked, describe_unreachable(*why)),
        };
        let wanted = if self.blocked { describe_unreachable(Unreachable::Blocked) } else { accepted() };
        Assessment { holds, facts: vec![Fact::new(text!("connection"), found).evidently_wanting(wanted)] }
    }

    fn assess_response(&self, status: StatusCode, body: &[u8]) -> Assessment {
        let body = String::from_utf8_lossy(body);
        let conditions = self.body.clone().unwrap_or_default();
        let is_status_right = match self.code {
            Some(code) => code == status.as_u16(),
            None => status < StatusCode::BAD_REQUEST || self.server.is_some(),
        };
        let mut facts = Vec::new();
        if !is_status_right {
            let wanted = self.code.map_or_else(|| text!("below 400").into(), Datum::plain);
            let label = text!("status", context = "of a response");
            facts.push(Fact::new(label, Datum::plain(status)).wanting(wanted));
        }
        facts.extend(conditions.facts(&text!("response"), &body));
        Assessment { holds: is_status_right && conditions.holds(&body), facts }
    }
}

/// Sends the messages in order, and joins their replies.
async fn one_after_another(
    previews: Vec<BoxFuture<'_, Result<Replies, PreviewError>>>,
) -> Result<Replies, PreviewError> {
    let mut all = Replies::default();
    for preview in previews {
        let received = preview.await?;
        all.replies.extend(received.replies);
        all.exchanges.extend(received.exchanges);
    }
    Ok(all)
}

/// The pod that has answered first, which is the one behind an ingress controller.
fn answering_pod(run: &Run, received: &Replies) -> Option<Text> {
    let call = received.exchanges.iter().find(|call| call.sent_to.port() != DNS_PORT)?;
    Some(Text::plain(run.pod_at(*call.routed_to.ip())?.object.to_string()))
}

/// If the last connection has failed at a Service, says where the Service has sent it. That is left out for a Service of
/// the lab, because finding the mistake in it may be the task.
fn explain_failure_at_service(run: &Run, received: &Replies) -> Finding {
    let Some(call) = received.exchanges.last().filter(|call| matches!(call.end, CallEnd::Failed(_))) else {
        return Finding::default();
    };
    let Some(Addressee { object: service, is_given }) = run.service_at(*call.sent_to.ip()) else {
        return Finding::default();
    };
    let is_refused = call.end == CallEnd::Failed(ConnectError::Refused);
    let mut facts = Vec::new();
    if !is_given {
        facts.extend(missing_port(run, &service, call.sent_to.port()));
    }
    if is_refused && !is_given && facts.is_empty() {
        let target = if call.routed_to.ip() == call.sent_to.ip() {
            text!("no pod")
        } else {
            text!("port {port} of a pod, on which nothing listens", port = call.routed_to.port())
        };
        facts.push(Fact::new(text!("port {port} leads to", port = call.sent_to.port()), target));
    }
    let finding = Finding::about(service.to_string(), facts).with_command(service.kubectl("describe"));
    Finding { stuck: Some(service), ..finding }
}

/// Returns a fact if a Service lacks a port. A request to it gets no answer, whatever the state of the pods.
fn missing_port(run: &Run, service: &ObjectRef, wanted: u16) -> Option<Fact> {
    let found = run.workloads(service).ok()?;
    let ports = found.first()?.object.typed::<Service>()?.spec().ports.as_ref()?;
    if ports.iter().any(|port| port.port == i32::from(wanted)) {
        return None;
    }
    let numbers: Vec<String> = ports.iter().map(|port| port.port.to_string()).collect();
    Some(Fact::new(".spec.ports[*].port", Datum::plain(numbers.join(", "))).wanting(Datum::plain(wanted)))
}

fn accepted() -> Text {
    text!("accepted", context = "connection")
}

pub(super) fn describe_unreachable(why: Unreachable) -> Text {
    match why {
        Unreachable::Blocked => text!("dropped (itself, or its DNS query)"),
        Unreachable::UnknownHost => text!("unknown host name"),
        Unreachable::Failed(ConnectError::Refused) => text!("refused", context = "connection"),
        Unreachable::Failed(ConnectError::Reset) => text!("reset by the server"),
        Unreachable::Failed(ConnectError::NoRoute) => text!("no route to the host"),
        Unreachable::Failed(ConnectError::TimedOut) => text!("timed out", context = "connection"),
    }
}

/// Returns the host and the port of a URL or of `HOST:PORT`, and the message to send there.
fn parse_target(to: &str) -> Option<(Target, Message)> {
    let uri: http::Uri = to.parse().ok()?;
    let authority = uri.authority().filter(|authority| !authority.host().is_empty())?;
    let host = authority.host().to_owned();
    let (has_tls, default_port) = match uri.scheme_str() {
        None => return Some((Target { host, port: authority.port_u16()? }, Message::Connect)),
        Some("http") => (false, 80),
        Some("https") => (true, 443),
        Some(_) => return None,
    };
    let port = if authority.as_str() == authority.host() { default_port } else { authority.port_u16()? };
    let path = uri.query().map_or_else(|| uri.path().to_owned(), |query| format!("{}?{query}", uri.path()));
    let mut request = http::Request::get(path).body(Default::default()).ok()?;
    request.headers_mut().insert(HOST, HeaderValue::from_str(authority.as_str()).ok()?);
    Some((Target { host, port }, Message::Http { request, has_tls }))
}

fn invalid_target(to: &str) -> Text {
    text!("`{to}` is neither a URL such as http://web/healthz nor a port such as db:5432")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(to: &str, expected: Option<&str>) {
        let parsed = parse_target(to).map(|(Target { host, port }, message)| match message {
            Message::Http { request, has_tls } => format!("{host} {port} {} {has_tls}", request.uri()),
            _ => format!("{host} {port}"),
        });
        assert_eq!(parsed.as_deref(), expected, "{to}");
    }

    #[test]
    fn a_target_is_a_url_or_a_port() {
        check("http://web", Some("web 80 / false"));
        check("HTTPS://web.shop:8443/a?b=c", Some("web.shop 8443 /a?b=c true"));
        check("10.96.0.1:443", Some("10.96.0.1 443"));
        for invalid in ["web", "", "/healthz", "ftp://web", "http://web:http", "web:70000", "http://a b"] {
            check(invalid, None);
        }
    }
}
