//! The command lines of servers in pods. Pure.

use labkit_flags::{CommandLine, ErrorKind, Flag, FlagSet, Syntax};
use labkit_gaps::Gap;

/// Parses flags that all take a value, and refuses all other words. The first word may be the program.
pub(crate) fn parse(
    syntax: Syntax,
    command: &[String],
    known: &[&'static str],
) -> Result<CommandLine, String> {
    let arguments = match command {
        [program, rest @ ..] if !program.starts_with('-') => rest,
        all => all,
    };
    let unsupported = |word: &str| Gap::feature(word).message();
    match FlagSet::new(syntax, known.iter().copied().map(Flag::value)).parse(arguments) {
        Ok(flags) if flags.operands.is_empty() => Ok(flags),
        Ok(flags) => Err(unsupported(&flags.operands[0])),
        Err(error) if matches!(error.kind, ErrorKind::Unknown(_)) => Err(unsupported(&error.word)),
        Err(error) => Err(error.to_string()),
    }
}

/// Returns the port of a URL such as `http://127.0.0.1:2379`, which the containers of one pod can reach.
pub(crate) fn local_port(url: &str) -> Result<u16, String> {
    let port = ["127.0.0.1", "localhost", "0.0.0.0"]
        .iter()
        .find_map(|host| url.strip_prefix("http://")?.strip_prefix(host)?.strip_prefix(':')?.parse().ok());
    port.ok_or_else(|| {
        Gap::Difference(labkit_text::text!(
            "only an etcd in the same pod is simulated, such as http://127.0.0.1:2379, not {url}"
        ))
        .message()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_flags_and_other_hosts_are_refused() {
        let words = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let both = words("/bin/etcd --a 1 --b=2");
        let flags = parse(Syntax::Mixed, &both, &["a", "b"]).unwrap();
        assert_eq!((flags.value("a"), flags.value("b")), (Some("1"), Some("2")));
        assert_eq!(parse(Syntax::Mixed, &both, &["a"]).unwrap_err(), "labkit: --b=2 is not simulated");
        assert_eq!(parse(Syntax::Mixed, &words("--a"), &["a"]).unwrap_err(), "flag needs an argument: --a");
        assert_eq!(local_port("http://localhost:2379"), Ok(2379));
        assert!(local_port("http://etcd:2379").is_err());
    }
}
