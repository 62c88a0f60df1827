//! Validation of IP addresses and CIDRs. Counterpart: `k8s.io/apimachinery/pkg/util/validation/ip.go`.

use std::net::IpAddr;

use ipnet::IpNet;

/// Validates an address in a field that predates the canonical form, as most fields do.
pub(crate) fn is_ip(text: &str) -> Vec<String> {
    let error = match parse(text) {
        None => "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)",
        Some(_) if text.parse::<IpAddr>().is_err() => "must not have leading 0s",
        Some(ip) if is_mapped(ip) => "must not be an IPv4-mapped IPv6 address",
        Some(_) => return Vec::new(),
    };
    vec![error.to_owned()]
}

/// Validates a range, such as `10.9.8.0/24`, in a field that predates the canonical form.
pub(crate) fn is_cidr(text: &str) -> Vec<String> {
    let (address, length) = text.split_once('/').unwrap_or_default();
    let bits = length.parse::<u8>().ok().filter(|_| !length.starts_with('+'));
    let error = match parse(address).zip(bits).and_then(|(ip, bits)| IpNet::new(ip, bits).ok()) {
        None => "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)",
        Some(_) if address.parse::<IpAddr>().is_err() || length.len() > 1 && length.starts_with('0') => {
            "must not have leading 0s in IP or prefix length"
        }
        Some(range) if is_mapped(range.addr()) => "must not have an IPv4-mapped IPv6 address",
        Some(range) if range.addr() != range.network() => "must not have bits set beyond the prefix length",
        Some(_) => return Vec::new(),
    };
    vec![error.to_owned()]
}

/// Validates the address of an endpoint or an external address of a Service. Other nodes must be able to reach it.
pub(crate) fn is_endpoint_ip(text: &str) -> Vec<String> {
    let (is_link_local, is_link_local_multicast) = match parse(text) {
        None => return vec!["must be a valid IP address".to_owned()],
        Some(ip) if ip.is_unspecified() => return vec![format!("may not be unspecified ({text})")],
        Some(ip) if ip.is_loopback() => {
            return vec!["may not be in the loopback range (127.0.0.0/8, ::1/128)".to_owned()];
        }
        Some(IpAddr::V4(ip)) => (ip.is_link_local(), ip.octets()[..3] == [224, 0, 0]),
        Some(IpAddr::V6(ip)) => (ip.is_unicast_link_local(), ip.segments()[0] & 0xff0f == 0xff02),
    };
    let errors = [
        (is_link_local, "may not be in the link-local range (169.254.0.0/16, fe80::/10)"),
        (is_link_local_multicast, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"),
    ];
    errors.into_iter().filter(|(applies, _)| *applies).map(|(_, error)| error.to_owned()).collect()
}

/// Returns the error message for an address that is invalid or not in its canonical form.
pub(crate) fn validate_ip(text: &str) -> Option<String> {
    is_ip(text).pop().or_else(|| not_canonical(text, &parse(text)?.to_string()))
}

/// Returns the error message for a range that is invalid or not in its canonical form.
pub(crate) fn validate_cidr(text: &str) -> Option<String> {
    is_cidr(text).pop().or_else(|| not_canonical(text, &labkit_api::cidr::parse(text)?.to_string()))
}

fn not_canonical(text: &str, canonical: &str) -> Option<String> {
    (text != canonical).then(|| format!("must be in canonical form ({canonical:?})"))
}

/// Parses an address. Decimal parts may have leading zeros.
fn parse(text: &str) -> Option<IpAddr> {
    text.parse().ok().or_else(|| {
        let part = |part: &str| match part.trim_start_matches('0') {
            "" if !part.is_empty() => "0".to_owned(),
            rest => rest.to_owned(),
        };
        text.split('.').map(part).collect::<Vec<_>>().join(".").parse().ok()
    })
}

fn is_mapped(ip: IpAddr) -> bool {
    matches!(ip, IpAddr::V6(ip) if ip.to_ipv4_mapped().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(found: Option<String>, expected: &str) {
        assert_eq!(found.unwrap_or_default(), expected);
    }

    #[test]
    fn only_canonical_addresses_are_valid() {
        check(validate_ip("10.0.0.1"), "");
        check(validate_ip("2001:db8::1"), "");
        check(validate_ip("10.0.0"), "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)");
        check(validate_ip("10.0.0.01"), "must not have leading 0s");
        check(validate_ip("::ffff:10.0.0.1"), "must not be an IPv4-mapped IPv6 address");
        check(validate_ip("2001:DB8::1"), "must be in canonical form (\"2001:db8::1\")");
    }

    #[test]
    fn only_canonical_ranges_are_valid() {
        check(validate_cidr("10.0.0.0/8"), "");
        check(validate_cidr("0.0.0.0/0"), "");
        check(validate_cidr("2001:db8::/64"), "");
        let invalid = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
        for text in ["10.0.0.0", "10.0.0.0/33", "a/8", "10.0.0.0/x"] {
            check(validate_cidr(text), invalid);
        }
        check(validate_cidr("010.0.0.0/8"), "must not have leading 0s in IP or prefix length");
        check(validate_cidr("10.0.0.1/8"), "must not have bits set beyond the prefix length");
    }
}
