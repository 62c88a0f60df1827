//! Finds the address of a client behind a reverse proxy on this computer.

use std::net::IpAddr;

use warp::http::HeaderMap;

/// Only a peer on the loopback is trusted to name another address.
pub(super) fn client_address(peer: IpAddr, headers: &HeaderMap) -> IpAddr {
    if peer.to_canonical().is_loopback() { forwarded_for(headers).unwrap_or(peer) } else { peer }
}

/// The proxy adds the last address. The client may have sent the others.
fn forwarded_for(headers: &HeaderMap) -> Option<IpAddr> {
    let addresses = headers.get_all("x-forwarded-for").iter().next_back()?.to_str().ok()?;
    addresses.rsplit(',').next()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(peer: &str, lines: &[&str], expected: &str) {
        let mut headers = HeaderMap::new();
        for line in lines {
            headers.append("x-forwarded-for", line.parse().unwrap());
        }
        assert_eq!(client_address(peer.parse().unwrap(), &headers).to_string(), expected);
    }

    #[test]
    fn only_a_local_proxy_names_the_client() {
        check("127.0.0.1", &["192.0.2.1"], "192.0.2.1");
        check("::ffff:127.0.0.1", &["192.0.2.1", "192.0.2.2, 2001:db8::1"], "2001:db8::1");
        check("127.0.0.1", &["192.0.2.1, unknown"], "127.0.0.1");
        check("::1", &[], "::1");
        check("192.0.2.9", &["192.0.2.1"], "192.0.2.9");
    }
}
