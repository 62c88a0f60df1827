//! The flags `--audit-policy-file`, `--audit-log-*` and `--audit-webhook-*`. Counterpart:
//! `k8s.io/apiserver/pkg/server/options/audit.go`.

use std::sync::Arc;

use labkit_api::FlagError;
use labkit_api::duration::parse_duration;

use super::policy::AuditPolicy;
use super::webhook::{Mode, WebhookOptions};
use crate::outbound::webhooks::review_webhook::ReviewWebhook;

/// Settings from the flags.
#[derive(Debug, Clone, Default)]
pub struct AuditOptions {
    /// `--audit-policy-file`. Without it, no request is recorded.
    pub policy: Option<Arc<AuditPolicy>>,
    pub log: LogOptions,
    pub(super) webhook: WebhookOptions,
}

/// `--audit-log-*`.
#[derive(Debug, Clone)]
pub struct LogOptions {
    /// The file; `-` for standard output. Empty for no log.
    pub path: String,
    /// Days after which old files are removed; 0 keeps them.
    pub days_max: i64,
    /// Number of old files that are kept; 0 keeps all.
    pub backups_max: usize,
    /// Size in megabytes at which a new file begins; 0 for a single file.
    pub megabytes_max: usize,
    pub is_legacy: bool,
}

impl Default for LogOptions {
    fn default() -> LogOptions {
        LogOptions {
            path: String::new(),
            days_max: 366,
            backups_max: 100,
            megabytes_max: 100,
            is_legacy: false,
        }
    }
}

impl AuditOptions {
    /// Whether this is the name of an audit flag.
    pub(crate) fn has_flag(name: &str) -> bool {
        let log = ["path", "maxage", "maxbackup", "maxsize", "format"];
        name == "audit-policy-file"
            || name.strip_prefix("audit-log-").is_some_and(|name| log.contains(&name))
            || name.starts_with("audit-webhook-")
    }

    /// Sets a flag. The value of `audit-policy-file` is the text of the policy.
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), FlagError> {
        if name.starts_with("audit-webhook-") {
            return self.webhook.set(name, value);
        }
        self.set_policy_or_log(name, value).map_err(FlagError::Invalid)
    }

    fn set_policy_or_log(&mut self, name: &str, value: &str) -> Result<(), String> {
        let number = || {
            let number: i64 = value.parse().map_err(|_| {
                let why = format!("strconv.ParseInt: parsing {value:?}: invalid syntax");
                format!("invalid argument {value:?} for \"--{name}\" flag: {why}")
            })?;
            if number < 0 { Err(format!("--{name} {number} can't be a negative number")) } else { Ok(number) }
        };
        let count = || number().map(|number| usize::try_from(number).unwrap_or(usize::MAX));
        match name {
            "audit-policy-file" if value.is_empty() => self.policy = None,
            "audit-policy-file" if value.starts_with('/') => {
                return Err(format!("--{name} has the text of the policy here, not the path of a file"));
            }
            "audit-policy-file" => {
                let policy = AuditPolicy::parse(value);
                self.policy =
                    Some(Arc::new(policy.map_err(|error| format!("loading audit policy file: {error}"))?));
            }
            "audit-log-path" => value.clone_into(&mut self.log.path),
            "audit-log-maxage" => self.log.days_max = number()?,
            "audit-log-maxbackup" => self.log.backups_max = count()?,
            "audit-log-maxsize" => self.log.megabytes_max = count()?,
            _ => {
                self.log.is_legacy = match value {
                    "json" => false,
                    "legacy" => true,
                    other => {
                        let why = "allowed formats are \"legacy,json\"";
                        return Err(format!("invalid audit log format {other}, {why}"));
                    }
                }
            }
        }
        Ok(())
    }
}

impl WebhookOptions {
    fn set(&mut self, name: &str, value: &str) -> Result<(), FlagError> {
        let invalid = |why: String| {
            FlagError::Invalid(format!("invalid argument {value:?} for \"--{name}\" flag: {why}"))
        };
        let not_positive = |what: &str| {
            FlagError::Invalid(format!(
                "invalid audit batch webhook {what} {value}, must be a positive number"
            ))
        };
        let count = |what: &str| {
            value.parse().ok().filter(|count: &u32| *count > 0).ok_or_else(|| not_positive(what))
        };
        match name.trim_start_matches("audit-webhook-") {
            "config-file" if value.is_empty() => self.webhook = None,
            "config-file" => {
                let parsed = ReviewWebhook::parse(value);
                self.webhook = Some(
                    parsed.map_err(|why| FlagError::Invalid(format!("initializing audit webhook: {why}")))?,
                );
            }
            "mode" => {
                self.mode = match value {
                    "batch" => Mode::Batch,
                    "blocking" => Mode::Blocking,
                    "blocking-strict" => Mode::BlockingStrict,
                    _ => {
                        let why = "allowed modes are \"batch,blocking,blocking-strict\"";
                        return Err(FlagError::Invalid(format!("invalid audit webhook mode {value}, {why}")));
                    }
                }
            }
            "version" if value == "audit.k8s.io/v1" => {}
            "version" => return Err(invalid("the only version is \"audit.k8s.io/v1\"".to_owned())),
            "initial-backoff" => self.initial_backoff = parse_duration(value).map_err(invalid)?,
            "batch-buffer-size" => self.buffer_size = count("buffer size")?,
            "batch-max-size" => self.batch_size_max = count("max batch size")?,
            "batch-max-wait" => self.batch_wait_max = parse_duration(value).map_err(invalid)?,
            "batch-throttle-enable" => {
                self.is_throttled = value.parse().map_err(|_| invalid("must be true or false".to_owned()))?;
            }
            "batch-throttle-qps" => {
                let qps = value.parse().ok().filter(|qps: &f64| *qps > 0.0);
                self.throttle_qps = qps.ok_or_else(|| not_positive("throttle QPS"))?;
            }
            "batch-throttle-burst" => self.throttle_burst = count("throttle burst")?,
            _ => return Err(FlagError::Unknown(name.to_owned())),
        }
        Ok(())
    }
}
