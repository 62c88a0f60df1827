//! Output of etcdctl that needs no connection: the version, the usage, and errors about invalid flags.

use std::fmt::Write as _;

use labkit_flags::{Flag, FlagSet, Syntax, flag_names};

use super::COMMANDS;
use super::args::{Args, Command, GLOBAL_FLAGS, without_flags};
use super::output::{CtlOutput, Failure};
use crate::server::VERSION;

const HELP: Flag = Flag::switch("help").letter('h');

/// Commands that only the real etcdctl has.
const UNSUPPORTED_COMMANDS: &[&str] =
    &["auth", "check", "completion", "make-mirror", "migrate", "role", "user"];

/// Flags that only the real etcdctl has.
pub(super) const UNSUPPORTED_FLAGS: &[&str] = &[
    "debug",
    "discovery-srv",
    "discovery-srv-name",
    "hex",
    "insecure-discovery",
    "insecure-skip-tls-verify",
    "insecure-transport",
    "keepalive-time",
    "keepalive-timeout",
    "password",
    "progress-notify",
    "user",
    "wal-dir",
];

/// The arguments of each command, and its purpose.
const ABOUT: &[(&str, &str, &str)] = &[
    ("alarm disarm", "", "Disarms all alarms"),
    ("alarm list", "", "Lists the active alarms"),
    ("compaction", "[options] <revision>", "Deletes the history before a revision"),
    ("defrag", "", "Frees the unused space of the members' databases"),
    ("del", "[options] <key> [range_end]", "Deletes a key or a range of keys"),
    ("elect", "<election-name> <proposal>", "Takes part in an election until it is interrupted"),
    ("endpoint hashkv", "", "Prints a hash of each member's data"),
    ("endpoint health", "", "Checks whether the members are healthy"),
    ("endpoint status", "", "Prints the status of the members"),
    ("get", "[options] <key> [range_end]", "Prints a key or a range of keys"),
    ("lease grant", "<ttl>", "Creates a lease"),
    ("lease keep-alive", "[options] <leaseID>", "Renews a lease"),
    ("lease list", "", "Lists the active leases"),
    ("lease revoke", "<leaseID>", "Revokes a lease"),
    ("lease timetolive", "<leaseID> [options]", "Prints the remaining time of a lease"),
    ("lock", "<lockname> [command...]", "Holds a lock while a command runs, or until it is interrupted"),
    ("member add", "<memberName> [options]", "Adds a member to the cluster"),
    ("member list", "", "Lists the members of the cluster"),
    ("member promote", "<memberID>", "Makes a learner a voting member"),
    ("member remove", "<memberID>", "Removes a member from the cluster"),
    ("member update", "<memberID> [options]", "Changes the peer URLs of a member"),
    ("move-leader", "<transferee-member-id>", "Makes another member the leader"),
    ("put", "[options] <key> <value>", "Stores a value under a key"),
    ("snapshot restore", "<filename> [options]", "Creates a member's data from a snapshot"),
    ("snapshot save", "<filename>", "Stores a snapshot in a file"),
    ("snapshot status", "<filename>", "Prints the hash, revision and size of a snapshot"),
    ("txn", "[options]", "Executes several requests in one transaction"),
    ("version", "", "Prints the version of etcdctl"),
    ("watch", "[options] <key> [range_end]", "Prints the changes of a key or a range of keys"),
];

/// Returns the output of a command line that needs no connection.
pub fn run_unconnected(args: &[&str]) -> Option<CtlOutput> {
    let args = args.strip_prefix(&["etcdctl"]).unwrap_or(args);
    let words = without_flags(args);
    let wants_help = words.first() == Some(&"help");
    let words = if wants_help { &words[1..] } else { &words[..] };
    let command = COMMANDS.iter().find(|command| words.starts_with(command.words));
    let printed = |stdout: String| Some(CtlOutput::printed(stdout));
    if let Some(what) = unsupported(args, words) {
        return Some(Failure::unsupported(&what).into());
    }
    let is_group = COMMANDS.iter().any(|command| command.words.len() > 1 && command.words[..1] == *words);
    let is_known = command.is_some() || is_group || matches!(words, [] | ["version"]);
    let has_help_flag = match flag_set(words).parse(args) {
        Ok(flags) => flags.is_on("help"),
        Err(error) if is_known => return Some(refused(&error.to_string(), &usage(command, words))),
        // The unknown command is reported instead.
        Err(_) => false,
    };
    if wants_help || has_help_flag || words.is_empty() || is_group {
        return printed(usage(command, words));
    }
    if words == ["version"] {
        return printed(format!("etcdctl version: {VERSION}\nAPI version: {}\n", api_version()));
    }
    let error = Args::parse(COMMANDS, args).err()?.message;
    Some(match command {
        Some(_) => refused(&error, &usage(command, words)),
        None => refused(&(error + &suggestions(words[0])), ""),
    })
}

/// Names the part of a command line that only the real etcdctl has.
fn unsupported(args: &[&str], words: &[&str]) -> Option<String> {
    let dashes = args.iter().position(|word| *word == "--");
    let before = &args[..dashes.unwrap_or(args.len())];
    if let Some(name) = flag_names(args).find(|name| UNSUPPORTED_FLAGS.contains(name)) {
        return Some(format!("the flag --{name}"));
    }
    match *words.first()? {
        "watch" if dashes.is_some() && without_flags(before).len() > 1 => {
            Some("watch with a command".to_owned())
        }
        "watch" if before.contains(&"-i") || before.contains(&"--interactive") => {
            Some("watch --interactive".to_owned())
        }
        word => UNSUPPORTED_COMMANDS.contains(&word).then(|| format!("the command {word:?}")),
    }
}

/// Returns the flags of the command that `words` select, or of all commands in a group such as `endpoint`.
fn flag_set(words: &[&str]) -> FlagSet {
    let selected =
        COMMANDS.iter().filter(|command| words.starts_with(command.words) || command.words[..1] == *words);
    let flags = selected.flat_map(|command| command.flags).chain(GLOBAL_FLAGS).copied();
    FlagSet::new(Syntax::Pflag, flags.chain([HELP]))
}

/// Lists the commands that begin with a word or differ from it in at most two letters.
fn suggestions(word: &str) -> String {
    let mut names: Vec<&str> = COMMANDS.iter().map(|command| command.words[0]).collect();
    names.retain(|name| *name != word && (name.starts_with(word) || strsim::levenshtein(name, word) <= 2));
    names.sort_unstable();
    names.dedup();
    if names.is_empty() {
        String::new()
    } else {
        format!("\n\nDid you mean this?\n\t{}\n", names.join("\n\t"))
    }
}

/// Etcdctl prints an error twice, before and after the usage.
fn refused(error: &str, usage: &str) -> CtlOutput {
    let hint = if usage.is_empty() { "Run 'etcdctl --help' for usage." } else { "" };
    CtlOutput { stdout: usage.into(), stderr: format!("Error: {error}\n{hint}\nError: {error}\n"), code: 1 }
}

/// Returns the usage of a command, or of the commands that begin with `words`.
fn usage(command: Option<&Command>, words: &[&str]) -> String {
    let mut text = String::new();
    let mut put = |line: &str| {
        let _ = writeln!(text, "{line}");
    };
    let name = command.map(|command| command.words.join(" "));
    if let Some((name, arguments, about)) = ABOUT.iter().find(|(known, ..)| Some(*known) == name.as_deref()) {
        let arguments = if arguments.is_empty() { String::new() } else { format!(" {arguments}") };
        put(&format!("NAME:\n\t{name} - {about}\n\nUSAGE:\n\tetcdctl {name}{arguments} [flags]\n"));
    } else {
        put("NAME:\n\tetcdctl - A command line client for etcd.\n\nUSAGE:\n\tetcdctl [flags]\n");
        put(&format!("VERSION:\n\t{VERSION}\n\nAPI VERSION:\n\t{}\n\n\nCOMMANDS:", api_version()));
        let group = words.first().copied().unwrap_or_default();
        let is_group = |name: &str| name.split(' ').next() == Some(group);
        let has_group = ABOUT.iter().any(|(name, ..)| is_group(name));
        for (name, _, about) in ABOUT.iter().filter(|(name, ..)| !has_group || is_group(name)) {
            put(&format!("\t{name:<20}{about}"));
        }
        put("");
    }
    put("OPTIONS:");
    command.into_iter().flat_map(|command| command.flags).for_each(|flag| put(&option(flag)));
    put("  -h, --help[=false]\n\nGLOBAL OPTIONS:");
    GLOBAL_FLAGS.iter().for_each(|flag| put(&option(flag)));
    put("");
    text
}

fn option(flag: &Flag) -> String {
    let shorthand = flag.letter.map_or("    ".to_owned(), |letter| format!("-{letter}, "));
    format!("  {shorthand}--{}{}", flag.name, if flag.bare.is_none() { "=\"\"" } else { "[=false]" })
}

/// Returns the version without its patch level: `3.5`.
fn api_version() -> &'static str {
    VERSION.rsplit_once('.').map_or(VERSION, |(version, _)| version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(line: &str, stdout: &str, stderr: &str) {
        let output = run_unconnected(&line.split(' ').collect::<Vec<_>>()).unwrap();
        assert!(output.text().starts_with(stdout), "{}", output.text());
        assert_eq!((output.stderr.as_str(), output.code), (stderr, i32::from(!stderr.is_empty())), "{line}");
    }

    #[test]
    fn every_command_has_a_usage() {
        for command in COMMANDS {
            let name = command.words.join(" ");
            assert!(ABOUT.iter().any(|(known, ..)| *known == name), "{name}");
        }
    }

    #[test]
    fn the_version_and_the_usage_need_no_connection() {
        check("etcdctl version", "etcdctl version: 3.5.", "");
        check("--help", "NAME:\n\tetcdctl - ", "");
        check("get --help", "NAME:\n\tget - Prints a key", "");
        check("help lease grant", "NAME:\n\tlease grant - ", "");
        for connected in ["get a", "txn -i", "get -w json a", "put -- a -5", "get a --rev -1"] {
            assert_eq!(run_unconnected(&connected.split(' ').collect::<Vec<_>>()), None, "{connected}");
        }
    }

    #[test]
    fn features_of_the_real_etcdctl_are_refused_by_name() {
        for (line, what) in [
            ("auth enable", "the command \"auth\""),
            ("get a --user=root", "the flag --user"),
            ("watch a -- date", "watch with a command"),
        ] {
            let output = run_unconnected(&line.split(' ').collect::<Vec<_>>()).unwrap();
            assert_eq!(output.stderr, format!("Error: labkit's etcdctl does not support {what}\n"));
        }
    }

    #[test]
    fn errors_in_flags_are_printed_around_the_usage() {
        let error = "Error: unknown shorthand flag: 'k' in -keys-only\n";
        check("get / -keys-only", "NAME:\n\tget - ", &format!("{error}\n{error}"));
        let error = "Error: unknown flag: --version\n";
        check("--version", "NAME:\n\tetcdctl - ", &format!("{error}\n{error}"));
        let error = "Error: invalid argument \"yes\" for \"--prefix\" flag: \
                     strconv.ParseBool: parsing \"yes\": invalid syntax\n";
        check("del / --prefix=yes", "NAME:\n\tdel - ", &format!("{error}\n{error}"));
        let error = "Error: unknown flag: --keyz\n";
        check("get / --keyz", "NAME:\n\tget - ", &format!("{error}\n{error}"));
        let error =
            "Error: unknown command \"set\" for \"etcdctl\"\n\nDid you mean this?\n\tdel\n\tget\n\tput\n\n";
        check("set a b", "", &format!("{error}Run 'etcdctl --help' for usage.\n{error}"));
    }
}
