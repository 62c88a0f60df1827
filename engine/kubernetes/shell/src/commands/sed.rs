//! `sed`, with the commands that edit lines: `s`, `y`, `a`, `i`, `c`, `d`, `p`, `n`, `N`, `q`, `=` and blocks.
//!
//! Not supported, and refused: the hold space, branches, and commands that read or write files.

use std::ops::Range;

use regex::bytes::Regex;

use super::diff::lines_of;
use super::printf::unescape;
use super::regular_expression::compile;
use super::text::content;
use crate::call::{Call, CommandResult};

/// A line that a command applies to.
#[derive(Debug, Clone)]
enum Address {
    Number(usize),
    Last,
    Match(Regex),
    /// `+N`, at the end of a range.
    Following(usize),
}

#[derive(Debug, Clone)]
struct Command {
    /// None for every line, one address, or the first and the last line of a range.
    addresses: Vec<Address>,
    is_inverted: bool,
    /// The number of the line at which the range began, unless it has ended.
    range_start: Option<usize>,
    action: Action,
}

#[derive(Debug, Clone)]
enum Action {
    /// `{`, with the index of the command after its `}`.
    Block(usize),
    Change(String),
    Next,
    AppendNext,
    Transliterate(Vec<(char, char)>),
    Append(String),
    Insert(String),
    Delete,
    Print,
    Quit,
    PrintNumber,
    /// `matches` has the indices of the matches to replace.
    Substitute {
        pattern: Regex,
        replacement: Vec<Piece>,
        matches: Range<usize>,
        prints: bool,
    },
}

/// A part of a replacement: text, or the match of a group.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Piece {
    Text(String),
    Group(usize),
}

/// Runs `sed [-nEr] [-i[SUFFIX]] SCRIPT [FILE]...`.
pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut names = call.operands().to_vec();
    let mut scripts: Vec<String> = call.options.values("e").map(str::to_owned).collect();
    for name in Vec::from_iter(call.options.values("f")) {
        match content(call, name).await {
            Ok(bytes) => scripts.push(String::from_utf8_lossy(&bytes).into_owned()),
            Err(message) => return call.print_error(message).await,
        }
    }
    if scripts.is_empty() && !names.is_empty() {
        scripts.push(names.remove(0));
    }
    if scripts.is_empty() {
        return call.print_error("no script").await;
    }
    let commands = match parse(&scripts.join("\n"), call.has("E") || call.has("r")) {
        Ok(commands) => commands,
        Err(message) => return call.print_error(message).await,
    };
    if names.is_empty() {
        if call.has("i") {
            return call.print_error("no input files").await;
        }
        names.push("-".to_owned());
    }
    // Without `-i`, the files are one stream of lines.
    let (mut code, mut joined) = (0, Vec::<u8>::new());
    for name in &names {
        let done = content(call, name).await.and_then(|bytes| match call.options.value("i") {
            Some(suffix) => {
                replace(call, name, suffix, &bytes, &edit(commands.clone(), &bytes, call.has("n")))
            }
            None => {
                joined.extend(joined.last().is_some_and(|last| *last != b'\n').then_some(b'\n'));
                joined.extend(bytes);
                Ok(())
            }
        });
        if let Err(message) = done {
            code = call.print_error(message).await?;
        }
    }
    call.print(edit(commands, &joined, call.has("n"))).await?;
    Ok(code)
}

/// Writes the edited file. With a suffix, it first writes a backup with the same mode.
fn replace(call: &Call<'_>, name: &str, suffix: &str, old: &[u8], new: &[u8]) -> Result<(), String> {
    let (files, path) = (call.files(), call.path(name));
    let failed = |error| format!("can't write '{name}': {error}");
    if let Some(node) = files.node(&path).filter(|_| !suffix.is_empty()) {
        let backup = format!("{path}{suffix}");
        files.write(&backup, old, false, call.now()).map_err(failed)?;
        files.set_mode(&backup, node.mode).map_err(failed)?;
    }
    files.write(&path, new, false, call.now()).map_err(failed)
}

fn edit(mut commands: Vec<Command>, bytes: &[u8], is_quiet: bool) -> Vec<u8> {
    let lines = lines_of(bytes);
    let text_of = |index: usize| lines[index].strip_suffix(b"\n").unwrap_or(lines[index]);
    // If the last line lacks its newline, so does the output that ends with it.
    let (mut edited, mut number, mut unterminated) = (Vec::new(), 0, None);
    let mut print = |edited: &mut Vec<u8>, text: &[u8], number: usize| {
        edited.extend([text, b"\n"].concat());
        unterminated = (!lines[number - 1].ends_with(b"\n")).then_some(edited.len());
    };
    let mut quits = false;
    while number < lines.len() && !quits {
        let (mut text, mut at, mut is_deleted, mut appended) =
            (text_of(number).to_vec(), 0, false, String::new());
        number += 1;
        while !is_deleted
            && !quits
            && let Some(command) = commands.get_mut(at)
        {
            at += 1;
            match (command.applies(number, number == lines.len(), &text), &command.action) {
                (false, Action::Block(end)) => at = *end,
                (false, _) | (_, Action::Block(_)) => {}
                (_, Action::Append(lines)) => appended.push_str(lines),
                (_, Action::Insert(lines)) => edited.extend(lines.bytes()),
                (_, Action::Change(lines)) => {
                    edited.extend(lines.bytes().filter(|_| command.range_start.is_none()));
                    is_deleted = true;
                }
                (_, Action::Delete) => is_deleted = true,
                (_, Action::Quit) => quits = true,
                (_, Action::Next | Action::AppendNext) if number == lines.len() => quits = true,
                (_, Action::Next) => {
                    if !is_quiet {
                        print(&mut edited, &text, number);
                    }
                    edited.extend(std::mem::take(&mut appended).bytes());
                    (text, number) = (text_of(number).to_vec(), number + 1);
                }
                (_, Action::AppendNext) => {
                    (text, number) = ([&text[..], b"\n", text_of(number)].concat(), number + 1)
                }
                (_, Action::Print) => print(&mut edited, &text, number),
                (_, Action::PrintNumber) => edited.extend(format!("{number}\n").bytes()),
                (_, Action::Transliterate(pairs)) => {
                    let new = |old| pairs.iter().find(|pair| pair.0 == old).map_or(old, |pair| pair.1);
                    text = String::from_utf8_lossy(&text).chars().map(new).collect::<String>().into_bytes();
                }
                (_, Action::Substitute { pattern, replacement, matches, prints }) => {
                    if pattern.find_iter(&text).nth(matches.start).is_some() {
                        text = substitute(pattern, replacement, matches, &text);
                        if *prints {
                            print(&mut edited, &text, number);
                        }
                    }
                }
            }
        }
        if !is_deleted && !is_quiet {
            print(&mut edited, &text, number);
        }
        edited.extend(appended.bytes());
    }
    edited.truncate(edited.len() - usize::from(unterminated == Some(edited.len())));
    edited
}

fn substitute(pattern: &Regex, replacement: &[Piece], matches: &Range<usize>, text: &[u8]) -> Vec<u8> {
    let (mut replaced, mut at) = (Vec::new(), 0);
    for captures in pattern.captures_iter(text).take(matches.end).skip(matches.start) {
        let whole = captures.get(0).expect("group 0 is the whole match");
        replaced.extend_from_slice(&text[at..whole.start()]);
        for piece in replacement {
            match piece {
                Piece::Text(text) => replaced.extend_from_slice(text.as_bytes()),
                Piece::Group(group) => {
                    replaced.extend(captures.get(*group).map_or(&b""[..], |group| group.as_bytes()));
                }
            }
        }
        at = whole.end();
    }
    replaced.extend_from_slice(&text[at..]);
    replaced
}

impl Command {
    fn applies(&mut self, number: usize, is_last: bool, text: &[u8]) -> bool {
        let fits = |address: &Address| match address {
            Address::Number(own) => *own == number,
            Address::Last => is_last,
            Address::Match(pattern) => pattern.is_match(text),
            Address::Following(_) => false,
        };
        let is_selected = match self.addresses.as_slice() {
            [] => true,
            [only] => fits(only),
            [first, last, ..] => {
                let start = self.range_start.or_else(|| fits(first).then_some(number));
                self.range_start = start.filter(|start| match last {
                    Address::Number(last) => number < *last,
                    Address::Following(count) => number - start < *count,
                    Address::Match(_) if *start == number => true,
                    last => !fits(last),
                });
                start.is_some()
            }
        };
        is_selected != self.is_inverted
    }
}

struct Parser {
    letters: Vec<char>,
    at: usize,
    is_extended: bool,
    /// An empty pattern stands for this one.
    last_pattern: Option<Regex>,
}

fn parse(script: &str, is_extended: bool) -> Result<Vec<Command>, String> {
    Parser { letters: script.chars().collect(), at: 0, is_extended, last_pattern: None }.commands()
}

impl Parser {
    fn next_if(&mut self, fits: impl Fn(char) -> bool) -> Option<char> {
        let letter = self.letters.get(self.at).copied().filter(|letter| fits(*letter))?;
        self.at += 1;
        Some(letter)
    }

    fn commands(&mut self) -> Result<Vec<Command>, String> {
        let (mut commands, mut open_blocks) = (Vec::<Command>::new(), Vec::<usize>::new());
        loop {
            while self.next_if(|letter| letter.is_whitespace() || letter == ';').is_some() {}
            if self.at == self.letters.len() {
                return if open_blocks.is_empty() { Ok(commands) } else { Err("unmatched '{'".to_owned()) };
            }
            if self.next_if(|letter| letter == '#').is_some() {
                while self.next_if(|letter| letter != '\n').is_some() {}
                continue;
            }
            if self.next_if(|letter| letter == '}').is_some() {
                let end = commands.len();
                commands[open_blocks.pop().ok_or("unexpected '}'")?].action = Action::Block(end);
                continue;
            }
            let mut addresses: Vec<Address> = self.address()?.into_iter().collect();
            if !addresses.is_empty() && self.next_if(|letter| letter == ',').is_some() {
                let last = match self.next_if(|letter| letter == '+') {
                    Some(_) => self.number().map(Address::Following),
                    None => self.address()?,
                };
                addresses.push(last.ok_or("unexpected ','")?);
            }
            while self.next_if(|letter| letter == ' ').is_some() {}
            let is_inverted = self.next_if(|letter| letter == '!').is_some();
            let action = match self.next_if(|_| true) {
                Some('a') => Action::Append(self.lines()),
                Some('i') => Action::Insert(self.lines()),
                Some('c') => Action::Change(self.lines()),
                Some('d') => Action::Delete,
                Some('n') => Action::Next,
                Some('N') => Action::AppendNext,
                Some('y') => self.transliteration().ok_or("bad `y' command")?,
                Some('{') => {
                    open_blocks.push(commands.len());
                    Action::Block(0)
                }
                Some('p') => Action::Print,
                Some('q') => Action::Quit,
                Some('=') => Action::PrintNumber,
                Some('s') => self.substitution()?,
                Some(letter) => return Err(format!("unsupported command {letter}")),
                None => return Err("missing command".to_owned()),
            };
            // The range `0,/PATTERN/` can end at the first line.
            let range_start = matches!(addresses[..], [Address::Number(0), _]).then_some(0);
            commands.push(Command { addresses, is_inverted, range_start, action });
        }
    }

    fn address(&mut self) -> Result<Option<Address>, String> {
        if self.next_if(|letter| letter == '$').is_some() {
            return Ok(Some(Address::Last));
        }
        if self.next_if(|letter| letter == '/').is_some() {
            let pattern = self.until('/').ok_or("unterminated address regex")?;
            let ignores_case = self.next_if(|letter| letter == 'I').is_some();
            return self.compile(&pattern, ignores_case).map(Address::Match).map(Some);
        }
        Ok(self.number().map(Address::Number))
    }

    fn number(&mut self) -> Option<usize> {
        let mut digits = String::new();
        while let Some(digit) = self.next_if(|letter| letter.is_ascii_digit()) {
            digits.push(digit);
        }
        digits.parse().ok()
    }

    /// Parses `/LETTERS/LETTERS/`.
    fn transliteration(&mut self) -> Option<Action> {
        let separator = self.next_if(|_| true)?;
        let (old, new) = (unescape(&self.until(separator)?), unescape(&self.until(separator)?));
        let pairs = old.chars().zip(new.chars()).collect();
        (old.chars().count() == new.chars().count()).then_some(Action::Transliterate(pairs))
    }

    /// Parses the text of `a`, `i` or `c`. A backslash before it keeps its indentation.
    fn lines(&mut self) -> String {
        while self.next_if(|letter| letter == ' ').is_some() {}
        if self.next_if(|letter| letter == '\\').is_some() {
            self.next_if(|letter| letter == '\n');
        }
        let mut text = String::new();
        while let Some(letter) = self.next_if(|letter| letter != '\n') {
            text.push(match self.next_if(|_| letter == '\\') {
                Some('n') => '\n',
                Some('t') => '\t',
                escaped => escaped.unwrap_or(letter),
            });
        }
        text + "\n"
    }

    /// Parses `/PATTERN/REPLACEMENT/FLAGS`. Any character can separate the parts.
    fn substitution(&mut self) -> Result<Action, String> {
        let unterminated = "unterminated `s' command";
        let separator = self.next_if(|_| true).ok_or(unterminated)?;
        let pattern = self.until(separator).ok_or(unterminated)?;
        let replacement = pieces(&self.until(separator).ok_or(unterminated)?)?;
        let (mut is_global, mut prints, mut ignores_case, mut first) = (false, false, false, 1);
        while let Some(flag) = self.next_if(|letter| !letter.is_whitespace() && !";}".contains(letter)) {
            match flag {
                'g' => is_global = true,
                'p' => prints = true,
                '1'..='9' => {
                    self.at -= 1;
                    first = self.number().unwrap_or(usize::MAX);
                }
                'i' | 'I' => ignores_case = true,
                _ => return Err("bad option in substitution expression".to_owned()),
            }
        }
        let pattern = self.compile(&pattern, ignores_case)?;
        let matches = first - 1..if is_global { usize::MAX } else { first };
        Ok(Action::Substitute { pattern, replacement, matches, prints })
    }

    fn compile(&mut self, pattern: &str, ignores_case: bool) -> Result<Regex, String> {
        if !pattern.is_empty() {
            self.last_pattern = compile(pattern, self.is_extended, ignores_case);
        }
        self.last_pattern.clone().ok_or_else(|| format!("bad regex '{pattern}'"))
    }

    /// Returns the text up to the next separator that is not escaped with a backslash.
    fn until(&mut self, separator: char) -> Option<String> {
        let mut text = String::new();
        loop {
            match self.next_if(|_| true)? {
                letter if letter == separator => return Some(text),
                '\\' => match self.next_if(|_| true)? {
                    letter if letter == separator => text.push(letter),
                    letter => text.extend(['\\', letter]),
                },
                letter => text.push(letter),
            }
        }
    }
}

/// Parses a replacement: `&` is the whole match, and `\1` the first group.
fn pieces(replacement: &str) -> Result<Vec<Piece>, String> {
    let (mut pieces, mut text) = (Vec::new(), String::new());
    let mut letters = replacement.chars();
    while let Some(letter) = letters.next() {
        let group = match letter {
            '&' => Some(0),
            '\\' => match letters.next() {
                Some(digit @ '0'..='9') => digit.to_digit(10),
                Some(letter @ ('n' | 'r' | 't')) => {
                    text.push_str(&unescape(&format!("\\{letter}")));
                    None
                }
                Some(letter @ ('E' | 'L' | 'U' | 'l' | 'u' | 'x')) => {
                    return Err(format!("unsupported escape \\{letter} in a replacement"));
                }
                letter => {
                    text.extend(letter);
                    None
                }
            },
            letter => {
                text.push(letter);
                None
            }
        };
        if let Some(group) = group {
            pieces.extend([Piece::Text(std::mem::take(&mut text)), Piece::Group(group as usize)]);
        }
    }
    pieces.push(Piece::Text(text));
    Ok(pieces)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(script: &str, is_quiet: bool, expected: &str) {
        let edited = edit(parse(script, false).unwrap(), b"one\ntwo\nthree", is_quiet);
        assert_eq!(String::from_utf8(edited).unwrap(), expected, "{script}");
    }

    #[test]
    fn lines_are_edited() {
        check("s/o/0/", false, "0ne\ntw0\nthree");
        check("s/e/<&>/g; 1d", false, "two\nthr<e><e>");
        check(r"s|\(t\)\(.\)|\2\1|", false, "one\nwto\nhtree");
        check("2,$d", false, "one\n");
        check("/two/,/three/p", true, "two\nthree");
        check("$!d;=", false, "3\nthree");
        check(r"/one/a\  - a;\n  - b", false, "one\n  - a;\n  - b\ntwo\nthree");
        check("1i\\\n zero\n$a four", false, " zero\none\ntwo\nthree\nfour\n");
        check("2q", false, "one\ntwo\n");
    }

    #[test]
    fn other_commands_are_refused() {
        let error = |script: &str| parse(script, false).unwrap_err();
        assert_eq!(error("1h"), "unsupported command h");
        assert_eq!(error("1{p"), "unmatched '{'");
        assert_eq!(error("s/a/b"), "unterminated `s' command");
        assert_eq!(error("s/a/b/w"), "bad option in substitution expression");
    }
}
