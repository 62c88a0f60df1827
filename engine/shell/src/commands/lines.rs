//! Commands that select, sort or count lines.

use std::cmp::Ordering;
use std::time::Duration;

use super::text::{content, content_stream, read_inputs};
use crate::call::{Call, CommandResult};

pub(super) async fn head(call: &Call<'_>) -> CommandResult {
    head_or_tail(call, true).await
}

pub(super) async fn tail(call: &Call<'_>) -> CommandResult {
    head_or_tail(call, false).await
}

/// The part that `head` and `tail` print.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Amount {
    count: usize,
    is_bytes: bool,
    /// `tail -n +5` starts at line 5. `head -n -5` leaves out the last 5 lines.
    is_from_other_end: bool,
}

async fn head_or_tail(call: &Call<'_>, is_head: bool) -> CommandResult {
    let is_bytes = call.has("c");
    let text = call.options.value(if is_bytes { "c" } else { "n" }).unwrap_or("10");
    let (sign, digits) = (text.chars().next(), text.trim_start_matches(['+', '-']));
    let Ok(count) = digits.parse() else { return call.print_error(format!("invalid number '{text}'")).await };
    let is_from_other_end = sign == Some(if is_head { '-' } else { '+' });
    let amount = Amount { count, is_bytes, is_from_other_end };
    if call.has("f") || call.has("F") {
        return follow(call, amount).await;
    }
    if is_head && call.operands().is_empty() && !is_bytes && !is_from_other_end {
        // Reads only the lines that it needs, so that an endless writer ends with a broken pipe.
        for _ in 0..count {
            let Some(line) = call.io.stdin.read_line().await else { break };
            call.print(line + "\n").await?;
        }
        return Ok(0);
    }
    if let ([name], true) = (&call.inputs()[..], is_head && is_bytes && !is_from_other_end)
        && let Ok(input) = content_stream(call, name)
    {
        let mut left = count;
        while left > 0
            && let Some(chunk) = input.chunk_at_most(left).await
        {
            left -= chunk.len();
            call.print(chunk).await?;
        }
        return Ok(0);
    }
    let names = call.operands();
    let (mut code, mut is_first) = (0, true);
    for name in &call.inputs() {
        match content(call, name).await {
            Ok(bytes) => {
                if names.len() > 1 {
                    call.print(format!("{}==> {name} <==\n", if is_first { "" } else { "\n" })).await?;
                }
                is_first = false;
                call.print(selected(&bytes, amount, is_head)).await?;
            }
            Err(message) => code = call.print_error(message).await?,
        }
    }
    Ok(code)
}

fn selected(bytes: &[u8], amount: Amount, is_head: bool) -> &[u8] {
    let ends: Vec<usize> = if amount.is_bytes {
        (1..=bytes.len()).collect()
    } else {
        let newlines = bytes.iter().enumerate().filter(|(_, byte)| **byte == b'\n').map(|(at, _)| at + 1);
        newlines.filter(|end| *end < bytes.len()).chain((!bytes.is_empty()).then_some(bytes.len())).collect()
    };
    let end_of =
        |count: usize| if count == 0 { 0 } else { ends.get(count - 1).copied().unwrap_or(bytes.len()) };
    match (is_head, amount.is_from_other_end) {
        (true, false) => &bytes[..end_of(amount.count)],
        (true, true) => &bytes[..end_of(ends.len().saturating_sub(amount.count))],
        (false, false) => &bytes[end_of(ends.len().saturating_sub(amount.count))..],
        (false, true) => &bytes[end_of(amount.count.saturating_sub(1))..],
    }
}

/// Follows a file with `tail -f`: reads it every second, like busybox.
async fn follow(call: &Call<'_>, amount: Amount) -> CommandResult {
    let Some(name) = call.operands().first().filter(|name| call.path(name) != "/dev/null") else {
        return std::future::pending().await;
    };
    let mut seen = None;
    loop {
        match content(call, name).await {
            Ok(bytes) => {
                let new = match seen {
                    None => selected(&bytes, amount, false),
                    Some(seen) if seen <= bytes.len() => &bytes[seen..],
                    // The file was truncated.
                    Some(_) => &bytes,
                };
                call.print(new).await?;
                seen = Some(bytes.len());
            }
            Err(_) if call.has("F") => {}
            Err(message) => return call.print_error(message).await,
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

pub(super) async fn count(call: &Call<'_>) -> CommandResult {
    let names = call.operands();
    let has_options = ["l", "w", "c"].into_iter().any(|letter| call.has(letter));
    let line = |counts: [usize; 3], name: &str| {
        let shown =
            ["l", "w", "c"].into_iter().zip(counts).filter(|(letter, _)| !has_options || call.has(letter));
        let shown: Vec<String> = shown.map(|(_, count)| count.to_string()).collect();
        format!("{} {name}", shown.join(" ")).trim_end().to_owned() + "\n"
    };
    let (mut code, mut total) = (0, [0; 3]);
    for name in &call.inputs() {
        match content(call, name).await {
            Ok(bytes) => {
                let newlines = bytes.iter().filter(|byte| **byte == b'\n').count();
                let words = String::from_utf8_lossy(&bytes).split_whitespace().count();
                let counts = [newlines, words, bytes.len()];
                total = std::array::from_fn(|index| total[index] + counts[index]);
                call.print(line(counts, if names.is_empty() { "" } else { name })).await?;
            }
            Err(message) => code = call.print_error(message).await?,
        }
    }
    if names.len() > 1 {
        call.print(line(total, "total")).await?;
    }
    Ok(code)
}

/// A key of `sort -k`: the first and the last field, and whether the key is numeric and reversed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Key {
    first: usize,
    last: usize,
    is_numeric: bool,
    is_reversed: bool,
}

impl Key {
    /// Parses `2`, `2,3` or `2nr,2`. Positions within fields are not supported.
    fn parse(text: &str, is_numeric: bool, is_reversed: bool) -> Option<Key> {
        let (first, last) = text.split_once(',').unwrap_or((text, ""));
        let number = |part: &str| part.trim_end_matches(['n', 'r', 'b', 'f']).parse::<usize>().ok();
        Some(Key {
            first: number(first).filter(|first| *first > 0)?,
            last: if last.is_empty() { usize::MAX } else { number(last)? },
            is_numeric: is_numeric || text.contains('n'),
            is_reversed: is_reversed || text.contains('r'),
        })
    }

    fn of<'a>(&self, line: &'a str, separator: Option<&str>) -> &'a str {
        let starts = |field: usize| -> Option<usize> {
            let mut at = 0;
            for _ in 1..field {
                at += match separator {
                    Some(separator) => line[at..].find(separator)? + separator.len(),
                    None => {
                        let blank = line[at..].len() - line[at..].trim_start().len();
                        blank + line[at + blank..].find(char::is_whitespace)?
                    }
                };
            }
            Some(at)
        };
        let Some(start) = starts(self.first) else { return "" };
        let end = if self.last == usize::MAX { None } else { starts(self.last + 1) };
        let end = end.map_or(line.len(), |end| end - separator.map_or(0, str::len));
        let key = &line[start..end.max(start)];
        if separator.is_none() { key.trim_start() } else { key }
    }

    fn compare(&self, left: &str, right: &str, call: &Call<'_>) -> Ordering {
        let separator = call.options.value("t");
        let (left, right) = (self.of(left, separator), self.of(right, separator));
        let order = if self.is_numeric {
            leading_number(left).total_cmp(&leading_number(right))
        } else if call.has("f") {
            left.to_uppercase().cmp(&right.to_uppercase())
        } else {
            left.cmp(right)
        };
        if self.is_reversed { order.reverse() } else { order }
    }
}

fn leading_number(text: &str) -> f64 {
    let text = text.trim_start();
    let end = text.find(|letter: char| !letter.is_ascii_digit() && !matches!(letter, '-' | '.'));
    text[..end.unwrap_or(text.len())].parse().unwrap_or_default()
}

pub(super) async fn sort(call: &Call<'_>) -> CommandResult {
    let (is_numeric, is_reversed) = (call.has("n"), call.has("r"));
    let mut keys = Vec::new();
    for text in call.options.values("k") {
        match Key::parse(text, is_numeric, is_reversed) {
            Some(key) => keys.push(key),
            None => return call.print_error(format!("bad field specification '{text}'")).await,
        }
    }
    if keys.is_empty() {
        keys.push(Key { first: 1, last: usize::MAX, is_numeric, is_reversed });
    }
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    let text = String::from_utf8_lossy(&bytes);
    let mut lines: Vec<&str> = text.lines().collect();
    let compare = |left: &&str, right: &&str| {
        let orders = keys.iter().map(|key| key.compare(left, right, call));
        orders.fold(Ordering::Equal, Ordering::then)
    };
    if call.has("u") {
        lines.sort_by(compare);
        lines.dedup_by(|left, right| compare(left, right) == Ordering::Equal);
    } else {
        // Equal keys are sorted by the whole line.
        let whole = |left: &&str, right: &&str| if is_reversed { right.cmp(left) } else { left.cmp(right) };
        lines.sort_by(|left, right| compare(left, right).then_with(|| whole(left, right)));
    }
    call.print(lines.iter().map(|line| format!("{line}\n")).collect::<String>()).await?;
    Ok(0)
}

pub(super) async fn unique(call: &Call<'_>) -> CommandResult {
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    let text = String::from_utf8_lossy(&bytes);
    let mut runs: Vec<(&str, usize)> = Vec::new();
    for line in text.lines() {
        match runs.last_mut().filter(|(last, _)| *last == line) {
            Some((_, count)) => *count += 1,
            None => runs.push((line, 1)),
        }
    }
    let is_shown = |count: usize| if count > 1 { !call.has("u") } else { !call.has("d") };
    let line = |(line, count): &(&str, usize)| {
        if call.has("c") { format!("{count:>7} {line}\n") } else { format!("{line}\n") }
    };
    call.print(runs.iter().filter(|(_, count)| is_shown(*count)).map(line).collect::<String>()).await?;
    Ok(0)
}

/// Runs `cut -c LIST` and `cut -f LIST [-d DELIMITER] [-s]`.
pub(super) async fn cut(call: &Call<'_>) -> CommandResult {
    let list = call.options.value("f").or(call.options.value("c"));
    let Some(list) = list else {
        return call.print_error("expected a list of bytes, characters, or fields").await;
    };
    let Some(ranges) = parse_ranges(list) else {
        return call.print_error(format!("invalid list '{list}'")).await;
    };
    let bytes = match read_inputs(call).await? {
        Ok(bytes) => bytes,
        Err(code) => return Ok(code),
    };
    let delimiter = call.options.value("d").unwrap_or("\t");
    let is_selected =
        |index: usize| ranges.iter().any(|(first, last)| (*first..=*last).contains(&(index + 1)));
    let mut text = String::new();
    for line in String::from_utf8_lossy(&bytes).lines() {
        if !call.has("f") {
            text.extend(
                line.chars().enumerate().filter(|(index, _)| is_selected(*index)).map(|(_, letter)| letter),
            );
        } else if line.contains(delimiter) {
            let fields = line.split(delimiter).enumerate().filter(|(index, _)| is_selected(*index));
            text.push_str(&fields.map(|(_, field)| field).collect::<Vec<_>>().join(delimiter));
        } else if call.has("s") {
            continue;
        } else {
            text.push_str(line);
        }
        text.push('\n');
    }
    call.print(text).await?;
    Ok(0)
}

/// Parses a list such as `1,3-5,7-`.
fn parse_ranges(list: &str) -> Option<Vec<(usize, usize)>> {
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        let first = if first.is_empty() { 1 } else { first.parse().ok()? };
        let last = if last.is_empty() { usize::MAX } else { last.parse().ok()? };
        (first > 0 && first <= last && part != "-").then_some((first, last))
    };
    list.split(',').map(range).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_selected_from_both_ends() {
        let amount =
            |count: usize, is_from_other_end: bool| Amount { count, is_bytes: false, is_from_other_end };
        let check = |count, other, is_head, expected: &str| {
            assert_eq!(selected(b"a\nb\nc", amount(count, other), is_head), expected.as_bytes());
        };
        check(2, false, true, "a\nb\n");
        check(1, true, true, "a\nb\n");
        check(2, false, false, "b\nc");
        check(2, true, false, "b\nc");
        check(9, false, false, "a\nb\nc");
        check(0, false, true, "");
    }

    #[test]
    fn lists_of_fields_are_parsed() {
        assert_eq!(parse_ranges("1,3-5,7-"), Some(vec![(1, 1), (3, 5), (7, usize::MAX)]));
        assert_eq!((parse_ranges("0"), parse_ranges("-"), parse_ranges("x")), (None, None, None));
    }

    #[test]
    fn a_sort_key_selects_fields() {
        let key = |text: &str| Key::parse(text, false, false).unwrap();
        assert_eq!(key("2").of("a  b c", None), "b c");
        assert_eq!(key("2,2").of("a  b c", None), "b");
        assert_eq!(key("2,2").of("a:b:c", Some(":")), "b");
        assert!(key("2nr").is_numeric && key("2nr").is_reversed);
        assert_eq!(Key::parse("x", false, false), None);
    }
}
