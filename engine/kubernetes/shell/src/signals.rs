//! Signals by their number and name.

use std::fmt;

/// A signal, or the end of a shell (`EXIT`), which `trap` treats like one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Signal(u8);

const NAMES: [(u8, &str); 17] = [
    (0, "EXIT"),
    (1, "HUP"),
    (2, "INT"),
    (3, "QUIT"),
    (6, "ABRT"),
    (9, "KILL"),
    (10, "USR1"),
    (11, "SEGV"),
    (12, "USR2"),
    (13, "PIPE"),
    (14, "ALRM"),
    (15, "TERM"),
    (17, "CHLD"),
    (18, "CONT"),
    (19, "STOP"),
    (20, "TSTP"),
    (28, "WINCH"),
];

impl Signal {
    pub(crate) const EXIT: Signal = Signal(0);
    pub(crate) const INTERRUPT: Signal = Signal(2);
    pub const KILL: Signal = Signal(9);
    pub(crate) const PIPE: Signal = Signal(13);
    pub const TERMINATE: Signal = Signal(15);

    /// Parses a number or a name: `15`, `TERM` or `SIGTERM`.
    pub fn parse(text: &str) -> Option<Signal> {
        let upper = text.to_ascii_uppercase();
        let name = upper.strip_prefix("SIG").unwrap_or(&upper);
        let known = |(number, known): &&(u8, &str)| *known == name || text.parse() == Ok(*number);
        NAMES.iter().find(known).map(|(number, _)| Signal(*number))
    }

    /// Exit code of a process that the signal ended.
    pub fn exit_code(self) -> i32 {
        128 + i32::from(self.0)
    }

    /// Whether the signal ends a process that does not handle it. Stopped processes are not simulated.
    pub(crate) fn is_fatal(self) -> bool {
        !matches!(self.0, 0 | 17..=20 | 28)
    }
}

impl fmt::Display for Signal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = NAMES.iter().find(|(number, _)| *number == self.0).map_or("", |(_, name)| name);
        f.write_str(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signals_are_parsed_from_numbers_and_names() {
        for text in ["15", "TERM", "SIGTERM", "term"] {
            assert_eq!(Signal::parse(text), Some(Signal::TERMINATE), "{text}");
        }
        assert_eq!(Signal::parse("NOPE"), None);
        assert_eq!((Signal::KILL.exit_code(), Signal::TERMINATE.to_string()), (137, "TERM".to_owned()));
    }
}
