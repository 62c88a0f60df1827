//! `reach`: checks that a pod or a node can reach a URL or a port, or that the connection is blocked.

use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::future::BoxFuture;
use http::header::{HOST, HeaderValue};
use labkit_api::json::Json;
use labkit_cluster::network::{ConnectError, Message, Reply};
use labkit_cluster::{Call, CallEnd, PreviewError, PreviewHost, Probe, Unreachable};
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::pod_or_node::PodOrNode;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input};

/// `reach: {from: {pod: client}, to: "http://web/healthz", code: 200}`. If the target is a Service, the check must hold
/// for each of its endpoints.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ReachCheck {
    /// The client. With a selector, the check must hold for every running pod, and there must be one.
    pub from: PodOrNode,
    /// A URL for a GET request, such as http://web.shop/healthz, or a TCP port, such as db:5432.
    pub to: String,
    /// The header `Host` of the request, as an Ingress routes by it. The default is the host in the URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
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

/// A host and a port.
type Target = (String, u16);

impl CheckVerb for ReachCheck {
    fn input(&self) -> Input {
        Input::Containers
    }

    fn is_state(&self) -> bool {
        true
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        Some(self.expected(words).map(|goal| words.secrets.written(goal)))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let pods = self.server.iter().flat_map(|server| run.pods(server).unwrap_or_default());
            let addresses =
                Vec::from_iter(pods.filter_map(|pod| pod["status"]["podIP"].as_str()?.parse().ok()));
            let (targets, message) = match self.targets(&addresses, words) {
                Ok(found) => found,
                Err(problem) => return CheckResult::failed(self.expected(words), problem),
            };
            let preview = |host: &PreviewHost| {
                let send =
                    |target: &Target| run.cluster.preview_message(host, target.clone(), message.clone());
                one_after_another(targets.iter().map(send).collect())
            };
            let judge = |probe: Probe, from: &Text| {
                let (holds, actual) = self.judge_endpoints(&probe.replies, from, words);
                if holds && let Some(detour) = self.missed_server(&probe, &addresses, words) {
                    return CheckResult::one(false, Text::default(), sentences([actual, detour]));
                }
                let detail = if holds { None } else { closed_target_port(run, &probe) };
                CheckResult::one(holds, Text::default(), sentences([actual].into_iter().chain(detail)))
            };
            self.from.judge_each(run, words, self.expected(words), preview, judge).await
        })
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        [self.from.selector()].into_iter().chain(self.server.clone()).collect()
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        let host = parse_target(&self.to).map(|((host, _), _)| host).unwrap_or_default();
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
        self.server.iter().for_each(|server| validator.workload(&format!("{at}/server"), server));
        let target = parse_target(&self.to);
        let is_port = self.port_of_server().is_some() || matches!(target, Some((_, Message::Connect)));
        for (field, is_set) in
            [("code", self.code.is_some()), ("body", self.body.is_some()), ("host", self.host.is_some())]
        {
            if is_set && self.blocked {
                validator.report(at, exclusive_fields("blocked", field));
            } else if is_set && is_port {
                let to = &self.to;
                let message = text!("`{field}` requires a URL; write http://{to}");
                validator.report(&format!("{at}/to"), message);
            }
        }
        match target {
            _ if self.port_of_server().is_some() => {}
            None => validator.report(&format!("{at}/to"), invalid_target(&self.to)),
            Some(((host, _), _)) if self.from.node.is_none() => {
                validator.host_name(&format!("{at}/to"), &host)
            }
            Some(_) => {}
        }
        if let Some(body) = &self.body {
            body.validate(&format!("{at}/body"), validator);
        }
    }
}

impl ReachCheck {
    /// The port, if the check connects to the addresses of the server's pods.
    fn port_of_server(&self) -> Option<u16> {
        self.server.as_ref().and(self.to.strip_prefix(':')?.parse().ok())
    }

    /// `addresses` are those of the server's pods.
    fn targets(&self, addresses: &[Ipv4Addr], words: Words<'_>) -> Result<(Vec<Target>, Message), Text> {
        if let Some(server) = self.server.as_ref().filter(|_| addresses.is_empty()) {
            return Err(text!("{owner} is not running", owner = words.selection(server, false)));
        }
        if let Some(port) = self.port_of_server() {
            return Ok((
                addresses.iter().map(|address| (address.to_string(), port)).collect(),
                Message::Connect,
            ));
        }
        let (target, mut message) = parse_target(&self.to).ok_or_else(|| invalid_target(&self.to))?;
        if let (Some(host), Message::Http { request, .. }) = (&self.host, &mut message) {
            request
                .headers_mut()
                .insert(HOST, HeaderValue::from_str(host).map_err(|_| invalid_target(host))?);
        }
        Ok((vec![target], message))
    }

    fn destination(&self, words: Words<'_>) -> Text {
        match (&self.server, self.port_of_server(), &self.host) {
            (Some(server), Some(port), _) => {
                text!("port {port} of {server}", server = words.selection(server, false))
            }
            (_, _, Some(host)) => words.written(&format!("{} (Host: {host})", self.to)),
            _ => words.written(&self.to),
        }
    }

    fn missed_server(&self, probe: &Probe, addresses: &[Ipv4Addr], words: Words<'_>) -> Option<Text> {
        let server = words.selection(self.server.as_ref()?, false);
        let is_served = |call: &Call| {
            addresses.contains(&call.route.packet.destination)
                && !matches!(call.end, CallEnd::Failed(_) | CallEnd::Open)
        };
        if self.blocked || self.port_of_server().is_some() {
            return None;
        }
        // A Service gives one reply for each endpoint.
        match probe.calls.iter().filter(|call| is_served(call)).count() {
            0 => Some(text!("the request does not arrive at {server}")),
            served if served < probe.replies.len() => Some(text!("only some requests arrive at {server}")),
            _ => None,
        }
    }

    fn expected(&self, words: Words<'_>) -> Text {
        let from = self.from.description(words);
        let to = if self.server.is_some() || self.host.is_some() {
            self.destination(words)
        } else {
            Text::plain(&self.to)
        };
        let server = self.server.as_ref().filter(|_| !self.blocked && self.port_of_server().is_none());
        let arrival = server
            .map(|server| text!("the request arrives at {server}", server = words.selection(server, false)));
        let first = match self.code {
            _ if self.blocked => text!("connections from {from} to {to} are blocked"),
            Some(status) => text!("{from} gets the status {status} from {to}"),
            None => text!("{from} can reach {to}"),
        };
        sentences(
            [first]
                .into_iter()
                .chain(arrival)
                .chain(self.body.as_ref().map(|body| body.expected(&text!("the response")))),
        )
    }

    fn judge_endpoints(
        &self,
        results: &[Result<Reply, Unreachable>],
        from: &Text,
        words: Words<'_>,
    ) -> (bool, Text) {
        let (mut right, mut wrong): (Vec<_>, Vec<_>) =
            results.iter().map(|result| self.judge(result, from, words)).partition(|(holds, _)| *holds);
        let (failed, all) = (wrong.len(), results.len());
        match wrong.pop() {
            Some((_, actual)) if failed < all => (false, text!("with {failed} of {all} endpoints, {actual}")),
            one => one.or_else(|| right.pop()).unwrap_or_default(),
        }
    }

    fn judge(&self, result: &Result<Reply, Unreachable>, from: &Text, words: Words<'_>) -> (bool, Text) {
        let to = self.destination(words);
        match result {
            Ok(Reply::Http(response)) => {
                let (status, body) = (response.status(), String::from_utf8_lossy(response.body()));
                let conditions = self.body.clone().unwrap_or_default();
                let holds = !self.blocked
                    && self.code.map_or(status.as_u16() < 400 || self.server.is_some(), |code| {
                        code == status.as_u16()
                    })
                    && conditions.holds(&body);
                let got = text!("{from} gets the status {status} from {to}");
                (holds, sentences([got, conditions.found(&text!("the response"), &body, words)]))
            }
            Ok(_) => (!self.blocked, text!("{from} can reach {to}")),
            Err(why) => {
                let holds = self.blocked && *why == Unreachable::Blocked;
                (holds, text!("{from} cannot reach {to}: {why}", why = failure(*why)))
            }
        }
    }
}

async fn one_after_another(
    previews: Vec<BoxFuture<'static, Result<Probe, PreviewError>>>,
) -> Result<Probe, PreviewError> {
    let mut all = Probe { replies: Vec::new(), calls: Vec::new() };
    for preview in previews {
        let probe = preview.await?;
        all.replies.extend(probe.replies);
        all.calls.extend(probe.calls);
    }
    Ok(all)
}

/// Says where the student's own Service has sent a refused request. For one of the lab's, that would solve the puzzle.
fn closed_target_port(run: &Run, probe: &Probe) -> Option<Text> {
    let call = probe.calls.last().filter(|call| call.end == CallEnd::Failed(ConnectError::Refused))?;
    let address = call.sent.destination.to_string();
    let services = run.cluster.etcd().peek("/registry/services/specs/")?;
    let service =
        services.iter().find(|service| run.store.decode(service)["spec"]["clusterIP"] == address)?;
    if run.store.is_given(service) {
        return None;
    }
    Some(if call.route.packet.destination == call.sent.destination {
        text!("the Service forwards port {port} to no pod", port = call.sent.port)
    } else {
        text!(
            "the Service forwards it to port {port} of a pod, on which nothing listens",
            port = call.route.packet.port
        )
    })
}

fn failure(why: Unreachable) -> Text {
    match why {
        Unreachable::Blocked => text!("the connection or its DNS query is dropped on the way"),
        Unreachable::UnknownHost => text!("the name cannot be resolved"),
        Unreachable::Failed(ConnectError::Refused) => text!("the connection is refused"),
        Unreachable::Failed(ConnectError::Reset) => text!("the server resets the connection"),
        Unreachable::Failed(ConnectError::NoRoute) => text!("there is no route to the host"),
        Unreachable::Failed(ConnectError::TimedOut) => text!("the connection times out"),
    }
}

/// Returns the host and the port of a URL or of `HOST:PORT`, and the message to send there.
fn parse_target(to: &str) -> Option<(Target, Message)> {
    let uri: http::Uri = to.parse().ok()?;
    let authority = uri.authority().filter(|authority| !authority.host().is_empty())?;
    let (has_tls, default_port) = match uri.scheme_str() {
        None => return Some(((authority.host().to_owned(), authority.port_u16()?), Message::Connect)),
        Some("http") => (false, 80),
        Some("https") => (true, 443),
        Some(_) => return None,
    };
    let port = if authority.as_str() == authority.host() { default_port } else { authority.port_u16()? };
    let path = uri.query().map_or_else(|| uri.path().to_owned(), |query| format!("{}?{query}", uri.path()));
    let mut request = http::Request::get(path).body(Default::default()).ok()?;
    request.headers_mut().insert(HOST, HeaderValue::from_str(authority.as_str()).ok()?);
    Some(((authority.host().to_owned(), port), Message::Http { request, has_tls }))
}

fn invalid_target(to: &str) -> Text {
    text!("`{to}` is neither a URL such as http://web/healthz nor a port such as db:5432")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(to: &str, expected: Option<&str>) {
        let parsed = parse_target(to).map(|((host, port), message)| match message {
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
