//! `printf`, and the escape sequences that it shares with `echo` and `tr`.

use crate::call::{Call, CommandResult};

/// Maximum width of a field.
const WIDTH_MAX: usize = 1000;

/// Replaces escape sequences such as `\n` and `\101`.
pub(super) fn unescape(text: &str) -> String {
    let mut plain = String::new();
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        if letter != '\\' {
            plain.push(letter);
            continue;
        }
        match letters.next() {
            Some('a') => plain.push('\x07'),
            Some('n') => plain.push('\n'),
            Some('t') => plain.push('\t'),
            Some('r') => plain.push('\r'),
            Some('e') => plain.push('\x1b'),
            Some('\\') => plain.push('\\'),
            Some('x') if letters.peek().is_some_and(char::is_ascii_hexdigit) => {
                let digits = (0..2).map_while(|_| letters.next_if(char::is_ascii_hexdigit)?.to_digit(16));
                plain.extend(char::from_u32(digits.fold(0, |code, digit| code * 16 + digit)));
            }
            Some(digit @ '0'..='7') => {
                let mut code = digit.to_digit(8).unwrap_or_default();
                for _ in 0..if digit == '0' { 3 } else { 2 } {
                    let Some(digit) = letters.peek().and_then(|letter| letter.to_digit(8)) else { break };
                    letters.next();
                    code = code * 8 + digit;
                }
                plain.extend(char::from_u32(code & 0xff));
            }
            Some(other) => plain.extend(['\\', other]),
            None => plain.push('\\'),
        }
    }
    plain
}

/// Applies the format repeatedly until all arguments are used.
pub(super) async fn printf(call: &Call<'_>) -> CommandResult {
    let is_separated = call.arguments().first().is_some_and(|first| first == "--");
    let Some((format, mut arguments)) = call.arguments()[usize::from(is_separated)..].split_first() else {
        call.print_error("usage: printf FORMAT [ARG]...").await?;
        return Ok(2);
    };
    let format = unescape(format);
    loop {
        let (text, used) = match formatted(&format, arguments) {
            Ok(formatted) => formatted,
            Err(message) => return call.print_error(message).await,
        };
        call.print(text).await?;
        arguments = &arguments[used..];
        if arguments.is_empty() || used == 0 {
            return Ok(0);
        }
    }
}

/// Returns the text and the number of arguments that it contains.
fn formatted(format: &str, arguments: &[String]) -> Result<(String, usize), String> {
    let mut used = 0;
    let text = format_with(format, |kind, precision| {
        let argument = arguments.get(used).map_or("", String::as_str);
        used = (used + 1).min(arguments.len());
        convert(kind, argument, precision)
    })?;
    Ok((text, used))
}

/// Replaces the conversions of a format. `convert` gets the letter and the precision of each.
pub(super) fn format_with(
    format: &str,
    mut convert: impl FnMut(char, Option<usize>) -> Result<String, String>,
) -> Result<String, String> {
    let (mut text, mut rest) = (String::new(), format);
    while let Some((before, after)) = rest.split_once('%') {
        text.push_str(before);
        let end = after.find(|letter: char| !letter.is_ascii_digit() && !"-+ .".contains(letter));
        let (modifiers, conversion) = after.split_at(end.unwrap_or(after.len()));
        let kind = conversion.chars().next().unwrap_or('%');
        rest = conversion.get(kind.len_utf8()..).unwrap_or_default();
        if kind == '%' {
            text.push('%');
            continue;
        }
        let (width, precision) = modifiers.split_once('.').unwrap_or((modifiers, ""));
        let precision = precision.parse::<usize>().ok().map(|precision| precision.min(WIDTH_MAX));
        let value = convert(kind, precision)?;
        let wide =
            width.trim_start_matches(['-', '+', ' ']).parse::<usize>().unwrap_or_default().min(WIDTH_MAX);
        text.push_str(&match (width.starts_with('-'), width.starts_with('0')) {
            (true, _) => format!("{value:<wide$}"),
            (false, true) => format!("{value:0>wide$}"),
            (false, false) => format!("{value:>wide$}"),
        });
    }
    Ok(text + rest)
}

fn convert(kind: char, argument: &str, precision: Option<usize>) -> Result<String, String> {
    let number = || match argument.trim() {
        "" => Ok(0),
        text => text.parse::<i64>().map_err(|_| format!("invalid number '{argument}'")),
    };
    Ok(match kind {
        'd' | 'i' | 'u' => number()?.to_string(),
        'x' => format!("{:x}", number()?),
        'X' => format!("{:X}", number()?),
        'o' => format!("{:o}", number()?),
        'f' => {
            let value: f64 = if argument.trim().is_empty() { Ok(0.0) } else { argument.trim().parse() }
                .map_err(|_| format!("invalid number '{argument}'"))?;
            format!("{value:.*}", precision.unwrap_or(6))
        }
        's' => argument.chars().take(precision.unwrap_or(usize::MAX)).collect(),
        'b' => unescape(argument),
        'c' => argument.chars().take(1).collect(),
        other => return Err(format!("%{other}: invalid format")),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(format: &str, arguments: &[&str], expected: Result<&str, &str>) {
        let arguments: Vec<String> = arguments.iter().map(|word| (*word).to_owned()).collect();
        let text = formatted(format, &arguments).map(|(text, _)| text);
        assert_eq!(text.as_deref().map_err(String::as_str), expected);
    }

    #[test]
    fn conversions_have_a_width_and_a_precision() {
        check("%5s|%-5s|%03d", &["a", "b", "7"], Ok("    a|b    |007"));
        check("%.2f%% %x %.1s", &["1.5", "255", "xyz"], Ok("1.50% ff x"));
        check("%d", &["x"], Err("invalid number 'x'"));
        check("%q", &["x"], Err("%q: invalid format"));
        assert_eq!(unescape(r"a\tb\101\\"), "a\tbA\\");
    }
}
