//! Finds the command on a command line of etcdctl, and interprets its global flags.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_flags::{CommandLine, ErrorKind, Flag, FlagSet, Kind, Lexer, Operands, Syntax, Token, ValueError};
use labkit_sim::duration::parse_duration;

use super::output::Failure;
use crate::client::Client;

/// A command: the words that select it, and its flags besides the global ones.
pub(super) struct Command {
    pub words: &'static [&'static str],
    pub flags: &'static [Flag],
}

/// The flags of all commands. Connections in the process need no certificates.
pub(super) const GLOBAL_FLAGS: &[Flag] = &[
    Flag::value("endpoints"),
    Flag::new("command-timeout", Kind::Duration),
    Flag::new("dial-timeout", Kind::Duration),
    Flag::value("write-out").letter('w'),
    Flag::value("cacert"),
    Flag::value("cert"),
    Flag::value("key"),
];

/// Output format of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Simple,
    Fields,
    Json,
    Table,
}

#[derive(Debug)]
pub(super) struct Args {
    pub flags: CommandLine,
    pub positional: Vec<String>,
}

impl Args {
    /// Finds the command, and splits the other words into flags and positional arguments.
    ///
    /// A word such as `-5` is a positional argument, because saved steps can contain one. In a terminal,
    /// [`run_unconnected`](super::run_unconnected) rejects it first, like etcdctl.
    pub fn parse<'a>(commands: &'a [Command], args: &[&str]) -> Result<(&'a Command, Args), Failure> {
        // Only global flags can precede the words of a command.
        let words = without_flags(args);
        let first = words.first().copied().unwrap_or_default();
        let unknown = || Failure::new(format!("unknown command {first:?} for \"etcdctl\""));
        let command = commands.iter().find(|command| words.starts_with(command.words)).ok_or_else(unknown)?;
        let flag_set = FlagSet {
            syntax: Syntax::Pflag,
            operands: Operands::InterspersedWithDash,
            flags: [GLOBAL_FLAGS, command.flags].concat(),
        };
        let flags = flag_set.parse(args).map_err(|error| error.kind)?;
        // In `--limit get`, the word of the command turns out to be a value.
        let positional = flags.operands.get(command.words.len()..).ok_or_else(unknown)?.to_vec();
        Ok((command, Args { flags, positional }))
    }

    pub fn is_set(&self, switch: &str) -> bool {
        self.flags.is_on(switch)
    }

    pub fn text(&self, flag: &str) -> Option<&str> {
        self.flags.value(flag)
    }

    /// Returns the number in a flag, or 0 if the flag is not set.
    pub fn number(&self, flag: &str) -> i64 {
        self.flags.int(flag).unwrap_or(0)
    }

    /// Returns the duration in a flag. Fails if it is negative.
    pub fn duration(&self, name: &'static str) -> Result<Option<Duration>, Failure> {
        let Some(value) = self.text(name) else { return Ok(None) };
        let duration = parse_duration(value).map_err(|message| {
            let cause = ValueError::NotDuration { message };
            ErrorKind::InvalidValue { name, letter: None, value: value.to_owned(), cause }
        })?;
        Ok(Some(duration))
    }

    /// Returns the output format. Fails if the command does not support it.
    pub fn format(&self, known: &[Format]) -> Result<Format, Failure> {
        let name = self.text("write-out").unwrap_or("simple");
        let format = match name {
            "simple" => Format::Simple,
            "fields" => Format::Fields,
            "json" => Format::Json,
            "table" => Format::Table,
            _ => return Err(Failure::bad_feature("unsupported output format")),
        };
        if known.contains(&format) {
            return Ok(format);
        }
        Err(Failure::bad_feature(format!("{name} not supported as output format")))
    }

    /// Returns the client with the endpoints and the timeout from the flags. `hosts` are further names of members.
    pub fn client(&self, client: &Client, hosts: &BTreeMap<String, String>) -> Result<Client, Failure> {
        let mut client = client.clone();
        if let Some(endpoints) = self.text("endpoints") {
            let members: Result<Vec<u64>, Failure> = endpoints
                .split(',')
                .map(|endpoint| {
                    let host = host_of(endpoint);
                    let member = client.cluster().peer(hosts.get(host).map_or(host, String::as_str));
                    member.map(|peer| peer.id).map_err(|error| Failure::new(error.to_string()))
                })
                .collect();
            client = client.at(members?);
        }
        if let Some(deadline) = self.duration("command-timeout")? {
            client = client.with_deadline(deadline);
        }
        Ok(client)
    }
}

/// Returns the words that are neither flags nor values of global flags. The flags of the command itself are not known
/// yet.
pub(super) fn without_flags<'a>(args: &[&'a str]) -> Vec<&'a str> {
    let global = FlagSet::new(Syntax::Pflag, GLOBAL_FLAGS.iter().copied());
    let mut words = Vec::new();
    let mut lexer = Lexer::new(Syntax::Pflag, args);
    while let Some((index, token)) = lexer.next() {
        if matches!(token, Token::Operand(_)) {
            words.push(args[index]);
        } else if global.find_flag(args[index]).is_some() {
            lexer.take_value();
        }
    }
    // etcd's documentation uses this abbreviation.
    if let Some(command @ &mut "compact") = words.first_mut() {
        *command = "compaction";
    }
    words
}

/// Returns the host of an endpoint: `etcd1` for `https://etcd1:2379`.
fn host_of(endpoint: &str) -> &str {
    let rest = endpoint.split_once("://").map_or(endpoint, |(_, rest)| rest);
    rest.split_once(':').map_or(rest, |(host, _)| host)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_of_an_endpoint_is_its_member() {
        assert_eq!(["etcd1", "etcd1:2379", "https://etcd1:2379"].map(host_of), ["etcd1"; 3]);
    }

    #[test]
    fn a_step_can_have_a_negative_number_as_an_argument() {
        let (_, args) = Args::parse(crate::ctl::COMMANDS, &["put", "a", "-5", "--prev-kv=1"]).unwrap();
        assert_eq!(args.positional, ["a", "-5"]);
        assert!(args.is_set("prev-kv"));
    }

    #[test]
    fn the_value_of_a_flag_is_not_a_command() {
        assert!(Args::parse(crate::ctl::COMMANDS, &["--limit", "get"]).is_err());
    }

    #[test]
    fn compact_is_short_for_compaction() {
        let (command, args) = Args::parse(crate::ctl::COMMANDS, &["compact", "5"]).ok().unwrap();
        assert_eq!((command.words[0], args.positional[0].as_str()), ("compaction", "5"));
    }
}
