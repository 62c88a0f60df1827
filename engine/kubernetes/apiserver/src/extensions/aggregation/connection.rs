//! Sends a request to an aggregated API server: checks its certificate, and names the user in headers. Counterparts:
//! `BuildTransportConfig` of kube-aggregator, `NewAuthProxyRoundTripper` of client-go.

use std::net::IpAddr;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::header::AUTHORIZATION;
use http::{HeaderMap, HeaderName, HeaderValue};
use labkit_api::{Object, UserInfo};
use labkit_client::{Request, Response};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use crate::outbound::webhooks::certificates;
use crate::registry::Registry;

const USER: &str = "x-remote-user";
const UID: &str = "x-remote-uid";
const GROUP: &str = "x-remote-group";
const EXTRA: &str = "x-remote-extra-";

/// The bytes that are escaped in the name of an extra field.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');

/// Extension of a request that the aggregator sent. It takes the place of the front proxy's client certificate: no
/// other client can set it.
#[derive(Debug, Clone, Copy)]
struct FromAggregator;

/// What the certificate of an aggregated API server must match.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Trust {
    /// `NAME.NAMESPACE.svc`
    host: String,
    /// CA certificates as PEM. `None` with `insecureSkipTLSVerify`.
    ca_bundle: Option<Vec<u8>>,
}

impl Trust {
    pub fn of(api_service: &Object) -> Trust {
        let text = |path: &[&str]| api_service.str_at(path).unwrap_or_default();
        let (name, namespace) = (text(&["spec", "service", "name"]), text(&["spec", "service", "namespace"]));
        let is_insecure =
            api_service.at(&["spec", "insecureSkipTLSVerify"]).is_some_and(|skip| *skip == true);
        let ca_bundle = BASE64_STANDARD.decode(text(&["spec", "caBundle"])).unwrap_or_default();
        Trust { host: format!("{name}.{namespace}.svc"), ca_bundle: (!is_insecure).then_some(ca_bundle) }
    }
}

/// Sends the request of a user to a port of a pod. Errors have Go's text.
pub(super) async fn send(
    registry: &Registry,
    trust: &Trust,
    (address, port): (IpAddr, u16),
    user: &UserInfo,
    mut request: Request,
) -> Result<Response, String> {
    if let Some(ca_bundle) = &trust.ca_bundle {
        let presented = certificates::parse(&registry.backends.certificates(address, port).await?);
        certificates::verify(&presented, ca_bundle, &trust.host, registry.world.clock().now())?;
    }
    set_user(request.headers_mut(), user)?;
    // What this server knows about the request does not travel with it.
    request.extensions_mut().clear();
    request.extensions_mut().insert(FromAggregator);
    registry.backends.request(address, port, request).await
}

/// Replaces the client's credentials, and what it claims about itself, by the user that the server has authenticated.
fn set_user(headers: &mut HeaderMap, user: &UserInfo) -> Result<(), String> {
    let is_about_user = |name: &&HeaderName| {
        **name == AUTHORIZATION
            || ["x-remote-", "impersonate-"].iter().any(|start| name.as_str().starts_with(start))
    };
    for name in headers.keys().filter(is_about_user).cloned().collect::<Vec<_>>() {
        headers.remove(name);
    }
    let mut add = |name: &str, value: &str| {
        let invalid = || format!("net/http: invalid header field value for {name:?}");
        let value = HeaderValue::from_bytes(value.as_bytes()).map_err(|_| invalid())?;
        headers.append(HeaderName::try_from(name).map_err(|_| invalid())?, value);
        Ok::<(), String>(())
    };
    add(USER, &user.name)?;
    if !user.uid.is_empty() {
        add(UID, &user.uid)?;
    }
    user.groups.iter().try_for_each(|group| add(GROUP, group))?;
    for (key, values) in &user.extra {
        let name = format!("{EXTRA}{}", utf8_percent_encode(key, ESCAPED));
        values.iter().try_for_each(|value| add(&name, value))?;
    }
    Ok(())
}

/// Returns the user that the aggregator has named. The headers of other clients are ignored.
pub(crate) fn forwarded_user(request: &Request) -> Option<UserInfo> {
    request.extensions().get::<FromAggregator>()?;
    let mut user = UserInfo::new("", &[]);
    for (name, value) in request.headers() {
        let value = String::from_utf8_lossy(value.as_bytes()).into_owned();
        match (name.as_str(), name.as_str().strip_prefix(EXTRA)) {
            (USER, _) => user.name = value,
            (UID, _) => user.uid = value,
            (GROUP, _) => user.groups.push(value),
            (_, Some(key)) => {
                let key = percent_decode_str(key).decode_utf8_lossy().into_owned();
                user.extra.entry(key).or_default().push(value);
            }
            _ => {}
        }
    }
    Some(user)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_headers_name_only_the_authenticated_user() {
        let mut user = UserInfo::new("아나", &["dev", "system:authenticated"]);
        user.uid = "7".to_owned();
        user.extra.insert("example.com/scope".to_owned(), vec!["a".to_owned(), "b".to_owned()]);
        let mut request = Request::default();
        for name in ["authorization", "impersonate-user", GROUP, "x-remote-extra-own"] {
            request.headers_mut().insert(name, HeaderValue::from_static("claimed"));
        }
        set_user(request.headers_mut(), &user).unwrap();
        assert!(request.headers().values().all(|value| value != "claimed"));
        assert_eq!(request.headers()["x-remote-extra-example.com%2fscope"], "a");
        assert_eq!(forwarded_user(&request), None);
        request.extensions_mut().insert(FromAggregator);
        assert_eq!(forwarded_user(&request), Some(user));
    }
}
