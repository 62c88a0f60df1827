//! Expands references to earlier commands: `!!`, `!$`, `!3`, `!kubectl`, `^old^new`. Counterpart: bash's history expansion.

use labkit_gaps::Gap;

use crate::syntax::{self, SyntaxError};
use crate::terminal::History;
use crate::terminal::editor::TEXT_MAX;

/// Maximum number of lines with `!` that are examined, because each needs a pass of the parser.
const LINES_MAX: usize = 100;

/// Expands an entered text. `before` has the earlier lines of an unfinished command. `previous` is the last command of
/// this shell, which `!!` means even if another terminal has added to the history since.
pub(super) fn expand(
    typed: &str,
    before: &str,
    previous: Option<&str>,
    history: &History,
) -> Result<String, String> {
    let newest = history.entries().pop();
    let events = Events { previous: previous.or(newest.as_deref()), history };
    if let Some(rest) = typed.strip_prefix('^').filter(|_| before.is_empty()) {
        let mut parts = rest.splitn(3, '^');
        let [old, new, end] = [(); 3].map(|()| parts.next().unwrap_or_default());
        let command = events.previous.filter(|command| !old.is_empty() && command.contains(old));
        return Ok(
            command.ok_or_else(|| format!("{typed}: substitution failed"))?.replacen(old, new, 1) + end
        );
    }
    let (mut text, mut examined) = (before.to_owned(), 0);
    for line in typed.split_inclusive('\n') {
        examined += usize::from(line.contains('!'));
        let is_quoted = || {
            matches!(
                syntax::parse(&text),
                Err(SyntaxError::UnterminatedQuote | SyntaxError::UnterminatedDocument)
            )
        };
        let is_literal = !line.contains('!') || examined > LINES_MAX || is_quoted();
        text.push_str(&if is_literal { line.to_owned() } else { events.expand_line(line)? });
    }
    Ok(text.split_off(before.len()))
}

struct Events<'a> {
    previous: Option<&'a str>,
    history: &'a History,
}

impl Events<'_> {
    fn expand_line(&self, line: &str) -> Result<String, String> {
        // The quotes around each open `$(`, in which quoting starts again.
        let (mut text, mut rest, mut quote, mut outer) = (String::new(), line, None, Vec::new());
        while let Some(letter) = rest.chars().next() {
            let (after, mut length) = (&rest[letter.len_utf8()..], letter.len_utf8());
            let is_operator = text.ends_with(['$', '[']) || text.ends_with("${");
            let is_alone = after.chars().next().is_none_or(|next| " \t\n=(\";&|<>)".contains(next));
            match (letter, quote) {
                (_, Some(open)) if letter == open => quote = None,
                (_, Some('\'')) => {}
                ('\'' | '"', None) => quote = Some(letter),
                ('\\', _) => length += after.chars().next().map_or(0, char::len_utf8),
                ('(', _) if text.ends_with('$') => outer.push(quote.take()),
                (')', None) => quote = outer.pop().flatten(),
                ('#', None) if text.is_empty() || text.ends_with([' ', '\t']) => length = rest.len(),
                ('!', _) if !is_operator && !is_alone => {
                    text.push_str(&self.reference(&mut rest)?);
                    if text.len() > TEXT_MAX {
                        return Err(format!("the command exceeds {TEXT_MAX} characters"));
                    }
                    continue;
                }
                _ => {}
            }
            text.push_str(&rest[..length]);
            rest = &rest[length..];
        }
        Ok(text)
    }

    /// Expands the reference at the start of `rest`, and removes it.
    fn reference(&self, rest: &mut &str) -> Result<String, String> {
        let after = &rest[1..];
        let end = |start: usize, ends: fn(char) -> bool| {
            after[start..].find(ends).map_or(after.len(), |at| start + at)
        };
        let length = match after.as_bytes() {
            [b'!', ..] => 1,
            [b'$' | b'^' | b'*' | b':', ..] => 0,
            [b'?', ..] => end(1, |letter| letter == '\n'),
            [b'0'..=b'9', ..] | [b'-', b'0'..=b'9', ..] => end(1, |letter| !letter.is_ascii_digit()),
            _ => end(0, |letter| " \t\n:;&|<>()\"'".contains(letter)),
        };
        let length =
            after[..length].strip_prefix('?').and_then(|text| text.find('?')).map_or(length, |at| at + 2);
        let (event, after) = after.split_at(length);
        let command = self.find(event).ok_or_else(|| format!("!{event}: event not found"))?;
        let length = match after.as_bytes() {
            [b'$' | b'^' | b'*', ..] => 1,
            [b':', b'$' | b'^' | b'*' | b'0'..=b'9', ..] => {
                after[1..].find(|letter| !"0123456789-$^*".contains(letter)).map_or(after.len(), |at| at + 1)
            }
            _ => 0,
        };
        let (designator, after) = after.split_at(length);
        if let [b':', modifier @ (b'a'..=b'z' | b'&'), ..] = after.as_bytes() {
            return Err(Gap::feature(format!("the history modifier :{}", char::from(*modifier))).message());
        }
        *rest = after;
        selected(&command, designator.trim_start_matches(':'))
            .ok_or_else(|| format!("{designator}: bad word specifier"))
    }

    fn find(&self, event: &str) -> Option<String> {
        let mut entries = self.history.numbered().into_iter().rev();
        let found = match (event, event.parse::<isize>()) {
            ("" | "!" | "-1", _) => return self.previous.map(str::to_owned),
            (_, Ok(back @ ..0)) => entries.nth(back.unsigned_abs() - 1),
            (_, Ok(number)) => entries.find(|(own, _)| *own == number.unsigned_abs()),
            _ if event.starts_with('?') => entries.find(|(_, entry)| entry.contains(event.trim_matches('?'))),
            _ => entries.find(|(_, entry)| entry.starts_with(event)),
        };
        found.map(|(_, entry)| entry.to_string())
    }
}

/// Returns the words of a command that a designator selects: `$`, `^`, `*`, `2`, `2*` or `1-3`.
fn selected(command: &str, designator: &str) -> Option<String> {
    let words = words(command);
    let last = words.len().checked_sub(1)?;
    let index = |text: &str| match text {
        "$" => Some(last),
        "^" => Some(1),
        number => number.parse().ok(),
    };
    let range = match (designator, designator.split_once(['-', '*'])) {
        ("", _) => return Some(command.to_owned()),
        ("*", _) => return Some(words[1..].join(" ")),
        (_, Some((first, ""))) if designator.ends_with('*') => index(first)?..=last,
        (_, Some((first, end))) => index(first)?..=index(end)?,
        (only, None) => index(only)?..=index(only)?,
    };
    Some(words.get(range)?.join(" "))
}

/// Splits a command into words with their quotes. An operator is a word of its own.
fn words(command: &str) -> Vec<String> {
    let (mut words, mut word, mut quote, mut open) = (Vec::new(), String::new(), None, 0);
    let (mut letters, mut was_operator) = (command.chars(), false);
    while let Some(letter) = letters.next() {
        let is_bare = quote.is_none() && open == 0;
        let is_operator = is_bare && ";&|<>".contains(letter);
        let is_blank = is_bare && letter.is_ascii_whitespace();
        if is_blank || (is_operator != was_operator && letter != '(') {
            words.push(std::mem::take(&mut word));
        }
        was_operator = is_operator;
        word.extend((!is_blank).then_some(letter));
        match (letter, quote) {
            (_, Some(own)) if letter == own => quote = None,
            ('\\', None | Some('"')) => word.extend(letters.next()),
            ('\'' | '"' | '`', None) => quote = Some(letter),
            ('(', None) => open += 1,
            (')', None) if open > 0 => open -= 1,
            _ => {}
        }
    }
    words.into_iter().chain([word]).filter(|word| !word.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(typed: &str, expected: Result<&str, &str>) {
        let history = History::default();
        let previous = "grep -c 'a b' $(ls /etc)>out";
        ["echo one two", previous, "ls of another terminal"].iter().for_each(|command| history.add(command));
        let expanded = expand(typed, "", Some(previous), &history);
        assert_eq!(expanded.as_deref().map_err(String::as_str), expected, "{typed}");
    }

    #[test]
    fn references_are_replaced_by_earlier_commands_and_their_words() {
        check("sudo !!", Ok("sudo grep -c 'a b' $(ls /etc)>out"));
        check("cat !$ !^ \"!:2\" !!:3", Ok("cat out -c \"'a b'\" $(ls /etc)"));
        check("!1; !ec; !-3; !?one?", Ok("echo one two; echo one two; echo one two; echo one two"));
        check("x !1:* !1:0-1 !1:2*", Ok("x one two echo one two"));
        check("^-c^-v", Ok("grep -v 'a b' $(ls /etc)>out"));
        check("echo \"hi!there\"", Err("!there: event not found"));
        check("!1:7", Err(":7: bad word specifier"));
        check("!!:s/a/b/", Err("labkit: the history modifier :s is not simulated"));
    }

    #[test]
    fn other_exclamation_marks_stay() {
        for typed in [
            "! a != '!!' \\!x \"hi!\" $! ${!n} [!a]* 한! # !!",
            "cat <<END\n#!/bin/sh\na !b\nEND",
            "echo 'a\n!b'",
            "echo \"$(get -l '!app')\"",
        ] {
            check(typed, Ok(typed));
        }
    }
}
