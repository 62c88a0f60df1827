//! The policy of a namespace, read from its labels. Counterpart: `k8s.io/pod-security-admission/api`. The label `audit`
//! is only validated, because there is no audit log.

use std::collections::BTreeMap;
use std::fmt;

use labkit_api::StatusCause;

use crate::field;

const LABEL_PREFIX: &str = "pod-security.kubernetes.io/";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    Privileged,
    Baseline,
    Restricted,
}

/// The release of Kubernetes whose checks apply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Version {
    /// `v1.MINOR`
    Minor(u64),
    Latest,
}

/// Shown as `restricted:latest`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LevelVersion {
    pub level: Level,
    pub version: Version,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Policy {
    /// Pods that violate it are refused.
    pub enforce: LevelVersion,
    /// Pods and workloads that violate it cause a warning.
    pub warn: LevelVersion,
}

impl Level {
    fn parse(text: &str) -> Result<Level, &'static str> {
        match text {
            "privileged" => Ok(Level::Privileged),
            "baseline" => Ok(Level::Baseline),
            "restricted" => Ok(Level::Restricted),
            _ => Err("must be one of privileged, baseline, restricted"),
        }
    }
}

impl Version {
    fn parse(text: &str) -> Result<Version, &'static str> {
        if text == "latest" {
            return Ok(Version::Latest);
        }
        let minor = text.strip_prefix("v1.").filter(|minor| *minor == "0" || !minor.starts_with(['0', '+']));
        let minor = minor.and_then(|minor| minor.parse().ok());
        minor.map(Version::Minor).ok_or("must be \"latest\" or \"v1.x\"")
    }
}

impl fmt::Display for LevelVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let level = match self.level {
            Level::Privileged => "privileged",
            Level::Baseline => "baseline",
            Level::Restricted => "restricted",
        };
        match self.version {
            Version::Minor(minor) => write!(f, "{level}:v1.{minor}"),
            Version::Latest => write!(f, "{level}:latest"),
        }
    }
}

impl Policy {
    /// Reads the six labels. An invalid `enforce` counts as `restricted`, so that a typo does not disable enforcement.
    /// Without the label `warn`, warnings follow `enforce`.
    pub fn of_labels(labels: &BTreeMap<String, String>) -> (Policy, Vec<StatusCause>) {
        let mut labels = Labels { labels, errors: Vec::new() };
        let enforce_level = labels.parse("enforce", Level::parse, Level::Restricted);
        let is_enforce_valid = labels.errors.is_empty();
        let enforce_version = labels.parse("enforce-version", Version::parse, Version::Latest);
        labels.parse("audit", Level::parse, Level::Privileged);
        labels.parse("audit-version", Version::parse, Version::Latest);
        let warn_level = labels.parse("warn", Level::parse, Level::Privileged);
        let warn_version = labels.parse("warn-version", Version::parse, Version::Latest);

        let enforce = LevelVersion {
            level: enforce_level.unwrap_or(Level::Privileged),
            version: enforce_version.unwrap_or(Version::Latest),
        };
        let inherited = LevelVersion {
            level: if is_enforce_valid { enforce.level } else { Level::Privileged },
            version: warn_version.unwrap_or(enforce.version),
        };
        let own = |level| LevelVersion { level, version: warn_version.unwrap_or(Version::Latest) };
        (Policy { enforce, warn: warn_level.map_or(inherited, own) }, labels.errors)
    }
}

struct Labels<'a> {
    labels: &'a BTreeMap<String, String>,
    errors: Vec<StatusCause>,
}

impl Labels<'_> {
    /// Parses a label if it exists. For an invalid value, records an error and returns `if_invalid`.
    fn parse<T>(
        &mut self,
        name: &str,
        parse: fn(&str) -> Result<T, &'static str>,
        if_invalid: T,
    ) -> Option<T> {
        let label = format!("{LABEL_PREFIX}{name}");
        let text = self.labels.get(&label)?;
        Some(parse(text).unwrap_or_else(|why| {
            self.errors.push(field::invalid(format!("metadata.labels[{label}]"), text, why));
            if_invalid
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the `enforce` policy, the `warn` policy and the errors for labels such as `enforce=baseline`.
    #[track_caller]
    fn check(labels: &[&str], enforce: &str, warn: &str, errors: &[&str]) {
        let split = |label: &&str| {
            let (name, value) = label.split_once('=').unwrap();
            (format!("{LABEL_PREFIX}{name}"), value.to_owned())
        };
        let (policy, found) = Policy::of_labels(&labels.iter().map(split).collect());
        assert_eq!(
            (policy.enforce.to_string(), policy.warn.to_string()),
            (enforce.to_owned(), warn.to_owned())
        );
        let found: Vec<String> =
            found.iter().map(|cause| format!("{}: {}", cause.field, cause.message)).collect();
        assert_eq!(found, errors);
    }

    #[test]
    fn warnings_follow_the_enforced_level() {
        check(&[], "privileged:latest", "privileged:latest", &[]);
        check(&["enforce=baseline", "enforce-version=v1.24"], "baseline:v1.24", "baseline:v1.24", &[]);
        check(&["enforce=baseline", "warn=restricted"], "baseline:latest", "restricted:latest", &[]);
        check(&["enforce=restricted", "warn-version=v1.0"], "restricted:latest", "restricted:v1.0", &[]);
        check(&["enforce=restricted", "warn=privileged"], "restricted:latest", "privileged:latest", &[]);
    }

    #[test]
    fn an_invalid_level_is_enforced_as_restricted() {
        let level = "must be one of privileged, baseline, restricted";
        let error = format!(
            "metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: \"strict\": {level}"
        );
        check(&["enforce=strict"], "restricted:latest", "privileged:latest", &[&error]);
        let error =
            format!("metadata.labels[pod-security.kubernetes.io/audit]: Invalid value: \"\": {level}");
        check(&["audit="], "privileged:latest", "privileged:latest", &[&error]);
    }

    #[test]
    fn versions_are_latest_or_a_minor_version() {
        assert_eq!(Version::parse("v1.0"), Ok(Version::Minor(0)));
        assert_eq!(Version::parse("v1.99"), Ok(Version::Minor(99)));
        for invalid in ["", "1.24", "v1.", "v1.01", "v1.+1", "v1.x", "v2.0", "v1.24.1"] {
            assert_eq!(Version::parse(invalid), Err("must be \"latest\" or \"v1.x\""), "{invalid}");
        }
    }
}
