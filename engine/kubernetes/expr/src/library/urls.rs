//! URLs: absolute ones, and absolute paths. Counterparts: `urls.go` in Kubernetes' library, and Go's `net/url`.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::failure::Failure;
use crate::library::addresses;
use crate::value::Value;

/// Characters besides letters and digits that a path keeps when it is escaped.
const IN_PATH: &[u8] = b"-_.~$&+,/:;=@";

/// A URL. Its path and query are as they were written.
#[derive(Debug, Default)]
pub struct Url {
    pub(crate) text: String,
    scheme: String,
    host: String,
    path: String,
    query: String,
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    Ok(match (name, arguments) {
        ("isURL", [Value::String(text)]) => Value::Bool(parse_request_uri(text).is_ok()),
        ("url", [Value::String(text)]) => {
            let url = parse_request_uri(text).and_then(|_| parse_with_fragment(text));
            Value::Url(Arc::new(
                url.map_err(|why| format!("URL parse error during conversion from string: {why}"))?,
            ))
        }
        ("getScheme", [Value::Url(url)]) => url.scheme.as_str().into(),
        ("getHost", [Value::Url(url)]) => url.host.as_str().into(),
        ("getHostname", [Value::Url(url)]) => split_port(&url.host).0.into(),
        ("getPort", [Value::Url(url)]) => split_port(&url.host).1.into(),
        ("getEscapedPath", [Value::Url(url)]) => escaped_path(&url.path).into(),
        ("getQuery", [Value::Url(url)]) => query(&url.query),
        _ => return Err(Failure::NotInLibrary),
    })
}

/// Parses the target of a request, in which `#` has no special meaning.
pub(super) fn parse_request_uri(text: &str) -> Result<Url, String> {
    parse(text).map_err(|why| format!("parse {text:?}: {why}"))
}

fn parse_with_fragment(text: &str) -> Result<Url, String> {
    let (before, fragment) = text.split_once('#').unwrap_or((text, ""));
    let url = parse_request_uri(before)?;
    unescape(fragment).map_err(|why| format!("parse {text:?}: {why}"))?;
    Ok(Url { text: format!("{}{}", url.scheme, &text[url.scheme.len()..]), ..url })
}

fn parse(text: &str) -> Result<Url, String> {
    let why = match text {
        "" => "empty url",
        _ if text.bytes().any(|byte| byte.is_ascii_control()) => "net/url: invalid control character in URL",
        _ if text.starts_with(':') => "missing protocol scheme",
        _ => "",
    };
    if !why.is_empty() {
        return Err(why.to_owned());
    }
    let is_scheme =
        |name: &str| name.starts_with(|first: char| first.is_ascii_alphabetic()) && has_only(name, b"+-.");
    let (scheme, rest) = text.split_once(':').filter(|(name, _)| is_scheme(name)).unwrap_or(("", text));
    let (mut path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let mut url = Url { scheme: scheme.to_ascii_lowercase(), query: query.to_owned(), ..Url::default() };
    if !path.starts_with('/') && text != "*" {
        // As in `mailto:ana@example.com`, there is neither a host nor a path.
        return if scheme.is_empty() { Err("invalid URI for request".to_owned()) } else { Ok(url) };
    }
    if let Some(rest) = path.strip_prefix("//").filter(|_| !scheme.is_empty()) {
        let authority;
        (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
        url.host = parse_host(host)?;
        if !has_only(user, b"-._:~!$&'()*+,;=%@") {
            return Err("net/url: invalid userinfo".to_owned());
        }
        unescape(user)?;
    }
    unescape(path)?;
    Ok(Url { path: path.to_owned(), ..url })
}

fn parse_host(host: &str) -> Result<String, String> {
    let (address, port) = match host.strip_prefix('[') {
        Some(rest) => {
            rest.rsplit_once(']').map(|(address, port)| (Some(address), port)).ok_or("missing ']' in host")?
        }
        None => (None, host.rfind(':').map_or("", |colon| &host[colon..])),
    };
    if !port.is_empty() && !port.strip_prefix(':').is_some_and(is_port) {
        return Err(format!("invalid port {port:?} after host"));
    }
    let name =
        address.map_or(host, |address| address.split_once("%25").map_or(address, |(name, _zone)| name));
    let is_refused = |byte: &u8| byte.is_ascii() && !is_among(*byte, b"-_.~!$&'()*+,;=:[]<>\"%");
    if let Some(byte) = name.bytes().find(is_refused) {
        return Err(format!("invalid character {:?} in host name", char::from(byte).to_string()));
    }
    let unescaped = unescape(host)?;
    let mut escapes = name.match_indices('%').filter_map(|(at, _)| name.get(at..at + 3));
    if let Some(escape) = escapes.find(|escape| *escape < "%80" && *escape != "%25") {
        return Err(format!("invalid URL escape {escape:?}"));
    }
    if address.is_some()
        && addresses::parse_any(name).map_err(|why| format!("invalid host: {why}"))?.is_ipv4()
    {
        return Err("invalid IP-literal".to_owned());
    }
    Ok(String::from_utf8_lossy(&unescaped).into_owned())
}

fn is_port(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

fn split_port(host: &str) -> (&str, &str) {
    let (name, port) = host.rsplit_once(':').filter(|(_, port)| is_port(port)).unwrap_or((host, ""));
    (name.strip_prefix('[').and_then(|name| name.strip_suffix(']')).unwrap_or(name), port)
}

fn is_among(byte: u8, marks: &[u8]) -> bool {
    byte.is_ascii_alphanumeric() || marks.contains(&byte)
}

fn has_only(text: &str, marks: &[u8]) -> bool {
    text.bytes().all(|byte| is_among(byte, marks))
}

fn unescape(text: &str) -> Result<Vec<u8>, String> {
    let (mut bytes, mut rest) = (Vec::new(), text);
    while let Some((before, after)) = rest.split_once('%') {
        let digits = &after[..after.floor_char_boundary(2)];
        let byte =
            u8::from_str_radix(digits, 16).ok().filter(|_| digits.len() == 2 && !digits.starts_with('+'));
        bytes.extend(before.bytes());
        bytes.push(byte.ok_or_else(|| format!("invalid URL escape {:?}", format!("%{digits}")))?);
        rest = &after[2..];
    }
    bytes.extend(rest.bytes());
    Ok(bytes)
}

/// Returns the path as it was written if that is a valid encoding.
fn escaped_path(path: &str) -> String {
    if path.bytes().all(|byte| is_among(byte, IN_PATH) || b"!'()*[]%".contains(&byte)) {
        return path.to_owned();
    }
    let escape = |byte: u8| {
        if is_among(byte, IN_PATH) { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    unescape(path).unwrap_or_default().into_iter().map(escape).collect()
}

/// Returns the values by key. Malformed pairs are left out.
fn query(text: &str) -> Value {
    let decode =
        |text: &str| Some(String::from_utf8_lossy(&unescape(&text.replace('+', " ")).ok()?).into_owned());
    let mut values: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for pair in text.split('&').filter(|pair| !pair.is_empty() && !pair.contains(';')) {
        let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
        if let Some((key, value)) = decode(key).zip(decode(value)) {
            values.entry(key).or_default().push(value);
        }
    }
    Value::map(values.into_iter().map(|(key, values)| (key.into(), Value::strings(&values))).collect())
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, gives, holds};

    #[track_caller]
    fn check(url: &str, expected: &str) {
        let parts =
            "[u.getScheme(), u.getHost(), u.getHostname(), u.getPort(), u.getEscapedPath()].join('|')";
        gives(&format!("[url('{url}')].map(u, {parts})[0]"), expected);
    }

    #[track_caller]
    fn check_refused(url: &str, why: &str) {
        holds(&format!("!isURL('{url}')"));
        fails(
            &format!("url('{url}')"),
            &format!("URL parse error during conversion from string: parse {url:?}: {why}"),
        );
    }

    #[test]
    fn a_url_has_parts() {
        check(
            "HTTPS://ana:secret@shop.example:8443/a b/é?x#y",
            "https|shop.example:8443|shop.example|8443|/a%20b/%C3%A9",
        );
        check("http://[fd00::1]:80/a%2Fb", "http|[fd00::1]:80|fd00::1|80|/a%2Fb");
        check("/healthz", "||||/healthz");
        check("mailto:ana@example.com", "mailto||||");
        holds("url('/?a=1&b&a=x+%21&c=%zz#d').getQuery() == {'a': ['1', 'x !'], 'b': ['']}");
        holds("url('http://a/b') == url('HTTP://a/b') && url('http://a/b') != url('http://a/c')");
    }

    #[test]
    fn an_invalid_url_is_refused_as_in_go() {
        check_refused("", "empty url");
        check_refused("shop.example/a", "invalid URI for request");
        check_refused("http://a:b:c/", "invalid port \":c\" after host");
        check_refused("http://a b/", "invalid character \" \" in host name");
        check_refused("http://[::1/", "missing ']' in host");
        check_refused("/a%é", "invalid URL escape \"%é\"");
    }
}
