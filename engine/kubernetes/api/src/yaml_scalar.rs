//! The values of unquoted scalars in YAML 1.1, which kubectl reads: `0400` is 256, and `no` is false. Counterpart:
//! `sigs.k8s.io/yaml`.

use serde_json::Value;

/// Returns the boolean or the number that kubectl reads for an unquoted scalar.
pub fn resolve(text: &str) -> Option<Value> {
    match text {
        "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => return Some(Value::Bool(true)),
        "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => return Some(Value::Bool(false)),
        _ if !text.starts_with(|c: char| c.is_ascii_digit() || "+-.".contains(c)) => return None,
        _ => {}
    }
    let number = text.replace('_', "").to_ascii_lowercase();
    let (sign, unsigned) = number.split_at(usize::from(number.starts_with(['+', '-'])));
    let prefixed = |(prefix, radix): (&str, u32)| Some((unsigned.strip_prefix(prefix)?, radix));
    let prefixes = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)];
    let (digits, radix) = prefixes.into_iter().find_map(prefixed).unwrap_or((unsigned, 10));
    if let Ok(integer) = i64::from_str_radix(&format!("{sign}{digits}"), radix)
        && !digits.starts_with(['+', '-'])
    {
        return Some(Value::from(integer));
    }
    let float: f64 = number.parse().ok().filter(|float: &f64| float.is_finite())?;
    // Go writes 2.0 as 2, so the API server accepts it as an integer.
    Some(float.to_string().parse::<i64>().map_or_else(|_| Value::from(float), Value::from))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The expected values are those of `kubectl label --local -o json`.
    #[test]
    fn scalars_have_the_values_that_kubectl_reads() {
        let texts = "no Y OFF 0400 -0644 0o17 0x1F 0b11 1_000 08 0 +7 2.0 1e3 1.20 .5";
        let expected = json!([false, true, false, 256, -420, 15, 31, 3, 1000, 8, 0, 7, 2, 1000, 1.2, 0.5]);
        assert_eq!(json!(texts.split(' ').map(resolve).collect::<Vec<_>>()), expected);
        for text in "oN none 1:30 1.2.3 2026-01-01 0x 0-1 --1 - _1 -inf 68e1234567 100Mi".split(' ') {
            assert_eq!(resolve(text), None, "{text}");
        }
    }
}
