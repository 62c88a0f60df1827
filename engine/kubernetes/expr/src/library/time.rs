//! Timestamps and durations. Counterparts: `timestamp.go` and `duration.go` in cel-go's `common/types`.

use cel::common::ast::operators::{ADD, SUBSTRACT};
use jiff::SignedDuration;
use jiff::civil::DateTime;
use labkit_api::cron_schedule::load_time_zone;

use crate::failure::Failure;
use crate::value::Value;

const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);
/// The years 1 to 9999, in seconds since 1970.
const SECONDS: std::ops::RangeInclusive<i64> = -62_135_596_800..=253_402_300_799;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Duration, Int, Timestamp};
    Ok(match (name, arguments) {
        (ADD, [Timestamp(time, offset), Duration(nanos)] | [Duration(nanos), Timestamp(time, offset)]) => {
            in_range(Timestamp(*time + SignedDuration::from_nanos(*nanos), *offset))?
        }
        (SUBSTRACT, [Timestamp(time, offset), Duration(nanos)]) => {
            in_range(Timestamp(*time - SignedDuration::from_nanos(*nanos), *offset))?
        }
        (SUBSTRACT, [Timestamp(left, _), Timestamp(right, _)]) => {
            Duration((*left - *right).as_nanos().try_into().map_err(|_| "integer overflow")?)
        }
        ("getHours", [Duration(nanos)]) => Int(nanos / 3_600_000_000_000),
        ("getMinutes", [Duration(nanos)]) => Int(nanos / 60_000_000_000),
        ("getSeconds", [Duration(nanos)]) => Int(nanos / 1_000_000_000),
        ("getMilliseconds", [Duration(nanos)]) => Int(nanos / 1_000_000),
        (_, [Timestamp(time, _)]) => Int(part(name, civil(*time, 0))?),
        (_, [Timestamp(time, _), Value::String(zone)]) if name.starts_with("get") => {
            Int(part(name, civil(*time, offset_of(zone, *time)?))?)
        }
        _ => return Err(Failure::NotInLibrary),
    })
}

fn part(name: &str, time: DateTime) -> Result<i64, Failure> {
    Ok(match name {
        "getFullYear" => time.year().into(),
        "getMonth" => i64::from(time.month()) - 1,
        "getDayOfYear" => i64::from(time.day_of_year()) - 1,
        "getDayOfMonth" => i64::from(time.day()) - 1,
        "getDate" => time.day().into(),
        "getDayOfWeek" => time.weekday().to_sunday_zero_offset().into(),
        "getHours" => time.hour().into(),
        "getMinutes" => time.minute().into(),
        "getSeconds" => time.second().into(),
        "getMilliseconds" => time.millisecond().into(),
        _ => return Err(Failure::NotInLibrary),
    })
}

fn civil(time: SignedDuration, offset: i32) -> DateTime {
    EPOCH.saturating_add(time + SignedDuration::from_secs(offset.into()))
}

/// Returns the offset of `Asia/Seoul` or `-02:30` in seconds.
fn offset_of(zone: &str, time: SignedDuration) -> Result<i32, Failure> {
    let Some((hours, minutes)) = zone.split_once(':') else {
        let time = jiff::Timestamp::from_duration(time).unwrap_or(jiff::Timestamp::MAX);
        return Ok(load_time_zone(zone)?.to_offset(time).seconds());
    };
    let number = |text: &str| {
        text.parse::<i16>()
            .map(i32::from)
            .map_err(|_| format!("strconv.Atoi: parsing {text:?}: invalid syntax"))
    };
    let (hours, minutes) = (number(hours)?, number(minutes)?);
    Ok((hours * 60 + if zone.starts_with('-') { -minutes } else { minutes }) * 60)
}

pub(crate) fn in_range(value: Value) -> Result<Value, Failure> {
    match value {
        Value::Timestamp(time, _) if !SECONDS.contains(&time.as_secs()) => Err("timestamp overflow".into()),
        value => Ok(value),
    }
}

/// Parses a duration in Go's format, such as `-1h30m`.
pub fn parse_duration(text: &str) -> Option<Value> {
    let (sign, rest) =
        text.strip_prefix('-').filter(|rest| !rest.starts_with('+')).map_or((1, text), |rest| (-1, rest));
    let nanos = labkit_api::duration::parse_duration(rest).ok()?.as_nanos();
    Some(Value::Duration(sign * i64::try_from(nanos).ok()?))
}

/// Parses a time in the format of RFC 3339, such as `2026-01-01T09:00:00.5+09:00`.
pub fn parse_timestamp(text: &str) -> Option<Value> {
    let has_shape = |text: &str, shape: &str| {
        let fits =
            |(byte, wanted): (u8, u8)| if wanted == b'0' { byte.is_ascii_digit() } else { byte == wanted };
        text.len() == shape.len() && text.bytes().zip(shape.bytes()).all(fits)
    };
    let (local, offset) = match text.strip_suffix('Z') {
        Some(local) => (local, "+00:00"),
        None => text.split_at_checked(text.len().checked_sub(6)?)?,
    };
    let (whole, fraction) = local.split_once('.').unwrap_or((local, "0"));
    let is_valid = has_shape(whole, "0000-00-00T00:00:00")
        && !whole.ends_with("60")
        && (has_shape(offset, "+00:00") || has_shape(offset, "-00:00"))
        && &offset[1..3] <= "24"
        && &offset[4..] <= "60"
        && !fraction.is_empty()
        && fraction.bytes().all(|byte| byte.is_ascii_digit());
    if !is_valid {
        return None;
    }
    let local: DateTime = format!("{whole}.{fraction:.9}").parse().ok()?;
    let offset = offset_of(offset, SignedDuration::ZERO).ok()?;
    Some(Value::Timestamp(local.duration_since(EPOCH) - SignedDuration::from_secs(offset.into()), offset))
}

pub(crate) fn format_timestamp(time: SignedDuration, offset: i32) -> String {
    let (local, minutes) = (civil(time, offset), offset.abs() / 60);
    match offset {
        0 => format!("{local}Z"),
        _ => format!("{local}{}{:02}:{:02}", if offset < 0 { '-' } else { '+' }, minutes / 60, minutes % 60),
    }
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, gives, holds};

    #[test]
    fn times_are_added_and_compared() {
        gives(
            "string(timestamp('2026-01-01T09:00:00.5+09:00') + duration('90m'))",
            "2026-01-01T10:30:00.5+09:00",
        );
        gives("string(timestamp('2026-01-01T00:00:00Z') - timestamp('2026-01-01T00:00:01.5Z'))", "-1.5s");
        holds("timestamp('2026-01-01T09:00:00+09:00') == timestamp(1767225600)");
        holds("duration('-1h') + duration('1h30m') > duration('29m') && duration('90m').getHours() == 1");
        fails("timestamp('9999-12-31T23:59:59Z') + duration('1s')", "timestamp overflow");
        fails(
            "timestamp('2026-' + '01-01')",
            "type conversion error from 'string' to 'google.protobuf.Timestamp'",
        );
    }

    #[test]
    fn parts_of_a_time_depend_on_the_zone() {
        let parts = |zone: &str| {
            let all = ["getFullYear", "getMonth", "getDate", "getDayOfWeek", "getHours", "getMinutes"];
            let calls = all.map(|part| format!("timestamp('2026-01-01T01:00:00Z').{part}({zone})"));
            format!("'%s'.format([[{}]])", calls.join(", "))
        };
        gives(&parts(""), "[2026, 0, 1, 4, 1, 0]");
        gives(&parts("'Asia/Seoul'"), "[2026, 0, 1, 4, 10, 0]");
        gives(&parts("'-02:30'"), "[2025, 11, 31, 3, 22, 30]");
        fails(&parts("'Mars'"), "unknown time zone Mars");
    }
}
