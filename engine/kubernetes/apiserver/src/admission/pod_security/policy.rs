//! The policy of a namespace, read from its labels. Counterpart: `k8s.io/pod-security-admission/api`.

use std::collections::BTreeMap;
use std::fmt;

use labkit_api::StatusCause;
use labkit_kinds::validation::field;

pub(super) const LABEL_PREFIX: &str = "pod-security.kubernetes.io/";

/// The names of the settings for each mode: its level and its version.
const MODES: [(&str, &str); 3] =
    [("enforce", "enforce-version"), ("audit", "audit-version"), ("warn", "warn-version")];

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    #[default]
    Privileged,
    Baseline,
    Restricted,
}

/// The release of Kubernetes whose checks apply.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Version {
    /// `v1.MINOR`
    Minor(u64),
    #[default]
    Latest,
}

/// Shown as `restricted:latest`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct LevelVersion {
    pub level: Level,
    pub version: Version,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Policy {
    /// Pods that violate it are refused.
    pub enforce: LevelVersion,
    /// Pods and workloads that violate it get an annotation in the audit log.
    pub audit: LevelVersion,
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
    /// Without the label `warn`, warnings follow a stricter label `enforce`.
    pub fn of_labels(labels: &BTreeMap<String, String>, defaults: Policy) -> (Policy, Vec<StatusCause>) {
        let label = |name: &str| labels.get(&format!("{LABEL_PREFIX}{name}"));
        let path = |name: &str| format!("metadata.labels[{LABEL_PREFIX}{name}]");
        let (mut policy, errors) = defaults.with_settings(&label, &path);
        let has_level = label("enforce").is_some_and(|level| Level::parse(level).is_ok());
        if has_level && label("warn").is_none() && policy.enforce.level > policy.warn.level {
            policy.warn.level = policy.enforce.level;
            if label("warn-version").is_none() {
                policy.warn.version = policy.enforce.version;
            }
        }
        (policy, errors)
    }

    /// Reads the field `defaults` of the configuration, which has the labels without their prefix.
    pub fn of_defaults(defaults: &BTreeMap<String, String>) -> (Policy, Vec<StatusCause>) {
        let path = |name: &str| format!("defaults.{name}");
        let (policy, mut errors) = Policy::default().with_settings(&|name| defaults.get(name), &path);
        let is_known = |name: &str| MODES.iter().any(|(mode, version)| name == *mode || name == *version);
        let unknown = defaults.keys().filter(|name| !is_known(name));
        errors.extend(unknown.map(|name| field::forbidden(path(name), "unknown field")));
        (policy, errors)
    }

    /// Describes the modes that the labels set and that restrict pods, such as `enforce=baseline:latest`.
    pub fn describe_labels(&self, labels: &BTreeMap<String, String>) -> String {
        let has = |name: &str| labels.contains_key(&format!("{LABEL_PREFIX}{name}"));
        let modes = MODES.iter().zip([self.enforce, self.audit, self.warn]);
        let modes = modes
            .filter(|((mode, version), of)| of.level != Level::Privileged && (has(mode) || has(version)));
        modes.map(|((mode, _), of)| format!("{mode}={of}")).collect::<Vec<_>>().join(", ")
    }

    /// Replaces the levels and versions that `get` has a value for. `path` names a setting in errors.
    fn with_settings<'a>(
        mut self,
        get: &dyn Fn(&str) -> Option<&'a String>,
        path: &dyn Fn(&str) -> String,
    ) -> (Policy, Vec<StatusCause>) {
        let mut errors = Vec::new();
        for ((mode, version), of) in
            MODES.into_iter().zip([&mut self.enforce, &mut self.audit, &mut self.warn])
        {
            if let Some(text) = get(mode) {
                of.level = Level::parse(text).unwrap_or_else(|why| {
                    errors.push(field::invalid(path(mode), text, why));
                    if mode == "enforce" { Level::Restricted } else { Level::Privileged }
                });
            }
            if let Some(text) = get(version) {
                of.version = Version::parse(text).unwrap_or_else(|why| {
                    errors.push(field::invalid(path(version), text, why));
                    Version::Latest
                });
            }
        }
        (self, errors)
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
        let (policy, found) = Policy::of_labels(&labels.iter().map(split).collect(), Policy::default());
        assert_eq!(
            (policy.enforce.to_string(), policy.warn.to_string()),
            (enforce.to_owned(), warn.to_owned())
        );
        assert_eq!(labkit_kinds::validation::field::messages(&found), errors);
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
