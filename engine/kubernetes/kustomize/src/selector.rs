//! [`Selector`], the compiled form of a patch's or a replacement's target. Counterpart: `types.SelectorRegex`.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_api::{GroupVersionKind, LabelSelector};
use regex::Regex;
use serde_json::Value;

use crate::error::{Result, invalid};
use crate::kustomization::Target;
use crate::resource::Resource;
use crate::yaml::scalar_text;

pub(crate) struct Selector {
    group: Regex,
    version: Regex,
    kind: Regex,
    pub name: Regex,
    pub namespace: Regex,
    labels: LabelSelector,
    annotations: LabelSelector,
}

impl Selector {
    pub fn new(target: &Target) -> Result<Selector> {
        let selector = |text: &str| LabelSelector::parse(text).map_err(|message| invalid!("{message}"));
        Ok(Selector {
            group: pattern(&target.group)?,
            version: pattern(&target.version)?,
            kind: pattern(&target.kind)?,
            name: pattern(&target.name)?,
            namespace: pattern(&target.namespace)?,
            labels: selector(&target.label_selector)?,
            annotations: selector(&target.annotation_selector)?,
        })
    }

    pub fn matches_kind(&self, gvk: &GroupVersionKind) -> bool {
        self.kind.is_match(&gvk.kind)
            && self.group.is_match(&gvk.group)
            && self.version.is_match(&gvk.version)
    }

    /// Compares the labels and the annotations.
    pub fn matches_metadata(&self, resource: &Resource) -> bool {
        let metadata = &resource.value["metadata"];
        self.labels.matches(&texts(&metadata["labels"]))
            && self.annotations.matches(&texts(&metadata["annotations"]))
    }
}

fn pattern(text: &str) -> Result<Regex> {
    let anchored = if text.is_empty() { String::new() } else { format!("^(?:{text})$") };
    labkit_go_regex::compile(&anchored).map_err(|error| invalid!("{error}"))
}

pub(crate) fn texts(map: &Value) -> BTreeMap<String, String> {
    map.entries().into_iter().map(|(key, value)| (key.to_owned(), scalar_text(value))).collect()
}
