//! EventRateLimit: refuses events that come too fast. Counterpart: `plugin/pkg/admission/eventratelimit`.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::events;
use labkit_kinds::validation::field;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;

use super::plugin::{Attributes, Plugin};
use crate::config::configuration_file::{aggregate, ensure_valid, fields_of};
use crate::flow_control::token_bucket::TokenBucket;

const API_VERSION: &str = "eventratelimit.admission.k8s.io/v1alpha1";
const TYPES: [&str; 4] = ["Server", "Namespace", "User", "SourceAndObject"];
const DEFAULT_CACHE_SIZE: usize = 4096;

/// The fields of an event that make its key for the type `SourceAndObject`.
const SOURCE_AND_OBJECT: [[&str; 2]; 7] = [
    ["source", "component"],
    ["source", "host"],
    ["involvedObject", "kind"],
    ["involvedObject", "namespace"],
    ["involvedObject", "name"],
    ["involvedObject", "uid"],
    ["involvedObject", "apiVersion"],
];

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct EventRateLimit {
    limits: Vec<Limit>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
struct Limit {
    r#type: String,
    qps: i32,
    burst: i32,
    /// Maximum number of buckets.
    cache_size: i32,
    /// The bucket of each key, with the time of its last use.
    #[serde(skip)]
    buckets: Mutex<BTreeMap<String, (Duration, TokenBucket)>>,
}

#[async_trait::async_trait]
impl Plugin for EventRateLimit {
    fn configure(&mut self, configuration: Option<&Value>) -> Result<(), String> {
        if let Some(document) = configuration {
            let fields = fields_of(document, "Configuration", &[API_VERSION])?;
            *self = serde_json::from_value(fields).map_err(|error| error.to_string())?;
        }
        let mut errors = Vec::new();
        if self.limits.is_empty() {
            errors.push(field::invalid("limits", &Value::Null, "must not be empty"));
        }
        for (index, limit) in self.limits.iter().enumerate() {
            let path = |name: &str| format!("limits[{index}].{name}");
            if !TYPES.contains(&limit.r#type.as_str()) {
                errors.push(field::not_supported(path("type"), &limit.r#type, &TYPES));
            }
            for (name, value) in [("burst", limit.burst), ("qps", limit.qps)] {
                if value <= 0 {
                    errors.push(field::invalid(path(name), i64::from(value), "must be positive"));
                }
            }
            if limit.cache_size < 0 && limit.r#type != "Server" {
                errors.push(field::invalid(
                    path("cacheSize"),
                    i64::from(limit.cache_size),
                    "must not be negative",
                ));
            }
        }
        ensure_valid(&errors)
    }

    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&events::KIND) || attributes.updates(&events::KIND)
    }

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let request = attributes.request;
        let Some(event) = object.filter(|_| request.query.get("dryRun").is_empty()) else { return Ok(()) };
        let now = request.registry().world.clock().elapsed();
        let mut errors = Vec::new();
        // An event that one limit refuses still counts for the others.
        for limit in &self.limits {
            let key = match limit.r#type.as_str() {
                "Server" => String::new(),
                "Namespace" => attributes.namespace().to_owned(),
                "User" => request.user.name.clone(),
                _ => SOURCE_AND_OBJECT.iter().filter_map(|path| event.str_at(path)).collect(),
            };
            if !limit.accepts(&key, now) {
                errors.push(format!("limit reached on type {} for key {key}", limit.r#type));
            }
        }
        if errors.is_empty() {
            return Ok(());
        }
        Err(Status::failure(429, "TooManyRequests", format!("Too many requests: {}", aggregate(&errors))))
    }
}

impl Limit {
    /// Takes a token from the bucket of a key. If there are too many buckets, the least recently used one is dropped.
    fn accepts(&self, key: &str, now: Duration) -> bool {
        let mut buckets = self.buckets.lock();
        let size_max = usize::try_from(self.cache_size).ok().filter(|size| *size > 0);
        if buckets.len() >= size_max.unwrap_or(DEFAULT_CACHE_SIZE) && !buckets.contains_key(key) {
            let oldest = buckets.iter().min_by_key(|(_, (used, _))| *used).map(|(key, _)| key.clone());
            buckets.remove(&oldest.unwrap_or_default());
        }
        let full = || (now, TokenBucket::new(self.qps.into(), self.burst.unsigned_abs()));
        let (used, bucket) = buckets.entry(key.to_owned()).or_insert_with(full);
        *used = now;
        bucket.take(now).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_cache_forgets_the_least_recently_used_key() {
        let limit = Limit { qps: 1, burst: 1, cache_size: 2, ..Limit::default() };
        let keys = ["a", "b", "a", "c", "a", "b"].into_iter().zip(0..);
        let accepted: Vec<bool> =
            keys.map(|(key, ms)| limit.accepts(key, Duration::from_millis(ms))).collect();
        assert_eq!(accepted, [true, true, false, true, false, true]);
    }
}
