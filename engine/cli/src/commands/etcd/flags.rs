//! Translates the command line and the environment of `labkit etcd` into arguments for clap. Like etcd, it accepts
//! flags with one or two dashes and switches with a value, uses the last of repeated flags, and reads each flag from a
//! variable, such as `ETCD_DATA_DIR` for `--data-dir`. Counterpart of etcd's `pkg/flags`.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};

use clap::{Args, Command};
use labkit_flags::{Lexer, Syntax, Token};
use labkit_screen::Failure;
use labkit_text::text;

use crate::commands::etcd::arguments::EtcdArguments;

const PREFIX: &str = "ETCD_";

/// The long flags of a command, by name.
type Flags = BTreeMap<String, FlagKind>;
/// The arguments for clap, by the name of their flag. A switch that is set to false has none.
type GivenFlags = BTreeMap<String, Option<OsString>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FlagKind {
    Switch,
    WithValue,
}

/// The translated command line.
#[derive(Debug)]
pub struct EtcdCommandLine {
    pub arguments: Vec<OsString>,
    /// `ETCD_...` variables that are set but match no flag.
    pub unknown: Vec<String>,
}

/// Translates the arguments after `labkit etcd`. The arguments of other commands stay as they are. `variables` is the
/// environment, and `global` has the flags that all commands share.
pub fn translate(
    global: Command,
    arguments: Vec<OsString>,
    variables: impl IntoIterator<Item = (OsString, OsString)>,
) -> Result<EtcdCommandLine, Failure> {
    let etcd_flags = flags(EtcdArguments::augment_args(Command::new("etcd")));
    let global = flags(global);
    // A path need not be UTF-8, so such a word is copied from `arguments`.
    let words: Vec<_> = arguments.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    let Some(begin) = index_after_etcd(&words, &global) else {
        return Ok(EtcdCommandLine { arguments, unknown: Vec::new() });
    };
    let mut rewritten = arguments[..begin].to_vec();
    let mut given = GivenFlags::new();
    let mut wants_help = false;
    let mut lexer = Lexer::new(Syntax::Go, &words[begin..]);
    while let Some((index, token)) = lexer.next() {
        let word = &arguments[begin + index];
        wants_help |= matches!(token, Token::Named { name: "h" | "help", .. });
        let (name, value) = match token {
            Token::Named { name, value } if name.len() > 1 && word.to_str().is_some() => {
                (name, value.map(OsString::from))
            }
            _ => {
                rewritten.push(word.clone());
                continue;
            }
        };
        let kind = etcd_flags.get(name).or(global.get(name));
        let argument = match (kind, value) {
            (Some(FlagKind::WithValue), None) => {
                // The value is the next word. If there is none, clap reports that.
                let value = lexer.take_value().map(|_| arguments[begin + index + 1].clone());
                Some(format_flag(name, value))
            }
            (Some(FlagKind::Switch), Some(value)) => format_switch(name, &value)?,
            (_, value) => Some(format_flag(name, value)),
        };
        given.insert(name.to_owned(), argument);
    }
    let unknown = add_variables(&etcd_flags, &mut given, variables, wants_help)?;
    rewritten.splice(begin..begin, given.into_values().flatten());
    Ok(EtcdCommandLine { arguments: rewritten, unknown })
}

/// Adds a flag for each variable. Returns the variables that match no flag.
fn add_variables(
    etcd_flags: &Flags,
    given: &mut GivenFlags,
    variables: impl IntoIterator<Item = (OsString, OsString)>,
    wants_help: bool,
) -> Result<Vec<String>, Failure> {
    let mut unknown = BTreeSet::new();
    for (variable, value) in variables {
        let Some(variable) = variable.to_str().filter(|name| name.starts_with(PREFIX)) else { continue };
        let name = variable[PREFIX.len()..].to_lowercase().replace('_', "-");
        let Some(kind) = etcd_flags.get(&name) else {
            unknown.insert(variable.to_owned());
            continue;
        };
        if value.is_empty() || wants_help {
            continue;
        }
        if given.contains_key(&name) {
            return Err(Failure::usage(text!(
                "{variable} conflicts with --{name}: unset the variable or omit the flag"
            )));
        }
        let argument = match kind {
            FlagKind::WithValue => Some(format_flag(&name, Some(value))),
            FlagKind::Switch => format_switch(&name, &value)?,
        };
        given.insert(name, argument);
    }
    Ok(unknown.into_iter().collect())
}

fn flags(command: Command) -> Flags {
    let mut flags = Flags::new();
    for argument in command.get_arguments() {
        let Some(name) = argument.get_long() else { continue };
        let kind = if argument.get_action().takes_values() { FlagKind::WithValue } else { FlagKind::Switch };
        flags.insert(name.to_owned(), kind);
    }
    flags
}

/// Returns the index of the first argument after `etcd`, if that is the command.
fn index_after_etcd(words: &[String], global: &Flags) -> Option<usize> {
    let mut lexer = Lexer::new(Syntax::Pflag, words);
    let _program = lexer.take_value();
    while let Some((index, token)) = lexer.next() {
        match token {
            Token::Named { name, value: None } if global.get(name) == Some(&FlagKind::WithValue) => {
                lexer.take_value();
            }
            Token::Named { .. } => {}
            _ => return (token == Token::Operand("etcd")).then_some(index + 1),
        }
    }
    None
}

fn format_flag(name: &str, value: Option<OsString>) -> OsString {
    let mut word = OsString::from(format!("--{name}"));
    if let Some(value) = value {
        word.push("=");
        word.push(value);
    }
    word
}

/// Converts `--name=true` to `--name`, and `--name=false` to nothing, because clap's switches take no value.
fn format_switch(name: &str, value: &OsStr) -> Result<Option<OsString>, Failure> {
    let is_set = parse_bool(name, value)?;
    Ok(is_set.then(|| format_flag(name, None)))
}

fn parse_bool(name: &str, value: &OsStr) -> Result<bool, Failure> {
    let value: &str = &value.to_string_lossy();
    labkit_flags::parse_bool(value)
        .ok_or_else(|| Failure::usage(text!("--{name}: {value:?} is not a valid boolean; use true or false")))
}

#[cfg(test)]
mod tests {
    use clap::{Arg, ArgAction};

    use super::*;

    fn rewrite(line: &str, variables: &[(&str, &str)]) -> Result<EtcdCommandLine, Failure> {
        let variables = variables.iter().map(|(name, value)| ((*name).into(), (*value).into()));
        let global =
            [Arg::new("lang").long("lang"), Arg::new("json").long("json").action(ArgAction::SetTrue)];
        translate(
            Command::new("labkit").args(global),
            line.split(' ').map(OsString::from).collect(),
            variables.collect::<Vec<_>>(),
        )
    }

    #[track_caller]
    fn check(line: &str, variables: &[(&str, &str)], expected: &str) {
        let words = rewrite(line, variables).unwrap();
        let words: Vec<_> = words.arguments.iter().map(|word| word.to_str().unwrap()).collect();
        assert_eq!(words.join(" "), expected);
    }

    #[test]
    fn flags_are_parsed_like_in_go() {
        check("labkit etcd -name one -data-dir=/d", &[], "labkit etcd --data-dir=/d --name=one");
        check("labkit etcd --name one --name two", &[], "labkit etcd --name=two");
        check("labkit etcd -name -x", &[], "labkit etcd --name=-x");
        check("labkit --lang ko etcd -name one --json", &[], "labkit --lang ko etcd --json --name=one");
        check("labkit etcd -client-cert-auth=true", &[], "labkit etcd --client-cert-auth");
        check("labkit etcd --client-cert-auth=false", &[], "labkit etcd");
        check("labkit etcd -nosuch -h", &[], "labkit etcd --nosuch -h");
    }

    #[test]
    fn flags_can_be_set_by_variables() {
        let name = [("ETCD_NAME", "one"), ("ETCD_CLIENT_CERT_AUTH", "1"), ("ETCD_DATA_DIR", "")];
        check("labkit etcd", &name, "labkit etcd --client-cert-auth --name=one");
        check("labkit etcd --name two -h", &name, "labkit etcd --name=two -h");

        let words = rewrite("labkit etcd", &[("ETCD_LOG_LEVEL", "debug"), ("ETCDCTL_API", "3")]).unwrap();
        assert_eq!(words.unknown, ["ETCD_LOG_LEVEL"]);
    }

    #[test]
    fn arguments_of_other_commands_do_not_change() {
        let name = [("ETCD_NAME", "one")];
        check("labkit up -name etcd", &name, "labkit up -name etcd");
        check("labkit --lang etcd status", &name, "labkit --lang etcd status");
        check("labkit", &name, "labkit");
    }
}
