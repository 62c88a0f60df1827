//! [`Release`], one revision of an installed chart, as the JSON that Helm stores. Counterpart: `pkg/release/v1`.

use base64::prelude::{BASE64_STANDARD, Engine};
use jiff::Timestamp;
use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::chart::Chart;
use crate::error::{Result, error};
use crate::render::{Document, Rendered, Target};
use crate::values::{coalesce, with_defaults, with_floats, with_integers};

const NAME_LENGTH_MAX: usize = 53;

/// It keeps all fields, because the real Helm may have written it and may read it again.
#[derive(Clone)]
pub(crate) struct Release(pub Value);

impl Release {
    /// Returns a revision without a status. `given` has the user's values.
    pub fn new(
        chart: &Chart,
        given: &Value,
        target: &Target,
        rendered: &Rendered,
        now: Timestamp,
    ) -> Result<Release> {
        let file = |(name, content): (&String, &Vec<u8>)| json!({"name": name, "data": BASE64_STANDARD.encode(content)});
        let schema = chart.files.get("values.schema.json").map(|content| BASE64_STANDARD.encode(content));
        Ok(Release(json!({
            "name": target.name,
            "info": {"first_deployed": now.to_string(), "last_deployed": now.to_string(), "notes": rendered.notes},
            "chart": {
                "metadata": chart.metadata,
                "lock": null,
                "templates": chart.files_in("templates/").map(file).collect::<Value>(),
                "values": with_integers(&coalesce(&chart.resolve(given)?, &json!({}))?),
                "schema": schema,
                "files": chart.other_files().map(file).collect::<Value>(),
            },
            "config": with_integers(given),
            "manifest": rendered.documents.iter().map(Document::to_string).collect::<String>(),
            "hooks": rendered.hooks.iter().map(hook).collect::<Value>(),
            "version": target.revision,
            "namespace": target.namespace,
            "apply_method": "ssa",
        })))
    }

    pub fn name(&self) -> &str {
        self.0["name"].text()
    }

    pub fn namespace(&self) -> &str {
        self.0["namespace"].text()
    }

    pub fn revision(&self) -> i64 {
        self.0["version"].integer()
    }

    /// Returns a field of `info`, such as `description` or `notes`.
    pub fn info(&self, field: &str) -> &str {
        self.0["info"][field].text()
    }

    /// Such as `deployed`, `superseded`, `failed` or `pending-upgrade`.
    pub fn status(&self) -> &str {
        self.info("status")
    }

    pub fn set_status(&mut self, status: &str) {
        self.0["info"]["status"] = status.into();
    }

    pub fn describe(&mut self, description: impl Into<String>) {
        self.0["info"]["description"] = description.into().into();
    }

    pub fn last_deployed(&self) -> Timestamp {
        self.info("last_deployed").parse().unwrap_or_default()
    }

    /// Returns a field of the chart's `Chart.yaml`.
    pub fn chart(&self, field: &str) -> &str {
        self.0["chart"]["metadata"][field].text()
    }

    /// Returns the chart's name and version: `nginx-1.0.0`.
    pub fn chart_label(&self) -> String {
        format!("{}-{}", self.chart("name"), self.chart("version"))
    }

    pub fn manifest(&self) -> &str {
        self.0["manifest"].text()
    }

    pub fn hooks(&self) -> &[Value] {
        self.0["hooks"].items()
    }

    /// Returns the hooks in the format of the manifest.
    pub fn hooks_manifest(&self) -> String {
        let document =
            |hook: &Value| format!("---\n# Source: {}\n{}\n", hook["path"].text(), hook["manifest"].text());
        self.hooks().iter().map(document).collect()
    }

    /// Returns the user's values, or null if there are none.
    pub fn given_values(&self) -> Value {
        let given = &self.0["config"];
        if given.entries().is_empty() { Value::Null } else { with_floats(given) }
    }

    /// Returns the user's values with the chart's defaults.
    pub fn computed_values(&self) -> Value {
        with_floats(&with_defaults(&self.0["config"], &self.0["chart"]["values"]))
    }
}

fn hook(document: &Document) -> Value {
    let weight = document.object["metadata"]["annotations"]["helm.sh/hook-weight"].text();
    let events = document.hook_events().into_iter();
    json!({
        "name": document.object.name(),
        "kind": document.object["kind"],
        "path": document.source,
        "manifest": document.text,
        "events": events.map(|event| event.replace("test-success", "test")).collect::<Value>(),
        "last_run": {"phase": ""},
        "weight": weight.parse::<i32>().unwrap_or(0),
        "delete_policies": document.annotation_list("helm.sh/hook-delete-policy"),
    })
}

pub(crate) fn check_name(name: &str) -> Result {
    let is_label = |label: &str| {
        let has_valid_letters = label.chars().all(|letter| matches!(letter, 'a'..='z' | '0'..='9' | '-'));
        has_valid_letters && !label.is_empty() && !label.starts_with('-') && !label.ends_with('-')
    };
    if name.len() <= NAME_LENGTH_MAX && name.split('.').all(is_label) {
        return Ok(());
    }
    let pattern = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";
    Err(error!(
        "release name {name:?}: invalid release name, must match regex {pattern} and the length must not be longer than \
         {NAME_LENGTH_MAX}"
    ))
}
