//! The command lines of servers in pods. Pure.

use std::collections::BTreeMap;

/// Parses `--name=value` and `--name value`. The first word may be the program.
pub(super) fn parse<'a>(command: &'a [String], known: &[&str]) -> Result<BTreeMap<&'a str, &'a str>, String> {
    let mut words = command.iter().map(String::as_str).peekable();
    words.next_if(|first| !first.starts_with('-'));
    let mut flags = BTreeMap::new();
    while let Some(word) = words.next() {
        let flag = word.trim_start_matches('-');
        let (name, value) = flag.split_once('=').map_or((flag, None), |(name, value)| (name, Some(value)));
        if flag == word || !known.contains(&name) {
            return Err(format!("labkit does not support {word} here, only --{}", known.join(", --")));
        }
        let value = value.or_else(|| words.next());
        flags.insert(name, value.ok_or_else(|| format!("flag needs an argument: --{name}"))?);
    }
    Ok(flags)
}

/// Returns the port of a URL such as `http://127.0.0.1:2379`, which the containers of one pod can reach.
pub(super) fn local_port(url: &str) -> Result<u16, String> {
    let port = ["127.0.0.1", "localhost", "0.0.0.0"]
        .iter()
        .find_map(|host| url.strip_prefix("http://")?.strip_prefix(host)?.strip_prefix(':')?.parse().ok());
    port.ok_or_else(|| {
        format!("labkit supports only an etcd in the same pod, such as http://127.0.0.1:2379, not {url:?}")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_flags_and_other_hosts_are_refused() {
        let words = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let both = words("/bin/etcd --a 1 --b=2");
        assert_eq!(parse(&both, &["a", "b"]), Ok([("a", "1"), ("b", "2")].into()));
        assert_eq!(parse(&both, &["a"]).unwrap_err(), "labkit does not support --b=2 here, only --a");
        assert_eq!(parse(&words("--a"), &["a"]).unwrap_err(), "flag needs an argument: --a");
        assert_eq!(local_port("http://localhost:2379"), Ok(2379));
        assert!(local_port("http://etcd:2379").is_err());
    }
}
