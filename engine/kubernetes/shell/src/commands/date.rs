//! `date`, and the dates that it shares with `journalctl`. The time zone is UTC.

use jiff::civil::{DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};

use crate::call::{Call, CommandResult};

/// The formats of `openssl x509 -dates`, of `date` itself, and of e-mail, each without its time zone.
const FORMATS: [&str; 4] =
    ["%b %d %H:%M:%S %Y", "%a %b %d %H:%M:%S %Y", "%d %b %Y %H:%M:%S", "%a, %d %b %Y %H:%M:%S"];

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    match formatted(call) {
        Ok(text) => call.print(text + "\n").await.map(|()| 0),
        Err(message) => call.print_error(message).await,
    }
}

fn formatted(call: &Call<'_>) -> Result<String, String> {
    const NOT_PERMITTED: &str = "can't set date: Operation not permitted";
    if call.has("s") {
        return Err(NOT_PERMITTED.to_owned());
    }
    let mut formats = Vec::from_iter(call.has("R").then(|| "%a, %d %b %Y %H:%M:%S %z".to_owned()));
    for (option, separator) in [("I", 'T'), ("rfc-3339", ' ')] {
        formats.push(match call.options.value(option) {
            None => continue,
            Some(precision) if "date".starts_with(precision) => "%F".to_owned(),
            Some(precision) if "hours".starts_with(precision) => format!("%F{separator}%H%:z"),
            Some(precision) if "minutes".starts_with(precision) => format!("%F{separator}%H:%M%:z"),
            Some(precision) if "seconds".starts_with(precision) => format!("%F{separator}%T%:z"),
            Some(precision) => return Err(format!("invalid precision '{precision}'")),
        });
    }
    if let Some(operand) = call.operands().first() {
        formats.push(operand.strip_prefix('+').ok_or(NOT_PERMITTED)?.to_owned());
    }
    let format = match formats.as_slice() {
        [] => "%a %b %e %H:%M:%S UTC %Y",
        [format] => format,
        _ => return Err("multiple output formats specified".to_owned()),
    };
    let time = match call.options.value("d") {
        None => call.now(),
        Some(text) => parse_time(text, call.now()).ok_or_else(|| format!("invalid date '{text}'"))?,
    };
    jiff::fmt::strtime::format(format, &time.to_zoned(TimeZone::UTC))
        .map_err(|_| format!("invalid format '{format}'"))
}

/// Parses `@SECONDS`, or a date or time followed by offsets. Both parts are optional: `2026-01-31 10:00`, `5 min ago`,
/// `-1h`, `2026-01-31 +7 days`, `yesterday`.
pub fn parse_time(text: &str, now: Timestamp) -> Option<Timestamp> {
    if let Some(seconds) = text.strip_prefix('@') {
        return Timestamp::from_second(seconds.parse().ok()?).ok();
    }
    let now = TimeZone::UTC.to_datetime(now);
    let words = text.split_whitespace().filter(|word| !matches!(*word, "UTC" | "GMT" | "+0000"));
    let words: Vec<&str> = words.collect();
    // No date has more than five words.
    let mut lengths = (1..=words.len().min(5)).rev();
    let start = lengths.find_map(|length| Some((absolute(&words[..length].join(" "), now)?, length)));
    let (start, length) = start.unwrap_or((now, 0));
    let offsets = words[length..].iter().map(|word| match *word {
        "now" | "today" => "",
        "yesterday" => "-1 day",
        "tomorrow" => "1 day",
        "last" => "-1",
        "next" => "1",
        word => word,
    });
    TimeZone::UTC.to_timestamp(shifted(start, &offsets.collect::<Vec<_>>().join(" "))?).ok()
}

fn absolute(text: &str, now: DateTime) -> Option<DateTime> {
    let with_zone = text.parse().ok().map(|time| TimeZone::UTC.to_datetime(time));
    let today = || Some(now.date().to_datetime(text.parse::<Time>().ok().filter(|_| text.contains(':'))?));
    let other = || FORMATS.iter().find_map(|format| DateTime::strptime(format, text).ok());
    with_zone.or_else(|| text.parse().ok()).or_else(today).or_else(other)
}

/// Adds offsets such as `+1 day 2h` and `5 minutes ago`.
fn shifted(mut time: DateTime, mut text: &str) -> Option<DateTime> {
    while !text.trim().is_empty() {
        let (number, rest) = text.split_at(text.find(char::is_alphabetic)?);
        let (unit, rest) =
            rest.split_at(rest.find(|letter: char| !letter.is_alphabetic()).unwrap_or(rest.len()));
        let number: i64 = number.replace(' ', "").parse().ok()?;
        let span = match unit.strip_suffix('s').unwrap_or(unit) {
            "" | "sec" | "second" => Span::new().try_seconds(number),
            "m" if unit == "ms" => Span::new().try_milliseconds(number),
            "m" | "min" | "minute" => Span::new().try_minutes(number),
            "h" | "hour" => Span::new().try_hours(number),
            "d" | "day" => Span::new().try_days(number),
            "w" | "week" => Span::new().try_weeks(number),
            "month" => Span::new().try_months(number),
            "year" => Span::new().try_years(number),
            _ => return None,
        };
        let (span, ago) = (span.ok()?, rest.trim_start().strip_prefix("ago"));
        time = time.checked_add(if ago.is_some() { span.negate() } else { span }).ok()?;
        text = ago.unwrap_or(rest);
    }
    Some(time)
}
