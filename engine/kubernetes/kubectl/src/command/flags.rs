//! The declaration of a flag, and the values of the flags on a command line.

use std::time::Duration;

use labkit_api::duration::parse_duration;
use labkit_flags::{CommandLine, Kind, parse_bool, parse_int};

use super::Command;

/// A flag of a command: `Flag::int("replicas", "The number of Pods.").letter('r').default("1")`.
#[derive(Clone, Copy)]
pub(crate) struct Flag {
    pub(super) definition: labkit_flags::Flag,
    pub(super) default: &'static str,
    /// A sentence. A flag without one is hidden from help and completion.
    pub(super) help: &'static str,
}

impl Flag {
    const fn new(name: &'static str, kind: Kind, help: &'static str) -> Flag {
        Flag { definition: labkit_flags::Flag::new(name, kind), default: "", help }
    }

    pub const fn bool(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::Bool, help)
    }

    pub const fn string(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::String, help)
    }

    pub const fn int(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::Int, help)
    }

    /// An integer for a field that has 32 bits.
    pub const fn int32(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::Int32, help)
    }

    pub const fn duration(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::Duration, help)
    }

    /// A flag that can be repeated. Counterpart: `StringArray`.
    pub const fn array(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::String, help)
    }

    /// A flag that can be repeated, and whose values are split at commas. Counterpart: `StringSlice`.
    pub const fn slice(name: &'static str, help: &'static str) -> Flag {
        Flag::new(name, Kind::Slice, help)
    }

    /// A flag that only the real kubectl supports.
    pub const fn refused(name: &'static str) -> Flag {
        Flag::new(name, Kind::Refused, "")
    }

    pub const fn letter(self, letter: char) -> Flag {
        Flag { definition: self.definition.letter(letter), ..self }
    }

    /// Sets the default, as it would be written on a command line.
    pub const fn default(self, default: &'static str) -> Flag {
        Flag { default, ..self }
    }

    /// Sets the value that the flag has without `=VALUE`. Such a flag never takes the next word as its value.
    pub const fn bare(self, value: &'static str) -> Flag {
        Flag { definition: self.definition.bare(value), ..self }
    }

    pub(super) fn name(&self) -> &'static str {
        self.definition.name
    }
}

/// The flags of a command line, which the parser has validated. A flag that was not given has its default. A flag that
/// the command does not declare has the zero value, so that several commands can share code.
#[derive(Clone)]
pub(crate) struct Flags {
    pub(super) command: &'static Command,
    pub(super) given: CommandLine,
}

impl Flags {
    /// Whether the flag is on the command line.
    pub fn is_set(&self, name: &str) -> bool {
        self.given.has(name)
    }

    /// Returns the names and values of the flags on the command line, in their order.
    pub fn given(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.given.flags()
    }

    /// Whether the command has this flag.
    pub fn declares(&self, name: &str) -> bool {
        self.command.flag(name).is_some()
    }

    /// Returns the last value of a flag of any kind.
    pub fn string(&self, name: &str) -> &str {
        match self.given.value(name) {
            Some(value) => value,
            None => self.command.flag(name).map_or("", |flag| flag.default),
        }
    }

    /// Returns the value of a global flag. It is empty if the command has its own flag with that name.
    pub fn global(&self, name: &str) -> &str {
        if self.command.own_flags().any(|flag| flag.name() == name) { "" } else { self.string(name) }
    }

    pub fn bool(&self, name: &str) -> bool {
        parse_bool(self.string(name)).unwrap_or_default()
    }

    pub fn int(&self, name: &str) -> i64 {
        parse_int(self.string(name)).unwrap_or_default()
    }

    /// Returns a duration. A negative one counts as zero; [`Flags::string`] shows its sign.
    pub fn duration(&self, name: &str) -> Duration {
        parse_duration(self.string(name)).unwrap_or_default()
    }

    /// Returns the values of an array or a slice.
    pub fn strings(&self, name: &str) -> Vec<String> {
        if self.is_set(name) {
            self.given.values(name).map(str::to_owned).collect()
        } else {
            self.string(name).split_terminator(',').map(str::to_owned).collect()
        }
    }
}
