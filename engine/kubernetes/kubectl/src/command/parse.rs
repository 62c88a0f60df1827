//! Finds the command on a command line and parses its flags, with the messages of cobra and pflag.

use labkit_flags::{ErrorKind, Flag, FlagError, FlagSet, Kind, Syntax};

use super::{Command, Flags, PROGRAM, Run};
use crate::error::{Error, Result, error};

/// Words that are not similar to the verb that people mean by them.
const SYNONYMS: [(&str, &str); 3] = [("list", "get"), ("ps", "get"), ("rm", "delete")];

/// A parsed command line. `Kubectl` describes the fields.
pub(crate) struct Invocation {
    pub path: String,
    pub flags: Flags,
    pub operands: Vec<String>,
    pub dash: Option<usize>,
}

pub(crate) fn parse(root: &'static Command, arguments: &[String]) -> Result<Invocation> {
    let words = match arguments.split_first() {
        Some((first, rest)) if first == "help" => [rest, &["--help".to_owned()]].concat(),
        _ => arguments.to_vec(),
    };
    let (command, path, words) = find_command(root, words)?;
    let given = command.flag_set().parse(&words).map_err(|error| flag_error(&path, &error))?;
    Ok(Invocation {
        path,
        operands: given.operands.clone(),
        dash: given.dash,
        flags: Flags { command, given },
    })
}

/// Returns the command, its path, and the remaining words.
fn find_command(
    root: &'static Command,
    mut words: Vec<String>,
) -> Result<(&'static Command, String, Vec<String>)> {
    let mut command = root;
    let mut path = PROGRAM.to_owned();
    while let Some(index) = command.flag_set().find_subcommand(&words) {
        let word = words[index].as_str();
        match command.subcommand(word) {
            Some(subcommand) => command = subcommand,
            None if command.refused_subcommands.contains(&word) => {
                return Err(Error::unsupported(format!("the command \"{path} {word}\"")));
            }
            None if path == PROGRAM && word != "options" => return Err(unknown_verb(root, word)),
            None => break,
        }
        words.remove(index);
        path = format!("{path} {}", command.name);
    }
    Ok((command, path, words))
}

fn unknown_verb(root: &Command, word: &str) -> Error {
    let typed = word.to_lowercase();
    let is_similar = |name: &&str| {
        strsim::levenshtein(&typed, name) <= 2
            || name.starts_with(&typed)
            || SYNONYMS.contains(&(&typed, name))
    };
    let similar = root.subcommands.iter().map(|verb| verb.name).filter(is_similar);
    let lines: String = similar.map(|name| format!("\t{name}\n")).collect();
    let question = if lines.is_empty() { "" } else { "\n\nDid you mean this?\n" };
    error!("unknown command {word:?} for \"kubectl\"{question}{lines}")
}

impl Command {
    pub(super) fn flag_set(&self) -> FlagSet {
        let declared = self.all_flags().map(|flag| flag.definition);
        let refused = self.refused.iter().map(|name| Flag::new(name, Kind::Refused));
        FlagSet::new(Syntax::Pflag, declared.chain(refused))
    }
}

impl Flags {
    /// Returns the code of the command, or `None` if its help is to be shown.
    pub fn run(&self) -> Option<Run> {
        self.command.run.filter(|_| !self.bool("help"))
    }
}

fn flag_error(path: &str, error: &FlagError) -> Error {
    if let ErrorKind::Refused(name) = error.kind {
        return Error::unsupported(format!("the flag --{name}"));
    }
    if path == "kubectl diff" {
        // Its exit code 1 means that there are differences.
        return Error::Exit {
            text: format!("error: {error}\nSee '{path} -h' for help and examples"),
            code: 2,
        };
    }
    error!("{error}\nSee '{path} --help' for usage.")
}
