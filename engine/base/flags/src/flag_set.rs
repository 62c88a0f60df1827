//! Parses a command line with the definitions of its flags. Counterparts: `pflag.FlagSet` and `flag.FlagSet`.

use crate::command_line::CommandLine;
use crate::error::{ErrorKind, FlagError, Spelling};
use crate::flag::{Flag, Kind};
use crate::lexer::{Lexer, Syntax, Token};

/// The flags of a command, and its conventions.
#[derive(Debug, Clone)]
pub struct FlagSet {
    pub syntax: Syntax,
    pub operands: Operands,
    /// Of two flags with the same name, the first is used, also for the letter of the second.
    pub flags: Vec<Flag>,
}

/// Where a command accepts operands. In each case, all words after `--` are operands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operands {
    /// Before, between and after the flags.
    Interspersed,
    /// Like `Interspersed`, and a word such as `-5` is an operand unless its first letter is a flag.
    InterspersedWithDash,
    /// The first operand ends the flags.
    Trailing,
}

impl FlagSet {
    /// Returns a set with the usual place of operands: interspersed for pflag, and otherwise trailing.
    pub fn new(syntax: Syntax, flags: impl IntoIterator<Item = Flag>) -> FlagSet {
        let operands = if syntax == Syntax::Pflag { Operands::Interspersed } else { Operands::Trailing };
        FlagSet { syntax, operands, flags: flags.into_iter().collect() }
    }

    /// Parses the words after the name of the program.
    pub fn parse(&self, words: &[impl AsRef<str>]) -> Result<CommandLine, FlagError> {
        let mut line = CommandLine::default();
        let mut lexer = Lexer::new(self.syntax, words);
        while let Some((index, token)) = lexer.next() {
            let added = self.add(token, &mut lexer, &mut line);
            added.map_err(|kind| FlagError { word: words[index].as_ref().to_owned(), kind })?;
        }
        Ok(line)
    }

    /// Returns the index of the word that cobra takes for a subcommand. An unknown flag may belong to that subcommand,
    /// and is assumed to have a value.
    pub fn find_subcommand(&self, words: &[String]) -> Option<usize> {
        let mut lexer = Lexer::new(self.syntax, words);
        while let Some((index, token)) = lexer.next() {
            let flag = match token {
                Token::Terminator => break,
                Token::Operand(word) if word != "-" => return Some(index),
                Token::Named { name, value: None } => self.with_name(name),
                Token::Letters(letters) if letters.len() == 1 => self.with_first_letter(letters),
                Token::Malformed(word) if !word.contains('=') => None,
                _ => continue,
            };
            if flag.is_none_or(|flag| flag.bare.is_none()) {
                lexer.take_value();
            }
        }
        None
    }

    /// Finds the flag that a word such as `--output` or `-o` names.
    pub fn find_flag(&self, word: &str) -> Option<&Flag> {
        match Token::of(self.syntax, word) {
            Token::Named { name, value: None } => self.with_name(name),
            Token::Letters(letters) if letters.len() == 1 => self.with_first_letter(letters),
            _ => None,
        }
    }

    fn with_name(&self, name: &str) -> Option<&Flag> {
        self.flags.iter().find(|flag| flag.name == name)
    }

    fn with_first_letter(&self, letters: &str) -> Option<&Flag> {
        let letter = letters.chars().next()?;
        let flag = self.flags.iter().find(|flag| flag.letter == Some(letter))?;
        self.with_name(flag.name)
    }

    fn add<'a>(
        &self,
        token: Token<'a>,
        lexer: &mut Lexer<'a>,
        line: &mut CommandLine,
    ) -> Result<(), ErrorKind> {
        match token {
            Token::Named { name, value } => {
                let spelling = || match self.syntax {
                    Syntax::Go => Spelling::OneDash(name.to_owned()),
                    Syntax::Pflag | Syntax::Mixed => Spelling::TwoDashes(name.to_owned()),
                };
                let flag = supported(self.with_name(name), spelling)?;
                let value = value.or(flag.bare).or_else(|| lexer.take_value());
                line.set(flag, value.ok_or_else(|| ErrorKind::MissingValue(spelling()))?)?;
            }
            Token::Letters(letters) => {
                if self.operands == Operands::InterspersedWithDash
                    && self.with_first_letter(letters).is_none()
                {
                    line.operands.push(format!("-{letters}"));
                } else {
                    self.add_letters(letters, lexer, line)?;
                }
            }
            Token::Operand(word) => {
                line.operands.push(word.to_owned());
                if self.operands == Operands::Trailing {
                    lexer.end_flags();
                }
            }
            Token::Terminator => line.dash = Some(line.operands.len()),
            Token::Malformed(word) => return Err(ErrorKind::BadSyntax(word.to_owned())),
        }
        Ok(())
    }

    /// Adds the flags of a word such as `-itojson`. The first one that needs a value takes the rest of the word.
    fn add_letters(
        &self,
        letters: &str,
        lexer: &mut Lexer<'_>,
        line: &mut CommandLine,
    ) -> Result<(), ErrorKind> {
        for (offset, letter) in letters.char_indices() {
            let rest = &letters[offset + letter.len_utf8()..];
            let spelling = || Spelling::Letter { letter, rest: rest.to_owned() };
            let flag = supported(self.with_first_letter(&letters[offset..]), spelling)?;
            // pflag reads `-o=` as the value `=`.
            let after_equals = rest.strip_prefix('=').filter(|value| !value.is_empty());
            let value = match (after_equals, flag.bare) {
                (Some(value), _) => value,
                (None, Some(bare)) => {
                    line.set(flag, bare)?;
                    continue;
                }
                (None, None) if !rest.is_empty() => rest,
                (None, None) => lexer.take_value().ok_or_else(|| ErrorKind::MissingValue(spelling()))?,
            };
            return line.set(flag, value);
        }
        Ok(())
    }
}

fn supported(flag: Option<&Flag>, spelling: impl Fn() -> Spelling) -> Result<&Flag, ErrorKind> {
    match flag {
        None => Err(ErrorKind::Unknown(spelling())),
        Some(flag) if flag.kind == Kind::Refused => Err(ErrorKind::Refused(flag.name)),
        Some(flag) => Ok(flag),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FLAGS: [Flag; 9] = [
        Flag::switch("stdin").letter('i'),
        Flag::switch("tty").letter('t'),
        Flag::value("output").letter('o'),
        Flag::value("cascade").bare("background"),
        Flag::new("replicas", Kind::Int32).letter('r'),
        Flag::new("timeout", Kind::Duration),
        Flag::new("verb", Kind::Slice),
        Flag::new("kustomize", Kind::Refused).letter('k'),
        Flag::switch("output").letter('O'),
    ];

    fn pflag() -> FlagSet {
        FlagSet::new(Syntax::Pflag, FLAGS)
    }

    fn words(line: &str) -> Vec<String> {
        line.split(' ').map(str::to_owned).collect()
    }

    /// Each case is a command line with its error, or with its flags as `name=value` and its operands in brackets.
    #[track_caller]
    fn check(set: &FlagSet, cases: &[(&str, &str)]) {
        for (input, expected) in cases {
            let actual = match set.parse(&words(input)) {
                Ok(line) => {
                    let flags = line.flags().map(|(name, value)| format!("{name}={value}"));
                    let operands = line.operands.iter().map(|operand| format!("[{operand}]"));
                    Vec::from_iter(flags.chain(operands)).join(" ")
                }
                Err(error) => error.to_string(),
            };
            assert_eq!(actual, *expected, "{input}");
        }
    }

    #[test]
    fn a_value_follows_an_equals_sign_or_is_the_next_word() {
        let cases = [
            ("a --output json b", "output=json [a] [b]"),
            ("--output=a=b --output=", "output=a=b output="),
            ("--output -- --tty", "output=-- tty=true"),
            ("--tty false", "tty=true [false]"),
            ("--cascade orphan", "cascade=background [orphan]"),
            ("--timeout -1s", "timeout=-1s"),
            (r#"--verb=a,"b,""c" --verb d"#, r#"verb=a verb=b,"c verb=d"#),
            ("- -- --tty --", "[-] [--tty] [--]"),
        ];
        check(&pflag(), &cases);
    }

    #[test]
    fn letters_can_share_a_word() {
        let cases = [
            ("-itojson", "stdin=true tty=true output=json"),
            ("-io json", "stdin=true output=json"),
            ("-it=false", "stdin=true tty=false"),
            ("-o=json -o=", "output=json output=="),
            ("-O json", "output=json"),
        ];
        check(&pflag(), &cases);
    }

    #[test]
    fn errors_have_the_messages_of_pflag() {
        let cases = [
            ("--out=json", "unknown flag: --out"),
            ("-ixt", "unknown shorthand flag: 'x' in -xt"),
            ("--output", "flag needs an argument: --output"),
            ("-io", "flag needs an argument: 'o' in -o"),
            ("---tty", "bad flag syntax: ---tty"),
            ("--=a", "bad flag syntax: --=a"),
            ("--timeout=x", r#"invalid argument "x" for "--timeout" flag: time: invalid duration "x""#),
            (
                "--tty=no",
                r#"invalid argument "no" for "-t, --tty" flag: strconv.ParseBool: parsing "no": invalid syntax"#,
            ),
            (
                "-r2147483648",
                "invalid argument \"2147483648\" for \"-r, --replicas\" flag: \
                 strconv.ParseInt: parsing \"2147483648\": value out of range",
            ),
        ];
        check(&pflag(), &cases);
    }

    #[test]
    fn a_refused_flag_is_reported_before_its_missing_value() {
        let expected = FlagError { word: "-ik".to_owned(), kind: ErrorKind::Refused("kustomize") };
        assert_eq!(pflag().parse(&["a", "-ik"]).unwrap_err(), expected);
    }

    #[test]
    fn go_accepts_one_dash_and_stops_at_an_operand() {
        let go = [
            ("-output a --tty b -stdin", "output=a tty=true [b] [-stdin]"),
            ("--nosuch", "flag provided but not defined: -nosuch"),
            ("-it", "flag provided but not defined: -it"),
            ("--output", "flag needs an argument: -output"),
            ("-=x", "bad flag syntax: -=x"),
        ];
        check(&FlagSet::new(Syntax::Go, FLAGS), &go);
        let mixed = [("-output a", "output=a"), ("-nosuch", "unknown flag: --nosuch")];
        check(&FlagSet::new(Syntax::Mixed, FLAGS), &mixed);
    }

    #[test]
    fn a_command_chooses_the_place_of_its_operands() {
        let trailing = FlagSet { operands: Operands::Trailing, ..pflag() };
        check(&trailing, &[("-i id ls -t --", "stdin=true [id] [ls] [-t] [--]")]);
        let with_dash = FlagSet { operands: Operands::InterspersedWithDash, ..pflag() };
        check(&with_dash, &[("-5 -한 -t", "tty=true [-5] [-한]"), ("--5", "unknown flag: --5")]);
    }

    #[test]
    fn the_last_value_counts() {
        let line = pflag().parse(&words("-t --tty=0 --stdin=T -r1 -r0x10 --verb= a -- b")).unwrap();
        assert!(line.has("tty") && !line.is_on("tty"));
        assert!(line.is_on("stdin"));
        assert_eq!(line.int("replicas"), Some(16));
        assert!(line.has("verb") && line.value("verb").is_none());
        assert_eq!(line.dash, Some(1));
    }

    #[test]
    fn a_subcommand_follows_the_values_of_flags() {
        for (line, expected) in [
            ("get pods", Some(0)),
            ("-o json get", Some(2)),
            ("-ojson --tty - get", Some(3)),
            ("--unknown get pods", Some(2)),
            ("--unknown=1 get", Some(1)),
            ("-- get", None),
        ] {
            assert_eq!(pflag().find_subcommand(&words(line)), expected, "{line}");
        }
    }
}
