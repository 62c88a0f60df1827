//! IP addresses. Counterparts: `ip.go` in Kubernetes' library, and Go's `net/netip`.

use std::net::IpAddr;

use crate::failure::Failure;
use crate::value::Value;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Ip, String};
    Ok(match (name, arguments) {
        ("ip", [String(text)]) => Ip(parse(text)?),
        ("isIP", [String(text)]) => Bool(parse(text).is_ok()),
        ("ip.isCanonical", [String(text)]) => Bool(parse(text)?.to_string() == **text),
        ("family", [Ip(address)]) => Value::Int(if address.is_ipv4() { 4 } else { 6 }),
        ("isUnspecified", [Ip(address)]) => Bool(address.is_unspecified()),
        ("isLoopback", [Ip(address)]) => Bool(address.is_loopback()),
        ("isLinkLocalUnicast", [Ip(address)]) => Bool(is_link_local(*address)),
        ("isLinkLocalMulticast", [Ip(IpAddr::V4(address))]) => {
            Bool(matches!(address.octets(), [224, 0, 0, _]))
        }
        ("isLinkLocalMulticast", [Ip(IpAddr::V6(address))]) => Bool(address.segments()[0] & 0xff0f == 0xff02),
        ("isGlobalUnicast", [Ip(address)]) => {
            let is_broadcast = matches!(address, IpAddr::V4(four) if four.is_broadcast());
            let is_local = address.is_unspecified() || address.is_loopback() || is_link_local(*address);
            Bool(!(is_broadcast || is_local || address.is_multicast()))
        }
        _ => return Err(Failure::NotInLibrary),
    })
}

fn is_link_local(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(four) => four.is_link_local(),
        IpAddr::V6(six) => six.is_unicast_link_local(),
    }
}

/// Parses an address as Kubernetes does: it has no zone, and is not an IPv4 address in the form of IPv6.
pub(super) fn parse(text: &str) -> Result<IpAddr, String> {
    let address = parse_any(text)
        .map_err(|why| format!("IP Address {text:?} parse error during conversion from string: {why}"))?;
    if text.contains('%') {
        return Err(format!("IP address {text:?} with zone value is not allowed"));
    }
    refuse_mapped(address, text)
}

pub(super) fn refuse_mapped(address: IpAddr, text: &str) -> Result<IpAddr, String> {
    if address.to_canonical() == address {
        Ok(address)
    } else {
        Err(format!("IPv4-mapped IPv6 address {text:?} is not allowed"))
    }
}

/// Parses an address as Go does, and drops its zone.
pub(super) fn parse_any(text: &str) -> Result<IpAddr, String> {
    let (plain, zone) = text.split_once('%').unwrap_or((text, "none"));
    let why = match (text.chars().find(|character| ".:%".contains(*character)), plain.parse()) {
        (Some(':'), _) if zone.is_empty() => "zone must be a non-empty string".to_owned(),
        (Some(':'), Ok(address)) => return Ok(address),
        (Some('.'), Ok(address)) if plain == text => return Ok(address),
        (Some('.'), _) => mistake_in_version_4(text),
        (Some(':'), _) => mistake_in_version_6(plain),
        (Some(_), _) => "missing IPv6 address".to_owned(),
        (None, _) => "unable to parse IP".to_owned(),
    };
    Err(format!("ParseAddr({text:?}): {why}"))
}

fn mistake_in_version_4(text: &str) -> String {
    let (mut start, mut dots) = (0, 0);
    for (at, character) in text.char_indices() {
        let rest = &text[at..];
        match character {
            '0'..='9' if at > start && text[start..].starts_with('0') => {
                return "IPv4 field has octet with leading zero".to_owned();
            }
            '0'..='9' if text[start..=at].parse::<u8>().is_err() => {
                return "IPv4 field has value >255".to_owned();
            }
            '0'..='9' => {}
            '.' if at == start || rest == "." => {
                return format!("IPv4 field must have at least one digit (at {rest:?})");
            }
            '.' if dots == 3 => return "IPv4 address too long".to_owned(),
            '.' => (start, dots) = (at + 1, dots + 1),
            _ => return format!("unexpected character (at {rest:?})"),
        }
    }
    "IPv4 address too short".to_owned()
}

fn mistake_in_version_6(text: &str) -> String {
    let mut has_gap = text.starts_with("::");
    let mut rest = text.strip_prefix("::").unwrap_or(text);
    for group in 0..8 {
        let after = rest.trim_start_matches(|character: char| character.is_ascii_hexdigit());
        let (why, at) = match (rest.len() - after.len(), after.strip_prefix(':')) {
            (5.., _) => ("each group must have 4 or less digits", rest),
            (0, _) => ("each colon-separated field must have at least one digit", rest),
            _ if after.starts_with('.') && (has_gap || group == 6) => return mistake_in_version_4(rest),
            _ if after.starts_with('.') => {
                ("embedded IPv4 address must replace the final 2 fields of the address", rest)
            }
            _ if after.is_empty() && !has_gap => return "address string too short".to_owned(),
            _ if after.is_empty() => return "the :: must expand to at least one field of zeros".to_owned(),
            (_, None) => ("unexpected character, want colon", after),
            (_, Some("")) => ("colon must be followed by more characters", after),
            (_, Some(next)) if has_gap && next.starts_with(':') => ("multiple :: in address", next),
            (_, Some(next)) => {
                has_gap |= next.starts_with(':');
                rest = next.strip_prefix(':').unwrap_or(next);
                continue;
            }
        };
        return format!("{why} (at {at:?})");
    }
    format!("trailing garbage after address (at {rest:?})")
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[track_caller]
    fn check_refused(text: &str, why: &str) {
        holds(&format!("!isIP('{text}')"));
        let message = format!(
            "IP Address {text:?} parse error during conversion from string: ParseAddr({text:?}): {why}"
        );
        fails(&format!("ip('{text}')"), &message);
    }

    #[test]
    fn addresses_are_classified() {
        holds(
            "ip('10.0.0.1').family() == 4 && ip('::1').family() == 6 && string(ip('FD00:0::1')) == 'fd00::1'",
        );
        holds(
            "ip('::').isUnspecified() && ip('127.1.1.1').isLoopback() && ip('fe80::1').isLinkLocalUnicast()",
        );
        holds("ip('224.0.0.9').isLinkLocalMulticast() && !ip('ff05::1').isLinkLocalMulticast()");
        holds("ip('10.0.0.1').isGlobalUnicast() && !ip('255.255.255.255').isGlobalUnicast()");
        holds("ip.isCanonical('fd00::1') && !ip.isCanonical('FD00::1') && ip('::1') == ip('0::1')");
    }

    #[test]
    fn an_invalid_address_is_refused_as_in_go() {
        check_refused("a", "unable to parse IP");
        check_refused("10.0.0.01", "IPv4 field has octet with leading zero");
        check_refused("10.0.0.256", "IPv4 field has value >255");
        check_refused("10.0.0", "IPv4 address too short");
        check_refused("1::2::3", "multiple :: in address (at \":3\")");
        fails("ip('fe80::1%eth0')", "IP address \"fe80::1%eth0\" with zone value is not allowed");
        fails("ip('::ffff:1.2.3.4')", "IPv4-mapped IPv6 address \"::ffff:1.2.3.4\" is not allowed");
    }
}
