//! The options and operands that a tool declares. All others are refused. Counterpart: `getopt32`.

use labkit_gaps::Gap;

use crate::options::{Options, Word};

#[derive(Clone, Copy)]
pub(crate) struct Usage {
    pub name: &'static str,
    /// The options and then the operands, as in a manual page: `-a -q|--quiet|--silent -w|--wrap= --color[=] [FILE]...`.
    /// `=` follows an option with a value, and `[=]` one that may have a value attached. With a leading `+`, as in
    /// `getopt`, the first operand ends the options.
    pub synopsis: &'static str,
}

/// One spelling of an option: its letter, or one of its long names.
struct Spelling {
    /// Empty if the option has no letter.
    letter: &'static str,
    /// Empty for the letter itself.
    name: &'static str,
    value: Value,
}

#[derive(Clone, Copy, PartialEq)]
enum Value {
    None,
    Required,
    Optional,
}

impl Usage {
    fn words(self) -> impl Iterator<Item = &'static str> {
        self.synopsis.trim_start_matches('+').split_whitespace()
    }

    fn spellings(self) -> impl Iterator<Item = Spelling> {
        self.words().take_while(|word| word.starts_with('-')).flat_map(|option| {
            let (words, value) = match (option.strip_suffix('='), option.strip_suffix("[=]")) {
                (Some(words), _) => (words, Value::Required),
                (_, Some(words)) => (words, Value::Optional),
                _ => (option, Value::None),
            };
            let letter = if words.starts_with("--") { "" } else { &words[1..2] };
            let names = words.split('|').map(|word| word.strip_prefix("--").unwrap_or(""));
            names.map(move |name| Spelling { letter, name, value })
        })
    }

    fn operands(self) -> Vec<&'static str> {
        self.words().skip_while(|word| word.starts_with('-')).collect()
    }

    /// Unless the synopsis has `...` or `ARGS`, the tool accepts at most one operand for each word.
    pub fn operands_max(self) -> Option<usize> {
        let is_open = self.synopsis.contains("...") || self.synopsis.contains("ARGS");
        (!is_open).then(|| self.operands().len())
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
            (_, Word::Operand) if self.synopsis.starts_with('+') => Word::LastOperands,
            (_, word) => word,
        };
        let mut specs = Vec::new();
        let mut optional = Vec::new();
        for Spelling { letter, name, value } in self.spellings() {
            specs.push((letter, name, value == Value::Required));
            if value == Value::Optional {
                optional.push(if name.is_empty() { letter } else { name });
            }
        }
        let options = Options::parse_with_optional(self.name, &specs, &optional, arguments, classify)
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
        let mut long: Vec<Spelling> = self.spellings().filter(|spelling| !spelling.name.is_empty()).collect();
        long.sort_by_key(|spelling| spelling.name);
        let mut help = self.text() + "\n";
        for Spelling { letter, name, value } in long {
            let letter = if letter.is_empty() { String::new() } else { format!("-{letter},") };
            let value = match value {
                Value::None => "",
                Value::Required => "=VALUE",
                Value::Optional => "[=VALUE]",
            };
            help += &format!("  {letter:<3} --{name}{value}\n");
        }
        help
    }

    /// Returns what busybox prints after the message about an invalid option.
    pub fn text(self) -> String {
        let mut flags = String::new();
        let mut values = String::new();
        for Spelling { letter, value, .. } in self.spellings().filter(|spelling| spelling.name.is_empty()) {
            if value == Value::Required {
                values += &format!(" [-{letter} VALUE]");
            } else {
                flags += letter;
            }
        }
        let flags = if flags.is_empty() { flags } else { format!(" [-{flags}]") };
        format!("Usage: {}{flags}{values} {}", self.name, self.operands().join(" ")).trim_end().to_owned()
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
            let letters = usage(command).spellings().filter(|spelling| spelling.name.is_empty());
            let given = letters
                .filter_map(|Spelling { letter, .. }| Some(format!("{letter}{}", options.value(letter)?)));
            (given.collect::<Vec<_>>().join(" "), options.operands.join(" "))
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
    fn a_long_option_stands_for_its_letter() {
        check("base64", "--wrap 0 --decode file", Ok(("d w0", "file")));
        check("sed", "--silent --in-place=.bak p file", Ok(("i.bak n", "p file")));
        check("sed", "--quiet --in-place p file", Ok(("i n", "p file")));
    }

    #[test]
    fn help_lists_the_long_options_by_name() {
        let expected = "Usage: diff [-qsu] [-U VALUE] FILE1 FILE2\n  -q, --brief\n  -s, --report-identical-files\n      \
            --unified[=VALUE]\n";
        assert_eq!(usage("diff").help(), expected);
    }

    #[test]
    fn all_declarations_have_the_notation() {
        let name = "--[a-z0-9-]+";
        let notation = regex::Regex::new(&format!(r"^(-\w(\|{name})*|{name})(=|\[=\])?$")).unwrap();
        for usage in COMMANDS.iter().filter_map(|command| command.usage) {
            for option in usage.words().take_while(|word| word.starts_with('-')) {
                assert!(notation.is_match(option), "{} {option}", usage.name);
            }
        }
    }
}
