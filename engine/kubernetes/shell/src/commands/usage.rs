//! The options and operands that a tool declares. All others are refused. Counterpart: `getopt32`.

use labkit_gaps::Gap;

use super::long_options;
use crate::options::{OptionSpec, Options, Word};

#[derive(Clone, Copy)]
pub(crate) struct Usage {
    pub name: &'static str,
    /// Letters as for `getopt`: `:` follows an option with a value, and `::` one that may have a value attached. With a
    /// leading `+`, the first operand ends the options.
    pub letters: &'static str,
    /// The synopsis. Unless it has `...` or `ARGS`, the tool accepts at most one operand for each of its words.
    pub operands: &'static str,
}

impl Usage {
    fn specs(self) -> impl Iterator<Item = OptionSpec> {
        let letters = self.letters.match_indices(|letter: char| letter.is_ascii_alphanumeric());
        letters.map(move |(_, letter)| (letter, "", self.colons(letter) == 1))
    }

    fn colons(self, letter: &str) -> usize {
        let rest = self.letters.bytes().skip_while(|own| letter.as_bytes() != [*own]).skip(1);
        rest.take_while(|byte| *byte == b':').count()
    }

    /// Returns the letter, the name and the number of colons of each long option.
    fn long_options(self) -> impl Iterator<Item = (&'static str, &'static str, usize)> {
        long_options::of(self.name).split_whitespace().map(move |option| match option.split_once('=') {
            Some((name, letter)) => (letter, name, self.colons(letter)),
            None => ("", option.trim_end_matches(':'), option.matches(':').count()),
        })
    }

    pub fn operands_max(self) -> Option<usize> {
        let is_open = self.operands.contains("...") || self.operands.contains("ARGS");
        (!is_open).then(|| self.operands.split_whitespace().count())
    }

    /// Returns the exit code for invalid arguments. For some tools, 1 is a regular result.
    pub fn failure_code(self) -> i32 {
        if matches!(self.name, "diff" | "egrep" | "fgrep" | "grep") { 2 } else { 1 }
    }

    pub fn parse(self, arguments: &[String]) -> Result<Options, String> {
        let is_number = |text: &str| text.starts_with(|first: char| first.is_ascii_digit());
        let classify = |word: &str| match (self.name, Word::of_getopt(word)) {
            // `head -5` is `head -n 5`.
            ("head" | "tail", Word::Letters(number)) if is_number(&number) => {
                Word::Letters(format!("n{number}"))
            }
            ("egrep" | "fgrep" | "grep", Word::Letters(number)) if is_number(&number) => {
                Word::Letters(format!("C{number}"))
            }
            ("seq", Word::Letters(number)) if is_number(&number) => Word::Operand,
            ("ps", Word::Operand) => Word::Letters(word.to_owned()),
            ("cp", Word::Long(name)) if name == "update=none" => Word::Letters("n".to_owned()),
            // `chmod -x` takes away a permission.
            ("chmod", Word::Letters(mode)) if mode.chars().all(|letter| "rwx".contains(letter)) => {
                Word::Operand
            }
            (_, Word::Operand) if self.letters.starts_with('+') => Word::LastOperands,
            (_, word) => word,
        };
        let long = self.long_options().map(|(letter, name, colons)| (letter, name, colons == 1));
        let specs: Vec<OptionSpec> = self.specs().chain(long).collect();
        let optional = self.long_options().filter(|option| option.2 == 2).map(|option| option.1);
        let letters = self.specs().map(|spec| spec.0).filter(|letter| self.colons(letter) == 2);
        let options = Options::parse_with_optional(
            self.name,
            &specs,
            &Vec::from_iter(optional.chain(letters)),
            arguments,
            classify,
        )
        .map_err(|error| error.getopt_message())?;
        match self.operands_max().and_then(|max| options.operands.get(max)) {
            Some(surplus) => {
                Gap::Operand { program: self.name.to_owned(), operand: surplus.clone() }.report();
                Err(format!("extra operand '{surplus}'"))
            }
            None => Ok(options),
        }
    }

    /// Returns the text of `--help`.
    pub fn help(self) -> String {
        let long = self.long_options().map(|(letter, name, colons)| {
            let letter = if letter.is_empty() { String::new() } else { format!("-{letter},") };
            format!("  {letter:<3} --{name}{}\n", ["", "=VALUE", "[=VALUE]"][colons])
        });
        format!("{}\n{}", self.text(), long.collect::<String>())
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
        check("base64", "--decode=no", Err("unrecognized option '--decode=no'"));
        check("seq", "1 2 3 4", Err("extra operand '4'"));
        assert_eq!(usage("base64").text(), "Usage: base64 [-di] [-w VALUE] [FILE]");
    }

    #[test]
    fn each_long_option_names_a_letter_of_its_tool() {
        for usage in COMMANDS.iter().filter_map(|command| command.usage) {
            for (letter, name, _) in usage.long_options() {
                assert!(usage.letters.contains(letter), "{} --{name}", usage.name);
            }
        }
    }
}
