//! Parses times as instructors and platforms write them: `2026-10-05T23:59+09:00`, `2026-10-05 14:03:11.5 Z`,
//! `Monday, 5 October 2026, 11:59 PM`, `2026년 10월 5일 오후 11:59`.

use std::sync::LazyLock;

use jiff::Zoned;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::{Offset, TimeZone};
use regex::{Captures, Regex};
use unicode_normalization::UnicodeNormalization;

/// The beginnings of each month's name in the languages of Europe.
const MONTHS: [&str; 12] = [
    "jan jän ene gen sty led янв січ oca",
    "feb fév fev lut úno фев лют şub",
    "mar mär maa bře мар бер",
    "apr avr abr kwi dub апр кві nis",
    "may mai mag mei maj kvě мая май тра",
    "jun juin giu cze června июн чер haz",
    "jul juil lug lip července июл лип tem",
    "aug aoû ago sie srp авг сер ağu",
    "sep set wrz zář сен вер eyl",
    "oct okt ott out paź říj окт жов eki",
    "nov lis ноя лис kas",
    "dec déc dez dic gru pro дек гру ara des",
];

/// A date in any form, followed by the time of day and perhaps a zone.
static CLOCK: LazyLock<Regex> = LazyLock::new(|| {
    let clock = r"(?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(?::(?<second>[0-9]{2})(?:\.[0-9]+)?)?";
    let zone = r"(?<utc>z|utc|gmt)?\s*(?:(?<sign>[+-])(?<hours>[0-9]{1,2}):?(?<minutes>[0-9]{2})?)?";
    let pattern =
        format!(r"^(?<date>[^:]*?){clock}\s*(?<half>am|pm|오전|오후|午前|午後|上午|下午|uhr|h)?\s*{zone}$");
    Regex::new(&pattern).expect("a constant")
});

/// A time that may lack its zone.
#[derive(Debug, Clone, Copy)]
pub struct WrittenTime {
    civil: DateTime,
    offset: Option<Offset>,
}

impl WrittenTime {
    /// A date alone means its last minute. `10/5/2026` is refused, because it is ambiguous.
    pub fn parse(text: &str) -> Option<WrittenTime> {
        let text = text.nfkc().collect::<String>().trim().to_lowercase();
        if !text.contains(':') {
            // A last word may be a zone, which must not be ignored.
            if text.ends_with(|c: char| c.is_ascii_alphabetic()) {
                return None;
            }
            let day = parse_date(&text)?;
            return Some(WrittenTime { civil: day.at(23, 59, 0, 0), offset: None });
        }
        let parts = CLOCK.captures(&text)?;
        let mut hour = hour_of_day(&parts);
        let mut day = parse_date(&parts["date"])?;
        if hour == 24 && number(&parts, "minute") == 0 {
            day = day.tomorrow().ok()?;
            hour = 0;
        }
        let time = Time::new(hour, number(&parts, "minute"), number(&parts, "second"), 0).ok()?;
        Some(WrittenTime { civil: day.to_datetime(time), offset: offset(&parts).ok()? })
    }

    /// Returns a number that orders the times of one platform.
    pub fn order(self) -> u64 {
        self.in_zone(Some(&TimeZone::UTC))
            .map_or(0, |time| time.timestamp().as_second().max(0).unsigned_abs())
    }

    /// Returns `None` if neither the text nor the caller supplies a zone.
    pub fn in_zone(self, default: Option<&TimeZone>) -> Option<Zoned> {
        self.civil.to_zoned(self.offset.map(TimeZone::fixed).or_else(|| default.cloned())?).ok()
    }
}

/// Returns a number that [`CLOCK`] has captured, or 0 if the text leaves it out.
fn number(parts: &Captures<'_>, name: &str) -> i8 {
    parts.name(name).and_then(|part| part.as_str().parse().ok()).unwrap_or(0)
}

/// Returns the hour on the 24-hour clock.
fn hour_of_day(parts: &Captures<'_>) -> i8 {
    // Korean, Japanese and Chinese put the half of the day before the time, where it is captured with the date.
    let half = parts.name("half").map_or(&parts["date"], |half| half.as_str());
    let is_pm = half == "pm" || ["오후", "午後", "下午"].iter().any(|word| half.contains(word));
    let is_am = half == "am" || ["오전", "午前", "上午"].iter().any(|word| half.contains(word));
    match number(parts, "hour") {
        hour @ 1..=11 if is_pm => hour + 12,
        12 if is_am => 0,
        hour => hour,
    }
}

/// Returns the offset from UTC, if the text has one.
fn offset(parts: &Captures<'_>) -> Result<Option<Offset>, jiff::Error> {
    let seconds = i32::from(number(parts, "hours")) * 3600 + i32::from(number(parts, "minutes")) * 60;
    match parts.name("sign") {
        Some(sign) => Offset::from_seconds(if sign.as_str() == "-" { -seconds } else { seconds }).map(Some),
        None => Ok(parts.name("utc").map(|_| Offset::UTC)),
    }
}

/// Parses a date in any unambiguous order, with the month as a number or as a name.
fn parse_date(text: &str) -> Option<Date> {
    let numbers = text.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty());
    let numbers: Vec<i16> = numbers.map(|number| number.parse().ok()).collect::<Option<_>>()?;
    // The day of the week comes first, and may look like a month: `martes`.
    let mut words = text.rsplit(|c: char| !c.is_alphabetic());
    let month = words.find_map(|word| {
        (1..).zip(MONTHS).find(|(_, names)| names.split(' ').any(|name| word.starts_with(name)))
    });
    let (year, month, day) = match (numbers.as_slice(), month) {
        (&[year @ 1000..=9999, month, day], _) => (year, month, day),
        (&[day, month, year @ 1000..=9999], _) if !text.contains(['/', '-']) => (year, month, day),
        (&[day, year @ 1000..=9999] | &[year @ 1000..=9999, day], Some((month, _))) => (year, month, day),
        _ => return None,
    };
    Date::new(year, month.try_into().ok()?, day.try_into().ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_of_a_time_gives_the_same_instant() {
        let seoul = TimeZone::fixed(jiff::tz::offset(9));
        let instant = |text| Some(WrittenTime::parse(text)?.in_zone(Some(&seoul))?.timestamp().to_string());
        for text in [
            "2026-10-06",
            "2026-10-06 23:59",
            "2026-10-06T14:59:00Z",
            "2026-10-06T23:59+09:00",
            "2026-10-06 14:59:00.861687000 Z",
            "2026-10-06 14:59:00 UTC",
            "2026-10-06 07:59:00 -0700",
            "Tuesday, 6 October 2026, 11:59 PM",
            "Oct 6, 2026 11:59pm",
            "Dienstag, 6. Oktober 2026, 23:59",
            "martes, 6 de octubre de 2026, 23:59",
            "6.10.2026 23:59",
            "2026년 10월 6일 화요일 오후 11:59",
            "화요일, 6 10월 2026, 11:59 오후",
            "2026년 10월 06일, 화요일, 오후 11:59",
            "2026年 10月 06日(火曜日) ２３:５９",
            "2026年10月6日 下午11:59",
            "вторник, 6 октября 2026, 23:59",
            "6 Ekim 2026, Salı, 23:59",
        ] {
            assert_eq!(instant(text).as_deref(), Some("2026-10-06T14:59:00Z"), "{text}");
        }
        assert_eq!(instant("6 October 2026, 12:00 AM"), instant("2026-10-05 24:00"));
        for text in [
            "10/6/2026 23:59",
            "2026-10-06 23:59 KST",
            "2026-10-06 UTC",
            "2026-02-30",
            "2026-10-06 25:00",
            "Friday",
            "",
        ] {
            assert_eq!(instant(text), None, "{text}");
        }
        assert!(WrittenTime::parse("2026-10-06 23:59").unwrap().in_zone(None).is_none());
    }
}
