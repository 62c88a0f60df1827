//! Ranges of IP addresses. Counterpart: `cidr.go` in Kubernetes' library.

use ipnet::IpNet;

use crate::failure::Failure;
use crate::library::addresses;
use crate::value::Value;

const PARSE_ERROR: &str = "network address parse error during conversion from string";

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Ip, String};
    Ok(match (name, arguments) {
        ("cidr", [String(text)]) => Value::Cidr(parse(text)?),
        ("isCIDR", [String(text)]) => Bool(parse(text).is_ok()),
        ("ip", [Value::Cidr(cidr)]) => Ip(cidr.addr()),
        ("prefixLength", [Value::Cidr(cidr)]) => Value::Int(cidr.prefix_len().into()),
        ("masked", [Value::Cidr(cidr)]) => Value::Cidr(cidr.trunc()),
        ("containsIP", [Value::Cidr(cidr), Ip(address)]) => Bool(cidr.contains(address)),
        // Upstream reports an invalid address as "no such overload".
        ("containsIP", [Value::Cidr(cidr), String(text)]) => {
            Bool(cidr.contains(&addresses::parse(text).map_err(Failure::NoSuchOverload)?))
        }
        ("containsCIDR", [Value::Cidr(cidr), Value::Cidr(other)]) => Bool(cidr.contains(other)),
        ("containsCIDR", [Value::Cidr(cidr), String(text)]) => Bool(cidr.contains(&parse(text)?)),
        _ => return Err(Failure::NotInLibrary),
    })
}

fn parse(text: &str) -> Result<IpNet, String> {
    let cidr = parse_prefix(text)
        .map_err(|why| format!("{PARSE_ERROR}: {PARSE_ERROR}: netip.ParsePrefix({text:?}): {why}"))?;
    addresses::refuse_mapped(cidr.addr(), text).map_err(|why| format!("{PARSE_ERROR}: {why}"))?;
    Ok(cidr)
}

fn parse_prefix(text: &str) -> Result<IpNet, String> {
    let (written, bits) = text.rsplit_once('/').ok_or("no '/'")?;
    let address = addresses::parse_any(written)?;
    if written.contains('%') {
        return Err("IPv6 zones cannot be present in a prefix".to_owned());
    }
    let length = bits.parse::<u64>().ok().filter(|length| length.to_string() == bits);
    let length = length.ok_or_else(|| format!("bad bits after slash: {bits:?}"))?;
    let cidr = u8::try_from(length).ok().and_then(|length| IpNet::new(address, length).ok());
    Ok(cidr.ok_or("prefix length out of range")?)
}

#[cfg(test)]
mod tests {
    use super::PARSE_ERROR;
    use crate::examples::{fails, holds};

    #[test]
    fn ranges_contain_addresses_and_ranges() {
        holds("cidr('10.0.0.0/8').containsIP('10.9.0.1') && !cidr('10.0.0.0/8').containsIP(ip('11.0.0.1'))");
        holds("cidr('::/0').containsIP('fd00::1') && !cidr('::/0').containsIP('10.0.0.1')");
        holds(
            "cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && !cidr('10.0.0.0/8').containsCIDR(cidr('10.0.0.0/7'))",
        );
        holds(
            "string(cidr('10.1.2.3/12').masked()) == '10.0.0.0/12' && cidr('10.1.2.3/12').ip() == ip('10.1.2.3')",
        );
        holds("cidr('::1/128').prefixLength() == 128 && cidr('::1/128') == cidr('::1/128').masked()");
    }

    #[test]
    fn an_invalid_range_is_refused() {
        holds(
            "!['10.0.0.0', '10.0.0.0/08', '10.0.0.0/+8', '::/129', '::ffff:1.2.3.4/128'].exists(c, isCIDR(c))",
        );
        let why = "netip.ParsePrefix(\"10.0.0.0/33\"): prefix length out of range";
        fails("cidr('10.0.0.0/33')", &format!("{PARSE_ERROR}: {PARSE_ERROR}: {why}"));
    }
}
