//! Parses address ranges into the types of `ipnet`. Its own parser accepts leading zeros in an address, which Go's
//! `net.ParseCIDR` rejects.

use ipnet::{IpNet, Ipv4Net};

/// Parses `10.9.8.0/24` or `fd00::/64`. The bits after the prefix are kept.
pub fn parse(text: &str) -> Option<IpNet> {
    let (address, bits) = text.split_once('/').filter(|(_, bits)| !bits.starts_with('+'))?;
    IpNet::new(address.parse().ok()?, bits.parse().ok()?).ok()
}

/// Parses an IPv4 range, and clears the bits after the prefix.
pub fn parse_v4(text: &str) -> Option<Ipv4Net> {
    match parse(text)? {
        IpNet::V4(range) => Some(range.trunc()),
        IpNet::V6(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_parsed_like_in_go() {
        assert_eq!(parse("fd00::1/64").unwrap().to_string(), "fd00::1/64");
        assert_eq!(parse_v4("10.244.1.9/24").unwrap().to_string(), "10.244.1.0/24");
        assert_eq!(parse_v4("fd00::/8"), None);
        for text in ["", "10.0.0.0", "10.0.0.0/33", "1.2.3/8", "10.0.0.0/+8", "010.0.0.0/8", "fd00::/129"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
