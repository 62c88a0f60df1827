//! `release`: the latest revision of a Helm release, as Helm has stored it. Counterpart: `pkg/storage/driver/secrets.go`.

use std::io::Read;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flate2::read::GzDecoder;
use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Secret;
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_run::findings::{Datum, Fact, Finding, facts_of_differences, listed};
use labkit_run::pattern::{Difference, compare};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::amount::Amount;
use crate::check_verb::{CheckVerb, Input, Sort};

/// The largest release after decompression.
const BYTES_MAX: u64 = 16 << 20;

const DEPLOYED: &str = "deployed";
const UNINSTALLED: &str = "uninstalled";

/// `release: {name: web, chart: nginx, version: 1.1.0, values: {replicaCount: 2}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ReleaseCheck {
    /// The name of the release.
    #[schemars(length(min = 1))]
    pub name: String,
    /// The namespace of the release. The default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The release must not be installed. Its history may remain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
    /// The name of the chart, without its repository.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chart: Option<String>,
    /// The version of the chart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The status of the latest revision. The default is `deployed`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("enum" = [
        "deployed", "failed", "uninstalled", "uninstalling", "pending-install", "pending-upgrade", "pending-rollback"
    ]))]
    pub status: Option<String>,
    /// The number of the latest revision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revision: Option<Amount>,
    /// A pattern for the values, including the chart's defaults, as `helm get values --all` shows them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub values: Option<Value>,
}

/// One revision of a release.
#[derive(Deserialize)]
struct Revision {
    #[serde(rename = "version")]
    number: usize,
    info: Info,
    chart: Chart,
    /// The user's values.
    #[serde(default)]
    config: Value,
}

#[derive(Deserialize)]
struct Info {
    status: String,
}

#[derive(Deserialize)]
struct Chart {
    metadata: ChartMetadata,
    #[serde(default)]
    values: Value,
}

#[derive(Deserialize)]
struct ChartMetadata {
    name: String,
    version: String,
}

impl CheckVerb for ReleaseCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.selectors()
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        if self.absent { Vec::new() } else { vec![self.secrets()] }
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move { CheckResult::of_outcome(self.problem(run).await) })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        if let Some(values) = &self.values {
            validator.pattern(&format!("{at}/values"), values);
        }
        let conditions = [
            ("chart", self.chart.is_some()),
            ("version", self.version.is_some()),
            ("status", self.status.is_some()),
            ("revision", self.revision.is_some()),
            ("values", self.values.is_some()),
        ];
        for (field, is_set) in conditions {
            if is_set && self.absent {
                validator.report(&format!("{at}/{field}"), exclusive_fields("absent", field));
            }
        }
    }
}

impl ReleaseCheck {
    /// The Secrets with the revisions.
    fn secrets(&self) -> ObjectRef {
        ObjectRef {
            kind: "Secret".to_owned(),
            namespace: self.namespace.clone(),
            label_selector: Some(format!("owner=helm,name={}", self.name)),
            ..ObjectRef::default()
        }
    }

    /// Such as `web -n shop`.
    fn arguments(&self) -> String {
        arguments(&self.name, self.namespace.as_deref())
    }

    async fn problem(&self, run: &Run) -> Result<Option<Finding>, Text> {
        let secrets = run.read(&self.secrets()).await?;
        let revisions = objects_of(&secrets).iter().filter_map(Revision::of_secret);
        let Some(latest) = revisions.max_by_key(|revision| revision.number) else {
            return if self.absent { Ok(None) } else { self.missing(run).await.map(Some) };
        };
        let of_history = self.unmet_by_history(&latest);
        let of_values = self.unmet_by_values(&latest);
        let command = if !of_history.is_empty() {
            format!("helm history {}", self.arguments())
        } else if !of_values.is_empty() {
            format!("helm get values {} --all", self.arguments())
        } else {
            return Ok(None);
        };
        Ok(Some(self.finding([of_history, of_values].concat()).with_command(command)))
    }

    fn finding(&self, facts: Vec<Fact>) -> Finding {
        Finding::about(text!("Helm release {name}", name = self.arguments()), facts)
    }

    /// Lists the other releases, because one may have a wrong name or namespace.
    async fn missing(&self, run: &Run) -> Result<Finding, Text> {
        let label_selector = Some(format!("owner=helm,status={DEPLOYED}"));
        let all = ObjectRef { namespace: None, all_namespaces: true, label_selector, ..self.secrets() };
        let secrets = run.read(&all).await?;
        let name = |secret: &Value| {
            let metadata = Secret::deserialize(secret).ok()?.metadata;
            Some(arguments(metadata.labels?.get("name")?, metadata.namespace.as_deref()))
        };
        let others: Vec<_> = objects_of(&secrets).iter().filter_map(name).collect();
        let mut facts = vec![Fact::new("", Datum::Nothing).wanting(text!("this release"))];
        if !others.is_empty() {
            facts.push(Fact::new(text!("other releases"), listed(others)));
        }
        Ok(self.finding(facts).with_command("helm list -A".to_owned()))
    }

    fn unmet_by_history(&self, latest: &Revision) -> Vec<Fact> {
        let mut facts = Vec::new();
        let mut expect = |label: Text, found: &str, wanted: Option<&str>| {
            if let Some(wanted) = wanted
                && wanted != found
            {
                facts.push(Fact::new(label, found).wanting(wanted));
            }
        };
        let default_status = if self.absent { UNINSTALLED } else { DEPLOYED };
        let status = self.status.as_deref().unwrap_or(default_status);
        expect(text!("status", context = "of a release"), &latest.info.status, Some(status));
        expect(text!("chart"), &latest.chart.metadata.name, self.chart.as_deref());
        expect(text!("chart version"), &latest.chart.metadata.version, self.version.as_deref());
        if let Some(amount) = self.revision.filter(|amount| !amount.includes(latest.number)) {
            facts.push(Fact::new(text!("latest revision"), latest.number).wanting(amount.wanted()));
        }
        facts
    }

    fn unmet_by_values(&self, latest: &Revision) -> Vec<Fact> {
        let Some(pattern) = &self.values else { return Vec::new() };
        let values = merged(&latest.config, &latest.chart.values);
        let mut differences = compare(pattern, &values).differences;
        differences.retain(|difference| !is_quoted_number(difference));
        let with_prefix =
            |fact: Fact| Fact { label: fact.label.map(|path| format!(".Values{path}")), ..fact };
        facts_of_differences(&Value::Null, &differences).into_iter().map(with_prefix).collect()
    }
}

fn arguments(name: &str, namespace: Option<&str>) -> String {
    match namespace {
        None | Some("default") => name.to_owned(),
        Some(namespace) => format!("{name} -n {namespace}"),
    }
}

/// A template prints `2` and `"2"` alike.
fn is_quoted_number(Difference { expected, actual, .. }: &Difference) -> bool {
    expected.is_number() && actual.as_ref().is_some_and(|actual| plain_text(actual) == plain_text(expected))
}

/// Adds the defaults that the user's values lack. A null removes a default.
fn merged(given: &Value, defaults: &Value) -> Value {
    let mut values: Map<String, Value> = defaults.as_object().cloned().unwrap_or_default();
    for (name, value) in given.as_object().into_iter().flatten() {
        let value = if value.is_object() { merged(value, &defaults[name]) } else { value.clone() };
        values.insert(name.clone(), value);
    }
    values.into()
}

impl Revision {
    /// Like Helm, ignores a Secret that holds no valid release.
    fn of_secret(secret: &Value) -> Option<Revision> {
        let data = Secret::deserialize(secret).ok()?.data?;
        let compressed = BASE64_STANDARD.decode(&data.get("release")?.0).ok()?;
        let mut json = Vec::new();
        GzDecoder::new(compressed.as_slice()).take(BYTES_MAX).read_to_end(&mut json).ok()?;
        serde_json::from_slice(&json).ok()
    }
}
