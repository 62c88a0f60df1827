//! The directives of nginx that labkit knows, and the rules for them.

use regex::bytes::{Regex, RegexBuilder};

use super::syntax::Directive;

const ANY: usize = usize::MAX;
const IN_HTTP: &str = "http server location";

/// Name, allowed blocks, and least and greatest number of arguments.
const SIMULATED: [(&str, &str, usize, usize); 25] = [
    ("access_log", IN_HTTP, 1, ANY),
    ("add_header", IN_HTTP, 2, 3),
    ("alias", "location", 1, 1),
    ("autoindex", IN_HTTP, 1, 1),
    ("daemon", "main", 1, 1),
    ("default_type", IN_HTTP, 1, 1),
    ("error_log", "main http server location", 1, ANY),
    ("events", "main", 0, 0),
    ("http", "main", 0, 0),
    ("include", "main events http server location", 1, 1),
    ("index", IN_HTTP, 1, ANY),
    ("listen", "server", 1, ANY),
    ("location", "server location", 1, 2),
    ("log_format", "http", 2, ANY),
    ("proxy_pass", "location", 1, 1),
    ("proxy_set_header", IN_HTTP, 2, 2),
    ("return", "server location", 1, 2),
    ("root", IN_HTTP, 1, 1),
    ("server", "http", 0, 0),
    ("server_name", "server", 1, ANY),
    ("server_tokens", IN_HTTP, 1, 1),
    ("ssl_certificate", "http server", 1, 1),
    ("try_files", "server location", 2, ANY),
    ("types", IN_HTTP, 0, 0),
    ("upstream", "http", 1, 1),
];
const BLOCKS: [&str; 6] = ["events", "http", "location", "server", "types", "upstream"];

/// Directives that only tune a real server.
const TUNING: &str = "client_body_temp_path fastcgi_temp_path http2 http3 keepalive_timeout multi_accept pid proxy_http_version \
    proxy_temp_path resolver scgi_temp_path sendfile ssl_certificate_key tcp_nodelay tcp_nopush \
    types_hash_max_size use user uwsgi_temp_path worker_connections worker_processes worker_rlimit_nofile";

const LISTEN_FLAGS: [&str; 9] =
    ["bind", "default", "default_server", "deferred", "http2", "proxy_protocol", "quic", "reuseport", "ssl"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Support {
    Simulated,
    /// It needs no simulation, or is data of its block.
    Accepted,
    Ignored,
    /// A `listen` whose port opens on all addresses, although it names only the loopback.
    WithoutAddress,
}

/// Checks a directive in the block `context`, which is empty for a block that is ignored.
pub(super) fn check(directive: &Directive, context: &str, has_block: bool) -> Result<Support, String> {
    let name = directive.name.as_str();
    if matches!(context, "" | "types" | "upstream") || TUNING.split(' ').any(|known| known == name) {
        return Ok(Support::Accepted);
    }
    let Some((_, contexts, least, most)) = SIMULATED.iter().find(|(known, ..)| *known == name) else {
        let mut known = SIMULATED.iter().map(|(known, ..)| *known).chain(TUNING.split(' '));
        let is_typo = known.any(|known| strsim::osa_distance(known, name) == 1);
        return if is_typo { Err(format!("unknown directive \"{name}\"")) } else { Ok(Support::Ignored) };
    };
    if !contexts.split(' ').any(|allowed| allowed == context) {
        return Err(format!("\"{name}\" directive is not allowed here"));
    }
    match (BLOCKS.contains(&name), has_block) {
        (true, false) => return Err(format!("directive \"{name}\" has no opening \"{{\"")),
        (false, true) => return Err(format!("directive \"{name}\" is not terminated by \";\"")),
        _ => {}
    }
    if !(*least..=*most).contains(&directive.arguments.len()) {
        return Err(format!("invalid number of arguments in \"{name}\" directive"));
    }
    check_arguments(directive)
}

fn check_arguments(directive: &Directive) -> Result<Support, String> {
    let first = directive.argument(0);
    match directive.name.as_str() {
        "listen" => {
            let is_unknown = |flag: &&String| !flag.contains('=') && !LISTEN_FLAGS.contains(&flag.as_str());
            if let Some(flag) = directive.arguments[1..].iter().find(is_unknown) {
                return Err(format!("invalid parameter \"{flag}\""));
            }
            if first.starts_with("unix:") {
                return Ok(Support::Ignored);
            }
            port(directive)
                .ok_or_else(|| format!("invalid port in \"{first}\" of the \"listen\" directive"))?;
            if ["127.", "localhost", "[::1]"].iter().any(|loopback| first.starts_with(loopback)) {
                return Ok(Support::WithoutAddress);
            }
        }
        "return" if returned(directive).is_none() => return Err(format!("invalid return code \"{first}\"")),
        "proxy_pass" if !["http://", "https://", "$"].iter().any(|start| first.starts_with(start)) => {
            return Err("invalid URL prefix".to_owned());
        }
        "location" if first.starts_with('~') && pattern(directive).is_none() => return Ok(Support::Ignored),
        _ => {}
    }
    Ok(Support::Simulated)
}

/// Returns the port of `listen 8080`, `listen [::]:8080` or `listen 127.0.0.1`.
pub(super) fn port(listen: &Directive) -> Option<u16> {
    let address = listen.argument(0);
    let last = address.rsplit(':').next().unwrap_or_default();
    let is_host = last == "localhost" || last.contains(['.', ']']);
    if is_host { Some(80) } else { last.parse().ok().filter(|port| *port != 0) }
}

/// Returns the code and the text or address of a `return`.
pub(super) fn returned(directive: &Directive) -> Option<(u16, &str)> {
    let first = directive.argument(0);
    if ["http://", "https://", "$scheme"].iter().any(|start| first.starts_with(start)) {
        return Some((302, first));
    }
    first.parse().ok().filter(|code| (100..1000).contains(code)).map(|code| (code, directive.argument(1)))
}

/// Returns the regular expression of `location ~` or `location ~*`.
pub(super) fn pattern(location: &Directive) -> Option<Regex> {
    let [modifier, pattern] = location.arguments.as_slice() else { return None };
    let mut builder = RegexBuilder::new(pattern);
    builder.unicode(false).case_insensitive(modifier == "~*");
    modifier.starts_with('~').then(|| builder.build().ok())?
}
