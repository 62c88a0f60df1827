//! The definition of a flag. Counterpart: `pflag.Flag`.

/// A flag that a program accepts: `Flag::value("output").letter('o')`.
#[derive(Debug, Clone, Copy)]
pub struct Flag {
    /// The name, without dashes.
    pub name: &'static str,
    /// pflag's shorthand.
    pub letter: Option<char>,
    pub kind: Kind,
    /// The value that the flag has without `=VALUE`. Such a flag never takes the next word. Counterpart: `NoOptDefVal`.
    pub bare: Option<&'static str>,
}

/// The values that a flag accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Bool,
    String,
    Int,
    Int32,
    /// A duration, which can be negative.
    Duration,
    /// Strings that are separated by commas. Counterpart: `StringSlice`.
    Slice,
    /// None, because only the real program supports the flag.
    Refused,
}

impl Flag {
    pub const fn new(name: &'static str, kind: Kind) -> Flag {
        let bare = if matches!(kind, Kind::Bool) { Some("true") } else { None };
        Flag { name, letter: None, kind, bare }
    }

    /// A boolean flag.
    pub const fn switch(name: &'static str) -> Flag {
        Flag::new(name, Kind::Bool)
    }

    /// A flag that takes any string.
    pub const fn value(name: &'static str) -> Flag {
        Flag::new(name, Kind::String)
    }

    pub const fn letter(self, letter: char) -> Flag {
        Flag { letter: Some(letter), ..self }
    }

    pub const fn bare(self, value: &'static str) -> Flag {
        Flag { bare: Some(value), ..self }
    }
}
