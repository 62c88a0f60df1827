//! Strict validation of IP addresses and CIDRs, which accepts only the canonical form. Counterpart: `IsValidIP` and
//! `IsValidCIDR` in `k8s.io/apimachinery/pkg/util/validation/ip.go`.

use std::net::IpAddr;

use ipnet::IpNet;

/// Returns the error message for an invalid address.
pub(crate) fn validate_ip(text: &str) -> Option<String> {
    let Some(ip) = parse(text) else {
        return Some("must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)".to_owned());
    };
    if text.parse::<IpAddr>().is_err() {
        return Some("must not have leading 0s".to_owned());
    }
    if is_mapped(ip) {
        return Some("must not be an IPv4-mapped IPv6 address".to_owned());
    }
    (text != ip.to_string()).then(|| format!("must be in canonical form ({:?})", ip.to_string()))
}

/// Returns the error message for an invalid range, which should look like `10.9.8.0/24`.
pub(crate) fn validate_cidr(text: &str) -> Option<String> {
    let invalid = || Some("must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)".to_owned());
    let Some((address, length)) = text.split_once('/') else { return invalid() };
    let (Some(ip), Ok(bits)) = (parse(address), length.parse::<u8>()) else { return invalid() };
    let Some(range) = IpNet::new(ip, bits).ok().filter(|_| !length.starts_with('+')) else {
        return invalid();
    };
    if address.parse::<IpAddr>().is_err() || length.len() > 1 && length.starts_with('0') {
        return Some("must not have leading 0s in IP or prefix length".to_owned());
    }
    if is_mapped(ip) {
        return Some("must not have an IPv4-mapped IPv6 address".to_owned());
    }
    if ip != range.network() {
        return Some("must not have bits set beyond the prefix length".to_owned());
    }
    let canonical = range.to_string();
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
