//! The zones that a plugin is responsible for, and other values that several plugins have.

use std::ops::RangeInclusive;

use super::syntax::Line;

/// Names in lower case, without the final dot. The root is empty.
#[derive(Debug, Clone, Default)]
pub(super) struct Zones(Vec<String>);

impl Zones {
    pub fn of(names: &[&str]) -> Zones {
        Zones(names.iter().map(|name| name.trim_end_matches('.').to_ascii_lowercase()).collect())
    }

    pub fn or(names: &[&str], default: &Zones) -> Zones {
        if names.is_empty() { default.clone() } else { Zones::of(names) }
    }

    pub fn or_all(names: &[&str]) -> Zones {
        Zones::or(names, &Zones::of(&["."]))
    }

    /// Returns the longest zone that contains the name.
    pub fn find(&self, name: &str) -> Option<&str> {
        self.0
            .iter()
            .map(String::as_str)
            .filter(|zone| relative(name, zone).is_some())
            .max_by_key(|zone| zone.len())
    }

    pub fn contain(&self, name: &str) -> bool {
        self.find(name).is_some()
    }

    /// Returns the first zone that is not one for reverse lookups.
    pub fn first_forward(&self) -> Option<&str> {
        self.0.iter().map(String::as_str).find(|zone| relative(zone, "arpa").is_none())
    }
}

/// Returns the part of a name before a zone, or `None` if the name is not in the zone.
pub(super) fn relative<'a>(name: &'a str, zone: &str) -> Option<&'a str> {
    let rest = name.strip_suffix(zone)?;
    if zone.is_empty() || rest.is_empty() { Some(rest) } else { rest.strip_suffix('.') }
}

/// Parses a line such as `ttl 30`.
pub(super) fn seconds(line: &Line, range: RangeInclusive<u32>) -> Result<u32, String> {
    let [text] = line.arguments.as_slice() else { return Err(line.argument_error()) };
    let (min, max) = (range.start(), range.end());
    let invalid = || line.error(&format!("ttl must be in range [{min}, {max}]: {text}"));
    text.parse().ok().filter(|seconds| range.contains(seconds)).ok_or_else(invalid)
}
