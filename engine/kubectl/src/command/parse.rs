//! Finds the command on a command line and parses its flags, with the messages of cobra and pflag.

use std::collections::BTreeMap;
use std::num::IntErrorKind;

use labkit_api::duration::parse_duration;

use super::flags::{Kind, parse_int};
use super::{Command, Flag, Flags, PROGRAM, Run, parse_bool};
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
    let flags = Flags { command, given: BTreeMap::new() };
    let mut invocation = Invocation { path, flags, operands: Vec::new(), dash: None };
    let mut words = words.into_iter();
    while let Some(word) = words.next() {
        if word == "--" {
            invocation.dash = Some(invocation.operands.len());
            invocation.operands.extend(words.by_ref());
        } else if let Some(flag) = word.strip_prefix("--") {
            invocation.long_flag(flag, &mut words)?;
        } else if let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) {
            invocation.letters(letters, &mut words)?;
        } else {
            invocation.operands.push(word);
        }
    }
    Ok(invocation)
}

/// Returns the command, its path, and the remaining words.
fn find_command(
    root: &'static Command,
    mut words: Vec<String>,
) -> Result<(&'static Command, String, Vec<String>)> {
    let (mut command, mut path) = (root, PROGRAM.to_owned());
    while let Some(index) = first_operand(command, &words) {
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

/// A flag that the command does not know may belong to a subcommand. It is assumed to have a value.
fn first_operand(command: &Command, words: &[String]) -> Option<usize> {
    let mut index = 0;
    loop {
        let word = words.get(index).filter(|word| *word != "--")?;
        if !word.starts_with('-') {
            return Some(index);
        }
        let can_have_value = !word.contains('=') && (word.starts_with("--") || word.len() == 2);
        let is_bare = command.flag_written(word).is_some_and(|flag| flag.bare.is_some());
        index += if can_have_value && !is_bare { 2 } else { 1 };
    }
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
    /// Finds the flag that a word such as `--output` or `-o` names.
    pub(super) fn flag_written(&self, word: &str) -> Option<&'static Flag> {
        match word.strip_prefix("--") {
            Some(name) => self.flag(name),
            None => self.flag_with_letter(word.strip_prefix('-')?.parse().ok()?),
        }
    }

    fn flag_with_letter(&self, letter: char) -> Option<&'static Flag> {
        self.flag(self.all_flags().find(|flag| flag.letter == Some(letter))?.name)
    }
}

impl Flags {
    /// Returns the code of the command, or `None` if its help is to be shown.
    pub fn run(&self) -> Option<Run> {
        self.command.run.filter(|_| !self.bool("help"))
    }
}

impl Invocation {
    fn long_flag(&mut self, text: &str, words: &mut impl Iterator<Item = String>) -> Result {
        if text.starts_with(['-', '=']) {
            return Err(self.error(format!("bad flag syntax: --{text}")));
        }
        let (name, value) = text.split_once('=').map_or((text, None), |(name, value)| (name, Some(value)));
        let command = self.flags.command;
        let flag = match command.flag(name) {
            Some(flag) => flag,
            None if command.refused.contains(&name) => return Err(refusal(name)),
            None => return Err(self.error(format!("unknown flag: --{name}"))),
        };
        let value = value.or(flag.bare).map(str::to_owned).or_else(|| words.next());
        self.set(flag, value, &format!("--{name}"))
    }

    fn letters(&mut self, mut letters: &str, words: &mut impl Iterator<Item = String>) -> Result {
        while let Some(letter) = letters.chars().next() {
            let written = format!("{letter:?} in -{letters}");
            let Some(flag) = self.flags.command.flag_with_letter(letter) else {
                return Err(self.error(format!("unknown shorthand flag: {written}")));
            };
            letters = &letters[letter.len_utf8()..];
            let value = match (letters.strip_prefix('=').filter(|value| !value.is_empty()), flag.bare) {
                (None, Some(bare)) => {
                    self.set(flag, Some(bare.to_owned()), &written)?;
                    continue;
                }
                (None, None) if letters.is_empty() => words.next(),
                (value, _) => Some(value.unwrap_or(letters).to_owned()),
            };
            return self.set(flag, value, &written);
        }
        Ok(())
    }

    fn set(&mut self, flag: &'static Flag, value: Option<String>, written: &str) -> Result {
        if flag.kind == Kind::Refused {
            return Err(refusal(flag.name));
        }
        let value = value.ok_or_else(|| self.error(format!("flag needs an argument: {written}")))?;
        if let Some(problem) = problem(flag.kind, &value) {
            let letter = flag.letter.map(|letter| format!("-{letter}, ")).unwrap_or_default();
            let name = flag.name;
            return Err(
                self.error(format!("invalid argument {value:?} for \"{letter}--{name}\" flag: {problem}"))
            );
        }
        let values = self.flags.given.entry(flag.name).or_default();
        if flag.kind == Kind::Slice {
            values.extend(split_csv(&value))
        } else {
            values.push(value)
        }
        Ok(())
    }

    fn error(&self, message: String) -> Error {
        match self.path.as_str() {
            // Its exit code 1 means that there are differences.
            path @ "kubectl diff" => Error::Exit {
                text: format!("error: {message}\nSee '{path} -h' for help and examples"),
                code: 2,
            },
            path => error!("{message}\nSee '{path} --help' for usage."),
        }
    }
}

fn refusal(flag: &str) -> Error {
    Error::unsupported(format!("the flag --{flag}"))
}

fn problem(kind: Kind, value: &str) -> Option<String> {
    match kind {
        Kind::Bool if parse_bool(value).is_none() => {
            Some(format!("strconv.ParseBool: parsing {value:?}: invalid syntax"))
        }
        Kind::Int32 if parse_int(value).is_ok_and(|number| i32::try_from(number).is_err()) => {
            Some(format!("strconv.ParseInt: parsing {value:?}: value out of range"))
        }
        Kind::Int | Kind::Int32 => parse_int(value).err().map(|error| {
            let overflows = matches!(error.kind(), IntErrorKind::PosOverflow | IntErrorKind::NegOverflow);
            let cause = if overflows { "value out of range" } else { "invalid syntax" };
            format!("strconv.ParseInt: parsing {value:?}: {cause}")
        }),
        Kind::Duration => parse_duration(value.strip_prefix('-').unwrap_or(value)).err(),
        _ => None,
    }
}

/// Splits at the commas outside of double quotes.
fn split_csv(text: &str) -> Vec<String> {
    let mut is_quoted = false;
    let fields = text.split(|c| {
        is_quoted ^= c == '"';
        c == ',' && !is_quoted
    });
    let unquote = |field: &str| match field.strip_prefix('"').and_then(|field| field.strip_suffix('"')) {
        Some(inner) => inner.replace("\"\"", "\""),
        None => field.to_owned(),
    };
    fields.filter(|_| !text.is_empty()).map(unquote).collect()
}
