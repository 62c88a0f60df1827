//! The parser of command lines in the style of `getopt`: `-q`, `-qO-`, `--timeout=5`. Each program
//! words the errors itself.

use labkit_gaps::Gap;

/// An option: its letter, its long name, and whether a value follows it. Either name can be empty.
pub type OptionSpec = (&'static str, &'static str, bool);

/// The arguments of a command. An option is named as in its specification: by its letter, or else by its long name.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Options {
    given: Vec<(&'static str, String)>,
    pub operands: Vec<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum OptionError {
    /// The command does not support this option.
    Unknown(String),
    ValueMissing(String),
}

/// What an argument is, unless it is the value of an option.
pub enum Word {
    Operand,
    /// An operand, after which all words are operands.
    LastOperands,
    /// `--`
    EndOfOptions,
    /// `name` or `name=value`.
    Long(String),
    /// Letters of options. A value may follow the last one.
    Letters(String),
}

impl Word {
    /// Classifies an argument as GNU's `getopt_long` does.
    pub fn of_getopt(word: &str) -> Word {
        match (word.strip_prefix("--"), word.strip_prefix('-')) {
            (Some(""), _) => Word::EndOfOptions,
            (Some(long), _) => Word::Long(long.to_owned()),
            (_, Some("") | None) => Word::Operand,
            (_, Some(letters)) => Word::Letters(letters.to_owned()),
        }
    }
}

impl Options {
    /// Parses arguments. Options and operands may come in any order. An unknown option is also a gap of `program`.
    pub fn parse(program: &str, specs: &[OptionSpec], arguments: &[String]) -> Result<Options, OptionError> {
        Options::parse_with_optional(program, specs, &[], arguments, Word::of_getopt)
    }

    /// Parses the arguments of a program with conventions of its own. Each long option can have a value.
    pub fn parse_with(
        program: &str,
        specs: &[OptionSpec],
        arguments: &[String],
        classify: impl Fn(&str) -> Word,
    ) -> Result<Options, OptionError> {
        let names: Vec<&str> = specs.iter().map(|spec| spec.1).collect();
        Options::parse_with_optional(program, specs, &names, arguments, classify)
    }

    /// `optional` has the letters and long names that need no value, but accept an attached one: `-i.bak`,
    /// `--color=auto`.
    pub(crate) fn parse_with_optional(
        program: &str,
        specs: &[OptionSpec],
        optional: &[&str],
        arguments: &[String],
        classify: impl Fn(&str) -> Word,
    ) -> Result<Options, OptionError> {
        let unknown = |option: String| {
            Gap::Option { program: program.to_owned(), option: option.clone() }.report();
            OptionError::Unknown(option)
        };
        let mut options = Options::default();
        let mut words = arguments.iter().cloned();
        while let Some(word) = words.next() {
            match classify(&word) {
                Word::Operand => options.operands.push(word),
                Word::LastOperands => options.operands.extend([word].into_iter().chain(words.by_ref())),
                Word::EndOfOptions => options.operands.extend(words.by_ref()),
                Word::Long(long) => {
                    let (name, value) = long
                        .split_once('=')
                        .map_or((long.as_str(), None), |(name, value)| (name, Some(value)));
                    let spec = specs.iter().find(|spec| !name.is_empty() && spec.1 == name);
                    let spec = spec.filter(|spec| spec.2 || value.is_none() || optional.contains(&name));
                    let spec = spec.ok_or_else(|| unknown(word))?;
                    let value = match (spec.2, value) {
                        (true, None) => words.next(),
                        (_, value) => Some(value.unwrap_or_default().to_owned()),
                    };
                    options.add(spec, value.ok_or_else(|| OptionError::ValueMissing(format!("--{name}")))?);
                }
                Word::Letters(letters) => {
                    let mut rest = letters.chars();
                    while let Some(letter) = rest.next() {
                        let spec = specs.iter().find(|spec| spec.0.chars().eq([letter]));
                        let spec = spec.ok_or_else(|| unknown(format!("-{letter}")))?;
                        let value = match (spec.2, rest.as_str()) {
                            (true, "") => words.next(),
                            (false, _) if !optional.contains(&spec.0) => Some(String::new()),
                            _ => Some(rest.by_ref().collect()),
                        };
                        options
                            .add(spec, value.ok_or_else(|| OptionError::ValueMissing(format!("-{letter}")))?);
                    }
                }
            }
        }
        Ok(options)
    }

    fn add(&mut self, spec: &OptionSpec, value: String) {
        self.given.push((if spec.0.is_empty() { spec.1 } else { spec.0 }, value));
    }

    pub fn has(&self, name: &str) -> bool {
        self.given.iter().any(|(given, _)| *given == name)
    }

    /// Returns the last value of an option.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.given.iter().rev().find(|(given, _)| *given == name).map(|(_, value)| value.as_str())
    }

    pub fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.given.iter().filter(move |(given, _)| *given == name).map(|(_, value)| value.as_str())
    }
}

impl OptionError {
    /// Returns the message of the C library's `getopt_long`.
    pub fn getopt_message(&self) -> String {
        match self {
            OptionError::Unknown(option) if option.starts_with("--") => {
                format!("unrecognized option '{option}'")
            }
            OptionError::Unknown(option) => format!("invalid option -- '{}'", &option[1..]),
            OptionError::ValueMissing(option) => {
                format!("option requires an argument -- '{}'", option.trim_start_matches('-'))
            }
        }
    }
}

/// Returns the host and the command in the arguments of `ssh`. Its options about keys and terminals have nothing to change.
pub fn ssh_operands(arguments: &[String]) -> Option<(String, Vec<String>)> {
    const SPECS: &[OptionSpec] = &[("i", "", true), ("o", "", true), ("q", "", false), ("t", "", false)];
    let classify =
        |word: &str| if word.starts_with('-') { Word::of_getopt(word) } else { Word::LastOperands };
    let mut words = Options::parse_with("ssh", SPECS, arguments, classify).ok()?.operands.into_iter();
    Some((words.next()?.rsplit('@').next()?.to_owned(), words.collect()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPECS: &[OptionSpec] = &[("q", "quiet", false), ("O", "output", true), ("", "spider", false)];

    fn parse(words: &str) -> Result<Options, OptionError> {
        let words: Vec<String> = words.split(' ').map(str::to_owned).collect();
        Options::parse("wget", SPECS, &words)
    }

    #[test]
    fn options_have_letters_and_long_names() {
        for words in ["-qO- web", "web -q -O -", "--quiet --output=- web", "--output - -q -- web"] {
            let options = parse(words).unwrap();
            assert!(options.has("q") && !options.has("spider"), "{words}");
            assert_eq!(
                (options.value("O"), options.operands.as_slice()),
                (Some("-"), &["web".to_owned()][..])
            );
        }
        assert!(parse("--spider").unwrap().has("spider"));
    }

    #[test]
    fn unknown_options_are_refused() {
        assert_eq!(parse("-qx"), Err(OptionError::Unknown("-x".to_owned())));
        assert_eq!(parse("--speed=1"), Err(OptionError::Unknown("--speed=1".to_owned())));
        assert_eq!(parse("--quiet=no"), Err(OptionError::Unknown("--quiet=no".to_owned())));
        assert_eq!(parse("-O"), Err(OptionError::ValueMissing("-O".to_owned())));
    }
}
