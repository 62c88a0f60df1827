//! Options of commands, as getopt parses them: `-q`, `-qO-`, `--timeout=5`.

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

impl Options {
    pub fn parse(specs: &[OptionSpec], arguments: &[String]) -> Result<Options, OptionError> {
        let mut options = Options::default();
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            if word == "--" {
                options.operands.extend(words.by_ref().cloned());
            } else if let Some(long) = word.strip_prefix("--") {
                let (name, value) =
                    long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value)));
                let spec = specs.iter().find(|spec| !name.is_empty() && spec.1 == name);
                let spec = spec.ok_or_else(|| OptionError::Unknown(word.clone()))?;
                let value = match (spec.2, value) {
                    (true, None) => words.next().cloned(),
                    (_, value) => Some(value.unwrap_or_default().to_owned()),
                };
                options.add(spec, value.ok_or_else(|| OptionError::ValueMissing(word.clone()))?);
            } else if let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) {
                let mut rest = letters;
                while let Some(letter) = rest.chars().next() {
                    rest = &rest[letter.len_utf8()..];
                    let spec = specs.iter().find(|spec| spec.0.chars().eq([letter]));
                    let spec = spec.ok_or_else(|| OptionError::Unknown(format!("-{letter}")))?;
                    let value = match (spec.2, rest) {
                        (true, "") => words.next().cloned(),
                        (true, value) => Some(std::mem::take(&mut rest)).map(|_| value.to_owned()),
                        (false, _) => Some(String::new()),
                    };
                    options.add(spec, value.ok_or_else(|| OptionError::ValueMissing(format!("-{letter}")))?);
                }
            } else {
                options.operands.push(word.clone());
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

#[cfg(test)]
mod tests {
    use super::*;

    const SPECS: &[OptionSpec] = &[("q", "quiet", false), ("O", "output", true), ("", "spider", false)];

    fn parse(words: &str) -> Result<Options, OptionError> {
        let words: Vec<String> = words.split(' ').map(str::to_owned).collect();
        Options::parse(SPECS, &words)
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
        assert_eq!(parse("-O"), Err(OptionError::ValueMissing("-O".to_owned())));
    }
}
