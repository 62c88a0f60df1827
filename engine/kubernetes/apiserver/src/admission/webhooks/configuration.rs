//! The webhooks of all configurations of one kind, in the order in which they are called: by the names of the
//! configurations. Counterpart: `admission/configuration/{mutating,validating}_webhook_manager.go`.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use labkit_api::json::{items_of, text};
use labkit_api::{LabelSelector, Object};
use labkit_expr::{Environment, Expression};
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::client_config::ClientConfig;
use parking_lot::Mutex;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::rules::Rule;
use crate::registry::Registry;

static ENVIRONMENT: LazyLock<Environment> = LazyLock::new(Environment::rules);

/// A webhook of a configuration. The API server has set its defaults.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Webhook {
    pub name: String,
    /// Name of the configuration and the webhook, which identifies the webhook.
    #[serde(skip)]
    pub id: String,
    pub client_config: ClientConfig,
    #[serde(skip)]
    pub criteria: MatchCriteria,
    #[serde(default)]
    pub failure_policy: FailurePolicy,
    #[serde(default)]
    pub side_effects: String,
    #[serde(default = "timeout_default")]
    timeout_seconds: u64,
    #[serde(default)]
    pub admission_review_versions: Vec<String>,
    #[serde(default)]
    pub match_conditions: Vec<MatchCondition>,
    #[serde(default)]
    reinvocation_policy: String,
}

/// Which requests a webhook, a policy or a binding selects. In policies, the rules are called `resourceRules`.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(in crate::admission) struct MatchCriteria {
    #[serde(alias = "resourceRules")]
    pub rules: Vec<Rule>,
    pub exclude_resource_rules: Vec<Rule>,
    pub match_policy: MatchPolicy,
    #[serde(deserialize_with = "selector")]
    pub namespace_selector: LabelSelector,
    #[serde(deserialize_with = "selector")]
    pub object_selector: LabelSelector,
    /// The error for requests that match the rules, if the owner of the criteria cannot be parsed.
    #[serde(skip)]
    pub error: Option<String>,
}

impl MatchCriteria {
    /// Criteria for a stored webhook, policy or binding that cannot be parsed. Dropping it would admit requests that
    /// it should refuse. So it fails the requests that match its rules, or all requests if these are invalid, too.
    pub fn of_invalid(criteria: &Value, error: String) -> MatchCriteria {
        let rules = criteria.get("rules").or(criteria.get("resourceRules"));
        let rules = rules.and_then(|rules| Vec::deserialize(rules).ok());
        let rules = rules.unwrap_or_else(|| vec![Rule::everything()]);
        MatchCriteria { rules, error: Some(error), ..MatchCriteria::default() }
    }

    /// A binding without rules selects the same resources as its policy.
    pub fn select_all_without_rules(&mut self) {
        if self.rules.is_empty() {
            self.rules.push(Rule::everything());
        }
    }
}

/// What happens if a webhook cannot be called, or if an expression of a policy fails.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub(in crate::admission) enum FailurePolicy {
    #[default]
    Fail,
    Ignore,
}

/// Whether a rule also selects requests for other versions of its resources.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
pub(in crate::admission) enum MatchPolicy {
    #[default]
    Equivalent,
    Exact,
}

#[derive(Debug, Deserialize)]
pub(in crate::admission) struct MatchCondition {
    #[serde(deserialize_with = "expression")]
    pub expression: Result<Expression, String>,
}

fn timeout_default() -> u64 {
    10
}

fn selector<'de, D: Deserializer<'de>>(deserializer: D) -> Result<LabelSelector, D::Error> {
    let value = Value::deserialize(deserializer)?;
    LabelSelector::from_value(&value).map_err(serde::de::Error::custom)
}

/// Compiles an expression. A compile error is kept and reported as an evaluation error, because the expression was
/// valid when it was stored.
pub(in crate::admission) fn expression<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Result<Expression, String>, D::Error> {
    let source = String::deserialize(deserializer)?;
    Ok(ENVIRONMENT.compile(source.trim()).map_err(|error| error.to_string()))
}

impl Webhook {
    /// Returns the name of the configuration.
    pub fn configuration(&self) -> &str {
        self.id.split('/').next().unwrap_or_default()
    }

    pub fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout_seconds)
    }

    pub fn is_repeatable(&self) -> bool {
        self.reinvocation_policy == "IfNeeded"
    }

    pub fn supports_dry_run(&self) -> bool {
        matches!(self.side_effects.as_str(), "None" | "NoneOnDryRun")
    }
}

/// Parsed configurations, and the generation of the cache that they were read from.
type Parsed<T> = ((u64, u64), Arc<[T]>);

/// The parsed contents of all objects of one kind.
#[derive(Debug)]
pub(in crate::admission) struct Configurations<T>(Mutex<Option<Parsed<T>>>);

impl<T> Default for Configurations<T> {
    fn default() -> Configurations<T> {
        Configurations(Mutex::default())
    }
}

impl<T> Configurations<T> {
    /// Returns the contents of all objects, in the order of their names. They are parsed again after a change.
    pub async fn read(
        &self,
        registry: &Registry,
        kind: &'static Kind,
        parse: impl Fn(&Object) -> Vec<T>,
    ) -> Arc<[T]> {
        let cache = registry.synced_cache(kind).await;
        let generation = cache.generation();
        let mut known = self.0.lock();
        if let Some((_, parsed)) = known.as_ref().filter(|(of, _)| *of == generation) {
            return parsed.clone();
        }
        let (entries, ..) = cache.snapshot("");
        let parsed: Arc<[T]> = entries.iter().flat_map(|entry| parse(&entry.object())).collect();
        *known = Some((generation, parsed.clone()));
        parsed
    }
}

/// Returns the webhooks of a configuration.
pub(super) fn webhooks(configuration: &Object) -> Vec<Webhook> {
    let webhooks = items_of(configuration.at(&["webhooks"])).iter();
    let parsed = webhooks.filter_map(|webhook| {
        let name = text(webhook, "name");
        let id = format!("{}/{name}", configuration.metadata.name);
        match (MatchCriteria::deserialize(webhook), Webhook::deserialize(webhook)) {
            (Ok(criteria), Ok(webhook)) => Some(Webhook { id, criteria, ..webhook }),
            _ if text(webhook, "failurePolicy") == "Ignore" => None,
            (Err(error), _) | (_, Err(error)) => {
                let criteria =
                    MatchCriteria::of_invalid(webhook, format!("invalid webhook {name:?}: {error}"));
                Some(Webhook { id, criteria, ..Webhook::default() })
            }
        }
    });
    parsed.collect()
}
