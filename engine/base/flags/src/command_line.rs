//! The flags and operands of a parsed command line.

use crate::error::ErrorKind;
use crate::flag::{Flag, Kind};
use crate::value::{parse_bool, parse_int, split_csv, validate};

/// A command line whose values are valid for their flags. Flags are looked up by name, even if they were given by letter.
#[derive(Debug, Clone, Default)]
pub struct CommandLine {
    occurrences: Vec<Occurrence>,
    pub operands: Vec<String>,
    /// The number of operands before `--`, if that ended the flags. Counterpart: `ArgsLenAtDash`.
    pub dash: Option<usize>,
}

#[derive(Debug, Clone)]
struct Occurrence {
    name: &'static str,
    /// Exactly one, except for a slice.
    values: Vec<String>,
}

impl CommandLine {
    /// Validates a value and adds it.
    pub fn set(&mut self, flag: &Flag, value: &str) -> Result<(), ErrorKind> {
        let Flag { name, letter, kind, .. } = *flag;
        validate(kind, value).map_err(|cause| ErrorKind::InvalidValue {
            name,
            letter,
            value: value.to_owned(),
            cause,
        })?;
        let values = if kind == Kind::Slice { split_csv(value) } else { vec![value.to_owned()] };
        self.occurrences.push(Occurrence { name, values });
        Ok(())
    }

    /// Whether the flag was given, with any value.
    pub fn has(&self, name: &str) -> bool {
        self.occurrences.iter().any(|occurrence| occurrence.name == name)
    }

    /// Whether a boolean flag was given and its last value is true.
    pub fn is_on(&self, name: &str) -> bool {
        self.value(name).and_then(parse_bool) == Some(true)
    }

    /// Returns the last value of an integer flag.
    pub fn int(&self, name: &str) -> Option<i64> {
        parse_int(self.value(name)?).ok()
    }

    /// Returns the last value of a flag.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.values(name).last()
    }

    /// Returns all values of a flag.
    pub fn values<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        self.flags().filter(move |(given, _)| *given == name).map(|(_, value)| value)
    }

    /// Returns the names and values of all flags, in the order of the command line.
    pub fn flags(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.occurrences
            .iter()
            .flat_map(|occurrence| occurrence.values.iter().map(|value| (occurrence.name, value.as_str())))
    }
}
