//! Semantic versions. Counterparts: `semverlib.go` in Kubernetes' library, and `github.com/blang/semver`.

use std::sync::Arc;

use semver::Version;

use crate::failure::Failure;
use crate::value::Value;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Int, Semver, String};
    let read = |text: &str, options: &[Value]| match options {
        [Bool(true)] => parse(&normalize(text)?),
        _ => parse(text),
    };
    Ok(match (name, arguments) {
        ("semver", [String(text), options @ ..]) => Semver(Arc::new(read(text, options)?)),
        ("isSemver", [String(text), options @ ..]) => Bool(read(text, options).is_ok()),
        ("major", [Semver(version)]) => Int(version.major.cast_signed()),
        ("minor", [Semver(version)]) => Int(version.minor.cast_signed()),
        ("patch", [Semver(version)]) => Int(version.patch.cast_signed()),
        ("isGreaterThan", [Semver(left), Semver(right)]) => Bool(left.cmp_precedence(right).is_gt()),
        ("isLessThan", [Semver(left), Semver(right)]) => Bool(left.cmp_precedence(right).is_lt()),
        ("compareTo", [Semver(left), Semver(right)]) => Int(left.cmp_precedence(right) as i64),
        _ => return Err(Failure::NotInLibrary),
    })
}

/// Removes a leading `v` and leading zeros, and adds missing numbers: `v01.2` becomes `1.2.0`.
fn normalize(text: &str) -> Result<String, String> {
    let trim = |part: &str| match part.trim_start_matches('0') {
        _ if part.len() <= 1 => part.to_owned(),
        rest if rest.starts_with(|first: char| first.is_ascii_digit()) => rest.to_owned(),
        rest => format!("0{rest}"),
    };
    let mut parts: Vec<String> = text.strip_prefix('v').unwrap_or(text).splitn(3, '.').map(trim).collect();
    if parts.len() < 3 && parts.last().is_some_and(|last| last.contains(['+', '-'])) {
        return Err("short version cannot contain PreRelease/Build meta data".to_owned());
    }
    parts.resize(3, "0".to_owned());
    Ok(parts.join("."))
}

/// Parses a version and drops its build metadata. The messages are upstream's, unlike those of [`Version::parse`].
fn parse(text: &str) -> Result<Version, String> {
    let [major, minor, rest] = text.splitn(3, '.').collect::<Vec<_>>()[..] else {
        let why =
            if text.is_empty() { "Version string empty" } else { "No Major.Minor.Patch elements found" };
        return Err(why.to_owned());
    };
    let (rest, build) = rest.split_once('+').map_or((rest, None), |(rest, build)| (rest, Some(build)));
    let (patch, prerelease) = rest.split_once('-').map_or((rest, None), |(patch, rest)| (patch, Some(rest)));
    let mut version = Version::new(
        number(major, "Major number")?,
        number(minor, "Minor number")?,
        number(patch, "Patch number")?,
    );
    for part in prerelease.iter().flat_map(|text| text.split('.')) {
        check_identifier(part, "Prerelease")?;
        if is_number(part) {
            number(part, "Numeric PreRelease version")?;
        }
    }
    for part in build.iter().flat_map(|text| text.split('.')) {
        check_identifier(part, "Build meta data")?;
    }
    if let Some(prerelease) = prerelease {
        version.pre = prerelease.parse().expect("each identifier was checked above");
    }
    Ok(version)
}

fn is_number(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

fn number(text: &str, what: &str) -> Result<u64, String> {
    if !is_number(text) {
        return Err(invalid_characters(text, what));
    }
    if text.len() > 1 && text.starts_with('0') {
        return Err(format!("{what} must not contain leading zeroes {text:?}"));
    }
    let why = if text.is_empty() { "invalid syntax" } else { "value out of range" };
    text.parse().map_err(|_| format!("strconv.ParseUint: parsing {text:?}: {why}"))
}

fn check_identifier(text: &str, what: &str) -> Result<(), String> {
    match text {
        "" => Err(format!("{what} is empty")),
        _ if text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') => Ok(()),
        _ => Err(invalid_characters(text, what)),
    }
}

fn invalid_characters(text: &str, what: &str) -> String {
    format!("Invalid character(s) found in {} {text:?}", what.to_lowercase())
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn versions_are_ordered() {
        let order = ["1.0.0-2", "1.0.0-10", "1.0.0-a", "1.0.0-a.1", "1.0.0", "1.9.0", "1.10.0"];
        order
            .windows(2)
            .for_each(|pair| holds(&format!("semver('{}').isLessThan(semver('{}'))", pair[0], pair[1])));
        holds("semver('1.2.3+a') == semver('1.2.3+b') && semver('2.0.0').compareTo(semver('1.0.0')) == 1");
        holds("[semver('1.2.3-a')].all(v, v.major() == 1 && v.minor() == 2 && v.patch() == 3)");
    }

    #[test]
    fn only_normalized_versions_may_be_short() {
        holds("semver('v01.2', true) == semver('1.2.0') && !isSemver('v1.2.0') && !isSemver('1-a', true)");
        fails("semver('1.2')", "No Major.Minor.Patch elements found");
        fails("semver('v1.2.3')", "Invalid character(s) found in major number \"v1\"");
        fails("semver('1.02.3')", "Minor number must not contain leading zeroes \"02\"");
        fails("semver('1.2.3-')", "Prerelease is empty");
    }
}
