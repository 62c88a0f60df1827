//! The repositories that the user has added. They have their own file, so the real Helm's list never changes.

use labkit_api::go_yaml::yaml;
use labkit_api::json::Json;
use labkit_gaps::Gap;
use labkit_text::text;
use serde_json::{Value, json};

use crate::context::Helm;
use crate::error::Result;
use crate::values;

pub(super) struct Repository {
    pub name: String,
    pub url: String,
}

impl Repository {
    pub fn to_json(&self) -> Value {
        json!({"name": self.name, "url": self.url})
    }
}

fn path(helm: &Helm) -> String {
    let variable = |name| helm.host.variable(name).filter(|value| !value.is_empty());
    let home = variable("HOME").unwrap_or_default();
    let folder = variable("XDG_CONFIG_HOME").unwrap_or(format!("{home}/.config"));
    format!("{folder}/helm/labkit-repositories.yaml")
}

pub(super) fn load(helm: &Helm) -> Result<Vec<Repository>> {
    let path = path(helm);
    if helm.host.metadata(&path).is_err() {
        return Ok(Vec::new());
    }
    let file = values::parse(&helm.read_text(&path)?)
        .map_err(|cause| cause.during(format!("failed loading file: {path}")))?;
    let repository = |entry: &Value| Repository {
        name: entry["name"].text().to_owned(),
        url: entry["url"].text().to_owned(),
    };
    Ok(file["repositories"].items().iter().map(repository).collect())
}

pub(super) fn save(helm: &Helm, repositories: &[Repository]) -> Result {
    let file = json!({"repositories": repositories.iter().map(Repository::to_json).collect::<Value>()});
    helm.write(&path(helm), yaml(&file).as_bytes())
}

/// Says that the shelf stands in for an address.
pub(super) fn stand_in(helm: &Helm, url: &str) -> Gap {
    let mut names: Vec<String> = helm.shelf.charts().iter().map(|chart| chart.name().to_owned()).collect();
    names.dedup();
    Gap::Offline(text!(
        "{url} is not contacted. Every repository serves labkit's own charts: {charts}",
        charts = names.join(", ")
    ))
}
