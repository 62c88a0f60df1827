//! Where a request comes from. Counterpart: `SourceIPs` in `k8s.io/apimachinery/pkg/util/net`.

use std::net::IpAddr;

use http::HeaderMap;
use http::header::USER_AGENT;
use labkit_client::{RemoteAddress, Request};

const USER_AGENT_BYTES_MAX: usize = 1024;

pub(super) fn user_agent(headers: &HeaderMap) -> String {
    let agent = headers.get(USER_AGENT).map(|agent| String::from_utf8_lossy(agent.as_bytes()).into_owned());
    let mut agent = agent.unwrap_or_default();
    if agent.len() > USER_AGENT_BYTES_MAX {
        agent.truncate(agent.floor_char_boundary(USER_AGENT_BYTES_MAX));
        agent.push_str("...TRUNCATED");
    }
    agent
}

/// Returns the addresses that proxies name in headers, then that of the connection.
pub(super) fn source_ips(request: &Request) -> Vec<String> {
    let header = |name: &str| {
        let values = request.headers().get_all(name).iter().filter_map(|value| value.to_str().ok());
        let texts = values.flat_map(|value| value.split(','));
        texts.filter_map(|text| text.trim().parse::<IpAddr>().ok()).collect::<Vec<IpAddr>>()
    };
    let mut addresses = header("x-forwarded-for");
    let real = header("x-real-ip").into_iter().next().filter(|real| !addresses.contains(real));
    addresses.extend(real);
    let remote = request.extensions().get::<RemoteAddress>().copied().unwrap_or_default();
    if addresses.last() != Some(&remote.0) {
        addresses.push(remote.0);
    }
    addresses.iter().map(IpAddr::to_string).collect()
}
