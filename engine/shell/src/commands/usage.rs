//! The options that a tool declares. All others are refused with busybox's message. Counterpart: `getopt32`.

use crate::options::{OptionSpec, Options, Word};

#[derive(Clone, Copy)]
pub(super) struct Usage {
    pub name: &'static str,
    /// Letters as for `getopt`: `:` follows an option with a value. With a leading `+`, the first operand ends the
    /// options.
    pub letters: &'static str,
    pub operands: &'static str,
}

impl Usage {
    fn specs(self) -> impl Iterator<Item = OptionSpec> {
        let letters = self.letters.match_indices(|letter: char| letter.is_ascii_alphanumeric());
        letters.map(move |(at, letter)| (letter, "", self.letters[at + 1..].starts_with(':')))
    }

    pub fn parse(self, arguments: &[String]) -> Result<Options, String> {
        let classify = |word: &str| match (self.name, Word::of_getopt(word)) {
            // `head -5` is `head -n 5`.
            ("head" | "tail", Word::Letters(number))
                if number.starts_with(|first: char| first.is_ascii_digit()) =>
            {
                Word::Letters(format!("n{number}"))
            }
            ("cp", Word::Long(name)) if name == "update=none" => Word::Letters("n".to_owned()),
            // `chmod -x` takes away a permission.
            ("chmod", Word::Letters(mode)) if mode.chars().all(|letter| "rwx".contains(letter)) => {
                Word::Operand
            }
            (_, Word::Operand) if self.letters.starts_with('+') => Word::LastOperands,
            (_, word) => word,
        };
        let specs: Vec<OptionSpec> = self.specs().collect();
        Options::parse_with(&specs, arguments, classify).map_err(|error| error.getopt_message())
    }

    /// Returns what busybox prints after the message about an invalid option.
    pub fn text(self) -> String {
        let flags: String = self.specs().filter(|spec| !spec.2).map(|spec| spec.0).collect();
        let flags = if flags.is_empty() { flags } else { format!(" [-{flags}]") };
        let values: String =
            self.specs().filter(|spec| spec.2).map(|spec| format!(" [-{} VALUE]", spec.0)).collect();
        format!("Usage: {}{flags}{values} {}", self.name, self.operands).trim_end().to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::super::COMMANDS;
    use super::*;

    fn usage(name: &str) -> Usage {
        COMMANDS.iter().find(|command| command.name == name).unwrap().usage.unwrap()
    }

    #[track_caller]
    fn check(command: &str, arguments: &str, expected: Result<(&str, &str), &str>) {
        let arguments: Vec<String> = arguments.split_whitespace().map(str::to_owned).collect();
        let shown = usage(command).parse(&arguments).map(|options| {
            let given = |(letter, ..): OptionSpec| Some(format!("{letter}{}", options.value(letter)?));
            (
                usage(command).specs().filter_map(given).collect::<Vec<_>>().join(" "),
                options.operands.join(" "),
            )
        });
        let shown = shown.as_ref().map(|(given, rest)| (given.as_str(), rest.as_str()));
        assert_eq!(shown.map_err(String::as_str), expected);
    }

    #[test]
    fn options_are_parsed_in_any_order() {
        check("ls", "/tmp -la --", Ok(("a l", "/tmp")));
        check("sort", "-k2 -n -t : file", Ok(("k2 n t:", "file")));
        check("head", "-5 file", Ok(("n5", "file")));
        check("env", "-i A=1 ls -l", Ok(("i", "A=1 ls -l")));
        check("rm", "-- -f", Ok(("", "-f")));
        check("chmod", "-R -x file", Ok(("R", "-x file")));
    }

    #[test]
    fn other_options_are_refused() {
        check("ls", "--nonsense", Err("unrecognized option '--nonsense'"));
        check("ls", "-lQ", Err("invalid option -- 'Q'"));
        check("sort", "-k", Err("option requires an argument -- 'k'"));
        assert_eq!(usage("cut").text(), "Usage: cut [-s] [-c VALUE] [-d VALUE] [-f VALUE] [FILE]...");
    }
}
