//! The command of a component's container: its flags, and the checks that the program makes before it starts.

use std::net::IpAddr;

use labkit_flags::{ErrorKind, Lexer, Syntax, Token};
use labkit_gaps::Gap;
use labkit_node::Version;

use super::Settings;
use super::launch::Launch;
use super::manifests::VERBOSITY;
use crate::spec::Flags;

/// Files that a component needs, although the simulated one has its own keys. Each has the start of its error.
const KEY_FILES: [(&str, &str); 6] = [
    ("root-ca-file", "error parsing root-ca-file: "),
    ("service-account-private-key-file", "error reading key for service account token controller: "),
    ("cluster-signing-cert-file", "error reading CA cert file: "),
    ("cluster-signing-key-file", "error reading CA key file: "),
    ("service-account-signing-key-file", "failed to parse service-account-issuer-key-file: "),
    ("service-account-key-file", "invalid authentication config: "),
];

/// The other connecting flags whose values the simulated components do not use.
const UNUSED: [&str; 9] = [
    "advertise-address",
    "advertise-client-urls",
    "authentication-kubeconfig",
    "authorization-kubeconfig",
    "client-cert-auth",
    "listen-peer-urls",
    "name",
    "peer-client-cert-auth",
    "storage-media-type",
];

/// Flags without which the API server does not start.
const REQUIRED: [(&str, &str); 3] = [
    ("etcd-servers", "--etcd-servers must be specified"),
    ("service-account-key-file", "--service-account-key-file must be set"),
    (
        "service-account-signing-key-file",
        "--service-account-signing-key-file and --service-account-issuer are required flags",
    ),
];

/// Parses a command. Pure. Returns the settings, and apart from them the flags that `usual` also has.
pub(super) fn parse(command: &[String], usual: &Flags) -> Result<(Settings, Flags), String> {
    let mut settings = Settings { flags: Flags::new(), verbosity: VERBOSITY, version: Version::current() };
    let mut connecting = Flags::new();
    let arguments = command.get(1..).unwrap_or_default();
    let mut lexer = Lexer::new(Syntax::Mixed, arguments);
    while let Some((index, token)) = lexer.next() {
        let (name, value) = match token {
            Token::Named { name, value } => (name, value),
            Token::Terminator => continue,
            Token::Malformed(word) => return Err(ErrorKind::BadSyntax(word.to_owned()).to_string()),
            Token::Operand(_) | Token::Letters(_) => {
                return Err(format!("unknown command {:?}", arguments[index]));
            }
        };
        // The list of upstream's flags has no types, so the next word decides whether a flag is a boolean.
        let is_value = |next: &str| !next.starts_with('-') && next.parse::<bool>().is_err();
        let value = value.or_else(|| lexer.take_value_if(is_value)).unwrap_or("true");
        let invalid = |flag: &str| format!("invalid argument {value:?} for \"{flag}\" flag");
        match name {
            "v" => settings.verbosity = value.parse().map_err(|_| invalid("-v, --v"))?,
            "secure-port" if value.parse::<u16>().is_err() => return Err(invalid("--secure-port")),
            "advertise-address" if usual.contains_key(name) && value.parse::<IpAddr>().is_err() => {
                return Err(format!("{}: failed to parse IP: {value:?}", invalid("--advertise-address")));
            }
            _ if usual.contains_key(name) => drop(connecting.insert(name.to_owned(), value.to_owned())),
            _ => drop(settings.flags.insert(name.to_owned(), value.to_owned())),
        }
    }
    Ok((settings, connecting))
}

/// Returns a line for the log about each connecting flag whose change has no effect.
pub(super) fn notices<'a>(usual: &'a Flags, flags: &'a Flags) -> impl Iterator<Item = String> + 'a {
    let unused = KEY_FILES.into_iter().map(|(name, _)| name).chain(UNUSED);
    unused
        .filter(|name| flags.get(*name) != usual.get(*name))
        .map(|name| Gap::NoEffect { setting: labkit_text::text!("the change of --{name}") }.message())
}

/// Checks that the required flags are there, and that the files exist whose contents labkit does not use.
pub(super) fn check_files(launch: &Launch, usual: &Flags, ignored: &Flags) -> Result<(), String> {
    for (name, error) in REQUIRED {
        if usual.contains_key(name) && launch.flag(name).is_none() {
            return Err(error.to_owned());
        }
    }
    for (name, start) in KEY_FILES {
        let Some(path) = launch.flag(name) else { continue };
        if !launch.read(path).map_err(|why| format!("{start}{why}"))?.contains("-----BEGIN ") {
            return Err(format!("{start}{path}: data does not contain a valid key or certificate"));
        }
    }
    let unused = launch.flags.iter().filter(|(name, _)| UNUSED.contains(&name.as_str()));
    let mut paths =
        ignored.iter().chain(unused).filter(|(name, path)| names_a_file(name) && !path.is_empty());
    paths.try_for_each(|(_, path)| launch.read(path).map(drop))
}

/// Whether the value of one of upstream's flags is the path of a file that the program reads.
fn names_a_file(flag: &str) -> bool {
    ["file", "config", "certificate-authority"].iter().any(|end| flag.ends_with(end))
        && !["runtime-config", "boot-id-file", "machine-id-file"].contains(&flag)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the settings, the verbosity and the connecting flags.
    #[track_caller]
    fn check(command: &str, expected: &str) {
        let command: Vec<String> = command.split(' ').map(str::to_owned).collect();
        let usual = Flags::from([("secure-port".to_owned(), "6443".to_owned())]);
        let parsed = parse(&command, &usual).map(|(Settings { flags, verbosity, .. }, connecting)| {
            format!("{flags:?} {verbosity} {connecting:?}")
        });
        assert_eq!(parsed.unwrap_or_else(|why| why).replace('"', ""), expected);
    }

    #[test]
    fn the_command_contains_the_flags() {
        check("x --secure-port=1 --v=4 --leader-elect", "{leader-elect: true} 4 {secure-port: 1}");
        check("x --secure-port 6443 --a --b c", "{a: true, b: c} 2 {secure-port: 6443}");
        check("x --secure-port=64433333", "invalid argument 64433333 for --secure-port flag");
        check("x --leader-elect false", "unknown command false");
        check("x serve", "unknown command serve");
    }
}
