//! The options of commands. Every command declares those that it obeys, and all others are refused with busybox's
//! message. Counterpart: `getopt32`.

use std::fmt::Write as _;

/// The options of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Syntax {
    name: &'static str,
    /// Letters as for `getopt`: `:` follows an option with a value. With a leading `+`, the first operand ends the
    /// options.
    letters: &'static str,
    operands: &'static str,
}

const fn syntax(name: &'static str, letters: &'static str, operands: &'static str) -> Syntax {
    Syntax { name, letters, operands }
}

/// The commands whose options this module parses. `echo`, `expr`, `find`, `kill`, `printf`, `tar`, `test` and the
/// builtins that take no options parse their arguments themselves.
const COMMANDS: &[Syntax] = &[
    syntax("awk", "+F:f:v:", "[PROGRAM] [FILE]..."),
    syntax("base64", "dw:", "[FILE]"),
    syntax("basename", "", "FILE [SUFFIX]"),
    syntax("cat", "n", "[FILE]..."),
    syntax("chmod", "R", "MODE[,MODE]... FILE..."),
    syntax("cp", "afprRv", "SOURCE... DEST"),
    syntax("cut", "c:d:f:s", "[FILE]..."),
    syntax("date", "uI", "[+FMT]"),
    syntax("df", "Thkm", "[FILESYSTEM]..."),
    syntax("dirname", "", "FILENAME"),
    syntax("du", "acd:hkms", "[FILE]..."),
    syntax("env", "+iu:", "[NAME=VALUE]... [PROG ARGS]"),
    syntax("export", "np", "[NAME[=VALUE]]..."),
    syntax("grep", "A:B:C:EFce:hHilm:noqrsvwx", "PATTERN/-e PATTERN... [FILE]..."),
    syntax("head", "c:n:", "[FILE]..."),
    syntax("hexdump", "C", "[FILE]..."),
    syntax("hostname", "fis", ""),
    syntax("id", "Ggnu", ""),
    syntax("ln", "fns", "TARGET... LINK|DIR"),
    syntax("ls", "1AFRSadhlrt", "[FILE]..."),
    syntax("mkdir", "m:p", "DIRECTORY..."),
    syntax("mount", "t:", ""),
    syntax("mv", "fnv", "SOURCE... DEST"),
    syntax("nproc", "", ""),
    syntax("printenv", "", "[VARIABLE]..."),
    // busybox also accepts these options and ignores them.
    syntax("ps", "Aadefl", ""),
    syntax("pwd", "LP", ""),
    syntax("read", "p:rst:", "[NAME]..."),
    syntax("readlink", "f", "FILE"),
    syntax("rm", "Rfr", "FILE..."),
    syntax("rmdir", "", "DIRECTORY..."),
    syntax("sed", "Ee:inr", "SCRIPT/-e SCRIPT... [FILE]..."),
    syntax("seq", "s:w", "[FIRST [INC]] LAST"),
    syntax("sleep", "", "[N]..."),
    syntax("sort", "bfk:nrt:u", "[FILE]..."),
    syntax("stat", "Lc:f", "FILE..."),
    syntax("sysctl", "aenw", "[KEY[=VALUE]]..."),
    syntax("tail", "Fc:fn:", "[FILE]..."),
    syntax("tee", "ai", "[FILE]..."),
    syntax("timeout", "+s:", "SECS PROG ARGS"),
    syntax("touch", "c", "FILE..."),
    syntax("tr", "cds", "STRING1 [STRING2]"),
    syntax("tty", "s", ""),
    syntax("uname", "amnrsv", ""),
    syntax("uniq", "cdu", "[FILE]"),
    syntax("unset", "fv", "[NAME]..."),
    syntax("wc", "clw", "[FILE]..."),
    syntax("which", "a", "COMMAND..."),
    syntax("whoami", "", ""),
    syntax("xargs", "+0I:n:rt", "[PROG ARGS]"),
];

/// The parsed arguments of a command.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Options {
    given: Vec<(char, String)>,
    pub operands: Vec<String>,
}

impl Syntax {
    /// Returns the options of a command, if it declares them here.
    pub fn of(name: &str) -> Option<Syntax> {
        COMMANDS.iter().copied().find(|command| command.name == name)
    }

    /// Parses arguments. Options and operands may come in any order, as in GNU's `getopt`.
    pub fn parse(self, arguments: &[String]) -> Result<Options, String> {
        let mut options = Options::default();
        let mut words = arguments.iter();
        while let Some(word) = words.next() {
            let is_number = word[1.min(word.len())..].starts_with(|letter: char| letter.is_ascii_digit());
            match word.strip_prefix('-').filter(|letters| !letters.is_empty()) {
                Some("-") => {
                    options.operands.extend(words.cloned());
                    break;
                }
                Some(long) if long.starts_with('-') => return Err(format!("unrecognized option '{word}'")),
                // `head -5` is `head -n 5`.
                Some(number) if is_number && matches!(self.name, "head" | "tail") => {
                    options.given.push(('n', number.to_owned()));
                }
                // `chmod -x` takes away a permission.
                Some(mode) if self.name == "chmod" && mode.chars().all(|letter| "rwx".contains(letter)) => {
                    options.operands.push(word.clone());
                }
                Some(letters) => self.parse_letters(letters, &mut words, &mut options)?,
                None => {
                    options.operands.push(word.clone());
                    if self.letters.starts_with('+') {
                        options.operands.extend(words.cloned());
                        break;
                    }
                }
            }
        }
        Ok(options)
    }

    fn parse_letters<'a>(
        self,
        letters: &str,
        words: &mut impl Iterator<Item = &'a String>,
        options: &mut Options,
    ) -> Result<(), String> {
        let mut rest = letters.chars();
        while let Some(letter) = rest.next() {
            let known = self.letters.find(letter).filter(|_| !matches!(letter, ':' | '+'));
            let known = known.ok_or_else(|| format!("invalid option -- '{letter}'"))?;
            if !self.letters[known + 1..].starts_with(':') {
                options.given.push((letter, String::new()));
                continue;
            }
            let value = match rest.as_str() {
                "" => words.next().cloned(),
                value => Some(value.to_owned()),
            };
            let value = value.ok_or_else(|| format!("option requires an argument -- '{letter}'"))?;
            options.given.push((letter, value));
            break;
        }
        Ok(())
    }

    /// Returns what busybox prints after the message about an invalid option.
    pub fn usage(self) -> String {
        let mut usage = format!("Usage: {}", self.name);
        let letters: Vec<char> = self.letters.trim_start_matches('+').chars().collect();
        let has_value = |index: usize| letters.get(index + 1) == Some(&':');
        let all = || letters.iter().enumerate().filter(|(_, letter)| **letter != ':');
        let flags: String = all().filter(|(index, _)| !has_value(*index)).map(|(_, letter)| letter).collect();
        if !flags.is_empty() {
            let _a_string_takes_everything = write!(usage, " [-{flags}]");
        }
        for (_, letter) in all().filter(|(index, _)| has_value(*index)) {
            let _a_string_takes_everything = write!(usage, " [-{letter} VALUE]");
        }
        format!("{usage} {}", self.operands).trim_end().to_owned()
    }
}

impl Options {
    pub fn has(&self, letter: char) -> bool {
        self.given.iter().any(|(given, _)| *given == letter)
    }

    /// Returns the last value of an option.
    pub fn value(&self, letter: char) -> Option<&str> {
        self.values(letter).last()
    }

    pub fn values(&self, letter: char) -> impl Iterator<Item = &str> {
        self.given.iter().filter(move |(given, _)| *given == letter).map(|(_, value)| value.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(command: &str, arguments: &str, expected: Result<(&str, &str), &str>) {
        let arguments: Vec<String> = arguments.split_whitespace().map(str::to_owned).collect();
        let parsed = Syntax::of(command).unwrap().parse(&arguments);
        let shown = parsed.map(|options| {
            let given = options.given.iter().map(|(letter, value)| format!("{letter}{value}"));
            (given.collect::<Vec<_>>().join(" "), options.operands.join(" "))
        });
        let shown = shown.as_ref().map(|(given, rest)| (given.as_str(), rest.as_str()));
        assert_eq!(shown.map_err(String::as_str), expected);
    }

    #[test]
    fn options_are_parsed_in_any_order() {
        check("ls", "/tmp -la --", Ok(("l a", "/tmp")));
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
        assert_eq!(
            Syntax::of("cut").unwrap().usage(),
            "Usage: cut [-s] [-c VALUE] [-d VALUE] [-f VALUE] [FILE]..."
        );
    }

    #[test]
    fn the_commands_are_sorted() {
        assert!(COMMANDS.is_sorted_by_key(|command| command.name));
    }
}
