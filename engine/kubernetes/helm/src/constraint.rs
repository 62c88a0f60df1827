//! Versions as people write them, and ranges of them: `>=1.2, <2`, `~1.4`, `1.x || 3`. Counterpart: Masterminds' semver.
//!
//! The ranges of the `semver` crate follow Cargo, where `1.2.3` also matches 1.9.0 and `||` does not exist.

use std::cmp::Ordering;

use semver::{Prerelease, Version};

const OPERATORS: [char; 6] = ['<', '>', '=', '!', '~', '^'];

/// Parses a version that may start with `v`, and may lack its last numbers.
pub(crate) fn parse_version(text: &str) -> Option<Version> {
    if text.split(['-', '+']).next()?.contains(['x', 'X', '*']) {
        return None;
    }
    partial(text).map(|(version, _)| version)
}

/// Returns a version without its build, and how many of its numbers are given.
fn partial(text: &str) -> Option<(Version, usize)> {
    let text = text.strip_prefix('v').unwrap_or(text).split('+').next()?;
    let (numbers, prerelease) = text.split_once('-').unwrap_or((text, ""));
    let given = numbers.split('.').take_while(|part| !["x", "X", "*"].contains(part));
    let numbers: Vec<u64> = given.map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let number = |at: usize| numbers.get(at).copied().unwrap_or(0);
    let version =
        Version { pre: Prerelease::new(prerelease).ok()?, ..Version::new(number(0), number(1), number(2)) };
    (numbers.len() <= 3).then_some((version, numbers.len()))
}

/// Whether a version is in a range. Returns `None` if the range is invalid.
pub(crate) fn satisfies(version: &Version, range: &str) -> Option<bool> {
    let mut is_satisfied = false;
    for alternative in range.split("||") {
        let alternative = match alternative.split_once(" - ") {
            Some((first, last)) => format!(">={first} <={last}"),
            None => alternative.to_owned(),
        };
        let mut rest = alternative.trim();
        let mut holds = true;
        // A prerelease only matches a range that names one.
        let mut is_eligible = version.pre.is_empty();
        loop {
            let (operator, after) = rest.split_at(rest.find(|letter| !OPERATORS.contains(&letter))?);
            let after = after.trim_start();
            let (text, after) = after.split_once([' ', ',']).unwrap_or((after, ""));
            let (bound, given) = partial(text)?;
            is_eligible |= !bound.pre.is_empty();
            holds &= compare(version, operator, &bound, given)?;
            rest = after.trim_start_matches([' ', ',']);
            if rest.is_empty() {
                break;
            }
        }
        is_satisfied |= holds && is_eligible;
    }
    Some(is_satisfied)
}

fn compare(version: &Version, operator: &str, bound: &Version, given: usize) -> Option<bool> {
    let numbers = |version: &Version| [version.major, version.minor, version.patch];
    let start_order = |count: usize| numbers(version)[..count].cmp(&numbers(bound)[..count]);
    let order = if given == 3 { version.cmp(bound) } else { start_order(given) };
    let is_at_least = version.cmp(bound) != Ordering::Less;
    Some(match operator {
        "" | "=" => order.is_eq(),
        "!=" => order.is_ne(),
        ">" => order.is_gt(),
        "<" => !is_at_least,
        ">=" | "=>" => is_at_least,
        "<=" | "=<" => order.is_le(),
        "~" | "~>" => is_at_least && start_order(given.min(2)).is_eq(),
        "^" => {
            let zeros = numbers(bound).iter().take_while(|number| **number == 0).count();
            is_at_least && start_order(given.min(zeros + 1)).is_eq()
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_match_as_in_helm() {
        for (version, range, expected) in [
            ("1.9.0", "1.2.3", Some(false)),
            ("v1.36.3", ">=1.19-0", Some(true)),
            ("1.2.9", "~1.2.3", Some(true)),
            ("0.3.0", "^0.2.1", Some(false)),
            ("3.1", ">= 1, <2 || 3.x", Some(true)),
            ("1.4.5", "1.2 - 1.4", Some(true)),
            ("2.0.0-rc.1", ">1", Some(false)),
            ("1.0.0", "latest", None),
        ] {
            assert_eq!(satisfies(&parse_version(version).unwrap(), range), expected, "{version} {range}");
        }
    }
}
