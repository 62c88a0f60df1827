//! `grep`, `egrep` and `fgrep`, with basic and extended regular expressions.

use std::collections::VecDeque;
use std::fmt::Display;

use regex::bytes::{Captures, Regex};

use super::regular_expression::{compile_translated, translate};
use super::text::content;
use crate::call::{Call, CommandResult};
use crate::files::{Content, base};
use crate::streams::{Sink, Stdin, StreamError};
use crate::words::matches;

/// GNU's colors for matches, file names, line numbers and separators.
const MATCH: &str = "01;31";
const NAME: &str = "35";
const NUMBER: &str = "32";
const SEPARATOR: &str = "36";

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    let mut names = call.operands().to_vec();
    let search = patterns(call, &mut names).await.and_then(|patterns| Search::new(call, &patterns));
    let mut search = match search {
        Ok(search) => search,
        Err(message) => return call.print_error(message).await.map(|_| 2),
    };
    let is_recursive = call.has("r") || call.has("R");
    if names.is_empty() {
        names.push(if is_recursive { "" } else { "-" }.to_owned());
    }
    let is_tree = |name: &str| {
        is_recursive && name != "-" && call.files().is_directory(&call.path(name)) != Some(false)
    };
    search.has_names = (names.len() > 1 || is_tree(&names[0]) || call.has("H")) && !call.has("h");
    let mut has_failed = false;
    for name in names {
        for file in if is_tree(&name) { files_below(call, &name) } else { vec![Ok(name)] } {
            let opened = match file {
                Ok(name) if name == "-" => Ok((call.io.stdin.clone(), "(standard input)".to_owned())),
                Ok(name) if !is_included(call, &name) => continue,
                Ok(name) => match content(call, &name).await {
                    Ok(bytes) if call.has("I") && bytes.contains(&0) => continue,
                    read => read.map(|bytes| (Stdin::from_bytes(&bytes), name)),
                },
                Err(message) => Err(message),
            };
            has_failed |= opened.is_err();
            match opened {
                Ok((input, name)) => search.lines(input, &name).await?,
                Err(_) if call.has("s") => {}
                Err(message) => drop(call.print_error(message).await?),
            }
            if search.found && call.has("q") {
                return Ok(0);
            }
        }
    }
    Ok(if has_failed { 2 } else { i32::from(!search.found) })
}

/// Returns the patterns of `-e` and `-f`, or else takes them from the first operand.
async fn patterns(call: &Call<'_>, operands: &mut Vec<String>) -> Result<Vec<String>, String> {
    let mut patterns: Vec<String> = call.options.values("e").map(str::to_owned).collect();
    for name in Vec::from_iter(call.options.values("f")) {
        patterns.extend(String::from_utf8_lossy(&content(call, name).await?).lines().map(str::to_owned));
    }
    if call.has("e") || call.has("f") {
        return Ok(patterns);
    }
    if operands.is_empty() { Err("missing pattern".to_owned()) } else { Ok(vec![operands.remove(0)]) }
}

/// Returns the files in a directory and its subdirectories. The empty name is the working directory.
fn files_below(call: &Call<'_>, name: &str) -> Vec<Result<String, String>> {
    let root = call.files().resolve(&call.path(name), true);
    let (root, found) = match root.and_then(|path| call.files().tree(&path).map(|found| (path, found))) {
        Ok(found) => found,
        Err(error) => return vec![Err(format!("{name}: {error}"))],
    };
    let prefix = if name.is_empty() { String::new() } else { format!("{}/", name.trim_end_matches('/')) };
    let is_excluded =
        |directory: &str| call.options.values("exclude-dir").any(|pattern| matches(pattern, directory));
    let files = found.iter().filter(|(path, node)| match node.content {
        Content::Link(_) => call.has("R") && call.files().is_directory(path) == Some(false),
        _ => !node.is_directory() || call.files().require_content(node).is_err(),
    });
    let files = files.map(|(path, _)| path[root.len()..].trim_start_matches('/'));
    files
        .filter(|path| !path.rsplit('/').skip(1).any(is_excluded))
        .map(|path| Ok(format!("{prefix}{path}")))
        .collect()
}

fn is_included(call: &Call<'_>, name: &str) -> bool {
    let fits = |option| call.options.values(option).any(|pattern| matches(pattern, base(name)));
    !fits("exclude") && (fits("include") || !call.has("include"))
}

struct Search<'a, 'b> {
    call: &'a Call<'b>,
    pattern: Regex,
    /// Number of lines to print before and after a match.
    before: usize,
    after: usize,
    matches_max: usize,
    has_colors: bool,
    /// Whether lines start with the name of their file.
    has_names: bool,
    found: bool,
}

impl<'a, 'b> Search<'a, 'b> {
    fn new(call: &'a Call<'b>, patterns: &[String]) -> Result<Search<'a, 'b>, String> {
        let number = |option: &str, default: usize| match call.options.value(option) {
            Some(text) => text.parse().map_err(|_| format!("invalid number '{text}'")),
            None => Ok(default),
        };
        let (before, after) = (number("B", number("C", 0)?)?, number("A", number("C", 0)?)?);
        let (before, after) =
            if call.has("c") || call.has("o") || call.has("L") { (0, 0) } else { (before, after) };
        let has_colors = match call.options.value("color").or(call.options.value("colour")) {
            None | Some("never") => false,
            Some("always") => true,
            Some("" | "auto") => matches!(call.io.stdout, Sink::Session { is_terminal: true, .. }),
            Some(other) => return Err(format!("invalid argument '{other}' for '--color'")),
        };
        let (pattern, matches_max) = (compile(call, patterns)?, number("m", usize::MAX)?);
        Ok(Search { call, pattern, before, after, matches_max, has_colors, has_names: false, found: false })
    }

    fn paint(&self, color: &str, text: impl Display) -> String {
        if self.has_colors { format!("\x1b[{color}m\x1b[K{text}\x1b[m\x1b[K") } else { text.to_string() }
    }

    /// Returns the name and the number before a line. The separator is `:` for a match, and `-` near one.
    fn prefix(&self, name: &str, number: Option<usize>, separator: char) -> String {
        let number = number.filter(|_| self.call.has("n")).map(|number| self.paint(NUMBER, number));
        let parts = self.has_names.then(|| self.paint(NAME, name)).into_iter().chain(number);
        parts.map(|part| part + &self.paint(SEPARATOR, separator)).collect()
    }

    fn context_line(&self, name: &str, number: usize, line: &str) -> String {
        format!("{}{line}\n", self.prefix(name, Some(number), '-'))
    }

    /// Formats a selected line, or with `-o` each of its matches.
    fn selected_line(&self, name: &str, number: usize, line: &str) -> Vec<u8> {
        let (prefix, line) = (self.prefix(name, Some(number), ':'), line.as_bytes());
        let painted = |part: &[u8]| match part {
            [_, ..] if self.has_colors => self.paint(MATCH, String::from_utf8_lossy(part)).into_bytes(),
            _ => part.to_vec(),
        };
        let finish = |text: &[u8]| [prefix.as_bytes(), text, b"\n"].concat();
        if self.call.has("o") {
            let parts = self.pattern.find_iter(line).filter(|part| !part.is_empty());
            parts.flat_map(|part| finish(&painted(part.as_bytes()))).collect()
        } else if self.has_colors {
            finish(&self.pattern.replace_all(line, |found: &Captures<'_>| painted(&found[0])))
        } else {
            finish(line)
        }
    }

    async fn lines(&mut self, input: Stdin, name: &str) -> Result<(), StreamError> {
        let (call, max) = (self.call, self.matches_max);
        let (mut number, mut count) = (0, 0);
        let (mut earlier, mut after_left, mut last_printed) = (VecDeque::new(), 0, 0);
        while (count < max || after_left > 0)
            && let Some(line) = input.read_line().await
        {
            number += 1;
            if count == max || self.pattern.is_match(line.as_bytes()) == call.has("v") {
                if after_left > 0 {
                    call.print(self.context_line(name, number, &line)).await?;
                    (after_left, last_printed) = (after_left - 1, number);
                } else if self.before > 0 {
                    earlier.push_back(self.context_line(name, number, &line));
                    earlier.drain(..earlier.len().saturating_sub(self.before));
                }
                continue;
            }
            count += 1;
            let follows_match = std::mem::replace(&mut self.found, true);
            if call.has("q") || call.has("l") || call.has("L") {
                break;
            }
            if call.has("c") {
                continue;
            }
            if (self.before, self.after) != (0, 0) {
                let has_gap =
                    follows_match && (last_printed == 0 || last_printed + earlier.len() + 1 < number);
                let gap = has_gap.then(|| self.paint(SEPARATOR, "--") + "\n");
                call.print(gap.into_iter().chain(earlier.drain(..)).collect::<String>()).await?;
                (after_left, last_printed) = (self.after, number);
            }
            call.print(self.selected_line(name, number, &line)).await?;
        }
        if call.has("q") {
            Ok(())
        } else if call.has(if count > 0 { "l" } else { "L" }) {
            call.print(self.paint(NAME, name) + "\n").await
        } else if call.has("c") && !call.has("l") && !call.has("L") {
            call.print(format!("{}{count}\n", self.prefix(name, None, ':'))).await
        } else {
            Ok(())
        }
    }
}

fn compile(call: &Call<'_>, patterns: &[String]) -> Result<Regex, String> {
    let (is_fixed, is_extended) =
        (call.has("F") || call.name() == "fgrep", call.has("E") || call.name() == "egrep");
    let one = |pattern: &str| if is_fixed { regex::escape(pattern) } else { translate(pattern, is_extended) };
    let all: Vec<String> = patterns.iter().flat_map(|pattern| pattern.split('\n')).map(one).collect();
    // An empty file of patterns matches nothing.
    let all = if all.is_empty() { r"\b\B".to_owned() } else { format!("(?:{})", all.join("|")) };
    let all = if call.has("w") { format!(r"\b{{start-half}}{all}\b{{end-half}}") } else { all };
    let all = if call.has("x") { format!("^{all}$") } else { all };
    compile_translated(&all, call.has("i")).ok_or_else(|| format!("bad regex '{}'", patterns.join("\n")))
}
