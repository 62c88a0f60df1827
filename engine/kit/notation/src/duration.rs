//! Durations and rates in lab files.

use std::borrow::Cow;
use std::fmt;
use std::time::Duration;

use labkit_api::duration::{format_duration, parse_duration};
use labkit_text::{Text, text};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Maximum duration in a lab file. A month of virtual time would keep a grader busy for minutes.
pub const LAB_DURATION_MAX: Duration = Duration::from_secs(8 * 3600);

/// A duration in Kubernetes notation, such as `500ms`, `40s` or `1m30s`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct LabDuration(pub Duration);

impl LabDuration {
    pub fn parse(text: &str) -> Result<LabDuration, Text> {
        let duration = parse_duration(text).map_err(|_| not_a_duration(text))?;
        let longest = format_duration(LAB_DURATION_MAX);
        if duration > LAB_DURATION_MAX {
            Err(text!("{text} exceeds the maximum duration of {longest}"))
        } else {
            Ok(LabDuration(duration))
        }
    }

    pub const fn seconds(seconds: u64) -> LabDuration {
        LabDuration(Duration::from_secs(seconds))
    }
}

fn not_a_duration(text: &str) -> Text {
    text!("`{text}` is not a duration; use a value such as `500ms`, `40s` or `1m30s`")
}

impl fmt::Display for LabDuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format_duration(self.0))
    }
}

/// Maximum time that a lab may skip: the validity period of its CA.
const SKIPPED_TIME_MAX: Duration = Duration::from_secs(3650 * DAY_SECONDS);
const DAY_SECONDS: u64 = 24 * 3600;

/// Time that `fastForward` skips. It may be longer than other durations, and may use days: `366d`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SkippedTime(pub Duration);

impl SkippedTime {
    pub fn parse(text: &str) -> Result<SkippedTime, Text> {
        let (days, rest) = match text.split_once('d') {
            Some((days, rest)) => (days.parse::<u32>().map_err(|_| not_a_duration(text))?, rest),
            None => (0, text),
        };
        let has_only_days = rest.is_empty() && !text.is_empty();
        let rest = if has_only_days {
            Duration::ZERO
        } else {
            parse_duration(rest).map_err(|_| not_a_duration(text))?
        };
        let skipped = Duration::from_secs(u64::from(days) * DAY_SECONDS).saturating_add(rest);
        if skipped > SKIPPED_TIME_MAX {
            Err(text!("{text} is too long; the clock can advance by at most 3650d at a time"))
        } else {
            Ok(SkippedTime(skipped))
        }
    }
}

impl From<LabDuration> for SkippedTime {
    fn from(duration: LabDuration) -> SkippedTime {
        SkippedTime(duration.0)
    }
}

impl fmt::Display for SkippedTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let days = self.0.as_secs() / DAY_SECONDS;
        let rest = self.0 - Duration::from_secs(days * DAY_SECONDS);
        // Keep `0d` before more than eight hours, because the grading digests in saved work cover this text.
        if self.0 > LAB_DURATION_MAX {
            write!(f, "{days}d")?;
        }
        if days == 0 || !rest.is_zero() { f.write_str(&format_duration(rest)) } else { Ok(()) }
    }
}

/// Reads a time that a live lab has recorded, which can be longer than [`LAB_DURATION_MAX`].
pub fn recorded<'de, D: Deserializer<'de>>(deserializer: D) -> Result<LabDuration, D::Error> {
    Ok(LabDuration(SkippedTime::deserialize(deserializer)?.0))
}

/// Like [`recorded`], for an optional field.
pub fn optional_recorded<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<LabDuration>, D::Error> {
    Ok(Option::<SkippedTime>::deserialize(deserializer)?.map(|time| LabDuration(time.0)))
}

/// Converts a duration to milliseconds.
pub fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// A positive or negative duration, such as `10m` or `-30s`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Offset {
    pub by: LabDuration,
    pub is_back: bool,
}

impl Offset {
    pub fn parse(text: &str) -> Result<Offset, Text> {
        let (is_back, span) = match text.strip_prefix('-') {
            Some(rest) => (true, rest),
            None => (false, text.strip_prefix('+').unwrap_or(text)),
        };
        match LabDuration::parse(span)? {
            LabDuration(Duration::ZERO) => Err(text!("`{text}` does not change the clock")),
            by => Ok(Offset { by, is_back }),
        }
    }
}

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_back { "-" } else { "" }, self.by)
    }
}

/// A number of operations per second, such as `100/s`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rate {
    pub per_second: u32,
}

impl Rate {
    pub fn parse(text: &str) -> Result<Rate, Text> {
        let number = text.strip_suffix("/s").and_then(|number| number.parse().ok());
        match number {
            Some(per_second @ 1..=1000) => Ok(Rate { per_second }),
            _ => Err(text!("`{text}` is not a rate; use a value from 1/s to 1000/s, such as `100/s`")),
        }
    }

    /// Time between two operations.
    pub fn interval(self) -> Duration {
        Duration::from_secs(1) / self.per_second
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", self.per_second)
    }
}

/// Implements serde's traits and a schema for a type that has `parse` and `Display`.
macro_rules! string_serde {
    ($Type:ident, $format:literal) => {
        impl Serialize for $Type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $Type {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<$Type, D::Error> {
                let text = Cow::<'_, str>::deserialize(deserializer)?;
                $Type::parse(&text).map_err(|error| serde::de::Error::custom(error.en))
            }
        }

        impl JsonSchema for $Type {
            fn schema_name() -> Cow<'static, str> {
                stringify!($Type).into()
            }

            fn inline_schema() -> bool {
                true
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({"type": "string", "format": $format})
            }
        }
    };
}

string_serde!(LabDuration, "duration");
string_serde!(SkippedTime, "skippedTime");
string_serde!(Offset, "offset");
string_serde!(Rate, "rate");

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_and_rates_have_limits() {
        assert_eq!(LabDuration::parse("1m30s").unwrap().0.as_secs(), 90);
        assert!(LabDuration::parse("9h").unwrap_err().en.contains("maximum"));
        assert_eq!(
            LabDuration::parse("soon").unwrap_err().en,
            "`soon` is not a duration; use a value such as `500ms`, `40s` or `1m30s`"
        );
        let skipped =
            |text: &str| SkippedTime::parse(text).map(|time| time.to_string()).map_err(|error| error.en);
        assert_eq!(
            ["366d", "1d12h", "40s", "10m"].map(skipped),
            ["366d", "1d12h0m0s", "40s", "10m0s"].map(|text| Ok(text.to_owned()))
        );
        assert_eq!(skipped("24h"), skipped("1d"));
        assert_eq!(["8h", "9h"].map(skipped), ["8h0m0s", "0d9h0m0s"].map(|text| Ok(text.to_owned())));
        assert!(skipped("87601h").unwrap_err().contains("too long") && skipped("").is_err());
        assert!(skipped("3651d").unwrap_err().contains("too long") && skipped("1day").is_err());
        let offset = Offset::parse("-1m30s").unwrap();
        assert!(offset.is_back && offset.by == LabDuration::seconds(90));
        assert_eq!(
            (offset.to_string(), Offset::parse("+10m").unwrap().to_string()),
            ("-1m30s".into(), "10m0s".into())
        );
        assert!(
            Offset::parse("--1s").is_err() && Offset::parse("0s").is_err() && Offset::parse("-9h").is_err()
        );
        assert_eq!(Rate::parse("100/s").unwrap().interval(), Duration::from_millis(10));
        assert!(Rate::parse("0/s").is_err());
        assert!(Rate::parse("100").is_err());
    }
}
